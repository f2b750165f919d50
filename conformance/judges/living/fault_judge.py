"""Judges a world whose nodes and containers misbehave, by its lost work and its idle GPUs.

Of Berth's own decisions, it takes on trust only which nodes are reserved and which victims belong to a plan.
"""
import re
from collections import Counter
from itertools import combinations

from fault_run import FaultyRun
from fault_world import HOUR, MINUTE
from node_judge import NEVER, troubles

# Seconds for which GPUs may do no work while a job waits for them. In these worlds, the manual allows 15 minutes, or 45 without a sandbox.
PATIENCE, PATIENCE_WITHOUT_SANDBOX = 45 * MINUTE, 75 * MINUTE
SETTLED = 3 * MINUTE  # after which no job is spared for having just started
# This warning only repeats the faults that the world has asked for.
SCRIPTED_FAULT = re.compile(r'the run ends with \d+ (stuck|crash-looping|hanging) pod')

KEPT = 'kept GPU-hours'
LOST_BY_EVICTIONS, LOST_BY_CRASHES = 'lost GPU-hours by evictions', 'lost GPU-hours by crashes'
LOST_JOBS, FAILED_JOBS = 'GPU-hours of jobs failed by refusals', 'jobs failed by refusals'
IDLE_FREE, IDLE_HELD = 'idle GPU-hours, free', 'idle GPU-hours, held without work'
WASTED = 'all lost and idle GPU-hours'
REFUSED, HANGING = 'refused pods', 'hanging pods'
FIGURES = [KEPT, WASTED, LOST_BY_EVICTIONS, LOST_BY_CRASHES, LOST_JOBS, IDLE_FREE, IDLE_HELD, FAILED_JOBS, REFUSED, HANGING]


def judge(world, report, errors=()):
    """Returns the figures, and (kind, seconds, text) for each finding. Takes the lines of the log that report an error."""
    run = FaultyRun(world, report)
    found = [*reported(run, errors), *failed_beside_room(run), *evicted_without_right(run), *long_idleness(run), *second_victims(run)]
    return figures(run), sorted(found, key=lambda finding: finding[1])


def figures(run):
    sums = Counter(dict.fromkeys(FIGURES, 0))
    for period in run.periods:
        for pod in period.working:
            for figure, seconds in fate_of_work(run, pod, period):
                sums[figure] += run.gpus([pod]) * seconds / HOUR
        for figure, gpus in idle_gpus(run, period):
            sums[figure] += gpus * (period.end - period.start) / HOUR
    for job in failed_by_refusals(run):  # such a job no longer waits, so it would otherwise cost nothing
        work = run.work[job]
        sums.update({FAILED_JOBS: 1, LOST_JOBS: work['gpus'] * work['members'] * work['run'] / HOUR})
    sums[WASTED] = sum(sums[figure] for figure in (LOST_BY_EVICTIONS, LOST_BY_CRASHES, LOST_JOBS, IDLE_FREE, IDLE_HELD))
    sums[REFUSED], sums[HANGING] = len(run.refused), len(run.hanging)
    return sums


