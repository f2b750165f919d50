package io.berth.queues.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.Ticker;
import io.berth.services.internal.room.PodControllers;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Delays a round of reclaims, for up to a second, until the pods that have just been created can take part in it. The steps are:
 *
 * <ol>
 *   <li>Wait for their claims, without which their GPUs are unknown.
 *   <li>Divide, since the shares decide the order of their cycles.
 *   <li>Leave time for one cycle each. Only a pod that has found no node asks for a reclaim.
 * </ol>
 *
 * <p>For example, three replicas arrive together. A round that began at once would know only the first, or none if they have claims.
 * The others would wait a second for the next round, and other jobs could pass them.
 */
final class NewPods {
  private final Handle handle;
  private final Ticker ticker;
  private final Runnable divide;
  private final Set<String> keysAwaitingClaims = new HashSet<>();
  private int cyclesToCome;
  private boolean hasDivided;
  private boolean isPosted;

  NewPods(Handle handle, Ticker ticker, Runnable divide) {
    this.handle = handle;
    this.ticker = ticker;
    this.divide = divide;
  }

  void created(PodInfo pending) {
    if (ticker.delay()) {
      cyclesToCome++;
      if (PodControllers.awaitsClaim(pending)) {
        keysAwaitingClaims.add(pending.key());
      }
      yieldToCycle();
    }
  }

  void podChanged(String key) {
    if (keysAwaitingClaims.contains(key) && Stream.ofNullable(handle.pod(key)).noneMatch(PodControllers::awaitsClaim)) {
      keysAwaitingClaims.remove(key);
      yieldToCycle();
    }
  }

  /**
   * Lets another division stand for that of a delay which is under way, so that there is at most one in a second. If it lacks a claim, the
   * round waits for the next one.
   */
  void dividedElsewhere() {
    hasDivided |= cyclesToCome > 0;
  }

  /** Must be called when a round begins. Returns whether the shares were divided during its delay. */
  boolean endWait() {
    boolean divided = hasDivided;
    keysAwaitingClaims.clear();
    cyclesToCome = 0;
    hasDivided = false;
    return divided;
  }

  /** The scheduler's thread takes turns between tasks and cycles. */
  private void yieldToCycle() {
    if (!isPosted && keysAwaitingClaims.isEmpty()) {
      isPosted = true;
      handle.schedulingExecutor().execute(this::afterCycle);
    }
  }

  private void afterCycle() {
    isPosted = false;
    if (cyclesToCome == 0 || !keysAwaitingClaims.isEmpty()) {
      return;
    }
    if (!hasDivided) {
      hasDivided = true;
      divide.run();
    }
    if (--cyclesToCome > 0) {
      yieldToCycle();
    } else {
      ticker.endDelay();
    }
  }
}
