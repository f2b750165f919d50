"""Plays stories on the control plane of conformance/upstream/hollow-cluster.sh, which sets $PORT and $TOKEN."""
import json
import os
import threading
import time

import simulated
from api_client import ApiClient
from driver_story import DEVICE_CLASS
from outcome import Pods, condition, describe, describe_parts, is_terminating
from story import CLASSES, OPERATOR, manifest

QUIET_BETWEEN_STEPS = 8
LONGEST_WAIT = 300
DUMPED = [('v1', 'Pod'), ('batch/v1', 'Job'), ('apps/v1', 'Deployment'), ('apps/v1', 'ReplicaSet'), ('apps/v1', 'StatefulSet')]


def connect():
    return ApiClient(os.environ['PORT'], os.environ['TOKEN'])


def prepare(stories, definitions):
    """Creates what must exist before the scheduler starts. It gets all rights, since other checks try those."""
    api = connect()
    for document in definitions.split('\n---\n'):
        api.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', document, 'application/yaml')
    rbac = 'rbac.authorization.k8s.io'
    api.create(manifest(rbac + '/v1', 'ClusterRoleBinding', 'stories', subjects=[{'kind': 'User', 'name': 'system:kube-scheduler'}],
                        roleRef={'apiGroup': rbac, 'kind': 'ClusterRole', 'name': 'cluster-admin'}))
    for obj in [*CLASSES, DEVICE_CLASS]:
        api.create(obj)
    for story in stories:
        api.create(manifest('v1', 'Namespace', story.name))
        for node in story.nodes:
            api.call('PATCH', f'/api/v1/nodes/{node}', {'metadata': {'labels': {'pool': story.name}}})


class Player:
    """Plays one story. It also stands in for the operator, which creates each of its pods again when that is gone."""

    def __init__(self, story, schedulers, quiet_at_end):
        self.api = connect()
        self.story = story
        self.schedulers = schedulers
        self.quiet_at_end = quiet_at_end
        self.is_over = False
        self.log = (schedulers.folder / f'{story.name}.log').open('w')
        self.versions = (schedulers.folder / f'{story.name}.pods.jsonl').open('w')
        self.pods = Pods()
        self.states = {}
        self.operated = {}
        self.last_change = time.monotonic()
        self.nodes = self.read_nodes()
        self.dump = []

    def read_nodes(self):
        return self.api.list('v1', 'Node', query=f'?labelSelector=pool%3D{self.story.name}')

    def begin(self):
        events = self.api.watch(f'/api/v1/namespaces/{self.story.name}/pods')
        threading.Thread(target=self.watch, args=(events,), daemon=True).start()
        for obj in self.story.objects:
            self.api.create(obj)

    def play(self):
        """Returns once no pod has changed for `quiet_at_end` seconds."""
        self.begin()
        for index, step in enumerate(self.story.steps):
            if step.hurried:
                self.wait_until('a terminating pod', lambda pods: any(map(is_terminating, pods)))
            else:
                self.settle(QUIET_BETWEEN_STEPS)
            if index == self.story.dump_after:
                self.dump = self.read_nodes() + [obj for version, kind in DUMPED for obj in self.api.list(version, kind, self.story.name)]
            self.note('step ' + json.dumps(step.action)[:120])
            self.act(step.action)
        self.settle(self.quiet_at_end)

    def end(self):
        """Ignores later changes of the pods, since other stories may go on."""
        self.is_over = True

    def summary(self):
        return describe_parts(self.pods.outcome())

    def faults(self):
        """Yields a line for each part of the outcome in which a simulation differs from the cluster."""
        story, expected = self.story, self.pods.outcome()
        starts = {'dump': (self.dump, story.steps[story.dump_after:])}
        if not story.needs_dump:
            starts['manifests'] = (self.nodes, story.steps)
        for start, (objects, steps) in starts.items():
            outcome = self.simulate(start, objects, steps).outcome()
            yield from (f'simulated from {start}, {part}: {outcome[part]}' for part in expected if outcome[part] != expected[part])

    def simulate(self, start, objects, steps):
        story, schedulers = self.story, self.schedulers
        folder = schedulers.folder / f'{story.name}-{start}'
        return simulated.play(schedulers.berth, schedulers.options(story.scheduler), folder, story.objects + objects, steps)

    def act(self, action):
        for obj in action.get('create', []):
            if OPERATOR in obj['metadata'].get('ownerReferences', []):
                self.operated[obj['metadata']['name']] = obj
            self.api.create(obj)
        target = action.get('resize') or action.get('patch')
        if 'resize' in action:
            self.resize(target, self.resize_patch(target, action))
        elif target and target.startswith('pod/'):
            self.resize(target, action['with'])
        elif target:
            self.api.call('PATCH', '/api/v1/nodes/' + target.removeprefix('node/'), action['with'])

    def pod_path(self, target):
        return f"/api/v1/namespaces/{self.story.name}/pods/{target.split('/')[-1]}"

    def resize_patch(self, target, action):
        spec = self.api.call('GET', self.pod_path(target))['spec']
        field = 'containers' if any(each['name'] == action['container'] for each in spec['containers']) else 'initContainers'
        resources = {key: action[key] for key in ('requests', 'limits') if key in action}
        return {'spec': {field: [{'name': action['container'], 'resources': resources}]}}

    def resize(self, target, body):
        self.api.call('PATCH', self.pod_path(target) + '/resize', body)

    def watch(self, events):
        for event, pod in events:
            if self.is_over:
                return
            name, deleted = pod['metadata']['name'], event == 'DELETED'
            self.pods.put(pod, time.time(), deleted)
            print(json.dumps({'at': time.time(), 'event': event, 'pod': pod}), file=self.versions, flush=True)
            state = 'gone' if deleted else f"{describe(pod)} {pod['spec'].get('nodeName', '')}{' terminating' * is_terminating(pod)}"
            if self.states.get(name) != state:
                self.states[name] = state
                self.note(f'{name}: {state}')
            if deleted and name in self.operated:
                self.api.create(self.operated[name])

    def note(self, text):
        self.last_change = time.monotonic()
        print(time.strftime('%T'), text, file=self.log, flush=True)

    def settle(self, seconds):
        self.wait_until('quiet', lambda pods: time.monotonic() - self.last_change >= seconds and not any(map(is_busy, pods)))

    def wait_until(self, what, test):
        deadline = time.monotonic() + LONGEST_WAIT
        while not test(list(self.pods.present.values())):
            if time.monotonic() > deadline:
                raise RuntimeError(f'timed out waiting for {what}')
            time.sleep(0.2)


def is_busy(pod):
    """Returns whether the kubelet still has work to do on the pod."""
    progress = condition(pod, 'PodResizeInProgress')
    starting = 'nodeName' in pod['spec'] and pod['status']['phase'] == 'Pending'
    return starting or is_terminating(pod) or (progress is not None and progress.get('reason') != 'Error')
