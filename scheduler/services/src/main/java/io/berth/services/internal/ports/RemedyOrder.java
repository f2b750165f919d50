package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.services.internal.base.GangLookup;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The remedies that come before a plan. Only tenant queues have any: room that is coming free, a reclaim and a preemption. */
public final class RemedyOrder {
  private Earlier earlier = new Earlier() {};
  private final List<Runnable> beforeCycle = new ArrayList<>();
  private Consumer<PodInfo> beforeAttempt = pod -> {};

  /** The planner's questions to the earlier remedies. For the scheduler's thread, outside of trials. */
  public interface Earlier {
    /** Returns whether one of them has yet to refuse the pending pod. The pod has another cycle after the last refusal. */
    default boolean haveYetToRefuse(PodInfo pod) {
      return false;
    }

    /** Divides waiting jobs, each given by one pod, into the ranks in which a plan serves them: jobs within their quota come first. */
    default List<List<PodInfo>> ownersFirst(List<PodInfo> jobs) {
      return List.of(jobs);
    }

    /** Drops their refusals of the pod, because a protection has ended. */
    default void startOver(PodInfo pod) {}

    /**
     * Returns why nothing may be evicted for one job of a plan, or {@code null}.
     *
     * @param arriving the pods that the plan places or moves, with their new nodes; the job's pods are among them
     */
    default @Nullable String objectionTo(List<PodInfo> job, List<PodInfo> arriving, List<PodInfo> victims) {
      return null;
    }
  }

  private RemedyOrder() {}

  /** Returns the instance of the handle's scheduler. */
  public static RemedyOrder of(Handle handle) {
    return handle.shared(RemedyOrder.class, RemedyOrder::new);
  }

  public Earlier beforePlans() {
    return earlier;
  }

  /** Sets the earlier remedies. Call it while plugins are created. */
  public void putBeforePlans(Earlier remedies) {
    earlier = remedies;
  }

  /** Adds an action that runs before each scheduling cycle. Call it while plugins are created. */
  public void beforeEachCycle(Runnable action) {
    beforeCycle.add(action);
  }

  public void cycleBegins() {
    beforeCycle.forEach(Runnable::run);
  }

  /** Adds an action that runs before the cycle of a pod or its gang, the validation of its plan, and the resumption of its nomination. */
  public void beforeEachAttempt(Consumer<PodInfo> action) {
    beforeAttempt = beforeAttempt.andThen(action);
  }

  public void attemptBegins(PodInfo pod) {
    beforeAttempt.accept(pod);
  }

  /** Calls {@link #attemptBegins} once for each job of these pending pods. */
  public static void attemptsBegin(Handle handle, List<PodInfo> pods) {
    Set<PodGroupState> gangs = new HashSet<>();
    for (PodInfo pod : pods) {
      PodGroupState gang = GangLookup.gangOf(handle.podGroups(), pod);
      if (gang == null || gangs.add(gang)) {
        of(handle).attemptBegins(pod);
      }
    }
  }
}
