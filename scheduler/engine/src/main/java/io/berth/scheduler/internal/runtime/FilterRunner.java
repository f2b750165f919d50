package io.berth.scheduler.internal.runtime;

import io.berth.framework.CycleState;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.FilterPlugin;
import io.berth.framework.PodNominator;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.RoomHold;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.services.internal.room.SpreadWinners;
import io.berth.services.internal.room.TrialView.Assumption;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs Filter on one node, with and without the pods that are nominated to it.
 *
 * <p>Source: pkg/scheduler/framework/runtime/framework.go (RunFilterPlugins, RunFilterPluginsWithNominatedPods), v1.38.0-rc.0.
 */
final class FilterRunner {
  private static final String POINT = ExtensionPoint.FILTER.toString();

  private final String[] names;
  private final Active<FilterPlugin> active;
  private final PreFilterExtensionsRunner extensions;
  private final PodNominator nominator;
  private final RoomFilter room;
  private final JobHoldFilter jobHolds;
  private final Meter meter;
  private final ShortcutCheck check;
  private final long[] evaluations;

  FilterRunner(List<FilterPlugin> plugins, PreFilterExtensionsRunner extensions, PodNominator nominator, RoomFilter room, Meter meter) {
    this.room = room;
    this.names = ProfilePlugins.names(plugins);
    this.active = new Active<>(plugins.toArray(FilterPlugin[]::new), names);
    this.extensions = extensions;
    this.nominator = nominator;
    this.jobHolds = new JobHoldFilter(room, extensions, nominator);
    this.meter = meter;
    this.check = room.held().shortcutCheck();
    this.evaluations = new long[names.length];
  }

  boolean hasNominatedPods(NodeInfo node) {
    return !nominator.isEmpty() && !nominator.nominatedPodsForNode(node.name()).isEmpty();
  }

  @Nullable String nominatedNode(PodInfo pod) {
    return nominator.nominatedNode(pod.uid());
  }

  String firstNodeFor(PodInfo pod) {
    HeldRoom.TurnGiver holder = pod.nominatedNodeName().isEmpty() ? room.held().turnGiver().orElse(null) : null;
    return holder == null ? pod.nominatedNodeName() : holder.awaitedNode(pod);
  }

  boolean isAnyRoomHeld(PodInfo pod) {
    return room.isAnyHeld(pod);
  }

  /** Returns how often the plugin at a position has been called since the last report, or 0 beyond the last position. */
  long calls(Active.Selection<FilterPlugin> selection, int position) {
    return position < selection.plugins().length ? evaluations[selection.indexes()[position]] : 0;
  }

  /** Returns the result of a run that does not count as evaluations. */
  Status uncounted(Supplier<Status> run) {
    long[] before = evaluations.clone();
    Status status = run.get();
    System.arraycopy(before, 0, evaluations, 0, before.length);
    return status;
  }

  /** Returns the name of the first plugin whose answer differs between two runs, of which at least one is a rejection. */
  String firstToDiffer(Status a, Status b) {
    return Stream.of(names).filter(name -> name.equals(a.plugin()) || name.equals(b.plugin())).findFirst().orElse("(unknown)");
  }

  /** Returns whether a request may hold more of the node against the pod than its nomination does. */
  boolean isHeld(PodInfo pod, NodeInfo node) {
    return room.held().isExclusiveOn(node.name()) || !room.beyond(List.of(), pod, node).isEmpty();
  }

  /** The plugins that this state does not skip. */
  Active.Selection<FilterPlugin> select(CycleState state) {
    return active.without(state.skipFilterPlugins());
  }

  /** Runs the plugins up to the first that objects. */
  Status run(Active.Selection<FilterPlugin> selection, CycleState state, PodInfo pod, NodeInfo node) {
    return run(selection, state, pod, node, false);
  }

  private Status run(Active.Selection<FilterPlugin> selection, CycleState state, PodInfo pod, NodeInfo node, boolean measured) {
    for (int i = 0; i < selection.plugins().length; i++) {
      Status status = call(selection, i, state, pod, node, measured);
      if (!status.isSuccess()) {
        return status;
      }
    }
    return Status.SUCCESS;
  }

  /** Calls the plugin at a position of the selection. */
  Status call(Active.Selection<FilterPlugin> selection, int position, CycleState state, PodInfo pod, NodeInfo node, boolean measured) {
    int index = selection.indexes()[position];
    long start = measured ? meter.start() : 0;
    evaluations[index]++;
    Status status = guarded(selection.plugins()[position], state, pod, node);
    if (measured) {
      meter.plugin(names[index], POINT, status.code(), start);
    }
    if (check.isOn() && !status.isError()) {
      check.expectSame("Filter of " + names[index] + " for pod " + pod.key() + " on node " + node.name(), status,
          () -> guarded(selection.plugins()[position], state, pod, node));
    }
    return status.isSuccess() ? Status.SUCCESS : objection(names[index], status);
  }

  private static Status guarded(FilterPlugin plugin, CycleState state, PodInfo pod, NodeInfo node) {
    try {
      return PluginFailure.answer(plugin.filter(state, pod, node));
    } catch (Exception e) {
      return PluginFailure.of(plugin.name(), e);
    }
  }

  private static Status objection(String name, Status status) {
    return status.isRejected()
        ? status.withPlugin(name)
        : PluginFailure.wrap("running \"" + name + "\" filter plugin", status, name);
  }

