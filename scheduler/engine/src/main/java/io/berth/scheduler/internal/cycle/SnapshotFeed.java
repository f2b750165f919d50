package io.berth.scheduler.internal.cycle;

import io.berth.framework.SnapshotDelta;
import io.berth.framework.SnapshotListener;
import io.berth.framework.Status;
import io.berth.framework.internal.PluginExceptions;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Takes the snapshot of a cycle and tells listeners what has changed. A listener that throws fails the cycle at hand in its profile. It
 * still gets the later changes: one odd pod must not stop a profile for good, and again after each restart.
 */
public final class SnapshotFeed {
  private final SchedulerCache cache;
  private final List<Listener> listeners = new ArrayList<>();
  private final Map<String, Status> broken = new HashMap<>();

  private record Listener(String profile, SnapshotListener plugin) {}

  /** Tells the listeners of these profiles. */
  public SnapshotFeed(SchedulerCache cache, Collection<ProfileRunner> profiles) {
    this.cache = cache;
    profiles.forEach(
        profile ->
            profile.plugins().snapshotListeners().forEach(plugin -> listeners.add(new Listener(profile.name(), plugin))));
  }

  /** The snapshot as of now; listeners know of it. */
  public ClusterSnapshot update() {
    broken.clear();
    SnapshotDelta delta = cache.updateSnapshot();
    if (!delta.nodes().isEmpty()) {
      for (int i = 0; i < listeners.size(); i++) {
        tell(listeners.get(i), delta);
      }
    }
    return cache.snapshot();
  }

  private void tell(Listener listener, SnapshotDelta delta) {
    try {
      listener.plugin.changed(delta);
    } catch (Exception e) {
      String name = listener.plugin.name();
      PluginExceptions.report(name, PluginExceptions.SNAPSHOT_LISTENER, e);
      Status failure = Status.error(e);
      broken.put(
          listener.profile,
          new Status(failure.code(), List.of("plugin \"" + name + "\" lost track of the cluster: " + failure.message()), name, e));
    }
  }

  /** Success, or the error of a listener of the profile in the last update. */
  public Status trust(ProfileRunner profile) {
    return broken.isEmpty() ? Status.SUCCESS : broken.getOrDefault(profile.name(), Status.SUCCESS);
  }
}
