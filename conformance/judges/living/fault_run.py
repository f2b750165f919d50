"""Reads from a timeline when each job worked, in a world whose nodes and containers misbehave."""
from collections import Counter, defaultdict
from dataclasses import dataclass
from itertools import pairwise

from node_judge import NEVER, Run, job_of


@dataclass
class Attempt:
    """One run of a pod's containers."""
    start: float
    end: float = NEVER
    crashed: bool = False


@dataclass
class Period:
    """A time in which nothing changes."""
    start: float
    end: float
    placed: list  # the pods that have GPUs, also terminating ones
    working: list  # those of them that do work
    pending: Counter  # pods by job
    lacking: dict  # for each job that could work and does not, the members that it needs; the oldest job first
    free: dict  # GPUs by healthy node


class FaultyRun(Run):
    def __init__(self, world, report):
        super().__init__(world, report)
        self.attempts = defaultdict(list)  # by the pod's name
        self.refused, self.hanging = set(), {}  # pods' names, and since when each hangs
        self.planned = {victim['pod'].split('/')[1]: job_of(request['winners'][0])  # by a plan's victim, the job that gets the room
                        for request in report.get('requests', []) if request['cause'].startswith('plan') for victim in request['victims']}
        self.evictions = [(e['atSeconds'], self.named[e['pod']], self._winner(e)) for e in report.get('evictions', [])]
        self.failed = {}  # for each job that has used up its retries, the failed pods of the index that did so
        self._read(report['timeline'])
        self.periods = list(self._periods())

    def _winner(self, eviction):
        """The job that gets the room, if there is one."""
        return job_of({'pod': eviction['for']}) if eviction.get('for') else self.planned.get(eviction['pod'])

    def _read(self, timeline):
        failures = defaultdict(list)
        for pod in self.pods:
            pod.finished = False  # with checkpoints, a pod's run time does not show its success
        for at, pod, _ in self.evictions:
            pod.evicted, pod.leaving = True, at  # not what its stop time suggests: a pod that is down stops at once
        for e in timeline:
            at, pod = e['seconds'], self.named.get(e.get('pod'))
            match e['what']:
                case 'bound' | 'podStarted':
                    self.attempts[pod.name].append(Attempt(at))
                case 'podStuck':
                    self.attempts[pod.name].clear()
                case 'podRefused':
                    self.attempts[pod.name].clear()
                    self.refused.add(pod.name)
                case 'podCrashed':
                    self.attempts[pod.name][-1].end, self.attempts[pod.name][-1].crashed = at, True
                case 'podHanging':
                    self.hanging[pod.name] = at
                    pod.leaving = min(pod.leaving, at - self.work[pod.job]['stop'])
                case 'ended' if e['text'] == 'Succeeded':
                    pod.finished = True
                case 'ended' if not pod.evicted:
                    of_index = failures[pod.name.rsplit('-', 1)[0]]
                    of_index.append(pod)
                    if len(of_index) > self.work[pod.job]['retries']:
                        self.failed.setdefault(pod.job, of_index)
        for pod in self.pods:
            for attempt in self.attempts[pod.name]:
                attempt.end = min(attempt.end, pod.leaving)

    def _periods(self):
        moments = {0, *(work['at'] for work in self.work.values()), *(at for at, *_ in self.changes)}
        moments.update(at for _, _, start, end in self.world.faults for at in (start, end))
        moments.update(at for hold in self.holds for at in (hold['from'], hold['until']))
        moments.update(at for pod in self.pods for at in (pod.arrived, pod.bound, pod.leaving, pod.gone))
        moments.update(at for attempts in self.attempts.values() for attempt in attempts for at in (attempt.start, attempt.end))
        jobs = sorted((job for job, work in self.work.items() if not work['is_hopeless']), key=lambda job: self.work[job]['at'])
        for at, end in pairwise([*sorted(at for at in moments if at < self.world.until), self.world.until]):
            present = [pod for pod in self.pods if pod.arrived <= at < pod.gone]
            placed = [pod for pod in present if pod.bound <= at]
            running = [pod for pod in placed if self.attempt_at(pod, at)]
            members = Counter(pod.job for pod in running)
            finished = Counter(pod.job for pod in self.pods if pod.finished and pod.gone <= at)
            needed = {job: self.work[job]['members'] - finished[job] for job in jobs if self.work[job]['at'] <= at < self.failed_at(job)}
            free = {node: gpus for node, gpus in self.free(at).items() if not self.faults(node, at)}
            yield Period(at, end, placed,
                         working=[pod for pod in running if members[pod.job] >= needed.get(pod.job, NEVER)],
                         pending=Counter(pod.job for pod in present if at < pod.bound),
                         lacking={job: count for job, count in needed.items() if members[job] < count}, free=free)

    def attempt_at(self, pod, at):
        return next((attempt for attempt in self.attempts[pod.name] if attempt.start <= at < attempt.end), None)

    def failed_at(self, job):
        return self.failed[job][-1].gone if job in self.failed else NEVER

    def faults(self, node, at):
        return {fault for name, fault, start, end in self.world.faults if name == node and start <= at < end}

    def period_at(self, at):
        return next(period for period in reversed(self.periods) if period.start <= at)

    def period_before(self, at):
        return next(period for period in reversed(self.periods) if period.start < at)

    def reserved(self, at, job):
        """The nodes on which room is held for other jobs."""
        return {node for hold in self.holds if hold['from'] <= at < hold['until'] and hold['job'] != job for node in hold['nodes']}

    def unreserved(self, period, job):
        """The free GPUs of the healthy nodes, without those of nodes that are reserved for other jobs."""
        reserved = self.reserved(period.start, job)
        return Counter({node: gpus for node, gpus in period.free.items() if node not in reserved})

    def places(self, job, gpus_by_node):
        return sum(gpus // self.work[job]['gpus'] for gpus in gpus_by_node.values())
