package io.berth.services.internal.counted;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.CountedResource.Holder;
import io.berth.objects.internal.SetMaps;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The objects that hold amounts of a counted resource for pods, until a controller deletes them. A trial that removes a pod supposes that
 * this has happened, so the pod's objects do not count until the trial ends or puts the pod back.
 */
final class HoldingObjects {
  private final Handle handle;
  private final String plugin;
  private final CountedNeeds needs;
  private final Map<String, Set<Entry>> byPod = new HashMap<>();
  private final Map<String, Set<Entry>> byNode = new HashMap<>();
  /** The UIDs of the pods whose objects the present trial has released. */
  private final Set<String> releasedInTrial = new HashSet<>();
  private final List<Consumer<Holder>> listeners = new ArrayList<>();
  private boolean isWatching;

  private record Entry(String kind, String namespace, String name, Holder holder) {
    String inWords() {
      return kind + " " + (namespace.isEmpty() ? "" : namespace + "/") + name;
    }
  }

  HoldingObjects(Handle handle, String plugin, CountedNeeds needs) {
    this.handle = handle;
    this.plugin = plugin;
    this.needs = needs;
  }

  /** Follows these objects, and returns the event by which one of them may free an amount. */
  <T extends HasMetadata> ClusterEventWithHint<T> watch(WatchScope<T> objects, Function<T, @Nullable Holder> function) {
    isWatching = true;
    Function<T, @Nullable Holder> read = object -> objects.contains(object)
        ? PluginExceptions.getOrNull(plugin, "the function for an object's holder", () -> function.apply(object))
        : null;
    handle.informer(objects).addHandler(new Handler<>(read));
    return objects.kind().on(ActionType.UPDATE, ActionType.DELETE).hint((pod, before, after) -> {
      Holder earlier = before == null ? null : read.apply(before);
      boolean isUnchanged = after != null && Objects.equals(earlier, read.apply(after));
      return isUnchanged ? QueueingHint.QUEUE_SKIP : QueueingHint.QUEUE;
    });
  }

  private final class Handler<T extends HasMetadata> implements ResourceEventHandler<T> {
    private final Function<T, @Nullable Holder> read;
    private final Map<List<String>, Entry> byName = new HashMap<>();

    Handler(Function<T, @Nullable Holder> read) {
      this.read = read;
    }

    @Override
    public void onAdd(T object) {
      set(object, read.apply(object));
    }

    @Override
    public void onUpdate(T oldObject, T newObject) {
      onAdd(newObject);
    }

    @Override
    public void onDelete(T object, boolean finalStateUnknown) {
      set(object, null);
    }

    private void set(T object, @Nullable Holder holder) {
      String namespace = Objects.requireNonNullElse(object.getMetadata().getNamespace(), "");
      List<String> key = List.of(namespace, object.getMetadata().getName());
      Entry after = holder == null ? null : new Entry(object.getKind(), namespace, object.getMetadata().getName(), holder);
      Entry before = after == null ? byName.remove(key) : byName.put(key, after);
      if (!Objects.equals(before, after)) {
        replace(before, after);
      }
    }
  }

  private void replace(@Nullable Entry before, @Nullable Entry after) {
    if (before != null) {
      SetMaps.remove(byPod, before.holder.podUid(), before);
      SetMaps.remove(byNode, before.holder.nodeName(), before);
      announce(before);
    }
    if (after != null) {
      SetMaps.add(byPod, after.holder.podUid(), after);
      SetMaps.add(byNode, after.holder.nodeName(), after);
      announce(after);
    }
  }

  /** Adds a listener for each holder that begins or ceases to count, also in a trial. */
  void addListener(Consumer<Holder> listener) {
    listeners.add(listener);
  }

  private void announce(Entry entry) {
    listeners.forEach(listener -> listener.accept(entry.holder));
  }

  boolean isWatching() {
    return isWatching;
  }

  /** Returns the holders that count for the pod with this UID. */
  List<Holder> ofPod(String uid) {
    return counting(byPod.get(uid));
  }

  /** Returns the holders that count on a node. */
  List<Holder> onNode(String node) {
    return counting(byNode.get(node));
  }

  private List<Holder> counting(@Nullable Set<Entry> entries) {
    return entries == null ? List.of() : entries.stream().map(Entry::holder)
        .filter(holder -> !releasedInTrial.contains(holder.podUid()) || holder.nodeName().equals(needs.nodeOf(holder.podUid()))).toList();
  }

  boolean namesPod(String uid) {
    return byPod.containsKey(uid);
  }

  boolean namesNode(String node) {
    return byNode.containsKey(node);
  }

  boolean hasReleasedInTrial() {
    return !releasedInTrial.isEmpty();
  }

  void releaseInTrial(String uid) {
    if (namesPod(uid) && releasedInTrial.add(uid)) {
      entriesOf(uid).forEach(this::announce);
    }
  }

  void trialEnded() {
    List<String> uids = List.copyOf(releasedInTrial);
    releasedInTrial.clear();
    uids.forEach(uid -> entriesOf(uid).forEach(this::announce));
  }

  private Set<Entry> entriesOf(String uid) {
    return byPod.getOrDefault(uid, Set.of());
  }

  /** Returns the names of a pod's objects, whatever a trial supposes. */
  List<String> namesOf(String uid) {
    return entriesOf(uid).stream().map(entry -> plugin + " of " + entry.inWords()).sorted().toList();
  }

  /** Returns a stand-in for each pod that has ended and left objects on one of these nodes. It has the name of such an object. */
  List<PodInfo> departedFrom(Set<String> nodes) {
    Set<String> seen = new HashSet<>();
    return byNode.keySet().stream().filter(nodes::contains).collect(Collectors.toCollection(TreeSet::new)).stream()
        .flatMap(node -> byNode.getOrDefault(node, Set.of()).stream())
        .filter(entry -> !needs.exists(entry.holder.podUid()) && seen.add(entry.holder.podUid())).map(this::standIn).toList();
  }

  private PodInfo standIn(Entry entry) {
    return PodInfo.of(new PodBuilder()
        .withNewMetadata().withNamespace(entry.namespace).withName(entry.name).withUid(entry.holder.podUid()).endMetadata()
        .withNewSpec().withNodeName(entry.holder.nodeName()).endSpec().build(), handle.effectiveRequests());
  }
}
