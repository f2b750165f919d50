package io.berth.scheduler.internal.planning;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.Plugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import io.berth.objects.internal.ObjectBounds;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.berth.scheduler.internal.cycle.SearchTrial;
import io.berth.scheduler.internal.runtime.PluginFailure;
import io.berth.scheduler.internal.runtime.PreFilterOutcome;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.services.internal.base.JointAllocator;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.ports.SizeByNode;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.services.internal.room.TrialBudget;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.room.UndecidedNodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A trial on a draft of the cache. Its steps reach plugins as ordinary snapshot deltas, so every index and every PreFilter sees them, and
 * a step costs what binding or deleting a pod costs.
 */
final class CacheTrial implements SearchTrial {
  private final PlanningService.Parts parts;
  private final SchedulerCache.Draft draft;
  private final List<TrialExtensions> extensions;
  /** That of any profile, since each follows all steps. */
  private final @Nullable JointAllocator devices;
  private final TrialRunners runners;
  private final Runnable onStep;
  /** The pods that the trial has touched, by UID; a removed pod has no node name. */
  private final Map<String, PodInfo> changed = new LinkedHashMap<>();
  private final List<Step> steps = new ArrayList<>();
  /** The calls of the extensions for the changes that no rollback takes back. */
  private final List<Consumer<TrialExtensions>> lasting = new ArrayList<>();
  private Runnable checkpoint = () -> {};
  private boolean over;

  /**
   * One change.
   *
   * @param before the pod's earlier entry in {@link #changed}
   * @param announce the call of the extensions; {@code null} if no node has changed
   * @param reserved the state with which Reserve has run, if it has
   */
  private record Step(PodInfo pod, @Nullable PodInfo before, @Nullable Consumer<TrialExtensions> announce, @Nullable CycleState reserved) {}

  CacheTrial(PlanningService.Parts parts, TrialRunners runners, Runnable onStep) {
    this.parts = parts;
    this.onStep = onStep;
    this.draft = parts.cache().draft();
    this.extensions = parts.profiles().values().stream().flatMap(profile -> profile.plugins().trialExtensions().stream()).toList();
    this.devices = extensions.stream().filter(JointAllocator.class::isInstance).map(JointAllocator.class::cast).findFirst().orElse(null);
    this.runners = runners;
    runners.ignore(changed.keySet());
  }

  void beforeEachStep(Runnable action) {
    checkpoint = action;
  }

  @Override
  public TrialBudget budget() {
    return parts.held().view().budget();
  }

  @Override
  public ShortcutCheck shortcutCheck() {
    return parts.held().shortcutCheck();
  }

  @Override
  public RejectionKinds kinds() {
    return parts.kinds();
  }

  static Status unknownNode(String name) {
    return Status.unresolvable("node " + name + " does not exist");
  }

  @Override
  public ClusterSnapshot snapshot() {
    checkOpen();
    return parts.snapshots().update();
  }

  @Override
  public void remove(PodInfo pod) {
    checkOpen();
    PodInfo placed = placed(pod);
    Consumer<TrialExtensions> announce = placed == null ? null : plugin -> plugin.removedInTrial(placed);
    if (placed != null && announce != null) {
      budget().spend(TrialBudget.TO_REMOVE);
      draft.remove(placed);
      tellPlugins(announce); // a plugin that fails goes on counting the pod, which is safe
    }
    record(pod.withNodeName(""), announce, null);
  }

  @Override
  public void release(PodInfo departed) {
    checkOpen();
    if (placed(departed) == null) {
      budget().spend(TrialBudget.TO_REMOVE);
      tellPluginsForGood(plugin -> {
        if (plugin instanceof VictimExtensions) { // only the plugins whose resources outlast their pods still know the pod
          plugin.removedInTrial(departed);
        }
      });
    } else {
      remove(departed);
    }
  }

  @Override
  public List<String> leftoverClaims(List<PodInfo> pods) {
    return devices == null ? List.of() : devices.leftovers().of(pods);
  }

  @Override
  public Optional<String> leftoverInTheWay(CycleState failedSearch, PodInfo pod) {
    return devices == null ? Optional.empty() : devices.leftovers().firstInTheWay(failedSearch, pod);
  }

  @Override
  public void giveUpClaims(List<String> claims) {
    tellPluginsForGood(plugin -> {
      if (plugin instanceof JointAllocator allocator) {
        allocator.leftovers().giveUpInTrial(claims);
      }
    });
  }

