package io.berth.services.internal.gangs;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.state.StoredState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The gangs that were evicted because they could not start. Their replacements will probably fail too, so for one period they let waiting
 * jobs pass. They are held before the scheduling queue, where they evict nothing and get no turn. That gate opens only while a replacement
 * fits into free room that no other job can use.
 */
final class YieldingGangs {
  private static final Duration LONGEST_STORED = Duration.ofDays(1);

  private final Handle handle;
  private final StoredState storedState;
  private final UnplacedJobs waiting;
  /** By the ID of the gang. */
  private final Map<String, Yield> yields = new TreeMap<>();

  /** A gang's ID, the kubelet's reason, and the end of the period. Also its form in the stored state. */
  record Yield(String gang, String reason, Instant until) {}

  YieldingGangs(Handle handle, StoredState storedState, UnplacedJobs waiting, Runnable onRestored) {
    this.handle = handle;
    this.storedState = storedState;
    this.waiting = waiting;
    storedState.add("yieldingGangs", Yield.class, () -> List.copyOf(yields.values()), entries -> entries.forEach(stored -> {
      begin(new Yield(stored.gang, stored.reason, storedState.atMost(LONGEST_STORED, stored.until)));
      onRestored.run();
    }));
  }

  void begin(Yield entry) {
    yields.put(entry.gang, entry);
    close(entry);
    storedState.changed();
  }

  boolean isEmpty() {
    return yields.isEmpty();
  }

  boolean contains(PodInfo pod) {
    return !yields.isEmpty() && handle.podGroups().of(pod) instanceof IndexedGroup gang && yields.containsKey(gang.id());
  }

  /** Opens or closes each gate. The test returns whether any other job would start in the room that is free or coming free. */
  void review(BooleanSupplier othersCanStart) {
    Instant now = handle.timers().now();
    for (Yield entry : List.copyOf(yields.values())) {
      IndexedGroup gang = index().withId(entry.gang);
      List<PodInfo> pending = gang == null ? List.of() : gang.pending();
      boolean wasClosed = index().setHold(entry.gang, null); // a trial would meet the gate too
      if (!now.isBefore(entry.until) || (!wasClosed && gang != null && gang.hasMinimum() && pending.isEmpty())) {
        yields.remove(entry.gang);
        storedState.changed();
        handle.activator().activate(pending);
      } else if (pending.isEmpty() || !waiting.wouldStart(pending.get(0), List.of()) || othersCanStart.getAsBoolean()) {
        close(entry);
        handle.activator().activate(wasClosed ? List.of() : pending);
      } else {
        handle.activator().activate(pending);
      }
    }
  }

  private void close(Yield entry) {
    index().setHold(entry.gang,
        "its last pods could not start (" + entry.reason + "), so it takes only room that no other job waits for until "
            + entry.until + "; correct the cause that their events name");
  }

  private PodGroupIndex index() {
    return PodGroupIndex.of(handle);
  }
}
