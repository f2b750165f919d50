package io.berth.services.internal.room;

import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.NominatingInfo;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeCache;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.PodFixture;
import io.berth.testkit.RecordingWrites;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The room service on one node, {@code n1}. It reports changes of pods to the service as the engine does. */
final class RoomBench implements RoomListener {
  final FakeHandle handle = new FakeHandle(new FakeCache().nodes(node("n1")));
  final RoomTracker room = RoomTracker.of(handle);
  final RecordingWrites writes = handle.recordedWrites();

  /** Adds a pending pod. */
  PodInfo pending(PodFixture pod) {
    handle.pods(pod);
    return pod.info();
  }

  PodInfo running(PodFixture pod) {
    return pending(pod.on("n1").phase("Running"));
  }

  static RoomRequest.Builder request(EvictionCause cause, PodInfo winner, PodInfo... victims) {
    RoomRequest.Builder request = RoomRequest.builder("Test", cause).place(winner, "n1");
    Stream.of(victims).forEach(victim -> request.evict(victim, "makes room for " + winner.name()));
    return request;
  }

  /** Opens a request that must pass, and runs the tasks that follow. */
  Reservation open(RoomRequest.Builder request) {
    RoomService.Opening opening = room.open(request.build(), this);
    assertThat(opening).isInstanceOf(RoomService.Opening.Opened.class);
    handle.time().run();
    return ((RoomService.Opening.Opened) opening).reservation();
  }

  RoomService.Opening.Refused refusal(RoomRequest.Builder request) {
    RoomService.Opening opening = room.open(request.build(), this);
    assertThat(opening).isInstanceOf(RoomService.Opening.Refused.class);
    return (RoomService.Opening.Refused) opening;
  }

  /** Preempts as a PostFilter plugin does. The evictions start with the next {@link #pass}. */
  PreemptionExecutor preempt(PodInfo preemptor, PodInfo... victims) {
    var executor = new PreemptionExecutor(handle, "Test");
    assertThat(executor.preempt(new CycleState(), preemptor, "n1", List.of(victims))).isSuccess();
    handle.nominator().addNominatedPod(preemptor, NominatingInfo.override("n1"));
    return executor;
  }

  /** Shows the pod as terminating, with a grace period of 30 s from now. */
  void terminate(PodInfo pod) {
    update(pod.pod().edit().editMetadata().withDeletionTimestamp(handle.time().now().plusSeconds(30).toString()).endMetadata().build());
  }

  void bind(PodInfo pod) {
    update(pod.pod().edit().editSpec().withNodeName("n1").endSpec().build());
  }

  private void update(Pod pod) {
    handle.objects(ResourceKind.PODS).update(pod);
    report(PodInfo.of(pod, handle.effectiveRequests()));
  }

  void remove(PodInfo pod) {
    handle.objects(ResourceKind.PODS).delete(pod.pod());
    handle.cache().remove(pod);
    report(pod);
  }

  private void report(PodInfo pod) {
    room.podChanged(pod);
    handle.time().run();
  }

  void pass(long seconds) {
    handle.time().advance(Duration.ofSeconds(seconds));
  }
}