  private void tellPluginsForGood(Consumer<TrialExtensions> step) {
    lasting.add(step);
    tellPlugins(step);
  }

  /** Calls all plugins, and returns the first failure. */
  private Status tellPlugins(Consumer<TrialExtensions> step) {
    Status result = Status.SUCCESS;
    for (TrialExtensions plugin : extensions) {
      Status status = PluginExceptions.run(plugin.name(), PluginExceptions.TRIAL_STEP, () -> step.accept(plugin));
      result = result.isSuccess() ? status : result;
    }
    return result;
  }

  @Override
  public Status preEnqueue(PodInfo pod) {
    Status size = ObjectBounds.admit(pod);
    if (!size.isSuccess()) {
      return size;
    }
    for (PreEnqueuePlugin plugin : runnerOf(pod).plugins().preEnqueue()) {
      Status status;
      try {
        status = PluginFailure.answer(plugin.preEnqueue(pod));
      } catch (Exception e) {
        status = PluginFailure.of(plugin.name(), e);
      }
      if (status.isError()) {
        String message = "running PreEnqueue plugin \"" + plugin.name() + "\": " + status.message();
        return new Status(Code.ERROR, List.of(message), plugin.name(), status.cause());
      }
      if (!status.isSuccess()) {
        return noted(status.withPlugin(plugin.name()));
      }
    }
    return Status.SUCCESS;
  }

  @Override
  public Map<String, Status> fits(PodInfo pod, Collection<String> nodeNames) {
    boolean resize = pod.resizeDeferred() && placed(pod) != null;
    Function<String, Status> filter = prepare(new CycleState(), resize ? pod : pending(pod));
    budget().spend(nodeNames.size());
    Map<String, Status> statuses = new LinkedHashMap<>();
    nodeNames.forEach(name -> statuses.put(name, filter.apply(name)));
    statuses.replaceAll((name, alone) -> orJoining(alone, pod, name, state -> prepare(state, pending(pod)).apply(name)));
    return statuses;
  }

  @Override
  public Status place(PodInfo pod, String nodeName) {
    Status alone = place(new CycleState(), pod, nodeName, false);
    return orJoining(alone, pod, nodeName, state -> place(state, pod, nodeName, false));
  }

  private Status place(CycleState state, PodInfo pod, String nodeName, boolean reserves) {
    Status status = prepare(state, pending(pod)).apply(nodeName);
    return status.isSuccess() ? put(state, pod.withNodeName(nodeName), reserves, plugin -> true) : status;
  }

  /**
   * Searches for victims, turns and the empty cluster place a gang pod by pod, and must find the room that its cycle would find. As there,
   * a join that times out counts as failed. Only the empty cluster gets the time-out, because its "no" must be certain.
   */
  private Status orJoining(Status alone, PodInfo pod, String node, Function<CycleState, Status> attempt) {
    if (steps.isEmpty() || !alone.isRejected() || kinds().kindOf(alone) != RejectionKind.DEVICES || !canJoin(pod, node)) {
      return alone;
    }
    Status joined = attempt.apply(stateToJoin(node));
    return UndecidedNodes.isUndecided(joined) && !parts.held().view().assumes(Assumption.EMPTY_CLUSTER) ? alone : joined;
  }

  @Override
  public boolean canJoin(PodInfo pod, String node) {
    return devices != null && devices.canJoin(pod, node);
  }

  @Override
  public Status join(PodInfo pod, String node) {
    return place(stateToJoin(node), pod, node, true);
  }

  private CycleState stateToJoin(String node) {
    return Objects.requireNonNull(devices).stateToJoin(node);
  }

  @Override
  public Consumer<CycleState> keepDevices() {
    return Objects.requireNonNull(devices).keepDevices();
  }

  @Override
  public Status reserve(CycleState state, PodInfo placed) {
    return put(state, placed, true, plugin -> true);
  }

  @Override
  public Status placeForCustomPlugins(CycleState state, PodInfo placed) {
    return put(state, placed, false, BuiltInPlugin::isCustom);
  }

