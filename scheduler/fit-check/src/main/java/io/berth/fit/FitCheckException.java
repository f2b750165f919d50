package io.berth.fit;

import io.berth.framework.cluster.ResourceKind;
import org.jspecify.annotations.Nullable;

/** A question that a {@link FitCheck} could not answer. The message names the cause. A pod that does not fit is an answer instead. */
public final class FitCheckException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  FitCheckException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  static FitCheckException needing(ResourceKind<?> kind) {
    return new FitCheckException("the question needs " + kind + ", which cannot be listed; grant list and watch", null);
  }
}
