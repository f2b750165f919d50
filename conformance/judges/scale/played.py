"""Reads the report and the timeline of a fleet's story."""
import math


class Played:
    def __init__(self, fleet, report):
        self.report, self.notes = report, []
        self.timeline = report.get('timeline', [])
        self.bound, created = {}, {}
        for it in self.timeline:
            if 'pod' in it:
                created.setdefault(it['pod'], it['seconds'])
                if it['what'] == 'bound':
                    self.bound[it['pod']] = it['seconds']
        self.waits = {pod: at - created[pod] for pod, at in self.bound.items()}
        evictions = report.get('preempted', [])
        self.evicted = [it['pod'] for it in evictions]
        self.victims = [fleet.running[pod] for pod in self.evicted if pod in fleet.running]
        gpus = {it.job: it.gpus for it in fleet.running.values()}
        self.lost = sum(it.work for it in self.victims) + sum(
            gpus.get(it['pod'].split('-')[0], 0) * (it['seconds'] - self.bound[it['pod']]) / 3600 for it in evictions if it['pod'] in self.bound)

    def start_of(self, job, pods):
        times = sorted(at for pod, at in self.bound.items() if pod.split('-')[0] == job)
        return times[pods - 1] if len(times) >= pods else math.inf

    def _pending(self, job):
        return next((it for it in self.report['pending'] if it['pod'].split('-')[0] == job), {})

    def message(self, job):
        return self._pending(job).get('message', '')

    def kind(self, job):
        return self._pending(job).get('kind', '')

    def messages(self, job):
        return [it['text'] for it in self.timeline if it.get('pod', '').split('-')[0] == job and 'text' in it]
