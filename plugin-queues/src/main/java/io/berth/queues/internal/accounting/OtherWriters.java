package io.berth.queues.internal.accounting;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects another program that writes the status of queues. A version of a queue shows a foreign write if its status differs from the one
 * that was last written here, and if that version was neither the base nor the result of an own write, as those of a lagging watch are.
 * One such write may be a restore or an edit by hand, so only a series counts.
 */
final class OtherWriters {
  private static final int SERIES = 3;
  private static final Duration LONGEST_GAP = Duration.ofMinutes(1);
  private static final int KEPT_VERSIONS = 16;

  private final Map<String, Writes> byQueue = new HashMap<>();
  private final Duration longestGap;

  private static final class Writes {
    final Deque<String> knownVersions = new ArrayDeque<>();
    @Nullable Object content;
    Instant lastOverwritten = Instant.MIN;
    int overwritten;

    void know(String version) {
      knownVersions.addLast(version);
      if (knownVersions.size() > KEPT_VERSIONS) {
        knownVersions.removeFirst();
      }
    }
  }

  /** Takes the least time between two own writes, by which the foreign writes of a series are further apart. */
  OtherWriters(Duration interval) {
    longestGap = LONGEST_GAP.plus(interval);
  }

  /** Records a successful write, with the resource versions before and after it. */
  void wrote(String queue, String base, String result, Object content) {
    Writes writes = byQueue.computeIfAbsent(queue, _ -> new Writes());
    writes.know(base);
    writes.know(result);
    writes.content = content;
  }

  /** Records the version of a queue that the watch shows, and returns whether it completes a series of foreign writes. */
  boolean completesSeries(String queue, String version, Supplier<Object> content, Instant now) {
    Writes writes = byQueue.get(queue);
    if (writes == null || writes.content == null || writes.knownVersions.contains(version) || writes.content.equals(content.get())) {
      return false;
    }
    writes.content = null; // each own write can be overwritten once
    writes.overwritten = now.isAfter(writes.lastOverwritten.plus(longestGap)) ? 1 : writes.overwritten + 1;
    writes.lastOverwritten = now;
    return writes.overwritten >= SERIES;
  }

  void forget(String queue) {
    byQueue.remove(queue);
  }
}
