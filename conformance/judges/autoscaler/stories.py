"""The stories. Each has its own queues and pool of nodes with eight GPUs. A node offers them a minute after its purchase."""
import dataclasses
import time
from typing import Callable

from live.plane import wait
from play import PLANS

STORIES = {}
LATE = 20  # seconds that a loaded machine may need for a step
SLOW = 195  # the delay of a node that takes four minutes
HOLD_AFTER = 310  # until a job that waits has its turn
CONSOLIDATING = {"consolidationPolicy": "WhenEmptyOrUnderutilized", "consolidateAfter": "30s"}


@dataclasses.dataclass
class Story:
    steps: Callable
    pool: dict


def story(suffix="", arguments=None, **pool):
    """Adds a story with these changes of the recipe's NodePool."""
    def register(steps):
        STORIES[steps.__name__.replace("_", "-") + suffix] = Story(lambda s: steps(s, **(arguments or {})), pool)
        return steps
    return register


def restart_berth(s):
    time.sleep(LATE)
    s.bench.interrupt()


# Buying

@story()
def from_zero(s):
    s.queue("a", 8)
    s.job("job", "a")
    s.expect(s.runs("job") - s.machines()[0].offers < LATE, "the job started late")
    s.finish("job", 0)
    s.until(lambda: not s.present(), "the removal of the node", 600)
    s.expect_nodes(1)


@story(nodes=3)
@story("-berth-restarts", {"restarts": True}, nodes=3)
def gang_from_zero(s, restarts=False):
    """The nodes offer their GPUs a minute apart, while borrowers wait. The first is empty for two minutes."""
    s.queue("a", 24)
    s.queue("b", 0)
    s.slow_down(15, 75, 135)
    s.job("gang", "a", size=3)
    time.sleep(15)
    for number in range(3):
        s.job(f"small{number}", "b", gpus=1)
    if restarts:
        s.until(lambda: any(each.offers for each in s.machines()), "the first node", 200)
        restart_berth(s)
    s.expect(s.runs("gang", 3, 360) - max(each.offers for each in s.machines()) < LATE, "the gang started late")
    s.expect_nodes(3)
    s.expect_evictions()


@story(nodes=20)
def gang_among_arrivals(s):
    """Each 40 s, another job of the team asks for a node. The gang's nodes start 30 s apart."""
    s.queue("a", 160)
    s.slow_down(15, 45, 75, 15)
    s.job("gang", "a", size=3)
    for number in range(4):
        time.sleep(40)
        s.job(f"later{number}", "a")
    waited = s.runs("gang", 3) - s.machines()[0].bought
    for number in range(4):
        s.runs(f"later{number}")
    s.expect(waited < 150 + LATE, f"the gang started after {waited:.0f} s")
    s.expect_all_used()


@story()
@story("-berth-restarts", {"restarts": True})
def over_the_limit(s, restarts=False):
    s.queue("a", 8, 16)
    s.job("huge", "a", size=3)
    for number in range(6):
        s.job(f"job{number}", "a")
    if restarts:
        restart_berth(s)
    s.until(lambda: len(s.running()) == 2, "two jobs", 240)
    for started in range(3, 6):
        time.sleep(30)
        s.finish(s.running()[0].app, 0)
        s.until(lambda: sum(each.bound is not None for each in s.pods()) >= started, "the next job", LATE)
    s.expect_nodes(2)


@story()
def surge(s):
    s.queue("a", 24)
    s.service("llm", "a", 2, surge=1)
    s.runs("llm", 2)
    s.roll_out("Deployment", "llm")
    s.until(lambda: len(s.pods()) == 4 and len(s.running()) == 2, "the rollout", 300)
    s.until(lambda: len(s.present()) == 2, "the removal of the spare node", 600)
    s.expect_nodes(3)


@story(nodes=2)
def pool_too_small(s):
    """The queue's limit is that of the pool, as the recipe advises."""
    s.queue("a", 16, 16)
    s.job("gang", "a", size=3)
    time.sleep(420)
    s.expect_nodes(0)


@story()
def zone_gang(s):
    s.queue("a", 48)
    s.gang_of_recipe("a", 5)
    s.runs("train", 5)
    s.expect_nodes(5)


@story()
def zone_gang_loses_node(s):
    """Another zone has become cheaper since the gang started."""
    s.queue("a", 16)
    s.gang_of_recipe("a", 2)
    s.runs("train", 2)
    s.set_pool(further_zones=["zone-cheap"])
    time.sleep(10)
    s.interrupt(s.machines()[0], 20)
    s.runs("train", 2, 540)
    s.expect(len({each.zone for each in s.machines()}) == 1, "a node was bought in another zone")
    s.expect_evictions()


# Buying or evicting

