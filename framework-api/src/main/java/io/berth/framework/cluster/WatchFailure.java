package io.berth.framework.cluster;

/**
 * The reason why a watch is not receiving changes at the moment. The watch keeps retrying.
 *
 * @param kind the watched kind
 * @param reason the class of the failure
 * @param detail the message of the server or of the connection; control characters are replaced by spaces
 */
public record WatchFailure(ResourceKind<?> kind, Reason reason, String detail) {
  /** Makes the detail fit for one line of a log. */
  public WatchFailure {
    detail = detail.replaceAll("\\p{Cc}+", " ").strip();
  }

  /** The class of a failure. */
  public enum Reason {
    /** The server does not have the kind: it is too old, or the CustomResourceDefinition is not installed. */
    NOT_SERVED,
    /** The user may not list or watch the kind. */
    FORBIDDEN,
    /** The server does not answer. */
    UNREACHABLE,
    /** The server answers with any other error. */
    ERROR
  }

  /** Returns whether the server lacks or refuses the kind, which lasts until an administrator changes the cluster. */
  public boolean isKindUnavailable() {
    return reason == Reason.NOT_SERVED || reason == Reason.FORBIDDEN;
  }

  /** Returns one line with the cause and, where one is known, the remedy. */
  public String message() {
    return switch (reason) {
      case NOT_SERVED -> "the API server does not serve " + kind + " (it needs a newer Kubernetes or a CustomResourceDefinition)";
      case FORBIDDEN -> "access to " + kind + " is forbidden (if the server has this kind, grant list and watch): " + detail;
      case UNREACHABLE -> "the API server is unreachable: " + detail;
      case ERROR -> "cannot watch " + kind + ": " + detail;
    };
  }
}
