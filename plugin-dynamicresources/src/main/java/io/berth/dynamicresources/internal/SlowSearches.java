package io.berth.dynamicresources.internal;

import io.berth.dynamicresources.allocator.Allocated;
import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.AllocationOutcome;
import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.allocator.DeviceClassLister;
import io.berth.dynamicresources.internal.allocator.AllocatorAccess;
import io.berth.dynamicresources.internal.slices.NodePools;
import io.berth.dynamicresources.internal.slices.PoolLedger;
import io.berth.dynamicresources.internal.slices.PoolView;
import io.berth.framework.Timers;
import io.berth.framework.model.NodeInfo;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps hard claims from blocking the scheduler of one profile. The searches of an attempt get a {@link SharedTimeLimit}, and a slow one is
 * not repeated for five minutes while its claims, their classes and the node's devices stay the same. Thread-safe.
 *
 * <p>A time-out is remembered for all pods with equal claims. Devices that took long to find are remembered too, since Reserve or a gang's
 * cycle searches again, with less time left.
 */
public final class SlowSearches {
  private static final Duration REMEMBERED_FOR = Duration.ofMinutes(5);
  private static final int MOST_PER_NODE = 64;
  /** A time-out is remembered if the search has done the work of this part of the limit. Others get more time in the next attempt. */
  private static final int FAIR_TRY = 1000;
  private static final Duration LEAST_FAIR_TRY = Duration.ofMillis(1);

  /** A search that ends sooner is not charged. Otherwise a gang's members would use up their time on many idle nodes. */
  private static final Duration ORDINARY = Duration.ofMillis(50);

  private final Timers timers;
  private final Duration limit;
  private final DeviceClassLister classes;
  private final SharedTimeLimit time;
  private final Map<String, List<Entry>> byNode = new ConcurrentHashMap<>();

  /** The arguments of a search. */
  record Question(NodeInfo node, NodePools pools, AllocatedState state, List<ClaimToAllocate> claims) {}

  /**
   * All that the outcome of a search depends on.
   *
   * @param claims the specs of the claims and their classes
   * @param ledgers the devices of the node's pools, and their use
   */
  private record Input(List<Object> node, List<@Nullable Object> claims, List<PoolLedger> ledgers) {
    boolean isSameAs(Input other) {
      return node.equals(other.node) && claims.equals(other.claims) && ledgers.size() == other.ledgers.size()
          && IntStream.range(0, ledgers.size()).allMatch(i -> ledgers.get(i).says(other.ledgers.get(i)));
    }
  }

  /** The devices that a search has found, or its time-out. */
  private record Entry(Input input, AllocationOutcome outcome, long since) {}

  /** A limit of zero is none. */
  public SlowSearches(Timers timers, Duration limit, DeviceClassLister classes) {
    this.timers = timers;
    this.limit = limit;
    this.classes = classes;
    this.time = new SharedTimeLimit(timers, limit);
  }

  /** Returns the devices that an equal search has found for the same claims, or its time-out, or {@code null}. */
  @Nullable AllocationOutcome recall(String job, Question question) {
    List<Entry> entries = byNode.computeIfPresent(question.node.name(), (node, all) -> unexpired(all));
    if (entries == null) {
      return null;
    }
    Input input = inputOf(question);
    for (Entry entry : entries) {
      if (entry.input.isSameAs(input)) {
        if (!(entry.outcome instanceof Allocated found)) {
          time.timedOutOn(job, question.node.name());
          return entry.outcome;
        }
        if (found.isFor(question.claims)) {
          return found;
        }
      }
    }
    return null;
  }

  /** Returns whether any search on the node is remembered. */
  boolean concerns(String node) {
    return byNode.containsKey(node);
  }

  /** Runs some work within the job's share of the time. */
  <T> T within(String job, Function<TimeLimit, T> work) {
    TimeLimit clock = time.start(job);
    T result = work.apply(clock);
    if (clock.isUp() || clock.spent().compareTo(ORDINARY) > 0) {
      time.charge(job, clock.spent());
    }
    return result;
  }

  static boolean isSlow(TimeLimit clock) {
    return clock.isUp() || clock.spent().compareTo(SharedTimeLimit.EASY) > 0;
  }

  /** Records the end of a slow search. One that has done little work was slowed by something else, such as a pause of the process. */
  void record(String job, Question question, AllocationOutcome outcome, TimeLimit clock) {
    if (clock.isUp()) {
      time.timedOutOn(job, question.node.name());
    }
    boolean wasHard =
        clock.work().compareTo(LEAST_FAIR_TRY) >= 0 && (!clock.isUp() || clock.work().compareTo(limit.dividedBy(FAIR_TRY)) >= 0);
    if (wasHard && (clock.isUp() || outcome instanceof Allocated)) {
      byNode.keySet().forEach(node -> byNode.computeIfPresent(node, (_, all) -> unexpired(all)));
      byNode.merge(question.node.name(), List.of(new Entry(inputOf(question), outcome, timers.nanoTime())),
          (older, newest) -> Stream.concat(newest.stream(), older.stream()).limit(MOST_PER_NODE).toList());
    }
  }

  private @Nullable List<Entry> unexpired(List<Entry> entries) {
    long now = timers.nanoTime();
    List<Entry> left = entries.stream().filter(entry -> now - entry.since < REMEMBERED_FOR.toNanos()).toList();
    return left.isEmpty() ? null : left;
  }

  private Input inputOf(Question question) {
    List<@Nullable Object> claims = new ArrayList<>();
    for (ClaimToAllocate claim : question.claims) {
      var spec = claim.claim().getSpec();
      claims.add(spec);
      if (spec != null && spec.getDevices() != null) {
        Stream.ofNullable(spec.getDevices().getRequests()).flatMap(List::stream).flatMap(SlowSearches::classNames).distinct()
            .forEach(name -> claims.add(classes.get(name)));
      }
    }
    List<PoolView> pools = question.pools.pools().stream().filter(PoolView::isUsable).toList();
    return new Input(List.of(question.node.labels(), question.node.declaredFeatures()), claims,
        pools.stream().map(pool -> AllocatorAccess.get().ledger(question.state, pool.model())).toList());
  }

  private static Stream<String> classNames(DeviceRequest request) {
    return request.getExactly() != null
        ? Stream.ofNullable(request.getExactly().getDeviceClassName())
        : Stream.ofNullable(request.getFirstAvailable()).flatMap(List::stream).map(DeviceSubRequest::getDeviceClassName);
  }
}
