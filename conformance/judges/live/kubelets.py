"""A stand-in for all kubelets. It also notes what happens to each pod.

A pod's annotations say how it behaves: ready-after and stops-after are seconds, and stop-code is its exit code on SIGTERM.
With several numbers in stops-after, the pods of a workload take them in turn. With waits-with, its container first
waits with that reason, for the seconds in waits-for."""
import collections
import concurrent.futures
import dataclasses
import datetime
import itertools
import threading
import time
import traceback

LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
NOTE = "judge.example.com/"
REVISIONS = ["pod-template-hash", "controller-revision-hash", "rollouts-pod-template-hash", "ray.io/cluster", "jobset.sigs.k8s.io/restart-attempt"]


def stamp(fraction=""):
    return datetime.datetime.now(datetime.timezone.utc).strftime(f"%Y-%m-%dT%H:%M:%S{fraction}Z")


@dataclasses.dataclass
class Life:
    """The times of one pod, on the real cluster or in a simulation."""
    name: str
    app: str
    revision: str
    created: float
    node: str = ""
    bound: float = None
    ready: float = None
    deleted: float = None
    gone: float = None
    cause: str = ""
    gpus: int = 0
    messages: list = dataclasses.field(default_factory=list)

    evicted = property(lambda self: self.cause == "scheduler")
    runs = property(lambda self: self.bound is not None and self.deleted is None and self.gone is None)
    waits = property(lambda self: self.bound is None and self.deleted is None and self.gone is None)


