"""Usage: main.py --list [PATTERN...], or main.py BERTH FOLDER [PATTERN...]. conformance/cluster --controllers runs it; see README.md."""
import collections
import fnmatch
import json
import re
import signal
import sys
from contextlib import closing
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent))
from bench import GROUPS, Bench
from launcher import Launcher, NoReport
from plane import Plane
from play import Stuck
from stories import STORIES

results = collections.Counter()


def report(name, faults):
    results["failed" if faults else "passed"] += 1
    print(f"FAIL {name}: {'; '.join(faults)}" if faults else "ok   " + name, flush=True)


def matching(patterns):
    for pattern in patterns:
        if not fnmatch.filter(STORIES, pattern):
            sys.exit(f"no story is called {pattern}; the stories are: {' '.join(STORIES)}")
    return [name for name in STORIES if any(fnmatch.fnmatch(name, each) for each in patterns or ["*"])]


def play_all(berth, folder, chosen):
    with Launcher(berth) as launcher, closing(Plane(str(folder))) as plane:
        bench = Bench(launcher, plane)
        for group in GROUPS:
            names = [name for name in chosen if STORIES[name][0] == group]
            for play in bench.play(group, names) if names else []:
                report(play.name, play.faults)
                report(play.name + " (simulation agrees)", differences(play))


def forbidden_requests(folder):
    with open(folder / "audit.log") as log:
        requests = [json.loads(line) for line in log if line.endswith("\n")]
    if not requests:
        return ["the audit log has no request of Berth"]
    return sorted({f"{each['verb']} {each['requestURI'].partition('?')[0]} is forbidden" for each in requests
                   if each.get("responseStatus", {}).get("code") == 403})


def logged_errors(folder):
    lines = [line for file in sorted(folder.glob("berth-*.log")) for line in file.read_text().splitlines()]
    return [line[:200] for line in lines if re.search(r"\bERROR\b|Exception", line)][:5]


def outcome(play, lives):
    lost = {step.get("lose") for step in play.steps}
    running = collections.Counter(sorted(each.app for each in lives if each.runs and each.node not in lost))
    return {"evictions": sum(each.evicted for each in lives), **running}


def differences(play):
    try:
        simulated, real = outcome(play, play.simulate()), outcome(play, play.lives)
    except (NoReport, Stuck) as problem:
        return [str(problem)]
    return [] if real == simulated else [f"real {real}, simulated {simulated}"]


def main(first, *more):
    if first == "--list":
        print("\n".join(matching(more)))
        return 0
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    folder = Path(more[0])
    play_all(first, folder, matching(more[1:]))
    report("rights", forbidden_requests(folder))
    report("log", logged_errors(folder))
    print(f"{results['passed']} passed, {results['failed']} failed")
    return 1 if results["failed"] else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
