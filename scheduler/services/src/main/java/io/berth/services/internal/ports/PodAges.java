package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The age by which waiting pods are ordered. It counts from a pod's creation, unless the pod has inherited that of an evicted pod. */
public final class PodAges {
  private final Handle handle;
  private @Nullable Function<PodInfo, @Nullable Instant> inherited;
  private Consumer<List<PodInfo>> onChange = pods -> {};

  private PodAges(Handle handle) {
    this.handle = handle;
  }

  /** Returns the instance of the handle's scheduler. */
  public static PodAges of(Handle handle) {
    return handle.shared(PodAges.class, () -> new PodAges(handle));
  }

  /** Sets the function that returns an inherited time or {@code null}. Call it while plugins are created. */
  public void inheritWith(Function<PodInfo, @Nullable Instant> function) {
    inherited = function;
  }

  /** Sets the callback for {@link #changed}. */
  public void onChange(Consumer<List<PodInfo>> callback) {
    onChange = callback;
  }

  /** Reports pending pods that have inherited an age after they were queued, which happens only before the first cycle. */
  public void changed(List<PodInfo> pods) {
    onChange.accept(pods);
    handle.activator().activate(pods); // a plugin that blocks a pod reads its age in PreEnqueue
  }

  /** Returns whether pods inherit ages. Every order of waiting pods then goes by age. */
  public boolean areInherited() {
    return inherited != null;
  }

  /** Returns the time from which the pod's age counts; the present for a pod without a creation timestamp. */
  public Instant since(PodInfo pod) {
    Instant earlier = inherited == null ? null : inherited.apply(pod);
    return earlier != null ? earlier : ObjectTimes.creationOf(pod.pod()).orElseGet(handle.timers()::now);
  }

  /** Returns {@link #since} if ages are inherited, and otherwise one time for all pods. For orders that go by arrival in that case. */
  public Instant sinceIfInherited(PodInfo pod) {
    return areInherited() ? since(pod) : Instant.EPOCH;
  }
}
