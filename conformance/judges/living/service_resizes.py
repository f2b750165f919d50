"""Counts the CPUs that resizes take from the old pods of services, and finds the replicas that they displace."""
from dataclasses import dataclass, field

from service_world import CPUS_OF_A_NODE, CPUS_PER_GPU, workload_of


@dataclass(eq=False)
class Grant:
    cpus: int  # what a resize has taken, less the CPUs of the replicas that it has excused


@dataclass
class Growth:
    """The resizes that one change of a service meets. A kubelet gives them an old pod's CPUs, whatever a scheduler holds."""
    old_pods: set                                # the replicas that ran at the change
    beside: set = field(default_factory=set)     # the pods whose deferred resize waits for an old pod's CPUs
    grants: list = field(default_factory=list)   # the resizes that got such CPUs before the service was back on their node
    vacated: list = field(default_factory=list)  # the node of each old pod that has gone, and is not replaced yet
    displaced: set = field(default_factory=set)  # the replicas that the grants have excused

    def charge(self, replica, cpus):
        grant = next((grant for grant in self.grants if grant.cpus > 0), None)
        if grant and replica not in self.displaced:
            grant.cpus -= cpus
            self.displaced.add(replica)
        return replica in self.displaced


class Resizes:
    """Each granted resize has an account of the CPUs that it took from old pods. It excuses replicas until that is spent. See README.md."""

    def __init__(self, world, running):
        self.world = world
        self.running = running  # (node, since) by pod; the judge keeps it up to date
        self.targets = {}  # the CPUs of its last resize, by pod
        self.growing = set()  # the pods whose resize is deferred
        self.lacks = {}  # the CPUs that a deferred resize needs from old pods, by pod
        self.cpus = {}  # what the kubelet has granted, by running pod
        self.overbooked = {}  # the Grant that has taken vacated CPUs, by node, until enough are free again
        self.growth = {}  # by service, since its last change

    def change(self, name):
        self.growth[name] = Growth({pod for pod in self.running if workload_of(pod) == name})

    def request(self, pod, cpus):
        self.targets[pod] = cpus

    def defer(self, pod):
        self.growing.add(pod)

    def bind(self, pod, node):
        name = workload_of(pod)
        self.cpus[pod] = self.cpus_of_new(name)
        if name in self.growth:
            self.replace(pod, node, self.growth[name])

    def leave(self, replica, needs_replacement):
        """Notes the end of a replica, which must still count as running."""
        name, node = workload_of(replica), self.running[replica][0]
        self.meet(name, [node])
        self.growth[name].old_pods.discard(replica)  # a StatefulSet uses the name again
        if needs_replacement:
            self.growth[name].vacated.append(node)

    def meets_growth(self, name):
        nodes = {node for pod, (node, _) in self.running.items() if workload_of(pod) == name}
        growth = self.growth[name]
        return growth.grants or growth.beside or any(self.growing_on(node) for node in nodes)

    def growing_on(self, node):
        return {pod for pod in self.growing if self.running[pod][0] == node}

    def cpus_of_new(self, workload):
        return CPUS_PER_GPU * self.world.gpus[workload]

    def free_cpus(self, node):
        return CPUS_OF_A_NODE - sum(self.cpus[pod] for pod, (place, _) in self.running.items() if place == node)

    def shortage(self, node):
        """The CPUs that the node lacks for the replicas that have left it."""
        return sum(growth.vacated.count(node) * self.cpus_of_new(name) for name, growth in self.growth.items()) - self.free_cpus(node)

    def foresee(self, name, held_nodes):
        """Notes the resizes that wait for the old pods which still run on these nodes."""
        nodes = {node for pod, (node, _) in self.running.items() if pod in self.growth[name].old_pods}
        self.meet(name, nodes.intersection(held_nodes))

    def meet(self, name, nodes):
        """Notes the resizes that will get an old pod's CPUs on these nodes. That pod must still have them."""
        deferred = self.certain_grants(name, nodes)
        self.growth[name].beside |= deferred
        for pod in deferred:
            spare = max(0, -self.shortage(self.running[pod][0]))
            self.lacks[pod] = self.targets[pod] - self.cpus[pod] - spare

    def resize(self, pod):
        node = self.running[pod][0]
        grant, before = Grant(self.lacks.get(pod, 0)), self.shortage(node)
        self.cpus[pod] = self.targets[pod]
        if (taken := self.shortage(node) - max(0, before)) > 0:
            grant = self.overbooked.setdefault(node, Grant(0))
            grant.cpus += taken
        for growth in self.growth.values():
            if pod in growth.beside:
                growth.grants.append(grant)
        self.stop_growing(pod)

    def share_shortages(self):
        """A scheduler may choose which of the replicas that have left an overbooked node do not return."""
        self.overbooked = {node: grant for node, grant in self.overbooked.items() if self.shortage(node) > 0}
        for growth in self.growth.values():
            growth.grants += [grant for node, grant in self.overbooked.items() if node in growth.vacated and grant not in growth.grants]

    def certain_grants(self, name, nodes):
        """The deferred resizes that the end of the service's terminating pod would grant, without any eviction."""
        return {pod for node in nodes for pod in self.growing_on(node)
                if self.targets[pod] - self.cpus[pod] <= self.free_cpus(node) + self.cpus_of_new(name)}

    def stop_growing(self, pod):
        self.growing.discard(pod)
        for growth in self.growth.values():
            growth.beside.discard(pod)

    def displace(self, pod, growth):
        """Charges the replica to a resize, and returns whether one has taken enough CPUs for that."""
        name = workload_of(pod)
        return growth.charge(name if self.world.services[name].style == 'gang' else pod, self.cpus_of_new(name))

    def replace(self, pod, node, growth):
        growth.beside -= self.growing_on(node)
        if node in growth.vacated:
            growth.vacated.remove(node)
        elif growth.vacated and growth.vacated.pop(0) in self.overbooked:
            self.displace(pod, growth)  # also without an eviction, so that the resize excuses no later replica