  /**
   * Runs the plugins twice where pods of equal or higher priority are nominated to the node: with these pods, and if all pass, without
   * them, since some filters (affinity) may pass only with pods that may never come. The winners of reclaims and plans count
   * whatever their priority.
   */
  Status runWithNominatedPods(
      Active.Selection<FilterPlugin> selection, CycleState state, PodInfo pod, NodeInfo node, boolean measured) {
    if (!check.isOn()) {
      return runBothPasses(selection, state, pod, node, measured);
    }
    // A plugin may hand a result of the first pass to the second, so the check repeats them together.
    Status status = check.unchecked(() -> runBothPasses(selection, state, pod, node, measured));
    if (!status.isError()) {
      check.expectSame("Filter for pod " + pod.key() + " on node " + node.name(), status,
          () -> uncounted(() -> runBothPasses(selection, state, pod, node, false)));
    }
    return status;
  }

  private Status runBothPasses(
      Active.Selection<FilterPlugin> selection, CycleState state, PodInfo pod, NodeInfo node, boolean measured) {
    if (room.held().view().assumes(Assumption.EMPTY_CLUSTER)) { // no room is held in it, not even by nominations
      return run(selection, state, pod, node, measured);
    }
    // The nodes of a large reclaim are full until its victims are gone, and each victim's replacement visits all of them.
    Status alone = room.held().isExclusiveOn(node.name()) ? run(selection, state, pod, node) : Status.SUCCESS;
    if (!alone.isSuccess()) {
      return alone;
    }
    List<PodInfo> nominated = nominatedBeside(nominator, room, pod, node);
    List<RoomHold> holds = room.beyond(nominated, pod, node);
    Status status = runBeside(nominated, holds, selection, state, pod, node);
    if (status.isRejected() && !holds.isEmpty()) {
      Status unheld = runBeside(nominated, List.of(), selection, state, pod, node);
      unheld = unheld.isSuccess() ? run(selection, state, pod, node) : unheld;
      return unheld.isSuccess() ? room.roomRejection(holds, pod, status) : unheld;
    }
    return status.isSuccess() ? run(selection, state, pod, node, measured) : status;
  }

  /** Returns whether room is kept for a job against the pod. */
  boolean hasJobHoldsAgainst(PodInfo pod) {
    return room.precedence().hasJobsAgainst(pod);
  }

  /** Completes a node's result from {@link #runWithNominatedPods} or from a cache with the room of jobs and with held domains. */
  Status besideHeldRoom(Status now, Active.Selection<FilterPlugin> selection, CycleState state, PodInfo pod, NodeInfo node) {
    Status status = now.isSuccess() ? jobHolds.test(state, pod, node, (then, changed) -> run(selection, then, pod, changed)) : now;
    RoomHold domain = status.isSuccess() ? room.domainHold(state, pod, node) : null;
    return domain == null ? status : room.domainRejection(domain, pod);
  }

  /** Runs all of Filter on a node, without a cache. */
  Status runBesideHeldRoom(CycleState state, PodInfo pod, NodeInfo node, boolean measured) {
    Active.Selection<FilterPlugin> selection = select(state);
    return besideHeldRoom(runWithNominatedPods(selection, state, pod, node, measured), selection, state, pod, node);
  }

  /** Returns the other pods of equal or higher priority that are nominated to the node. */
  static List<PodInfo> nominatedBeside(PodNominator nominator, RoomFilter room, PodInfo pod, NodeInfo node) {
    List<PodInfo> nominated = nominator.isEmpty() ? List.of() : nominator.nominatedPodsForNode(node.name());
    return nominated.isEmpty()
        ? nominated
        : nominated.stream().filter(other -> other.priority() >= pod.priority() && !other.uid().equals(pod.uid()))
            .filter(other -> !room.passes(other, pod, node)).toList();
  }

  private Status runBeside(
      List<PodInfo> nominated,
      List<RoomHold> holds,
      Active.Selection<FilterPlugin> selection,
      CycleState state,
      PodInfo pod,
      NodeInfo node) {
    if (nominated.isEmpty() && holds.isEmpty() && room.laterNominees(pod, node).isEmpty()) {
      return Status.SUCCESS;
    }
    CycleState stateBeside = state.copy();
    NodeInfo.Edit edit = node.edit();
    List<PodInfo> winners = Stream.concat(nominated.stream(), holds.stream().map(RoomFilter::winnerOf)).toList();
    room.countDevicesOfLaterNominees(winners, stateBeside, pod, node);
    room.goneAtLastStart(winners, pod, node).forEach(edit::remove); // plugins still count their devices, which the pod must not get
    for (PodInfo other : winners) {
      edit.add(other);
      Status status = extensions.addPod(stateBeside, pod, other, edit.view());
      if (!status.isSuccess()) {
        return status;
      }
      SpreadWinners.uncountIfLater(room.held(), stateBeside, pod, other, edit.view());
    }
    return run(selection, stateBeside, pod, edit.view());
  }

  /** What the plugins' answers depend on beside the node; {@code null} if one of them does not say, or fails to. */
  @Nullable Object signature(CycleState state, PodInfo pod) {
    Active.Selection<FilterPlugin> selection = select(state);
    var signatures = new CycleSignatures(selection, state, pod);
    Object plugins = signatures.firstUnsigned() < selection.plugins().length ? null : leadingSignature(signatures, state, pod);
    List<Object> holds = jobHolds.signature(pod);
    return plugins == null || holds.isEmpty() ? plugins : List.of(plugins, holds);
  }

  /** Returns the same for the plugins before the first without a signature; {@code null} if others have a part in their answers. */
  @Nullable Object leadingSignature(CycleSignatures signatures, CycleState state, PodInfo pod) {
    return room.isActive(pod) || !extensions.belongTo(signatures::isLeading, state) ? null : signatures.ofLeading();
  }

  /** Tells the metrics how often each plugin was called since the last time. */
  void reportEvaluations() {
    for (int i = 0; i < names.length; i++) {
      meter.evaluations(names[i], ExtensionPoint.FILTER, evaluations[i]);
      evaluations[i] = 0;
    }
  }
}
