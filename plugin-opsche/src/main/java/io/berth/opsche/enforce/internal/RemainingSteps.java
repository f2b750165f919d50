package io.berth.opsche.enforce.internal;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.opsche.plan.Step;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.room.UnreleasedPods;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Trials of what is left of an active plan. The plan was validated as a whole, so each deviation from it is checked in the same way: the
 * victims go, and the pods that have no node yet must still fit on their planned nodes.
 */
final class RemainingSteps {
  /** The plan's room in the queues stays held, whatever happens on the nodes. */
  private static final TrialView VIEW = TrialView.REAL.assuming(Assumption.NO_BOUNDS, Assumption.ONLY_A_CHECK);

  private final Handle handle;
  private final UnreleasedPods unreleased;
  private final Slots slots;

  RemainingSteps(Handle handle, UnreleasedPods unreleased, Slots slots) {
    this.handle = handle;
    this.unreleased = unreleased;
    this.slots = slots;
  }

  /** Returns whether these pods can start on these nodes now, at no cost to the other steps. */
  boolean allowEarlyStart(Map<Slot, String> nodes) {
    Set<Slot> misfits = misfits(nodes, Set.of());
    boolean touchesMisfit = misfits.stream().anyMatch(slot -> nodes.containsKey(slot) || nodes.containsValue(slot.step.to()));
    return misfits.isEmpty() || (!touchesMisfit && misfits(Map.of(), Set.of()).containsAll(misfits));
  }

  /**
   * Returns the victims that may stay, because pods have started elsewhere. Sparing one can make another needless: if {@code a} was to
   * move to the node of {@code b}, for example, {@code b} may stay once {@code a} does. Pods that only swap places can only stay together.
   */
  Set<Step> needlessAmong(List<Step> candidates) {
    Predicate<Set<Step>> mayStay = victims -> misfits(Map.of(), victims).isEmpty();
    Set<Step> needless = new LinkedHashSet<>(candidates);
    if (mayStay.test(needless)) {
      return needless;
    }
    needless.clear();
    int before;
    do {
      before = needless.size();
      for (Step victim : candidates) {
        if (needless.add(victim) && !mayStay.test(needless)) {
          needless.remove(victim);
        }
      }
    } while (needless.size() > before);
    return needless;
  }

  /** Returns whether all steps fit, although ended pods keep what they have yet to release. */
  boolean fitBeforeReleases() {
    return misfits(Map.of(), Set.of(), List.of()).isEmpty();
  }

  private Set<Slot> misfits(Map<Slot, String> startingNow, Set<Step> staying) {
    return misfits(startingNow, staying, unreleased.all());
  }

  /** Returns the slots whose pods would not fit, if some of them started at once, some victims stayed, and these pods released all. */
  private Set<Slot> misfits(Map<Slot, String> startingNow, Set<Step> staying, List<PodInfo> released) {
    List<Slot> open = slots.withoutNode();
    return slots.unrestricted(() -> VIEW.trial(handle, trial -> {
      open.forEach(slot -> trial.remove(slots.roomHolder(slot)));
      Set<Slot> misfits = new HashSet<>();
      List<Slot> later = new ArrayList<>();
      for (Slot slot : open.stream().filter(each -> !staying.contains(each.step)).toList()) {
        String node = startingNow.getOrDefault(slot, slot.earlyNode);
        if (node == null) {
          later.add(slot);
        } else if (!place(trial, slot, node)) {
          misfits.add(slot);
        }
      }
      Set<String> stayingUids = staying.stream().map(step -> step.pod().uid()).collect(Collectors.toSet());
      slots.remainingVictims().stream().filter(pod -> !stayingUids.contains(pod.uid())).forEach(trial::remove);
      StartCheck.vacate(handle, trial, released);
      boolean hasProgressed = true;
      while (hasProgressed) { // like the scheduler, it tries a rejected pod again after others have arrived
        hasProgressed = later.removeIf(slot -> place(trial, slot, slot.step.to()));
      }
      misfits.addAll(later);
      return misfits;
    }));
  }

  private boolean place(Trial trial, Slot slot, String node) {
    PodInfo pod = requireNonNullElse(LivePods.latest(handle, slot.holder), slot.step.pod().replacement());
    return trial.place(pod, node).isSuccess();
  }
}
