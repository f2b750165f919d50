"""Compares the statuses that upstream's kubelet and the simulated one give to pods."""
from itertools import groupby

from outcome import containers, is_terminating

LASTING = 30  # seconds; a simulation leaves out short statuses, which a busy machine prolongs
OF_KUBELET = ['PodReadyToStartContainers', 'Initialized', 'ContainersReady', 'Ready']


def words(*parts):
    return ' '.join(str(part) for part in parts if part not in (None, ''))


def describe_state(state):
    return words(*(words(kind, details.get('reason'), details.get('exitCode')) for kind, details in (state or {}).items())) or 'none'


def describe_container(status):
    """The simulated kubelet marks a container's first run only as started, and gives it no state."""
    state = status.get('state') or ({'running': {}} if status.get('started') else None)
    return f"state {describe_state(state)}, last {describe_state(status.get('lastState'))}"


def describe(pod):
    """Returns the phase, the reason, the kubelet's conditions and the states of the containers, without times and messages."""
    status = pod['status']
    conditions = {each['type']: each for each in status.get('conditions', [])}
    return ', '.join([
        words(pod['metadata']['labels']['app'], status['phase'], status.get('reason'), 'terminating' * is_terminating(pod)),
        *(words(f"{name}={conditions[name]['status']}", conditions[name].get('reason')) for name in OF_KUBELET if name in conditions),
        *map(describe_container, containers(pod))])


def durations(pods):
    """Yields each status that a pod has had on its node, and for how long. The last one of a pod that still exists never ends."""
    for uid, history in pods.histories.items():
        changes = [(next(versions)[0], status) for status, versions in groupby(history, lambda version: describe(version[1]))]
        ends = [at for at, _ in changes[1:]] + [float('inf') if uid in pods.present else history[-1][0]]
        yield from ((status, end - at) for (at, status), end in zip(changes, ends))


def missing(pods, others):
    """Returns the lasting statuses of these pods that the others have never had."""
    known = {status for status, _ in durations(others)}
    return sorted({status for status, seconds in durations(pods) if seconds >= LASTING} - known)
