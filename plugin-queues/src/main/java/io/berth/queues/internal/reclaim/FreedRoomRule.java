package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.Snapshot;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.objects.internal.devices.DeviceClassResolver;
import io.berth.objects.internal.gpus.GpuUse;
import io.berth.queues.internal.accounting.Batch;
import io.berth.queues.internal.accounting.NodeGpus;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.queues.internal.accounting.ObjectChanges;
import io.berth.queues.internal.accounting.PendingJob;
import io.berth.queues.internal.accounting.PlannedUsage;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.search.WaitingJob;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.ports.EngineView;
import io.berth.services.internal.ports.WakeUpRule;
import io.berth.services.internal.room.EnginePlanning;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.RoomPrecedence;
import io.berth.services.internal.room.RoomRetries;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a job is retried after departures have freed some nodes. Its refusal stands, and it has no cycle, unless a member fits
 * one of these nodes without the pods that the job could preempt there. The rounds of reclaims serve the job without a cycle.
 *
 * <p>For example, a job of eight GPUs waits, and a pod of one GPU ends. If the other seven GPUs of that node run lower priorities of the
 * job's queue, the job is retried and preempts them. If they run another queue's pods, it is not. Lower priorities on other nodes do not
 * matter, since the job's last cycle has seen them, or the job is retried when they become possible victims.
 *
 * <p>That is safe only if the change cannot help the job on another node. So a job is retried as usual if the hint of a spread constraint,
 * a pod affinity, a volume or a custom plugin asks for it, if it names a shared claim, or if it lacks devices in a cluster where several
 * nodes can use one device. So is a job whose queue has a limit and whose charge depends on its nodes or members, one whose profile has a
 * custom PostFilter plugin, and one whose last attempt met a plan. A gang is never passed over if the answer for one member may depend on
 * the others.
 *
 * <p>A plan can help a job that fits no freed node. So in OPSche's mode {@code scheduling-failure}, the solver has one run, a second after
 * jobs were passed over.
 */
final class FreedRoomRule implements WakeUpRule {
  /** A trial on more nodes would save nothing over a cycle. */
  private static final int MOST_NODES_IN_A_TRIAL = 32;
  /** Counting more pairs of a member and a node would cost more than a cycle. */
  private static final int MOST_PAIRS_IN_A_COUNT = 10_000;
  /** A pod that freed room has woken can still rest again without a cycle. */
  private static final Set<PodWait.Stage> MAY_BE_PASSED_OVER =
      Set.of(PodWait.Stage.UNSCHEDULABLE, PodWait.Stage.BACKOFF, PodWait.Stage.ACTIVE);

  private final Handle handle;
  private final EngineView engine;
  private final SharedFairShare shared;
  private final SchedulerQueues queues;
  private final RejectionKinds kinds;
  private final DeviceClassResolver deviceClasses;
  private final HeldRoom held;
  private final RoomPrecedence precedence;
  private final RoomRetries retries;
  private final ShortcutCheck check;
  /** The slices whose devices more than one node can use. */
  private int sharedSlices;

  FreedRoomRule(Handle handle, SchedulerServices services, SharedFairShare shared) {
    this.handle = handle;
    this.engine = services.engine;
    this.shared = shared;
    this.queues = shared.queues;
    kinds = services.rejectionKinds;
    deviceClasses = DeviceClassResolver.of(handle);
    held = services.held;
    precedence = services.precedence;
    retries = services.retries;
    check = held.shortcutCheck();
    ObjectChanges.follow(handle.informer(ResourceKind.RESOURCE_SLICES),
        (before, after) -> sharedSlices += (isShared(after) ? 1 : 0) - (isShared(before) ? 1 : 0));
    var reclassified = new Batch(handle, Duration.ZERO, this::retryPreemptorsIn);
    queues.placed().onReclassified(queue -> {
      if (!handle.planning().isInTrial()) {
        reclassified.add(queue);
      }
    });
  }

