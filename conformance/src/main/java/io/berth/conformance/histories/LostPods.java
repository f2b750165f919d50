package io.berth.conformance.histories;

import io.berth.scenario.internal.KnownCluster;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The pods of the jobs that are between two of their pods, and so may keep their queues a share. It reads only the changes that the
 * scheduler is told of.
 *
 * <p>A pod is lost if it crashes, is evicted, or leaves a node that is closed or gone. A Job also replaces a pod that is deleted. Any other
 * pod will not be replaced, and keeps nothing. A job keeps its share until its replacements exist, and at most for {@code lostMemberHold}
 * after its last lost pod has gone.
 */
final class LostPods {
  /** The shares follow a change after a second at most. */
  private static final Duration DIVISION = Duration.ofSeconds(1);

  /** By the UID of the controller. */
  private final Map<String, Gap> gaps = new LinkedHashMap<>();

  /** The lost pods of one job. */
  private static final class Gap {
    final List<Pod> lost = new ArrayList<>();
    int replacements;
    boolean terminates;
    Instant lastSeen = Instant.MIN;
    Instant filled = Instant.MAX;

    boolean isOver(Instant now) {
      Instant ofShares = now.minus(DIVISION);
      return ofShares.isAfter(filled) || (!terminates && ofShares.isAfter(lastSeen.plus(BackfillRun.LOST_MEMBER_HOLD)));
    }
  }

  /** Must be called after each event while a scheduler runs. */
  void follow(KnownCluster known, Instant now) {
    KnownCluster.Told told = known.told();
    if (told != null && told.object() instanceof Pod pod && belongsToJob(pod)) {
      String controller = pod.getMetadata().getOwnerReferences().get(0).getUid();
      if (told.before() instanceof Pod before && isLost(before, (Pod) told.after(), known)) {
        Gap gap = gaps.computeIfAbsent(controller, _ -> new Gap());
        gap.lost.add(before);
        gap.lastSeen = now;
        gap.filled = Instant.MAX;
      } else if (told.before() == null) {
        Optional.ofNullable(gaps.get(controller)).ifPresent(gap -> noteReplacement(gap, pod, now));
      }
    }
    for (Gap gap : gaps.values()) {
      boolean terminates = gap.lost.stream().anyMatch(pod -> exists(pod, known));
      gap.lastSeen = terminates || gap.terminates ? now : gap.lastSeen;
      gap.terminates = terminates;
    }
    gaps.values().removeIf(gap -> gap.isOver(now));
  }

  /** A replacement cannot speak for itself before its claims exist. */
  private static void noteReplacement(Gap gap, Pod pod, Instant now) {
    if (pod.getSpec().getResourceClaims().isEmpty() && ++gap.replacements == gap.lost.size()) {
      gap.filled = now;
    }
  }

  List<Pod> at(Instant now) {
    return gaps.values().stream().filter(gap -> !gap.isOver(now)).flatMap(gap -> gap.lost.stream()).toList();
  }

  private static boolean belongsToJob(Pod pod) {
    return "Never".equals(pod.getSpec().getRestartPolicy()) && !pod.getMetadata().getOwnerReferences().isEmpty();
  }

  private static boolean isLost(Pod before, @Nullable Pod after, KnownCluster known) {
    boolean ran = PodStates.hasNode(before) && !before.isMarkedForDeletion() && !PodStates.isEnded(before);
    if (!ran || (after != null && !after.isMarkedForDeletion() && !PodStates.isEnded(after))) {
      return false;
    }
    Pod last = after == null ? before : after;
    Node node = known.node(before.getSpec().getNodeName());
    boolean isClosed = node == null || Boolean.TRUE.equals(node.getSpec().getUnschedulable()) || !node.getSpec().getTaints().isEmpty();
    boolean hasFinished = "Succeeded".equals(last.getStatus().getPhase()) && !SharingTheme.isSession(last);
    return isClosed || "Failed".equals(last.getStatus().getPhase()) || (Workloads.ownerKind(last).equals("Job") && !hasFinished)
        || last.getStatus().getConditions().stream().anyMatch(condition -> condition.getType().equals("DisruptionTarget"));
  }

  private static boolean exists(Pod pod, KnownCluster known) {
    Pod now = known.pod(pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName());
    return now != null && now.getMetadata().getUid().equals(pod.getMetadata().getUid());
  }
}
