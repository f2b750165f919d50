"""The steps of `run`: lists the nodes that the stories need, prepares the cluster, or plays and compares the stories."""
import argparse
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent))
import driver_stories
import real
from driver_player import DriverPlayer
from driver_story import DriverStory
from schedulers import Schedulers
from stories import EVICTIONS, RESIZES
from story import Story

ROOT = Path(__file__).resolve().parents[3]


@dataclass
class Group:
    stories: list
    config: str | None
    quiet_at_end: int  # in seconds; longer than the timers of the profile, and than a Job's first backoffs
    story: type = Story
    player: type = real.Player


GROUPS = {
    'resizes': Group(RESIZES, None, 20),
    'evictions': Group(EVICTIONS, 'queues.yaml', 60),
    'drivers': Group(driver_stories.STORIES, 'drivers.yaml', 40, DriverStory, DriverPlayer),
}


def read_stories(group, names):
    known = {describe.__name__.replace('_', '-'): describe for describe in GROUPS[group].stories}
    stories, next_node = [], 1
    for name in names or known:
        if name not in known:
            sys.exit(f"run: no story of {group} is called {name}; there are {', '.join(known)}")
        stories.append(GROUPS[group].story(name, next_node))
        known[name](stories[-1])
        next_node += len(stories[-1].nodes)
    return stories


def play_one(player):
    try:
        player.play()
    finally:
        player.end()


def play(stories, arguments):
    group = GROUPS[arguments.group]
    config = group.config and Path(__file__).resolve().with_name(group.config)
    with closing(Schedulers(arguments.berth, arguments.folder, config)) as schedulers, ThreadPoolExecutor(len(stories)) as pool:
        list(pool.map(schedulers.start, {story.scheduler for story in stories}))
        players = [group.player(story, schedulers, group.quiet_at_end) for story in stories]
        results = [pool.submit(play_one, player) for player in players]
    failed = 0
    for player, result in zip(players, results):
        try:
            result.result()
            faults = list(player.faults())
        except (RuntimeError, OSError) as error:
            faults = [str(error)]
        failed += bool(faults)
        print(f"{'FAILED' if faults else 'passed'} {player.story.name}: {player.summary()}", *faults, sep='\n    ', flush=True)
    print(f'{len(players) - failed} passed, {failed} failed')
    return 1 if failed else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--folder', type=Path)
    parser.add_argument('--berth', type=Path)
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