  /**
   * Retries the jobs that may preempt in these queues. A job that was passed over has not searched the pods that started since its last cycle,
   * so no hint retries it when such a pod becomes a possible victim.
   */
  private void retryPreemptorsIn(Set<String> changedQueues) {
    List<PodInfo> preemptors = new ArrayList<>();
    for (PodWait wait : handle.podWaits()) {
      PendingJob job = MAY_BE_PASSED_OVER.contains(wait.stage()) ? queues.pending().of(wait.pod()) : null;
      if (job != null && changedQueues.contains(job.membership().queue())
          && queues.placed().hasBelow(job.membership().queue(), job.priority())) {
        preemptors.add(wait.pod());
      }
    }
    handle.activator().activate(engine.orTheirLeaders(preemptors));
  }

  private static boolean isShared(@Nullable ResourceSlice slice) {
    return slice != null && slice.getSpec() != null && requireNonNullElse(slice.getSpec().getNodeName(), "").isEmpty();
  }

  @Override
  public @Nullable String lineOf(PodInfo pod) {
    PendingJob job = pod.isSystemCritical() ? null : queues.pending().of(pod);
    return job == null || job.sharesClaims() ? null : job.membership().queue();
  }

  @Override
  public boolean isAboutOneNode(String plugin, PodInfo pod) {
    RejectionKind kind = kinds.kindOf(plugin);
    return switch (kind) {
      case DEVICES -> sharedSlices == 0;
      case PRECEDENCE -> true; // a hold retries the pods that it has kept out when it ends
      case QUEUE -> !queues.pending().mayMeetBoundInCycle(pod); // otherwise it rejects other node pools, shared GPUs and victims
      default -> kind.isAboutOneNode();
    };
  }

  @Override
  public boolean isRuledOut(PodInfo pod, Set<String> rejectedBy, Set<String> nodes) {
    PendingJob job = judgedJobOf(pod, nodes);
    if (job == null || !membersWithRoom(job, rejectedBy, nodes).isEmpty()) {
      return false;
    }
    if (check.isOn()) {
      check.run(() -> checkGainsNothing(job, pod, nodes));
    }
    return true;
  }

  @Override
  public boolean mayGain(PodInfo pod, Set<String> rejectedBy, Set<String> nodes) {
    PendingJob job = judgedJobOf(pod, nodes);
    if (job == null || mayFit(job, membersWithRoom(job, rejectedBy, nodes), rejectedBy, nodes)) {
      return true;
    }
    check.run(() -> checkGainsNothing(job, pod, nodes));
    return false;
  }

  /**
   * Returns {@code null} if a cycle is cheaper, or if a member may fit other nodes too. A departure may bring its queue within its quota,
   * which opens held room.
   */
  private @Nullable PendingJob judgedJobOf(PodInfo pod, Set<String> nodes) {
    PendingJob job = EnginePlanning.canBeginTrial(handle) ? queues.pending().of(pod) : null;
    if (job == null || (long) job.members().size() * nodes.size() > MOST_PAIRS_IN_A_COUNT || retries.hasOpenedTo(job.members())) {
      return null;
    }
    for (PodInfo member : job.members()) {
      if (!held.ownNode(member).isEmpty()) {
        return null;
      }
    }
    return job;
  }

  /** The members that follow the pod which is asked about may differ from it, as workers do from their head. */
  private List<PodInfo> membersWithRoom(PendingJob job, Set<String> rejectedBy, Set<String> nodes) {
    List<PodInfo> members = new ArrayList<>(0);
    for (PodInfo member : job.members()) {
      if (!lacksRoom(job, member, rejectedBy, nodes)) {
        members.add(member);
      }
    }
    return members;
  }

  private boolean mayPreempt(PendingJob job) {
    return shared.hasPlaceholders() || queues.placed().hasBelow(job.membership().queue(), job.priority());
  }

  private boolean hasKind(Set<String> plugins, RejectionKind kind) {
    for (String plugin : plugins) {
      if (kinds.kindOf(plugin) == kind) {
        return true;
      }
    }
    return false;
  }

