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


def describe_parts(outcome):
    return '; '.join(f"{part}: {', '.join(pods) or 'none'}" for part, pods in outcome.items())


def containers(pod):
    return pod['status'].get('containerStatuses', [])


def is_refused(pod):
    return pod['status'].get('reason') == 'UnexpectedAdmissionError'


def is_backing_off(pod):
    return any(each.get('state', {}).get('waiting', {}).get('reason') == 'CrashLoopBackOff' for each in containers(pod))


def has_unhealthy_device(pod):
    claims = [claim for each in containers(pod) for claim in each.get('allocatedResourcesStatus', [])]
    return any(device['health'] == 'Unhealthy' for claim in claims for device in claim.get('resources', []))


class Pods:
    """The latest version of each pod that a story has had, and its versions on a node with their times in seconds."""

    def __init__(self):
        self.present = {}
        self.victims = {}
        self.histories = {}

    def put(self, pod, seconds, deleted=False):
        uid = pod['metadata']['uid']
        if deleted:
            pod = self.present[uid]  # a recording has only the metadata of a deleted pod
        if 'nodeName' in pod['spec']:
            self.histories.setdefault(uid, []).append((seconds, pod))
        if deleted:
            del self.present[uid]
            return
        self.present[uid] = pod
        if uid in self.victims or condition(pod, 'DisruptionTarget'):
            self.victims[uid] = pod

    def outcome(self):
        return {'victims': sorted(map(describe, self.victims.values())), 'at the end': sorted(map(describe, self.present.values()))}

    def placements(self, node_names):
        """Returns the pods that run now, and those that have ever been in each of the other states, as text such as `db on a`."""
        def placed(pods):
            return sorted(f"{pod['metadata']['labels']['app']} on {node_names[pod['spec']['nodeName']]}" for pod in pods)

        def ever(test):
            return placed(history[0][1] for history in list(self.histories.values()) if any(test(pod) for _, pod in history))

        running = [pod for pod in list(self.present.values()) if pod['status'].get('phase') == 'Running' and not is_terminating(pod)]
        return {'running': placed(running), 'bound': ever(lambda pod: True), 'refused': ever(is_refused),
                'victims': ever(lambda pod: is_terminating(pod) and not is_refused(pod)),
                'backing_off': ever(is_backing_off), 'unhealthy': ever(has_unhealthy_device)}