def fate_of_work(run, pod, period):
    """Divides the seconds that a pod works in a period among the figures. A failed job counts whole, elsewhere."""
    if pod.job in run.failed:
        return
    attempt, interval = run.attempt_at(pod, period.start), run.work[pod.job]['checkpoint']
    if attempt.end == NEVER or pod.finished and not attempt.crashed:
        saved_until = NEVER
    else:
        saved_until = attempt.start + ((attempt.end - attempt.start) // interval * interval if interval else 0)
    kept = max(0, min(saved_until, period.end) - period.start)
    yield KEPT, kept
    yield LOST_BY_CRASHES if attempt.crashed else LOST_BY_EVICTIONS, period.end - period.start - kept


def held_without_work(run, period):
    """The pods that do no work on healthy nodes."""
    working = {pod.name for pod in period.working}
    return [pod for pod in period.placed if pod.name not in working and pod.node in period.free]


def by_node(run, pods):
    gpus = Counter()
    for pod in pods:
        gpus[pod.node] += run.gpus([pod])
    return gpus


def idle_gpus(run, period):
    """Gives the healthy GPUs that do no work to the jobs that lack members, the oldest first, and counts those that they take."""
    free, held = Counter(period.free), by_node(run, held_without_work(run, period))
    for job, count in period.lacking.items():
        size = run.work[job]['gpus']
        if run.places(job, free + held) < count:
            continue
        for _ in range(count):
            node = max((node for node in period.free if free[node] + held[node] >= size), key=lambda node: (free[node] >= size, -free[node]))
            of_free = min(size, free[node])
            free[node] -= of_free
            held[node] -= size - of_free
            yield IDLE_FREE, of_free
            yield IDLE_HELD, size - of_free


def reported(run, errors):
    """The eviction back-off is the documented answer to victims that hang, so it is only a cost."""
    for kind, at, text in troubles(run, ''):
        if not (kind == 'warning' and SCRIPTED_FAULT.match(text)):
            yield 'note-brakes' if kind == 'brakes' else kind, at, text
    for line in errors[:1]:
        yield 'exception', 0, line
    for entry in [e for e in run.report['timeline'] if e['what'] == 'error'][:1]:
        yield 'error', entry['seconds'], f'{entry["pod"]}: {entry["text"]}'


def failed_by_refusals(run):
    return [job for job, pods in run.failed.items() if not run.work[job]['is_hopeless'] and pods[-1].name in run.refused]


def failed_beside_room(run):
    """The last two tries are minutes apart, so room that both have left free was not just about to be taken."""
    for job in failed_by_refusals(run):
        tries = run.failed[job][-2:]
        if all(pod.name in run.refused and run.places(job, run.unreserved(run.period_at(pod.bound), job)) for pod in tries):
            yield 'failed-beside-idle-node', run.failed_at(job), f'{job} fails on {tries[-1].node}, although a healthy node has room for it'


def has_right(run, job, victim, at):
    """Whether a job has a higher priority in the victim's team, or the victim's team is another one that has more than its quota."""
    work, other = run.work[job], run.work[victim]
    if work['queue'] == other['queue']:
        return work['priority'] > other['priority']
    placed = [pod for pod in run.pods if pod.bound <= at <= pod.gone]
    return run.gpus(run.of_queue(placed, other['queue'])) > run.world.queues[other['queue']]['quota']


def makes_progress(run, job, at):
    """Whether all members of a job that can work have started, and still have their nodes. A member may be down after a crash."""
    started = [pod for pod in run.pods if pod.job == job and any(attempt.start < at for attempt in run.attempts[pod.name])]
    return not run.work[job]['is_hopeless'] and sum(pod.finished or at <= pod.leaving for pod in started) >= run.work[job]['members']


def evicted_without_right(run):
    """The configuration allows plans to move any job."""
    for at, victim, job in sorted({(at, pod.job, job or '') for at, pod, job in run.evictions if pod.name not in run.planned}):
        if makes_progress(run, victim, at) and not (job and has_right(run, job, victim, at)):
            yield 'progress-lost-without-right', at, f'{victim} is evicted for {job or "no job"}'


def long_idleness(run):
    since, told = {}, set()
    for period in run.periods:
        now = dict(unused_room(run, period))
        since = {key: since.get(key, period.start) for key in now}
        for (kind, job), (patience, text) in now.items():
            if period.end - since[kind, job] > patience and (kind, job) not in told:
                told.add((kind, job))
                yield kind, since[kind, job], f'{text}, for over {patience // MINUTE} minutes'


def unused_room(run, period):
    """Yields ((kind, job), (patience, text)) if a pending job fits the free GPUs, or those and the GPUs of jobs that do no work."""
    idle = held_without_work(run, period)
    # Simulated members finish one by one. A real gang would not have left a stuck member behind, so such a gang is only a cost.
    holders = {pod.job for pod in idle} - {pod.job for pod in run.pods if pod.finished and pod.gone <= period.start}
    for job, count in period.lacking.items():
        if period.pending[job] < count:
            continue
        free = run.unreserved(period, job)
        if run.places(job, free) >= count:
            yield ('waits-beside-idle-gpus', job), (PATIENCE, f'{job} fits free GPUs')
            continue
        reserved = run.reserved(period.start, job)
        held = {holder: [pod for pod in idle if pod.job == holder and pod.node not in reserved] for holder in sorted(holders - {job})}
        held = {holder: pods for holder, pods in held.items() if pods}

        def suffice(names):
            return run.places(job, free + by_node(run, (pod for name in names for pod in held[name]))) >= count

        for names in [[holder] for holder in held if suffice([holder])] or ([list(held)] if suffice(held) else []):
            has_no_sandbox = any(lacks_sandbox(run, period, held[name]) for name in names)
            patience, who = PATIENCE_WITHOUT_SANDBOX if has_no_sandbox else PATIENCE, ' and '.join(names)
            yield ('gpus-held-without-work', who), (patience, f'jobs such as {job} wait for the idle GPUs of {who}')


def lacks_sandbox(run, period, pods):
    """Whether these pods of one job, or a member that was placed beside them, got a node that made no sandbox."""
    return any(member.job == pod.job and member.bound <= period.start and pod.bound < member.gone
               and 'noSandbox' in run.faults(member.node, member.bound) for pod in pods for member in run.pods)


def second_victims(run):
    """A job evicts again on the node where its earlier victim hangs, although no more victims on a healthy node would have helped."""
    for at, node, job in sorted({(at, pod.node, job) for at, pod, job in run.evictions if job and run.work[job]['members'] == 1}):
        own = [(when, pod) for when, pod, winner in run.evictions if winner == job and pod.node == node]
        hanging = [pod for when, pod in own if when < at and run.hanging.get(pod.name, NEVER) < at < pod.gone]
        victims = [pod for when, pod in own if when == at]
        if hanging and all(has_right(run, job, pod.job, at) for pod in victims) and (other := node_that_helps(run, job, victims, at)):
            yield 'second-victim-on-hanging-node', at, f'{job} evicts {victims[0].job} on {node}, where {hanging[0].job} hangs; {other} would do'


def node_that_helps(run, job, victims, at):
    """A healthy node with room for the job once single pods have gone to which it has a right. No team loses more GPUs that way."""
    period, evicted_before = run.period_before(at), {pod.job for when, pod, _ in run.evictions if when <= at}

    def may_go(pod):
        is_unprotected = at - pod.bound >= SETTLED and pod.job not in evicted_before
        return run.work[pod.job]['members'] == 1 and is_unprotected and has_right(run, job, pod.job, at)

    def takes_no_more(pods):
        return all(run.gpus(run.of_queue(pods, queue)) <= run.gpus(run.of_queue(victims, queue)) for queue in run.world.queues)

    for node, free in run.unreserved(period, job).items():
        candidates = [pod for pod in period.placed if pod.node == node and may_go(pod)]
        choices = (pods for count in range(1, len(candidates) + 1) for pods in combinations(candidates, count))
        if any(takes_no_more(pods) and free + run.gpus(pods) >= run.work[job]['gpus'] for pods in choices):
            return node
    return None
