"""Boots the nodes that Karpenter buys, and notes the life of each.

A node registers REGISTER seconds after its purchase, and is ready READY seconds later. It offers its GPUs after its pool's next delay."""
import collections
import dataclasses
import threading
import time

from live.kubelets import stamp
from live.play import POOL

ZONE, GPU = "topology.kubernetes.io/zone", "nvidia.com/gpu"
REGISTER, READY, USUAL_DELAY = 30, 15, 15
ROOM = {"cpu": "64", "memory": "512Gi", "pods": "110", "ephemeral-storage": "500Gi", GPU: "8"}
CLAIMS = "/apis/karpenter.sh/v1/nodeclaims"


@dataclasses.dataclass
class Machine:
    claim: str
    bought: float
    node: str = ""
    zone: str = ""
    registered: float = None
    offers: float = None
    gone: float = None


class Machines:
    def __init__(self, plane, kubelets):
        self.plane, self.kubelets = plane, kubelets
        self.pools = collections.defaultdict(dict)
        self.delays = collections.defaultdict(lambda: [USUAL_DELAY])  # by pool; the last one stays
        for work in self.follow_nodes, self.follow_claims:
            threading.Thread(target=work, daemon=True).start()

    def machine(self, pool, claim):
        return self.pools[pool].setdefault(claim, Machine(claim, time.time()))

    def follow_claims(self):
        for kind, claim in self.plane.watch(CLAIMS):
            machine = self.machine(claim["metadata"]["labels"][POOL], claim["metadata"]["name"])
            if kind == "DELETED":
                machine.gone = machine.gone or time.time()

    def follow_nodes(self):
        """A fake node has the name of its NodeClaim as its host name."""
        for kind, node in self.plane.watch("/api/v1/nodes"):
            name, labels = node["metadata"]["name"], node["metadata"]["labels"]
            machine = self.machine(labels[POOL], labels["kubernetes.io/hostname"])
            if machine.registered is None:
                machine.node, machine.zone, machine.registered = name, labels[ZONE], time.time()
                self.boot(machine, self.delays[labels[POOL]])
            if kind == "DELETED":
                machine.gone = machine.gone or time.time()
                self.kubelets.nodes.discard(name)

    def boot(self, machine, delays):
        delay = delays.pop(0) if len(delays) > 1 else delays[0]
        self.kubelets.nodes.add(machine.node)
        self.report(machine, False, False)
        self.kubelets.later(READY, self.report, machine, True, False)
        self.kubelets.later(READY + delay, self.report, machine, True, True)

    def report(self, machine, is_ready, has_gpus):
        room = {**ROOM, GPU: ROOM[GPU] if has_gpus else None}
        ready = {"type": "Ready", "status": str(is_ready), "lastHeartbeatTime": stamp(), "lastTransitionTime": stamp()}
        self.plane.call("PATCH", f"/api/v1/nodes/{machine.node}/status",
                        {"status": {"capacity": room, "allocatable": room, "conditions": [ready]}}, tolerate=[404])
        if has_gpus:
            machine.offers = time.time()
