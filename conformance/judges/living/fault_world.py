"""Two hours of a crowded GPU cluster whose nodes and containers misbehave, from a seed."""
import random

from node_cluster import World

MINUTE, HOUR = 60, 3600
UNTIL = 2 * HOUR
START_ERROR_PERIOD = '10m'  # with the default, a world would have to last three times as long
OPENING = 3  # the second from which all nodes exist
FEWEST_JOBS = 10
RETRIES = 6  # of a Job's index, as many as a Job has by default
MANY_RETRIES = 1000  # for jobs whose owners expect crashes


class FaultyWorld(World):
    def __init__(self, **settings):
        super().__init__(**settings)
        self.faults = []  # (node, fault, start, end)

    def misbehave(self, at, node, fault, end=None):
        """Without an end, the node is never repaired."""
        self.step(at, **{'break': node}, fault=fault)
        if end:
            self.step(end, repair=node)
        self.faults.append((node, fault, at, end or self.until))

    def refuse_one_pod(self, at, node):
        """As in a driver's restart. The node counts as healthy, so its GPUs must be used again."""
        self.step(at, **{'break': node}, fault='refusesPods', count=1)

    def add_job(self, at, queue, gpus, members=1, run=HOUR, priority='train', checkpoint=None, crash_after=None, in_place=False, error=None):
        """Evictions cost the Job no retry. With `in_place`, the kubelet restarts a crashed container, and otherwise the Job replaces its pod."""
        name = f'job{len(self.work)}'
        self.job(at, name, queue, gpus, members, run, priority)
        spec = self.steps[-1][1]['create']['spec']
        retries = MANY_RETRIES if crash_after else RETRIES
        if in_place:
            del spec['backoffLimitPerIndex'], spec['maxFailedIndexes']
            spec['backoffLimit'] = retries
            spec['template']['spec']['restartPolicy'] = 'OnFailure'
        else:
            spec['backoffLimitPerIndex'] = retries
            spec['podFailurePolicy'] = {'rules': [{'action': 'Ignore', 'onPodConditions': [{'type': 'DisruptionTarget', 'status': 'True'}]}]}
        annotations = spec['template']['metadata']['annotations']
        if checkpoint:
            annotations['berth.io/simulated-checkpoint-interval'] = f'{checkpoint}s'
        if crash_after:
            annotations['berth.io/simulated-crash-after'] = f'{crash_after}s'
        if error:
            annotations['berth.io/simulated-start-error'] = error
        is_hopeless = bool(error or crash_after and not checkpoint)  # it never gets any work done
        self.work[name].update(checkpoint=checkpoint, retries=retries, is_hopeless=is_hopeless)
        return name


def make(seed, plain=False, slow_stops=False):
    """A plain world has no restarts of the scheduler."""
    r = random.Random(f'misbehaving {seed}')
    w = FaultyWorld(dra=seed % 4 == 1, opsche='all' if seed % 5 == 3 else False, until=UNTIL, stops=None if slow_stops else seed)
    first, *others = nodes = [f'n{i + 1}' for i in range(r.randint(4, 5))]
    w.node(first)
    for name in others:
        w.node(name, at=OPENING - 1)
    w.queue('research', 16)
    w.queue('vision', 8 * len(nodes) - 16)
    w.queue('students', 0)
    faults = r.sample(['refusesPods', 'noSandbox', 'neverEndsPods'], r.choice([1, 1, 2]))
    rush, first_crash = OPENING + 1, OPENING
    for fault, node in zip(faults, others):
        lasts = r.choice([r.randint(5, 20) * MINUTE, r.randint(20, 45) * MINUTE, None])
        if fault == 'neverEndsPods':
            node, at = first, OPENING
            cheap_victims(w, r)
            if seed % 3 == 1:  # the first eviction is then for one small pod, and not for a large job that takes the whole node
                rush = first_crash = 10 * MINUTE
                for queue in ['research', 'research', 'vision'][:len(nodes) - 2]:
                    w.add_job(OPENING, queue, 8, run=15 * MINUTE)
        elif fault == 'refusesPods' and 'neverEndsPods' not in faults and r.random() < .7:
            node, at, rush = first, OPENING, 15 * MINUTE
            quiet_start(w, r)
        else:
            at = r.choice([OPENING, r.randint(5 * MINUTE, 40 * MINUTE)])
        w.misbehave(at, node, fault, lasts and at + lasts)
    if r.random() < .5:
        w.refuse_one_pod(r.choice([OPENING, r.randint(OPENING, HOUR)]), others[-1])
    crashing_jobs(w, r, first_crash)
    backlog(w, r, rush, gpu_hours=8 * len(nodes) * UNTIL / HOUR * r.uniform(.5, .9))
    if r.random() < .33 and not plain:
        w.restarts = [w.faults[0][2] + r.choice([45.5, 400.5]), r.randint(50 * MINUTE, 90 * MINUTE) + .5]
    return w


def cheap_victims(w, r):
    """A node that never ends pods shows only if they are evicted. So it gets two borrowers that lose little, and other nodes two more."""
    for _ in range(2):
        w.add_job(1, 'students', 4, run=90 * MINUTE, priority='low', checkpoint=5 * MINUTE)
    for _ in range(2):
        w.add_job(OPENING, 'students', 4, run=90 * MINUTE)
    w.add_job(r.randint(4 * MINUTE, 8 * MINUTE), 'students', 4, run=20 * MINUTE, priority='urgent')


def quiet_start(w, r):
    """The first node is half full, so packing favours it for the next job, while others are free."""
    w.add_job(1, 'research', 4, run=HOUR)
    w.add_job(r.randint(OPENING + 1, 2 * MINUTE), 'vision', *r.choice([(2, 1), (4, 1), (4, 2)]), run=HOUR)


def crashing_jobs(w, r, earliest):
    """Often a job that can never work, and often one that crashes every half hour and makes progress."""
    def add(**behaviour):
        at = r.choice([earliest, r.randint(earliest, 20 * MINUTE)])
        w.add_job(at, r.choice(['research', 'vision']), *r.choice([(4, 1), (8, 1), (4, 2)]), run=90 * MINUTE, **behaviour)

    if (draw := r.random()) < .25:
        add(error=r.choice(['ImagePullBackOff', 'CreateContainerConfigError']))
    elif draw < .6:
        add(crash_after=r.choice([20, 75, 200]), in_place=r.random() < .75)
    if r.random() < .5:
        add(crash_after=30 * MINUTE, checkpoint=r.choice([7, 12]) * MINUTE, in_place=r.random() < .75)


def backlog(w, r, rush, gpu_hours):
    """Two fifths of the work arrive within five minutes from the time `rush`."""
    asked = 0
    while asked < gpu_hours or len(w.work) < FEWEST_JOBS:
        gpus, members = r.choice([(2, 1), (4, 1), (4, 1), (4, 1), (8, 1), (8, 1), (4, 2), (8, 2)])
        run = r.choice([60, 90] if members > 1 else [30, 60, 90]) * MINUTE
        at = rush + (r.randint(0, 5 * MINUTE) if asked < .4 * gpu_hours else r.randint(5 * MINUTE, 70 * MINUTE))
        w.add_job(at, r.choice(['research', 'research', 'vision', 'vision', 'students']), gpus, members, run,
                  priority=r.choices(['train', 'low', 'urgent'], [5, 2, 1])[0], checkpoint=r.choice([None, None, 20 * MINUTE]))
        asked += gpus * members * run / HOUR
