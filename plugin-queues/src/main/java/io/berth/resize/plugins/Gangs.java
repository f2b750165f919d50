package io.berth.resize.plugins;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.queues.CapacityCheck;
import io.berth.resize.queues.Hold;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The queues' view of the pod groups of any source: a gang is admitted with the sum of its missing core. */
final class Gangs {
  private final Handle handle;
  private final SchedulerQueues queues;
  /** The last answer. All members of a gang are checked in a row, and each check would visit all of them. */
  private @Nullable Answer last;

  private record Answer(List<PodInfo> core, @Nullable Hold hold, QueueAmounts demand) {}

  Gangs(Handle handle, SchedulerQueues queues) {
    this.handle = handle;
    this.queues = queues;
  }

  /** Must be called when usage, a bound or a reservation changes. */
  void invalidate() {
    last = null;
  }

  /** Returns why the pod, or else its gang, has no room in its queues; or {@code null}. */
  @Nullable Hold hold(CapacityCheck check, PodInfo pod, QueuePod counted) {
    Hold own = check.hold(counted);
    Answer gang = own == null || own.isOverBound() ? answer(pod) : null;
    return gang == null || gang.hold == null ? own : gang.hold;
  }

  /** Returns the demand of the missing core of the pod's gang, or {@code null} if the pod is placed alone. */
  @Nullable QueueAmounts demand(PodInfo pod) {
    Answer gang = answer(pod);
    return gang == null ? null : gang.demand;
  }

  @SuppressWarnings("ReferenceEquality") // a group returns the same list until it changes
  private @Nullable Answer answer(PodInfo pod) {
    PodGroupState group = handle.podGroups().of(pod);
    List<PodInfo> core = group == null ? List.of() : group.missingCore();
    if (core.size() < 2) {
      return null;
    }
    if (last == null || last.core != core) {
      List<QueuePod> pods = core.stream().flatMap(member -> Stream.ofNullable(queues.counted(member)))
          .filter(member -> !member.placed() && !queues.planned().isReserved(member)).toList();
      last = new Answer(core, queues.planned().newCapacityCheck().holdTogether(pods),
          pods.stream().map(member -> queues.accounting().demand(member, "")).reduce(QueueAmounts.ZERO, QueueAmounts::plus));
    }
    return last;
  }
}
