"""Compares the failures of a judge's seeds with ../expected-failures.txt."""
import re
import sys
from pathlib import Path

HOME = Path(__file__).resolve().parent.parent
LIST = HOME / 'expected-failures.txt'
# Options with which the list still applies. --show and --shrink are not among them, so they print the story of a listed seed too.
NEUTRAL = {'seed', 'count', 'keep', 'reuse', 'beside', 'compare'}


def rows():
    """Yields the check, options, seed, kinds and cause of each line."""
    for line in LIST.read_text().splitlines():
        if line.strip() and not line.startswith('#'):
            yield [field.strip() for field in line.split('|', 4)]


def deciding(options):
    parts = (tuple(re.split('[ =]+', part.strip())) for part in f' {options}'.split(' --')[1:])
    return {part for part in parts if part[0] not in NEUTRAL}


class ExpectedFailures:
    """The lines for the running judge and its options."""

    def __init__(self, *positional):
        own = Path(sys.argv[0]).resolve()
        given = deciding(' '.join(word for word in sys.argv[1:] if word not in positional))
        self.listed, self.stories = {}, {}
        for check, options, seed, kinds, cause in rows():
            if HOME / check == own and deciding(options) == given:
                story, _, part = kinds.partition(': ')
                if part:
                    self.stories[int(seed), story] = part, cause
                else:
                    self.listed[int(seed)] = set(kinds.split()), cause
        self.is_outdated = False

    def excuses(self, seed, kinds):
        """Returns whether the seed has failed as listed. Call it for a seed that has passed too."""
        if seed not in self.listed:
            return False
        listed, cause = self.listed[seed]
        return self.compare(seed, listed, kinds, cause)

    def compare(self, seed, listed, kinds, cause):
        if set(kinds) == listed:
            print(f'seed {seed} fails as expected: {cause}', flush=True)
            return True
        self.is_outdated = True
        print(f'FAIL seed {seed} is in {LIST.name} with {" ".join(sorted(listed))}, but '
              + ('fails in another way' if kinds else 'passes; remove its line'), flush=True)
        return False

    def excuses_story(self, seed, story, faults):
        """As excuses, for a judge of named stories. A line's kind is the story's name, a colon, and a part of each of its faults."""
        part, cause = self.stories.get((seed, story), (None, None))
        return part is not None and self.compare(seed, {part}, {part if part in fault else fault for fault in faults}, cause)
