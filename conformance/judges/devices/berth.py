"""Plays worlds on `berth simulate`, all in one JVM, and reduces the timeline to events."""
import json
import re
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent))
from launcher import Launcher, NoReport, write_simulation
from world import CPU, HORIZON, Event

DRA, DRIVER = 'resource.k8s.io/v1', 'dev.example.com'
VOLCANO = {'apiVersion': 'kubescheduler.config.k8s.io/v1', 'kind': 'KubeSchedulerConfiguration',
           'profiles': [{'schedulerName': 'default-scheduler', 'plugins': {'multiPoint': {'enabled': [{'name': 'VolcanoPodGroups'}]}}}]}


def obj(api, kind, name, **rest):
    return {'apiVersion': api, 'kind': kind, 'metadata': {'name': name}, **rest}


def reach(nodes):
    term = {'matchExpressions': [{'key': 'kubernetes.io/hostname', 'operator': 'In', 'values': list(nodes)}]}
    return {'nodeName': nodes[0]} if len(nodes) == 1 else {'nodeSelector': {'nodeSelectorTerms': [term]}}


def slices(pool, devices):
    alike = len({d.nodes for d in devices}) == 1

    def counters(names):
        return {name: {'value': '1'} for name in names}

    def device(d):
        found = {'name': d.name, 'attributes': {'type': {'string': d.type}, 'numa': {'int': d.numa}}, **({} if alike else reach(d.nodes))}
        if d.counters:
            found['consumesCounters'] = [{'counterSet': 'card', 'counters': counters(d.counters)}]
        if d.capacity:
            found.update(allowMultipleAllocations=True, capacity={'units': {'value': str(d.capacity)}})
        return found
    parts = [{'devices': [device(d) for d in devices]}]
    if shared := counters(c for d in devices for c in d.counters):
        parts.append({'sharedCounters': [{'name': 'card', 'counters': shared}]})
    for i, part in enumerate(parts):
        yield obj(DRA, 'ResourceSlice', f'{pool}-{i}', spec={
            'driver': DRIVER, 'pool': {'name': pool, 'generation': 1, 'resourceSliceCount': len(parts)},
            **(reach(devices[0].nodes) if alike else {'perDeviceNodeSelection': True}), **part})


def claim_spec(claim):
    def ask(a):
        return {'deviceClassName': a.type, 'count': a.count, **({'capacity': {'requests': {'units': str(a.amount)}}} if a.amount else {})}
    requests = [{'name': f'r{i}', 'exactly': ask(r[0])} if len(r) == 1 else
                {'name': f'r{i}', 'firstAvailable': [{'name': a.type, **ask(a)} for a in r]} for i, r in enumerate(claim.requests)]
    return {'devices': {'requests': requests, **({'constraints': [{'matchAttribute': f'{DRIVER}/numa'}]} if claim.matched else {})}}


def priority_class(job):
    return f'p{job.priority}' + '-polite' * job.polite


def cluster(world):
    for node in world.nodes:
        yield obj('v1', 'Node', node, status={'allocatable': {'cpu': str(CPU), 'memory': '64Gi'}})
    for pool in sorted({d.pool for d in world.devices}):
        yield from slices(pool, [d for d in world.devices if d.pool == pool])
    for type in sorted({a.type for j in world.jobs for c in j.claims for r in c.requests for a in r}):
        extended = {'extendedResourceName': 'example.com/gpu'} if world.kind == 'extended' else {}
        yield obj(DRA, 'DeviceClass', type, spec={'selectors': [{'cel': {'expression': f"device.attributes['{DRIVER}'].type == '{type}'"}}], **extended})
    for name, job in {priority_class(j): j for j in world.jobs}.items():
        yield obj('scheduling.k8s.io/v1', 'PriorityClass', name, value=job.priority, **({'preemptionPolicy': 'Never'} if job.polite else {}))
    for claim in sorted({c for j in world.jobs for c in j.claims if c.name}):
        yield obj(DRA, 'ResourceClaim', claim.name, spec=claim_spec(claim))
    for job in world.jobs:
        if job.budget:
            yield obj('policy/v1', 'PodDisruptionBudget', job.name, spec={'minAvailable': job.pods, 'selector': {'matchLabels': {'job': job.name}}})


