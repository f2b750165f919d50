"""A service of two replicas with two GPUs each, under Argo Rollouts."""
import time

from catalogue import story

APP = "web-rollout"
CANARY = {"canary": {"maxSurge": 0, "maxUnavailable": 1}}
BLUE_GREEN = {"blueGreen": {"activeService": "web", "scaleDownDelaySeconds": 5}}


def rollout(s, strategy, image="v1", replicas=2):
    if "blueGreen" in strategy and image == "v1":
        s.plane.apply(s.object("v1", "Service", "web", {"selector": {"app": APP}, "ports": [{"port": 80}]}))
    spec = {"replicas": replicas, "selector": {"matchLabels": {"app": APP}}, "strategy": strategy,
            "template": s.template(APP, 2, priority="inference", image=image)}
    s.submit("argoproj.io/v1alpha1", "Rollout", "web", "a", spec)


def serve_beside_waiting_borrower(s, nodes=1, gpus=2, size=1):
    s.cluster(nodes, a=4, b=0)
    rollout(s, CANARY)
    s.runs(APP, 2)
    s.plain_job("guest", "b", gpus, size)
    s.waits("guest")


def serve_blue(s):
    """Before the first revision is promoted, Argo would simply replace it."""
    rollout(s, BLUE_GREEN)
    s.runs(APP, 2)
    s.until(lambda: s.status("web").get("phase") == "Healthy", "the promotion")


def roll_out(s, strategy):
    old = s.running(APP)[0].revision
    rollout(s, strategy, "v2")
    s.until(lambda: [each.revision != old for each in s.ready(APP)] == [True] * 2, "the new revision alone", 90)


@story("argo-canary")
def replicas_keep_their_gpus(s):
    serve_beside_waiting_borrower(s)
    roll_out(s, CANARY)
    s.expect_no_guest()


@story("argo-crash")
def crashed_replica_returns(s):
    serve_beside_waiting_borrower(s)
    s.finish(APP, 1)
    s.recovers(APP, 2)


@story("argo-drain")
def drained_replicas_return(s):
    serve_beside_waiting_borrower(s, 2, 4, 2)
    s.drain_node_of(s.running(APP)[0])
    s.recovers(APP, 2)
    s.expect_no_guest()


@story("argo-scales")
def scale_up_reclaims_and_scale_down_lends(s):
    s.cluster(2, a=8, b=0)
    rollout(s, CANARY)
    s.runs(APP, 2)
    s.plain_job("guest", "b", 4)
    s.runs("guest", 1)
    rollout(s, CANARY, replicas=4)
    s.runs(APP, 4)
    rollout(s, CANARY, replicas=0)
    s.runs("guest", 1, 30)


@story("argo-blue-green", guess="blueGreen keeps all old pods")
def quota_for_both_revisions(s):
    s.cluster(2, a=8, b=0)
    serve_blue(s)
    s.plain_job("guest", "b", 4)
    s.runs("guest", 1)
    roll_out(s, BLUE_GREEN)
    s.runs("guest", 1)


@story("argo-blue-green-no-quota", guess="blueGreen keeps all old pods")
def no_advice_for_deployments(s):
    s.cluster(2, a=4)
    serve_blue(s)
    rollout(s, BLUE_GREEN, "v2")
    s.waits(APP)
    time.sleep(10)
    s.expect(not any("Deployment" in each or "maxSurge" in each for each in s.messages(APP)), f"wrong advice: {s.messages(APP)}")
