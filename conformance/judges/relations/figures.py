"""What a run has cost its users, read from when and where its pods ran."""
import re

from world import HOUR, RUSH

STEP = 10  # seconds between two looks at the cluster
FIGURES = ['lost GPU-hours', 'job-minutes of waiting within quota', 'missing replica-minutes', 'missing GPU-minutes of services',
           'idle reserved GPU-hours', 'evictions']


def reserved_nodes(run, at):
    """The timeline names them only in its text."""
    holds = {}
    for entry in run.timeline:
        if entry['what'] in ('roomHeld', 'roomMoved', 'roomReleased') and entry['seconds'] <= at:
            holder, _, nodes = re.sub(r'^.*? held for |[:;] .*', '', entry['text']).partition(' on ')
            holds[holder] = re.findall(r'[\w-]+', nodes) if entry['what'] != 'roomReleased' else []
    return {node for nodes in holds.values() for node in nodes}


def waiting_within_quota(run, at):
    """How many waiting jobs the teams' unused quotas would cover, the oldest first."""
    unused = {q.name: q.quota - sum(pod.gpus for pod in run.running(at) if pod.workload.queue == q.name) for q in run.world.queues}
    waiting, count = [pod.workload for pod in run.waiting(at) if not pod.workload.is_service], 0
    for job in sorted(dict.fromkeys(waiting), key=lambda w: w.at):
        if (gpus := waiting.count(job) * job.sizes[-1]) <= unused[job.queue]:
            unused[job.queue] -= gpus
            count += 1
    return count


def idle_reserved_gpus(run, at, nodes):
    return sum(nodes[node] - sum(pod.gpus for pod in run.running(at) if pod.node == node) for node in reserved_nodes(run, at) & nodes.keys())


def figures_of(run, nodes):
    """The FIGURES from the rush on. `nodes` has the GPUs of each node that ever exists. A replica should have its first alternative."""
    waiting, replicas, gpus, idle = 0, 0, 0, 0
    for at in range(RUSH, run.until, STEP):
        waiting += waiting_within_quota(run, at)
        idle += idle_reserved_gpus(run, at, nodes)
        for service in (service for service in run.world.services if service.at <= at):
            running = run.running(at, service)
            replicas += max(0, service.pods - len(running))
            gpus += max(0, service.pods * service.sizes[0] - sum(pod.gpus for pod in running))
    victims = run.victims(0, run.until)
    lost = sum(pod.gpus * (pod.evicted - pod.bound) for pod in victims if not pod.workload.is_service)
    return [lost / HOUR, waiting * STEP / 60, replicas * STEP / 60, gpus * STEP / 60, idle * STEP / HOUR, len(victims)]
