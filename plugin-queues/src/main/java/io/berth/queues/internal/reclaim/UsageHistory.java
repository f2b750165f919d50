package io.berth.queues.internal.reclaim;

import io.berth.objects.internal.state.StatePart;
import io.berth.objects.internal.state.StatePart.Rank;
import io.berth.objects.internal.state.StoredParts.Snapshot;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.state.StoredState;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Each queue's usage over a sliding window, as a fraction of the cluster. It advances in sixtieths of the window.
 *
 * <p>The stored state has the steps and the present allocation, and is written when that allocation changes. A steady cluster thus needs
 * few writes. For example, a leader writes at 10:00 that a queue has 8 GPUs, and is killed at 10:04. Its successor starts a minute later,
 * and adds five minutes of 8 GPUs to the steps.
 */
final class UsageHistory {
  private static final int STEPS = 60;
  private static final MathContext STORED_DIGITS = new MathContext(4);

  /** Old usage first loses its detail, and then its oldest steps. */
  static final StatePart<Stored> PART = StatePart.of("usage", Stored.class, Rank.USAGE)
      .approximatedBy(List.of(steps -> averaged(steps, 6), steps -> averaged(steps, 20), steps -> averaged(steps, STEPS)));

  private final long stepMillis;
  private final Runnable onNewAllocation;
  private final Deque<Step> window = new ArrayDeque<>();
  private Step current = new Step();
  private long recordedUntil;
  private Map<String, ShareAmounts> allocated = Map.of();
  private ShareAmounts total = ShareAmounts.ZERO;
  private Map<String, ShareAmounts> fractions = Map.of();

  /** Amounts integrated over milliseconds. */
  private static final class Step {
    final Map<String, ShareAmounts> used = new HashMap<>();
    ShareAmounts capacity = ShareAmounts.ZERO;

    void add(Map<String, ShareAmounts> usage, ShareAmounts total, long factor) {
      usage.forEach((queue, amounts) -> used.put(queue, plus(used.getOrDefault(queue, ShareAmounts.ZERO), amounts, factor)));
      capacity = plus(capacity, total, factor);
    }

    private static ShareAmounts plus(ShareAmounts sum, ShareAmounts term, long factor) {
      return ShareAmounts.of(resource -> sum.get(resource).add(term.get(resource).multiply(BigDecimal.valueOf(factor))));
    }
  }

  /** A step of a node pool in the stored state. The amounts are CPU, memory and GPUs, integrated over milliseconds. */
  record Stored(String pool, Instant start, List<Double> capacity, Map<String, List<Double>> used) {
    Stored {
      if (!Stream.concat(Stream.of(capacity), used.values().stream()).allMatch(Stored::isValid)) {
        throw new IllegalArgumentException("amounts must be three numbers that are not negative");
      }
    }

    private static boolean isValid(List<Double> amounts) {
      return amounts.size() == QueueResource.values().length && amounts.stream().allMatch(each -> each >= 0 && Double.isFinite(each));
    }
  }

  UsageHistory(Duration length, Instant start, Runnable onNewAllocation) {
    this.onNewAllocation = onNewAllocation;
    stepMillis = Math.max(1, length.toMillis() / STEPS);
    recordedUntil = start.toEpochMilli();
  }

  /** Records the amounts that hold from now on. */
  void record(Instant now, Map<String, ShareAmounts> newAllocated, ShareAmounts newTotal) {
    long end = now.toEpochMilli();
    boolean advanced = end >= stepEnd();
    recordedUntil = Math.max(recordedUntil, end - (STEPS + 2) * stepMillis);
    while (end >= stepEnd()) {
      integrateUntil(stepEnd());
      window.add(current);
      current = new Step();
      if (window.size() > STEPS) {
        window.remove();
      }
    }
    integrateUntil(Math.max(end, recordedUntil));
    if (!newAllocated.equals(allocated) || !newTotal.equals(total)) {
      onNewAllocation.run();
    }
    allocated = newAllocated;
    total = newTotal;
    if (advanced) {
      fractions = sumUp();
    }
  }

  private long stepEnd() {
    return (Math.floorDiv(recordedUntil, stepMillis) + 1) * stepMillis;
  }

  private void integrateUntil(long end) {
    current.add(allocated, total, end - recordedUntil);
    recordedUntil = end;
  }

  private Map<String, ShareAmounts> sumUp() {
    var sum = new Step();
    window.forEach(step -> sum.add(step.used, step.capacity, 1));
    sum.used.replaceAll((queue, used) -> ShareAmounts.of(resource -> sum.capacity.get(resource).signum() == 0
        ? BigDecimal.ZERO
        : used.get(resource).divide(sum.capacity.get(resource), MathContext.DECIMAL32)));
    return sum.used;
  }

  Map<String, ShareAmounts> fractions() {
    return fractions;
  }

  Instant nextStep() {
    return Instant.ofEpochMilli(stepEnd());
  }

  /** Returns the steps until now, oldest first. It changes nothing, so storing them has no effect on the shares. */
  Snapshot<Stored> save(String pool, Instant now) {
    UsageHistory frozen = copy();
    return () -> frozen.copy().advanceAndSave(pool, now);
  }

