"""Stories in which many objects change at once. Each takes a size, and returns a world and a function that lists the faults of its report."""
import math
from collections import defaultdict
from functools import partial
from pathlib import Path

from cluster import DRA, START, obj
from world import NOW, YOUNG, World

RECREATE = {'type': 'Recreate'}
USUAL = {'type': 'RollingUpdate', 'rollingUpdate': {'maxSurge': '25%', 'maxUnavailable': '25%'}}
GATE = '--feature-gates=PreemptionWaitsForTerminatingPods=true'
OPSCHE = Path(__file__).resolve().parents[3] / 'examples/config/opsche.yaml'


def spread(world, per_node, each=None, shuffled=True):
    """Returns the nodes of workloads with `each` replicas, or of a single workload, which together have so many pods on every node."""
    slots = world.nodes * per_node
    if shuffled:
        world.random.shuffle(slots)
    each = each or len(slots)
    return [slots[i:i + each] for i in range(0, len(slots), each)]


def started(prefix, pods, may_evict=0):
    """Only what follows the change counts, since waiting jobs may reclaim before it."""
    def faults(report):
        bound = sum(it['what'] == 'bound' and it['pod'].startswith(prefix) and it['seconds'] >= START for it in report['timeline'])
        if bound < pods:
            yield f'{bound} of {pods} pods have started'
        if (evicted := sum(it['seconds'] >= START for it in report.get('preempted', []))) > may_evict:
            yield f'{evicted} pods evicted, {may_evict} suffice'
    return faults


def rolled_out(replicas, may_evict=0):
    """The n-th new pod of a service is late if it starts over 15 s after the n-th old pod has gone."""
    def faults(report):
        yield from started('svc', replicas, may_evict)(report)
        times = defaultdict(lambda: {'gone': [], 'bound': []})
        for it in report['timeline']:
            if it.get('pod', '').startswith('svc') and it['what'] in ('gone', 'bound') and it['seconds'] >= START:
                times[it['pod'].split('-')[0]][it['what']].append(it['seconds'])
        if late := sum(start - end > 15 for each in times.values() for end, start in zip(each['gone'], each['bound'])):
            yield f'{late} replicas are late'
    return faults