  /** A lack counts only if its plugin has rejected the pod before. Otherwise the pod needs a cycle, to hear that plugin's events. */
  private boolean lacksRoom(PendingJob job, PodInfo pod, Set<String> rejectedBy, Set<String> nodes) {
    Snapshot snapshot = handle.planning().currentSnapshot();
    boolean countsResources = hasKind(rejectedBy, RejectionKind.RESOURCES);
    boolean countsDevices = hasKind(rejectedBy, RejectionKind.DEVICES);
    boolean countsLabels = hasKind(rejectedBy, RejectionKind.NODE_SELECTION);
    for (String name : worthCounting(job, pod, rejectedBy, nodes)) {
      NodeInfo node = nodes.contains(name) ? snapshot.node(name) : null;
      if (node == null || (countsLabels && !pod.requiredNodeAffinity().matches(name, node.labels()))) {
        continue;
      }
      boolean countsGpus = takesDevicesOn(node, pod) ? countsDevices : countsResources;
      List<PodInfo> gone = yieldingTo(job, node);
      boolean hasResources = PlannedUsage.mayFit(pod, node, queues.vacancies().grown().leastRequestedOn(node, pod, gone));
      if (hasResources ? !(countsGpus && lacksGpus(job.gpusOf(pod), node, gone)) : !countsResources) {
        return countsGpus && lacksPlaces(job, snapshot);
      }
    }
    return true;
  }

  /**
   * Returns a superset of the freed nodes that may have the pod's GPUs. A rollout frees a little on each node of the cluster, and a pass over
   * all of them for each waiting job would block the scheduler.
   */
  private Collection<String> worthCounting(PendingJob job, PodInfo pod, Set<String> rejectedBy, Set<String> freed) {
    if (freed.size() <= MOST_NODES_IN_A_TRIAL || job.gpusOf(pod) == 0 || mayPreempt(job) || !hearsOfGpusOnAnyNode(pod, rejectedBy)) {
      return freed;
    }
    List<String> withGpus = queues.nodes().withFree(job.gpusOf(pod), handle.planning().currentSnapshot());
    return withGpus.size() < freed.size() ? withGpus : freed;
  }

  /** Returns whether each plugin that may count the pod's GPUs has rejected it, as {@link #lacksRoom} requires. */
  private boolean hearsOfGpusOnAnyNode(PodInfo pod, Set<String> rejectedBy) {
    boolean hearsOfDevices = hasKind(rejectedBy, RejectionKind.DEVICES);
    if (NodeNeeds.hasClaims(pod)) {
      return hearsOfDevices;
    }
    return hasKind(rejectedBy, RejectionKind.RESOURCES)
        && (hearsOfDevices || pod.resources().incoming().names().stream().allMatch(name -> deviceClasses.getDeviceClass(name) == null));
  }

  /** A device class provides an extended resource on the nodes that do not list it. */
  private boolean takesDevicesOn(NodeInfo node, PodInfo pod) {
    for (ResourceName name : pod.resources().incoming().names()) {
      if (node.allocatable().get(name) == 0 && deviceClasses.getDeviceClass(name) != null) {
        return true;
      }
    }
    return NodeNeeds.hasClaims(pod);
  }

  /** Returns the pods on a node that the job could preempt, and those whose room it would then await. */
  private List<PodInfo> yieldingTo(PendingJob job, NodeInfo node) {
    if (!mayPreempt(job)) {
      return List.of();
    }
    List<PodInfo> yielding = new ArrayList<>(0);
    for (PodInfo other : node.pods()) {
      boolean isLower = queues.counted(other) == null ? queues.withoutQueue().isPlaceholder(other)
          : queues.job(other).membership().queue().equals(job.membership().queue()) && queues.priority(other) < job.priority();
      if (isLower || queues.planned().isLeaving(other)) {
        yielding.add(other);
      }
    }
    return Collections.unmodifiableList(yielding);
  }