  /** Adds the pod to its node, and takes it back if a plugin fails or Reserve refuses. */
  private Status put(CycleState state, PodInfo pod, boolean reserves, Predicate<Plugin> told) {
    PodInfo placed = state.find(SizeByNode.KEY) == null ? pod : SizeByNode.placed(state, pod, pod.nodeName());
    int mark = mark();
    Consumer<TrialExtensions> announce = plugin -> {
      if (told.test(plugin)) {
        plugin.placedInTrial(state, placed);
      }
    };
    draft.add(placed);
    record(placed, announce, reserves ? state : null);
    Status status = tellPlugins(announce);
    if (status.isSuccess() && reserves) {
      status = runnerOf(placed).reserveInSearch(state, placed);
    }
    if (!status.isSuccess()) {
      rollBackTo(mark);
    }
    return status;
  }

  @Override
  public ProfileRunner runnerOf(PodInfo pod) {
    return runners.of(parts.profileOf(pod));
  }

  @Override
  public Status readiness(ProfileRunner runner) {
    return parts.readiness(runner);
  }

  @Override
  public int mark() {
    return steps.size();
  }

  /** Plugins can only discard a whole trial, so the steps before the mark are replayed for them. */
  @Override
  public void rollBackTo(int mark) {
    if (mark == steps.size()) {
      return;
    }
    while (steps.size() > mark) {
      Step step = steps.remove(steps.size() - 1);
      unreserve(step);
      if (step.announce != null) {
        draft.undoLast();
      }
      if (step.before == null) {
        changed.remove(step.pod.uid());
        parts.usage().refresh(step.pod);
      } else {
        changed.put(step.pod.uid(), step.before);
        parts.usage().put(step.before);
      }
    }
    budget().spend((long) steps.size() + lasting.size());
    discardInPlugins();
    lasting.forEach(this::tellPlugins);
    steps.stream().map(Step::announce).filter(Objects::nonNull).forEach(this::tellPlugins);
  }

  private void unreserve(Step step) {
    if (step.reserved != null) {
      runnerOf(step.pod).unreserveInSearch(step.reserved, step.pod);
    }
  }

  private PodInfo pending(PodInfo pod) {
    checkOpen();
    if (placed(pod) != null) {
      throw new IllegalArgumentException("pod " + pod.key() + " is on a node in this trial; remove it first");
    }
    return pod.withNodeName("");
  }

  /** Runs PreFilter, and returns the function that filters a node by its name. */
  private Function<String, Status> prepare(CycleState state, PodInfo pod) {
    budget().spend(TrialBudget.TO_PLACE);
    Snapshot snapshot = snapshot();
    ProfileRunner runner = runnerOf(pod);
    Status readiness = parts.readiness(runner);
    if (!readiness.isSuccess()) {
      return name -> readiness;
    }
    PreFilterOutcome preFilter = runner.runPreFilterPlugins(state, pod, snapshot);
    Set<String> only = preFilter.nodes();
    return name -> {
      NodeInfo node = snapshot.node(name);
      if (node == null) {
        return unknownNode(name);
      }
      if (only != null && !only.contains(name)) {
        return noted(preFilter.excluded().withPlugin(preFilter.narrowedBy().get(0)));
      }
      return noted(preFilter.status().isSuccess() ? runner.runFilterPluginsWithNominatedPods(state, pod, node) : preFilter.status());
    };
  }

  private Status noted(Status status) {
    if (status.isRejected()) {
      kinds().noteRefusal(status.plugin());
    }
    return status;
  }

  private @Nullable PodInfo placed(PodInfo pod) {
    PodInfo inTrial = changed.get(pod.uid());
    if (inTrial == null) {
      return parts.cache().pod(pod.uid());
    }
    return inTrial.nodeName().isEmpty() ? null : inTrial;
  }

  private void record(PodInfo pod, @Nullable Consumer<TrialExtensions> announce, @Nullable CycleState reserved) {
    steps.add(new Step(pod, changed.put(pod.uid(), pod), announce, reserved));
    parts.usage().put(pod);
  }

  private void checkOpen() {
    if (over) {
      throw new IllegalStateException("the trial is over; use it only inside the function that Planning.trial calls");
    }
    onStep.run();
    checkpoint.run();
  }

  void rollBack() {
    over = true;
    for (int i = steps.size() - 1; i >= 0; i--) {
      unreserve(steps.get(i));
    }
    runners.ignore(Set.of());
    draft.rollBack();
    changed.values().forEach(parts.usage()::refresh);
    discardInPlugins();
  }

  private void discardInPlugins() {
    parts.snapshots().update();
    for (TrialExtensions plugin : extensions) {
      PluginExceptions.run(plugin.name(), "trialEnded", plugin::trialEnded);
    }
  }
}
