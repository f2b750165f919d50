"""Plays stories on the control plane of conformance/upstream/hollow-cluster.sh, which sets $PORT and $TOKEN."""
import json
import os
import ssl
import threading
import time
import urllib.error
import urllib.request

from outcome import Pods, condition, describe, is_terminating
from story import CLASSES, OPERATOR, manifest

QUIET_BETWEEN_STEPS = 8
LONGEST_WAIT = 300
DUMPED = ['/api/v1/namespaces/%s/pods', '/apis/batch/v1/namespaces/%s/jobs',
          *(f'/apis/apps/v1/namespaces/%s/{kind}' for kind in ('deployments', 'replicasets', 'statefulsets'))]


def request(method, path, body=None, content_type='application/json', timeout=60):
    data = body and (body if isinstance(body, str) else json.dumps(body)).encode()
    headers = {'Authorization': 'Bearer ' + os.environ['TOKEN'], 'Content-Type': content_type}
    call = urllib.request.Request(f"https://127.0.0.1:{os.environ['PORT']}{path}", data, headers, method=method)
    try:
        return urllib.request.urlopen(call, context=ssl._create_unverified_context(), timeout=timeout)
    except urllib.error.HTTPError as error:
        raise RuntimeError(f'{method} {path}: {error.read().decode()}') from None


def create(obj):
    namespace, kind = obj['metadata'].get('namespace'), obj['kind'].lower()
    prefix = ('/api/' if obj['apiVersion'] == 'v1' else '/apis/') + obj['apiVersion'] + (f'/namespaces/{namespace}' if namespace else '')
    request('POST', f"{prefix}/{kind}{'es' if kind.endswith('s') else 's'}", obj).close()


def patch(path, body):
    request('PATCH', path, body, 'application/strategic-merge-patch+json').close()


def items(path):
    listed = json.load(request('GET', path))
    return [{**item, 'apiVersion': listed['apiVersion'], 'kind': listed['kind'].removesuffix('List')} for item in listed['items']]


def prepare(stories, definitions):
    """Creates what must exist before the scheduler starts. It gets all rights, since other checks try those."""
    for document in definitions.split('\n---\n'):
        request('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', document, 'application/yaml').close()
    rbac = 'rbac.authorization.k8s.io'
    create(manifest(rbac + '/v1', 'ClusterRoleBinding', 'stories', subjects=[{'kind': 'User', 'name': 'system:kube-scheduler'}],
                    roleRef={'apiGroup': rbac, 'kind': 'ClusterRole', 'name': 'cluster-admin'}))
    for obj in CLASSES:
        create(obj)
    for story in stories:
        create(manifest('v1', 'Namespace', story.name))
        for node in story.nodes:
            patch(f'/api/v1/nodes/{node}', {'metadata': {'labels': {'pool': story.name}}})


class Player:
    """Plays one story. It also stands in for the operator, which creates each of its pods again when that is gone."""

    def __init__(self, story, log):
        self.story = story
        self.log = log
        self.pods = Pods()
        self.states = {}
        self.operated = {}
        self.last_change = time.monotonic()
        self.nodes = self.read_nodes()
        self.dump = []

    def read_nodes(self):
        return items(f'/api/v1/nodes?labelSelector=pool%3D{self.story.name}')

    def play(self, quiet_at_end):
        """Returns the outcome once no pod has changed for so many seconds."""
        events = request('GET', f'/api/v1/namespaces/{self.story.name}/pods?watch=1', timeout=3600)
        threading.Thread(target=self.watch, args=(events,), daemon=True).start()
        for obj in self.story.objects:
            create(obj)
        for index, step in enumerate(self.story.steps):
            if step.hurried:
                self.wait_until('a terminating pod', lambda pods: any(map(is_terminating, pods)))
            else:
                self.settle(QUIET_BETWEEN_STEPS)
            if index == self.story.dump_after:
                self.dump = self.read_nodes() + [obj for path in DUMPED for obj in items(path % self.story.name)]
            self.note('step ' + json.dumps(step.action)[:120])
            self.act(step.action)
        self.settle(quiet_at_end)
        return self.pods.outcome()

    def act(self, action):
        for obj in action.get('create', []):
            if OPERATOR in obj['metadata'].get('ownerReferences', []):
                self.operated[obj['metadata']['name']] = obj
            create(obj)
        target = action.get('resize') or action.get('patch')
        if 'resize' in action:
            self.resize(target, self.resize_patch(target, action))
        elif target and target.startswith('pod/'):
            self.resize(target, action['with'])
        elif target:
            patch('/api/v1/nodes/' + target.removeprefix('node/'), action['with'])

    def pod_path(self, target):
        return f"/api/v1/namespaces/{self.story.name}/pods/{target.split('/')[-1]}"

    def resize_patch(self, target, action):
        spec = json.load(request('GET', self.pod_path(target)))['spec']
        field = 'containers' if any(each['name'] == action['container'] for each in spec['containers']) else 'initContainers'
        resources = {key: action[key] for key in ('requests', 'limits') if key in action}
        return {'spec': {field: [{'name': action['container'], 'resources': resources}]}}

    def resize(self, target, body):
        patch(self.pod_path(target) + '/resize', body)

    def watch(self, events):
        for line in events:
            event = json.loads(line)
            pod, deleted = event['object'], event['type'] == 'DELETED'
            name = pod['metadata']['name']
            self.pods.put(pod, deleted)
            state = 'gone' if deleted else f"{describe(pod)} {pod['spec'].get('nodeName', '')}{' terminating' * is_terminating(pod)}"
            if self.states.get(name) != state:
                self.states[name] = state
                self.note(f'{name}: {state}')
            if deleted and name in self.operated:
                create(self.operated[name])

    def note(self, text):
        self.last_change = time.monotonic()
        print(time.strftime('%T'), text, file=self.log, flush=True)

    def settle(self, seconds):
        self.wait_until('quiet', lambda pods: time.monotonic() - self.last_change >= seconds and not any(map(is_busy, pods)))

    def wait_until(self, what, test):
        deadline = time.monotonic() + LONGEST_WAIT
        while not test(list(self.pods.present.values())):
            if time.monotonic() > deadline:
                raise RuntimeError(f'timed out waiting for {what}: {self.pods.outcome()}')
            time.sleep(0.2)


def is_busy(pod):
    """Returns whether the kubelet still has work to do on the pod."""
    progress = condition(pod, 'PodResizeInProgress')
    starting = 'nodeName' in pod['spec'] and pod['status']['phase'] == 'Pending'
    return starting or is_terminating(pod) or (progress is not None and progress.get('reason') != 'Error')
