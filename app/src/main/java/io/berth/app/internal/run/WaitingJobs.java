package io.berth.app.internal.run;

import io.berth.framework.Handle;
import io.berth.framework.Plugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.PodWait;
import io.berth.framework.Profile;
import io.berth.framework.internal.PodConditions;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.RequestRule;
import io.berth.objects.internal.ObjectTimes;
import io.berth.queues.internal.PodQueues;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.internal.SchedulerAccess;
import io.berth.services.internal.waiting.WaitReason;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The facts about a waiting pod that the scheduling queue lacks: its tenant queue, its gang, the message of its condition, and since when
 * its job waits. A job is a single pod, or the pending members of a gang.
 */
final class WaitingJobs {
  private static final long REFRESH_SECONDS = 1;

  private @Nullable PodQueues queues;
  private volatile @Nullable Instant oldest;

  /** The fields are {@code null} where the pod has no such thing. */
  record Entry(PodWait state, @Nullable String queue, @Nullable String gang, @Nullable String condition, Instant jobSince,
      WaitReason reason) {}

  /** Returns the profile whose {@code QueueCapacity}, if it has one, shows this object the queues. */
  Profile watching(Profile profile) {
    Profile.Builder builder = profile.toBuilder();
    profile.plugins().stream().filter(plugin -> plugin.name().equals(QueueCapacity.NAME))
        .forEach(plugin -> builder.replace(plugin.name(), new PluginFactory() {
          @Override
          public Plugin create(Handle handle) {
            Plugin created = plugin.factory().create(handle);
            queues = PodQueues.of(handle);
            return created;
          }

          @Override
          public @Nullable RequestRule preferredRequestRule() {
            return plugin.factory().preferredRequestRule();
          }
        }));
    return builder.build();
  }

  /** For the scheduler's thread. */
  List<Entry> describe(Scheduler scheduler, List<PodWait> waits) {
    Map<String, Instant> gangs = new HashMap<>();
    List<Entry> entries = new ArrayList<>();
    for (PodWait wait : waits) {
      PodGroupState group = scheduler.podGroupOf(wait.pod().key()).orElse(null);
      String gang = group == null ? null : group.root().toString();
      Instant own = ObjectTimes.creationOf(wait.pod().pod()).orElse(wait.since());
      Instant since = group == null ? own : gangs.computeIfAbsent(gang, name -> firstCreation(group).orElse(own));
      String queue = queues == null ? null : queues.queueOf(wait.pod()).orElse(null);
      WaitReason reason = SchedulerAccess.get().reasonOf(scheduler.queue(), wait.pod().key()).orElse(WaitReason.NONE);
      entries.add(new Entry(wait, queue, gang, PodConditions.schedulerMessage(wait.pod().pod()).orElse(null), since, reason));
    }
    return entries;
  }

  private static Optional<Instant> firstCreation(PodGroupState group) {
    return group.pending().stream().flatMap(member -> ObjectTimes.creationOf(member.pod()).stream()).min(Comparator.naturalOrder());
  }

  /** Publishes the age of the oldest waiting job. It is read at each scrape; while the scheduler's thread is stuck, it goes on growing. */
  void register(Scheduler scheduler, MeterRegistry registry, Clock clock) {
    Gauge.builder("berth_oldest_waiting_job_age_seconds", () -> {
      CompletableFuture.runAsync(() -> findOldest(scheduler), scheduler.schedulingExecutor())
          .exceptionally(closed -> null).completeOnTimeout(null, REFRESH_SECONDS, TimeUnit.SECONDS).join();
      Instant since = oldest;
      return since == null ? 0 : Math.max(0, Duration.between(since, clock.instant()).toSeconds());
    }).description("The age of the oldest pod that waits for a node and has no scheduling gate; 0 if none waits.").register(registry);
  }

  /** A pod with a scheduling gate waits for whatever has set the gate. */
  private void findOldest(Scheduler scheduler) {
    oldest = scheduler.queue().waits().stream().filter(wait -> wait.pod().pod().getSpec().getSchedulingGates().isEmpty())
        .map(wait -> ObjectTimes.creationOf(wait.pod().pod()).orElse(wait.since())).min(Comparator.naturalOrder()).orElse(null);
  }
}
