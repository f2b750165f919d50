"""The outcome of a story, read from the versions of its pods in the same way on both sides."""


def condition(pod, name):
    return next((each for each in pod.get('status', {}).get('conditions', []) if each['type'] == name and each['status'] == 'True'), None)


def is_terminating(pod):
    return 'deletionTimestamp' in pod['metadata']


def describe(pod):
    """Returns text such as `db Running cpu=4 Deferred`."""
    status = pod.get('status', {})
    words = [pod['metadata']['labels']['app'], status.get('phase', 'Pending')]
    if words[1] == 'Running':
        words.append('cpu=' + status.get('resources', {}).get('requests', {}).get('cpu', '?'))
        words.append((condition(pod, 'PodResizePending') or {}).get('reason'))
    return ' '.join(filter(None, words))


class Pods:
    """The latest version of each pod that a story has had."""

    def __init__(self):
        self.present = {}
        self.victims = {}

    def put(self, pod, deleted=False):
        uid = pod['metadata']['uid']
        if deleted:
            del self.present[uid]
            return
        self.present[uid] = pod
        if uid in self.victims or condition(pod, 'DisruptionTarget'):
            self.victims[uid] = pod

    def outcome(self):
        return {'victims': sorted(map(describe, self.victims.values())), 'at the end': sorted(map(describe, self.present.values()))}
