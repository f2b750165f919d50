"""Plays clusters on `berth simulate`, all in one JVM, with the meter on the scheduler's thread."""
import json
import shlex
import subprocess
import tempfile
from collections import namedtuple
from pathlib import Path

from cluster import START
from jvm import Jvm
from launcher import write_simulation

HERE = Path(__file__).parent
PROFILING = ['-Dprofile=true', '-XX:FlightRecorderOptions=stackdepth=400']

Cost = namedtuple('Cost', 'seconds longest gigabytes reached')


def write(cluster, folder, config):
    """Writes the story's files, and returns the arguments that play it."""
    script = sorted(cluster.script, key=lambda step: float(step['at'][:-1]))
    return [*write_simulation(folder, cluster.objects, script), '--until', f'{cluster.until}s', *cluster.options,
            *(['--config', str(config)] if cluster.scheduler == 'berth' else [])]


class Player(Jvm):
    def __init__(self, command, java_options):
        super().__init__(command)
        self.config, self.scratch = self.example_file('gpu-cluster.yaml'), tempfile.TemporaryDirectory()
        folder = self.scratch.name
        subprocess.run([self.tools / 'javac', '-proc:none', '-cp', self.class_path, '-d', folder, *HERE.glob('*.java')], check=True)
        self.java_arguments = ['-Xmn700m', '-Xms1500m', '-Xmx8g', f'-Dorg.slf4j.simpleLogger.logFile={folder}/log',
                               '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', *java_options,
                               '-cp', f'{self.class_path}:{folder}', 'Player']

    def __exit__(self, *_):
        self.close()
        self.scratch.cleanup()

    def play(self, cluster, folder, patience, with_report=True):
        """Returns the report, or None if the run was stopped, and the cost without that of reading the cluster and of the report."""
        arguments = write(cluster, folder, self.config)
        (folder / 'command').write_text(shlex.join([str(self.command), *arguments]) + '\n')
        end = self.ask([folder, patience, 'never' if with_report else cluster.until, *arguments, '-o', 'json'])
        if end != 'finished':
            self.close()
        rows = [[int(word) for word in line.split()] for line in (folder / 'seconds').read_text().splitlines()] if end else []
        if not rows or (end == 'finished' and not (folder / 'report.json').stat().st_size):
            raise SystemExit(f'no report, or the meter saw no task: {(folder / "errors").read_text()[-600:]}')
        at, nanos, longest, allocated = zip((0, 0, 0, 0), *(row for row in rows if cluster.measured_from <= row[0] < cluster.until))
        cost = Cost(sum(nanos) / 1e9, max(longest) / 1e9, sum(allocated) / 1e9, rows[-1][0] - START)
        return json.loads((folder / 'report.json').read_text()) if end == 'finished' else None, cost
