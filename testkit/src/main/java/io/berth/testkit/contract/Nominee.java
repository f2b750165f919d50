package io.berth.testkit.contract;

import io.berth.framework.CycleState;
import io.berth.framework.NominatingInfo;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.PodNominator;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.contract.PluginContract.Bench;
import java.util.List;

/** A pending pod whose nomination changes. Each step changes the fakes, and calls the plugin, in the engine's order. */
final class Nominee {
  private final Bench<? extends NominationExtensions> bench;
  private final NominationExtensions plugin;
  private final PodNominator nominator;
  private final PodInfo pod;
  private final Attempt attempt;

  Nominee(Bench<? extends NominationExtensions> bench, PodInfo pod) {
    this.bench = bench;
    this.plugin = bench.plugin();
    this.nominator = bench.handle().nominator();
    this.pod = pod;
    this.attempt = new Attempt(bench, pod);
    Wakeups.addIfAbsent(bench.handle().objects(ResourceKind.PODS), pod.pod());
  }

  /** Returns whether the pod passes PreFilter, without which no cycle nominates it. */
  boolean reachesPostFilter() {
    return !(plugin instanceof PreFilterPlugin first
        && first.preFilter(new CycleState(), pod, bench.cache().snapshot()) instanceof PreFilterDecision.Reject);
  }

  /** Prepares a nomination without victims, which does not follow. */
  void onlyPrepare(String node) {
    plugin.prepareNomination(cycle(node), pod, node, List.of());
  }

  /** Nominates the pod after a preemption of the node's lower priorities. A nomination to another node is removed in between. */
  void nominate(String node) {
    nominate(node, bench.cache().node(node).pods().stream().filter(other -> other.priority() < pod.priority()).toList());
  }

  void nominate(String node, List<PodInfo> victims) {
    add(node, victims);
    bench.handle().time().run();
  }

  /** Lets the pod win a reclaim whose victims have gone, and runs a check while its room is held. */
  void whileWinningReclaim(String node, Runnable check) {
    add(node, List.of());
    RoomRequest request = RoomRequest.builder("NominationContract", EvictionCause.RECLAIM).place(pod, node).build();
    if (bench.handle().room().open(request, new RoomListener() {}) instanceof RoomService.Opening.Refused refused) {
      throw new AssertionError("the room of a reclaim was refused: " + refused.status());
    }
    check.run();
  }

  private void add(String node, List<PodInfo> victims) {
    CycleState state = cycle(node);
    Object data = plugin.prepareNomination(state, pod, node, victims);
    String earlier = nominator.nominatedNode(pod.uid());
    nominator.addNominatedPod(pod, NominatingInfo.override(node));
    if (earlier != null && !earlier.equals(node)) {
      plugin.removeNomination(pod, earlier, NominationLoss.REPLACED);
    }
    plugin.addNomination(pod, node, data);
  }

  private CycleState cycle(String node) {
    var state = new CycleState();
    Attempt.fits(bench, state, pod, node);
    return state;
  }

  /** Adds the nomination in the pod's status, for which nothing was prepared. */
  void restore() {
    nominator.addNominatedPod(pod, NominatingInfo.override(pod.nominatedNodeName()));
    plugin.addNomination(pod, pod.nominatedNodeName(), null);
  }

  void withdraw() {
    lose(NominationLoss.CLEARED);
    bench.handle().time().run();
  }

  /** Binds the pod to node n0: by a cycle if the plugin accepts that, and otherwise as another scheduler would. */
  void bind() {
    if (!Attempt.fits(bench, attempt.state, pod, Attempt.NODE)) {
      attempt.showBound();
      lose(NominationLoss.BOUND);
    } else if (attempt.reserve(() -> lose(NominationLoss.BOUND))) {
      attempt.bind();
    }
    bench.handle().time().run();
  }

  void delete() {
    attempt.delete(() -> lose(NominationLoss.DELETED));
  }

  private void lose(NominationLoss reason) {
    String node = nominator.nominatedNode(pod.uid());
    if (node != null) {
      nominator.deleteNominatedPodIfExists(pod);
      plugin.removeNomination(pod, node, reason);
    }
  }
}
