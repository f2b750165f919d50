package io.berth.framework;

import io.berth.framework.model.PodInfo;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The state of a pod that is not bound yet: where it waits, since when, and for which plugins. Immutable. Has no counterpart upstream.
 *
 * <p>A pod is <em>held</em> while a PreEnqueue, Permit or PreBind plugin keeps it from going on. More room does not help a held pod.
 */
public final class PodWait {
  private final PodInfo pod;
  private final Stage stage;
  private final Instant since;
  private final Map<String, String> holds;
  private final Set<String> rejectedBy;

  /** The stages between a pod's creation and its binding. */
  public enum Stage {
    /** Held outside the queue by a PreEnqueue plugin. */
    PRE_ENQUEUE("PreEnqueue"),
    /** Waiting for its turn. */
    ACTIVE("Active"),
    /** Waiting for its backoff to end. */
    BACKOFF("Backoff"),
    /** Waiting for an event that may make it fit. */
    UNSCHEDULABLE("Unschedulable"),
    /** In its scheduling cycle, a pending PostFilter included. */
    SCHEDULING("Scheduling"),
    /** Reserved on a node, and held by Permit plugins. */
    PERMIT("Permit"),
    /** Reserved on a node, and held by PreBind plugins. */
    PRE_BIND("PreBind"),
    /** Reserved on a node; the binding request is in flight. */
    BIND("Bind");

    private final String text;

    Stage(String text) {
      this.text = text;
    }

    /** Returns the spelling used in messages. */
    @Override
    public String toString() {
      return text;
    }
  }

  private PodWait(PodInfo pod, Stage stage, Instant since, Map<String, String> holds, Set<String> rejectedBy) {
    this.pod = pod;
    this.stage = stage;
    this.since = since;
    this.holds = holds;
    this.rejectedBy = rejectedBy;
  }

  /** Returns the state of a pod that plugins hold, given their reasons by plugin name. */
  public static PodWait held(PodInfo pod, Stage stage, Instant since, Map<String, String> holds) {
    return new PodWait(pod, stage, since, Collections.unmodifiableMap(new TreeMap<>(holds)), Set.of());
  }

  /** Returns the state of a pod that no plugin holds. */
  public static PodWait queued(PodInfo pod, Stage stage, Instant since, Collection<String> rejectedBy) {
    return new PodWait(pod, stage, since, Map.of(), Collections.unmodifiableSet(new TreeSet<>(rejectedBy)));
  }

  /** Returns the pod. From Permit on, its {@link PodInfo#nodeName()} is the node it is reserved on. */
  public PodInfo pod() {
    return pod;
  }

  /** Returns where the pod waits. */
  public Stage stage() {
    return stage;
  }

  /** Returns since when the pod has been held without a break, by any plugin; for other pods, when they were last queued. */
  public Instant since() {
    return since;
  }

  /** Returns the plugins that hold the pod, sorted by name, each with its reason. PreEnqueue stops at the first plugin that refuses. */
  public Map<String, String> holds() {
    return holds;
  }

  /** Returns whether a plugin holds the pod. */
  public boolean isHeld() {
    return !holds.isEmpty();
  }

  /** Returns whether this plugin holds the pod. */
  public boolean isHeldBy(String plugin) {
    return holds.containsKey(plugin);
  }

  /** Returns the plugins that rejected the pod since its last cycle began, sorted by name; empty for a held pod. */
  public Set<String> rejectedBy() {
    return rejectedBy;
  }

  /** Returns the state in words, such as {@code held in PreEnqueue by TeamQuota: team web is at its limit}. */
  public String message() {
    return switch (stage) {
      case PRE_ENQUEUE, PERMIT, PRE_BIND ->
          holds.entrySet().stream()
              .map(hold -> " by " + hold.getKey() + (hold.getValue().isEmpty() ? "" : ": " + hold.getValue()))
              .collect(Collectors.joining(";", "held in " + stage, ""));
      case ACTIVE -> "waiting for its turn";
      case BACKOFF -> "backing off after a failed attempt";
      case UNSCHEDULABLE -> "rejected by " + String.join(", ", rejectedBy);
      case SCHEDULING -> "being scheduled";
      case BIND -> "being bound to " + pod.nodeName();
    };
  }

  @Override
  public String toString() {
    return pod.key() + " is " + message();
  }
}
