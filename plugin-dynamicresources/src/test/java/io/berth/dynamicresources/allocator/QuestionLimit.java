package io.berth.dynamicresources.allocator;

import io.berth.framework.Cancellation;
import org.jspecify.annotations.Nullable;

/** Ends a search after a number of questions, which measure its work without a clock. */
final class QuestionLimit implements Cancellation {
  private long left;

  QuestionLimit(long questions) {
    this.left = questions;
  }

  boolean isExceeded() {
    return left < 0;
  }

  @Override
  public @Nullable String reason() {
    return --left < 0 ? "too much work" : null;
  }

  @Override
  public void onCancel(Runnable action) {
    throw new UnsupportedOperationException("a search asks for the reason");
  }
}
