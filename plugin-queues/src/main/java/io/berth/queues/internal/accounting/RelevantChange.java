package io.berth.queues.internal.accounting;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Tells whether an event has changed some part of an object. It compares once, although every waiting pod's hint asks. */
public final class RelevantChange<T> {
  private final Function<T, Object> part;
  private @Nullable T lastBefore;
  private @Nullable T lastAfter;
  private boolean hasChanged;

  public RelevantChange(Function<T, Object> part) {
    this.part = part;
  }

  /** Returns true for an object that is added or deleted. */
  @SuppressWarnings("ReferenceEquality") // all pods are asked with the same two objects
  public boolean test(@Nullable T before, @Nullable T after) {
    if (before == null || after == null) {
      return true;
    }
    if (before != lastBefore || after != lastAfter) {
      hasChanged = !part.apply(before).equals(part.apply(after));
      lastBefore = before;
      lastAfter = after;
    }
    return hasChanged;
  }
}
