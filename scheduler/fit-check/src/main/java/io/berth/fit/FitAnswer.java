package io.berth.fit;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The answer to a {@link FitQuestion}. It holds no room: other pods may take it at any time. Immutable. */
public final class FitAnswer {
  private final List<PodFit> pods;
  private final List<String> notChecked;
  private final List<String> doubts;
  private final @Nullable String staleReason;

  FitAnswer(List<PodFit> pods, Collection<String> notChecked, List<String> doubts, @Nullable String staleReason) {
    this.pods = List.copyOf(pods);
    this.notChecked = List.copyOf(notChecked);
    this.doubts = List.copyOf(doubts);
    this.staleReason = staleReason;
  }

  /** Returns the answer for each pod, in the question's order. */
  public List<PodFit> pods() {
    return pods;
  }

  /** Returns how many of the pods fit together. */
  public int fitting() {
    return (int) pods.stream().filter(PodFit::fits).count();
  }

  /** Returns whether all pods fit together. */
  public boolean allFit() {
    return pods.stream().allMatch(PodFit::fits);
  }

  /** Returns the reason of the first pod that does not fit. */
  public Optional<String> reason() {
    return pods.stream().filter(pod -> !pod.fits()).map(PodFit::reason).findFirst();
  }

  /** Returns the {@code namespace/name} of all pods that are evicted; none unless the question allows preemption. */
  public List<String> victims() {
    return pods.stream().flatMap(pod -> pod.victims().stream()).distinct().toList();
  }

  /** Returns what could make the cluster decide otherwise, one line for each. The wording may change. */
  public List<String> notChecked() {
    return notChecked;
  }

  /**
   * Returns the reasons to distrust this answer in particular; empty if there are none. They are the {@link #staleReason}, and the lines of
   * {@link #notChecked} about what the check could not see or the question lacks, such as a forbidden kind. The wording may change.
   *
   * <p>Other doubts are a pod without a queue, a gang in a format that the profile does not read, a search for a gang that has given up, a
   * plugin that holds a pod in PreEnqueue or answers later in PostFilter, and a running gang that has lost a member.
   */
  public List<String> doubts() {
    return doubts;
  }

  /** Returns why the check's view was out of date, such as an unreachable API server. The answer is then for the last known state. */
  public Optional<String> staleReason() {
    return Optional.ofNullable(staleReason);
  }

  /** Returns a summary for a log. */
  @Override
  public String toString() {
    var text = new StringJoiner("\n").add(fitting() + " of " + pods.size() + " pods fit");
    pods.stream().filter(pod -> !pod.fits()).limit(1).forEach(pod -> text.add(pod.toString()));
    if (!victims().isEmpty()) {
      text.add("victims: " + String.join(", ", victims()));
    }
    staleReason().ifPresent(reason -> text.add("stale: " + reason));
    notChecked.forEach(gap -> text.add("not checked: " + gap));
    return text.toString();
  }
}
