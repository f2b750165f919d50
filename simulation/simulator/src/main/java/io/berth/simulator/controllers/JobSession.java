package io.berth.simulator.controllers;

import io.berth.framework.Timers;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.Jobs;
import io.berth.simulator.internal.ClusterKinds;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The Job controller from one start to the next stop. Lives on its executor. */
final class JobSession {
  private static final String SUSPENDED = "Suspended";

  private final Session session;
  private final WorkQueue<ObjectKey> queue;
  private final Mirror<Job> jobs;
  private final OwnedPods pods;
  private final Map<String, JobTally> tallies = new HashMap<>();
  private final Timers deadlines;
  private final Map<ObjectKey, Timers.Timer> alarms = new HashMap<>();

  JobSession(Session session, Timers deadlines) {
    this.deadlines = deadlines;
    this.session = session;
    this.queue = session.queue(this::reconcile);
    this.jobs = session.mirror(ClusterKinds.JOBS, this::jobChanged);
    this.pods = new OwnedPods(session, ClusterKinds.JOBS, queue::add, (key, before, after) -> podChanged(before, after));
  }

  private void jobChanged(ObjectKey key, @Nullable Job before, @Nullable Job after) {
    if (before != null && pods.forgetIfGone(key, before, after)) {
      tallies.remove(before.getMetadata().getUid());
    }
    queue.add(key);
  }

  private void podChanged(@Nullable Pod before, @Nullable Pod after) {
    if (before != null && after == null) {
      JobTally tally = tallies.get(Owned.controllerUid(before, ClusterKinds.JOBS));
      if (tally != null) {
        tally.deleted(before, session.timers().now());
      }
    }
  }

  private Next reconcile(ObjectKey key) {
    Job job = jobs.get(key);
    Optional.ofNullable(alarms.remove(key)).ifPresent(Timers.Timer::cancel);
    if (job == null || job.getSpec() == null || job.getMetadata().getDeletionTimestamp() != null || JobEnd.isFinished(job)) {
      return Next.DONE;
    }
    List<Pod> all = pods.of(job);
    JobTally tally = tallies.computeIfAbsent(job.getMetadata().getUid(), uid -> new JobTally(job));
    tally.count(job, all, session.timers().now());

    var sync = new Sync(session);
    JobEnd end = null;
    if (pods.mayManage(job, sync)) {
      end = JobEnd.of(job, tally, all, !JobSpecs.isSuspended(job) && watchDeadline(key, job)).orElse(null);
      if (end == null) {
        manage(job, tally, all, sync);
      } else {
        tally.close(job, all, end.failed());
        pods.delete(job, OwnedPods.active(all), sync);
      }
    }
    return sync.finish(ClusterKinds.JOBS, job, status(job, tally, all, end));
  }

  /** Returns whether the Job's deadline has passed. If it lies ahead, the Job is reconciled again then. */
  private boolean watchDeadline(ObjectKey key, Job job) {
    Long seconds = job.getSpec().getActiveDeadlineSeconds();
    String start = job.getStatus() == null ? null : job.getStatus().getStartTime();
    if (seconds == null || start == null) {
      return false;
    }
    Duration left = Duration.between(deadlines.now(), Instant.parse(start).plusSeconds(Math.min(seconds, Integer.MAX_VALUE)));
    if (left.isNegative() || left.isZero()) {
      return true;
    }
    alarms.put(key, deadlines.schedule(left, () -> session.executor().execute(() -> queue.add(key))));
    return false;
  }

  private void manage(Job job, JobTally tally, List<Pod> all, Sync sync) {
    List<Pod> active = OwnedPods.active(all);
    int wanted = wanted(job, tally, active.size());
    List<Pod> surplus = active.stream().filter(pod -> !JobPods.isNeeded(job, pod)).toList();
    if (surplus.isEmpty() && wanted < active.size()) {
      surplus = Victims.inOrder(active, active, session.timers().now()).subList(0, active.size() - wanted);
    }
    List<Pod> present = Jobs.awaitsTermination(job.getSpec()) ? all.stream().filter(pod -> !PodPhases.isFinished(pod)).toList() : active;
    if (!surplus.isEmpty()) {
      surplus.forEach(tally::release);
      pods.delete(job, surplus, sync);
    } else if (wanted > present.size()) {
      List<Pod> next = next(job, tally, Math.min(wanted - present.size(), OwnedPods.BURST), present, sync);
      pods.create(job, next.size(), next::get, sync);
    }
  }

