"""The configuration for each group of stories."""
import threading

import live.bench
import profiles
from live import installer
from live.bench import AT_ONCE
from play import Play
from stories import STORIES

# The examples that each configuration combines. All but "shipped" have a sixth of their durations.
EXAMPLES = {"gpu": ["gpu-cluster"], "shipped": ["gpu-cluster"], "lws": ["gpu-cluster"], "opsche": ["opsche"], "both": ["gpu-cluster", "opsche"]}
SHORTER = {"gpu-cluster": {"FairShare": {"defaultReclaimMinRuntime": "20s", "defaultPreemptMinRuntime": "20s"},
                           "Backfill": {"replicaHold": "20s", "holdAfter": "50s", "lostMemberHold": "20s"},
                           "StaleGangEviction": {"stalenessGracePeriod": "50s", "startErrorPeriod": "60s"}},
           "opsche": {"OPSche": {"minPendingTime": "10s", "periodicInterval": "2s"}}}
INTERRUPTIONS = ["handover", "restart", "crash"]
GROUPS = ["gpu", "late", *INTERRUPTIONS, "opsche", "both", "lws", "shipped"]


class Bench(live.bench.Bench):
    def configuration(self, user):
        config, *others = (self.example("config/" + name) for name in EXAMPLES[user])
        profile = config["profiles"][0]
        for other in others:
            profiles.join(profile, other["profiles"][0])
        if user == "lws":
            profile["plugins"]["multiPoint"]["enabled"].append({"name": "VolcanoPodGroups"})
        if user != "shipped":
            for name in EXAMPLES[user]:
                profiles.set_args(profile, SHORTER[name])
        return config

    def prepare(self, name):
        _, claims, story = STORIES[name]
        return Play(name, self, claims), story

    def plays(self, names):
        for group in GROUPS:
            if members := [name for name in names if STORIES[name][0] == group]:
                yield from self.play_group(group, members)

    def play_group(self, group, names):
        self.group, self.barrier = group, threading.Barrier(len(names))
        user = "gpu" if group in ("late", *INTERRUPTIONS) else group
        if user != self.user:
            while self.running:
                self.stop()
            if user == "lws":
                installer.define_pod_groups(self.plane)
                installer.install_lws(self.plane)
            self.install(user)
        while len(self.running) < (2 if group == "handover" else 1):
            self.start()
        at_once = min(2, AT_ONCE) if group == "opsche" else AT_ONCE  # a scheduler carries out one plan at a time
        yield from self.play_all(names, len(names) if group in INTERRUPTIONS else at_once)
