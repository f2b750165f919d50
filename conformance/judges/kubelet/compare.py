"""The steps of `run`: lists the nodes that the stories need, prepares the cluster, or plays and compares the stories."""
import argparse
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent))
import real
import simulated
from stories import GROUPS
from story import Story

ROOT = Path(__file__).resolve().parents[3]
# Longer than the timers of each group's profile, and than a Job's first backoffs.
QUIET_AT_END = {'resizes': 20, 'evictions': 60}


def read_stories(group, names):
    known = {describe.__name__.replace('_', '-'): describe for describe in GROUPS[group]}
    stories, next_node = [], 1
    for name in names or known:
        if name not in known:
            sys.exit(f"run: no story of {group} is called {name}; there are {', '.join(known)}")
        stories.append(Story(name, next_node))
        known[name](stories[-1])
        next_node += len(stories[-1].nodes)
    return stories


def differences(player, expected, arguments):
    """Yields a line for each part of the outcome in which a simulation differs from the cluster."""
    story = player.story
    starts = {'dump': (player.dump, story.steps[story.dump_after:])}
    if not story.needs_dump:
        starts['manifests'] = (player.nodes, story.steps)
    options = ['--config', arguments.config] if arguments.config else []
    for start, (objects, steps) in starts.items():
        outcome = simulated.play(ROOT / 'berth', options, arguments.folder / f'{story.name}-{start}', story.objects + objects, steps)
        yield from (f'simulated from {start}, {part}: {outcome[part]}' for part in expected if outcome[part] != expected[part])


def play(stories, arguments):
    players = [real.Player(story, (arguments.folder / f'{story.name}.log').open('w')) for story in stories]
    with ThreadPoolExecutor(len(players)) as pool:
        results = [pool.submit(player.play, QUIET_AT_END[arguments.group]) for player in players]
    failed = 0
    for player, result in zip(players, results):
        try:
            expected = result.result()
            summary = '; '.join(f"{part}: {', '.join(pods) or 'none'}" for part, pods in expected.items())
            faults = list(differences(player, expected, arguments))
        except (RuntimeError, OSError) as error:
            summary, faults = 'not played', [str(error)]
        failed += bool(faults)
        print(f"{'FAILED' if faults else 'passed'} {player.story.name}: {summary}", *faults, sep='\n    ', flush=True)
    print(f'{len(players) - failed} passed, {failed} failed')
    return 1 if failed else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--folder', type=Path)
    parser.add_argument('--config')
    parser.add_argument('step', choices=['nodes', 'prepare', 'play'])
    parser.add_argument('group', choices=GROUPS)
    parser.add_argument('names', nargs='*')
    arguments = parser.parse_args()
    stories = read_stories(arguments.group, arguments.names)
    if arguments.step == 'play':
        return play(stories, arguments)
    if arguments.step == 'prepare':
        real.prepare(stories, (ROOT / 'charts/berth/crds/crds.yaml').read_text())
    else:
        for story in stories:
            for node in story.nodes:
                print(node.removeprefix('n'), *story.node_flags)
    return 0


if __name__ == '__main__':
    sys.exit(main())
