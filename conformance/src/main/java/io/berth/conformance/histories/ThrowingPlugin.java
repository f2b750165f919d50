package io.berth.conformance.histories;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.PostBindPlugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A plugin that throws in the callbacks which the engine makes in the middle of its own updates. It accepts every pod at PreEnqueue, so
 * that plans take the steps that they have for a custom quota.
 */
final class ThrowingPlugin implements PreEnqueuePlugin, NominationExtensions, TrialExtensions, PostBindPlugin, RoomListener {
  static final String NAME = "ThrowingPlugin";

  private final Consumer<String> mayThrow;

  /** Creates the plugin. The consumer is called with the kind of each callback. */
  ThrowingPlugin(Handle handle, Consumer<String> mayThrow) {
    this.mayThrow = mayThrow;
    handle.informer(ResourceKind.PODS).addHandler(ResourceEventHandler.onChange(pod -> mayThrow.accept("handlers")));
    handle.informer(ResourceKind.NODES).addHandler(ResourceEventHandler.onChange(node -> mayThrow.accept("handlers")));
    handle.usage(PodInfo::namespace).addListener((before, after) -> mayThrow.accept("listeners"));
    handle.room().addListener(this);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Status preEnqueue(PodInfo pod) {
    return Status.SUCCESS;
  }

  /** An exception here would be a refusal, which the independent evaluation knows nothing of. */
  @Override
  public void placedInTrial(CycleState state, PodInfo pod) {}

  @Override
  public void removedInTrial(PodInfo pod) {
    mayThrow.accept("trials");
  }

  @Override
  public void trialEnded() {
    mayThrow.accept("trials");
  }

  @Override
  public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
    mayThrow.accept("nominations");
  }

  @Override
  public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
    mayThrow.accept("nominations");
  }

  @Override
  public void postBind(CycleState state, PodInfo pod, String nodeName) {
    mayThrow.accept("listeners");
  }

  @Override
  public void opened(Reservation reservation) {
    mayThrow.accept("listeners");
  }

  @Override
  public void evicting(Reservation reservation, RoomRequest.Victim victim) {
    mayThrow.accept("listeners");
  }

  @Override
  public void ended(Reservation reservation) {
    mayThrow.accept("listeners");
  }

  @Override
  public void holdChosen(JobHold hold) {
    mayThrow.accept("listeners");
  }
}
