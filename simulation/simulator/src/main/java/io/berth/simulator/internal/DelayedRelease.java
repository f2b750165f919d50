package io.berth.simulator.internal;

import io.berth.framework.Timers;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.objects.internal.SetMaps;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A stand-in for a user's controller that deletes an object some time after its pod has finished or gone. Finalizers do not keep the
 * object, since that controller would remove them.
 *
 * @param podUid returns the UID of an object's pod, or {@code null} if the object stays
 */
public record DelayedRelease<T extends HasMetadata>(WatchScope<T> objects, Function<T, @Nullable String> podUid, Duration delay) {
  /** Refuses a negative delay. */
  public DelayedRelease {
    if (delay.isNegative()) {
      throw new IllegalArgumentException("the delay " + delay + " is negative");
    }
  }

  /** Runs the controller on a cluster for as long as that exists. The result tells whether a release is under way. */
  public BooleanSupplier start(InMemoryCluster cluster, Timers timers) {
    var run = new Run(cluster, timers);
    cluster.watch(ResourceKind.PODS, new Changes<>(run::podChanged, () -> cluster.watch(objects.kind(),
        objects.filter(new Changes<>(run::objectChanged, () -> {})))));
    return () -> !run.releasing.isEmpty();
  }

  private final class Run {
    private final InMemoryCluster cluster;
    private final Timers timers;
    private final Set<String> livePods = new HashSet<>();
    /** The objects by their own UIDs, and those UIDs by that of the pod. */
    private final Map<String, T> byUid = new HashMap<>();
    private final Map<String, Set<String>> byPod = new HashMap<>();
    private final Set<String> releasing = new HashSet<>();

    Run(InMemoryCluster cluster, Timers timers) {
      this.cluster = cluster;
      this.timers = timers;
    }

    void podChanged(Pod pod, boolean exists) {
      String uid = pod.getMetadata().getUid();
      String phase = pod.getStatus() == null ? null : pod.getStatus().getPhase();
      if (exists && !"Succeeded".equals(phase) && !"Failed".equals(phase)) {
        livePods.add(uid);
      } else if (livePods.remove(uid)) {
        List.copyOf(byPod.getOrDefault(uid, Set.of())).forEach(this::releaseLater);
      }
    }

    void objectChanged(T object, boolean exists) {
      String uid = object.getMetadata().getUid();
      T before = byUid.remove(uid);
      String earlierPod = before == null ? null : podUid.apply(before);
      if (earlierPod != null) {
        SetMaps.remove(byPod, earlierPod, uid);
      }
      String pod = exists ? podUid.apply(object) : null;
      if (pod != null) {
        byUid.put(uid, object);
        SetMaps.add(byPod, pod, uid);
        if (!livePods.contains(pod)) {
          releaseLater(uid);
        }
      }
    }

    private void releaseLater(String uid) {
      if (releasing.add(uid)) {
        timers.schedule(delay, () -> release(uid));
      }
    }

    /** The object may have been deleted meanwhile, or given to another pod. */
    private void release(String uid) {
      releasing.remove(uid);
      T known = byUid.get(uid);
      T stored = known == null ? null : cluster.get(known);
      if (stored != null && uid.equals(stored.getMetadata().getUid()) && !livePods.contains(podUid.apply(stored))) {
        cluster.remove(stored);
      }
    }
  }

  /** Passes on each object in its latest version, and whether it still exists. */
  private record Changes<O>(BiConsumer<O, Boolean> onChange, Runnable onSync) implements EventSink<O> {
    @Override
    public void added(O object) {
      onChange.accept(object, true);
    }

    @Override
    public void updated(O oldObject, O newObject) {
      onChange.accept(newObject, true);
    }

    @Override
    public void deleted(O last, boolean finalStateUnknown) {
      onChange.accept(last, false);
    }

    @Override
    public void synced() {
      onSync.run();
    }

    @Override
    public void stopped(@Nullable Throwable cause) {}
  }
}
