"""One Berth with a profile for each set-up, beside the operators that the chosen stories need."""
import copy
import threading

import live.bench
import operators
from live import installer
import profiles
from live.bench import AT_ONCE
from play import RACKS, Play
from stories import STORIES

SHORTER = {"FairShare": {"defaultReclaimMinRuntime": "10s", "defaultPreemptMinRuntime": "10s"},
           "Backfill": {"replicaHold": "40s", "holdAfter": "50s"},
           "StaleGangEviction": {"stalenessGracePeriod": "70s"}}


class Bench(live.bench.Bench):
    def configuration(self, user):
        """Returns gpu-cluster.yaml with shorter durations, and a copy of its profile with what each profile of operators.yaml adds."""
        config = self.example("config/gpu-cluster")
        base = config["profiles"][0]
        profiles.set_args(base, SHORTER)
        for other in self.example("config/operators")["profiles"]:
            profile = {**copy.deepcopy(base), "schedulerName": other["schedulerName"]}
            profiles.join(profile, other)
            config["profiles"].append(profile)
        return config

    def prepare(self, name):
        story = STORIES[name]

        def steps(play):
            if story.operator in operators.STARTED:
                operators.STARTED[story.operator](play)
            story.steps(play)

        return Play(name, self, story), steps

    def plays(self, names):
        installer.define_pod_groups(self.plane)
        self.install("operators")
        installations = [each for name in names for each in operators.INSTALLED[STORIES[name].operator]]
        if any(STORIES[name].setup in ("grouper", "kai") for name in names):
            installations.append(operators.install_pod_grouper)
        for install in dict.fromkeys(installations):
            install(self.plane)
        self.plane.apply(RACKS)
        self.start()

        interrupted = [name for name in names if name.endswith("-berth-restarts")]
        yield from self.play_all([name for name in names if name not in interrupted], AT_ONCE)
        if interrupted:
            self.group, self.barrier = "restart", threading.Barrier(len(interrupted))
            yield from self.play_all(interrupted, len(interrupted))
