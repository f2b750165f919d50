package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import java.util.function.Predicate;

/** Tells the attempts that no event has caused, but only the time that a pod has been unschedulable. For the scheduling thread. */
public final class PeriodicRetries {
  private Predicate<String> byUid = uid -> false;

  private PeriodicRetries() {}

  /** Returns the instance of the handle's scheduler. */
  public static PeriodicRetries of(Handle handle) {
    return handle.shared(PeriodicRetries.class, PeriodicRetries::new);
  }

  /** Sets the scheduling queue's test for the UID of a pod. */
  public void connect(Predicate<String> test) {
    byUid = test;
  }

  /** Returns whether the pod's present attempt is such a retry. */
  public boolean includes(PodInfo pod) {
    return byUid.test(pod.uid());
  }
}
