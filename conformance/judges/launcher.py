"""Runs many `berth` commands in one JVM, for the judges in the folders beside this file."""
import json
import os
import re
import select
import shlex
import subprocess
from pathlib import Path

PATIENCE = 300  # real seconds for one command


class NoReport(Exception):
    pass


class Launcher:
    def __init__(self, command):
        self.command, self.jvm = Path(command).resolve(), None
        if not self.command.is_file():
            raise SystemExit(f'cannot find {command}')
        settings = subprocess.run([self.command, '--version'], env={**os.environ, 'BERTH_JAVA_OPTS': '-XshowSettings:properties'},
                                  capture_output=True, text=True).stderr
        jars = re.search(r'java\.class\.path = (.*?)\n    \S', settings, re.S)
        if not jars:
            raise SystemExit(f'{command} does not start:\n{settings}')
        self.java = [re.search(r'java\.home = (.*)', settings)[1] + '/bin/java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC',
                     '-Xms256m', '-Xmx1g', '-XX:+ExitOnOutOfMemoryError', '-XX:+DisplayVMOutputToStderr',
                     '-Dorg.slf4j.simpleLogger.defaultLogLevel=error',
                     '-cp', ':'.join(line.strip() for line in jars[1].splitlines()), Path(__file__).with_name('Loop.java')]

    def run(self, args, folder):
        """The command's report. The folder keeps the command, its report and its errors."""
        (folder / 'command').write_text(shlex.join([str(self.command), *args]) + '\n')
        self.jvm = self.jvm or subprocess.Popen(self.java, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        print(folder, *args, '-o', 'json', sep='\t', file=self.jvm.stdin, flush=True)
        if not select.select([self.jvm.stdout], [], [], PATIENCE)[0] or not self.jvm.stdout.readline():
            self.close()
            raise NoReport('the JVM hangs or has ended')
        try:
            return json.loads((folder / 'report.json').read_text())
        except ValueError:
            raise NoReport((folder / 'errors').read_text()[-300:]) from None

    def close(self):
        if self.jvm:
            self.jvm.kill()
            self.jvm.wait()
            self.jvm = None
