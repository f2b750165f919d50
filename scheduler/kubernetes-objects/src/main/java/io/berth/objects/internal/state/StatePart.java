package io.berth.objects.internal.state;

import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A part of the stored state, and the ways in which it can shrink. The name and the type are a {@link StateFormat}. The functions are
 * called on a worker, and only if the state is large.
 *
 * @param abbreviation removes from an entry what its reader can do without, as {@link ShortUids} does
 * @param approximations ever coarser versions of all entries, which are tried before an entry is left out
 * @param cut the last resort, which by default leaves out the first entries
 */
public record StatePart<T>(String name, Class<T> type, Rank rank, UnaryOperator<T> abbreviation,
    List<UnaryOperator<List<T>>> approximations, Cut<T> cut) {

  /** Returns the entries without at least this fraction of their content. The fraction is above zero, and at most one. */
  @FunctionalInterface
  public interface Cut<T> {
    List<T> apply(List<T> entries, double fraction);
  }

  /** The order in which parts shrink if the state is too large. */
  public enum Rank {
    /** Past usage, which only shifts the shares. */
    USAGE,
    /** Ages, protections, brakes and clocks. Without them, a job may wait longer or be evicted again. */
    HISTORY,
    /** Reservations and the queues of pods. Without them, a job can lose its nodes, and a queue can exceed its limit. */
    ROOM,
  }

  /** The entries of a part in a stable order. The first ones are left out if the state is too large. */
  public record Content<T>(StatePart<T> part, List<T> entries) {}

  public static <T> StatePart<T> of(String name, Class<T> type, Rank rank) {
    return new StatePart<>(name, type, rank, UnaryOperator.identity(), List.of(),
        (entries, fraction) -> entries.subList((int) Math.ceil(entries.size() * fraction), entries.size()));
  }

  public StatePart<T> abbreviatedBy(UnaryOperator<T> function) {
    return new StatePart<>(name, type, rank, function, approximations, cut);
  }

  public StatePart<T> approximatedBy(List<UnaryOperator<List<T>>> functions) {
    return new StatePart<>(name, type, rank, abbreviation, functions, cut);
  }

  public StatePart<T> cutBy(Cut<T> function) {
    return new StatePart<>(name, type, rank, abbreviation, approximations, function);
  }

  public Content<T> with(List<T> entries) {
    return new Content<>(this, entries);
  }
}
