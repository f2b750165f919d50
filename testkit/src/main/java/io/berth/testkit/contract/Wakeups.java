package io.berth.testkit.contract;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.EventPublisher;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.event.QueueingHintFn;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.FakeInformer;
import io.berth.testkit.contract.PluginContract.Bench;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Changes a cluster one event at a time. Whenever a change makes the plugin accept a pod that it rejected, the pod must be woken: by a
 * hint for that event, by an event that the plugin publishes, or by activation.
 */
final class Wakeups implements EventPublisher {
  private final Bench<?> bench;
  private final FakeHandle handle;
  private final Predicate<PodInfo> accepts;
  private PodInfo pod;
  private boolean woken;

  Wakeups(Bench<?> bench, PodInfo pod, Predicate<PodInfo> accepts) {
    this.bench = bench;
    this.handle = bench.handle();
    this.accepts = accepts;
    this.pod = pod;
    fillInformers(bench, pod);
  }

  /** Adds the cache's nodes and pods, and the waiting pod, to the informers. */
  static void fillInformers(Bench<?> bench, PodInfo pod) {
    listCachedObjects(bench);
    addIfAbsent(bench.handle().objects(ResourceKind.PODS), pod.pod());
    bench.handle().time().run();
  }

  /** Adds the cache's pods to their informer. The informer of nodes follows the cache by itself. */
  static void listCachedObjects(Bench<?> bench) {
    FakeHandle handle = bench.handle();
    for (NodeInfo node : bench.cache().list()) {
      node.pods().forEach(placed -> addIfAbsent(handle.objects(ResourceKind.PODS), placed.pod()));
    }
  }

  /** Deletes a placed pod, updates the objects that describe it, and lets the plugin react. */
  static void deletePlacedPod(Bench<?> bench, PodInfo placed) {
    deleteUnreported(bench, placed);
    ClusterObjects.of(bench.handle()).report();
  }

  /** Deletes a placed pod from the informer and the cache only, and lets the plugin react. */
  static void deleteUnreported(Bench<?> bench, PodInfo placed) {
    bench.handle().objects(ResourceKind.PODS).delete(placed.pod());
    bench.cache().remove(placed);
    bench.handle().time().run();
  }

  /** Deletes placed pods until the pod just fits node n0, where counting one pod too many shows. Returns whether it fits. */
  static boolean makeJustEnoughRoom(Bench<?> bench, PodInfo pod) {
    Iterator<PodInfo> placed = bench.cache().list().stream().flatMap(node -> node.pods().stream()).iterator();
    while (!Attempt.fits(bench, new CycleState(), pod, Attempt.NODE)) {
      if (!placed.hasNext()) {
        return false;
      }
      deletePlacedPod(bench, placed.next());
    }
    return true;
  }

  static <T extends HasMetadata> void addIfAbsent(FakeInformer<T> informer, T object) {
    if (current(informer, object) == null) {
      informer.add(object);
    }
  }

  private static <T extends HasMetadata> @Nullable T current(FakeInformer<T> informer, T object) {
    return informer.get(requireNonNullElse(object.getMetadata().getNamespace(), ""), object.getMetadata().getName());
  }

  @SuppressWarnings("unchecked") // Only objects of this very class are used with the kind.
  static ResourceKind<HasMetadata> kindOf(HasMetadata object) {
    return ResourceKind.of((Class<HasMetadata>) object.getClass());
  }

  void addNode(String name) {
    NodeInfo node = bench.objects().node(name).info();
    step(EventResource.NODE, ActionType.ADD, null, node, () -> {
      handle.objects(ResourceKind.NODES).add(node.node());
      bench.cache().put(node.node());
    });
    reportCluster();
  }

  /** Turns the node into another random one, a property at a time, so that one registered action cannot stand in for another. */
  void changeNode(String name) {
    Node other = bench.objects().node(name).obj();
    var meta = other.getMetadata();
    var status = other.getStatus();
    update(name, ActionType.UPDATE_NODE_LABEL, node -> node.editMetadata().withLabels(meta.getLabels()).endMetadata());
    update(name, ActionType.UPDATE_NODE_ANNOTATION, node -> node.editMetadata().withAnnotations(meta.getAnnotations()).endMetadata());
    update(name, ActionType.UPDATE_NODE_TAINT, node -> node.withSpec(other.getSpec()));
    update(name, ActionType.UPDATE_NODE_ALLOCATABLE, node -> node.editStatus().withAllocatable(status.getAllocatable()).endStatus());
    update(name, ActionType.UPDATE_NODE_CONDITION, node -> node.editStatus().withConditions(status.getConditions()).endStatus());
    update(name, ActionType.UPDATE_NODE_DECLARED_FEATURE,
        node -> node.editStatus().withDeclaredFeatures(status.getDeclaredFeatures()).endStatus());
    reportCluster();
  }

  private void reportCluster() {
    ClusterObjects.of(handle).report(change -> step(change.resource(), change.action(), change.before(), change.after(), change.apply()));
  }

