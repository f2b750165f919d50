"""Decides whether a judge fails clearly more worlds with this build than with another one, on the same seeds."""
import math
import subprocess
import sys
import tempfile
from pathlib import Path

from builds import command_of

LEVEL = 0.05  # of the sign test; five worlds that got worse reach it, if none got better


def is_clearly_more(worse, better):
    """A one-sided sign test. Any change of a rule breaks a few worlds and mends a few others, each as likely as the other."""
    changed = worse + better
    return sum(math.comb(changed, count) for count in range(worse, changed + 1)) / 2 ** changed < LEVEL


def is_clearly_worse(passed, failed, play):
    """Takes the seeds of this build by their outcome. play(seeds) returns those that fail with the other build."""
    worse = sorted(set(failed) - play(failed)) if failed else []
    if worse:
        print('these seeds pass with the other build:', *worse, flush=True)
    if not is_clearly_more(len(worse), 0):
        return False  # whatever the other seeds show, so they need no second run
    better = play(passed) if passed else ()
    verdict = is_clearly_more(len(worse), len(better))
    print(f'{len(worse)} worlds got worse, and {len(better)} got better: {"clearly" if verdict else "not clearly"} worse than the other build')
    return verdict


def failing_with_other_build(options, seeds):
    """Runs this judge again, with the same options but the other build and these seeds."""
    words = list(sys.argv[1:])
    words[words.index(options.berth)] = command_of(options.beside)
    with tempfile.TemporaryDirectory() as folder:
        listed = Path(folder, 'failed')
        words += ['--seed', ','.join(map(str, seeds)), '--count', '1', '--list-failed', listed]
        words += ['--keep', options.keep / 'beside'] if options.keep else []
        subprocess.run([sys.executable, sys.argv[0], *words], stdout=subprocess.DEVNULL)
        if not listed.exists():
            raise SystemExit('FAIL the other build cannot play these worlds, or has a failure that is never tolerated')
        return set(map(int, listed.read_text().split()))
