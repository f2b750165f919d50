"""The stories of fleets. Ages and sizes are random, and where a story gives the least lost work, that is exact or is a known, allowed choice."""
import itertools
import re
import uuid
from collections import Counter
from dataclasses import dataclass
from typing import Callable

from cluster import HIGH, START, obj
from fleet import HOST, MIG, SERVING, ZONE, partitioned_gpus, shared_gpus, whole_gpus

STORIES = {}
PROMPT = 180  # seconds; promise 3


@dataclass
class Expected:
    start: list = ()  # jobs whose pods must all be bound in time (promises 3 and 4)
    work: float = None  # GPU-hours that suffice; more than twice as much and one more fails (promise 9)
    within: float = PROMPT
    more: Callable = lambda played: ()  # further faults

    def faults(self, c, played):
        late = [job for job in self.start if played.start_of(job, c.submitted[job][1]) > c.submitted[job][0] + self.within]
        if late:
            at = played.start_of(late[0], c.submitted[late[0]][1])
            yield f'{len(late)} of {len(self.start)} jobs are late; {late[0]} ' + (
                f'starts after {at - c.submitted[late[0]][0]:.0f} s' if at < c.until else f'is told: {played.message(late[0])[:260]}')
        if self.work is not None and played.lost > 2 * self.work + 1:
            yield 'too much work is lost'
        if played.report.get('loops'):
            yield played.report['loops'][0]['message']
        yield from self.more(played)


def story(function):
    STORIES[function.__name__.replace('_', '-')] = function
    return function


def of_job(name, key):
    return {'labelSelector': {'matchLabels': {'job': name}}, 'topologyKey': key}


def apart(name):
    return {'affinity': {'podAntiAffinity': {'requiredDuringSchedulingIgnoredDuringExecution': [of_job(name, HOST)]}}}


def over_zones(name):
    return {'topologySpreadConstraints': [{**of_job(name, ZONE), 'maxSkew': 1, 'whenUnsatisfiable': 'DoNotSchedule'}]}


def full(c, **jobs):
    nodes = c.nodes(devices=whole_gpus if jobs.get('claims') else None)
    c.daemons()
    others, own = c.sides()
    c.fill(others, nodes, **jobs)
    return nodes, own


def by_label(c, nodes, key):
    return [[node for node in nodes if c.labels[node][key] == value] for value in sorted({c.labels[node][key] for node in nodes})]


H100 = {'nodeSelector': {'model': 'h100'}, 'tolerations': [{'key': 'h100', 'operator': 'Exists'}]}


