package io.berth.whatif.internal.questions;

import io.berth.whatif.internal.input.Input;
import org.jspecify.annotations.Nullable;

/**
 * The object that a question is about.
 *
 * @param name the name of an object of the input, or of the manifests
 * @param manifests the file or object that the caller has given, or {@code null} for an object of the input
 */
public record Subject(String name, @Nullable Input manifests) {
  /** Returns whether the object is not one of the input. */
  boolean isFile() {
    return manifests != null;
  }

  @Override
  public String toString() {
    return name;
  }
}
