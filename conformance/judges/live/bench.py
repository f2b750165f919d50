"""Runs Berth with the rights of its chart, and plays groups of stories to it."""
import http.client
import os
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from api_client import Refused
from live.kubelets import Kubelets
from live.plane import Stuck, free_port, wait
from live.play import SHARED

ROOT = Path(__file__).resolve().parents[3]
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
        """Returns the configuration of this name."""
        raise NotImplementedError

    def prepare(self, name):
        """Returns a new play, and the story of this name."""
        raise NotImplementedError

    def plays(self, names):
        """Yields the finished plays of these stories."""
        raise NotImplementedError

    def example(self, name):
        return self.plane.read_yaml(f"{ROOT}/examples/{name}.yaml")

    def install(self, user):
        """The chart's own pods stay pending. Berth runs as a process, with the token of their service account."""
        plane, chart, config = self.plane, os.environ["CHART"], self.configuration(user)
        config["leaderElection"] = {"leaderElect": True, "resourceName": user, "resourceNamespace": "kube-system",
                                    "leaseDuration": "25s", "renewDeadline": "20s"}
        plane.write(user + ".json", config)
        plane.write("values.json", {"config": config, "podSchedulerName": "none", "webhook": {"enabled": False}})
        plane.run("helm", "install", user, chart, "--kubeconfig", plane.kubeconfig, "--namespace=kube-system", "-f", "values.json")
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

    def play_all(self, names, at_once):
        """Yields the finished plays."""
        pool = ThreadPoolExecutor(at_once)
        try:
            yield from pool.map(self.play_story, names)
        finally:
            pool.shutdown(wait=False, cancel_futures=True)

    def play_story(self, name):
        play, story = self.prepare(name)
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
