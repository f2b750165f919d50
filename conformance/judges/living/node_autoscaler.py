"""An autoscaler that answers unschedulable pods with nodes.

A script cannot react to a run. But a run is deterministic, so the world is played up to the autoscaler's next decision, gets the steps for
the new nodes, and is played again.
"""
import math
import random

from node_judge import Run

SCAN = 30  # seconds between two decisions
LOOK_AHEAD = 600


def scale(world, seed, play):
    """Adds the autoscaler's nodes to the world. play(until) returns the report of a run up to that time."""
    r, ordered = random.Random(f'autoscaler {seed}'), []
    run, known_until = Run(world, {'timeline': []}), 0
    for at in range(SCAN, world.until - 900, SCAN):
        for pool, largest in world.largest_pools.items():
            nodes = [node for name, node in run.nodes(at).items() if world.pools[name] == pool and node['exists']]
            is_growing = any(node.get('coming') for node in nodes) or any(own == pool and at < ready for own, ready in ordered)
            if len(nodes) >= largest or is_growing:
                continue
            if at > known_until:
                known_until = min(at + LOOK_AHEAD, world.until)
                run = Run(world, play(known_until))
            rack = r.choice(['r1', 'r2'])
            for _ in range(min(largest - len(nodes), math.ceil(asked_gpus(run, pool, at) / 8))):
                registers, offers = at + r.randint(60, 120), r.randint(120, 300)
                world.join(registers, f'n{100 + len(ordered)}', rack=rack, offers=offers, pool=pool)
                ordered.append((pool, registers + offers))
                known_until = min(known_until, registers - 1)
            run = Run(world, run.report)


def asked_gpus(run, pool, at):
    """An autoscaler sees the pods that have found no node, unless they are nominated or the scheduler reports them as held."""
    def asks(pod):
        message = run.message(pod, at)
        return message and 'No node is requested' not in message and 'has won room' not in message

    return run.gpus(pod for pod in run.pods if pod.arrived <= at < min(pod.bound, pod.gone) and run.pool(pod.job) == pool and asks(pod))
