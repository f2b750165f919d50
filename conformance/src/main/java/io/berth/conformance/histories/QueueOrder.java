package io.berth.conformance.histories;

import io.berth.framework.model.PodInfo;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.PendingPod;
import io.berth.scheduler.PendingPod.Place;
import io.berth.scheduler.Scheduler;
import io.berth.services.internal.SchedulerServices;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** It is the turn of the pod with the highest priority among those that are active; one in its backoff has a turn when none is. */
final class QueueOrder implements WorldObserver {
  private final Set<String> placed = new HashSet<>();
  private List<PendingPod> before = List.of();

  @Override
  public void placed(World world, PodInfo pod, String nodeName, KnownCluster known) {
    placed.add(pod.uid());
  }

  @Override
  public void schedulerStarted(World world, Scheduler scheduler) {
    before = List.of();
    // Plugins may activate pods just before the scheduler takes the next one. Their actions were added earlier, and so run first.
    SchedulerServices.of(scheduler.room()).engine.beforeEachCycle(() -> {
      if (scheduler.equals(world.scheduler())) {
        before = scheduler.queue().pods();
      }
    });
  }

  @Override
  public void afterEvent(World world) {
    Scheduler scheduler = world.scheduler();
    if (scheduler == null) {
      return;
    }
    List<PendingPod> now = PendingPods.after(world);
    Map<String, PendingPod> later = new HashMap<>();
    now.forEach(pod -> later.put(pod.pod().uid(), pod));
    // A member of a gang takes its siblings along, so only the first of the pods that were tried must have had its turn.
    before.stream().filter(pod -> pod.place() == Place.ACTIVE || pod.place() == Place.BACKOFF)
        .filter(pod -> placed.contains(pod.pod().uid()) || later.getOrDefault(pod.pod().uid(), pod).attempts() > pod.attempts())
        .max(Comparator.comparing((PendingPod pod) -> pod.place() == Place.ACTIVE).thenComparingInt(pod -> pod.pod().priority()))
        .ifPresent(pod -> check(world, pod));
    before = now;
    placed.clear();
  }

  private void check(World world, PendingPod pod) {
    for (PendingPod other : before) {
      boolean first =
          other.place() == Place.ACTIVE && (pod.place() == Place.BACKOFF || other.pod().priority() > pod.pod().priority());
      if (first) {
        world.violated("turn", "it is the turn of pod " + pod.key() + ", which is " + pod.place() + ", before that of pod " + other.key());
      }
    }
  }
}
