"""The course of a judge's run: a folder for each seed, the count of the outcomes, the last line and the exit status."""
import tempfile
from contextlib import contextmanager
from pathlib import Path

from beside import failing_with_other_build, is_clearly_worse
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
        self.options = options
        self.expected = ExpectedFailures(options.berth, *options.stories)
        self.seeds = {PASSED: [], FAILED: [], EXPECTED: []}

    def record(self, seed, kinds):
        """Takes the seed's kinds of failure, which are empty if it has passed. Returns PASSED, FAILED or EXPECTED."""
        return self._count(seed, kinds, self.expected.excuses(seed, kinds))

    def record_story(self, seed, story, faults):
        return self._count(seed, faults, self.expected.excuses_story(seed, story, faults))

    def _count(self, seed, failures, is_expected):
        outcome = FAILED if failures else PASSED
        if is_expected:
            outcome = EXPECTED
        self.seeds[outcome].append(seed)
        return outcome

    def finish(self, is_grave=False):
        """Prints the last line, and returns the exit status. A grave finding fails the run whatever another build does."""
        passed, failed, expected = (self.seeds[outcome] for outcome in (PASSED, FAILED, EXPECTED))
        too_many = bool(failed)
        if self.options.list_failed:
            if not is_grave:  # a run without a report is grave, and must not excuse a seed
                self.options.list_failed.write_text(' '.join(map(str, failed + expected)))
        elif self.options.beside is not None:
            too_many = is_clearly_worse(passed, failed, lambda seeds: failing_with_other_build(self.options, seeds))
        parts = [f'{len(passed)} {PASSED}', f'{len(failed)} {FAILED}']
        if expected:
            parts.append(f'{len(expected)} {EXPECTED}')
        if self.expected.is_outdated:
            parts.append(f'and {LIST.name} is outdated')
        print(', '.join(parts))
        return 1 if is_grave or too_many or self.expected.is_outdated else 0
