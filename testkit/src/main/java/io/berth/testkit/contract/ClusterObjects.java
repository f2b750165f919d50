package io.berth.testkit.contract;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.NodeInfo;
import io.berth.testkit.FakeHandle;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The objects that a test derives from the random nodes and their pods, as an exporter would. They do not follow the cluster by themselves,
 * so a check can also look at the time between the end of a pod and the next report.
 */
final class ClusterObjects {
  private final FakeHandle handle;
  private Function<List<NodeInfo>, List<? extends HasMetadata>> exporter = nodes -> List.of();
  private Map<List<Object>, HasMetadata> reported = Map.of();

  /** One change of an informer, with the event that it stands for. */
  record Change(EventResource<HasMetadata> resource, ActionType action, @Nullable HasMetadata before, @Nullable HasMetadata after,
      Runnable apply) {}

  private ClusterObjects(FakeHandle handle) {
    this.handle = handle;
  }

  static ClusterObjects of(FakeHandle handle) {
    return handle.shared(ClusterObjects.class, () -> new ClusterObjects(handle));
  }

  /** Adds the first objects, before the plugin is created. */
  void start(Function<List<NodeInfo>, List<? extends HasMetadata>> function) {
    exporter = function;
    report(change -> change.apply.run());
  }

  /** Brings the objects up to date with the cache, and lets the plugin react. */
  void report() {
    report(change -> {
      change.apply.run();
      handle.time().run();
    });
  }

  /** As {@link #report()}, for a caller that applies each change itself. */
  void report(Consumer<Change> changes) {
    Map<List<Object>, HasMetadata> earlier = new LinkedHashMap<>(reported);
    reported = new LinkedHashMap<>();
    for (HasMetadata after : exporter.apply(handle.cache().list())) {
      ResourceKind<HasMetadata> kind = Wakeups.kindOf(after);
      List<Object> key = List.of(kind, requireNonNullElse(after.getMetadata().getNamespace(), ""), after.getMetadata().getName());
      HasMetadata before = earlier.remove(key);
      reported.put(key, after);
      changes.accept(before == null
          ? new Change(kind.events(), ActionType.ADD, null, after, () -> handle.objects(kind).add(after))
          : new Change(kind.events(), ActionType.UPDATE, before, after, () -> handle.objects(kind).update(after)));
    }
    for (HasMetadata gone : earlier.values()) {
      ResourceKind<HasMetadata> kind = Wakeups.kindOf(gone);
      changes.accept(new Change(kind.events(), ActionType.DELETE, gone, null, () -> handle.objects(kind).delete(gone)));
    }
  }
}
