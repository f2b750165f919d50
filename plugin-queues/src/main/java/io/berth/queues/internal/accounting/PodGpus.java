package io.berth.queues.internal.accounting;

import io.berth.framework.cluster.Lister;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.gpus.GpuPool;
import io.berth.objects.internal.gpus.GpuUse;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.SharedGpus;
import io.berth.resize.queues.internal.AccountingAccess;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The GPUs that pods take from their nodes, through requests or claims, and those that a pod could get on a node. */
public final class PodGpus {
  private final SchedulerQueues queues;
  private final Lister<ResourceClaim> claims;

  PodGpus(SchedulerQueues queues, Lister<ResourceClaim> claims) {
    this.queues = queues;
    this.claims = claims;
  }

  /**
   * Returns the GPUs that any pod takes from the node which it names. No scheduler allocates the claims of a pod that is already bound, such
   * as one that was created with a node name. So the devices that those claims ask for stay free.
   */
  public List<GpuUse> usesOf(PodInfo pod) {
    List<GpuUse> uses = usesOnceAllocated(pod);
    return NodeNeeds.hasClaims(pod) && isBoundToItsNode(pod) ? uses.stream().filter(use -> !use.isUnallocated()).toList() : uses;
  }

  /** Returns false for a pod that is only assumed on its node, or placed there in a trial. */
  private static boolean isBoundToItsNode(PodInfo pod) {
    return !pod.nodeName().isEmpty() && pod.nodeName().equals(pod.pod().getSpec().getNodeName());
  }

  /** The fractions on a GPU stand for the pod that reserves it. */
  private List<GpuUse> usesOnceAllocated(PodInfo pod) {
    QueuePod counted = queues.counted(pod);
    if (counted == null) {
      return SharedGpus.isReservation(pod.pod()) ? List.of() : AccountingAccess.get().gpuUses(queues.accounting(), QueuePod.of(pod));
    }
    return AccountingAccess.get().gpuUses(queues.accounting(),
        counted.node().equals(pod.nodeName()) ? counted : counted.withNode(pod.nodeName()));
  }

  /** Returns the GPUs that these pods take from their node. A claim that they share counts once. */
  public List<GpuUse> usesOf(Collection<PodInfo> pods) {
    List<GpuUse> all = new ArrayList<>();
    Set<String> holders = new HashSet<>();
    for (PodInfo pod : pods) {
      List<GpuUse> own = usesOf(pod);
      own.stream().filter(use -> !holders.contains(use.holder())).forEach(all::add);
      own.forEach(use -> holders.add(use.holder()));
    }
    return all;
  }

  /** Returns the sum of {@link #usesOf(PodInfo)}. */
  public double countOf(PodInfo pod) {
    return usesOf(pod).stream().mapToDouble(GpuUse::amount).sum();
  }

  /** Returns the holders of the GPUs that each serve one of these pending pods alone, and have no devices yet. */
  public Set<String> ownClaimsOf(List<PodInfo> members) {
    Map<String, Long> users = members.stream().flatMap(member -> usesOf(member.withNodeName("")).stream().map(GpuUse::holder).distinct())
        .collect(Collectors.groupingBy(holder -> holder, Collectors.counting()));
    users.entrySet().removeIf(claim -> claim.getValue() > 1 || isAllocated(claim.getKey()));
    return users.keySet();
  }

  /** Returns whether the claim with this {@code namespace/name} has its devices. */
  public boolean isAllocated(String key) {
    return NodeNeeds.isAllocated(claim(key));
  }

  @Nullable ResourceClaim claim(String key) {
    int slash = key.indexOf('/');
    return slash < 0 ? null : claims.get(key.substring(0, slash), key.substring(slash + 1));
  }

  /** Returns the node's GPUs of any kind, together with all GPUs that are local to no node. */
  public BigDecimal withinReachOf(String node) {
    return queues.accounting().gpusOf(node).add(queues.accounting().gpusOf(GpuPool.NO_NODE));
  }
}
