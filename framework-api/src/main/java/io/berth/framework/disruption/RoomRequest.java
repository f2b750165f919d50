package io.berth.framework.disruption;

import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The result of a search: the pods that get room, and the victims that give it up. Immutable. */
public final class RoomRequest {
  private final String plugin;
  private final EvictionCause cause;
  private final List<Placement> placements;
  private final List<Victim> victims;
  private final List<PodInfo> awaited;
  private final EvictionLimits limits;
  private final boolean respectsBudgets;
  private final boolean resumed;
  private final boolean allOrNothing;

  /**
   * Room for one pod on one node.
   *
   * @param pod a pending pod, a pod with a deferred resize, or a stand-in with a UID of its own
   * @param standIn whether the pod only stands for a replacement that does not exist yet; see {@link Reservation#handOver}
   */
  public record Placement(PodInfo pod, String node, boolean standIn) {
    @Override
    public String toString() {
      return pod.key() + " on " + node;
    }
  }

  /**
   * A pod that leaves its node. One that is terminating already is only waited for.
   *
   * @param cause the request's cause, except that one plan can have moves and evictions
   * @param message the text of the pod's event
   */
  public record Victim(PodInfo pod, EvictionCause cause, String message) {}

  private RoomRequest(Builder builder) {
    plugin = builder.plugin;
    cause = builder.cause;
    placements = List.copyOf(builder.placements);
    victims = List.copyOf(builder.victims);
    awaited = List.copyOf(builder.awaited);
    limits = builder.limits;
    respectsBudgets = builder.respectsBudgets || cause.isPlan();
    resumed = builder.resumed;
    allOrNothing = builder.allOrNothing;
  }

  /** Starts a request in the name of a plugin. A plan that evicts any pod without a new node has the cause {@code PLAN_EVICTION}. */
  public static Builder builder(String plugin, EvictionCause cause) {
    return new Builder(plugin, cause);
  }

  /** Returns the name of the plugin that searched. */
  public String plugin() {
    return plugin;
  }

  /** Returns the cause, which decides how victims are evicted and what is held; see {@link RoomService}. */
  public EvictionCause cause() {
    return cause;
  }

  /** Returns the winners with their nodes, at least one. */
  public List<Placement> placements() {
    return placements;
  }

  /** Returns the victims in the order of their eviction. Empty if pods that are leaving anyway release enough. */
  public List<Victim> victims() {
    return victims;
  }

  /** Returns the other leaving pods that the search has counted on. Those on the winners' nodes need not be listed. */
  public List<PodInfo> awaited() {
    return awaited;
  }

  /** Returns the limits that the request must pass. */
  public EvictionLimits limits() {
    return limits;
  }

  /** Returns whether victims are removed through the Eviction API, which enforces disruption budgets. Otherwise they are deleted. */
  public boolean respectsBudgets() {
    return respectsBudgets;
  }

  /** Returns whether the request continues one that an earlier scheduler has made. Such a request evicts no pod. */
  public boolean isResumed() {
    return resumed;
  }

  /**
   * Returns whether the winners need each other, as the members of a gang do. If one loses its room, the others lose theirs and no further
   * pod is evicted. All are tried again after five seconds.
   */
  public boolean isAllOrNothing() {
    return allOrNothing;
  }

  /** Returns cause, winners and victims by name, such as {@code reclaim for a/job on n1, victims b/web-1, b/web-2}. */
  @Override
  public String toString() {
    return (resumed ? "resumed " : "") + (cause.isPlan() ? "plan" : cause) + " for "
        + placements.stream().map(Placement::toString).collect(Collectors.joining(", "))
        + victimsInWords();
  }

  private String victimsInWords() {
    if (!victims.isEmpty()) {
      return (victims.size() == 1 ? ", victim " : ", victims ")
          + victims.stream().map(victim -> victim.pod().key()).collect(Collectors.joining(", "));
    }
    // A resumed request does not know which of the leaving pods were evicted for it.
    return resumed && !awaited.isEmpty()
        ? ", waiting for " + awaited.stream().map(PodInfo::key).distinct().collect(Collectors.joining(", "))
        : ", no victims";
  }

  /** A builder of requests. */
  public static final class Builder {
    private final String plugin;
    private final EvictionCause cause;
    private final List<Placement> placements = new ArrayList<>();
    private final List<Victim> victims = new ArrayList<>();
    private final List<PodInfo> awaited = new ArrayList<>();
    private EvictionLimits limits = EvictionLimits.NONE;
    private boolean respectsBudgets;
    private boolean resumed;
    private boolean allOrNothing;

    private Builder(String plugin, EvictionCause cause) {
      this.plugin = plugin;
      this.cause = cause;
    }

    /** Adds a winner: a pending pod, or a pod with a deferred resize on its own node. */
    public Builder place(PodInfo pod, String node) {
      placements.add(new Placement(pod, node, false));
      return this;
    }

    /** Adds room for a pod that does not exist yet. */
    public Builder placeStandIn(PodInfo standIn, String node) {
      placements.add(new Placement(standIn, node, true));
      return this;
    }

    /** Adds a victim of the request's cause, with the text of its event. */
    public Builder evict(PodInfo pod, String message) {
      return evict(pod, cause, message);
    }

    /** Adds a victim with a cause of its own. */
    public Builder evict(PodInfo pod, EvictionCause victimCause, String message) {
      victims.add(new Victim(pod, victimCause, message));
      return this;
    }

    /** Adds a pod that {@linkplain RoomService#isLeaving is leaving} anyway, and whose room a winner needs. */
    public Builder await(PodInfo pod) {
      awaited.add(pod);
      return this;
    }

    /** Sets the limits, which do not apply to preemption. */
    public Builder limits(EvictionLimits value) {
      limits = value;
      return this;
    }

    /** Sets whether victims are removed through the Eviction API. Those of plans always are. */
    public Builder respectBudgets(boolean value) {
      respectsBudgets = value;
      return this;
    }

    /** Marks the request as {@linkplain RoomRequest#isResumed resumed}. */
    public Builder resumed() {
      resumed = true;
      return this;
    }

    /** Sets whether the request is {@linkplain RoomRequest#isAllOrNothing all or nothing}. */
    public Builder allOrNothing(boolean value) {
      allOrNothing = value;
      return this;
    }

    /**
     * Returns the request.
     *
     * @throws IllegalStateException if it has no winner
     */
    public RoomRequest build() {
      if (placements.isEmpty()) {
        throw new IllegalStateException("a request for room needs at least one placement");
      }
      return new RoomRequest(this);
    }
  }
}
