package io.berth.examples.points;

import io.berth.framework.BindPlugin;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Binds the pods with the label {@code own-binder}, and leaves all others to the next Bind plugin. */
public final class LabelledBinder implements BindPlugin {
  private final Handle handle;

  public LabelledBinder(Handle handle) {
    this.handle = handle;
  }

  @Override
  public String name() {
    return "LabelledBinder";
  }

  @Override
  public CompletionStage<Status> bind(CycleState state, PodInfo pod, String nodeName) {
    if (!pod.labels().containsKey("own-binder")) {
      return CompletableFuture.completedFuture(Status.SKIP);
    }
    return handle.writes().bind(ObjectRef.of(ResourceKind.PODS, pod.pod()), nodeName)
        .thenApply(outcome -> outcome.isDone() ? Status.SUCCESS : Status.error(outcome.describe()));
  }
}