def full_gpu_cluster(nodes, strategy=USUAL, each=4, claims=False, serving=4, job_gpus=4, apart=False, zoned=False):
    """Services have some of each node's eight GPUs, which is their quota. Ten teams train on the rest, and more jobs wait.

    Returns the world, and the next revisions of the services.
    """
    world = World(nodes, 128, 8, claims, 'berth')
    world.queue('serving', serving * nodes)
    teams = [world.queue(f'team{i}', (8 - serving) * nodes // 10) for i in range(10)]
    revisions = []
    for i, part in enumerate(spread(world, serving, each, shuffled=not apart)):
        template = world.template(f'svc{i}', 8000, 1, 125, 'serving')
        if apart:
            term = {'topologyKey': 'kubernetes.io/hostname', 'labelSelector': {'matchLabels': {'app': f'svc{i}'}}}
            template['spec']['affinity'] = {'podAntiAffinity': {'requiredDuringSchedulingIgnoredDuringExecution': [term]}}
        if zoned:
            template['spec']['topologySpreadConstraints'] = [{'maxSkew': len(part), 'topologyKey': 'topology.kubernetes.io/zone',
                                                              'whenUnsatisfiable': 'DoNotSchedule', 'labelSelector': {'matchLabels': {'app': f'svc{i}'}}}]
        revisions.append(world.deployment(f'svc{i}', part, template, strategy, 1))
    for i, node in enumerate(world.nodes * ((8 - serving) // job_gpus)):
        world.run_job(f'run{i}', teams[i % 10], job_gpus, node)
    world.step(1, create=[world.job(f'wait{i}', teams[i % 10], world.random.choice([1, 1, 2, 4])) for i in range(nodes // 5)])
    return world, revisions


def gpu_rollout(nodes, strategy=USUAL, each=None, claims=False):
    world, revisions = full_gpu_cluster(nodes, strategy, each, claims)
    world.step(START, apply=revisions)
    if strategy == RECREATE:
        world.until = 60
    return world, rolled_out(4 * nodes)


def rollouts_apart(nodes):
    """No two replicas of a service may share a node, so their holds also close topology domains."""
    world, revisions = full_gpu_cluster(nodes, apart=True)
    world.step(START, apply=revisions)
    return world, rolled_out(4 * nodes)


def larger_replicas(nodes):
    """One service gets half as many replicas of twice the size."""
    world, (revision,) = full_gpu_cluster(nodes, RECREATE, each=None)
    revision['spec'].update(replicas=2 * nodes, template=world.template('svc0', 16000, 2, 125, 'serving'))
    world.step(START, apply=revision)
    world.until = 60
    return world, started('svc', 2 * nodes)


def add_other_services(world, per_node):
    for i, part in enumerate(spread(world, per_node, 20)):
        world.deployment(f'other{i}', part, world.template(f'other{i}', 2000))


def gate_rollout(nodes, each=None):
    """Full nodes with eight pods. Two of them belong to services of a higher priority, whose surge pods may preempt."""
    world = World(nodes, 16)
    parts = spread(world, 2, each)
    world.step(START, apply=[world.deployment(f'svc{i}', part, world.template(f'svc{i}', 2000, priority=125), USUAL)
                             for i, part in enumerate(parts)])
    add_other_services(world, 6)
    world.options.append(GATE)
    world.until = 180
    surge = sum(math.ceil(len(part) / 4) for part in parts)

    def faults(report):
        """No room is coming free for the surge pods of the first step. Each other pod gets that of an old one."""
        yield from rolled_out(2 * nodes, may_evict=surge)(report)
        if late := sum(it['seconds'] >= START + 30 for it in report['preempted']):
            yield f'{late} pods evicted after the first step'
        if (evicted := len(report['preempted'])) < surge:
            yield f'only {evicted} surge pods have evicted, so the others have counted on the same room'
    return world, faults


def plans(nodes):
    """Each node has 2 of 16 CPUs free. Pods of 4 CPUs wait for a plan, while StatefulSets roll out with a grace period of two minutes."""
    world = World(nodes, 16)
    revisions = [world.stateful_set(f'svc{i}', part, world.template(f'svc{i}', 2000, grace=120)) for i, part in enumerate(spread(world, 2, 3))]
    add_other_services(world, 5)
    for i in range(nodes // 10):
        world.deployment(f'large{i}', [None], world.template(f'large{i}', 4000))
        world.pods[-1]['metadata']['creationTimestamp'] = NOW
    world.step(START, apply=revisions)
    world.options += ['--config', str(OPSCHE)]
    return world, rolled_out(len(revisions), may_evict=nodes)


def saved_mid_change(nodes):
    """Twenty pods on each node, which is about 80 % full. 1 % of the nodes leave, 1 % start, and 2 % of the pods terminate."""
    world = World(nodes, 16)
    for k, millis in enumerate([250, 500, 500, 750, 1250]):
        for i, part in enumerate(spread(world, 4, 10)):
            world.deployment(f'app{k}x{i}', part, world.template(f'app{k}x{i}', millis))
    for i, name in enumerate(world.nodes[-max(1, nodes // 100):]):
        world.node[name]['spec']['taints'] = [{'key': 'ToBeDeletedByClusterAutoscaler', 'value': '1767225500', 'effect': 'NoSchedule'}]
        young = world.node[world.add_node(f'young{i}', 16)]
        young['metadata']['creationTimestamp'] = YOUNG
        young['status']['conditions'] = [{'type': 'Ready', 'status': 'False', 'lastTransitionTime': YOUNG}]
        young['spec']['taints'] = [{'key': 'node.kubernetes.io/not-ready', 'effect': 'NoSchedule'}]
    owners = {it['metadata']['name']: it for it in world.objects if it['kind'] == 'ReplicaSet'}
    for pod in world.random.sample(world.pods, len(world.pods) // 50):
        pod['metadata'].update(deletionTimestamp='2026-01-01T00:00:20Z', deletionGracePeriodSeconds=30)
        replacement = world.pod(pod['metadata']['name'] + 'b', owners[pod['metadata']['ownerReferences'][0]['name']], None)
        replacement['metadata']['creationTimestamp'] = YOUNG
    return world


def question(command, key, nodes):
    world = saved_mid_change(nodes)
    world.question = command.split()
    return world, lambda report: [] if report.get(key) else [f'the answer has no {key}']


def nodes_needed(nodes):
    world, faults = question('simulate --nodes-needed n0000', 'placed', nodes)
    world.deployment('large', [None] * (nodes // 5), world.template('large', 6000))
    return world, faults


def joint_gang(members, reclaim=False):
    """Each member asks for two GPUs, or else one. The gang fits only if all get one."""
    world = World(members // 8, 128, 8, True, 'berth')
    world.queue('owner', 2 * members + 16)
    world.queue('guests', 0 if reclaim else members)
    for i, node in enumerate(world.nodes * 4 if reclaim else []):
        world.run_job(f'run{i}', 'guests', 2, node)
    choices = [{'name': name, 'deviceClassName': 'gpu', 'count': count} for name, count in (('large', 2), ('small', 1))]
    world.objects.append(obj(DRA, 'ResourceClaimTemplate', 'either', spec={'spec': {'devices': {'requests': [{'name': 'gpu', 'firstAvailable': choices}]}}}))
    job = world.job('gang', 'owner', 1, members)
    job['spec']['template']['spec']['resourceClaims'][0]['resourceClaimTemplateName'] = 'either'
    world.step(START, create=job)
    world.until = 70
    return world, started('gang', members, may_evict=members // 2 if reclaim else 0)


def lend_half_of_the_quota(world):
    """Halves the quota of each team, so that the services can reclaim what they lose."""
    for queue in world.objects:
        if queue['kind'] == 'Queue' and queue['metadata']['name'] != 'serving':
            queue['spec']['resources']['gpu']['quota'] //= 2


def nodes_leave(action, until, nodes, zoned=False):
    """A tenth of the nodes is lost or drained. Their replicas reclaim, and each victim makes room for four."""
    world, _ = full_gpu_cluster(nodes, zoned=zoned)
    lend_half_of_the_quota(world)
    for node in world.nodes[:nodes // 10]:
        world.step(START, **{action: node})
    world.until = until
    return world, started('svc', 4 * (nodes // 10), may_evict=nodes // 10)


def gang_loses_nodes(nodes):
    """A gang has a quarter of the nodes. A tenth of all nodes, which it uses, get a spot notice and vanish in two steps. It then reclaims."""
    world = World(nodes, 128, 8, scheduler='berth')
    world.queue('owner', 8 * nodes)
    world.queue('guests', 0)
    for i, node in enumerate(world.nodes[nodes // 4:] * 2):
        world.run_job(f'run{i}', 'guests', 4, node)
    gang = world.job('gang', 'owner', 8, nodes // 4)
    gang['spec'].update(completionMode='Indexed', backoffLimitPerIndex=20)  # or each failure would delay all replacements
    world.step(1, create=gang)
    notice = {'spec': {'taints': [{'key': 'aws-node-termination-handler/spot-itn', 'effect': 'NoSchedule'}]}}
    for i, node in enumerate(world.nodes[:nodes // 10]):
        world.step(START, patch=f'node/{node}', **{'with': notice})
        world.step(START + 10 + 30 * (i % 2), delete=f'node/{node}')
    return world, started('gang', nodes // 10, may_evict=2 * (nodes // 10))


def nodes_join(nodes):
    """A tenth more nodes have room for all waiting jobs."""
    world, _ = full_gpu_cluster(nodes)
    for i in range(nodes // 10):
        world.add_node(f'new{i}', 128, 8)
        node = world.objects.pop()
        del node['metadata']['creationTimestamp']
        world.step(START, create=node)
    return world, started('wait', nodes // 5)


def quotas_edited(nodes):
    """Five teams give half of their quota to the five others, whose waiting jobs then reclaim."""
    world, _ = full_gpu_cluster(nodes)
    for i in range(10):
        quota = (6 if i < 5 else 2) * nodes // 10
        world.step(START, patch=f'queues.scheduling.run.ai/team{i}', **{'with': {'spec': {'resources': {'gpu': {'quota': quota}}}}})
    return world, started('wait', nodes // 10, may_evict=nodes // 5)


def namespace_deleted(nodes):
    """All services are deleted with their pods, five on each node. The waiting jobs get the room."""
    world, revisions = full_gpu_cluster(nodes, serving=5, job_gpus=3)
    for service in revisions:
        world.step(START, delete=f'deployment/{service["metadata"]["name"]}')
    return world, started('wait', nodes // 5)


# Each story with its whole size: nodes, or the members of a gang.
STORIES = {
    'many-rollouts': (1000, partial(gpu_rollout, each=4)),
    'many-rollouts-claims': (300, partial(gpu_rollout, each=4, claims=True)),
    'many-rollouts-apart': (1000, rollouts_apart),
    'big-rollout': (1000, gpu_rollout),
    'big-rollout-claims': (300, partial(gpu_rollout, claims=True)),
    'big-recreate': (1000, partial(gpu_rollout, strategy=RECREATE)),
    'larger-replicas': (1000, larger_replicas),
    'gate-many-rollouts': (1000, partial(gate_rollout, each=4)),
    'gate-big-rollout': (1000, gate_rollout),
    'plans': (300, plans),
    'headroom': (300, partial(question, 'simulate --headroom app4x0', 'replicas')),
    'drain': (300, partial(question, 'simulate --drain n0000,n0001,n0002', 'drainable')),
    'nodes-needed': (300, nodes_needed),
    'fewest-nodes': (300, partial(question, 'plan --fewest-nodes', 'emptiedNodes')),
    'gang': (120, joint_gang),
    'gang-reclaims': (120, partial(joint_gang, reclaim=True)),
}
# Each pod that these move searches all nodes, so their cost is quadratic. By default they run only at the whole size.
MASS_EVENTS = {
    'rack-lost': (1000, partial(nodes_leave, 'lose', 500)),
    'rack-lost-spread': (1000, partial(nodes_leave, 'lose', 500, zoned=True)),
    'pool-drained': (1000, partial(nodes_leave, 'drain', 200)),
    'gang-loses-nodes': (1000, gang_loses_nodes),
    'nodes-join': (1000, nodes_join),
    'quotas-edited': (1000, quotas_edited),
    'namespace-deleted': (1000, namespace_deleted),
}
STORIES.update(MASS_EVENTS)
