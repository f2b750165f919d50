"""The course of a judge's run: a folder for each seed, the count of the outcomes, the last line and the exit status."""
import tempfile
from collections import Counter
from contextlib import contextmanager
from pathlib import Path

from expected import LIST, ExpectedFailures

PASSED, FAILED, EXPECTED = 'passed', 'failed', 'failed as expected'


@contextmanager
def workspace(keep=None):
    """The folder of --keep, or else a temporary one."""
    with tempfile.TemporaryDirectory() as temporary:
        yield (keep or Path(temporary)).resolve()


def seeds_and_folders(options):
    """Yields each seed with the path for its files. Without --keep, they are deleted before the next seed."""
    for seed in options.seeds:
        with workspace(options.keep) as home:
            yield seed, home / str(seed)


class Tally:
    """Counts the seeds or stories of a run by their outcome."""

    def __init__(self, options):
        self.tolerated_percent = options.tolerate
        self.expected = ExpectedFailures(options.berth, *options.stories)
        self.outcomes = Counter()

    def record(self, seed, kinds):
        """Takes the seed's kinds of failure, which are empty if it has passed. Returns PASSED, FAILED or EXPECTED."""
        return self._count(kinds, self.expected.excuses(seed, kinds))

    def record_story(self, seed, story, faults):
        return self._count(faults, self.expected.excuses_story(seed, story, faults))

    def _count(self, failures, is_expected):
        outcome = FAILED if failures else PASSED
        if is_expected:
            outcome = EXPECTED
        self.outcomes[outcome] += 1
        return outcome

    def finish(self, is_grave=False):
        """Prints the last line, and returns the exit status. A grave finding fails the run whatever the tolerance."""
        parts = [f'{self.outcomes[PASSED]} {PASSED}', f'{self.outcomes[FAILED]} {FAILED}']
        if self.outcomes[EXPECTED]:
            parts.append(f'{self.outcomes[EXPECTED]} {EXPECTED}')
        if self.expected.is_outdated:
            parts.append(f'and {LIST.name} is outdated')
        print(', '.join(parts))
        too_many = 100 * self.outcomes[FAILED] > self.tolerated_percent * sum(self.outcomes.values())
        return 1 if is_grave or too_many or self.expected.is_outdated else 0
