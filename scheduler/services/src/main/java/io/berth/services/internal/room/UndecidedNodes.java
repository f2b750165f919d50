package io.berth.services.internal.room;

import io.berth.framework.Code;
import io.berth.framework.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The nodes for which a Filter plugin has run out of time, so that it is unknown whether the pod fits.
 *
 * <p>The status of such a node is an error, so nothing caches it or takes it for a rejection. Unlike other errors it concerns only its
 * node: an attempt goes on with the other nodes, and ends with the error only if none of them fits.
 *
 * <p>A search for victims reads each failed trial as "more pods must go", so an undecided trial would cost a victim. Such searches run in
 * {@link #avoidedBy}. For example, a pod fits node A without two victims, and it is undecided whether one would do. The search is then
 * repeated with A failing every trial, and takes the victims of node B or none.
 */
public final class UndecidedNodes {
  private static final int MOST_RUNS = 8;

  /** The undecided nodes of the running search for victims, or {@code null} outside of one. */
  private volatile @Nullable Map<String, Status> avoided;

  /** Marks a status through all the places that reword it. */
  private static final class OutOfTime extends Exception {
    private static final long serialVersionUID = 1L;

    OutOfTime() {
      super("it is unknown whether the pod fits the node", null, false, false);
    }
  }

  /** Returns the status of an undecided node. */
  public static Status status(String message) {
    return new Status(Code.ERROR, List.of(message), null, new OutOfTime());
  }

  /** Returns whether the status is that of an undecided node, or of a search that has failed with such nodes left. */
  public static boolean isUndecided(Status status) {
    return status.cause() instanceof OutOfTime;
  }

  /** Records an undecided node for the running search for victims, if there is one. */
  public void record(String node, Status status) {
    Map<String, Status> nodes = avoided;
    if (nodes != null) {
      nodes.putIfAbsent(node, status);
    }
  }

  /** Returns the status that Filter must repeat for the node in the running search for victims, or {@code null}. */
  public @Nullable Status recorded(String node) {
    Map<String, Status> nodes = avoided;
    return nodes == null ? null : nodes.get(node);
  }

  /**
   * Runs a search for victims until a run meets no further undecided node.
   *
   * @param isJustified is asked if nodes were avoided, and returns whether the job needs the result's victims whatever these nodes would
   *     answer
   * @return the result of the last run, or {@code null} if a time-out may be the reason for one of its victims
   */
  public <T> @Nullable T avoidedBy(Supplier<T> search, Predicate<T> isJustified) {
    Map<String, Status> outer = avoided;
    Map<String, Status> nodes = new ConcurrentHashMap<>();
    avoided = nodes;
    T result = null;
    try {
      for (int run = 0; run < MOST_RUNS && result == null; run++) {
        int known = nodes.size();
        T found = search.get();
        result = nodes.size() == known ? found : null;
      }
    } finally {
      avoided = outer;
    }
    return result != null && (nodes.isEmpty() || isJustified.test(result)) ? result : null;
  }
}
