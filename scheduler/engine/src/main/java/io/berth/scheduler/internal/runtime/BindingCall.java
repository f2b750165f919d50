package io.berth.scheduler.internal.runtime;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.model.PodInfo;
import java.util.List;

/**
 * What every PreBind plugin of a binding cycle is called with.
 *
 * @param state the cycle's state
 * @param pod the assumed pod
 * @param nodeName its node
 * @param cancellation fires when the pod is preempted or deleted meanwhile
 * @param progress is notified of the plugins that the pod waits for
 */
public record BindingCall(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation, Progress progress) {
  /** A listener to the PreBind phase, called on the scheduler's thread. */
  public interface Progress {
    /** Called before these plugins are started together. */
    default void groupStarts(List<String> plugins) {}

    /** Called when a plugin is done while the pod still waits for others. */
    default void pluginDone(String plugin) {}
  }
}
