"""Judges the timeline of a world of services by who waited, who was evicted, and which GPUs stood idle."""
from collections import Counter
from dataclasses import dataclass, field

from service_world import CORDONED_FOR, CPUS_OF_A_NODE, CPUS_PER_GPU, END, FIRST, GPUS_OF_A_NODE

LONGEST_WAIT = 60


def workload_of(pod):
    return pod.split('/')[-1].split('-')[0]


@dataclass(eq=False)
class Grant:
    cpus: int  # what a resize has taken, less the CPUs of the replicas that it has excused


@dataclass
class Growth:
    """The resizes that one change of a service meets. A kubelet gives them an old pod's CPUs, whatever a scheduler holds."""
    beside: set = field(default_factory=set)     # the pods whose deferred resize waits for an old pod's CPUs
    grants: list = field(default_factory=list)   # the resizes that got such CPUs before the service was back on their node
    vacated: list = field(default_factory=list)  # the node of each old pod that has gone, and is not replaced yet
    displaced: set = field(default_factory=set)  # the replicas that the grants have excused

    def excuses(self, replica, cpus):
        grant = next((grant for grant in self.grants if grant.cpus > 0), None)
        if grant and replica not in self.displaced:
            grant.cpus -= cpus
            self.displaced.add(replica)
        return replica in self.displaced


