"""Judges the timeline of a world of services by who waited, who was evicted, and which GPUs stood idle."""
from collections import Counter

from service_resizes import Resizes
from service_world import CORDONED_FOR, END, FIRST, GPUS_OF_A_NODE, workload_of

LONGEST_WAIT = 60


class Judge:
    """Each pod of a service has a cause: the last change of its service. The cause 'rollout' is one that needs no further GPU."""

    def __init__(self, world):
        self.world, self.now, self.figures, self.broken = world, 0, Counter(), []
        self.running = {}  # (node, since) by pod, until it has gone
        self.pending = {}  # seconds waited after the predecessor had gone, by pod
        self.drained = set()  # the pods that a drain is removing
        self.resizes = Resizes(world, self.running)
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
        self.resizes.change(service.name)
        self.figures['rollouts'] += what == 'rollout'

    def drain(self, drained):
        self.cordoned.add(drained)
        for pod, (node, _) in self.running.items():
            if node == drained and workload_of(pod) in self.cause:
                self.cause[workload_of(pod)] = 'drain'
                self.drained.add(pod)

    def stop_waiting(self, pod):
        waited = self.pending.pop(pod, 0)
        if waited > LONGEST_WAIT and self.resizes.displace(pod, self.resizes.growth[workload_of(pod)]):
            self.figures['late replicas after growth'] += 1
        elif waited > LONGEST_WAIT:
            self.figures['late replicas'] += 1
            self.broken.append((self.now, 'late', f'{pod} has waited for {waited:.0f} s after its predecessor had gone'))

    def evict(self, victim, winner):
        name = workload_of(winner)
        cause = 'resize' if winner in self.running else self.cause.get(name, 'training')
        self.figures['lost GPU-hours'] += self.world.gpus[workload_of(victim)] * (self.now - self.running[victim][1]) / 3600
        story = f'{victim} is evicted for {winner}'
        if cause == 'rollout' and self.resizes.meets_growth(name):
            self.doubtful.append((self.resizes.growth[name], winner, self.now, story))  # a scheduler may foresee the grant
            self.resizes.foresee(name, self.held_nodes.get(name, ()))  # a victim's end may bring it forward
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
            self.resizes.bind(pod, event['node'])
        elif what in ('gone', 'ended'):
            self.stop_waiting(pod)
            self.drained.discard(pod)
            self.resizes.stop_growing(pod)
            if pod in self.running and name in self.wanted:
                self.resizes.leave(pod, needs_replacement=self.pods_of(name) <= self.wanted[name])
            self.running.pop(pod, None)
        elif what == 'resizeDeferred':
            self.resizes.defer(pod)
        elif what == 'resized':
            self.resizes.resize(pod)
        elif what in ('preempted', 'evicted') and 'for' in event and pod in self.running:
            self.evict(pod, event['for'].split('/')[-1])
        elif what in ('roomHeld', 'roomMoved') and 'a replica of' in event['text']:
            self.held[name] = max(self.held.get(name, 0), self.pods_of(name), self.wanted[name])
            self.held_nodes[name] = set(event['text'].rpartition(' on ')[2].split(', '))
        elif what == 'roomReleased' and 'a replica of' in event['text']:
            self.held.pop(name, None)
        self.resizes.share_shortages()


def judge(world, timeline):
    """Returns the figures of a run, and the time, kind and story of each broken promise."""
    run = Judge(world)
    moments = [(at, run.change, service, what, pods) for service in world.services.values() for at, what, pods in service.changes]
    moments += [(at, run.resizes.request, pod, cpus) for at, pod, cpus in world.resizes]  # before the events of the same second
    moments += [(at, run.drain, node) for at, node in world.drains] + [(event['seconds'], run.see, event) for event in timeline]
    moments += [(at + CORDONED_FOR, run.cordoned.remove, node) for at, node in world.drains]
    for at, act, *args in sorted(moments, key=lambda moment: moment[0]):
        run.advance(at)
        act(*args)
    run.advance(END)
    for pod in list(run.pending):
        run.stop_waiting(pod)
    for growth, replica, at, story in run.doubtful:
        run.count_eviction('rollout and growth' if run.resizes.displace(replica, growth) else 'rollout', at, story)
    return run.figures, sorted(run.broken)
