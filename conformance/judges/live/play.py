"""Plays one story on the real cluster, and repeats its steps, at the same times, in `berth simulate`."""
import copy
import json
import os
import subprocess
import time
from pathlib import Path

from api_client import collection
from live.kubelets import NOTE, Life, stamp
from live.plane import Stuck, wait

POOL, QUEUE = "kai.scheduler/node-pool", "kai.scheduler/queue"
SHARED = [*({"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": name}, "value": value}
            for name, value in (("train", 50), ("urgent", 80), ("build", 100), ("inference", 125))),
          {"apiVersion": "resource.k8s.io/v1", "kind": "DeviceClass", "metadata": {"name": "gpu"},
           "spec": {"selectors": [{"cel": {"expression": 'device.driver == "gpu.example.com"'}}]}}]
NAMESPACED = [("apps/v1", "Deployment"), ("apps/v1", "ReplicaSet"), ("apps/v1", "StatefulSet"), ("apps/v1", "DaemonSet"), ("batch/v1", "Job"),
              ("policy/v1", "PodDisruptionBudget"), ("v1", "ResourceQuota"),
              ("resource.k8s.io/v1", "ResourceClaimTemplate"), ("v1", "Pod")]


class Play:
    """A judge's subclass adds its workloads, and says how their simulated pods are named."""

    has_simulation = True

    def __init__(self, name, bench, claims):
        self.name, self.bench, self.plane, self.kubelets = name, bench, bench.plane, bench.kubelets
        self.began, self.steps, self.marks, self.latest = time.time(), [], {}, {}
        self.claims, self.user, self.scheduler = claims, bench.user, "berth"
        self.rules, self.faults, self.children = [], [], []
        self.guess, self.guesses = None, []  # words of the guess that the story expects, and the guesses of the last simulation
        self.overtime = 0  # the seconds for which the simulation may go on after the story
        self.folder = os.path.join(self.plane.folder, name)
        os.makedirs(self.folder)
        self.plane.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}})
        wait(lambda: self.plane.answers(f"/api/v1/namespaces/{name}/serviceaccounts/default"), 200)
        self.began = time.time()

    # Objects

    def object(self, version, kind, name, spec, queue=None, **metadata):
        labels = {QUEUE: f"{self.name}-{queue}"} if queue else {}
        return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": self.name, "labels": labels, **metadata}, "spec": spec}

    def node(self, number, gpus=4, cpu=64, **labels):
        name = f"{self.name}-n{number}"
        room = {"cpu": str(cpu), "memory": "512Gi", "pods": "110", **({"nvidia.com/gpu": str(gpus)} if gpus and not self.claims else {})}
        labels.update({"kubernetes.io/hostname": name, POOL: self.name})
        self.kubelets.nodes.add(name)
        if self.claims:
            self.apply({"apiVersion": "resource.k8s.io/v1", "kind": "ResourceSlice", "metadata": {"name": name, "labels": {POOL: self.name}},
                "spec": {"driver": "gpu.example.com", "nodeName": name, "pool": {"name": name, "generation": 1, "resourceSliceCount": 1},
                         "devices": [{"name": f"gpu-{i}"} for i in range(gpus)]}})
        self.apply({"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels},
            "status": {"capacity": room, "allocatable": room, "conditions": [{"type": "Ready", "status": "True", "lastHeartbeatTime": stamp()}]}})
        self.until(lambda: not self.plane.call("GET", "/api/v1/nodes/" + name)["spec"].get("taints"), "a ready node")

    def queue(self, name, quota, limit=-1):
        free = {"quota": -1, "limit": -1}
        self.apply({"apiVersion": "scheduling.run.ai/v2", "kind": "Queue", "metadata": {"name": f"{self.name}-{name}", "labels": {POOL: self.name}},
                    "spec": {"resources": {"cpu": free, "memory": free, "gpu": {"quota": quota, "limit": limit, "overQuotaWeight": 1}}}})

    def template(self, app, gpus=2, cpu=1, image="v1", priority=None, grace=6, ready=1, stops=None, waits=None, scheduler=None, **more):
        resources = {"requests": {"cpu": str(cpu)}}
        spec = {"schedulerName": scheduler or self.scheduler, "terminationGracePeriodSeconds": grace, **more,
                "containers": [{"name": "main", "image": "example.com/app:" + image, "resources": resources}]}
        if priority:
            spec["priorityClassName"] = priority
        if spec["schedulerName"] == "default-scheduler":
            spec["nodeSelector"] = {POOL: self.name}
        if gpus and self.claims:
            if ("ResourceClaimTemplate", f"gpus-{gpus}") not in self.latest:
                self.apply(self.object("resource.k8s.io/v1", "ResourceClaimTemplate", f"gpus-{gpus}",
                    {"spec": {"devices": {"requests": [{"name": "gpu", "exactly": {"deviceClassName": "gpu", "count": gpus}}]}}}))
            spec["resourceClaims"], resources["claims"] = [{"name": "gpu", "resourceClaimTemplateName": f"gpus-{gpus}"}], [{"name": "gpu"}]
        elif gpus:
            resources["limits"] = {"nvidia.com/gpu": str(gpus)}
        notes = {"gpus": gpus, "ready-after": ready, **({} if stops is None else {"stops-after": stops, "stop-code": 0}),
                 **({} if waits is None else dict(zip(("waits-with", "waits-for"), waits)))}
        return {"metadata": {"labels": {"app": app}, "annotations": {NOTE + key: str(value) for key, value in notes.items()}}, "spec": spec}

    def job(self, name, queue, size=1, app="guest", priority="train", group=None, **pod):
        gang = {"annotations": {"kai.scheduler/batch-min-member": str(size)}} if size > 1 and not group else {}
        template = self.template(app, priority=priority, restartPolicy="Never", **pod)
        template["metadata"]["annotations"].update({"pod-group-name": group} if group else {})
        self.apply(self.object("batch/v1", "Job", name, {"completionMode": "Indexed", "completions": size, "parallelism": size,
            "backoffLimitPerIndex": 20, "maxFailedIndexes": 0, "template": template}, queue, **gang))

    # Steps

    def now(self):
        return time.time() - self.began

    def step(self, **step):
        self.steps.append({"at": f"{int(self.now() * 1000)}ms", **copy.deepcopy(step)})

    def mark(self, name):
        self.marks[name] = self.now()

    def apply(self, item):
        self.step(apply=item)
        self.latest[item["kind"], item["metadata"]["name"]] = copy.deepcopy(item)
        self.plane.apply(item)

    def kubectl(self, *words, background=False):
        command = [*self.plane.kubectl, "-n", self.name, *words]
        with open(self.folder + "/kubectl.log", "a") as log:
            child = subprocess.Popen(command, cwd=self.plane.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.children.append(child)
        if not background and child.wait(120):
            raise Stuck("kubectl " + " ".join(words))
        return child

    def set_node(self, verb, number):
        self.kubectl(verb, f"{self.name}-n{number}")
        self.step(**{verb: f"{self.name}-n{number}"})

    def drain(self, number):
        child = self.kubectl("drain", f"{self.name}-n{number}", "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=150s",
                             background=True)
        self.until(lambda: self.plane.call("GET", f"/api/v1/nodes/{self.name}-n{number}")["spec"].get("unschedulable"), "a cordon")
        self.step(drain=f"{self.name}-n{number}")
        return child

    def delete_pod(self, app, *options):
        life = next(each for each in self.pods(app) if each.runs)
        self.kubectl("delete", "pod", life.name, "--wait=false", *options)
        self.step(delete=[app, life.node], graceful="--force" not in options)

    def finish(self, app, code):
        uid, life = next(each for each in list(self.kubelets.lives[self.name].items()) if each[1].app == app and each[1].runs)
        self.step(finish=[app, life.node], exitCode=code)
        self.kubelets.end(uid, code)

    def lose(self, node):
        self.kubelets.nodes.discard(node)
        self.until(lambda: self.plane.call("GET", "/api/v1/nodes/" + node)["spec"].get("taints"), "an unreachable node")
        self.step(lose=node)

    def pods(self, app=None):
        return [each for each in list(self.kubelets.lives[self.name].values()) if app in (None, each.app)]

    def ready(self, app):
        return [each for each in self.pods(app) if each.runs and each.ready]

    def until(self, condition, what, seconds=90):
        if not wait(condition, seconds):
            raise Stuck(f"waited {seconds} s in vain for {what}")

    def has_plans(self):
        """Plans evict through the Eviction API, as a drain does."""
        return False

    def observations(self):
        """Returns further times and lines for real.txt."""
        return [(at - self.began, "set %s: replicas %s, revision %s, desired %s" % state) for at, state in self.kubelets.sets[self.name]]

    def close(self):
        self.length, self.lives = self.now(), copy.deepcopy(self.pods())
        for life in self.lives:
            for field in "created", "bound", "ready", "deleted", "gone":
                if getattr(life, field) is not None:
                    setattr(life, field, getattr(life, field) - self.began)
            if self.has_plans() and life.cause == "EvictionByEvictionAPI":
                life.cause = "scheduler"
        messages = [(at - self.began, f"    {life.name} ({reason}): {text}") for life in self.lives for at, text, reason in life.messages]
        self.print("real.txt", self.lives, self.observations() + messages)
        for child in self.children:
            child.kill()
        for node in (name for kind, name in self.latest if kind == "Node"):  # or a pod would be deleted while it is being bound
            self.plane.call("PATCH", "/api/v1/nodes/" + node, {"spec": {"unschedulable": True}})
        time.sleep(1)
        applied = {(item["apiVersion"], item["kind"]) for item in self.latest.values() if "namespace" in item["metadata"]}
        for kinds in sorted(applied - set(NAMESPACED)) + NAMESPACED:  # owners first
            self.plane.call("DELETE", collection(*kinds, self.name), {"gracePeriodSeconds": 0, "propagationPolicy": "Background"})
        for (kind, name), item in self.latest.items():
            if kind in ("Node", "Queue", "ResourceSlice"):
                self.kubelets.nodes.discard(name)
                self.plane.call("DELETE", f"{collection(item['apiVersion'], kind)}/{name}", tolerate=[404])

    def print(self, file, lives, more=()):
        lines = [*more, *((at, "MARK " + name) for name, at in self.marks.items())]
        lines += [(int(step["at"][:-2]) / 1000, "STEP " + " ".join(f"{key} " + ("{kind}/{metadata[name]}".format(**value) if key == "apply" else str(value))
                   for key, value in step.items() if key != "at")) for step in self.steps]
        lines += [(getattr(life, what), f"{life.name} {what} {dict(bound=life.node, deleted=life.cause).get(what, '')}")
                  for life in lives for what in ("created", "bound", "ready", "deleted", "gone") if getattr(life, what) is not None]
        with open(f"{self.folder}/{file}", "w") as out:
            out.writelines(f"{at:7.2f} {text.replace(self.name + '-', '')}\n" for at, text in sorted(lines, key=lambda each: each[0]))

    # The simulation

    def adapt(self, item):
        """Changes an applied object for the simulation."""

    def apps(self):
        """Returns the app for each prefix of the simulated pods' names."""
        raise NotImplementedError

    def simulate(self):
        steps = []
        for step in copy.deepcopy(self.steps):
            if "apply" in step:
                self.adapt(step["apply"])
            for action in "delete", "finish":
                if isinstance(step.get(action), list):
                    alive = [each for each in self.run_simulation(steps, step["at"]) if each.app == step[action][0] and each.runs]
                    if not alive:
                        raise Stuck(f"no simulated pod of {step[action][0]} runs at {step['at']}")
                    step[action] = f"pod/{self.name}/" + max(alive, key=lambda each: each.node == step[action][1]).name
            steps.append(step)
        lives = self.run_simulation(steps, f"{int(self.length) + 1 + self.overtime}s")
        self.print("simulated.txt", lives)
        return lives

    def run_simulation(self, steps, until):
        first = next(i for i, step in enumerate(steps) if step["apply"]["kind"] not in ("Node", "Queue", "ResourceSlice", "Topology"))
        json.dump({"apiVersion": "v1", "kind": "List", "items": SHARED + [step["apply"] for step in steps[:first]]}, open(self.folder + "/in.json", "w"))
        json.dump(steps[first:], open(self.folder + "/script.json", "w"))
        answer = self.bench.launcher.run(["simulate", self.folder + "/in.json", f"--script={self.folder}/script.json", "--until=" + until,
            "--timeline", f"--config={self.plane.folder}/{self.user}.json", "--feature-gates=DRAPreemption=true"], Path(self.folder))
        lives, latest = [], {}
        apps, self.guesses = self.apps(), answer.get("guesses", [])
        for event in answer["timeline"]:
            name, what, at = event.get("pod"), event["what"], event["seconds"]
            if what == "arrived":
                latest[name] = Life(name, apps[max((each for each in apps if name.startswith(each + "-")), key=len)], "", at)
                lives.append(latest[name])
            elif what == "bound":
                latest[name].bound, latest[name].node = at, event["node"]
            elif what == "preempted":
                latest[name].cause, latest[name].deleted = "scheduler", at
            elif what in ("ended", "gone") and name in latest and latest[name].gone is None:
                latest[name].gone = at
        moved = {step["pod"].rpartition("/")[2] for plan in answer.get("plans", []) for step in plan["steps"] if step["from"]}
        for life in lives:
            life.cause = "scheduler" if life.name in moved and life.gone is not None else life.cause
        return lives
