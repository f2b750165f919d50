"""The description of a story whose nodes have GPUs that can be slow or fail. Unlike other stories, it states its outcome."""
from string import ascii_lowercase

from story import Step, Story, manifest

DRIVER = 'gpu.example.com'
DEVICE_CLASS = manifest('resource.k8s.io/v1', 'DeviceClass', DRIVER,
                        spec={'selectors': [{'cel': {'expression': f'device.driver == "{DRIVER}"'}}]})
SIMULATED_FAULTS = {'prepareFails': 'noSandbox', 'unprepareFails': 'neverEndsPods', 'allocateFails': 'refusesPods'}


class DriverStory(Story):
    """Its nodes are called a, b and so on. A step follows at once, so the story says what to wait for."""

    def __init__(self, name, first_node):
        super().__init__(name, first_node)
        self.has_claims = True
        self.expected = {}
        self.expects_double_use = False

    def cluster(self, nodes, gpus, claims=True, flags=()):
        """Gives each node so many GPUs, of the DRA driver or else as nvidia.com/gpu."""
        for _ in range(1, nodes):
            self.add_node()
        self.has_claims = claims
        self.node_flags = ['-devices' if claims else '-gpus', str(gpus), *flags]
        if claims:
            request = {'name': 'gpu', 'exactly': {'deviceClassName': DRIVER}}
            self.objects.append(manifest('resource.k8s.io/v1', 'ResourceClaimTemplate', 'gpu', self.name,
                                         spec={'spec': {'devices': {'requests': [request]}}}))

    def node(self, letter):
        return self.nodes[ascii_lowercase.index(letter)]

    def letters(self):
        return dict(zip(self.nodes, ascii_lowercase))

    def gpu_pod(self, name, on=None, stop='2s', crash=None, **fields):
        """Returns a pod with one GPU. It ends `stop` after its deletion. With `crash`, its container fails that long after each start."""
        if on:
            fields['nodeSelector'] = {'kubernetes.io/hostname': self.node(on)}
        pod = self.pod(name, 1, schedulerName=self.scheduler, **fields)
        pod['metadata']['annotations'].update({'hollow/stop': stop, 'berth.io/simulated-stop-time': stop})
        if crash:
            pod['metadata']['annotations'].update({'hollow/crash': crash, 'berth.io/simulated-crash-after': crash})
        resources = pod['spec']['containers'][0]['resources']
        if self.has_claims:
            pod['spec']['resourceClaims'] = [{'name': 'gpu', 'resourceClaimTemplateName': 'gpu'}]
            resources['claims'] = [{'name': 'gpu'}]
        else:
            resources['limits'] = {'nvidia.com/gpu': '1'}
        return pod

    def job(self, name, queue, size=1, **fields):
        """Returns a Job of such pods, which is a gang if it has several."""
        job = self.workload('Job', self.gpu_pod(name, queue=queue, **fields), size)
        if size == 1:
            del job['metadata']['annotations']
        return job

    def add_step(self, **action):
        self.steps.append(Step(action, hurried=False))

    def faults(self, node, **faults):
        """Replaces the node's faults. conformance/upstream/cmd/hollow-kubelet/faults.go lists them."""
        self.add_step(faults=faults, node=self.node(node))

    def kill_scheduler(self):
        self.add_step(restart=self.scheduler)

    def pause(self, seconds):
        self.add_step(pause=seconds)

    def wait_for(self, **parts):
        """Waits until each of these parts of the outcome has at least these pods, as in running=['owner on a']."""
        self.add_step(outcome=parts)

    def wait_for_driver(self, node, words):
        """Waits until the node's driver has logged a line that begins so."""
        self.add_step(logged=words, node=self.node(node))

    def wait_for_event(self, reason=None, node=None):
        """Waits for an event of the scheduler: one with this reason in the story's namespace, or any about this node."""
        self.add_step(event=f'reason={reason},metadata.namespace={self.name}' if reason else f'involvedObject.name={self.node(node)}')

    def expect(self, **parts):
        """Waits for these parts of the outcome. At the end they must have exactly these pods, on the cluster and in the simulation."""
        self.expected = {part: sorted(pods) for part, pods in parts.items()}
        self.wait_for(**parts)

    def can_be_simulated(self):
        return all(step.action.get('faults', {}).keys() <= SIMULATED_FAULTS.keys() and 'restart' not in step.action for step in self.steps)

    def simulated_steps(self):
        """Yields the steps of a script. They are minutes apart, so it needs no waits."""
        for step in self.steps:
            match step.action:
                case {'faults': faults, 'node': node}:
                    yield Step({'repair': node}, hurried=False)
                    yield from (Step({'break': node, 'fault': SIMULATED_FAULTS[name]}, hurried=True) for name in faults)
                case {'create': _} | {'delete': _}:
                    yield step