@story
def models(c):
    """Four kinds of nodes, with eight DaemonSets. A gang needs whole H100 nodes, which are tainted; other jobs are younger."""
    h100, rest = c.nodes(c.size * 2 // 5, taint='h100'), c.nodes(c.size * 2 // 5, model='a100') + c.nodes(c.size // 10, model='l4', gpus=2)
    c.nodes(c.size // 10, model='none', gpus=0)
    c.daemons(8)
    others, own = c.sides()
    c.fill(others, h100, spec=H100)
    c.fill(others, rest, hours=0.4)
    return Expected([c.submit('gang', pods=c.size // 8, gpus=8, spec=H100, **own)], c.least_work(h100, c.size // 8, c.places(8)))


@story
def models_by_claim(c):
    """The model is chosen by the selector of a claim."""
    h100, rest = c.nodes(c.size // 2, devices=whole_gpus), c.nodes(c.size // 2, model='a100', devices=whole_gpus)
    others, own = c.sides()
    c.fill(others, h100, claims=True)
    c.fill(others, rest, claims=True, hours=0.4)
    claim = c.claim('h100', 4, 'model == "h100"')
    return Expected([c.submit('gang', pods=c.size // 8, gpus=4, claim=claim, **own)], c.least_work(h100, c.size // 8, c.places(4)))


@story
def model_is_taken(c):
    """A team within its quota has all H100 nodes, and borrowers the others. Nothing may be evicted, and no time be promised."""
    h100, rest = c.nodes(c.size // 2, taint='h100'), c.nodes(c.size // 2, model='a100')
    c.fill([c.queue('steady', 8 * len(h100))], h100, spec=H100)
    c.fill([c.queue('borrower', 0)], rest, hours=0.01)
    c.submit('gang', c.queue('owner', 8 * len(rest)), 4, gpus=8, spec=H100)
    c.until = START + 60
    return Expected(work=-0.5, more=lambda played: [f'is told: {played.message("gang")[:200]}'] * (played.kind('gang') != 'ClusterFull'))


@story
def cpu_bound(c):
    """Workers of one GPU need 48 CPUs. The running jobs differ in CPUs, and leave GPUs idle."""
    nodes = c.nodes()
    c.daemons()
    others, own = c.sides()
    for node in nodes:
        while (free := c.free(node))[0] and free[1] >= 8:
            c.run(c.random.choice(others), [node], cpus=c.random.choice([n for n in (8, 8, 16, 32, 48) if n <= free[1]]))
    return Expected([c.submit('gang', pods=c.size // 2, cpus=48, **own)], c.least_work(nodes, c.size // 2, c.places(1, 48)))


@story
def memory_bound(c):
    """One pod of two GPUs needs most of a node's memory."""
    nodes = c.nodes()
    others, own = c.sides()
    for node in nodes:
        while (free := c.free(node))[0] and free[2] >= 32:
            c.run(c.random.choice(others), [node], gib=c.random.choice([n for n in (32, 64, 128, 256, 512) if n <= free[2]]))
    return Expected([c.submit('job', gpus=2, gib=800, **own)], c.least_work(nodes, 1, c.places(2, gib=800)))


@story
def launcher_apart(c):
    """A gang's launcher must run on a node without GPUs, and its workers need whole nodes."""
    c.nodes(4, model='none', gpus=0)
    nodes, own = full(c)
    launcher = {'gpus': 0, 'cpus': 4, 'spec': {'nodeSelector': {'model': 'none'}}, 'labels': {'training.kubeflow.org/job-role': 'launcher'}}
    return Expected([c.submit_roles('gang', roles=[(1, launcher), (c.size // 4, {'gpus': 8})], **own)], c.least_work(nodes, c.size // 4, c.places(8)))


@story
def larger_master(c):
    """Master and workers have four GPUs each, and the master more memory. All use one host port, so each needs a node of its own."""
    nodes, own = full(c)
    master = {'gpus': 4, 'gib': 300, 'port': 23456, 'labels': {'training.kubeflow.org/job-role': 'master'}}
    return Expected([c.submit_roles('gang', roles=[(1, master), (c.size // 4, {'gpus': 4, 'port': 23456})], **own)],
                    c.least_work(nodes, c.size // 4 + 1, c.places(4, most=1)))


def ports_in_use(c, share):
    nodes = c.nodes()
    c.daemons()
    others, own = c.sides()
    for node in c.random.sample(nodes, int(share * c.size)):
        c.run(c.random.choice(others), [node], 2, port=29500, facts={'port': True})
    c.fill(others, nodes)
    return nodes, own, lambda node, pods: 0 if any('port' in it.facts for it in pods) else c.places(2, most=1)(node, pods)


@story
def port_pod(c):
    """One pod needs a host port that a job has on nine of ten nodes."""
    nodes, own, places = ports_in_use(c, 0.9)
    return Expected([c.submit('job', gpus=2, port=29500, **own)], c.least_work(nodes, 1, places))


@story
def port_gang(c):
    """A gang's workers of two GPUs need a host port that a job has on seven of ten nodes."""
    nodes, own, places = ports_in_use(c, 0.7)
    return Expected([c.submit('gang', pods=16, gpus=2, port=29500, **own)], c.least_work(nodes, 16, places))


@story
def one_a_node(c):
    """One-GPU workers for half of the nodes have an anti-affinity to each other."""
    nodes, own = full(c)
    return Expected([c.submit('gang', pods=c.size // 2, spec=apart('gang'), **own)], c.least_work(nodes, c.size // 2, c.places(1, most=1)))


def least_over_zones(c, nodes, pods, gpus):
    return sum(c.least_work(zone, pods // 3, c.places(gpus)) for zone in by_label(c, nodes, ZONE))


@story
def gang_over_zones(c):
    """A gang of 24 one-GPU workers must be spread evenly over three zones."""
    nodes, own = full(c)
    return Expected([c.submit('gang', pods=24, spec=over_zones('gang'), **own)], least_over_zones(c, nodes, 24, 1))


@story
def replicas_over_zones(c):
    """A Deployment with the same constraint grows to 24 replicas."""
    nodes, own = full(c)
    c.deployment('web', spec=over_zones('web'), **own)
    return Expected([c.scale('web', 24)], least_over_zones(c, nodes, 24, 1))


@story
def replicas_apart(c):
    """A Deployment with one replica on a node grows to 24 replicas."""
    nodes, own = full(c)
    c.deployment('web', spec=apart('web'), **own)
    return Expected([c.scale('web', 24)], c.least_work(nodes, 24, c.places(1, most=1)))


@story
def rack_by_affinity(c):
    """Eight workers of four GPUs stay in one rack through a pod affinity."""
    nodes, own = full(c)
    together = {'affinity': {'podAffinity': {'requiredDuringSchedulingIgnoredDuringExecution': [of_job('gang', 'rack')]}}}
    return Expected([c.submit('gang', pods=8, gpus=4, spec=together, **own)],
                    min(c.least_work(rack, 8, c.places(4)) for rack in by_label(c, nodes, 'rack')))


def local_disk(c, node, claim=None):
    near = {'required': {'nodeSelectorTerms': [{'matchExpressions': [{'key': HOST, 'operator': 'In', 'values': [node]}]}]}}
    spec = {'capacity': {'storage': '1Ti'}, 'accessModes': ['ReadWriteOnce'], 'storageClassName': 'local', 'local': {'path': '/mnt/a'}, 'nodeAffinity': near}
    c.objects.append(obj('v1', 'PersistentVolume', f'disk-{node}', spec=spec))
    wanted = {'accessModes': ['ReadWriteOnce'], 'storageClassName': 'local', 'resources': {'requests': {'storage': '1Ti'}}}
    if claim:
        c.objects.append(obj('v1', 'PersistentVolumeClaim', claim, {'namespace': 'default'}, spec={**wanted, 'volumeName': f'disk-{node}'}))
    return wanted


def local_class(c):
    c.objects.append(obj('storage.k8s.io/v1', 'StorageClass', 'local', provisioner='kubernetes.io/no-provisioner', volumeBindingMode='WaitForFirstConsumer'))


@story
def bound_disks(c):
    """Each of twelve workers has its data on a local disk of another node."""
    nodes, own = full(c)
    local_class(c)
    homes = c.random.sample(nodes, 12)
    for node in homes:
        local_disk(c, node, f'data-{node}')
    roles = [(1, {'gpus': 4, 'spec': {'volumes': [{'name': 'data', 'persistentVolumeClaim': {'claimName': f'data-{node}'}}]}}) for node in homes]
    return Expected([c.submit_roles('gang', roles=roles, **own)], c.least_work(homes, 12, c.places(4, most=1)))


@story
def scratch_disks(c):
    """Each of twelve workers needs a free local disk, of which a third of the nodes have one."""
    nodes, own = full(c)
    local_class(c)
    wanted = [local_disk(c, node) for node in nodes[::3]][0]
    spec = {'volumes': [{'name': 'scratch', 'ephemeral': {'volumeClaimTemplate': {'spec': wanted}}}]}
    return Expected([c.submit('gang', pods=12, gpus=2, spec=spec, **own)], c.least_work(nodes[::3], 12, c.places(2, most=1)))


@story
def shared_data(c):
    """A gang of 16 whole nodes claims its GPUs, and mounts one data set that every node can reach."""
    nodes, own = full(c, claims=True, sizes=(8,))
    return Expected([c.submit('gang', pods=16, gpus=8, claim='gpus-8', spec=c.data_set(), **own)], c.least_work(nodes, 16, c.places(8)))


@story
def same_numa(c):
    """Each of twelve workers claims four GPUs of one NUMA node."""
    nodes, own = full(c, claims=True)
    halves = lambda node, pods: sum(not any(it.facts['held'] & set(range(first, first + 4)) for it in pods) for first in (0, 4))
    return Expected([c.submit('gang', pods=12, gpus=4, claim=c.claim('aligned', 4, same='numa'), **own)], c.least_work(nodes, 12, halves))


def partitions(c):
    """Fills nodes of four GPUs with partitions. Returns the pods of each GPU."""
    nodes = c.nodes(gpus=4, devices=partitioned_gpus)
    others, own = c.sides()
    cards = []
    for node, card in itertools.product(nodes, range(4)):
        before = len(c.on[node])
        for profile, first in c.random.choice([[('7g', 0)], [('3g', 0), ('1g', 3), ('3g', 4)], [('3g', 0)] + [('1g', i) for i in range(3, 7)]]):
            size = MIG[profile][0]
            c.run(c.random.choice(others), [node], size / 7, claim=c.claim(f'mig-{profile}', 1, f'profile == "{profile}"'),
                  devices=[{'device': f'gpu-{card}-{profile}-{first}'}], facts={'held': set(range(first, first + size))})
        cards.append(c.on[node][before:])
    return cards, own


@story
def mig_whole(c):
    """Each of eight workers needs a whole GPU, on nodes whose GPUs are partitioned."""
    cards, own = partitions(c)
    return Expected([c.submit('gang', pods=8, claim='mig-7g', **own)], sum(sorted(sum(it.work for it in card) for card in cards)[:8]))


@story
def mig_part(c):
    """One pod needs three sevenths of a GPU."""
    cards, own = partitions(c)
    work = min(sum(it.work for it in card if it.facts['held'] & set(range(first, first + 3))) for card in cards for first in (0, 4))
    return Expected([c.submit('job', gpus=3 / 7, claim='mig-3g', **own)], work)


@story
def shares(c):
    """Each of eight workers needs 60 of a GPU's 80 GiB, where shares of 20 and 40 run."""
    nodes = c.nodes(gpus=4, devices=shared_gpus)
    others, own = c.sides()
    prices = []
    for node, card in itertools.product(nodes, range(4)):
        before = len(c.on[node])
        for gib in c.random.choice([(40, 40), (40, 20, 20), (20, 20, 20, 20)]):
            share = {'device': f'gpu-{card}', 'consumedCapacity': {'memory': f'{gib}Gi'}, 'shareID': str(uuid.UUID(int=c.random.getrandbits(128)))}
            c.run(c.random.choice(others), [node], gib / 80, claim=c.claim(f'share-{gib}', gib=gib), devices=[share])
        pods = c.on[node][before:]
        prices.append(sum(it.work for it in pods) - max([0] + [it.work for it in pods if it.gpus == 0.25]))
    return Expected([c.submit('gang', pods=8, gpus=0.75, claim=c.claim('share-60', gib=60), **own)], sum(sorted(prices)[:8]))


@story
def deep_tree(c):
    """Five levels of 32 teams, each with the same quota. Six idle teams ask for theirs at once; the others have borrowed it at random.

    The quotas of departments may protect every node, so the gangs may wait. But they must not be told that they would borrow.
    """
    each = c.size // 32
    nodes, leaves = c.nodes(32 * each), ['']
    for level in range(5):
        leaves = [c.queue(f'{parent or "q"}{side}', 8 * each * 2 ** (4 - level), parent) for parent in leaves for side in 'ab']
    c.random.shuffle(leaves)
    c.random.shuffle(nodes)
    for i, leaf in enumerate(leaves[6:]):
        c.fill([leaf], nodes[i * each:(i + 1) * each])
    lent = nodes[26 * each:]
    c.fill(leaves[6:], lent)

    def unsafe(played):
        left = Counter()
        for it in c.running.values():
            left[it.queue] += 0 if it in played.victims else it.gpus
        evicted = {it['pod']: it['seconds'] for it in played.report['preempted']}
        for it in played.victims:  # a replacement that ran again before its queue's last eviction counts
            last = max(evicted[other.name] for other in played.victims if other.queue == it.queue)
            left[it.queue] += it.gpus * any(pod.startswith(it.name + '-') and at <= last for pod, at in played.bound.items())
        largest = lambda leaf: max(it.gpus for it in played.victims if it.queue == leaf)
        yield from [f'{leaf} has lost a job within its quota' for leaf in {it.queue for it in played.victims} if left[leaf] + largest(leaf) <= 8 * each]
        yield from [f'{gang} is told: {played.message(gang)[:400]}' for gang in gangs if played.kind(gang) in ('OnlyALoan', 'AboveShare')][:1]
    gangs = [c.submit(f'gang{i}', leaf, each, gpus=8) for i, leaf in enumerate(leaves[:6])]
    return Expected(work=c.least_work(lent, len(lent), c.places(8)), more=unsafe)


@story
def budgets(c):
    """Each node has two replicas of Deployments that may lose a tenth, and jobs. A gang can get its nodes without breaking a budget."""
    nodes = c.nodes()
    others, own = c.sides()
    apps = c.size // 10
    for _ in range(2):
        order = c.random.sample(nodes, len(nodes))
        planted = [node for node in order if node in nodes[:apps]]
        rest = [node for node in order if node not in planted]
        for i in range(apps):
            name = c.run(c.random.choice(others), [planted[i]] + rest[9 * i:9 * i + 9], server=True)
            c.objects.append(obj('policy/v1', 'PodDisruptionBudget', name, {'namespace': 'default'},
                                 spec={'maxUnavailable': '10%', 'selector': {'matchLabels': {'job': name}}}))
    servers = {it.job for it in c.running.values()}
    c.fill(others, nodes)
    pods = apps * 8 // 10

    def broken(played):
        for_gang = {it['pod'] for it in played.report['preempted'] if '/gang-' in it['for']}
        over = sum(count - 1 for count in Counter(it.job for it in played.victims if it.job in servers and it.name in for_gang).values())
        later = sum('violates' in it['why'] for it in played.report['preempted'] if it['pod'] not in for_gang)
        return [f'{over} pods are evicted beyond their budgets'] * (over > 0) + [f'loans break budgets with {later} pods'] * (later > 0)
    return Expected([c.submit('gang', pods=pods, gpus=8, **own)], c.least_work(nodes[:apps], pods, c.places(8)), more=broken)


def interrupted(c, action, at, slow):
    """A gang reclaims the first 16 nodes, whose jobs are the youngest. One of the nodes is lost to it meanwhile, so it needs one more."""
    nodes = c.nodes()
    c.daemons()
    others, own = c.sides()
    for i, node in enumerate(nodes):
        c.run(c.random.choice(others), [node], 8, hours=1 if i < 16 else c.random.uniform(10, 48), grace=slow if i == 0 else 30)
    c.step(START + at, **{action: nodes[5]})
    c.until = START + 900
    return Expected([c.submit('gang', pods=16, gpus=8, **own)], c.least_work(nodes, 17, c.places(8)), max(at + PROMPT, slow + 60))


@story
def node_fails(c):
    """One of a gang's nodes fails while all its victims are stopping."""
    return interrupted(c, 'lose', 15, 30)


@story
def node_fails_late(c):
    """The same after two minutes, while only one victim is still writing its checkpoint."""
    return interrupted(c, 'lose', 120, 300)


@story
def node_cordoned_late(c):
    """The same with a node that a health check cordons."""
    return interrupted(c, 'cordon', 120, 300)


@story
def nodes_join(c):
    """An autoscaler adds eight nodes during the delay of a gang of 16 nodes, so it needs victims on eight."""
    nodes, own = full(c)
    c.step(START + 30, create=[it for _ in range(8) for it in c.node()])
    gang = c.submit('gang', pods=16, gpus=8, notes={'kai.scheduler/preemption-delay': '1m'}, **own)
    return Expected([gang], c.least_work(nodes, 8, c.places(8)))


@story
def scale_up(c):
    """A Deployment of one-GPU replicas grows by an eighth of the cluster. The running jobs have one to eight GPUs."""
    nodes, own = full(c, sizes=(1, 1, 2, 4, 8))
    c.deployment('web', **own)
    return Expected([c.scale('web', c.size)], c.least_work(nodes, c.size, c.places(1)))


@story
def scale_up_and_down(c):
    """For three hours a Deployment has 32 replicas for ten minutes, and none for ten. The same few jobs could give way each time.

    An earned protection may double that loss, as the manual says.
    """
    nodes = c.nodes()
    c.fill([c.queue(f'b{i}', 0) for i in range(5)], nodes, sizes=(8,))
    c.deployment('web', c.queue('serving', 8 * c.size), priority=SERVING)
    for i in range(18):
        c.step(START + 600 * i, scale='deployment/web', replicas=0 if i % 2 else 32)
    c.until = START + 18 * 600

    def slow(played):
        waits = [wait for pod, wait in played.waits.items() if pod.startswith('web-')]
        return [f'a replica waits for {max(waits):.0f} s'] * (max(waits) > PROMPT)
    return Expected(work=2 * (c.least_work(nodes, 32, c.places(1)) + 8 * 32 / 6), more=slow)


@story
def promised_time(c):
    """Borrowers are protected for an hour after their start. The gang must start when its message says."""
    nodes = c.nodes()
    c.queue('borrower', 0)
    c.objects[-1]['spec']['reclaimMinRuntime'] = '1h'
    for node in nodes:
        for _ in range(4):
            c.run('borrower', [node], 2, hours=c.random.uniform(0.9, 0.99))
    c.submit('gang', c.queue('owner', 8 * c.size), c.size // 8, gpus=8)
    due = sorted(3600 * (1 - min(it.hours for it in c.on[node])) for node in nodes)[c.size // 8 - 1]
    c.until = int(due) + 120

    def untrue(played):
        for text in set(played.messages('gang')):
            if (time := re.search(r'from 2026-01-01T00:(\d\d):(\d\d)', text)) and 'if that makes' not in text \
                    and abs(60 * int(time[1]) + int(time[2]) - due) > 5:
                yield f'can reclaim in second {due:.0f}, and is told: {text[:300]}'
    return Expected(['gang'], within=due + 60, more=untrue)


@story
def churn(c):
    """Eight teams overload two models for 90 minutes, with gangs, ports and priorities. A ninth always stays within its quota."""
    h100, a100 = c.nodes(c.size // 2, taint='h100'), c.nodes(c.size // 2, model='a100')
    c.daemons()
    teams = [c.queue(f't{i}', c.size // 2, f'd{i % 2}') for i in range(8)]
    c.queue('d0', 2 * c.size), c.queue('d1', 2 * c.size), c.queue('owner', 4 * c.size)
    lasting = lambda hours: {'berth.io/simulated-run-time': f'{int(3600 * hours) + 60}s'}
    for nodes, spec in ((h100, H100), (a100, None)):
        for node in nodes:
            while free := c.free(node)[0]:
                age = c.random.expovariate(1 / 3) + 0.05
                c.run(c.random.choice(teams), [node], c.random.choice([n for n in (1, 2, 4, 8, 8) if n <= free]), age, spec=spec,
                      notes=lasting(age + c.random.expovariate(1 / 3)))
    c.until, at = 5400, START
    for i in itertools.count():
        pods, gpus = c.random.choice([(1, 1), (1, 1), (1, 2), (1, 4), (1, 8), (1, 8), (2, 8), (4, 8), (4, 2)])
        at += c.random.expovariate(1.1 * 8 * c.size / (8.9 * 3 * 3600))
        if at > 4 * 3600 - 600:
            break
        c.submit(f'job{i}', c.random.choice(teams), pods, int(at), gpus=gpus, spec=c.random.choice([H100, None]), port=29500 if pods > 1 else None,
                 priority=c.random.choice([50, 50, 50, HIGH]), notes=lasting(c.random.expovariate(1 / 3)))
    probes = [c.submit(f'probe{i}', 'owner', c.random.choice([1, 2, 4]), 600 + 900 * i, gpus=c.random.choice([1, 4, 8]),
                       spec=c.random.choice([H100, None]), notes=lasting(0.4)) for i in range(15)]

    def waste(played):
        total = played.report['queueJobs']['total']
        played.notes.append(f'{total["evictions"]} evictions, at most {total["mostEvictionsOfOneJob"]} of a job; '
                            f'{total["lostGpuHours"]:.0f} GPU-hours lost, {total["usefulGpuHours"]:.0f} useful')
        yield from [f'{pod} is evicted within its quota' for pod in played.evicted if pod.startswith('probe')]
        yield from ['a job is evicted more than four times'] * (total['mostEvictionsOfOneJob'] > 4)
    return Expected(probes[:6], more=waste)