  private static int wanted(Job job, JobTally tally, int active) {
    int parallelism = JobSpecs.isSuspended(job) ? 0 : JobSpecs.parallelism(job);
    Integer completions = job.getSpec().getCompletions();
    if (completions == null) {
      return tally.succeeded(job) > 0 ? Math.min(active, parallelism) : parallelism;
    }
    return Math.min(Math.max(0, completions - tally.succeeded(job)), parallelism);
  }

  /** Returns those of the missing pods whose backoff is over. Those of an indexed Job get the lowest indexes that need a pod. */
  private List<Pod> next(Job job, JobTally tally, int missing, List<Pod> present, Sync sync) {
    if (!JobSpecs.hasLimitPerIndex(job) && !isDue(tally.backoffEnd(), sync)) {
      return List.of();
    }
    if (!JobSpecs.isIndexed(job)) {
      return Stream.generate(() -> JobPods.pod(job)).limit(missing).toList();
    }
    BitSet taken = tally.endedIndexes();
    present.forEach(pod -> JobPods.index(pod).ifPresent(taken::set));
    return IntStream.iterate(taken.nextClearBit(0), index -> index < JobSpecs.indexes(job), index -> taken.nextClearBit(index + 1))
        .limit(missing)
        .filter(index -> isDue(tally.backoffEnd(index), sync))
        .mapToObj(index -> JobPods.indexedPod(job, index, tally.predecessor(index)))
        .toList();
  }

  /** Returns whether the time has come. If not, the Job is reconciled again then. */
  private boolean isDue(Instant time, Sync sync) {
    if (time.isAfter(session.timers().now())) {
      sync.repeatAfter(Duration.between(session.timers().now(), time));
      return false;
    }
    return true;
  }

  private JobStatus status(Job job, JobTally tally, List<Pod> all, @Nullable JobEnd end) {
    JobStatus status = job.getStatus() == null ? new JobStatus() : Beans.shallow(job.getStatus());
    List<Pod> active = OwnedPods.active(all);
    int unfinished = (int) all.stream().filter(pod -> !PodPhases.isFinished(pod)).count();
    status.setActive(orAbsent(active.size()));
    status.setReady((int) active.stream().filter(PodRules::isReady).count());
    status.setTerminating(unfinished - active.size());
    status.setSucceeded(orAbsent(tally.succeeded(job)));
    status.setFailed(orAbsent(tally.failed()));
    if (JobSpecs.isIndexed(job)) {
      status.setCompletedIndexes(tally.completedIndexes().isEmpty() ? null : JobPods.format(tally.completedIndexes()));
      status.setFailedIndexes(JobSpecs.hasLimitPerIndex(job) ? JobPods.format(tally.failedIndexes()) : null);
    }
    if (end == null) {
      noteSuspension(status, JobSpecs.isSuspended(job));
    } else {
      setCondition(status, end.firstCondition(), "True", end.reason(), end.message());
      if (unfinished == 0) {
        setCondition(status, end.finalCondition(), "True", end.reason(), end.message());
        status.setCompletionTime(end.failed() ? null : now());
      }
    }
    // Upstream writes no status for the start time alone. That shows in a Job that is resumed after its end was decided.
    if (status.getStartTime() == null && !JobSpecs.isSuspended(job) && (end == null || !status.equals(job.getStatus()))) {
      status.setStartTime(now());
    }
    return status;
  }

  private void noteSuspension(JobStatus status, boolean suspended) {
    if (suspended) {
      status.setStartTime(null);
      setCondition(status, SUSPENDED, "True", "JobSuspended", "Job suspended");
    } else if (status.getConditions().stream().anyMatch(each -> SUSPENDED.equals(each.getType()))) {
      setCondition(status, SUSPENDED, "False", "JobResumed", "Job resumed");
    }
  }

  /** A condition that already has this value stays as it is. */
  private void setCondition(JobStatus status, String type, String value, @Nullable String reason, @Nullable String message) {
    List<JobCondition> conditions = new ArrayList<>(status.getConditions());
    if (conditions.stream().noneMatch(each -> type.equals(each.getType()) && value.equals(each.getStatus()))) {
      conditions.removeIf(each -> type.equals(each.getType()));
      conditions.add(new JobCondition(now(), now(), message, reason, value, type));
      status.setConditions(List.copyOf(conditions));
    }
  }

  private String now() {
    return session.timers().now().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static @Nullable Integer orAbsent(int count) {
    return count == 0 ? null : count;
  }
}
