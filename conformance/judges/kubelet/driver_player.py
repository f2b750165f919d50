"""Plays a story with drivers on the cluster and in a simulation, and compares both with its stated outcome."""
import json
import time
import urllib.parse
from collections import Counter

import statuses
from driver_story import DEVICE_CLASS
from outcome import describe_parts
from real import Player


def lacks(pods, wanted):
    return bool(Counter(wanted) - Counter(pods))


class DriverPlayer(Player):
    def __init__(self, story, schedulers, quiet_at_end):
        super().__init__(story, schedulers, quiet_at_end)
        self.slices = []
        self.error = None

    def stated_parts(self, pods):
        found = pods.placements(self.story.letters())
        return {part: found[part] for part in self.story.expected}

    def play(self):
        """Keeps the error of a wait that fails, since the driver's log and the simulation are still worth judging."""
        try:
            self.play_steps()
        except RuntimeError as error:
            self.error = str(error)

    def play_steps(self):
        if self.story.has_claims:
            self.wait_until('the slices', lambda _: len(self.read_slices()) == len(self.story.nodes))
            self.slices = self.read_slices()
        self.begin()
        for step in self.story.steps:
            self.note('step ' + json.dumps(step.action)[:120])
            self.act(step.action)
        time.sleep(self.quiet_at_end)  # a needless eviction would show meanwhile

    def read_slices(self):
        return [each for each in self.api.list('resource.k8s.io/v1', 'ResourceSlice') if each['spec']['nodeName'] in self.story.nodes]

    def act(self, action):
        match action:
            case {'faults': faults, 'node': node}:
                draft = self.schedulers.folder / node / 'draft.json'
                draft.write_text(json.dumps(faults))
                draft.chmod(0o644)
                draft.replace(draft.with_name('faults.json'))
            case {'restart': scheduler}:
                self.schedulers.kill_and_start(scheduler)
            case {'pause': seconds}:
                time.sleep(seconds)
            case {'delete': pod}:
                self.api.call('DELETE', self.pod_path(pod) + '?gracePeriodSeconds=0')
            case {'outcome': parts}:
                self.wait_until(describe_parts(parts), lambda _: self.has_reached(parts))
            case {'logged': words, 'node': node}:
                self.wait_until(f'"{words}" from the driver', lambda _: self.driver_lines(node, words))
            case {'event': selector}:
                self.wait_until(f'an event with {selector}', lambda _: self.events(selector))
            case _:
                super().act(action)

    def has_reached(self, parts):
        found = self.pods.placements(self.story.letters())
        for part in self.story.expected.keys() & {'victims', 'refused'}:  # these only grow
            if lacks(self.story.expected[part], found[part]):
                raise RuntimeError(f'expected {describe_parts(self.story.expected)}')
        return not any(lacks(found[part], pods) for part, pods in parts.items())

    def driver_lines(self, node, words):
        lines = (self.schedulers.folder / f'{node}.log').read_text(errors='replace').splitlines()
        return [line for line in lines if f'] driver: {words}' in line]

    def events(self, selector):
        query = urllib.parse.urlencode({'fieldSelector': f'{selector},reportingComponent={self.story.scheduler}'})
        return self.api.list('v1', 'Event', query='?' + query)

    def summary(self):
        return describe_parts(self.stated_parts(self.pods)) + ' (also simulated)' * self.story.can_be_simulated()

    def faults(self):
        story = self.story
        if self.error or self.stated_parts(self.pods) != story.expected:
            yield self.error or f'expected {describe_parts(story.expected)}'
        double_uses = [line for node in story.nodes for line in self.driver_lines(node, 'two claims have')]
        if bool(double_uses) != story.expects_double_use:
            yield from double_uses or ['the driver did not notice that two claims had its device']
        if story.can_be_simulated():
            yield from self.faults_of_simulation()

    def faults_of_simulation(self):
        pods = self.simulate('manifests', [DEVICE_CLASS, *self.nodes, *self.slices], list(self.story.simulated_steps()))
        if self.stated_parts(pods) != self.story.expected:
            yield f'simulated: {describe_parts(self.stated_parts(pods))}'
        yield from (f'only on the cluster: {status}' for status in statuses.missing(self.pods, pods))
        yield from (f'only in the simulation: {status}' for status in statuses.missing(pods, self.pods))
