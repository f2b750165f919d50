"""Runs Berth with the rights of its chart, and plays groups of stories to it."""
import http.client
import os
import threading
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import lws
from api_client import Refused
from kubelets import Kubelets
from plane import free_port, wait
from play import SHARED, Play, Stuck
from stories import STORIES

ROOT = Path(__file__).resolve().parents[3]
# The examples that each configuration combines. All but "shipped" have a sixth of their durations.
EXAMPLES = {"gpu": ["gpu-cluster"], "shipped": ["gpu-cluster"], "lws": ["gpu-cluster"], "opsche": ["opsche"], "both": ["gpu-cluster", "opsche"]}
SHORTER = {"FairShare": {"defaultReclaimMinRuntime": "20s", "defaultPreemptMinRuntime": "20s"},
           "Backfill": {"replicaHold": "20s", "holdAfter": "50s", "lostMemberHold": "20s"},
           "StaleGangEviction": {"stalenessGracePeriod": "50s"},
           "OPSche": {"minPendingTime": "10s", "periodicInterval": "2s"}}
INTERRUPTIONS = ["handover", "restart", "crash"]
GROUPS = ["gpu", *INTERRUPTIONS, "opsche", "both", "lws", "shipped"]
AT_ONCE = int(os.environ.get("AT_ONCE", 7))


class Bench:
    def __init__(self, launcher, plane):
        self.launcher, self.plane, self.serial = launcher, plane, 0
        self.running = []  # the names of Berth's processes, the leader first
        self.user = self.group = self.barrier = None
        for item in SHARED:
            plane.apply(item)
        self.kubelets = Kubelets(plane)

    def configuration(self, user):
        config, *others = (self.plane.read_yaml(f"{ROOT}/examples/config/{name}.yaml") for name in EXAMPLES[user])
        profile = config["profiles"][0]
        for other in (each["profiles"][0] for each in others):
            profile["plugins"]["multiPoint"]["enabled"] += other["plugins"]["multiPoint"]["enabled"]
            profile["pluginConfig"] += other["pluginConfig"]
        if user == "lws":
            profile["plugins"]["multiPoint"]["enabled"].append({"name": "VolcanoPodGroups"})
        if user != "shipped":
            for plugin in profile["pluginConfig"]:
                plugin["args"].update(SHORTER.get(plugin["name"], {}))
        config["leaderElection"] = {"leaderElect": True, "resourceName": user, "resourceNamespace": "kube-system",
                                    "leaseDuration": "25s", "renewDeadline": "20s"}
        return config

    def install(self, user):
        """The chart's own pods stay pending. Berth runs as a process, with the token of their service account."""
        plane, chart, config = self.plane, os.environ["CHART"], self.configuration(user)
        plane.write(user + ".json", config)
        plane.write("values.json", {"config": config, "podSchedulerName": "none", "webhook": {"enabled": False}})
        plane.run("helm", "install", user, chart, "--kubeconfig", plane.kubeconfig, "--namespace=kube-system",
                  "-f", chart + "/examples/gpu-cluster.yaml", "-f", "values.json")
        token = plane.run(*plane.kubectl, "create", "token", user + "-berth-scheduler", "--namespace=kube-system", "--duration=3h")
        plane.write(user + ".kubeconfig", Path(plane.kubeconfig).read_text().replace(f'"{plane.token}"', token.strip()))
        self.user = user

    def start(self):
        self.serial += 1
        name, port = f"berth-{self.serial}", free_port()
        self.running.append(name)
        self.plane.start(name, [self.launcher.command, "run", f"--kubeconfig={self.user}.kubeconfig", f"--config={self.user}.json", f"--port={port}",
                                "--feature-gates=DRAPreemption=true"], BERTH_JAVA_OPTS="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx600m")
        log = Path(self.plane.folder, name + ".log")
        if not wait(lambda: is_ready(port) and (len(self.running) > 1 or "leading:" in log.read_text()), 240, 1):
            raise Stuck("Berth did not get ready: " + log.read_text()[-600:])

    def stop(self, patience=20):
        self.plane.stop(self.running.pop(0), patience)

    def meet(self):
        self.barrier.wait(300)

    def interrupt(self):
        """Ends the leader when all stories of the group have come this far."""
        if self.barrier.wait(300) == 0:
            self.stop(0 if self.group == "crash" else 20)
            if self.group != "handover":
                self.start()

    def play(self, group, names):
        """Yields the finished plays."""
        self.group, self.barrier = group, threading.Barrier(len(names))
        user = "gpu" if group in INTERRUPTIONS else group
        if user != self.user:
            while self.running:
                self.stop()
            if user == "lws":
                lws.install(self.plane)
            self.install(user)
        while len(self.running) < (2 if group == "handover" else 1):
            self.start()
        at_once = min(2, AT_ONCE) if group == "opsche" else AT_ONCE  # a scheduler carries out one plan at a time
        pool = ThreadPoolExecutor(len(names) if group in INTERRUPTIONS else at_once)
        try:
            yield from pool.map(self.play_story, names)
        finally:
            pool.shutdown(wait=False, cancel_futures=True)

    def play_story(self, name):
        _, claims, story = STORIES[name]
        play = Play(name, self, claims)
        try:
            story(play)
        except (Stuck, Refused) as problem:
            play.faults.append(str(problem))
        except Exception:
            play.faults.append(traceback.format_exc())
        play.close()
        play.faults += filter(None, (rule(play.lives) for rule in play.rules))
        return play


def is_ready(port):
    try:
        link = http.client.HTTPConnection("127.0.0.1", port, timeout=5)
        link.request("GET", "/readyz")
        return link.getresponse().status == 200
    except OSError:
        return False
