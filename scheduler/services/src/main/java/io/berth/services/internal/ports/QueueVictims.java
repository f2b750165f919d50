package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The port through which a preemption has the tenant queues choose the victims of their jobs. Any other pod gets upstream's victims. */
public final class QueueVictims {
  private @Nullable Search search;

  /** The search of the queues. Its possible victims are running pods that the preemptor's {@link VictimRules} allow. */
  public interface Search {
    boolean serves(PodInfo preemptor);

    /** Returns the queue of a pod that this search {@link #serves}. */
    String queueOf(PodInfo pod);

    /** Returns whether the pod needs room within its quota, and a preemptor of another queue will borrow. */
    boolean isOwnerAgainst(PodInfo pod, PodInfo preemptor);

    /** Searches inside the cycle of a pod or a resize, where no trial may run. */
    Optional<Found> forPod(PodInfo pod, List<PodInfo> possible, DryRuns dryRuns, DisruptionBudgets budgets);

    /** Has a pod retried at the events of the filters that have rejected nodes in its dry run. */
    default void refusedWithoutVictims(PodInfo pod, List<Status> rejections) {}

    /** Searches for the gang's missing core among these members, or for one further pod or subgroup. */
    Optional<Found> forGang(PodGroupState gang, List<PodInfo> members, List<PodInfo> possible, DisruptionBudgets budgets);
  }

  /** The filters of a pod's cycle. */
  public interface DryRuns {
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
  public record Found(List<PodInfo> placed, List<PodInfo> victims, List<PodInfo> awaited) {}

  private QueueVictims() {}

  /** Returns the instance of the handle's scheduler. */
  public static QueueVictims of(Handle handle) {
    return handle.shared(QueueVictims.class, QueueVictims::new);
  }

  /** Call it while plugins are created. */
  public void provide(Search ofQueues) {
    search = ofQueues;
  }

  /** Returns the pod's queue, or the empty string. */
  public String queueOf(PodInfo pod) {
    return searchFor(pod).map(queues -> queues.queueOf(pod)).orElse("");
  }

  public boolean isOwnerAgainst(PodInfo pod, PodInfo preemptor) {
    return searchFor(preemptor).filter(queues -> queues.isOwnerAgainst(pod, preemptor)).isPresent();
  }

  /** Returns the search if the preemptor has a queue. */
  public Optional<Search> searchFor(PodInfo preemptor) {
    return Optional.ofNullable(search).filter(queues -> queues.serves(preemptor));
  }
}
