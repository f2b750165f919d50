package io.berth.framework;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A pod in the PreBind phase.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PodInPreBind {
  /**
   * Cancels the binding cycle unless binding has begun, or a plugin has {@linkplain #markPrebound marked} the pod.
   *
   * @return whether the pod is cancelled now
   */
  boolean cancelPod(String reason);

  /**
   * Makes a preemption delete the pod, instead of returning it to the scheduling queue. A PreBind plugin calls this before work that ties
   * the pod to its node and that Unreserve cannot undo, such as provisioning a local volume. The mark lasts for this attempt. Any thread.
   *
   * <p>PreBind is still cancelled if the pod or its node is deleted, its gang fails, or its time is up.
   *
   * @return {@code false} if the pod has been cancelled already; the plugin must then not begin that work
   */
  default boolean markPrebound() {
    return true;
  }

  /**
   * Completes, on any thread, when the phase is over for the pod. One that has been cancelled gives back in the same task what it holds on
   * its node; until then its PreBind plugins may still have something under way, a request that is not answered yet for instance.
   */
  default CompletionStage<@Nullable Void> over() {
    return CompletableFuture.completedStage(null);
  }
}
