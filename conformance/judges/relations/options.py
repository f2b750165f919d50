"""D. Each option earns its place: the outcomes of a working day, with each default of GpuCluster turned off in turn."""
import random
import statistics
from dataclasses import replace

import events
import manifests
from figures import FIGURES, figures_of
from world import RUSH, RUSH_END, Workload

UNTIL = RUSH_END + 600
# The values that turn a default off. These worlds have no pools or resizes, and nothing reads statuses or events.
OFF = (('QueueCapacity', 'preemptAtLimit', False), ('FairShare', 'reclaimPolicy', 'kai'), ('FairShare', 'defaultReclaimMinRuntime', '0s'),
       ('FairShare', 'defaultPreemptMinRuntime', '0s'), ('FairShare', 'serversOverrideProtection', False), ('Backfill', 'replicaHold', '0s'),
       ('Backfill', 'newNodeHold', '0s'), ('GpuPacking', 'keepServersTogether', False))


def with_preemptible_service(world):
    """One old job becomes a service of the same size, whose replicas can be victims."""
    job = next((w for w in world.workloads if w.name.startswith('old') and 2 <= w.pods * w.sizes[0] <= 6), None)
    return replace(world, workloads=tuple(Workload('embed', 'Deployment', w.queue, w.at, (1,), w.pods * w.sizes[0]) if w == job else w
                                          for w in world.workloads))


def working_day(r, world):
    """Each service is rolled out, and one node is replaced by one that takes 90 s to offer its GPUs."""
    steps = [step for service in world.services for step in events.rollout(r, world, r.randint(RUSH + 400, RUSH_END + 200), service, 'no-surge').steps]
    at, old = r.randint(RUSH + 200, RUSH_END), r.choice(list(world.nodes))
    bare, = manifests.node('spare', 0, world.dress)
    bare['metadata']['labels'] = {'nvidia.com/gpu.present': 'true'}
    offer = {manifests.GPU: str(world.nodes[old])}
    offers = (events.patch('spare', status={'allocatable': offer, 'capacity': offer}) if world.dress == 'plain'
              else {'create': manifests.resource_slice('spare', world.nodes[old])})
    return steps + [(at, {'create': bare}), (at + 20, {'drain': old}), (at + 90, offers)], world.nodes | {'spare': world.nodes[old]}


class Table:
    """Each row but the first has the differences from the shipped configuration in the same worlds."""

    def __init__(self):
        self.rows = {without: [] for without in [(), *((setting,) for setting in OFF)]}

    def add(self, seed, world, play):
        world = with_preemptible_service(world)
        steps, nodes = working_day(random.Random(f'D{seed}'), world)
        results = {without: figures_of(play(world, '-'.join(['without', *(name for _, name, _ in without)]), UNTIL, steps, without=without), nodes) for without in self.rows}
        for without, result in results.items():
            self.rows[without].append([a - b for a, b in zip(result, results[()])] if without else result)

    def __str__(self):
        def cell(values, sign):
            error = statistics.stdev(values) / len(values) ** .5 if len(values) > 1 else 0
            return f'{statistics.mean(values):{sign}.1f} ± {error:.1f}' if any(values) else '0'
        lines = [['mean per world', 'worlds that differ', *FIGURES], ['---'] * (2 + len(FIGURES))]
        for without, rows in self.rows.items():
            title = [f'{without[0][1]}: {without[0][2]}', str(sum(map(any, rows)))] if without else ['as shipped', '']
            lines.append(title + [cell(values, '+' if without else '') for values in zip(*rows)])
        return '\n'.join(f'| {" | ".join(line)} |' for line in lines)
