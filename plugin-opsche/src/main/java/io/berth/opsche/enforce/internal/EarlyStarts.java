package io.berth.opsche.enforce.internal;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.room.UnreleasedPods;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts the pods of an active plan as soon as there is room for them, instead of after all evictions. Each review has three steps:
 *
 * <ol>
 *   <li>It finds the nodes that have changed since the last review.
 *   <li>A trial finds where each stalled pod or gang fits now: on its planned node, or else on one of those nodes.
 *   <li>If the {@link RemainingSteps} allow that, the pod is woken, and may have only that node until its cycle has failed.
 * </ol>
 *
 * <p>For example, a plan moves {@code db} and {@code shop} from n1, and {@code cache} from n2 to make room for {@code shop}. The new
 * {@code shop} starts when {@code cache} is gone, although {@code db} takes ten minutes. If an empty node joins, the pod that waits for n1
 * starts there.
 */
final class EarlyStarts {
  /** Some changes do not show in a node, such as a new device or the end of a reservation. */
  private static final Duration ALL_NODES_INTERVAL = Duration.ofSeconds(10);
  /** Nodes that the other steps rule out mostly fail for one reason, such as a zone. */
  private static final int NODES_PER_POD = 3;

  private final Handle handle;
  private final UnreleasedPods ended;
  private final Slots slots;
  private final RemainingSteps remaining;
  private final boolean mayChangeNodes;
  /** The slots that have been tried on all nodes in this interval. */
  private final Set<Slot> reviewed = new HashSet<>();
  private Instant nextInterval = Instant.MIN;
  private Snapshot seen;
  private List<PodInfo> unreleased = List.of();

  /** Takes whether a pod may start on another node than the plan's. */
  EarlyStarts(Handle handle, UnreleasedPods ended, Slots slots, boolean mayChangeNodes) {
    this.handle = handle;
    this.ended = ended;
    this.slots = slots;
    this.remaining = new RemainingSteps(handle, ended, slots);
    this.mayChangeNodes = mayChangeNodes;
    this.seen = handle.snapshot();
  }

  void review() {
    revokeFailedStarts();
    List<List<Slot>> stalled = stalledJobs();
    if (stalled.isEmpty()) {
      return;
    }
    Instant now = handle.timers().now();
    if (!now.isBefore(nextInterval)) {
      reviewed.clear();
      nextInterval = now.plus(ALL_NODES_INTERVAL);
    }
    List<String> changed = changedNodes();
    List<List<Slot>> due = stalled.stream().filter(job -> !changed.isEmpty() || !reviewed.containsAll(job)).toList();
    if (!due.isEmpty()) {
      choicesOf(due, changed)
          .forEach(choices -> choices.stream().filter(remaining::allowEarlyStart).findFirst().ifPresent(this::start));
      due.forEach(reviewed::addAll);
    }
    seen = handle.planning().currentSnapshot(); // after the trials, which renew the nodes that they touch
    unreleased = ended.all();
  }

  /** Sends the pods whose cycle has failed back to the plan. Once no start is under way, all pods are nominated again. */
  private void revokeFailedStarts() {
    List<Slot> open = slots.withoutNode();
    for (Slot slot : open) {
      if (slot.earlyNode != null && isStalled(slot)) {
        slot.earlyNode = null;
        handle.activate(podOf(slot));
      }
    }
    if (open.stream().allMatch(slot -> slot.earlyNode == null)) {
      slots.renewNominations();
    }
  }

  /** Returns the slots whose pods are held back or have found no node, with those of a gang together. */
  private List<List<Slot>> stalledJobs() {
    Map<Object, List<Slot>> jobs = new LinkedHashMap<>();
    for (Slot slot : slots.withoutNode()) {
      jobs.computeIfAbsent(requireNonNullElse(slot.step.pod().gang(), slot), job -> new ArrayList<>()).add(slot);
    }
    return jobs.values().stream().filter(job -> job.stream().allMatch(slot -> slot.earlyNode == null && isStalled(slot))).toList();
  }

  private boolean isStalled(Slot slot) {
    PodWait wait = slot.holder == null ? null : handle.podWait(slot.holder.uid());
    return wait != null && (wait.stage() == PodWait.Stage.PRE_ENQUEUE || wait.stage() == PodWait.Stage.UNSCHEDULABLE);
  }

