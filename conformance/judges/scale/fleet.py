"""Builds a GPU cluster as a dump would have it, with DaemonSets, zones and racks, and a script of what happens then."""
import math
import random
from dataclasses import dataclass, field

from cluster import DRA, DRIVER, HIGH, LOW, RACK, START, ago, obj

HOST, ZONE = 'kubernetes.io/hostname', 'topology.kubernetes.io/zone'
SERVING = 125
# A profile of a partitioned GPU: its sevenths, and the first seventh of each placement.
MIG = {'1g': (1, range(7)), '3g': (3, (0, 4)), '7g': (7, (0,))}


@dataclass
class Running:
    name: str
    job: str
    queue: str
    node: str
    gpus: float
    hours: float
    cpus: int
    gib: int
    facts: dict = field(default_factory=dict)

    @property
    def work(self):
        return self.gpus * self.hours


def owned_by(it):
    return [{'apiVersion': it['apiVersion'], 'kind': it['kind'], 'name': it['metadata']['name'], 'uid': it['metadata']['uid'], 'controller': True}]


def started(hours):
    return {'phase': 'Running', 'startTime': ago(hours),
            'conditions': [{'type': kind, 'status': 'True', 'lastTransitionTime': ago(hours)} for kind in ('PodScheduled', 'Ready')]}


