package io.berth.queues.internal.limits;

import static io.berth.queues.internal.accounting.SchedulerQueues.has;
import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.queues.internal.accounting.Batch;
import io.berth.queues.internal.accounting.PendingJob;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.Breach;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueListener;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueUsage;
import io.berth.services.internal.ports.PodAges;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the pods that found no node ask autoscalers for one: those for which their queues have room together, by priority and
 * then by age. A job for which room is held comes first. The missing core of a gang is one job, and its other members follow it.
 *
 * <p>For example, a queue with a limit of 4 GPUs uses one, and pods of 2, 2 and 1 GPUs wait in this order. Each of them is within the limit
 * alone. The first and the third ask for nodes, and the second is reported as held.
 *
 * <p>The replacement of a drained replica comes first too. It inherits the quota of the terminating pod, so only a limit counts both.
 *
 * <p>Some jobs are helped by no node, such as one with a misspelled node selector. So a job that still fails after it has asked for
 * {@link #TURN} goes behind all others. That needs no timer, since the scheduler retries each waiting pod every few minutes.
 *
 * <p>A job that fails is answered at once, beside those that ask already. At most once a second, a review puts the jobs below a changed
 * queue in order, and retries the pods whose answer has changed. Equal jobs are kept together, and the first that has no room ends the
 * turn of all. A review therefore costs as much as there are shapes and jobs that ask, however many others wait.
 */
public final class NodeDemand implements QueueListener {
  private static final Duration REVIEW_DELAY = Duration.ofSeconds(1);
  /** Longer than a node takes to come. */
  private static final Duration TURN = Duration.ofMinutes(30);
  private static final int HOLDS_ROOM = Integer.MAX_VALUE;
  private static final Comparator<Job> ORDER = Comparator.comparingLong((Job job) -> job.sentBack)
      .thenComparing(Comparator.comparingInt((Job job) -> job.priority).reversed())
      .thenComparing(job -> job.created).thenComparingLong(job -> job.sequence);

  private final Handle handle;
  private final PodAges ages;
  private final SchedulerQueues queues;
  private final Batch changedScopes;
  private final Map<String, Job> byKey = new LinkedHashMap<>();
  private final Map<String, Job> byPodKey = new HashMap<>();
  /** By the highest queue whose bounds apply to the jobs. Jobs of different scopes do not compete. */
  private final Map<String, Scope> scopes = new HashMap<>();

  /** By queue, for the present answer or review. */
  private final Map<String, QueueUsage> passedOn = new HashMap<>();
  private long nextSequence;
  private long jobsSentBack;
  private boolean queuesEdited;

  /** The needs of a job. {@code follows} is the key of the job that must ask first, or empty. */
  private record Shape(String queue, boolean preemptible, QueueAmounts demand, String follows) {}

  private static final class Job {
    final String key;
    final Shape shape;
    final int priority;
    final Instant created;
    final long sequence;
    final Map<String, PodInfo> pods = new LinkedHashMap<>(2);
    /** The levels whose bounds apply, from the leaf up. */
    List<QueueInfo> bounded = List.of();
    boolean asks;
    Instant turnStart = Instant.EPOCH;
    /** Zero until a turn has passed in vain. The job that was sent back last has the highest number. */
    long sentBack;

    Job(String key, Shape shape, int priority, Instant created, long sequence) {
      this.key = key;
      this.shape = shape;
      this.priority = priority;
      this.created = created;
      this.sequence = sequence;
    }
  }

  private static final class Scope {
    final Map<Shape, NavigableSet<Job>> byShape = new HashMap<>();
    final Set<Job> asking = new LinkedHashSet<>();
    /** The sum of the asking jobs, by queue. */
    final Map<String, QueueUsage> asked = new HashMap<>();
    int jobs;

    void setAsking(Job job, boolean asks) {
      if (asks ? asking.add(job) : asking.remove(job)) {
        QueueUsage usage = QueueUsage.placed(job.shape.demand, job.shape.preemptible);
        job.bounded.forEach(queue -> asked.merge(queue.name(), asks ? usage : QueueUsage.ZERO.minus(usage), QueueUsage::plus));
      }
    }
  }

  NodeDemand(Handle handle, PodAges ages, SchedulerQueues queues) {
    this.handle = handle;
    this.ages = ages;
    this.queues = queues;
    this.changedScopes = new Batch(handle, REVIEW_DELAY, this::review);
  }

  /** Enters a pod that found no node. Returns why it asks for none, or {@code null} if it does. */
  public @Nullable String failed(PodInfo pod) {
    QueuePod counted = queues.counted(pod);
    if (counted == null || counted.placed() || queues.planned().isReserved(counted)) {
      remove(pod.key());
      return null;
    }
    passedOn.clear();
    Job job = jobOf(pod, counted);
    if (!job.equals(byPodKey.get(pod.key()))) {
      remove(pod.key());
      byPodKey.put(pod.key(), job);
    }
    job.pods.put(pod.key(), pod);
    if (job.asks && job.priority != HOLDS_ROOM && !handle.timers().now().isBefore(job.turnStart.plus(TURN))) {
      sendBack(job);
    }
    return job.asks
        ? null
        : "No node is requested from an autoscaler, because the pods that wait ahead would use up the limit or quota of queue "
            + job.shape.queue + ".";
  }

  /** Returns since when the pod's job asks for nodes, unless it does not. A pod whose failure is not entered yet is about to ask. */
  Optional<Instant> askingSince(PodInfo pod) {
    Job job = byPodKey.get(pod.key());
    if (job != null) {
      return Optional.of(job.turnStart).filter(start -> job.asks);
    }
    PodWait wait = handle.podWait(pod.uid());
    return wait == null || wait.isHeld() ? Optional.empty() : Optional.of(handle.timers().now());
  }

  /** The job asks on until a review gives its room to others. */
  private void sendBack(Job job) {
    Scope scope = scopes.get(scopeOf(job));
    if (scope != null) {
      NavigableSet<Job> equal = requireNonNull(scope.byShape.get(job.shape));
      equal.remove(job);
      job.sentBack = ++jobsSentBack;
      job.turnStart = handle.timers().now();
      equal.add(job);
      changedScopes.add(scopeOf(job));
    }
  }

  private Job jobOf(PodInfo pod, QueuePod counted) {
    PendingJob pending = requireNonNull(queues.pending().of(pod));
    PodGroupState group = pending.gang();
    PodGroupState gang = group == null || group.hasMinimum() || pending.core().size() < 2 ? null : group;
    String coreKey = gang == null ? "" : gang.root().toString();
    boolean inCore = gang != null && pending.isInCore(pod);
    Membership member = queues.accounting().membership(counted);
    QueueAmounts demand = inCore ? pending.demand() : queues.accounting().demand(counted, "");
    PodInfo first = inCore ? pending.core().get(0) : pod;
    var shape = new Shape(member.queue(), member.preemptible(), demand, inCore ? "" : coreKey);
    String key = inCore ? coreKey : pod.uid();
    boolean holdsRoom = queues.jobRoom().holdFor(first).isPresent() || queues.vacancies().needsOtherNode(first);
    int priority = holdsRoom ? HOLDS_ROOM : queues.priority(first);
    Job known = byKey.get(key);
    if (known != null && known.shape.equals(shape) && known.priority == priority) {
      return known;
    }
    if (known != null) {
      List.copyOf(known.pods.keySet()).forEach(this::remove);
    }
    Instant created =
        Collections.min((inCore ? pending.core() : List.of(pod)).stream().map(ages::since).toList());
    var job = new Job(key, shape, priority, created, known == null ? nextSequence++ : known.sequence);
    job.turnStart = handle.timers().now();
    byKey.put(key, job);
    Scope scope = enter(job);
    job.asks = scope == null || (shape.follows.isEmpty() && hasRoom(scope, job));
    if (scope != null) {
      scope.setAsking(job, job.asks);
    }
    return job;
  }

  /** Files the job, and returns its scope, or {@code null} if nothing bounds it. */
  private @Nullable Scope enter(Job job) {
    List<QueueInfo> path = queues.accounting().tree().path(job.shape.queue);
    boolean free = path.stream().noneMatch(queue -> has(queue, Bound.LIMIT) || (!job.shape.preemptible && has(queue, Bound.QUOTA)));
    job.bounded = free ? List.of() : path.stream().filter(queue -> has(queue, Bound.LIMIT) || has(queue, Bound.QUOTA)).toList();
    if (free) {
      return null;
    }
    Scope scope = scopes.computeIfAbsent(scopeOf(job), name -> new Scope());
    scope.byShape.computeIfAbsent(job.shape, shape -> new TreeSet<>(ORDER)).add(job);
    scope.jobs++;
    changedScopes.add(scopeOf(job));
    return scope;
  }

  private static String scopeOf(Job job) {
    return job.bounded.isEmpty() ? "" : job.bounded.get(job.bounded.size() - 1).name();
  }

  /** Forgets a pod that no longer asks for a node. */
  public void remove(String podKey) {
    Job job = byPodKey.remove(podKey);
    if (job == null) {
      return;
    }
    job.pods.remove(podKey);
    usageChanged(scopeOf(job), true);
    Scope scope = scopes.get(scopeOf(job));
    if (job.pods.isEmpty() && byKey.remove(job.key, job) && scope != null) {
      scope.setAsking(job, false);
      scope.byShape.computeIfPresent(job.shape, (shape, equal) -> equal.remove(job) && equal.isEmpty() ? null : equal);
      if (--scope.jobs == 0) {
        scopes.remove(scopeOf(job));
      }
    }
  }

  @Override
  public void podChanged(String key) {
    QueuePod pod = queues.accounting().pod(key);
    if (pod == null || pod.placed() || queues.planned().isReserved(pod)) {
      remove(key);
    }
  }

  @Override
  public void usageChanged(String queue, boolean released) {
    if (scopes.containsKey(queue)) {
      changedScopes.add(queue);
    }
  }

  @Override
  public void specChanged(String queue) {
    if (!byKey.isEmpty()) {
      queuesEdited = true;
      changedScopes.addAll();
    }
  }

  private void review(Set<String> changed) {
    passedOn.clear();
    List<Job> turned = new ArrayList<>();
    if (queuesEdited) {
      queuesEdited = false;
      fileAgain(turned);
      changed.addAll(new TreeSet<>(scopes.keySet()));
    }
    changed.stream().flatMap(name -> Stream.ofNullable(scopes.get(name))).filter(scope -> !hasRoomForAll(scope))
        .forEach(scope -> putInOrder(scope, turned));
    for (Job job : turned) {
      job.asks = !job.asks;
      job.turnStart = handle.timers().now();
    }
    if (!turned.isEmpty()) {
      handle.activator().activate(turned.stream().flatMap(job -> job.pods.values().stream()).toList());
    }
  }

  private void fileAgain(List<Job> turned) {
    scopes.clear();
    for (Job job : byKey.values()) {
      Scope scope = enter(job);
      if (scope != null) {
        scope.setAsking(job, job.asks);
      } else if (!job.asks) {
        turned.add(job);
      }
    }
  }

  private boolean hasRoomForAll(Scope scope) {
    return scope.asking.size() == scope.jobs && scope.asked.keySet().stream().allMatch(name -> {
      QueueInfo queue = queues.accounting().tree().queue(name);
      return queue != null && Breach.existing(queue, usage(scope, name)).isEmpty();
    });
  }

  private void putInOrder(Scope scope, List<Job> turned) {
    List<Job> askedBefore = List.copyOf(scope.asking);
    scope.asking.clear();
    scope.asked.clear();
    Map<String, List<Job>> firstByLeader = scope.byShape.values().stream().map(NavigableSet::first)
        .collect(Collectors.groupingBy(job -> byKey.containsKey(job.shape.follows) ? job.shape.follows : ""));
    var next = new PriorityQueue<>(ORDER);
    next.addAll(firstByLeader.getOrDefault("", List.of()));
    List<String> held = new ArrayList<>();
    while (!next.isEmpty()) {
      Job job = next.remove();
      if (isHeld(job)) {
        held.addAll(job.pods.keySet());
      } else if (hasRoom(scope, job)) {
        scope.setAsking(job, true);
        next.addAll(firstByLeader.getOrDefault(job.key, List.of()));
      } else {
        continue;
      }
      Optional.ofNullable(requireNonNull(scope.byShape.get(job.shape)).higher(job)).ifPresent(next::add);
    }
    held.forEach(this::remove);
    askedBefore.stream().filter(job -> !scope.asking.contains(job)).forEach(turned::add);
    scope.asking.stream().filter(job -> !job.asks).forEach(turned::add);
  }

  /** Another plugin may have begun to hold a pod since it failed. */
  private boolean isHeld(Job job) {
    PodWait wait = handle.podWait(job.pods.values().iterator().next().uid());
    return wait == null || wait.isHeld();
  }

  private boolean hasRoom(Scope scope, Job job) {
    return job.bounded.stream()
        .allMatch(queue -> Breach.ofPlacement(queue, usage(scope, queue.name()), job.shape.demand, job.shape.preemptible).isEmpty());
  }

  private QueueUsage usage(Scope scope, String queue) {
    return queues.accounting().tree().usage(queue).plus(queues.planned().reserved(queue))
        .plus(scope.asked.getOrDefault(queue, QueueUsage.ZERO))
        .minus(passedOn.computeIfAbsent(queue, queues.vacancies()::passedOnElsewhere));
  }
}