  /**
   * Wakes the pods for these nodes. On a pod's planned node, Filter would count the other pods that are planned there, so they lose their
   * nominations meanwhile. If the order decides the devices, the pod's own held devices go too, as they did in the trial.
   */
  private void start(Map<Slot, String> nodes) {
    nodes.forEach((slot, node) -> slot.earlyNode = node);
    Set<String> asPlanned =
        nodes.keySet().stream().filter(slot -> slot.step.to().equals(slot.earlyNode)).map(slot -> slot.step.to())
            .collect(Collectors.toSet());
    List<Slot> open = slots.withoutNode();
    open.stream().filter(slot -> slot.holder != null && asPlanned.contains(slot.step.to()))
        .filter(slot -> !nodes.containsKey(slot) || slots.decidesDevicesOn(slot.step.to())).forEach(slots::suspendNomination);
    handle.activator().activate(open.stream().filter(nodes::containsKey).map(this::podOf).toList());
  }

  private List<String> changedNodes() {
    Snapshot cluster = handle.planning().currentSnapshot();
    Stream<String> edited = cluster.version() == seen.version() ? Stream.empty()
        : cluster.nodes().stream().filter(node -> !node.equals(seen.node(node.name()))).map(NodeInfo::name);
    Set<PodInfo> stillUnreleased = Set.copyOf(ended.all());
    Stream<String> released = unreleased.stream().filter(pod -> !stillUnreleased.contains(pod)).map(PodInfo::nodeName);
    return Stream.concat(edited, released).distinct().toList();
  }

  /** Returns the ways in which each job could start now, the planned one first. There it need not leave room for later steps. */
  private List<List<Map<Slot, String>>> choicesOf(List<List<Slot>> jobs, List<String> changed) {
    return slots.unrestricted(() -> TrialView.REAL.assuming(Assumption.ONLY_A_CHECK).trial(handle, trial -> {
      Map<List<Slot>, List<Map<Slot, String>>> choices = new LinkedHashMap<>();
      jobs.stream().filter(job -> StartCheck.admit(trial, podsOf(job)).isSuccess())
          .forEach(job -> choices.put(job, new ArrayList<>(mayChangeNodes ? elsewhere(trial, job, changed) : List.of())));
      jobs.forEach(job -> podsOf(job).forEach(trial::remove));
      choices.forEach((job, ways) -> {
        if (fitsAsPlanned(trial, job)) {
          ways.add(0, job.stream().collect(Collectors.toMap(slot -> slot, slot -> slot.step.to())));
        }
      });
      return List.copyOf(choices.values());
    }));
  }

  private boolean fitsAsPlanned(Trial trial, List<Slot> job) {
    List<PodInfo> planned = job.stream().map(slot -> podOf(slot).withNodeName(slot.step.to())).toList();
    PodGroupState gang = gangOf(job);
    return (gang == null ? trial.fits(podOf(job.get(0)), job.get(0).step.to()) : gang.fits(trial, planned)).isSuccess();
  }

  private List<Map<Slot, String>> elsewhere(Trial trial, List<Slot> job, List<String> changed) {
    PodGroupState gang = gangOf(job);
    if (gang != null) {
      boolean hasNewRoom = !reviewed.containsAll(job) || podsOf(job).stream().anyMatch(member -> !hosts(trial, member, changed).isEmpty());
      return hasNewRoom ? gangElsewhere(trial, gang, job).stream().toList() : List.of();
    }
    Slot slot = job.get(0);
    List<String> nodes = reviewed.contains(slot) ? changed : trial.snapshot().nodes().stream().map(NodeInfo::name).toList();
    return hosts(trial, podOf(slot), nodes).stream().filter(node -> !node.equals(slot.step.to()))
        .sorted(Comparator.comparing(slots::touches)).limit(NODES_PER_POD).map(node -> Map.of(slot, node)).toList();
  }

  private static List<String> hosts(Trial trial, PodInfo pod, List<String> nodes) {
    return trial.fits(pod, nodes).entrySet().stream().filter(node -> node.getValue().isSuccess()).map(Map.Entry::getKey).toList();
  }

  private Optional<Map<Slot, String>> gangElsewhere(Trial trial, PodGroupState gang, List<Slot> job) {
    PodGroupFit fit = gang.search(trial, podsOf(job), node -> 0);
    Map<String, Slot> byUid = job.stream().collect(Collectors.toMap(slot -> podOf(slot).uid(), slot -> slot));
    return fit.status().isSuccess()
        ? Optional.of(fit.placed().stream().collect(Collectors.toMap(pod -> requireNonNull(byUid.get(pod.uid())), PodInfo::nodeName)))
        : Optional.empty();
  }

  private @Nullable PodGroupState gangOf(List<Slot> job) {
    PodInfo first = podOf(job.get(0));
    return GangLookup.gangOf(handle.podGroups(), first);
  }

  private List<PodInfo> podsOf(List<Slot> job) {
    return job.stream().map(this::podOf).toList();
  }

  private PodInfo podOf(Slot slot) {
    return requireNonNull(LivePods.latest(handle, slot.holder));
  }
}
