"""The steps of a story whose nodes Karpenter buys, and its measures."""
import copy
import time

import live.play
from live.play import POOL, QUEUE
from machines import CLAIMS, GPU

NODE_CLASS = {"group": "karpenter.kwok.sh", "kind": "KWOKNodeClass", "name": "fake"}
PLANS = "berth-with-plans"
SPARED = {"karpenter.sh/do-not-disrupt": "true"}


class Play(live.play.Play):
    has_simulation = False  # no script can react as Karpenter does

    def __init__(self, name, bench, pool):
        super().__init__(name, bench, claims=False)
        self.pool = {}
        self.set_pool(**pool)

    # Objects

    def set_pool(self, **changes):
        """Applies the recipe's NodePool for this story alone. A changed image makes the nodes drift."""
        self.pool.update(changes)
        item = self.bench.example("karpenter/nodepool")
        spec = item["spec"]
        item["metadata"]["name"], spec["template"]["spec"]["nodeClassRef"] = self.name, NODE_CLASS
        spec["template"]["metadata"]["labels"].update({POOL: self.name, "image": self.pool.get("image", "v1")})
        spec["disruption"].update(self.pool.get("disruption", {}))
        if "nodes" in self.pool:
            spec["limits"][GPU] = 8 * self.pool["nodes"]
        spec["template"]["spec"]["requirements"][0]["values"] += self.pool.get("further_zones", [])
        self.plane.apply(item)

    def template(self, app, gpus=8, is_spared=False, **pod):
        template = super().template(app, gpus, nodeSelector={POOL: self.name}, **pod)
        template["metadata"]["annotations"].update(SPARED if is_spared else {})
        return template

    def job(self, name, queue, size=1, **pod):
        super().job(name, queue, size, app=name, **{"is_spared": size > 1, **pod})

    def gang_of_recipe(self, queue, size):
        item = self.bench.example("karpenter/gang")
        template = item["spec"]["template"]
        item["metadata"]["namespace"], item["metadata"]["labels"][QUEUE] = self.name, f"{self.name}-{queue}"
        item["metadata"]["annotations"]["kai.scheduler/batch-min-member"] = str(size)
        item["spec"].update(completions=size, parallelism=size)
        template["metadata"]["labels"], template["spec"]["nodeSelector"][POOL] = {"app": "train"}, self.name
        self.apply(item)

    def service(self, name, queue, replicas, surge=0, kind="Deployment", priority="inference", **pod):
        strategy = {"strategy": {"rollingUpdate": {"maxSurge": surge, "maxUnavailable": 1 - surge}}} if kind == "Deployment" else {}
        self.apply(self.object("apps/v1", kind, name, {"replicas": replicas, "selector": {"matchLabels": {"app": name}}, **strategy,
                                                       "template": self.template(name, priority=priority, **pod)}, queue))

    # Steps

    def slow_down(self, *seconds):
        """Sets how long after getting ready the next nodes offer their GPUs. The last number stays."""
        self.bench.machines.delays[self.name] = list(seconds)

    def roll_out(self, kind, name):
        item = copy.deepcopy(self.latest[kind, name])
        item["spec"]["template"]["spec"]["containers"][0]["image"] += "-next"
        self.apply(item)

    def expire(self, machine):
        self.step(expire=machine.node)
        self.plane.call("DELETE", f"{CLAIMS}/{machine.claim}")

    def interrupt(self, machine, notice):
        """Karpenter deletes the NodeClaim on a spot notice. The machine's pods end when the notice is over."""
        self.expire(machine)
        time.sleep(notice)
        for uid, life in list(self.kubelets.lives[self.name].items()):
            if life.node == machine.node and life.runs:
                self.kubelets.end(uid, 137)
        time.sleep(5)

    def runs(self, app, count=1, seconds=300):
        """Waits for so many ready pods, and returns when the last was bound."""
        self.until(lambda: len(self.ready(app)) >= count, f"{count} running pods of {app}", seconds)
        return max(each.bound for each in self.ready(app))

    def expect(self, holds, fault):
        if not holds:
            self.faults.append(fault)

    def expect_nodes(self, count):
        self.expect(len(self.machines()) == count, f"{len(self.machines())} nodes were bought instead of {count}")

    def expect_evictions(self, most=0):
        evicted = [each.name for each in self.pods() if each.evicted]
        self.expect(len(evicted) <= most, f"evicted: {evicted}")

    def expect_all_used(self):
        unused = [each for each in self.machines() if not any(pod.node == each.node for pod in self.pods())]
        self.expect(not unused, f"{len(unused)} nodes were bought in vain")

    # Measures

    def running(self, app=None):
        return [each for each in self.pods(app) if each.runs]

    def machines(self):
        return list(self.bench.machines.pools[self.name].values())

    def present(self):
        return [each for each in self.machines() if not each.gone]

    def nominated(self):
        return [each for each in self.plane.list("v1", "Pod", self.name) if each["status"].get("nominatedNodeName")]

    def observations(self):
        return [(getattr(machine, what) - self.began, f"NODE {machine.node} in {machine.zone} {what}")
                for machine in self.machines() for what in ("bought", "registered", "offers", "gone") if getattr(machine, what)]

    def close(self):
        super().close()
        self.plane.call("DELETE", "/apis/karpenter.sh/v1/nodepools/" + self.name)  # or its empty nodes would keep Karpenter busy
