"""Plays a story with `berth record`, whose recording has every version of the simulated pods."""
import gzip
import json
import subprocess

from outcome import Pods
from story import CLASSES

SECONDS_BETWEEN_STEPS = 300
HURRIED_SECONDS = 3


def script(steps):
    """Returns the script and its length in seconds."""
    timed, at = [], 0
    for step in steps:
        at += HURRIED_SECONDS if step.hurried else SECONDS_BETWEEN_STEPS
        timed.append({'at': f'{at}s', **step.action})
    return timed, at + SECONDS_BETWEEN_STEPS


def play(berth, options, folder, objects, steps):
    """Returns the pods of the steps on a cluster with these objects. Leaves input and recording in the new folder."""
    folder.mkdir()
    timed, length = script(steps)
    (folder / 'cluster.json').write_text(json.dumps({'apiVersion': 'v1', 'kind': 'List', 'items': CLASSES + objects}))
    (folder / 'script.yaml').write_text(json.dumps(timed, indent=1))
    command = [berth, 'record', 'cluster.json', '--script', 'script.yaml', '--until', f'{length}s', '--out', 'run.berth',
               '--keep', '.status', *options]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    if done.returncode != 0:
        raise RuntimeError(done.stderr)
    pods = Pods()
    with gzip.open(folder / 'run.berth', 'rt') as lines:
        for line in map(json.loads, lines):
            if 'pods.v1' in (line.get(verb) for verb in ('initial', 'add', 'update', 'delete')):
                pods.put(line['object'], line.get('at', 0) / 1e9, deleted='delete' in line)
    return pods