class Kubelets:
    def __init__(self, plane):
        self.plane, self.nodes, self.lives, self.pods = plane, set(), collections.defaultdict(dict), {}
        self.pool, self.sets = concurrent.futures.ThreadPoolExecutor(4), collections.defaultdict(list)
        self.addresses = itertools.count()
        for work in self.follow, self.beat, self.follow_sets:
            threading.Thread(target=work, daemon=True).start()

    def later(self, seconds, action, *arguments):
        def guarded():
            try:
                action(*arguments)
            except Exception:
                if self.plane.is_open:
                    traceback.print_exc()
        timer = threading.Timer(seconds, self.pool.submit, [guarded])
        timer.daemon = True
        timer.start()

    def beat(self):
        while True:
            for node in list(self.nodes):
                self.later(0, self.plane.apply, {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
                    "metadata": {"name": node, "namespace": "kube-node-lease"},
                    "spec": {"holderIdentity": node, "leaseDurationSeconds": 40, "renewTime": stamp(".%f")}})
            time.sleep(7)

    def report(self, uid, phase, ready, code=None):
        pod = self.pods.get(uid)
        if not pod or pod["spec"].get("nodeName") not in self.nodes or pod["status"]["phase"] in ("Succeeded", "Failed"):
            return
        if ready and "deletionTimestamp" in pod["metadata"]:
            return
        started = pod["status"].get("startTime") or stamp()
        state = {"running": {"startedAt": started}} if code is None else {"terminated": {"exitCode": code, "startedAt": started, "finishedAt": stamp()}}
        address = pod["status"].get("podIP") or f"192.0.2.{next(self.addresses) % 250 + 1}"  # only for EndpointSlices; nothing connects to it
        self.plane.call("PATCH", self.path(pod) + "/status", {"metadata": {"uid": uid}, "status": {"phase": phase, "startTime": started,
            "podIP": address,
            "conditions": [{"type": kind, "status": str(ready), "lastTransitionTime": stamp()} for kind in ("Ready", "ContainersReady")],
            "containerStatuses": [{"name": "main", "image": "app", "imageID": "", "ready": ready, "restartCount": 0, "state": state}]}},
            tolerate=[404, 409, 422])

    def wait(self, uid, reason, seconds, ready_after):
        if pod := self.pods.get(uid):
            self.plane.call("PATCH", self.path(pod) + "/status", {"metadata": {"uid": uid}, "status": {"startTime": stamp(),
                "containerStatuses": [{"name": "main", "image": "app", "imageID": "", "ready": False, "restartCount": 0,
                                       "state": {"waiting": {"reason": reason}}}]}}, tolerate=[404, 409])
            self.later(seconds, self.start, uid, ready_after)

    def start(self, uid, ready_after):
        """The second report waits for the first, which would otherwise undo it on a busy machine."""
        self.report(uid, "Running", False)
        self.later(max(0, ready_after - 0.2), self.report, uid, "Running", True)

    def end(self, uid, code):
        self.report(uid, "Failed" if code else "Succeeded", False, code)

    def stop(self, uid, code):
        pod = self.pods.get(uid)
        if pod and pod["spec"].get("nodeName") in self.nodes:
            self.end(uid, code)
            time.sleep(0.2)
            self.plane.call("DELETE", self.path(pod), {"gracePeriodSeconds": 0, "preconditions": {"uid": uid}}, tolerate=[404, 409])

    @staticmethod
    def path(pod):
        return "/api/v1/namespaces/{namespace}/pods/{name}".format(**pod["metadata"])

    def follow_sets(self):
        for kind, item in self.plane.watch("/apis/apps/v1/replicasets"):
            notes = item["metadata"].get("annotations", {})
            state = (item["metadata"]["name"], item["spec"]["replicas"],
                     *(notes.get("deployment.kubernetes.io/" + key) for key in ("revision", "desired-replicas")))
            earlier = [each[1] for each in self.sets[item["metadata"]["namespace"]] if each[1][0] == state[0]]
            if earlier[-1:] != [state]:
                self.sets[item["metadata"]["namespace"]].append((time.time(), state))

    def follow(self):
        for kind, pod in self.plane.watch("/api/v1/pods"):
            metadata, now, uid = pod["metadata"], time.time(), pod["metadata"]["uid"]
            notes, labels = metadata.get("annotations", {}), metadata.get("labels", {})
            conditions = {each["type"]: each for each in pod["status"].get("conditions", [])}
            life = self.lives[metadata["namespace"]].setdefault(uid, Life(metadata["name"], labels.get("app", ""),
                next((labels[key] for key in REVISIONS if key in labels), ""), now, gpus=int(notes.get(NOTE + "gpus", 0))))
            self.pods[uid] = pod
            message = conditions.get("PodScheduled", {}).get("message")
            if message and message not in [each[1] for each in life.messages[-1:]]:
                life.messages.append((now, message, conditions["PodScheduled"].get("reason")))
            if pod["spec"].get("nodeName") and life.bound is None:
                life.node, life.bound = pod["spec"]["nodeName"], now
                ready_after = float(notes.get(NOTE + "ready-after", 1))
                if NOTE + "waits-with" in notes:
                    self.later(0.2, self.wait, uid, notes[NOTE + "waits-with"], float(notes[NOTE + "waits-for"]), ready_after)
                else:
                    self.later(0.2, self.start, uid, ready_after)
            if conditions.get("Ready", {}).get("status") == "True" and life.ready is None:
                life.ready = now
            if conditions.get("DisruptionTarget", {}).get("status") == "True" and not life.cause:
                reason = conditions["DisruptionTarget"].get("reason", "")
                life.cause = "scheduler" if reason == "PreemptionByScheduler" else reason
            if "deletionTimestamp" in metadata and life.deleted is None:
                life.deleted, grace = now, metadata.get("deletionGracePeriodSeconds", 0)
                times = notes.get(NOTE + "stops-after", str(grace)).split()
                turn = sum(each.app == life.app and each.deleted is not None for each in self.lives[metadata["namespace"]].values()) - 1
                self.later(min(grace, float(times[turn % len(times)])), self.stop, uid, int(notes.get(NOTE + "stop-code", 137)))
            if life.gone is None and (kind == "DELETED" or pod["status"]["phase"] in ("Succeeded", "Failed")):
                life.gone = now
            if kind == "DELETED":
                del self.pods[uid]