@story()
def buys_instead_of_evicting(s):
    """The borrower would lose more than one GPU-hour."""
    s.queue("a", 8)
    s.queue("b", 0)
    s.job("borrower", "b")
    s.runs("borrower")
    time.sleep(480)
    s.job("owner", "a")
    s.runs("owner")
    s.expect_evictions()
    s.expect_nodes(2)


@story(nodes=1)
def evicts_if_pool_is_full(s):
    s.queue("a", 8)
    s.queue("b", 0)
    s.job("borrower", "b")
    s.runs("borrower")
    time.sleep(480)
    s.job("owner", "a")
    waited = s.runs("owner") - s.pods("owner")[0].created
    s.expect(175 < waited < 186 + LATE, f"the owner started after {waited:.0f} s")


@story(nodes=4)
@story("-pool-can-grow")
def cleared_node(s):
    """A victim needs 60 s for its checkpoint, so its node has only a terminating pod."""
    s.queue("a", 8)
    s.queue("b", 0)
    for number in range(4):
        s.job(f"borrower{number}", "b", grace=60)
    s.until(lambda: len(s.running()) == 4, "the borrowers", 240)
    s.slow_down(SLOW)
    time.sleep(125)
    s.job("owner", "a")
    s.runs("owner", 1, 60 + LATE)
    s.expect_evictions(1)


@story(disruption={"consolidateAfter": "0s"})
@story("-no-replacement", {"is_cancelled": True}, disruption={"consolidateAfter": "0s"})
def cleared_node_is_deleted(s, is_cancelled=False):
    """With its default, Karpenter deletes the node of a reclaim. A nominated pod is hidden from it, so the nomination must end."""
    s.queue("a", 8)
    s.queue("b", 0)
    s.job("borrower", "b", grace=150)
    s.runs("borrower")
    time.sleep(122)
    s.job("owner", "a")
    s.until(lambda: s.pods("borrower")[0].evicted, "the reclaim", 60)
    if is_cancelled:
        s.plane.call("DELETE", f"/apis/batch/v1/namespaces/{s.name}/jobs/borrower", {"propagationPolicy": "Background"})
    s.until(lambda: s.machines()[0].gone, "the removal of the node", 200)
    s.expect(wait(lambda: all(each["status"]["nominatedNodeName"] != s.machines()[0].node for each in s.nominated()), LATE, 1),
             "the owner is still nominated to the deleted node")
    s.runs("owner")


# Reservations

