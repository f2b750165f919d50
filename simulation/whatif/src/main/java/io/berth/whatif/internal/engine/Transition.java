package io.berth.whatif.internal.engine;

import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.whatif.internal.input.UnderWay;
import io.berth.whatif.internal.input.WorkloadsUnderWay.LateJob;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.Drain;
import io.berth.whatif.internal.workload.Fields;
import io.berth.whatif.internal.workload.NodeOperations;
import io.berth.whatif.internal.workload.PodStates;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Plays in a simulation the part of what is {@link UnderWay} that no simulated controller does: that of kubelets and autoscalers. */
public final class Transition {

  /** The time within which {@link #beginAtRandom} ends the changes. It exceeds the usual grace periods, so that any order can occur. */
  private static final Duration SPAN = Duration.ofMinutes(2);

  private final UnderWay underWay;
  private final Simulation simulation;
  private final ControlPlane plane;
  private List<LateJob> delayedJobs = List.of();
  private Instant lastEvent = Instant.MIN;

  public Transition(UnderWay underWay, Simulation simulation) {
    this.underWay = underWay;
    this.simulation = simulation;
    plane = simulation.controlPlane();
  }

  /**
   * Lets pods end and start, lets nodes start, removes the leaving nodes, and settles.
   *
   * @param spared the nodes that the question itself takes away, so that their pods count for its answer
   */
  public void finish(Set<String> spared) {
    if (lastEvent.isAfter(plane.now())) {
      simulation.world().goTo(lastEvent);
    }
    plane.finishTerminations();
    underWay.startingPods().forEach(this::finishStart);
    delayedJobs.forEach(this::endBackoff);
    start(underWay.startingNodes());
    List<String> leaving = except(spared, underWay.leavingNodes());
    leaving.forEach(this::beginRemoval);
    simulation.settle();
    if (!leaving.isEmpty()) {
      leaving.forEach(plane.nodes()::finishRemoval);
      simulation.settle();
    }
  }

  private void beginRemoval(String node) {
    plane.nodes().drainExcept(node, underWay.sparedPods().stream().filter(pod -> PodStates.node(pod).equals(node)).toList());
  }

  /** Makes the backoff of Jobs one of the changes. Call it before the scheduler starts, or their missing pods get nodes at once. */
  public void delayJobs() {
    delayedJobs = underWay.workloads().lateJobs();
    delayedJobs.forEach(late -> setParallelism(late.job(), late.activePods()));
    plane.runDue();
  }

  private void endBackoff(LateJob late) {
    setParallelism(late.job(), Fields.number(late.job(), "spec.parallelism", 1));
  }

  private void setParallelism(Job job, int pods) {
    Optional.ofNullable(plane.cluster().get(job))
        .ifPresent(stored -> plane.cluster().update(Fields.with(stored, "spec.parallelism", pods)));
  }

  /**
   * Gives each change a random moment in the next minutes. The caller may act meanwhile, and then calls {@link #finish}. First the pending
   * pods are retried in a random order, since a dump does not show which of them is the first to be offered the room that becomes free.
   */
  public void beginAtRandom(Set<String> spared, RandomGenerator random) {
    Duration retries = Duration.ofSeconds(1);
    simulation.pending().forEach(pod -> within(retries, random, () -> simulation.world().retry(pod)));
    simulation.world().goTo(plane.now().plus(retries));

    for (Pod pod : underWay.terminatingPods()) {
      long grace = Objects.requireNonNullElse(pod.getMetadata().getDeletionGracePeriodSeconds(), 0L);
      Duration longest = Duration.ofSeconds(Math.min(Math.max(grace, 0), SPAN.toSeconds()));
      Optional.ofNullable(plane.cluster().get(pod)).filter(Pod::isMarkedForDeletion)
          .ifPresent(stored -> within(longest, random, () -> plane.kubelets().endEarly(stored)));
    }
    underWay.startingPods().forEach(pod -> within(SPAN, random, () -> finishStart(pod)));
    delayedJobs.forEach(late -> within(SPAN, random, () -> endBackoff(late)));
    except(spared, underWay.leavingNodes()).forEach(node -> within(SPAN.dividedBy(2), random, () -> beginRemoval(node)));
    except(spared, underWay.startingNodes()).forEach(node -> within(SPAN, random, () -> beginStart(node)));
  }

  private void within(Duration longest, RandomGenerator random, Runnable event) {
    Duration delay = Duration.ofMillis(1 + random.nextLong(longest.toMillis() + 1));
    simulation.world().time().schedule(delay, event);
    lastEvent = Collections.max(List.of(lastEvent, plane.now().plus(delay)));
  }

  private static List<String> except(Set<String> spared, Set<String> nodes) {
    return nodes.stream().filter(node -> !spared.contains(node)).toList();
  }

  private void finishStart(Pod pod) {
    Optional.ofNullable(plane.cluster().get(pod)).ifPresent(plane.kubelets()::finishStart);
  }

  /** Makes the nodes ready. */
  public void start(Set<String> nodes) {
    nodes.forEach(this::beginStart);
    plane.runDue();
  }

  /** The node is cordoned for an instant, so that its DaemonSet pods get room first. */
  private void beginStart(String name) {
    if (!NodeOperations.isCordoned(plane.cluster().node(name))) {
      plane.nodes().cordon(name, true);
      simulation.world().time().whenIdle(() -> plane.nodes().cordon(name, false));
    }
    plane.cluster().update(NodeStates.started(Objects.requireNonNull(plane.cluster().node(name))));
  }

  /** Reports the removals that a budget has blocked. An autoscaler may give such a removal up, or wait for ever. */
  public void warnOfBlockedDrains(Problems problems) {
    for (Drain drain : plane.nodes().drains()) {
      if (drain.obstacles().stream().anyMatch(obstacle -> obstacle.startsWith("budget"))) {
        problems.guess("blocked removal", new Problem(null, "Node " + drain.node(), "",
            "is being removed, but " + String.join(", and ", drain.obstacles()),
            "its pods are assumed to need room elsewhere all the same"));
      }
    }
  }
}