def manifests(world, job):
    gang, rank = job.pods > 1 and world.gangs, {'priorityClassName': priority_class(job)}
    if gang == 'kubernetes':
        yield obj('scheduling.k8s.io/v1beta1', 'PodGroup', job.name,
                  spec={'schedulingPolicy': {'gang': {'minCount': job.pods}}, 'disruptionMode': {'all': {}}, **rank})
    elif gang:
        yield obj('scheduling.volcano.sh/v1beta1', 'PodGroup', job.name, spec={'minMember': job.pods, **rank})
    for index in range(job.pods):
        pod, resources, meta = job.pod(index), {'requests': {'cpu': str(job.cpu)}}, {'labels': {'job': job.name}, 'annotations': {}}
        spec = {**rank, 'terminationGracePeriodSeconds': job.grace, 'resourceClaims': [],
                'containers': [{'name': 'main', 'image': 'example.com/work:1', 'resources': resources}]}
        for i, claim in enumerate(pod.claims):
            if world.kind == 'extended':
                resources['limits'] = {'example.com/gpu': str(claim.requests[0][0].count)}
            elif not job.claims[i].name and (world.templates or job.replaced):
                spec['resourceClaims'].append({'name': f'c{i}', 'resourceClaimTemplateName': f'{job.name}-c{i}'})
                if index == 0:
                    yield obj(DRA, 'ResourceClaimTemplate', f'{job.name}-c{i}', spec={'spec': claim_spec(claim)})
            else:
                spec['resourceClaims'].append({'name': f'c{i}', 'resourceClaimName': claim.name})
                if not job.claims[i].name:
                    yield obj(DRA, 'ResourceClaim', claim.name, spec=claim_spec(claim))
        if pod.pin:
            spec['nodeSelector'] = {'kubernetes.io/hostname': pod.pin}
        if job.run:
            spec['restartPolicy'], meta['annotations']['berth.io/simulated-run-time'] = 'Never', f'{job.run}s'
        if gang == 'kubernetes':
            spec['schedulingGroup'] = {'podGroupName': job.name}
        elif gang:
            meta['annotations']['scheduling.k8s.io/group-name'] = job.name
        if job.replaced:
            yield obj('apps/v1', 'ReplicaSet', job.name,
                      spec={'replicas': 1, 'selector': {'matchLabels': meta['labels']}, 'template': {'metadata': meta, 'spec': spec}})
        else:
            yield obj('v1', 'Pod', '', metadata={'name': pod.name, **meta}, spec=spec)


def script(world):
    steps = [(j.arrival, 'create', list(manifests(world, j))) for j in world.jobs]
    steps += [(j.deleted, 'delete', f'pod/{j.name}-*') for j in world.jobs if j.deleted]
    return [{'at': f'{at}s', verb: what} for at, verb, what in sorted(steps, key=lambda step: step[0])]


def in_order_of_decisions(events):
    """Binding takes a moment, and other cycles may pass it. So a binding and its allocations move back to their cycle."""
    places, cycles, allocations = list(range(len(events))), {}, {}
    for i, e in enumerate(events):
        if e.what == 'cycle':
            cycles[e.who.unit, e.at] = i
        elif e.what == 'allocated':
            allocations[e.who, e.at] = i
        elif e.what == 'bound':
            for moved in (i, *(allocations.get((c.name, e.at), i) for c in e.who.claims)):
                places[moved] = min(places[moved], cycles.get((e.who.unit, e.at), i))
    return [events[i] for i in sorted(range(len(events)), key=places.__getitem__) if events[i].what != 'cycle']


def events(world, report):
    jobs, devices = {j.name: j for j in world.jobs}, {d.name: d for d in world.devices}
    requests, allocated = iter(report.get('requests', ())), set()
    plain = {'cycle': 'cycle', 'arrived': 'arrives', 'preempted': 'evicted', 'evicted': 'evicted', 'gone': 'gone', 'ended': 'gone', 'holdEnded': 'unheld'}

    def pod(name):
        job, suffix = name.split('/')[-1].split('-')
        return jobs[job].pod(suffix)

    def claim(name):  # without the generated ending
        return '-'.join(name.replace('extended-resources', 'c0').split('-')[:3])

    def amount(name):  # the timeline has none
        job = jobs.get(name.split('-')[0])
        return job.claims[int(name[-1])].requests[0][0].amount if job else 0
    for e in report['timeline']:
        at, what = e['seconds'], e['what']
        if what in plain:
            yield Event(at, plain[what], pod(e['pod']))
        elif what == 'bound':
            yield Event(at, what, pod(e['pod']), e['node'])
        elif what == 'held':
            yield Event(at, what, pod(e['pod']), ','.join(d['device'] for d in e.get('devices', ())))
        elif what == 'claimAllocated':
            allocated.add(e['claim'])
            name = claim(e['claim'])
            yield Event(at, 'allocated', name, tuple((devices[d], amount(name)) for d in re.findall(r'[\w-]+', e['text'])))
        elif what in ('claimDeallocated', 'claimGone') and e['claim'] in allocated:
            allocated.remove(e['claim'])
            yield Event(at, 'freed', claim(e['claim']))
        elif what == 'roomRequested':
            request = next(requests)
            yield Event(at, 'asks', {pod(w['pod']): w['node'] for w in request['winners']}, [pod(v['pod']) for v in request['victims']])


class Berth(Launcher):
    def play(self, world, folder):
        return in_order_of_decisions(list(events(world, self.report(world, folder))))

    def report(self, world, folder, *options):
        args = [*write_simulation(folder, cluster(world), script(world)), '--until', f'{HORIZON}s', '--timeline', *options,
                '--claim-release-delay', f'{world.release}s',
                '--feature-gates=DRAPreemption=true' + ',GenericWorkload=true' * (world.gangs == 'kubernetes')]
        if world.gangs == 'volcano':
            (folder / 'config.json').write_text(json.dumps(VOLCANO))
            args += ['--config', f'{folder}/config.json']
        return self.run_without_errors(args, folder)