class Fleet:
    def __init__(self, size, seed=1, preempt=False):
        self.size, self.random, self.preempt = size, random.Random(seed), preempt
        self.objects = [obj('scheduling.k8s.io/v1', 'PriorityClass', f'p{value}', value=value) for value in (25, LOW, HIGH, SERVING)]
        self.objects.append(obj('kai.scheduler/v1alpha1', 'Topology', 'racks', spec={'levels': [{'nodeLabel': 'rack'}]}))
        self.labels, self.room, self.on, self.running, self.submitted, self.templates = {}, {}, {}, {}, {}, {}
        self.script, self.measured_from, self.until = [], START, START + 190
        self.scheduler, self.options = 'berth', ['--timeline']

    def age(self):
        """From 20 minutes to four days, equally many in each doubling."""
        return math.exp(self.random.uniform(math.log(1 / 3), math.log(96)))

    def step(self, at, **action):
        self.script.append({'at': f'{at}s', **action})

    def node(self, model='h100', gpus=8, cpus=128, gib=1024, taint=None, devices=None):
        """Returns the objects of the next node. With `devices`, its GPUs come through claims."""
        i = len(self.labels)
        name = f'n{i:04}'
        self.labels[name] = {HOST: name, 'model': model, 'rack': f'r{i // RACK:03}', ZONE: f'z{i // RACK % 3}'}
        self.room[name], self.on[name] = (gpus, cpus, gib), []
        room = {'cpu': str(cpus + 2), 'memory': f'{gib + 4}Gi', 'pods': '110', **({'nvidia.com/gpu': str(gpus)} if gpus and not devices else {})}
        found = [obj('v1', 'Node', name, {'labels': self.labels[name]}, status={'allocatable': room},
                     spec={'taints': [{'key': taint, 'effect': 'NoSchedule'}]} if taint else {})]
        parts = devices(model) if devices else []
        pool = {'name': name, 'generation': 1, 'resourceSliceCount': len(parts)}
        return found + [obj(DRA, 'ResourceSlice', f'{name}-{n}', spec={'driver': DRIVER, 'nodeName': name, 'pool': pool, **part})
                        for n, part in enumerate(parts)]

    def nodes(self, count=None, **kind):
        made = [self.node(**kind) for _ in range(count or self.size)]
        self.objects += [it for objects in made for it in objects]
        return [objects[0]['metadata']['name'] for objects in made]

    def daemons(self, count=2):
        """Together they take the two CPUs and four GiB that each node has beyond its room."""
        for d in range(count):
            spec = {'tolerations': [{'operator': 'Exists'}], 'priorityClassName': 'system-node-critical', 'containers': [
                {'name': 'agent', 'image': 'example.com/agent:1', 'resources': {'requests': {'cpu': f'{2000 // count}m', 'memory': f'{4096 // count}Mi'}}}]}
            labels = {'agent': f'a{d}'}
            daemon = obj('apps/v1', 'DaemonSet', f'agent{d}', {'namespace': 'kube-system', 'uid': f'uid-agent{d}'},
                         spec={'selector': {'matchLabels': labels}, 'template': {'metadata': {'labels': labels}, 'spec': spec}})
            self.objects.append(daemon)
            for node in (it['metadata']['name'] for it in list(self.objects) if it['kind'] == 'Node'):
                meta = {'namespace': 'kube-system', 'uid': f'uid-agent{d}-{node}', 'labels': labels, 'ownerReferences': owned_by(daemon)}
                self.objects.append(obj('v1', 'Pod', f'agent{d}-{node}', meta, status=started(500),
                                        spec={**spec, 'nodeName': node, 'priority': 2000001000, 'schedulerName': 'default-scheduler'}))

    def queue(self, name, gpus, parent='', limit=-1, cpus=-1):
        free = {'quota': -1, 'limit': -1, 'overQuotaWeight': 1}
        resources = {'gpu': {**free, 'quota': gpus, 'limit': limit}, 'memory': free, 'cpu': {**free, 'quota': max(-1, 1000 * cpus)}}
        self.objects.append(obj('scheduling.run.ai/v2', 'Queue', name, spec={'parentQueue': parent, 'resources': resources}))
        return name

    def sides(self):
        """Returns the queues of the running jobs, and what the newcomer is submitted with: it reclaims, or preempts in its queue."""
        owner = self.queue('owner', sum(gpus for gpus, _, _ in self.room.values()))
        return ([owner], {'queue': owner, 'priority': HIGH}) if self.preempt else ([self.queue(f'b{i}', 0) for i in range(5)], {'queue': owner})

    def claim(self, name, count=1, where=None, same=None, gib=None):
        if not self.templates:
            self.options.append('--feature-gates=DRAPreemption=true')
            self.objects.append(obj(DRA, 'DeviceClass', 'gpu', spec={}))
        if name not in self.templates:
            exactly = {'deviceClassName': 'gpu', 'allocationMode': 'ExactCount', 'count': count}
            if where:
                exactly['selectors'] = [{'cel': {'expression': f'device.attributes["{DRIVER}"].{where}'}}]
            if gib:
                exactly['capacity'] = {'requests': {'memory': f'{gib}Gi'}}
            self.templates[name] = {'devices': {'requests': [{'name': 'gpu', 'exactly': exactly}],
                                                **({'constraints': [{'matchAttribute': f'{DRIVER}/{same}'}]} if same else {})}}
            self.objects.append(obj(DRA, 'ResourceClaimTemplate', name, spec={'spec': self.templates[name]}))
        return name

    def data_set(self):
        """Adds a volume that all pods can share, and returns the part of a pod's spec that mounts it."""
        shared = {'accessModes': ['ReadWriteMany'], 'storageClassName': ''}
        self.objects.append(obj('v1', 'PersistentVolume', 'data', spec={**shared, 'capacity': {'storage': '1Ti'}, 'nfs': {'server': 'nfs', 'path': '/'}}))
        self.objects.append(obj('v1', 'PersistentVolumeClaim', 'data', {'namespace': 'default'},
                                spec={**shared, 'volumeName': 'data', 'resources': {'requests': {'storage': '1Ti'}}}))
        return {'volumes': [{'name': 'data', 'persistentVolumeClaim': {'claimName': 'data'}}]}

    def template(self, name, queue, gpus=1, cpus=None, gib=None, priority=LOW, claim=None, port=None, spec=None, notes=None, labels=None, grace=30):
        resources = {'requests': {'cpu': str(cpus or max(1, int(8 * gpus))), 'memory': f'{gib or max(1, int(64 * gpus))}Gi'}}
        container = {'name': 'main', 'image': 'example.com/train:1', 'resources': resources}
        pod = {'schedulerName': 'berth', 'priorityClassName': f'p{priority}', 'restartPolicy': 'Never', 'terminationGracePeriodSeconds': grace,
               'containers': [container], **(spec or {})}
        if port:
            pod['hostNetwork'], container['ports'] = True, [{'containerPort': port, 'hostPort': port, 'protocol': 'TCP'}]
        if claim:
            resources['claims'], pod['resourceClaims'] = [{'name': 'gpu'}], [{'name': 'gpu', 'resourceClaimTemplateName': claim}]
        elif gpus:
            resources['limits'] = {'nvidia.com/gpu': str(gpus)}
            resources['requests'].update(resources['limits'])
        return {'metadata': {'labels': {'job': name, 'kai.scheduler/queue': queue, **(labels or {})}, 'annotations': notes or {}}, 'spec': pod}

    def job(self, name, queue, pods=1, gang=True, rack=None, **pod):
        notes = {'kai.scheduler/batch-min-member': str(pods)} if gang and pods > 1 else {}
        if rack:
            notes.update({'kai.scheduler/topology': 'racks', f'kai.scheduler/topology-{rack}-placement': 'rack'})
        return obj('batch/v1', 'Job', name, {'namespace': 'default', 'labels': {'kai.scheduler/queue': queue}, 'annotations': notes}, spec={
            'completionMode': 'Indexed', 'completions': pods, 'parallelism': pods, 'backoffLimitPerIndex': 20, 'maxFailedIndexes': 0,
            'backoffLimit': 2147483647, 'template': self.template(name, queue, **pod)})

    def submit(self, name, queue, pods=1, at=START, **more):
        self.step(at, create=self.job(name, queue, pods, **more))
        self.submitted[name] = (at, pods)
        return name

    def submit_roles(self, name, queue, roles, priority=LOW):
        """Submits a PodGroup with a Job for each role, which is a number of pods and their arguments."""
        pods = sum(count for count, _ in roles)
        group = obj('scheduling.run.ai/v2alpha2', 'PodGroup', name, {'namespace': 'default'},
                    spec={'queue': queue, 'minMember': pods, 'priorityClassName': f'p{priority}'})
        jobs = [self.job(f'{name}-r{i}', queue, count, gang=False, priority=priority, notes={'pod-group-name': name}, **pod)
                for i, (count, pod) in enumerate(roles)]
        self.step(START, create=[group, *jobs])
        self.submitted[name] = (START, pods)
        return name

    def deployment(self, name, queue, replicas=0, spec=None, **pod):
        template = self.template(name, queue, spec={'restartPolicy': 'Always', **(spec or {})}, **pod)
        self.objects.append(obj('apps/v1', 'Deployment', name, {'namespace': 'default', 'labels': {'kai.scheduler/queue': queue}},
                                spec={'replicas': replicas, 'selector': {'matchLabels': {'job': name}}, 'template': template}))

    def scale(self, name, replicas, at=START):
        self.step(at, scale=f'deployment/{name}', replicas=replicas)
        self.submitted[name] = (at, replicas)
        return name

    def run(self, queue, nodes, gpus=1, hours=None, server=False, devices=None, facts=None, **pod):
        """Adds a Job or ReplicaSet with a running pod on each of the nodes. `devices` are the allocation of its claim."""
        name, hours = f'run{len(self.running)}', hours or self.age()
        job = self.job(name, queue, len(nodes), gpus=gpus, **pod)
        job['spec']['selector'], job['status'] = {'matchLabels': {'job': name}}, {'active': len(nodes), 'startTime': ago(hours)}
        template = job['spec']['template']
        if server:
            template['spec']['restartPolicy'] = 'Always'
            job = obj('apps/v1', 'ReplicaSet', name, {'namespace': 'default', 'labels': job['metadata']['labels']},
                      spec={'replicas': len(nodes), 'selector': job['spec']['selector'], 'template': template})
        job['metadata'].update(uid=f'uid-{name}', creationTimestamp=ago(hours))
        self.objects.append(job)
        requests = template['spec']['containers'][0]['resources']['requests']
        for index, node in enumerate(nodes):
            it = Running(f'{name}-{index}', name, queue, node, gpus, min(hours, 0.25) if server else hours, int(requests['cpu']),
                         int(requests['memory'][:-2]), facts or {})
            meta = {'namespace': 'default', 'uid': f'uid-{it.name}', 'creationTimestamp': ago(hours), 'labels': template['metadata']['labels'],
                    'ownerReferences': owned_by(job),
                    'annotations': {**template['metadata']['annotations'], 'batch.kubernetes.io/job-completion-index': str(index)}}
            spec = {**template['spec'], 'nodeName': node, 'priority': pod.get('priority', LOW)}
            made = obj('v1', 'Pod', it.name, meta, spec=spec, status=started(hours))
            self.objects.append(made)
            if devices:
                self._allocate(made, pod['claim'], devices)
            self.running[it.name] = it
            self.on[node].append(it)
        return name

    def _allocate(self, pod, template, devices):
        name, node = pod['metadata']['name'], pod['spec']['nodeName']
        pod['status']['resourceClaimStatuses'] = [{'name': 'gpu', 'resourceClaimName': f'{name}-gpu'}]
        meta = {'namespace': 'default', 'uid': f'uid-{name}-gpu', 'ownerReferences': owned_by(pod),
                'annotations': {'resource.kubernetes.io/pod-claim-name': 'gpu'}, 'finalizers': ['resource.kubernetes.io/delete-protection']}
        on_node = {'nodeSelectorTerms': [{'matchFields': [{'key': 'metadata.name', 'operator': 'In', 'values': [node]}]}]}
        results = [{'request': 'gpu', 'driver': DRIVER, 'pool': node, **device} for device in devices]
        self.objects.append(obj(DRA, 'ResourceClaim', f'{name}-gpu', meta, spec=self.templates[template], status={
            'allocation': {'devices': {'results': results}, 'nodeSelector': on_node},
            'reservedFor': [{'resource': 'pods', 'name': name, 'uid': pod['metadata']['uid']}]}))

    def free(self, node, pods=None):
        """Returns the node's free GPUs, CPUs and GiB beside these pods."""
        pods = self.on[node] if pods is None else pods
        return [room - sum(getattr(it, amount) for it in pods) for room, amount in zip(self.room[node], ('gpus', 'cpus', 'gib'))]

    def fill(self, queues, nodes, sizes=(1, 1, 1, 2, 2, 4), claims=False, **pod):
        """Fills the free GPUs with single jobs of random queues, sizes and ages."""
        for node in nodes:
            while free := self.free(node)[0]:
                gpus, first = self.random.choice([size for size in sizes if size <= free] or [1]), self.room[node][0] - free
                held = range(first, first + gpus)
                dra = {'claim': self.claim(f'gpus-{gpus}', gpus), 'devices': [{'device': f'gpu-{i}'} for i in held]} if claims else {}
                self.run(self.random.choice(queues), [node], gpus, facts={'held': set(held)}, **dra, **pod)

    def places(self, gpus, cpus=None, gib=None, most=8):
        """Returns a function that counts the places for such pods on a node beside some pods."""
        need = (gpus, cpus or 8 * gpus, gib or 64 * gpus)
        return lambda node, pods: min(most, *(int(free // each) for free, each in zip(self.free(node, pods), need) if each))

    def least_work(self, nodes, count, places):
        """Returns the least work that single victims lose for this many places. It tries each set of victims on each node."""
        def prices(node):
            pods = self.on[node]
            for mask in range(1 << len(pods)):
                yield places(node, [it for i, it in enumerate(pods) if not mask >> i & 1]), sum(it.work for i, it in enumerate(pods) if mask >> i & 1)
        return cheapest(map(prices, nodes), count)


def cheapest(groups, count):
    """Each group offers pairs of places and a price. Returns the least sum for `count` places, with at most one pair of each group."""
    best = [0] + [math.inf] * count
    for pairs in groups:
        least = {}
        for places, price in pairs:
            least[places] = min(price, least.get(places, math.inf))
        best = [min([best[n]] + [best[max(0, n - places)] + price for places, price in least.items()]) for n in range(count + 1)]
    return best[count]


def whole_gpus(model):
    return [{'devices': [{'name': f'gpu-{i}', 'attributes': {'model': {'string': model}, 'numa': {'int': i // 4}}} for i in range(8)]}]


def shared_gpus(model):
    return [{'devices': [{'name': f'gpu-{i}', 'allowMultipleAllocations': True, 'capacity': {'memory': {'value': '80Gi'}}} for i in range(4)]}]


def partitioned_gpus(model):
    counters = lambda sevenths: {f's{i}': {'value': '1'} for i in sevenths}
    return [{'sharedCounters': [{'name': f'card-{g}', 'counters': counters(range(7))} for g in range(4)]},
            {'devices': [{'name': f'gpu-{g}-{profile}-{first}', 'attributes': {'profile': {'string': profile}},
                          'consumesCounters': [{'counterSet': f'card-{g}', 'counters': counters(range(first, first + size))}]}
                         for g in range(4) for profile, (size, firsts) in MIG.items() for first in firsts]}]
