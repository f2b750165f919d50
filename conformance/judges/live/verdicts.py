"""The course of a judge on a real control plane: its stories, their simulations, the rights, the log and the last line."""
import collections
import fnmatch
import json
import re
import signal
import sys
from contextlib import closing
from pathlib import Path

from launcher import Launcher, NoReport
from live.plane import Plane, Stuck

results = collections.Counter()


def report(name, faults):
    results["failed" if faults else "passed"] += 1
    print(f"FAIL {name}: {'; '.join(faults)}" if faults else "ok   " + name, flush=True)


def matching(stories, patterns):
    for pattern in patterns:
        if not fnmatch.filter(stories, pattern):
            sys.exit(f"no story is called {pattern}; the stories are: {' '.join(stories)}")
    return [name for name in stories if any(fnmatch.fnmatch(name, each) for each in patterns or ["*"])]


def forbidden_requests(folder):
    with open(folder / "audit.log") as log:
        requests = [json.loads(line) for line in log if line.endswith("\n")]
    if not requests:
        return ["the audit log has no request of Berth"]
    return sorted({f"{each['verb']} {each['requestURI'].partition('?')[0]} is forbidden" for each in requests
                   if each.get("responseStatus", {}).get("code") == 403})


def logged_errors(folder):
    lines = [line for file in sorted(folder.glob("berth-*.log")) for line in file.read_text().splitlines()]
    return [line[:200] for line in lines if re.search(r"\bERROR\b|Exception\b", line)][:5]


def outcome(play, lives):
    lost = {step.get("lose") for step in play.steps}
    running = collections.Counter(sorted(each.app for each in lives if each.runs and each.node not in lost))
    return {"evictions": sum(each.evicted for each in lives), **running}


def compare_with_simulation(play):
    """A story may name a guess. Its simulation must report that guess, and may then differ."""
    try:
        simulated, real = outcome(play, play.simulate()), outcome(play, play.lives)
        faults = [] if real == simulated else [f"real {real}, simulated {simulated}"]
    except (NoReport, Stuck) as problem:
        faults = [str(problem)]
    if play.guess is None:
        report(play.name + " (simulation agrees)", faults)
    elif any(play.guess in each for each in play.guesses):
        report(play.name + " (simulation reports its guess)", [])
    else:
        report(play.name + " (simulation reports its guess)", [f"no guess says: {play.guess}", *faults])


def main(stories, bench_type, first, *more):
    """The arguments are --list [PATTERN...], or BERTH FOLDER [PATTERN...]."""
    if first == "--list":
        print("\n".join(matching(stories, more)))
        return 0
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    folder, chosen = Path(more[0]), matching(stories, more[1:])
    with Launcher(first) as launcher, closing(Plane(str(folder))) as plane:
        for play in bench_type(launcher, plane).plays(chosen):
            report(play.name, play.faults)
            if play.has_simulation:
                compare_with_simulation(play)
    report("rights", forbidden_requests(folder))
    report("log", logged_errors(folder))
    print(f"{results['passed']} passed, {results['failed']} failed")
    return 1 if results["failed"] else 0
