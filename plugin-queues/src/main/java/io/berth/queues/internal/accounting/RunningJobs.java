package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.objects.internal.ObjectTimes;
import io.berth.objects.internal.workloads.RayPods;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.victims.VictimUnit;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The placed pods of each PodGroup that are not leaving. A pod without a PodGroup is a job by itself, and so is the submitter of
 * a RayJob. Valid for one decision.
 */
public final class RunningJobs {
  private static final Duration LONGEST_HEAD_START = Duration.ofMinutes(2);

  private final SchedulerQueues queues;
  private final Handle handle;
  private final Instant now;
  private final Map<String, VictimGroup> byPodUid = new HashMap<>();
  // By the UID of a pod.
  private final Map<String, Instant> starts = new HashMap<>();
  private final Map<String, Instant> startsOfJobs = new HashMap<>();
  private final IdentityHashMap<VictimGroup, Optional<Instant>> oldestCheckpoints = new IdentityHashMap<>();

  public RunningJobs(SchedulerQueues queues, Handle handle) {
    this.queues = queues;
    this.handle = handle;
    this.now = handle.timers().now();
  }

  public VictimGroup of(QueuePod pod) {
    VictimGroup known = byPodUid.get(pod.uid());
    if (known != null) {
      return known;
    }
    if (RayPods.isSubmitter(queues.info(pod))) {
      return VictimUnit.of(queues.info(pod)).group();
    }
    List<PodInfo> pods = queues.accounting().members(pod).stream().filter(QueuePod::placed).map(queues::info)
        .filter(member -> !member.terminating() && !handle.room().isVictim(member) && !RayPods.isSubmitter(member))
        .sorted(Comparator.comparing(this::start).thenComparing(PodInfo::key)).toList();
    int min = queues.accounting().minMember(pod);
    Map<Boolean, List<PodInfo>> byLeader = pods.stream().collect(Collectors.partitioningBy(member -> queues.ranks().of(member).leader()));
    List<PodInfo> members = Stream.of(true, false).flatMap(leader -> requireNonNull(byLeader.get(leader)).stream()).toList();
    String name = queues.info(pod).namespace() + "/" + queues.accounting().membership(pod).podGroup();
    var group = new VictimGroup(name, members, min, requireNonNull(byLeader.get(true)).size());
    pods.forEach(member -> byPodUid.put(member.uid(), group));
    return group;
  }

  /** Has the groups read again, after some of their members have become victims. */
  public void forgetGroups() {
    byPodUid.clear();
  }

  /** Returns when the oldest running member of the pod's job started. So the replacement of a crashed worker renews no protection. */
  public Instant startOfJob(QueuePod pod) {
    Instant known = startsOfJobs.get(pod.uid());
    if (known != null) {
      return known;
    }
    PodGroupState gang = handle.podGroups().of(queues.info(pod));
    boolean hasPodGroup = !queues.accounting().membership(pod).podGroup().isEmpty();
    if (!hasPodGroup && (gang == null || (gang.root().minPods() <= 1 && gang.root().children().isEmpty()))) {
      return startWithDependents(queues.info(pod));
    }
    List<PodInfo> members = hasPodGroup ? of(pod).members() : requireNonNull(gang).placed();
    Instant oldest = members.stream().map(this::start).min(Comparator.naturalOrder()).orElseGet(() -> start(queues.info(pod)));
    members.forEach(member -> startsOfJobs.put(member.uid(), oldest));
    return oldest;
  }

  /**
   * A leader starts shortly before its workers. If its protection ended first too, it would be the only victim, and take them all along.
   * Later workers prolong nothing.
   */
  private Instant startWithDependents(PodInfo pod) {
    Instant own = start(pod);
    return queues.dependents().of(pod).stream().map(this::start).min(Comparator.naturalOrder())
        .filter(first -> first.isAfter(own) && !first.isAfter(own.plus(LONGEST_HEAD_START))).orElse(own);
  }

  /** Returns a queue's minimum run time. The nearest setting from the queue up counts. */
  public Duration minRuntime(String queue, Function<QueueInfo, @Nullable Duration> setting, Duration fallback) {
    return queues.accounting().tree().path(queue).stream().map(setting).filter(Objects::nonNull).findFirst().orElse(fallback);
  }

  /** Returns the end of a minimum run time, or {@code null} if that is over now or by the horizon. */
  public @Nullable Instant protectedUntil(Instant started, Duration minimum, Instant horizon) {
    Instant end = started.plus(minimum);
    return minimum.compareTo(Duration.ZERO) > 0 && end.isAfter(now) && end.isAfter(horizon) ? end : null;
  }

  public Duration runTime(PodInfo pod) {
    return Duration.between(start(pod), now);
  }

  /** Returns the part of the pod's run time that lies after a moment. */
  public Duration runTimeSince(Instant moment, PodInfo pod) {
    return Duration.between(Collections.max(List.of(moment, start(pod))), now);
  }

  /** Returns when the pod last saved its work, if it has reported that. */
  public Optional<Instant> lastCheckpoint(PodInfo pod) {
    return queues.checkpoints().of(pod, handle);
  }

  /**
   * Returns the time from which the pod's job would continue. The members of a gang can continue only together, so that is the oldest of their
   * checkpoints. A member without one has saved nothing since its start.
   */
  public Optional<Instant> lastCheckpoint(PodInfo pod, VictimGroup job) {
    Optional<Instant> own = lastCheckpoint(pod);
    if (own.isEmpty() || (job.minimum() <= 1 && job.leaders() == 0 && !job.composite())) {
      return own;
    }
    return oldestCheckpoints.computeIfAbsent(job, _ -> job.members().stream()
        .map(member -> lastCheckpoint(member).orElseGet(() -> start(member))).min(Comparator.naturalOrder()));
  }

  private Instant start(PodInfo pod) {
    return starts.computeIfAbsent(pod.uid(), uid -> readStart(pod));
  }

  /**
   * Returns when the pod was bound, by the API server's clock. Only without that does the kubelet's time count, whose clock may be wrong, and
   * then the pod's creation. A reserved pod starts now.
   */
  private Instant readStart(PodInfo pod) {
    PodInfo stored = handle.pod(pod.key());
    if (stored == null || stored.nodeName().isEmpty()) {
      return requireNonNullElse(pod.startTime(), now);
    }
    return Optional.ofNullable(stored.boundAt())
        .or(() -> Optional.ofNullable(pod.startTime()))
        .or(() -> ObjectTimes.creationOf(stored.pod())).orElse(Instant.EPOCH);
  }
}
