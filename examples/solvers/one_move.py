#!/usr/bin/env python3
"""A sample process solver: places each pending pod directly, or after moving one running pod.

    ./berth plan examples/manifests/fragmented --solver 'exec:python3 examples/solvers/one_move.py'

It models resources, allowed nodes, budgets and cuts. It ignores rules and devices: Berth validates the plan, and calls the solver
again with a cut for each placement that a Filter plugin rejects. The formats are in docs/schemas.
"""
import json
import sys
from collections import Counter


class Search:
    def __init__(self, problem):
        self.problem = problem
        self.cuts = {(cut["pod"], cut["node"]) for cut in problem["cuts"]}
        self.budgets = dict(problem["budgets"])
        self.free = {node["name"]: Counter(node["allocatable"]) for node in problem["nodes"]}
        running = [pod for pod in problem["pods"] if pod["node"]]
        for pod in running:
            self.free[pod["node"]].subtract(pod["holds"])
        self.movable = sorted((pod for pod in running if not pod["pin"]), key=lambda pod: pod["moveCost"])
        self.plan = {"placements": [], "moves": []}

    def allowed_nodes(self, pod):
        nodes = self.problem["nodeSets"][pod["nodeSet"]]
        return [node for node in nodes if node != pod["node"] and (pod["uid"], node) not in self.cuts]

    def fits(self, pod, node, freed):
        return all(amount <= self.free[node][name] + freed.get(name, 0) for name, amount in pod["requests"].items())

    def free_node(self, pod):
        return next((node for node in self.allowed_nodes(pod) if self.fits(pod, node, {})), None)

    def make_room(self, pod):
        """Moves the cheapest pod that is in the way, and returns the node that it left."""
        if len(self.plan["moves"]) >= self.problem["maxMoves"]:
            return None
        allowed = set(self.allowed_nodes(pod))
        for other in self.movable:
            may_move = other["priority"] <= pod["priority"] and self.budgets.get(other["budget"], 1) > 0
            if may_move and other["node"] in allowed and self.fits(pod, other["node"], other["holds"]):
                if destination := self.free_node(other):
                    self.move(other, destination)
                    return other["node"]
        return None

    def move(self, pod, destination):
        self.movable.remove(pod)
        self.free[pod["node"]].update(pod["holds"])
        self.free[destination].subtract(pod["requests"])
        if pod["budget"]:
            self.budgets[pod["budget"]] -= 1
        self.plan["moves"].append({"pod": pod["uid"], "from": pod["node"], "to": destination})

    def run(self):
        pending = [pod for pod in self.problem["pods"] if not pod["node"]]
        for pod in sorted(pending, key=lambda pod: -pod["priority"]):
            if node := self.free_node(pod) or self.make_room(pod):
                self.free[node].subtract(pod["requests"])
                self.plan["placements"].append({"pod": pod["uid"], "to": node})
        print(f"placed {len(self.plan['placements'])} of {len(pending)} pending pods", file=sys.stderr)
        return self.plan


def main():
    problem = json.load(sys.stdin.buffer)
    if problem["goal"] != "place-pending":
        sys.exit(f"the goal {problem['goal']} is not supported")
    print(json.dumps({"plan": Search(problem).run()}))


if __name__ == "__main__":
    main()
