package io.berth.whatif;

import java.util.List;

/** Thrown when the manifests, the configuration or a name in a question cannot be used. The message has one line for each error. */
public final class InvalidInputException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String[] errors;

  InvalidInputException(List<String> errors) {
    super(String.join("\n", errors));
    this.errors = errors.toArray(String[]::new);
  }

  /** Returns the errors, each with its place in the input and a way out. */
  public List<String> errors() {
    return List.of(errors);
  }
}
