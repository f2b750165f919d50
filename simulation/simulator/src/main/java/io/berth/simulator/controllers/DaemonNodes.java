package io.berth.simulator.controllers;

import io.berth.objects.internal.Beans;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a DaemonSet with one spec. Only dirty nodes are examined, so a rollout over all nodes takes linear time. A node stays dirty
 * while it needs a request or its pod is about to become available.
 *
 * <p>Source: pkg/controller/daemon (daemon_controller.go podsShouldBeOnNode, update.go rollingUpdate), v1.38.0-rc.0.
 */
final class DaemonNodes {
  private static final Comparator<Pod> BOUND_AND_OLDEST_FIRST =
      Comparator.comparing((Pod pod) -> PodRules.nodeName(pod).isEmpty())
          .thenComparing(pod -> pod.getMetadata().getCreationTimestamp())
          .thenComparing(pod -> pod.getMetadata().getName());

  /** The requests that are due. */
  record Actions(List<String> createOn, List<Pod> delete) {
    int size() {
      return createOn.size() + delete.size();
    }
  }

  /** The properties of a node that the status and the rollout count. */
  private enum Trait {
    DESIRED, SCHEDULED, MISSCHEDULED, READY, AVAILABLE, UPDATED, SURGING, MISSCHEDULED_UNAVAILABLE
  }

  private final DaemonSet set;
  private final Revisions revisions;
  private final DaemonTemplate template;
  private final String revision;
  private final boolean rolling;
  private final IntOrString maxSurge;
  private final IntOrString maxUnavailable;
  private final boolean surges;
  private final Map<String, Set<Pod>> podsByNode = new HashMap<>();
  private final Set<String> dirty = new TreeSet<>();
  private final Map<Trait, Set<String>> nodesByTrait = new EnumMap<>(Trait.class);

  /** Available pods of an old revision that wait for their turn, by node. */
  private final Map<String, Pod> outdated = new TreeMap<>();
  /** In a rollout with a surge, those on nodes that get no new pod. They go while more pods are available than desired. */
  private final Map<String, Pod> surplus = new TreeMap<>();

  DaemonNodes(DaemonSet set, Revisions revisions, boolean comparisonOperators) {
    this.set = set;
    this.revisions = revisions;
    template = new DaemonTemplate(set, comparisonOperators);
    revision = revisions.of(set.getSpec().getTemplate());
    var strategy = set.getSpec().getUpdateStrategy();
    rolling = strategy == null || !"OnDelete".equals(strategy.getType());
    var limits = strategy == null ? null : strategy.getRollingUpdate();
    maxSurge = limits == null || limits.getMaxSurge() == null ? new IntOrString(0) : limits.getMaxSurge();
    maxUnavailable = limits == null || limits.getMaxUnavailable() == null ? new IntOrString(1) : limits.getMaxUnavailable();
    surges = rolling && Rollout.share(maxSurge, 1, true) > 0;
  }

  boolean owns(Pod pod) {
    return OwnerReferences.isControlledBy(pod, set);
  }

  void markDirty(String node) {
    dirty.add(node);
  }

  void add(Pod pod) {
    String node = DaemonTemplate.targetNode(pod);
    podsByNode.computeIfAbsent(node, _ -> new TreeSet<>(BOUND_AND_OLDEST_FIRST)).add(pod);
    markDirty(node);
  }

  void remove(Pod pod) {
    String node = DaemonTemplate.targetNode(pod);
    podsByNode.computeIfPresent(node, (_, pods) -> pods.remove(pod) && pods.isEmpty() ? null : pods);
    markDirty(node);
  }

  Pod newPod(String node) {
    return template.pod(node, revision);
  }

  Actions plan(Mirror<Node> nodes, Sync sync) {
    var actions = new Actions(new ArrayList<>(), new ArrayList<>());
    dirty.remove(""); // pods without a target node are left alone
    for (Iterator<String> names = dirty.iterator(); names.hasNext();) {
      String name = names.next();
      int before = actions.size();
      List<Pod> pods = List.copyOf(podsByNode.getOrDefault(name, Set.of()));
      examine(name, nodes.get(new ObjectKey("", name)), pods, actions, sync);
      boolean warmingUp = OwnedPods.active(pods).stream().anyMatch(pod -> PodRules.isReady(pod) && !isAvailable(pod, sync));
      if (actions.size() == before && !warmingUp) {
        names.remove();
      }
    }
    int desired = count(Trait.DESIRED);
    int limit = Math.max(1, Rollout.share(surges ? maxSurge : maxUnavailable, desired, true));
    int unavailable = desired - count(Trait.AVAILABLE) + count(Trait.MISSCHEDULED_UNAVAILABLE);
    int turns = Math.max(0, limit - (surges ? count(Trait.SURGING) : unavailable));
    if (surges) {
      outdated.keySet().stream().limit(turns).forEach(actions.createOn::add);
      surplus.values().stream().limit(Math.max(0, count(Trait.AVAILABLE) + surplus.size() - desired)).forEach(actions.delete::add);
    } else {
      outdated.values().stream().limit(turns).forEach(actions.delete::add);
    }
    return actions;
  }

