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
  private static final List<QueueResource> SCARCEST_FIRST = List.of(QueueResource.GPU, QueueResource.CPU, QueueResource.MEMORY);
  private static final String WAY_OUT = "; wait for pods to end, or request less.";

  private PlacementRefusals() {}

  /** Returns why the job would not fit even empty nodes, or {@code null} if it would. */
  static @Nullable Refusal never(FreeRoom room, List<NodeInfo> all) {
    FreeRoom.Job job = room.job();
    if (room.nodes().stream().allMatch(node -> room.slots(node.offered()) == 0)) {
      return room.nodes().isEmpty() ? noNode(job, all) : tooLarge(room, all.size());
    }
    int slots = room.inBestDomain(node -> room.slots(node.offered()));
    if (slots >= job.pods()) {
      return null;
    }
    String rest = job.topology().isEmpty()
        ? "its nodes hold only " + slots + " even when empty; lower its minimum, or add nodes."
        : "no such domain holds more than " + slots + " even when empty; check the topology that it requires, or lower its minimum.";
    return Refusal.of(RefusalKind.GANG_TOO_LARGE, String.join(",", job.topology()), needs(job) + ", but " + rest);
  }

  private static Refusal noNode(FreeRoom.Job job, List<NodeInfo> all) {
    List<NodeInfo> selected = all.stream().filter(node -> job.needs().affinity().matches(node.name(), node.labels())).toList();
    if (all.stream().noneMatch(job::isInPool)) {
      return noSuitableNode("nodes", (all.isEmpty() ? "The cluster" : "The node pool of the pod's queue") + " has no node; add one.");
    }
    if (selected.isEmpty()) {
      return noSuitableNode("selector", "No node matches the pod's node selector or affinity; correct it, or add such a node.");
    }
    return selected.stream().noneMatch(job::isInPool)
        ? noSuitableNode("pool", "The pod selects only nodes outside the node pool of its queue; change its selector or its queue.")
        : noSuitableNode("taints", "All nodes that the pod selects are cordoned, or have a taint that it does not tolerate;"
            + " add a toleration, or wait for the nodes.");
  }

  private static Refusal tooLarge(FreeRoom room, int allNodes) {
    String wayOut = room.nodes().size() < allNodes
        ? "; request less, or check why the other nodes are ruled out."
        : "; request less, or add a larger node.";
    for (QueueResource resource : SCARCEST_FIRST) {
      BigDecimal request = room.job().each().get(resource);
      BigDecimal most = room.most(node -> node.offered().get(resource));
      if (request.compareTo(most) > 0) {
        return noSuitableNode(resource.key(), "No node is large enough: the pod requests " + Figures.amount(resource, request)
            + ", and the largest node that it may use has " + Figures.number(resource, most) + wayOut);
      }
    }
    return noSuitableNode("", "No node is large enough for all of the pod's requests together" + wayOut);
  }

  private static Refusal noSuitableNode(String subject, String sentence) {
    return Refusal.of(RefusalKind.NO_SUITABLE_NODE, subject, sentence);
  }

  /** Returns in which way too little is free, or {@code null} if enough is. */
  static @Nullable Refusal shortage(FreeRoom room) {
    FreeRoom.Job job = room.job();
    if (room.inBestDomain(node -> room.slots(node.free())) >= job.pods()) {
      return null;
    }
    QueueResource scarce = job.scarce();
    String free = Figures.amount(scarce, room.free());
    if (room.free().compareTo(job.total()) < 0) {
      return Refusal.of(RefusalKind.CLUSTER_FULL, scarce.key(), needs(job) + ", but its nodes have " + free + " free" + WAY_OUT);
    }
    int slots = room.inBestDomain(node -> room.slots(node.free(), scarce));
    if (slots >= job.pods()) {
      return otherResource(room);
    }
    String pieces = job.pods() == 1
        ? "at most " + Figures.number(scarce, room.most(node -> node.free().get(scarce))) + " on one node"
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

  static Refusal lacksSomethingElse(FreeRoom.Job job) {
    String nodes = job.each().isZero() ? "The nodes" : "The nodes with " + Figures.amount(job.each()) + " free";
    return Refusal.of(RefusalKind.OTHER_RESOURCE, "", nodes + " lack another resource or device that the job requests" + WAY_OUT);
  }

  private static String needs(FreeRoom.Job job) {
    String domain = job.topology().isEmpty() ? "" : " in one " + String.join(" and ", job.topology());
    return job.pods() == 1
        ? "The job needs " + Figures.amount(job.each()) + domain
        : "The gang needs " + job.pods() + " pods with " + Figures.amount(job.each()) + " each" + domain;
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
