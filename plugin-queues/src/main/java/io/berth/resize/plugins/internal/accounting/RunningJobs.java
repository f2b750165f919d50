package io.berth.resize.plugins.internal.accounting;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.model.PodInfo;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueuePod;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The placed pods of each PodGroup that are not leaving. A pod without a PodGroup is a job by itself. Valid for one decision. */
public final class RunningJobs {
  private final SchedulerQueues queues;
  private final Handle handle;
  private final Instant now;
  private final Map<String, Job> byPodUid = new HashMap<>();

  /**
   * A running job.
   *
   * @param started when the job reached its minimum, or when its last pod started if it has not
   */
  public record Job(VictimGroup group, Instant started) {}

  public RunningJobs(SchedulerQueues queues, Handle handle) {
    this.queues = queues;
    this.handle = handle;
    this.now = handle.timers().now();
  }

  public Job of(QueuePod pod) {
    Job known = byPodUid.get(pod.uid());
    if (known != null) {
      return known;
    }
    List<PodInfo> pods = queues.accounting().members(pod).stream().filter(QueuePod::placed).map(queues::info)
        .filter(member -> !member.terminating() && !handle.room().isVictim(member) && !queues.planned().isLeaving(member))
        .sorted(Comparator.comparing(this::start).thenComparing(PodInfo::key)).toList();
    int min = queues.accounting().minMember(pod);
    Map<Boolean, List<PodInfo>> byLeader = pods.stream().collect(Collectors.partitioningBy(member -> queues.rank(member).leader()));
    List<PodInfo> members = Stream.of(true, false).flatMap(leader -> requireNonNull(byLeader.get(leader)).stream()).toList();
    String name = queues.info(pod).namespace() + "/" + queues.accounting().membership(pod).podGroup();
    var group = new VictimGroup(name, members, min, requireNonNull(byLeader.get(true)).size());
    var job = new Job(group, pods.isEmpty() ? Instant.EPOCH : start(pods.get(Math.min(min, pods.size()) - 1)));
    pods.forEach(member -> byPodUid.put(member.uid(), job));
    return job;
  }

  /** Returns a queue's minimum run time. The nearest setting from the queue up counts. */
  public Duration minRuntime(String queue, Function<QueueInfo, @Nullable Duration> setting, Duration fallback) {
    return queues.accounting().tree().path(queue).stream().map(setting).filter(Objects::nonNull).findFirst().orElse(fallback);
  }

  /** Returns the end of the job's minimum run time, or {@code null} if that is over. */
  public @Nullable Instant protectedUntil(Job job, Duration minimum) {
    Instant end = job.started.plus(minimum);
    return minimum.compareTo(Duration.ZERO) > 0 && end.isAfter(now) && end.isAfter(queues.horizon()) ? end : null;
  }

  public Duration runTime(PodInfo pod) {
    return Duration.between(start(pod), now);
  }

  /** Returns when the kubelet took the pod over, else when it was bound or created. A reserved pod starts now. */
  private Instant start(PodInfo pod) {
    if (pod.startTime() != null) {
      return pod.startTime();
    }
    PodInfo stored = handle.pod(pod.key());
    if (stored == null || stored.nodeName().isEmpty()) {
      return now;
    }
    return Stream.ofNullable(stored.pod().getStatus()).flatMap(status -> Stream.ofNullable(status.getConditions())).flatMap(List::stream)
        .filter(condition -> "PodScheduled".equals(condition.getType()))
        .flatMap(condition -> parseTime(condition.getLastTransitionTime()).stream()).findFirst()
        .or(() -> parseTime(stored.pod().getMetadata().getCreationTimestamp())).orElse(Instant.EPOCH);
  }

  public static Optional<Instant> parseTime(@Nullable String text) {
    try {
      return Optional.ofNullable(text).map(Instant::parse);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
