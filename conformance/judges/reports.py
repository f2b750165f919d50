"""Finds the first difference between the reports that a judge has kept of two builds."""
import json
from itertools import zip_longest
from pathlib import Path
from typing import NamedTuple

CONTEXT = 3  # equal events before a difference
WIDTH = 400
NOTHING = '(nothing)'


class Kept(NamedTuple):
    """The folder of a judge's --keep, and the command that has played."""
    folder: Path
    command: Path

    def runs(self):
        """The folder of each run, relative to this one, in the order of playing."""
        files = sorted(self.folder.rglob('report.json'), key=lambda file: (file.stat().st_mtime_ns, file))
        return [file.parent.relative_to(self.folder) for file in files]

    def report(self, run, ignored):
        """Warnings name the run's inputs and the build's examples, so those paths are replaced. A run without a report gives None."""
        file = self.folder / run / 'report.json'
        text = file.read_text() if file.exists() else ''
        text = text.replace(str(self.folder), 'RUN')
        for home in (self.command.parent, self.command.parent.parent):
            text = text.replace(f'{home}/examples/', 'examples/')
        return without(json.loads(text), ignored) if text else None


def without(value, ignored):
    """Leaves out the keys with these names, and the events of these kinds."""
    match value:
        case dict() if ignored:
            return {key: without(inner, ignored) for key, inner in value.items() if key not in ignored}
        case list() if ignored:
            return [without(inner, ignored) for inner in value if not (isinstance(inner, dict) and inner.get('what') in ignored)]
    return value


def shown(value):
    text = value if value is NOTHING else json.dumps(value)
    return text if len(text) <= WIDTH else text[:WIDTH] + '...'


def first_difference(before, after, path=''):
    """Returns the lines that show it, or no lines. The timeline comes first, since the rest of a report follows from it."""
    if before == after:
        return []
    if isinstance(before, dict) and isinstance(after, dict):
        keys = sorted(before | after, key=lambda key: key != 'timeline')
        key = next(key for key in keys if before.get(key, NOTHING) != after.get(key, NOTHING))
        return first_difference(before.get(key, NOTHING), after.get(key, NOTHING), f'{path}.{key}')
    if isinstance(before, list) and isinstance(after, list):
        at, (old, new) = next((at, pair) for at, pair in enumerate(zip_longest(before, after, fillvalue=NOTHING)) if pair[0] != pair[1])
        if path != '.timeline':
            return first_difference(old, new, f'{path}[{at}]')
        equal = [f'  {shown(event)}' for event in before[max(0, at - CONTEXT):at]]
        return [f'{path}[{at}]', *equal, f'- {shown(old)}', f'+ {shown(new)}']
    return [path or 'the report', f'- {shown(before)}', f'+ {shown(after)}']


def differences(before, after, ignored=()):
    """Returns the lines of each run's first difference, by the run's folder. They are empty if its reports are equal."""
    found = {}
    for run in dict.fromkeys(before.runs() + after.runs()):
        old, new = before.report(run, ignored), after.report(run, ignored)
        found[run] = first_difference(old, new) if old or new else ['neither build has written a report']
    return found
