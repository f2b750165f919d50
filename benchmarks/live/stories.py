"""A story fills the cluster and yields once, so that the scheduler starts. Then it yields the name of each phase as that ends."""

import itertools
import random
import time
from collections.abc import Iterator

from cluster import GPUS_PER_NODE, TEAMS, Cluster, Job
from control_plane import wait_until

JOB_SIZES = (1, 1, 1, 1, 2, 2, 4, 8)


def fill(cluster: Cluster, teams: list[str], chance: random.Random) -> list[Job]:
    """Gives all GPUs to these teams in equal parts, in jobs that have run for ten minutes to a day."""
    jobs: list[Job] = []
    used = dict.fromkeys(teams, 0)
    for node in cluster.nodes:
        free = GPUS_PER_NODE
        while free:
            gpus = chance.choice([size for size in JOB_SIZES if size <= free])
            team = min(teams, key=used.__getitem__)
            jobs.append(Job(f"old-{len(jobs)}", team, gpus, node=node, age_seconds=chance.uniform(600, 86_400)))
            used[team] += gpus
            free -= gpus
    cluster.submit(jobs)
    return jobs


def burst(cluster: Cluster, chance: random.Random, _seconds: int) -> Iterator[str]:
    """Five teams have lent their whole quotas. They submit a job of one GPU for every second node, and each job must reclaim."""
    owners, borrowers = TEAMS[:5], TEAMS[5:]
    fill(cluster, borrowers, chance)
    yield ""
    jobs = [Job(f"new-{number}", team, 1) for number, team in zip(range(len(cluster.nodes) // 2), itertools.cycle(owners))]
    cluster.submit(jobs)
    wait_until(lambda: all(job.has_started for job in jobs), "the start of all jobs")
    cluster.wait_until_settled()
    yield "burst"


def backlog(cluster: Cluster, chance: random.Random, seconds: int) -> Iterator[str]:
    """Five different jobs for each node arrive at a full cluster, a tenth of them gangs. Then a job ends each second, and then none."""
    running = fill(cluster, TEAMS, chance)
    yield ""
    cluster.submit([Job(f"new-{number}", team, chance.choice(JOB_SIZES), size=2 if chance.random() < 0.1 else 1, extra_millicores=number)
                    for number, team in zip(range(5 * len(cluster.nodes)), itertools.cycle(TEAMS))])
    for job in chance.sample(running, min(seconds, len(running))):
        time.sleep(1)
        cluster.finish(job)
    cluster.wait_until_settled()
    yield "backlog"
    time.sleep(seconds)
    yield "settled"


STORIES = {"burst": burst, "backlog": backlog}
