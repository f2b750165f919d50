package io.berth.services.internal.victims;

import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.services.internal.base.AdmissionFailures;
import io.berth.services.internal.ports.DeviceRules;
import io.berth.services.internal.ports.ProfileRule;
import io.berth.services.internal.room.RoomTracker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The nodes on which evictions would probably be in vain for a job. There are two kinds:
 *
 * <ul>
 *   <li>An evicted pod <i>hangs</i> there, so the next victim would too. These nodes are read from the pods. They hold for all jobs and for
 *       a new leader, and a node is used again as soon as its pod is gone.
 *   <li>The node is <i>rejecting</i> the job's pods, as the {@link AdmissionFailures} have recorded.
 * </ul>
 *
 * <p>Each search for victims first makes its usual choice. It then searches again under each {@link Avoidance} that {@link #after} returns,
 * and takes the first result that is {@linkplain Avoidance#accepts accepted}. Without one, the usual choice stands.
 *
 * <p>Another node may lose at most twice as much, since the node's fault may be over, and since a tenant must not be able to shield a node
 * at any price to others. Only a job that has evicted in vain pays any price to avoid a hanging victim's node: one more such victim would
 * cost it an hour's back-off, and it would have to pay that price afterwards anyway.
 *
 * <p>The other node's victims must break no more disruption budgets, but may have a higher priority.
 */
public final class AvoidedNodes {
  /** The time that each victim loses in a comparison, besides its work. Otherwise any choice would be far dearer than a new pod. */
  public static final Duration BASE_LOSS = Duration.ofHours(1);

  /** The size of a pod that requests less, as in kube-scheduler's scores. */
  private static final long LEAST_MILLICORES = 100;

  private final RoomTracker room;
  private final AdmissionFailures admissionFailures;
  private final Supplier<DeviceRules> deviceRules;

  /** Creates the view of these services' records. */
  public AvoidedNodes(RoomTracker room, AdmissionFailures admissionFailures, Supplier<DeviceRules> deviceRules) {
    this.room = room;
    this.admissionFailures = admissionFailures;
    this.deviceRules = deviceRules;
  }

  /** Returns all nodes that a search for these pods would rather avoid. */
  public Avoidance of(List<PodInfo> pods, Snapshot snapshot) {
    return new Avoidance(hangingFor(pods, snapshot), admissionFailures.avoidedBy(pods), false);
  }

  /**
   * Returns the further searches that a usual choice calls for, in their order. There is none unless it evicts on an avoided node.
   *
   * @param placed the pods that the choice places, each with its node
   * @param victims the pods that it evicts, without those that are leaving anyway
   */
  public List<Avoidance> after(List<PodInfo> placed, Collection<PodInfo> victims, Snapshot snapshot) {
    Avoidance all = of(placed, snapshot);
    if (all.isEmpty()) {
      return List.of();
    }
    Set<String> freed = victims.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    boolean needsHangingNode = !Collections.disjoint(freed, all.hanging());
    boolean freesRejectingNode = placed.stream()
        .anyMatch(pod -> freed.contains(pod.nodeName()) && admissionFailures.avoidedBy(List.of(pod)).contains(pod.nodeName()));
    // Where the choice takes only free room, the job tries the node again. It must evict no pod merely to avoid it.
    Set<String> rejecting = new HashSet<>(all.rejecting());
    placed.stream().map(PodInfo::nodeName).filter(node -> !freed.contains(node)).forEach(rejecting::remove);

    List<Avoidance> searches = new ArrayList<>();
    if (freesRejectingNode || (needsHangingNode && !rejecting.isEmpty())) {
      searches.add(new Avoidance(all.hanging(), rejecting, false));
    }
    if (needsHangingNode) {
      searches.add(new Avoidance(all.hanging(), Set.of(), placed.stream().anyMatch(room::hasEvictedInVain)));
    }
    return List.copyOf(searches);
  }

  private Set<String> hangingFor(List<PodInfo> pods, Snapshot snapshot) {
    if (pods.stream().allMatch(this::choosesAsUpstream)) {
      return Set.of();
    }
    return room.hangingVictims().stream().filter(AvoidedNodes::waitsForKubelet).map(PodInfo::nodeName)
        .filter(node -> isReady(snapshot.node(node))).collect(Collectors.toUnmodifiableSet());
  }

  /** In a plain profile, only a gang ever gives up on a hanging victim. Until it has, its choice too is that of kube-scheduler. */
  private boolean choosesAsUpstream(PodInfo preemptor) {
    return !room.parts().rules().get().has(ProfileRule.AVOIDS_HANGING_PODS, preemptor)
        && (!room.avoidsHangingPods(preemptor) || !room.hasEvictedInVain(preemptor));
  }

  /** A kubelet that has ended a pod deletes it without a grace period. Only a finalizer keeps it then, and the node is sound. */
  private static boolean waitsForKubelet(PodInfo pod) {
    return !Long.valueOf(0).equals(pod.pod().getMetadata().getDeletionGracePeriodSeconds());
  }

  /** The pods of a lost node have no work left to lose, so they remain the best victims for the quota that they hold. */
  private static boolean isReady(@Nullable NodeInfo node) {
    return node != null && NodeStates.isReady(node.node());
  }

  /** Returns the price of victims for a search that knows no charges: their GPUs and CPUs times their work and the base loss. */
  public VictimPrice priceOf(Collection<PodInfo> victims, int budgetViolations) {
    Instant now = room.handle().timers().now();
    double gpuSeconds = 0;
    double cpuSeconds = 0;
    for (PodInfo victim : victims) {
      if (!victim.terminating()) {
        Instant start = victim.startTime();
        long worked = start == null || LongRunning.isPlainServer(victim) ? 0 : Math.max(0, Duration.between(start, now).toSeconds());
        double cpus = (double) Math.max(LEAST_MILLICORES, victim.resources().onNode().get(ResourceName.CPU)) / 1000;
        double seconds = (double) (worked + BASE_LOSS.toSeconds());
        gpuSeconds += deviceRules.get().usualGpusOf(victim) * seconds;
        cpuSeconds += cpus * seconds;
      }
    }
    return new VictimPrice(budgetViolations, Integer.MIN_VALUE, new EvictionHarm(gpuSeconds, cpuSeconds, EvictionHarm.NONE.effect()));
  }
}
