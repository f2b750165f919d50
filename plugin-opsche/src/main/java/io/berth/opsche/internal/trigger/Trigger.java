package io.berth.opsche.internal.trigger;

import io.berth.framework.Cancellation;
import io.berth.framework.Handle;
import io.berth.framework.PostFilterResult;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.internal.Enforcer;
import io.berth.opsche.internal.RateWait;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.services.internal.SchedulerServices;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Decides when a run starts. Owned by the scheduler's thread. */
public interface Trigger {
  /** Creates the trigger of the configured mode. */
  static Trigger create(Handle handle, SchedulerServices services, OpscheArgs args, SnapshotReader reader, Enforcer enforcer,
      RateWait rateWait) {
    Launcher launcher = new Launcher(handle, services, args, reader, enforcer, rateWait);
    return switch (args.mode()) {
      case SCHEDULING_FAILURE -> new FailureTrigger(handle, services.engine, launcher, enforcer);
      case PERIODIC, STABLE_QUEUE -> new BackgroundTrigger(handle, args, reader, launcher, enforcer);
    };
  }

  /** Called in each scheduling cycle. */
  default void podAttempted() {}

  /** Called in PostFilter for an unprotected pod. The stage completes when a run for the pod, if any, has a valid plan or has ended. */
  default CompletionStage<PostFilterResult> podFailed(PodInfo pod, Cancellation cancellation) {
    return CompletableFuture.completedStage(PostFilterResult.unschedulable());
  }

  /** Called for a gang that does not fit, with one of its members. Does not wait for the run. */
  default PostFilterResult gangFailed(PodInfo member) {
    return PostFilterResult.unschedulable();
  }

  /** Called when the run of a submitted plan ends, which has kept the trigger's own runs from starting. */
  default void submittedRunEnded() {}

  /** Returns whether a run will start even if the cluster does not change. May take a snapshot. */
  boolean isDue();
}
