"""A stand-in for Spark's driver. While its pod is ready, it keeps a number of executors, and gives each new one the next name."""
import itertools
import json
import threading
import time

from live.kubelets import NOTE

EXECUTOR = NOTE + "executor"  # the annotation in which spark-submit leaves the executors' pod


class Driver:
    def __init__(self, play, application, executors):
        self.play, self.application, self.executors = play, application, executors
        self.numbers, self.created = itertools.count(1), []
        threading.Thread(target=self.run, daemon=True).start()

    def run(self):
        while not self.play.is_over:
            if drivers := self.play.ready(self.application + "-driver"):
                self.adjust(drivers[0].name)
            time.sleep(1)

    def adjust(self, driver):
        pods = f"/api/v1/namespaces/{self.play.name}/pods/"
        ended = {each.name for each in self.play.pods(self.application) if each.gone}
        self.created = [name for name in self.created if name not in ended]
        while len(self.created) > self.executors:
            self.play.plane.call("DELETE", pods + self.created.pop(), tolerate=[404])
        while len(self.created) < self.executors and (pod := self.play.plane.call("GET", pods + driver, tolerate=[404])):
            self.create_executor(pod["metadata"])

    def create_executor(self, driver):
        pod, number = json.loads(driver["annotations"][EXECUTOR]), next(self.numbers)
        metadata = pod["metadata"]
        metadata["name"], metadata["labels"]["spark-exec-id"] = f"{self.application}-exec-{number}", str(number)
        owner = {"apiVersion": "v1", "kind": "Pod", "name": driver["name"], "uid": driver["uid"], "controller": True}
        metadata.setdefault("ownerReferences", []).append(owner)
        self.play.plane.create(pod)
        self.created.append(metadata["name"])