class Judge:
    """Each pod of a service has a cause: the last change of its service. The cause 'rollout' is one that needs no further GPU."""

    def __init__(self, world):
        self.world, self.now, self.figures, self.broken = world, 0, Counter(), []
        self.running = {}  # (node, since) by pod, until it has gone
        self.pending = {}  # seconds waited after the predecessor had gone, by pod
        self.drained = set()  # the pods that a drain is removing
        self.growing = set()  # the pods whose resize is deferred
        self.lacks = {}  # the CPUs that a deferred resize needs from old pods, by pod
        self.cpus = {}  # what the kubelet has granted, by running pod
        self.overbooked = {}  # the Grant that has taken vacated CPUs, by node, until enough are free again
        self.growth = {}  # by service, since its last change
        self.doubtful = []  # (Growth, replica, time, story) of the evictions that only a granted resize excuses
        self.wanted, self.cause, self.held = {}, {}, {}  # by service; held has the most pods that ran during the present hold
        self.held_nodes = {}  # by service
        self.cordoned = set()
        self.recreated = {}  # the old pods that a rollout with Recreate waits for, by service

    def pods_of(self, name):
        return sum(workload_of(pod) == name for pod in self.running)

    def advance(self, to):
        seconds, self.now = to - self.now, to
        if not seconds or to <= FIRST:
            return
        hours, total = seconds / 3600, GPUS_OF_A_NODE * len(self.world.nodes)
        self.figures['GPU-hours'] += total * hours
        self.figures['idle GPU-hours'] += (total - sum(self.world.gpus[workload_of(pod)] for pod in self.running)) * hours
        for name, service in self.world.services.items():
            lacking = max(0, self.wanted[name] - self.pods_of(name))
            self.figures['minutes of missing replicas'] += lacking * seconds / 60
            self.figures['minutes of pending replicas'] += min(lacking, sum(workload_of(pod) == name for pod in self.pending)) * seconds / 60
            row = 'held idle GPU-hours' if self.held_nodes.get(name, set()) - self.cordoned else 'held cordoned GPU-hours'
            idle = max(0, self.held.get(name, 0) - self.pods_of(name)) * service.gpus * hours
            self.figures[row] += idle
            if row == 'held idle GPU-hours' and any(pod in self.running for pod in self.recreated.get(name, ())):
                self.figures['of them while Recreate waits'] += idle
            for pod in [pod for pod in self.pending if workload_of(pod) == name and self.cause[name] == 'rollout'][:lacking]:
                self.pending[pod] += seconds

    def change(self, service, what, pods):
        """A rollout needs further GPUs if it surges, or if the service lacks a replica at its start."""
        is_recreated = what == 'roll' and service.style in ('recreate', 'gang')
        self.recreated[service.name] = [pod for pod in self.running if is_recreated and workload_of(pod) == service.name]
        if any(workload_of(pod) == service.name for pod in self.drained):
            what = 'drain'
        elif what == 'roll':
            what = 'surge' if service.style == 'surge' else 'rollout' if self.pods_of(service.name) >= pods else 'scale'
        self.wanted[service.name], self.cause[service.name] = pods, what
        self.growth[service.name] = Growth()
        self.figures['rollouts'] += what == 'rollout'

    def drain(self, drained):
        self.cordoned.add(drained)
        for pod, (node, _) in self.running.items():
            if node == drained and workload_of(pod) in self.cause:
                self.cause[workload_of(pod)] = 'drain'
                self.drained.add(pod)

    def meets_growth(self, name):
        nodes = {node for pod, (node, _) in self.running.items() if workload_of(pod) == name}
        growth = self.growth[name]
        return growth.grants or growth.beside or any(self.growing_on(node) for node in nodes)

    def growing_on(self, node):
        return {pod for pod in self.growing if self.running[pod][0] == node}

    def cpus_of_new(self, workload):
        return CPUS_PER_GPU * self.world.gpus[workload]

    def target_of(self, pod):
        return [cpus for at, resized, cpus in self.world.resizes if resized == pod and at <= self.now][-1]

    def free_cpus(self, node):
        return CPUS_OF_A_NODE - sum(self.cpus[pod] for pod, (place, _) in self.running.items() if place == node)

    def shortage(self, node):
        """The CPUs that the node lacks for the replicas that have left it."""
        return sum(growth.vacated.count(node) * self.cpus_of_new(name) for name, growth in self.growth.items()) - self.free_cpus(node)

    def meet(self, name, deferred):
        """Call it while the old pod still has its CPUs."""
        self.growth[name].beside |= deferred
        for pod in deferred:
            spare = max(0, -self.shortage(self.running[pod][0]))
            self.lacks[pod] = self.target_of(pod) - self.cpus[pod] - spare

    def resize(self, pod):
        node = self.running[pod][0]
        grant, before = Grant(self.lacks.get(pod, 0)), self.shortage(node)
        self.cpus[pod] = self.target_of(pod)
        if (taken := self.shortage(node) - max(0, before)) > 0:
            grant = self.overbooked.setdefault(node, Grant(0))
            grant.cpus += taken
        for growth in self.growth.values():
            if pod in growth.beside:
                growth.grants.append(grant)

    def share_shortages(self):
        """A scheduler may choose which of the replicas that have left an overbooked node do not return."""
        self.overbooked = {node: grant for node, grant in self.overbooked.items() if self.shortage(node) > 0}
        for growth in self.growth.values():
            growth.grants += [grant for node, grant in self.overbooked.items() if node in growth.vacated and grant not in growth.grants]

    def certain_grants(self, name):
        """The deferred resizes that the end of the service's terminating pod would grant, without any eviction."""
        return {pod for node in self.held_nodes.get(name, ()) for pod in self.growing_on(node)
                if self.target_of(pod) - self.cpus[pod] <= self.free_cpus(node) + self.cpus_of_new(name)}

    def stop_growing(self, pod):
        self.growing.discard(pod)
        for growth in self.growth.values():
            growth.beside.discard(pod)

    def displace(self, pod, growth):
        """Charges the replica to a resize, and returns whether one has taken enough CPUs for that."""
        name = workload_of(pod)
        return growth.excuses(name if self.world.services[name].style == 'gang' else pod, self.cpus_of_new(name))

    def replace(self, pod, node, growth):
        growth.beside -= self.growing_on(node)
        if node in growth.vacated:
            growth.vacated.remove(node)
        elif growth.vacated and growth.vacated.pop(0) in self.overbooked:
            self.displace(pod, growth)  # also without an eviction, so that the resize excuses no later replica

    def stop_waiting(self, pod):
        waited = self.pending.pop(pod, 0)
        if waited > LONGEST_WAIT and self.displace(pod, self.growth[workload_of(pod)]):
            self.figures['late replicas after growth'] += 1
        elif waited > LONGEST_WAIT:
            self.figures['late replicas'] += 1
            self.broken.append((self.now, 'late', f'{pod} has waited for {waited:.0f} s after its predecessor had gone'))

    def evict(self, victim, winner):
        name = workload_of(winner)
        cause = 'resize' if winner in self.running else self.cause.get(name, 'training')
        self.figures['lost GPU-hours'] += self.world.gpus[workload_of(victim)] * (self.now - self.running[victim][1]) / 3600
        story = f'{victim} is evicted for {winner}'
        if cause == 'rollout' and self.meets_growth(name):
            self.doubtful.append((self.growth[name], winner, self.now, story))  # a scheduler may foresee the grant
            self.meet(name, self.certain_grants(name))  # a victim's end may bring it forward
        else:
            self.count_eviction(cause, self.now, story)

    def count_eviction(self, cause, at, story):
        self.figures.update(['evictions', f'evictions: {cause}'])
        if cause == 'rollout':
            self.broken.append((at, 'eviction', f'{story}, whose rollout needs no further GPU'))

    def see(self, event):
        what, pod = event['what'], event.get('pod', '')
        name = workload_of(pod)
        if what == 'arrived':
            self.pending[pod] = 0
        elif what == 'bound':
            self.stop_waiting(pod)
            self.running[pod] = event['node'], self.now
            self.cpus[pod] = self.cpus_of_new(name)
            if name in self.growth:
                self.replace(pod, event['node'], self.growth[name])
        elif what in ('gone', 'ended'):
            self.stop_waiting(pod)
            self.drained.discard(pod)
            self.stop_growing(pod)
            if pod in self.running and name in self.growth:
                self.meet(name, self.growing_on(self.running[pod][0]))
                if self.pods_of(name) <= self.wanted[name]:
                    self.growth[name].vacated.append(self.running[pod][0])
            self.running.pop(pod, None)
        elif what == 'resizeDeferred':
            self.growing.add(pod)
        elif what == 'resized':
            self.resize(pod)
            self.stop_growing(pod)
        elif what in ('preempted', 'evicted') and 'for' in event and pod in self.running:
            self.evict(pod, event['for'].split('/')[-1])
        elif what in ('roomHeld', 'roomMoved') and 'a replica of' in event['text']:
            self.held[name] = max(self.held.get(name, 0), self.pods_of(name), self.wanted[name])
            self.held_nodes[name] = set(event['text'].rpartition(' on ')[2].split(', '))
        elif what == 'roomReleased' and 'a replica of' in event['text']:
            self.held.pop(name, None)
        self.share_shortages()


def judge(world, timeline):
    """Returns the figures of a run, and the time, kind and story of each broken promise."""
    run = Judge(world)
    moments = [(at, run.change, service, what, pods) for service in world.services.values() for at, what, pods in service.changes]
    moments += [(at, run.drain, node) for at, node in world.drains] + [(event['seconds'], run.see, event) for event in timeline]
    moments += [(at + CORDONED_FOR, run.cordoned.remove, node) for at, node in world.drains]
    for at, act, *args in sorted(moments, key=lambda moment: moment[0]):
        run.advance(at)
        act(*args)
    run.advance(END)
    for pod in list(run.pending):
        run.stop_waiting(pod)
    for growth, replica, at, story in run.doubtful:
        run.count_eviction('rollout and growth' if run.displace(replica, growth) else 'rollout', at, story)
    return run.figures, sorted(run.broken)