  private void update(String name, ActionType action, UnaryOperator<NodeBuilder> edit) {
    Node before = bench.cache().node(name).node();
    Node after = edit.apply(new NodeBuilder(before)).build();
    step(EventResource.NODE, action, NodeInfo.of(before), NodeInfo.of(after), () -> {
      handle.objects(ResourceKind.NODES).update(after);
      bench.cache().put(after);
    });
  }

  void deletePodsOf(NodeInfo node) {
    for (PodInfo placed : node.pods()) {
      step(EventResource.ASSIGNED_POD, ActionType.DELETE, placed, null, () -> {
        handle.objects(ResourceKind.PODS).delete(placed.pod());
        bench.cache().remove(placed);
      });
      reportCluster();
    }
  }

  /** Gives the waiting pod the labels and annotations of another random pod, and removes its scheduling gates. */
  void changeWaitingPod() {
    var meta = bench.objects().pod(pod.name()).obj().getMetadata();
    updatePod(ActionType.UPDATE_POD_LABEL, own -> own.editMetadata().withLabels(meta.getLabels()).endMetadata());
    updatePod(ActionType.UPDATE, own -> own.editMetadata().withAnnotations(meta.getAnnotations()).endMetadata());
    updatePod(ActionType.UPDATE_POD_SCHEDULING_GATES_ELIMINATED, own -> own.editSpec().withSchedulingGates(List.of()).endSpec());
  }

  private void updatePod(ActionType action, UnaryOperator<PodBuilder> edit) {
    PodInfo after = PodInfo.of(edit.apply(new PodBuilder(pod.pod())).build(), handle.effectiveRequests());
    step(EventResource.TARGET_POD, action, pod, after, () -> {
      pod = after;
      handle.objects(ResourceKind.PODS).update(after.pod());
    });
  }

  /** Replaces each object with this version, deletes it, and creates it again. */
  void changeObjects(List<? extends HasMetadata> versions) {
    for (HasMetadata after : versions) {
      EventResource<HasMetadata> resource = kindOf(after).events();
      FakeInformer<HasMetadata> informer = handle.objects(kindOf(after));
      HasMetadata before = current(informer, after);
      if (before != null) {
        step(resource, ActionType.UPDATE, before, after, () -> informer.update(after));
        if (after instanceof Namespace) {
          continue; // No pod outlives its namespace.
        }
        step(resource, ActionType.DELETE, after, null, () -> informer.delete(after));
      }
      step(resource, ActionType.ADD, null, after, () -> informer.add(after));
    }
  }

  /** Puts these versions of other objects into the informers, updates those that describe the cluster, and lets the plugin react. */
  static void replaceObjects(Bench<?> bench, List<? extends HasMetadata> versions) {
    ClusterObjects.of(bench.handle()).report();
    for (HasMetadata version : versions) {
      FakeInformer<HasMetadata> informer = bench.handle().objects(kindOf(version));
      if (current(informer, version) == null) {
        informer.add(version);
      } else {
        informer.update(version);
      }
    }
    bench.handle().time().run();
  }

  private <T> void step(EventResource<T> resource, ActionType action, @Nullable T before, @Nullable T after, Runnable change) {
    boolean rejected = !accepts.test(pod);
    int activations = handle.activated().size();
    woken = !rejected;
    handle.onPublished(this);
    change.run();
    publish(ClusterEvent.of(resource, action), before, after);
    handle.time().run();
    woken |= handle.activated().stream().skip(activations).anyMatch(activated -> activated.uid().equals(pod.uid()));
    if (!woken && accepts.test(pod)) {
      throw new AssertionError(("%s accepts the pod after the event %s/%s, but does not wake it; add the event to eventsToRegister(), "
          + "and let its hint return QUEUE%npod: %s with labels %s%nbefore: %s%nafter: %s")
          .formatted(bench.plugin().name(), resource, action, pod.key(), pod.labels(), show(before), show(after)));
    }
  }

  private static String show(@Nullable Object object) {
    return String.valueOf(object instanceof NodeInfo node ? node.node() : object instanceof PodInfo info ? info.pod() : object);
  }

  @Override
  @SuppressWarnings("unchecked") // The resource determines the type of the hint.
  public <T> void publish(ClusterEvent<T> event, @Nullable T before, @Nullable T after) {
    if (!(bench.plugin() instanceof EnqueueExtensions plugin)) {
      woken = true; // The queue retries such a plugin's pods on every event.
      return;
    }
    for (ClusterEventWithHint<?> registered : plugin.eventsToRegister()) {
      if (!woken && event.resource().matches(registered.event().resource()) && event.actions().intersects(registered.event().actions())) {
        QueueingHintFn<T> hint = (QueueingHintFn<T>) registered.hint();
        woken = hint == null || hint.hint(pod, before, after) == QueueingHint.QUEUE;
      }
    }
  }
}
