"""Nodes, queues and jobs on the control plane. It also plays the kubelets, and the controllers that replace evicted pods."""

import itertools
import threading
import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Any, TypeVar

from control_plane import ControlPlane, wait_until

GPUS_PER_NODE = 8
TEAMS = [f"team-{number}" for number in range(20)]
PODS = "/api/v1/namespaces/default/pods"
QUEUES = "/apis/scheduling.run.ai/v2/queues"
POD_GROUPS = "/apis/scheduling.run.ai/v2alpha2/namespaces/default/podgroups"
TERMINATION_SECONDS = 3
CLIENTS = 4
T = TypeVar("T")


@dataclass
class Job:
    name: str
    team: str
    gpus: int  # of each pod
    size: int = 1
    extra_millicores: int = 0  # makes its pods differ from those of other jobs
    node: str = ""  # if it runs before the scheduler starts
    age_seconds: float = 0
    bound: set[str] = field(default_factory=set)
    has_started: bool = False


def _in_parallel(action: Callable[[T], object], items: Iterable[T]) -> None:
    with ThreadPoolExecutor(CLIENTS) as clients:
        list(clients.map(action, items))


class Cluster:
    """Each of the teams has a queue with an equal quota."""

    def __init__(self, plane: ControlPlane, nodes: int) -> None:
        self.nodes = [f"node-{number}" for number in range(nodes)]
        self._plane = plane
        self._job_of_pod: dict[str, Job] = {}
        self._evicted: set[str] = set()
        self._serials = itertools.count()
        wait_until(lambda: all(plane.answers(path) for path in (QUEUES, POD_GROUPS, "/api/v1/namespaces/default")), "the custom kinds")
        _in_parallel(self._add_node, self.nodes)
        _in_parallel(self._add_queue, TEAMS)
        threading.Thread(target=self._follow_pods, daemon=True).start()

    def _add_node(self, name: str) -> None:
        room = {"cpu": "128", "memory": "1Ti", "pods": "110", "nvidia.com/gpu": str(GPUS_PER_NODE)}
        self._plane.call("POST", "/api/v1/nodes", {
            "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
            "status": {"capacity": room, "allocatable": room, "conditions": [{"type": "Ready", "status": "True"}]}})

    def _add_queue(self, name: str) -> None:
        unlimited = {"quota": -1, "limit": -1, "overQuotaWeight": 1}
        gpus = {**unlimited, "quota": len(self.nodes) * GPUS_PER_NODE // len(TEAMS)}
        self._plane.call("POST", QUEUES, {"apiVersion": "scheduling.run.ai/v2", "kind": "Queue", "metadata": {"name": name},
                                          "spec": {"resources": {"cpu": unlimited, "memory": unlimited, "gpu": gpus}}})

    def submit(self, jobs: Iterable[Job]) -> None:
        _in_parallel(self._add_job, jobs)

    def _add_job(self, job: Job) -> None:
        self._plane.call("POST", POD_GROUPS, {"apiVersion": "scheduling.run.ai/v2alpha2", "kind": "PodGroup",
                                              "metadata": {"name": job.name}, "spec": {"queue": job.team, "minMember": job.size}})
        for _ in range(job.size):
            self._add_pod(job, job.node)

    def _add_pod(self, job: Job, node: str = "") -> None:
        name = f"{job.name}-{next(self._serials)}"
        self._job_of_pod[name] = job
        gpus = {"nvidia.com/gpu": str(job.gpus)}
        requests = {"cpu": f"{4000 * job.gpus + job.extra_millicores}m", "memory": f"{32 * job.gpus}Gi", **gpus}
        if node:
            job.bound.add(name)
        self._plane.call("POST", PODS, {
            "metadata": {"name": name, "annotations": {"pod-group-name": job.name}},
            "spec": {"schedulerName": "berth", "nodeName": node, "restartPolicy": "Never",
                     "containers": [{"name": "main", "image": "none", "resources": {"requests": requests, "limits": gpus}}]}})
        if node:
            self._start(name, job.age_seconds)

    def _start(self, pod: str, age_seconds: float = 0) -> None:
        since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - age_seconds))
        conditions = [{"type": kind, "status": "True", "lastTransitionTime": since} for kind in ("PodScheduled", "Ready")]
        self._set_status(pod, {"phase": "Running", "startTime": since, "conditions": conditions})

    def _set_status(self, pod: str, status: dict[str, Any]) -> None:
        self._plane.call("PATCH", f"{PODS}/{pod}/status", {"status": status}, tolerate=[404])

    def finish(self, job: Job) -> None:
        for pod in list(job.bound):
            self._set_status(pod, {"phase": "Succeeded"})

    def _follow_pods(self) -> None:
        for _, pod in self._plane.watch(PODS):
            name = pod["metadata"]["name"]
            job = self._job_of_pod[name]
            if name in self._evicted:
                continue
            if "deletionTimestamp" in pod["metadata"]:
                self._evicted.add(name)
                job.bound.discard(name)
                threading.Timer(TERMINATION_SECONDS, self._replace, (name,)).start()
            elif pod["spec"].get("nodeName") and name not in job.bound:
                job.bound.add(name)
                job.has_started |= len(job.bound) == job.size
                self._start(name)

    def _replace(self, pod: str) -> None:
        if self._plane.is_open:
            self._plane.call("DELETE", f"{PODS}/{pod}?gracePeriodSeconds=0", tolerate=[404])
            self._add_pod(self._job_of_pod[pod])

    def wait_until_settled(self) -> None:
        """Returns when the scheduler has written nothing for longer than it postpones a first message or a queue's status."""
        quiet_seconds = 12
        position, since = self._plane.audit_log.stat().st_size, time.monotonic()

        def is_quiet() -> bool:
            nonlocal position, since
            with self._plane.audit_log.open("rb") as log:
                log.seek(position)
                lines = log.readlines()
            position += sum(map(len, lines))
            if any(b'"verb":"get"' not in line and b'"verb":"watch"' not in line for line in lines):
                since = time.monotonic()
            return time.monotonic() - since > quiet_seconds

        wait_until(is_quiet, "the end of the scheduler's writes")

    def outcome(self) -> dict[str, int]:
        """Counts since the beginning. A pod is unreported if it waits and lacks its condition or its event."""
        pods = self._plane.call("GET", PODS)["items"]
        with_event = {event["involvedObject"]["name"] for event in self._plane.call("GET", "/api/v1/events")["items"]}
        waiting = [pod for pod in pods if not pod["spec"].get("nodeName")]
        unreported = [pod for pod in waiting if not pod["status"].get("conditions") or pod["metadata"]["name"] not in with_event]
        return {"evictedPods": len(self._evicted), "waitingPods": len(waiting), "unreportedPods": len(unreported)}
