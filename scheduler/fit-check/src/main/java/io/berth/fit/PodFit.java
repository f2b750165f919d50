package io.berth.fit;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The answer for one pod: its node, or the reason why it has none. Immutable. */
public final class PodFit {
  private final String pod;
  private final @Nullable String node;
  private final String reason;
  private final List<String> victims;

  private PodFit(String pod, @Nullable String node, String reason, List<String> victims) {
    this.pod = pod;
    this.node = node;
    this.reason = reason;
    this.victims = List.copyOf(victims);
  }

  static PodFit on(String pod, String node, List<String> victims) {
    return new PodFit(pod, node, "", victims);
  }

  static PodFit nowhere(String pod, String reason) {
    return new PodFit(pod, null, reason, List.of());
  }

  /** Returns the pod's {@code namespace/name}. */
  public String pod() {
    return pod;
  }

  /** Returns whether the pod has a node. */
  public boolean fits() {
    return node != null;
  }

  /** Returns the node that the profile prefers. A scheduler may choose another that fits. */
  public Optional<String> node() {
    return Optional.ofNullable(node);
  }

  /** Returns why the pod has no node, in the words of its condition or of the API server's refusal; empty if it fits. */
  public String reason() {
    return reason;
  }

  /** Returns the {@code namespace/name} of the pods that are evicted for this pod or its gang. */
  public List<String> victims() {
    return victims;
  }

  @Override
  public String toString() {
    if (node == null) {
      return pod + " does not fit: " + reason;
    }
    return pod + " fits on " + node + (victims.isEmpty() ? "" : " without " + String.join(", ", victims));
  }
}