  private boolean lacksGpus(double needed, NodeInfo node, List<PodInfo> gone) {
    double freed = gone.isEmpty() ? 0 : queues.gpus().usesOf(gone).stream().mapToDouble(GpuUse::amount).sum();
    return needed > queues.nodes().of(node).free() + freed + NodeGpus.TOLERANCE;
  }

  /** Without this count, each node that comes free would cost a cycle for every gang that needs several. */
  private boolean lacksPlaces(PendingJob job, Snapshot snapshot) {
    return job.membersWithGpus() > 1 && !job.hasSpares() && !mayPreempt(job)
        && queues.nodes().placesFor(job.leastGpus(), snapshot) < job.membersWithGpus();
  }

  /** Another plugin's rejection needs a cycle too, so that the pod hears that plugin's events. */
  private boolean mayFit(PendingJob job, List<PodInfo> members, Set<String> rejectedBy, Set<String> freed) {
    if (members.isEmpty()) {
      return false;
    }
    Set<String> nodes = freed.size() > MOST_NODES_IN_A_TRIAL && job.gang() == null ? withRoom(job, rejectedBy, freed) : freed;
    if (nodes.size() > MOST_NODES_IN_A_TRIAL) {
      return true;
    }
    Snapshot snapshot = handle.planning().currentSnapshot();
    List<PodInfo> gone =
        nodes.stream().flatMap(name -> Stream.ofNullable(snapshot.node(name))).flatMap(node -> yieldingTo(job, node).stream()).toList();
    TrialView asInCycle = queues.questions().nodeView().assuming(Assumption.LOWER_PREEMPTORS_YIELD);
    Predicate<TrialView> fits =
        view -> view.trial(handle, trial -> members.stream().flatMap(pod -> trial.fits(pod, nodes).values().stream())
            .anyMatch(status -> !status.isRejected() || !rejectedBy.contains(String.valueOf(status.plugin()))));
    if (gone.isEmpty()) {
      return fits.test(asInCycle);
    }
    // The pod may need one of them as company. Or their end may bring its queue within its quota, which opens held room.
    TrialView withQuotas = TrialView.PREEMPTING.without(queues.ended().all()).without(gone);
    return fits.test(asInCycle.without(gone)) || fits.test(asInCycle)
        || (precedence.hasJobsAgainst(members.get(0)) && fits.test(withQuotas));
  }

  /** Returns the nodes that have room for a single pod by a count, up to one more than a trial takes. */
  private Set<String> withRoom(PendingJob job, Set<String> rejectedBy, Set<String> nodes) {
    return worthCounting(job, job.members().get(0), rejectedBy, nodes).stream()
        .filter(node -> nodes.contains(node) && !membersWithRoom(job, rejectedBy, Set.of(node)).isEmpty())
        .limit(MOST_NODES_IN_A_TRIAL + 1).collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private void checkGainsNothing(PendingJob pending, PodInfo pod, Set<String> nodes) {
    WaitingJob job = WaitingJob.of(pod, handle);
    if (job == null) {
      return;
    }
    TrialView view = TrialView.PREEMPTING.assuming(Assumption.ONLY_A_CHECK);
    if (!job.placeIn(handle, view).isEmpty() && job.pods().stream().noneMatch(retries::isRetryDue)) {
      check.fail(job.name() + " is spared its cycle, but it fits");
    }
    List<PodInfo> lower = mayPreempt(pending) && job.isSingle() ? queues.ranks().lowerInQueueOf(pod) : List.of();
    for (String node : lower.isEmpty() ? Set.<String>of() : nodes) {
      List<PodInfo> victims = lower.stream().filter(victim -> victim.nodeName().equals(node)).toList();
      if (!victims.isEmpty() && view.without(victims).trial(handle, trial -> trial.fits(pod, node).isSuccess())) {
        check.fail(job.name() + " is spared its cycle, but it could preempt on node " + node);
      }
    }
  }
}
