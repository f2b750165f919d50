package io.berth.objects.internal.state;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The state that a scheduler stores for the next leader, as the owner of one part sees it. */
public interface StoredParts {
  /** An immutable copy of what a part stores. It is taken on the scheduler's thread, and a worker turns it into entries. */
  @FunctionalInterface
  interface Snapshot<T> {
    /** Returns immutable entries in a stable order. The first ones are left out if the state is too large. */
    List<T> entries();

    static <T> Snapshot<T> of(List<T> entries) {
      List<T> copy = List.copyOf(entries);
      return () -> copy;
    }

    /** Consumes the stream now, and calls its suppliers later. */
    static <T> Snapshot<T> deferring(Stream<Supplier<T>> entries) {
      List<Supplier<T>> suppliers = entries.toList();
      return () -> suppliers.stream().map(Supplier::get).toList();
    }
  }

  /**
   * Adds a part before the scheduler starts. Parts are restored in this order.
   *
   * @param restore is called only if there is a usable state, and after a failed read while cycles run already. Its entries may be
   *     outdated or abbreviated, and the scheduler may have entries of its own
   */
  <T> void add(StatePart<T> part, Supplier<Snapshot<T>> save, Consumer<List<T>> restore);

  /** Adds a part whose entries are cheap enough to be created on the scheduler's thread. */
  default <T> void add(String name, Class<T> type, StatePart.Rank rank, Supplier<List<T>> save, Consumer<List<T>> restore) {
    add(StatePart.of(name, type, rank), () -> Snapshot.of(save.get()), restore);
  }

  /** Adds such a part with the rank {@code HISTORY}. */
  default <T> void add(String name, Class<T> type, Supplier<List<T>> save, Consumer<List<T>> restore) {
    add(name, type, StatePart.Rank.HISTORY, save, restore);
  }

  /** Requests a write in a later task. */
  void changed();
}
