"""The description of a story: its nodes, its objects, and steps in the format of the scripts of `berth simulate`."""
from dataclasses import dataclass

PRIORITIES = {'low': 10, 'mid': 50, 'high': 90, 'top': 95}
SHARED_SCHEDULER = 'default-scheduler'
OPERATOR = {'apiVersion': 'example.com/v1', 'kind': 'Training', 'name': 'train', 'uid': 'train', 'controller': True}


def manifest(version, kind, name, namespace=None, **fields):
    return {'apiVersion': version, 'kind': kind, 'metadata': {'name': name, **({'namespace': namespace} if namespace else {})}, **fields}


CLASSES = [
    *(manifest('scheduling.k8s.io/v1', 'PriorityClass', name, value=value) for name, value in PRIORITIES.items()),
    manifest('scheduling.k8s.io/v1', 'PriorityClass', 'high-polite', value=PRIORITIES['high'], preemptionPolicy='Never'),
    manifest('node.k8s.io/v1', 'RuntimeClass', 'vm', handler='vm', overhead={'podFixed': {'cpu': '500m'}}),
]


def resources(cpu, guaranteed=False, memory='1Gi'):
    amounts = {'cpu': str(cpu), 'memory': memory}
    return {'requests': amounts, **({'limits': amounts} if guaranteed else {})}


def container(name, cpu, guaranteed=False, image='app', **fields):
    return {'name': name, 'image': image, 'resources': resources(cpu, guaranteed), **fields}


@dataclass
class Step:
    action: dict
    hurried: bool  # follows as soon as a pod is terminating, instead of when all is quiet


class Story:
    """A story has a namespace and a node pool of its name. Its nodes have 8 CPUs."""

    def __init__(self, name, first_node):
        self.name = name
        self.first_node = first_node
        self.nodes = [f'n{first_node}']
        self.node_flags = []
        self.scheduler = SHARED_SCHEDULER  # with another name, the story has a scheduler of its own
        self.objects = []
        self.steps = []
        self.dump_after = 0
        self.needs_dump = False

    def add_node(self):
        self.nodes.append(f'n{self.first_node + len(self.nodes)}')

    def dump(self, needed=False):
        """Marks where the cluster is dumped. `needed` says that the steps so far have effects that no simulation can know."""
        self.dump_after = len(self.steps)
        self.needs_dump = needed

    def pod(self, name, cpu, priority='low', app=None, queue=None, grace=4, exits_with_0=False, guaranteed=False, **spec):
        """Returns a pod that uses its whole grace period. `cpu` is an amount or a list of containers."""
        containers = cpu if isinstance(cpu, list) else [container('main', cpu, guaranteed, 'pause' if exits_with_0 else 'app')]
        pod = manifest('v1', 'Pod', name, self.name, spec={
            'containers': containers, 'priorityClassName': priority, 'terminationGracePeriodSeconds': grace,
            'automountServiceAccountToken': False, **spec, 'nodeSelector': {'pool': self.name, **spec.get('nodeSelector', {})}})
        pod['metadata']['labels'] = {'app': app or name, **({'kai.scheduler/queue': queue} if queue else {})}
        pod['metadata']['annotations'] = {'hollow/stop': '1h', 'berth.io/simulated-stop-exit-code': '0' if exits_with_0 else '143'}
        return pod

    def workload(self, kind, pod, count):
        """Returns a Deployment or StatefulSet of such pods, or a Job whose pods are a gang."""
        name, labels = pod['metadata']['name'], pod['metadata']['labels']
        template = {'metadata': {'labels': labels, 'annotations': pod['metadata']['annotations']}, 'spec': pod['spec']}
        if kind != 'Job':
            spec = {'replicas': count, 'selector': {'matchLabels': labels}, 'template': template}
            return manifest('apps/v1', kind, name, self.name, spec=spec)
        template['spec'].setdefault('restartPolicy', 'Never')
        spec = {'parallelism': count, 'completions': count, 'backoffLimit': 100, 'template': template}
        job = manifest('batch/v1', kind, name, self.name, spec=spec)
        job['metadata'].update(labels=labels, annotations={'kai.scheduler/batch-min-member': str(count)})
        return job

    def queue(self, name, cpus=None, gpus=-1):
        """Adds a queue with these quotas, and returns its name."""
        quotas = {'cpu': -1 if cpus is None else cpus * 1000, 'memory': -1, 'gpu': gpus}
        queue = manifest('scheduling.run.ai/v2', 'Queue', f'{self.name}-{name}', spec={
            'resources': {resource: {'quota': quota, 'limit': -1, 'overQuotaWeight': 1} for resource, quota in quotas.items()}})
        queue['metadata']['labels'] = {'pool': self.name}
        self.objects.append(queue)
        return queue['metadata']['name']

    def create(self, *objects, hurried=False):
        self.steps.append(Step({'create': list(objects)}, hurried))

    def resize(self, pod, cpu, guaranteed=False, name='main', memory='1Gi', hurried=False):
        self.steps.append(Step({'resize': f'pod/{self.name}/{pod}', 'container': name, **resources(cpu, guaranteed, memory)}, hurried))

    def resize_spec(self, pod, **spec):
        """Resizes several containers at once, or the pod as a whole."""
        self.steps.append(Step({'patch': f'pod/{self.name}/{pod}', 'with': {'spec': spec}}, False))

    def label_node(self, **labels):
        self.steps.append(Step({'patch': f'node/{self.nodes[0]}', 'with': {'metadata': {'labels': labels}}}, False))
