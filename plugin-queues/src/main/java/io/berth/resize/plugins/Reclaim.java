package io.berth.resize.plugins;

import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.reclaim.ReclaimChoice;
import java.util.List;

/** The decision to give a pending pod the room of pods in other queues. Immutable. */
public final class Reclaim {
  private final ReclaimChoice choice;
  private final List<Victim> victims;

  Reclaim(ReclaimChoice choice) {
    this.choice = choice;
    this.victims = choice.victims().stream().map(Victim::new).toList();
  }

  /** Returns the pod that gets the room. */
  public PodInfo pod() {
    return choice.pod();
  }

  /** Returns the name of that pod's queue. */
  public String queue() {
    return choice.queue();
  }

  /** Returns the node on which the room is reserved. */
  public String node() {
    return choice.node();
  }

  /**
   * Returns the victims in the order in which they were checked. Empty if pods that are leaving anyway release enough. If the job also
   * needs a preemption, the victims in its own queue come first.
   */
  public List<Victim> victims() {
    return victims;
  }

  @Override
  public String toString() {
    return "pod " + pod().key() + " of queue " + queue() + " reclaims room on node " + node()
        + (victims.isEmpty() ? " from pods that are leaving" : "");
  }

  /** A pod that is evicted. Immutable. */
  public static final class Victim {
    private final ReclaimChoice.Victim choice;

    private Victim(ReclaimChoice.Victim choice) {
      this.choice = choice;
    }

    /** Returns the pod. */
    public PodInfo pod() {
      return choice.pod();
    }

    /** Returns the name of its queue. */
    public String queue() {
      return choice.queue();
    }

    /** Returns the rule that allows the eviction, in words. */
    public String reason() {
      return choice.reason();
    }
  }
}