def fill_limit(s, jobs):
    """The team's jobs fill its limit of two nodes, and its gang needs all of that."""
    s.queue("a", 16, 16)
    for number in range(jobs):
        s.job(f"job{number}", "a", gpus=16 // jobs)
    s.until(lambda: len(s.running()) == jobs, "the jobs", 240)
    s.job("gang", "a", size=2)


@story()
@story("-within-quota", {"quota": 8})
def kept_out(s, quota=0):
    """Another team's job fits the GPUs that come free while the gang waits for its limit."""
    s.queue("b", quota, 8)
    fill_limit(s, 4)
    time.sleep(HOLD_AFTER)
    s.finish("job0", 0)
    time.sleep(5)
    s.job("other", "b", gpus=2)
    s.runs("other", 1, LATE)


@story()
def gang_at_limit(s):
    """Karpenter removes the first node that comes free, before the second job ends."""
    fill_limit(s, 2)
    time.sleep(10)
    s.job("later0", "a")
    s.job("later1", "a")
    time.sleep(HOLD_AFTER)
    s.finish("job0", 0)
    s.until(lambda: len(s.present()) == 1, "the removal of the empty node", 600)
    s.finish("job1", 0)
    s.runs("gang", 2, 120)


@story()
def gang_larger_than_cluster(s):
    """The cluster has only the node that the team's small job needs."""
    s.queue("a", 16, 16)
    s.job("job0", "a", gpus=2)
    s.runs("job0")
    s.job("gang", "a", size=2)
    time.sleep(HOLD_AFTER)
    s.job("job1", "a", gpus=2)
    time.sleep(LATE)
    s.finish("job0", 0)
    s.runs("gang", 2, 120)
    s.expect_nodes(2)


@story()
def bought_for_another(s):
    """A node is bought for another team's job while the gang waits for its limit."""
    s.queue("b", 0, 8)
    fill_limit(s, 2)
    time.sleep(HOLD_AFTER)
    s.job("other", "b")
    s.runs("other", 1, 120)


# Nodes that leave

@story()
@story("-of-set", {"kind": "StatefulSet"})
def rollout(s, kind="Deployment"):
    """A replica needs two minutes to finish its requests, so its node seems empty for that long."""
    s.queue("a", 8)
    s.service("llm", "a", 1, grace=120, kind=kind)
    s.runs("llm")
    s.slow_down(SLOW)
    time.sleep(LATE)
    s.roll_out(kind, "llm")
    s.until(lambda: s.pods()[0].deleted, "the end of the old pod")
    s.runs("llm", 1, 120 + LATE)
    s.expect_nodes(1)


@story()
@story("-at-limit", {"limit": 16})
def drift_service(s, limit=-1):
    """Karpenter starts the new node first, and then drains the old one. At its limit, a replica waits for its predecessor to stop."""
    s.queue("a", 16, limit)
    s.service("llm", "a", 2, grace=120)
    s.apply(s.object("policy/v1", "PodDisruptionBudget", "llm", {"maxUnavailable": 1, "selector": {"matchLabels": {"app": "llm"}}}))
    s.runs("llm", 2)
    s.set_pool(image="v2")
    s.until(lambda: len(s.pods()) == 4 and len(s.running()) == 2, "two new replicas", 1200)
    deleted, bound = sorted(each.deleted for each in s.pods()[:2]), sorted(each.bound for each in s.pods()[2:])
    gap = max(start - end for end, start in zip(deleted, bound))
    s.expect(gap < (120 if limit > 0 else 0) + LATE, f"a replica was missing for {gap:.0f} s")
    s.expect_all_used()


@story(arguments={"grace": 5})
@story("-long-grace", {"grace": 100})
def drift_job(s, grace):
    """A team at its limit has a backlog. Karpenter starts a node for the running job, and then drains the old one."""
    s.queue("a", 8, 8)
    s.job("first", "a", grace=grace)
    s.runs("first")
    s.job("second", "a")
    s.set_pool(image="v2")
    s.until(lambda: s.pods("first")[0].deleted, "the drain", 900)
    s.until(s.running, "a running job", 400)
    s.expect(s.running("first"), "the drained job has lost its node to a younger one")
    s.expect_all_used()


@story(arguments={"limit": 16})
@story("-slow-node", {"limit": 16, "delay": 315})
@story("-beside-borrower", {"has_borrower": True})
def spot_gang(s, limit=-1, has_borrower=False, delay=15):
    """The slow node takes six minutes, which is longer than a gang may stay broken."""
    s.queue("a", 16, limit)
    s.queue("b", 0)
    s.job("gang", "a", size=2)
    s.runs("gang", 2)
    s.job("next", "b" if has_borrower else "a")
    if has_borrower:
        s.runs("next")
    time.sleep(125 if has_borrower else LATE)
    s.slow_down(delay)
    s.interrupt(s.machines()[0], 30)
    s.runs("gang", 2, 480)
    s.expect(len(s.pods("gang")) == 3, "the survivor was evicted")
    if has_borrower:
        s.runs("next")
    s.expect_all_used()


@story()
def expiry_under_gang(s):
    """Both nodes of a borrowing gang expire. They stay, because its pods may not be disrupted. Evicting it would help nobody."""
    s.queue("a", 0)
    s.queue("b", 8)
    s.job("gang", "a", size=2)
    s.runs("gang", 2)
    for machine in s.machines():
        s.expire(machine)
    time.sleep(130)
    s.job("owner", "b")
    s.runs("owner")
    s.expect_evictions()
    s.expect_nodes(3)


# Consolidation

def leave_underused(s, *workloads):
    """Starts each workload, which has two GPUs, on a node of its own."""
    for number, start in enumerate(workloads):
        s.job(f"filler{number}", "a", gpus=6, is_spared=True)
        start()
        s.until(lambda: sum(each.gpus for each in s.running()) == 8 * (number + 1), "a full node", 240)
    for number in range(len(workloads)):
        s.finish(f"filler{number}", 0)


@story(disruption=CONSOLIDATING)
def consolidation(s):
    """The cluster must come to rest, without touching the gang."""
    s.queue("a", 64)
    s.queue("b", 8)
    leave_underused(s, lambda: s.service("one", "b", 1, gpus=2), lambda: s.job("job", "a", gpus=2),
                    lambda: s.job("gang", "a", gpus=1, size=2), lambda: s.service("two", "b", 1, gpus=2))
    s.until(lambda: len(s.present()) == 1 and len(s.running()) == 5, "one node", 900)
    s.expect(len(s.pods("gang")) == 2, "the gang was evicted")
    s.expect_nodes(4)


@story(nodes=2, disruption={**CONSOLIDATING, "consolidateAfter": "1m"})
def consolidation_beside_plans(s):
    """A job needs a whole node of a full pool. Karpenter and a plan both want to move a replica, at about the same time."""
    s.scheduler = PLANS
    s.queue("a", 64)
    leave_underused(s, *(lambda name=name: s.service(name, "a", 1, gpus=2, priority="train") for name in ("one", "two")))
    s.job("large", "a")
    s.runs("large", 1, 600)
    time.sleep(180)
    s.expect(len(s.running()) == 3, f"{len(s.running())} of 3 pods run")
    s.expect(len(s.pods()) <= 6, f"{len(s.pods()) - 5} pods were restarted, and one is enough")
