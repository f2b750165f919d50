"""The options that the judges share. README.md describes them."""
import argparse
from pathlib import Path


def numbers(text):
    return [int(word) for word in text.split(',')]


class Parser(argparse.ArgumentParser):
    """Always has the command and --keep. A judge adds the other shared options that it supports, and its own."""

    def __init__(self, description, flaws=()):
        """A judge with a reference policy names that policy's flaws. It can then play without a command."""
        super().__init__(description=description)
        self.default_count, self.known_stories = None, ()
        self.set_defaults(beside=None, list_failed=None, model=False, flaw=None)
        self.add_argument('berth', nargs='?' if flaws else None, metavar='PATH-OF-BERTH')
        self.add_argument('--keep', type=Path, metavar='DIR', help='keep the inputs, the command and the report of each run in this folder')
        if flaws:
            self.add_argument('--model', action='store_true', help='play the reference policy instead of Berth')
            self.add_argument('--flaw', choices=flaws, help='play the reference policy with this mistake')

    def add_seeds(self, first=1, count=1):
        self.default_count = count
        self.add_argument('--seed', type=numbers, default=[first], help=f'the first seed, or several with commas (default: {first})')
        default = '1' if count == 1 else f'{count}, or 1 with several seeds'
        self.add_argument('--count', type=int, help=f'how many seeds to play from each of them (default: {default})')

    def add_stories(self, names, patience):
        self.known_stories, self.epilog = names, 'Stories: ' + ', '.join(names)
        self.add_argument('stories', nargs='*', default=[], metavar='STORY')
        self.add_argument('--patience', type=float, default=patience,
                          help="processor seconds of the scheduler's thread after which a story is stopped")

    def add_beside(self, never=()):
        exception = f', or on {", ".join(never)}' if never else ''
        self.add_argument('--beside', nargs='?', const='', metavar='COMMIT',
                          help='fail only if clearly more worlds fail than with this commit, by default the release' + exception)
        self.add_argument('--list-failed', type=Path, help=argparse.SUPPRESS)  # for the run with that commit

    def add_reuse(self):
        self.add_argument('--reuse', action='store_true', help='judge the reports that --keep has, and play only missing ones')

    def add_moving_clock(self):
        self.add_argument('--moving-clock', action='store_true',
                          help="each read advances the scheduler's clock, its timers fire late, and a busy loop fails the world")

    def add_slow_stops(self):
        self.add_argument('--slow-stops', action='store_true', help='pods take their whole grace period to stop')

    def parse(self, words=None):
        """Returns the options. Their `seeds` lists all seeds to play."""
        options = self.parse_intermixed_args(words)
        options.stories = options.stories if self.known_stories else []
        if not (options.berth or options.model or options.flaw):
            self.error('give PATH-OF-BERTH or --model')
        if options.beside is not None and not options.berth:
            self.error('--beside needs PATH-OF-BERTH before it')
        if unknown := [name for name in options.stories if name not in self.known_stories]:
            self.error(f'no such story: {", ".join(unknown)}')
        if self.default_count:
            options.seeds = self._seeds(options.seed, options.count)
        return options

    def _seeds(self, firsts, count):
        if count is None:
            count = self.default_count if len(firsts) == 1 else 1
        if count < 1:
            self.error('--count must be at least 1')
        return [first + step for first in firsts for step in range(count)]
