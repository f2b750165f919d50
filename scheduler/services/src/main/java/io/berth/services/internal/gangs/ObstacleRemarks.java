package io.berth.services.internal.gangs;

import io.berth.framework.model.PodInfo;
import io.berth.services.internal.waiting.Refusals;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Adds a sentence to the message of each job that would start without the failing jobs, and not beside them. */
final class ObstacleRemarks {
  private static final String REMARK = "A job in its way cannot start";
  /** The pods that the trials of one review try to place. The last job may exceed that. */
  private static final int REVIEW_BUDGET = 300;

  private final UnplacedJobs waiting;
  private final Refusals refusals;
  private final Rotation rotation = new Rotation(Duration.ofMinutes(2));
  /** The pods that have the remark, by the key of their job. */
  private final Map<String, List<PodInfo>> remarked = new LinkedHashMap<>();

  ObstacleRemarks(UnplacedJobs waiting, Refusals refusals) {
    this.waiting = waiting;
    this.refusals = refusals;
  }

  boolean isEmpty() {
    return remarked.isEmpty();
  }

  /** Tries the next waiting jobs without the pods of all failing jobs. */
  void review(List<ClockedJob> failing, List<PodInfo> jobs, Instant now) {
    List<PodInfo> affected = failing.isEmpty() ? List.of() : jobs.stream().filter(refusals::isEnabledFor).toList();
    Set<String> keys = affected.stream().map(waiting::keyOf).collect(Collectors.toSet());
    List.copyOf(remarked.keySet()).stream().filter(key -> !keys.contains(key)).forEach(this::withdraw);
    List<PodInfo> failingPods = podsOf(failing);
    int spent = 0;
    for (PodInfo job : rotation.next(affected, waiting::keyOf, now)) {
      if (spent >= REVIEW_BUDGET) {
        break;
      }
      String key = waiting.keyOf(job);
      List<PodInfo> pods = waiting.podsOf(job);
      rotation.tried(key, now);
      spent += 2 * pods.size();
      List<PodInfo> placed = waiting.place(job, failingPods, List.of()).orElse(List.of());
      if (!placed.isEmpty() && waiting.place(job, List.of(), List.of()).isEmpty()) {
        spent += pods.size();
        String remark = REMARK + obstacleOf(job, placed, failing).map(name -> ": " + name).orElse("") + ".";
        remarked.put(key, pods);
        pods.forEach(pod -> refusals.noteObstacle(pod, remark));
      } else {
        withdraw(key);
      }
    }
  }

  /**
   * Returns the name of a failing job on the nodes that the waiting job would get. There is none if these jobs are in other namespaces, or
   * if the obstacle is on other nodes, as with a queue's limit.
   */
  private Optional<String> obstacleOf(PodInfo job, List<PodInfo> placed, List<ClockedJob> failing) {
    Set<String> nodes = placed.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    List<ClockedJob> near =
        failing.stream().filter(each -> each.placed().stream().map(PodInfo::nodeName).anyMatch(nodes::contains)).toList();
    return near.stream().filter(each -> each.placed().getFirst().namespace().equals(job.namespace())).findFirst()
        .filter(_ -> near.size() == failing.size() || waiting.place(job, podsOf(near), List.of()).isPresent()).map(ClockedJob::name);
  }

  private static List<PodInfo> podsOf(List<ClockedJob> jobs) {
    return jobs.stream().flatMap(job -> job.placed().stream()).toList();
  }

  private void withdraw(String key) {
    List<PodInfo> pods = remarked.remove(key);
    if (pods != null) {
      pods.forEach(pod -> refusals.noteObstacle(pod, ""));
    }
  }
}
