package io.berth.queues.internal.limits;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.model.PodInfo;
import io.berth.resize.queues.Block;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pods that their queues hold, by the queue whose bound is in the way. Pods that every check treats alike stand in one line. */
final class BlockedIndex {
  static final Comparator<Held> LONGEST_WAITING_FIRST = Comparator.comparing(Held::since).thenComparingLong(Held::sequence);

  private final Map<String, Held> byKey = new HashMap<>();
  private final Map<String, Map<Line, NavigableSet<Held>>> linesByQueue = new HashMap<>();
  private long nextSequence;

  /**
   * A held pod.
   *
   * @param since the start of its age, if pods are ordered by that
   * @param sequence grows with the time at which pods were first held
   */
  record Held(PodInfo pod, Line line, Instant since, long sequence) {
    Block hold() {
      return line.hold;
    }
  }

  /**
   * What the pods of a line have in common.
   *
   * @param inputs those of {@link Gangs#inputsOfHold}, or the key of a pod that stands alone
   */
  record Line(Block hold, Object inputs) {}

  @Nullable Held get(String key) {
    return byKey.get(key);
  }

  /** Returns the queues that hold a pod. */
  Set<String> queues() {
    return linesByQueue.keySet();
  }

  /** Adds a pod, or moves it to another line with its waiting time. Without inputs it stands alone. */
  Held put(PodInfo pod, Instant since, Block hold, @Nullable Object inputs) {
    Held old = remove(pod.key());
    var held = new Held(pod, new Line(hold, requireNonNullElse(inputs, pod.key())), since, old == null ? nextSequence++ : old.sequence);
    byKey.put(pod.key(), held);
    linesByQueue.computeIfAbsent(hold.queue(), queue -> new HashMap<>())
        .computeIfAbsent(held.line, line -> new TreeSet<>(LONGEST_WAITING_FIRST)).add(held);
    return held;
  }

  @Nullable Held remove(String key) {
    Held held = byKey.remove(key);
    if (held != null) {
      Map<Line, NavigableSet<Held>> lines = linesOf(held.hold().queue());
      lines.computeIfPresent(held.line, (line, pods) -> pods.remove(held) && pods.isEmpty() ? null : pods);
      if (lines.isEmpty()) {
        linesByQueue.remove(held.hold().queue());
      }
    }
    return held;
  }

  Stream<Held> heldBy(String queue) {
    return linesOf(queue).values().stream().flatMap(Set::stream);
  }

  Stream<Held> firstOfEachLine(String queue) {
    return linesOf(queue).values().stream().map(NavigableSet::first);
  }

  /** Returns the next pod of the line in which this one stands or stood, or {@code null}. */
  @Nullable Held behind(Held held) {
    NavigableSet<Held> pods = linesOf(held.hold().queue()).get(held.line);
    return pods == null ? null : pods.higher(held);
  }

  private Map<Line, NavigableSet<Held>> linesOf(String queue) {
    return linesByQueue.getOrDefault(queue, Map.of());
  }
}
