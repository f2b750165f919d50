"""Judges the timeline of a world of services by who waited, who was evicted, and which GPUs stood idle."""
from collections import Counter

from service_world import END, FIRST, GPUS_OF_A_NODE

LONGEST_WAIT = 60


def workload_of(pod):
    return pod.split('/')[-1].split('-')[0]


class Judge:
    """Each pod of a service has a cause: the last change of its service. The cause 'rollout' is one that needs no further GPU."""

    def __init__(self, world):
        self.world, self.now, self.figures, self.broken = world, 0, Counter(), []
        self.running = {}  # (node, since) by pod, until it has gone
        self.pending = {}  # seconds waited after the predecessor had gone, by pod
        self.drained = set()  # the pods that a drain is removing
        self.growing = set()  # the pods whose resize is deferred
        self.outgrown = set()  # the services that have left a node with such a pod since their last change
        self.wanted, self.cause, self.held = {}, {}, {}  # by service; held has the most pods that ran during the present hold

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
            self.figures['held idle GPU-hours'] += max(0, self.held.get(name, 0) - self.pods_of(name)) * service.gpus * hours
            for pod in [pod for pod in self.pending if workload_of(pod) == name and self.cause[name] == 'rollout'][:lacking]:
                self.pending[pod] += seconds

    def change(self, service, what, pods):
        """A rollout needs further GPUs if it surges, or if the service lacks a replica at its start."""
        if any(workload_of(pod) == service.name for pod in self.drained):
            what = 'drain'
        elif what == 'roll':
            what = 'surge' if service.style == 'surge' else 'rollout' if self.pods_of(service.name) >= pods else 'scale'
        self.wanted[service.name], self.cause[service.name] = pods, what
        self.outgrown.discard(service.name)
        self.figures['rollouts'] += what == 'rollout'

    def drain(self, drained):
        for pod, (node, _) in self.running.items():
            if node == drained and workload_of(pod) in self.cause:
                self.cause[workload_of(pod)] = 'drain'
                self.drained.add(pod)

    def cause_of(self, name):
        """A kubelet gives the CPUs of an old pod to a deferred resize on its node, whatever a scheduler holds."""
        nodes = {node for pod, (node, _) in self.running.items() if workload_of(pod) == name}
        meets_growth = name in self.outgrown or any(self.running[pod][0] in nodes for pod in self.growing)
        cause = self.cause.get(name, 'training')
        return 'rollout and growth' if cause == 'rollout' and meets_growth else cause

    def stop_waiting(self, pod):
        waited = self.pending.pop(pod, 0)
        if waited > LONGEST_WAIT and workload_of(pod) in self.outgrown:
            self.figures['late replicas after growth'] += 1
        elif waited > LONGEST_WAIT:
            self.figures['late replicas'] += 1
            self.broken.append((self.now, f'{pod} has waited for {waited:.0f} s after its predecessor had gone'))

    def evict(self, victim, winner):
        cause = 'resize' if winner in self.running else self.cause_of(workload_of(winner))
        self.figures.update(['evictions', f'evictions: {cause}'])
        self.figures['lost GPU-hours'] += self.world.gpus[workload_of(victim)] * (self.now - self.running[victim][1]) / 3600
        if cause == 'rollout':
            self.broken.append((self.now, f'{victim} is evicted for {winner}, whose rollout needs no further GPU'))

    def see(self, event):
        what, pod = event['what'], event.get('pod', '')
        name = workload_of(pod)
        if what == 'arrived':
            self.pending[pod] = 0
        elif what == 'bound':
            self.stop_waiting(pod)
            self.running[pod] = event['node'], self.now
        elif what in ('gone', 'ended'):
            self.stop_waiting(pod)
            self.drained.discard(pod)
            self.growing.discard(pod)
            if pod in self.running and any(self.running[other][0] == self.running[pod][0] for other in self.growing):
                self.outgrown.add(name)
            self.running.pop(pod, None)
        elif what == 'resizeDeferred':
            self.growing.add(pod)
        elif what == 'resized':
            self.growing.discard(pod)
        elif what in ('preempted', 'evicted') and 'for' in event and pod in self.running:
            self.evict(pod, event['for'].split('/')[-1])
        elif what in ('roomHeld', 'roomMoved') and 'a replica of' in event['text']:
            self.held[name] = max(self.held.get(name, 0), self.pods_of(name), self.wanted[name])
        elif what == 'roomReleased' and 'a replica of' in event['text']:
            self.held.pop(name, None)


def judge(world, timeline):
    """Returns the figures of a run, and the time and story of each broken promise."""
    run = Judge(world)
    moments = [(at, run.change, service, what, pods) for service in world.services.values() for at, what, pods in service.changes]
    moments += [(at, run.drain, node) for at, node in world.drains] + [(event['seconds'], run.see, event) for event in timeline]
    for at, act, *args in sorted(moments, key=lambda moment: moment[0]):
        run.advance(at)
        act(*args)
    run.advance(END)
    for pod in list(run.pending):
        run.stop_waiting(pod)
    return run.figures, run.broken
