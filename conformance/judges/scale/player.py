"""Plays clusters on `berth simulate`, all in one JVM, with the meter on the scheduler's thread."""
import json
import os
import re
import shlex
import subprocess
from collections import namedtuple
from pathlib import Path

from cluster import START

HERE = Path(__file__).parent

Cost = namedtuple('Cost', 'seconds longest gigabytes reached')


def save(cluster, folder):
    folder.mkdir(parents=True, exist_ok=True)
    (folder / 'cluster.json').write_text(json.dumps({'apiVersion': 'v1', 'kind': 'List', 'items': cluster.objects}))


def write(cluster, folder, config):
    """Writes the story's files, and returns the arguments that play it."""
    save(cluster, folder)
    (folder / 'script.json').write_text(json.dumps(sorted(cluster.script, key=lambda step: float(step['at'][:-1]))))
    return ['simulate', f'{folder}/cluster.json', '--script', f'{folder}/script.json', '--until', f'{cluster.until}s', *cluster.options,
            *(['--config', str(config)] if cluster.scheduler == 'berth' else [])]


def config_of(command):
    homes = Path(command).resolve().parents[:2]  # an archive, a checkout
    return next(file for home in homes if (file := home / 'examples/config/gpu-cluster.yaml').exists())


class Player:
    def __init__(self, command, folder, java_options):
        self.command, self.config = command, config_of(command)
        settings = subprocess.run([command, '--version'], env={**os.environ, 'BERTH_JAVA_OPTS': '-XshowSettings:properties'},
                                  capture_output=True, text=True).stderr
        tools = re.search(r'java\.home = (.*)', settings)[1] + '/bin'
        jars = ':'.join(re.search(r'java\.class\.path = (.*?)\n    \S', settings, re.S)[1].split())
        subprocess.run([f'{tools}/javac', '-proc:none', '-cp', jars, '-d', folder / 'classes', *HERE.glob('*.java')], check=True)
        self.java = [f'{tools}/java', '-XX:+UseSerialGC', '-Xmn700m', '-Xms1500m', '-Xmx3g', '-XX:+DisplayVMOutputToStderr',
                     f'-Dorg.slf4j.simpleLogger.logFile={folder}/log', *java_options, '-cp', f'{jars}:{folder}/classes', 'Player']
        self.jvm = None

    def play(self, cluster, folder, patience):
        """Returns the report, or None if the patience ran out, and the cost without that of reading the cluster and of the report."""
        arguments = write(cluster, folder, self.config)
        (folder / 'command').write_text(shlex.join([self.command, *arguments]) + '\n')
        self.jvm = self.jvm or subprocess.Popen(self.java, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        print(folder, patience, *arguments, '-o', 'json', sep='\t', file=self.jvm.stdin, flush=True)
        end = self.jvm.stdout.readline().strip()
        if end != 'finished':
            self.close()
        rows = [[int(word) for word in line.split()] for line in (folder / 'seconds').read_text().splitlines()] if end else []
        if not rows or (end == 'finished' and not (folder / 'report.json').stat().st_size):
            raise SystemExit(f'no report, or the meter saw no task: {(folder / "errors").read_text()[-600:]}')
        at, nanos, longest, allocated = zip((0, 0, 0, 0), *(row for row in rows if cluster.measured_from <= row[0] < cluster.until))
        cost = Cost(sum(nanos) / 1e9, max(longest) / 1e9, sum(allocated) / 1e9, rows[-1][0] - START)
        return json.loads((folder / 'report.json').read_text()) if end == 'finished' else None, cost

    def close(self):
        if self.jvm:
            self.jvm.kill()
            self.jvm.wait()
            self.jvm = None
