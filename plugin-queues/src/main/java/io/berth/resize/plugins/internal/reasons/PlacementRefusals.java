package io.berth.resize.plugins.internal.reasons;

import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.internal.refusals.RefusalKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sentences about the room on nodes. */
final class PlacementRefusals {
  static final List<QueueResource> SCARCEST_FIRST = List.of(QueueResource.GPU, QueueResource.CPU, QueueResource.MEMORY);
  static final Refusal UNMET_AFFINITY = Refusal.of(RefusalKind.FILTERED, "affinity",
      "No suitable node is near a pod that matches the job's required pod affinity. The job waits for such a pod, even if capacity comes"
          + " free; start that pod, or correct the affinity.");
  private static final int NAMED_PODS = 2;
  private static final String WAY_OUT = "; wait for pods to end, or request less.";

  private PlacementRefusals() {}

  /** Returns in which way too little is free, or {@code null} if enough is. */
  static @Nullable Refusal shortage(FreeRoom room) {
    FreeRoom.Job job = room.job();
    if (room.inBestDomain(node -> room.slots(node.free())) >= job.pods()) {
      return null;
    }
    QueueResource scarce = job.scarce();
    String free = Figures.amount(scarce, room.free());
    if (room.free().compareTo(job.total()) < 0) {
      String wayOut = job.domain().isEmpty() ? WAY_OUT : "; wait for room or a node there, or restart the whole gang.";
      return Refusal.of(RefusalKind.CLUSTER_FULL, scarce.key(), needs(job) + ", but its nodes have " + free + " free" + wayOut);
    }
    int slots = room.inBestDomain(node -> room.slots(node.free(), scarce));
    if (slots >= job.pods()) {
      return otherResource(room);
    }
    String pieces = job.pods() == 1
        ? "at most " + Figures.number(scarce, room.mostFreeOnOneNode(scarce)) + " on one node"
        : "room for " + slots + " of these pods";
    return Refusal.of(RefusalKind.FRAGMENTED, scarce.key(),
        needs(job) + ", but the free room is fragmented: " + free + " in all, and " + pieces + WAY_OUT);
  }

  private static Refusal otherResource(FreeRoom room) {
    FreeRoom.Job job = room.job();
    ToIntFunction<QueueResource> slotsWith =
        other -> room.inBestDomain(node -> Math.min(room.slots(node.free(), job.scarce()), room.slots(node.free(), other)));
    QueueResource lacking = Collections.min(SCARCEST_FIRST, Comparator.comparingInt(slotsWith));
    return Refusal.of(RefusalKind.OTHER_RESOURCE, lacking.key(), "The nodes with " + Figures.amount(job.each()) + " free lack the "
        + Figures.amount(lacking, job.each().get(lacking)) + " that the pod also requests" + WAY_OUT);
  }

  static String needs(FreeRoom.Job job) {
    String keys = String.join(" and ", job.topology());
    String anyDomain = keys.isEmpty() ? "" : " in one " + keys;
    String domain =
        job.domain().isEmpty() ? anyDomain : " in the " + keys + " of its running members (" + String.join(", ", job.domain()) + ")";
    return job.pods() == 1
        ? "The job needs " + Figures.amount(job.each()) + domain
        : "The gang needs " + job.pods() + " pods with " + Figures.amount(job.each()) + " each" + domain;
  }

  static boolean lacksGpus(Refusal refusal) {
    return (refusal.kind() == RefusalKind.CLUSTER_FULL || refusal.kind() == RefusalKind.FRAGMENTED)
        && refusal.subject().equals(QueueResource.GPU.key());
  }

  static String heldByFractions(PodInfo reservation) {
    return "Fractions hold GPUs that no reclaim can free, for example on node " + reservation.nodeName()
        + "; end them, and then delete KAI's reservation pod " + reservation.key() + ".";
  }

  /** Returns the sentence about these reservation pods, at least one. */
  static String unusedReservations(List<String> pods) {
    return "KAI's reservation " + Figures.named("pod", pods, NAMED_PODS)
        + (pods.size() == 1 ? " keeps a GPU that no fraction uses; delete it." : " keep GPUs that no fraction uses; delete them.");
  }

  static Refusal filtered(List<String> plugins) {
    return Refusal.of(RefusalKind.FILTERED, String.join(",", plugins),
        "The job is rejected by " + String.join(" and ", plugins) + ", for the reason that follows.");
  }

  /** Returns what the node lacks for a deferred resize. */
  static Refusal ofResize(PodInfo pod, @Nullable NodeInfo node) {
    if (node == null) {
      return Refusal.NOT_NEEDED;
    }
    QueueAmounts target = QueueAmounts.of(pod.resources().onNode());
    QueueAmounts left = QueueAmounts.of(node.pods().stream().filter(other -> !other.uid().equals(pod.uid()))
        .map(other -> other.resources().onNode()).reduce(node.allocatable(), Resources::minus));
    return Stream.of(QueueResource.CPU, QueueResource.MEMORY).filter(resource -> target.get(resource).compareTo(left.get(resource)) > 0)
        .findFirst()
        .map(resource -> Refusal.of(RefusalKind.CLUSTER_FULL, resource.key(), "The resize to "
            + Figures.amount(resource, target.get(resource)) + " is deferred, because the other pods on node " + node.name()
            + " leave only " + Figures.number(resource, left.get(resource).max(BigDecimal.ZERO)) + WAY_OUT))
        .orElse(Refusal.NOT_NEEDED);
  }
}