  /** The steps of the window no longer change, and are shared. */
  private UsageHistory copy() {
    var copy = new UsageHistory(Duration.ofMillis(stepMillis * STEPS), Instant.ofEpochMilli(recordedUntil), () -> {});
    copy.window.addAll(window);
    copy.current.used.putAll(current.used);
    copy.current.capacity = current.capacity;
    copy.allocated = new HashMap<>(allocated);
    copy.total = total;
    return copy;
  }

  private List<Stored> advanceAndSave(String pool, Instant now) {
    record(now, allocated, total);
    window.add(current);

    List<Stored> steps = new ArrayList<>();
    long start = stepEnd() - window.size() * stepMillis;
    for (Step step : window) {
      steps.add(stored(pool, Instant.ofEpochMilli(start), step.capacity, step.used));
      start += stepMillis;
    }
    return steps;
  }

  /**
   * Replaces each run of so many steps of a pool with its average, which compresses better. The sums over the window stay, so a new leader
   * starts with the same fractions. The last step of each pool is incomplete, and is left as it is.
   */
  private static List<Stored> averaged(List<Stored> steps, int length) {
    List<Stored> result = new ArrayList<>();
    for (List<Stored> ofPool : steps.stream().collect(Collectors.groupingBy(Stored::pool, TreeMap::new, Collectors.toList())).values()) {
      ofPool.subList(0, ofPool.size() - 1).stream().gather(Gatherers.windowFixed(length)).forEach(run -> result.addAll(levelled(run)));
      result.add(ofPool.getLast());
    }
    result.sort(Comparator.comparing(Stored::start));
    return result;
  }

  private static List<Stored> levelled(List<Stored> run) {
    Map<String, List<List<Double>>> byQueue = new HashMap<>();
    run.forEach(step -> step.used.forEach((queue, amounts) -> byQueue.computeIfAbsent(queue, _ -> new ArrayList<>()).add(amounts)));
    Map<String, List<Double>> used = new HashMap<>();
    byQueue.forEach((queue, amounts) -> used.put(queue, average(amounts, run.size())));
    List<Double> capacity = average(run.stream().map(Stored::capacity).toList(), run.size());
    return run.stream().map(step -> new Stored(step.pool, step.start, capacity, used)).toList();
  }

  private static List<Double> average(List<List<Double>> amounts, int steps) {
    return IntStream.range(0, QueueResource.values().length)
        .mapToObj(resource -> BigDecimal.valueOf(amounts.stream().mapToDouble(each -> each.get(resource) / steps).sum()))
        .map(average -> average.round(STORED_DIGITS).doubleValue()).toList();
  }

  /** Returns the allocation that holds from now on, as a step of one millisecond. */
  Stored saveAllocation(String pool, Instant now) {
    return stored(pool, now, total, allocated);
  }

  private static Stored stored(String pool, Instant start, ShareAmounts capacity, Map<String, ShareAmounts> usage) {
    Map<String, List<Double>> used = new HashMap<>();
    usage.forEach((queue, amounts) -> used.put(queue, rounded(amounts)));
    used.values().removeIf(rounded(ShareAmounts.ZERO)::equals);
    return new Stored(pool, start, rounded(capacity), used);
  }

  /**
   * Replaces the history. Each stored step goes to the step in which it began, so the window may have another length now. The last
   * allocation counts until now, or until its leader must have ended. Any later time has neither usage nor capacity, and so changes no
   * fraction.
   */
  void restore(List<Stored> stored, @Nullable Stored lastAllocation, Instant now) {
    recordedUntil = now.toEpochMilli();
    Instant oldest = Instant.ofEpochMilli(stepEnd() - (STEPS + 1) * stepMillis);
    List<Step> steps = Stream.generate(Step::new).limit(STEPS + 1).toList();
    for (Stored step : stored) {
      if (!step.start.isBefore(oldest)) {
        int index = step.start.isAfter(now) ? STEPS : (int) (Duration.between(oldest, step.start).toMillis() / stepMillis);
        steps.get(index).add(exact(step.used), exact(step.capacity), 1);
      }
    }
    if (lastAllocation != null) {
      addTimeAfterWrite(lastAllocation, steps, oldest.toEpochMilli());
    }
    window.clear();
    window.addAll(steps.subList(0, STEPS));
    current = steps.get(STEPS);
    fractions = sumUp();
  }

  private void addTimeAfterWrite(Stored allocation, List<Step> steps, long firstStart) {
    long written = allocation.start.toEpochMilli();
    long end = Math.min(recordedUntil, written + StoredState.WRITE_PERIOD.toMillis());
    long stepStart = firstStart;
    for (Step step : steps) {
      long overlap = Math.min(end, stepStart + stepMillis) - Math.max(written, stepStart);
      if (overlap > 0) {
        step.add(exact(allocation.used), exact(allocation.capacity), overlap);
      }
      stepStart += stepMillis;
    }
  }

  private static List<Double> rounded(ShareAmounts amounts) {
    return Stream.of(QueueResource.values()).map(each -> Math.max(0, amounts.get(each).round(STORED_DIGITS).doubleValue())).toList();
  }

  private static Map<String, ShareAmounts> exact(Map<String, List<Double>> byQueue) {
    return byQueue.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, queue -> exact(queue.getValue())));
  }

  private static ShareAmounts exact(List<Double> amounts) {
    return ShareAmounts.of(resource -> BigDecimal.valueOf(amounts.get(List.of(QueueResource.values()).indexOf(resource))));
  }
}
