package io.berth.services.internal.ports;

import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the refusals of users' eviction rules to the searches that meet them. A search only learns that it has too few victims, while its
 * pod's condition must give the rule's reason.
 */
public final class RuleRefusals {
  /** A rule may give another reason for each victim. */
  public static final int MOST_REASONS = 3;

  private final List<Consumer<Refused>> listeners = new ArrayList<>();

  /**
   * One answer of a rule.
   *
   * @param preemptor {@code null} if the victim may not move for any pod
   * @param node the victim's, or the empty string if the preemptor may evict no pod
   */
  public record Refused(String plugin, String reason, boolean isForPlan, @Nullable PodInfo preemptor, String node) {}

  public void addListener(Consumer<Refused> listener) {
    listeners.add(listener);
  }

  public void report(Refused refused) {
    listeners.forEach(listener -> listener.accept(refused));
  }

  /** Collects the reasons of all refusals, until the result is closed. */
  public Reasons collect() {
    return new Reasons();
  }

  /** The reasons that one search has met. */
  public final class Reasons implements AutoCloseable {
    private final Set<String> reasons = new LinkedHashSet<>(0);
    private final Consumer<Refused> listener = this::add;

    private Reasons() {
      listeners.add(listener);
    }

    private void add(Refused refused) {
      reasons.add(refused.reason);
    }

    /** Returns the first few. */
    public List<String> list() {
      return reasons.stream().limit(MOST_REASONS).toList();
    }

    @Override
    public void close() {
      listeners.remove(listener);
    }
  }
}