  private void examine(String name, @Nullable Node node, List<Pod> pods, Actions actions, Sync sync) {
    boolean desired = node != null && template.shouldRun(node);
    List<Pod> kept = node != null && template.shouldContinueRunning(node) ? keep(OwnedPods.active(pods), sync) : List.of();
    pods.stream().filter(pod -> !PodRules.isTerminating(pod) && !kept.contains(pod)).forEach(actions.delete::add);
    outdated.remove(name);
    surplus.remove(name);
    if (desired && (surges ? kept : pods).isEmpty()) {
      actions.createOn.add(name);
    } else if (rolling && kept.size() == 1 && !isUpdated(kept.get(0))) {
      retire(name, desired, kept.get(0), actions, sync);
    }
    mark(name, Trait.DESIRED, desired);
    mark(name, Trait.SCHEDULED, desired && !pods.isEmpty());
    mark(name, Trait.MISSCHEDULED, !desired && node != null && !pods.isEmpty());
    mark(name, Trait.MISSCHEDULED_UNAVAILABLE,
        !desired && node != null && !pods.isEmpty() && kept.stream().noneMatch(pod -> isAvailable(pod, sync)));
    mark(name, Trait.READY, desired && kept.stream().anyMatch(PodRules::isReady));
    mark(name, Trait.AVAILABLE, desired && kept.stream().anyMatch(pod -> isAvailable(pod, sync)));
    mark(name, Trait.UPDATED, desired && kept.size() == 1 && isUpdated(kept.get(0)));
    mark(name, Trait.SURGING, kept.size() > 1);
  }

  /** Returns the pods that a node keeps: one, or during a surge the old pod too until the new pod is available. */
  private List<Pod> keep(List<Pod> active, Sync sync) {
    Pod fresh = active.stream().filter(this::isUpdated).findFirst().orElse(null);
    Pod old = active.stream().filter(pod -> !isUpdated(pod)).findFirst().orElse(null);
    if (!surges || fresh == null || old == null) {
      return active.stream().limit(1).toList();
    }
    return isAvailable(fresh, sync) || !PodRules.isReady(old) ? List.of(fresh) : List.of(old, fresh);
  }

  /** An old pod that is unavailable anyway does not wait for its turn. A node that is no longer desired gets no new pod. */
  private void retire(String node, boolean desired, Pod old, Actions actions, Sync sync) {
    if (isAvailable(old, sync)) {
      Map<String, Pod> waiting = surges && !desired ? surplus : outdated;
      waiting.put(node, old);
    } else if (surges && desired) {
      actions.createOn.add(node);
    } else {
      actions.delete.add(old);
    }
  }

  DaemonSetStatus status(DaemonSet latest) {
    DaemonSetStatus status = latest.getStatus() == null ? new DaemonSetStatus() : Beans.shallow(latest.getStatus());
    status.setDesiredNumberScheduled(count(Trait.DESIRED));
    status.setCurrentNumberScheduled(count(Trait.SCHEDULED));
    status.setNumberMisscheduled(count(Trait.MISSCHEDULED));
    status.setNumberReady(count(Trait.READY));
    status.setNumberAvailable(count(Trait.AVAILABLE));
    status.setNumberUnavailable(count(Trait.DESIRED) - count(Trait.AVAILABLE));
    status.setUpdatedNumberScheduled(count(Trait.UPDATED));
    status.setObservedGeneration(latest.getMetadata().getGeneration());
    return status;
  }

  private void mark(String node, Trait trait, boolean holds) {
    Set<String> nodes = nodesByTrait.computeIfAbsent(trait, _ -> new HashSet<>());
    if (holds) {
      nodes.add(node);
    } else {
      nodes.remove(node);
    }
  }

  private int count(Trait trait) {
    return nodesByTrait.getOrDefault(trait, Set.of()).size();
  }

  private boolean isUpdated(Pod pod) {
    return revisions.of(pod).equals(revision);
  }

  private boolean isAvailable(Pod pod, Sync sync) {
    return sync.isAvailable(pod, set.getSpec().getMinReadySeconds());
  }
}
