package io.berth.services.internal.ports;

import io.berth.framework.Status;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import java.util.List;
import java.util.Optional;

/** The queues' search for the victims of their jobs. It chooses among running pods that the preemptor's {@link VictimRules} allow. */
public interface QueueSearch {
  /** Returns the queue of a pod that {@linkplain QueueRules#searchFor has this search}. */
  String queueOf(PodInfo pod);

  /** Returns whether the pod is within its quota and needs the room of another queue's preemptor, which will borrow. */
  boolean isOwnerAgainst(PodInfo pod, PodInfo preemptor);

  /** Searches inside the cycle of a pod or a resize, where no trial may run. */
  Optional<Found> forPod(PodInfo pod, List<PodInfo> possible, DryRuns dryRuns, DisruptionBudgets budgets);

  /** Has a pod retried at the events of the filters that have rejected nodes in its dry run. */
  default void refusedWithoutVictims(PodInfo pod, List<Status> rejections) {}

  /** Searches for the gang's missing core among these members, or for one further pod or subgroup. */
  Optional<Found> forGang(PodGroupState gang, List<PodInfo> members, List<PodInfo> possible, DisruptionBudgets budgets);

  /** The filters of a pod's cycle. */
  interface DryRuns {
    /** Returns the pods that are leaving anyway, and whose room the preemptor may take. */
    List<PodInfo> leaving();

    boolean mayHelpOn(String node);

    /** Returns whether the pod fits the node without the victims and the leaving pods. */
    boolean fits(String node, List<PodInfo> victims);

    /** Returns whether a plugin rejects the node even without its leaving pods. An error or a time-out is no rejection. */
    boolean needsVictimsOn(String node);
  }

  /**
   * A choice.
   *
   * @param placed the winners, each with its node
   * @param awaited the pods that are leaving anyway, and that a gang counts on
   */
  record Found(List<PodInfo> placed, List<PodInfo> victims, List<PodInfo> awaited) {}
}
