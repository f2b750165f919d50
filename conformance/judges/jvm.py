"""A JVM with the jars of a `berth` command, which stays warm from one run to the next."""
import os
import re
import select
import subprocess
from pathlib import Path


class Jvm:
    """A subclass sets `java_arguments`. They name a program that answers each line of input with one line."""

    def __init__(self, command):
        self.command, self.java_arguments, self.process = Path(command).resolve(), [], None
        if not self.command.is_file():
            raise SystemExit(f'cannot find {command}')
        settings = subprocess.run([self.command, '--version'], env={**os.environ, 'BERTH_JAVA_OPTS': '-XshowSettings:properties'},
                                  capture_output=True, text=True).stderr
        jars = re.search(r'java\.class\.path = (.*?)\n    \S', settings, re.S)
        if not jars:
            raise SystemExit(f'{command} does not start:\n{settings}')
        self.class_path = ':'.join(line.strip() for line in jars[1].splitlines())
        self.tools = Path(re.search(r'java\.home = (.*)', settings)[1], 'bin')

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def example_file(self, name):
        """A file of the command's own examples/config. The command is in a clone or in an unpacked archive."""
        for home in (self.command.parent, self.command.parent.parent):
            if (file := home / 'examples/config' / name).exists():
                return file
        raise SystemExit(f'cannot find examples/config/{name} of {self.command}')

    def ask(self, words, patience=None):
        """Returns the answer to these words. It is empty if the JVM has ended, or is silent for `patience` real seconds."""
        if not self.process:
            java = [self.tools / 'java', '-XX:+UseSerialGC', '-XX:+DisplayVMOutputToStderr', *self.java_arguments]
            self.process = subprocess.Popen(java, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        print(*words, sep='\t', file=self.process.stdin, flush=True)
        readable, _, _ = select.select([self.process.stdout], [], [], patience)
        return self.process.stdout.readline().strip() if readable else ''

    def close(self):
        """Ends the process. A further question starts a new one."""
        if self.process:
            self.process.kill()
            self.process.wait()
            self.process = None
