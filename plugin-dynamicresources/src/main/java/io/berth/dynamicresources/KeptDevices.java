package io.berth.dynamicresources;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.TakenDevices;
import io.berth.dynamicresources.internal.WideHold;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.RoomPrecedence;
import io.berth.services.internal.room.RoomRetries;
import io.berth.services.internal.room.TrialView.Assumption;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The devices that the {@link HeldRoom} of jobs, and {@link WideHold}s, keep from one pod. They count as allocated in its whole cycle, so that
 * it finds others or none, with and without victims.
 *
 * @param holds the holds that have devices and apply to the pod
 * @param ownNode the node on which the pod has won room, where only the holds {@code onOwnNode} apply
 * @param ofWinners the devices of several nodes that are held for nominated pods
 * @param store finds the holds of a node; {@code null} if there are none
 */
record KeptDevices(List<JobRoom> holds, String ownNode, List<JobRoom> onOwnNode, List<TakenDevices> ofWinners, @Nullable HeldRoom store) {
  static final KeptDevices NONE = new KeptDevices(List.of(), "", List.of(), List.of(), null);

  /** Returns the devices that are kept from the pod, and has it retried when they change. */
  static KeptDevices from(PodInfo pod, HeldRoom all, RoomPrecedence precedence, RoomRetries retries, List<TakenDevices> ofWinners) {
    List<JobRoom> holds = precedence.jobsAgainst(pod).stream().filter(hold -> !hold.devices().isEmpty()).toList();
    if (!all.view().assumes(Assumption.ONLY_A_CHECK)) {
      retries.retryAfterJobs(holds, pod);
    }
    if (holds.isEmpty() && ofWinners.isEmpty()) {
      return NONE;
    }
    return new KeptDevices(holds, all.ownNode(pod), precedence.jobsWithDevicesOnOwnNode(pod), ofWinners, all);
  }

  AllocatedState addTo(AllocatedState allocated, HeldDeviceSum ofJobs) {
    AllocatedState sum = withHolds(allocated, ofJobs);
    for (TakenDevices held : ofWinners) {
      sum = sum.withHeld(held);
    }
    return sum;
  }

  private AllocatedState withHolds(AllocatedState allocated, HeldDeviceSum ofJobs) {
    if (store == null || holds.isEmpty()) {
      return allocated;
    }
    AllocatedState sum = ofJobs.addTo(allocated, holds);
    for (JobRoom hold : store.allOn(ownNode, JobRoom.class)) {
      if (!onOwnNode.contains(hold) && holds.contains(hold)) {
        sum = withoutDevicesOn(ownNode, hold, sum);
      }
    }
    if (store.shortcutCheck().isOn()) {
      store.shortcutCheck().expectSame("the sum of allocated and held devices", sum.devices(), () -> addOneByOne(allocated).devices());
    }
    return sum;
  }

  private static AllocatedState withoutDevicesOn(String node, JobRoom hold, AllocatedState withKept) {
    AllocatedState rest = withKept;
    for (AllocationResult allocation : hold.devices().getOrDefault(node, List.of())) {
      rest = rest.without(allocation);
    }
    return rest;
  }

  private AllocatedState addOneByOne(AllocatedState allocated) {
    AllocatedState sum = allocated;
    for (AllocationResult allocation : allocations().toList()) {
      sum = sum.withHeld(TakenDevices.of(allocation));
    }
    return sum;
  }

  private Stream<AllocationResult> allocations() {
    return holds.stream()
        .flatMap(hold -> hold.devices().entrySet().stream().filter(onNode -> !onNode.getKey().equals(ownNode) || onOwnNode.contains(hold)))
        .flatMap(onNode -> onNode.getValue().stream());
  }

  /** Returns the job for which devices of the node are kept, if the pod would find devices otherwise; or {@code null}. */
  @Nullable String jobInTheWay(String node, Predicate<AllocatedState> findsDevices, AllocatedState withKept) {
    List<JobRoom> applying = node.equals(ownNode) ? onOwnNode : holds;
    for (JobRoom hold : store == null ? List.<JobRoom>of() : store.allOn(node, JobRoom.class)) {
      if (hold.devices().containsKey(node) && applying.contains(hold) && findsDevices.test(withoutDevicesOn(node, hold, withKept))) {
        return hold.view().job();
      }
    }
    return null;
  }
}
