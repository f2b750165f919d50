package io.berth.examples.points;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** Registers a pod with the label {@code register} and its node in an outside inventory, before the pod is bound. */
public final class RegisterPod implements PreBindPlugin {
  private final Handle handle;
  private final BiConsumer<String, String> inventory; // blocks, has a time-out, and replaces the pod's earlier entry

  public RegisterPod(Handle handle, BiConsumer<String, String> inventory) {
    this.handle = handle;
    this.inventory = inventory;
  }

  @Override
  public String name() {
    return "RegisterPod";
  }

  @Override
  public PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName) {
    return pod.labels().containsKey("register") ? PreFlightDecision.runInParallel() : PreFlightDecision.skip();
  }

  @Override
  public CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation) {
    return handle.blocking(cancellation, () -> {
      inventory.accept(pod.key(), nodeName);
      return Status.SUCCESS;
    });
  }
}
