package io.berth.objects.internal.defaults;

/** The refusal of an object by an admission step, in the API server's words. */
public final class RejectedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  RejectedException(String message) {
    super(message, null, false, false);
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
