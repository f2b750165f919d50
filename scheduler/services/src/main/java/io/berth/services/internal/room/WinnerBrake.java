package io.berth.services.internal.room;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.objects.internal.Plurals;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.BoundedMaps;
import io.berth.services.internal.base.EvictionGauges;
import io.berth.services.internal.state.StoredState;
import io.berth.services.internal.waiting.Remedy;
import io.berth.services.internal.waiting.WaitMessage;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The winner's side of the {@link VictimBrake}: stops a workload whose evictions were in vain from evicting more. It may still take
 * free room.
 *
 * <p>The pause is 30 minutes after the first such round, and doubles with each further one, up to four hours. The first pause is waived
 * unless a binding has failed twice, because another choice may well succeed. So a workload evicts at most twice in an hour. For example, a
 * pod whose volume is refused evicts at minutes 0, 31 and 92, and one whose victims all hang at minutes 0, 2 and 63.
 *
 * <p>Each request that ends unbound counts, unless the winner has lost its room to a higher priority or with its node. The record is
 * dropped when the winner or its successor is bound, and does not apply to pods that their owner has {@linkplain #shapeOf edited}.
 */
final class WinnerBrake {
  private static final Logger LOG = LoggerFactory.getLogger(VictimBrake.class);
  private static final Duration FIRST_PAUSE = Duration.ofMinutes(30);
  private static final int DOUBLINGS = 3;
  /** After a refused eviction, which has cost nothing, the pause only spares the API server. */
  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(15);
  private static final int BACKOFF_DOUBLINGS = 5;
  /** How long a record is kept after its pause. */
  private static final Duration MEMORY = Duration.ofHours(4);
  private static final int REMEMBERED = 10_000;
  /** A CronJob names each Job after its scheduled minute since 1970. */
  private static final Pattern JOB_OF_CRON_JOB = Pattern.compile("(Job/.+)-(2[89]|3\\d)\\d{6}");

  private final RoomTracker room;
  private final StoredState state;
  private final BrakeGauge gauge;
  private final Map<String, Failures> byWorkload = BoundedMaps.keepingLast(REMEMBERED);

  /** The record of one workload. */
  private static final class Failures {
    final Set<Integer> shapes = new HashSet<>();
    /** The key of the pod that has failed last. */
    String pod = "";
    String cause = "";
    int rounds;
    int refusals;
    Instant lastRound = Instant.MIN;
    Instant until = Instant.MIN;
    boolean waived;
  }

  /** The {@link Failures} of a workload in the {@link StoredState}. So {@link #shapeOf} is part of a stored format. */
  private record Stored(String workload, List<Integer> shapes, String pod, String cause, int rounds, int refusals, Instant lastRound,
      Instant until, boolean waived) {}

  WinnerBrake(RoomTracker room, StoredState state) {
    this.room = room;
    this.state = state;
    this.gauge = new BrakeGauge(room::handle, EvictionGauges::stoppedWinners, this::stoppedWorkloads, this::brakeKeyOf);
    state.add("winnerBrake", Stored.class, this::save, entries -> entries.forEach(this::restore));
  }

  /** Returns whether the pod may evict, and records a refusal for its message. */
  PreemptionEligibility mayPreempt(PodInfo pod) {
    Failures failures = inForce(pod);
    if (failures == null) {
      return PreemptionEligibility.ELIGIBLE;
    }
    Instant end = failures.until.truncatedTo(ChronoUnit.SECONDS);
    room.parts().refusals().record(pod, Remedy.EVICTION,
        WaitMessage.EVICTIONS_PAUSED.refusal("brake", end, failures.cause).endingAt(failures.until)
            .withClause("evicting other pods has not helped, so that is not tried again until " + end + " (" + failures.cause + ")"));
    room.parts().protectionEnds().reportProtection(failures.until);
    boolean hasSentence = room.parts().refusals().isEnabledFor(pod);
    String reason = hasSentence ? "while the job's evictions are paused" : "until " + end + ", because " + failures.cause;
    return PreemptionEligibility.notEligible("not eligible " + reason + ".");
  }

  boolean stops(PodInfo pod) {
    return inForce(pod) != null;
  }

  boolean hasEvictedInVain(PodInfo pod) {
    Failures failures = find(pod);
    return failures != null && failures.rounds > 0 && !failures.until.plus(MEMORY).isBefore(now());
  }

  private @Nullable Failures inForce(PodInfo pod) {
    Failures failures = find(pod);
    return failures != null && now().isBefore(failures.until) ? failures : null;
  }

  private @Nullable Failures find(PodInfo pod) {
    Failures failures = byWorkload.isEmpty() ? null : byWorkload.get(brakeKeyOf(pod));
    return failures != null && failures.shapes.contains(shapeOf(pod)) ? failures : null;
  }

  /**
   * Counts a request whose evictions have not helped this winner. Requests that were open at the same time are one round.
   *
   * @param certain whether other victims would not help either
   */
  void inVain(PodInfo winner, Instant opened, String cause, boolean certain) {
    Failures failures = recordOf(winner);
    if (!opened.isBefore(failures.lastRound) && !failures.lastRound.equals(now())) {
      failures.rounds++;
      failures.lastRound = now();
      failures.pod = winner.key();
      failures.waived = true;
    }
    if (failures.waived && (certain || failures.rounds > 1)) {
      stop(winner, failures, cause);
    }
  }

  /** Reports a failed binding of a pod whose request has ended. That confirms the first failure. */
  void failedAgain(PodInfo pod, String cause) {
    Failures failures = find(pod);
    if (failures != null && failures.waived && now().isBefore(failures.lastRound.plus(FIRST_PAUSE))) {
      stop(pod, failures, cause);
    }
  }

  /** Counts a request of which the cluster has refused all evictions. The winner may try other victims once before it backs off. */
  void refused(List<PodInfo> winners, String cause) {
    Set<Failures> counted = new HashSet<>();
    for (PodInfo winner : winners) {
      Failures failures = recordOf(winner);
      if (!now().isBefore(failures.until) && counted.add(failures) && failures.refusals++ > 0) {
        failures.pod = winner.key();
        pause(brakeKeyOf(winner), failures, FIRST_BACKOFF.multipliedBy(1L << Math.min(failures.refusals - 2, BACKOFF_DOUBLINGS)), cause);
      }
    }
  }

  private Failures recordOf(PodInfo winner) {
    Failures failures = byWorkload.compute(brakeKeyOf(winner),
        (name, known) -> known == null || known.until.plus(MEMORY).isBefore(now()) ? new Failures() : known);
    failures.shapes.add(shapeOf(winner));
    state.changed();
    failures.until = Collections.max(List.of(failures.until, now()));
    return failures;
  }

  private void stop(PodInfo winner, Failures failures, String cause) {
    String workload = brakeKeyOf(winner);
    Duration pause = FIRST_PAUSE.multipliedBy(1L << Math.min(failures.rounds - 1, DOUBLINGS));
    failures.waived = false;
    pause(workload, failures, pause, "its last evictions were in vain: " + cause);
    String message =
        "no pod is evicted for " + workload + " for " + Plurals.count(pause.toMinutes(), "minute") + ", because " + failures.cause;
    LOG.warn("{}", message);
    room.handle().eventRecorder().event(winner, null, EventNote.warning("EvictedInVain", "Evicting", message, winner.schedulerName()));
  }

  private void pause(String workload, Failures failures, Duration pause, String cause) {
    failures.cause = cause;
    failures.until = now().plus(pause);
    state.changed();
    gauge.update();
    new Alarm(room.handle(), () -> resume(workload)).ringBy(failures.until);
  }

  /** Drops the record of a workload that has shown that it can start. While the failed pod waits, its siblings prove nothing. */
  void started(PodInfo pod) {
    Failures failures = find(pod);
    if (failures == null) {
      return;
    }
    // The members of a gang are bound side by side, and another one may yet fail.
    boolean isSuccessor = room.handle().pod(failures.pod) == null && room.handle().podGroups().of(pod) == null;
    if (failures.pod.equals(pod.key()) || isSuccessor) {
      String workload = brakeKeyOf(pod);
      byWorkload.remove(workload);
      state.changed();
      if (now().isBefore(failures.until)) {
        room.handle().schedulingExecutor().execute(() -> resume(workload));
      }
    }
  }

  /** Lets the workload's pods start over with the first remedy. */
  private void resume(String workload) {
    Handle handle = room.handle();
    if (handle.planning().isClosed()) {
      return;
    }
    gauge.update();
    List<PodInfo> pods = handle.podWaits().stream().map(PodWait::pod)
        .filter(pod -> brakeKeyOf(pod).equals(workload) && !stops(pod) && !room.isManaged(pod)).toList();
    for (PodInfo pod : pods) {
      room.parts().refusals().withdraw(pod, Remedy.EVICTION);
      room.queueRules().startOver(pod);
    }
    handle.activator().activate(pods);
  }

  private Set<String> stoppedWorkloads() {
    return byWorkload.entrySet().stream().filter(entry -> now().isBefore(entry.getValue().until)).map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private String brakeKeyOf(PodInfo pod) {
    PodGroupState gang = OwnerReferences.controllerOf(pod.pod()) == null ? room.handle().podGroups().of(pod) : null;
    String name = gang == null ? ControllerRef.keyOrPod(pod) : "PodGroup/" + pod.namespace() + "/" + gang.root().name();
    Matcher scheduled = JOB_OF_CRON_JOB.matcher(name);
    return scheduled.matches() ? "Cron" + scheduled.group(1) : name;
  }

  /** Returns a hash of what a user edits to mend a pod: images, node selector and claims. A controller may give each pod its own claims. */
  private static int shapeOf(PodInfo pod) {
    PodSpec spec = pod.pod().getSpec();
    Set<String> parts = new TreeSet<>();
    spec.getContainers().forEach(container -> parts.add("image " + container.getImage()));
    requireNonNullElse(spec.getNodeSelector(), Map.<String, String>of()).forEach((key, value) -> parts.add(key + "=" + value));
    if (OwnerReferences.controllerOf(pod.pod()) == null || OwnerReferences.hasControllerOfKind(pod.pod(), "Job")) {
      Stream.ofNullable(spec.getVolumes()).flatMap(List::stream).flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
          .forEach(claim -> parts.add("volume " + claim.getClaimName()));
      Stream.ofNullable(spec.getResourceClaims()).flatMap(List::stream)
          .forEach(claim -> parts.add("template " + claim.getResourceClaimTemplateName()));
    }
    return parts.toString().hashCode();
  }

  private List<Stored> save() {
    List<Stored> entries = new ArrayList<>();
    byWorkload.forEach((workload, it) -> entries.add(new Stored(
        workload, it.shapes.stream().sorted().toList(), it.pod, it.cause, it.rounds, it.refusals, it.lastRound, it.until, it.waived)));
    entries.removeIf(entry -> entry.until.plus(MEMORY).isBefore(now()));
    return entries;
  }

  /** A state that is read late must not end a pause which this leader has begun. */
  private void restore(Stored stored) {
    Failures own = byWorkload.get(stored.workload);
    if (own != null && own.until.isAfter(stored.until)) {
      return;
    }
    var failures = new Failures();
    failures.shapes.addAll(stored.shapes);
    failures.pod = stored.pod;
    failures.rounds = Math.max(stored.waived ? 1 : 0, stored.rounds);
    failures.refusals = stored.refusals;
    failures.lastRound = state.atMost(Duration.ZERO, stored.lastRound);
    failures.until = state.atMost(FIRST_PAUSE.multipliedBy(1L << DOUBLINGS), stored.until);
    failures.waived = stored.waived;
    byWorkload.put(stored.workload, failures);
    if (now().isBefore(failures.until)) {
      pause(stored.workload, failures, Duration.between(now(), failures.until), stored.cause);
    }
  }

  private Instant now() {
    return room.handle().timers().now();
  }
}
