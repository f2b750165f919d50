package io.berth.scheduler.internal.planning;

import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Usage;
import io.berth.framework.usage.UsageBooks;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.berth.scheduler.internal.events.PodStore;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Keeps plugins' usage books up to date. A pod counts as the cache has it, or else as the cluster last reported it. */
public final class UsageFeed {
  private final SchedulerCache cache;
  private final PodStore pods;
  private final Map<UsageBooks<?>, String> pluginByBooks = new LinkedHashMap<>();
  private Consumer<PodInfo> follower = pod -> {};

  /** Creates a feed that does nothing until books are added. */
  public UsageFeed(SchedulerCache cache, PodStore pods) {
    this.cache = cache;
    this.pods = pods;
  }

  /** Fills the books with the known pods, and updates them from now on. */
  public <K> Usage<K> add(String plugin, UsageBooks<K> added) {
    pluginByBooks.put(added, plugin);
    listen();
    pods.all().stream().sorted(Comparator.comparing(PodInfo::key)).forEach(this::refresh);
    cache.assumedPods().forEach(this::refresh);
    return added;
  }

  /** Sets a callback for each pod that changes in the cache or in the cluster. It does not follow trials. */
  public void alsoNotify(Consumer<PodInfo> callback) {
    follower = callback;
    listen();
  }

  private void listen() {
    Consumer<PodInfo> changed = pod -> {
      follower.accept(pod);
      refresh(pod);
    };
    cache.onPodChange(changed);
    pods.onChange(changed);
  }

  /** Counts the pod with this UID as it is now. */
  void refresh(PodInfo pod) {
    PodInfo placed = cache.pod(pod.uid());
    PodInfo current = placed != null ? placed : pods.get(pod.key());
    if (current != null && current.uid().equals(pod.uid())) {
      put(current);
    } else {
      update(each -> each.remove(pod.uid()));
    }
  }

  /** Counts this version of the pod. */
  void put(PodInfo pod) {
    update(each -> each.put(pod));
  }

  private void update(Consumer<UsageBooks<?>> change) {
    pluginByBooks.forEach((books, plugin) -> PluginExceptions.run(plugin, "a usage function or listener", () -> change.accept(books)));
  }
}
