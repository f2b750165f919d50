package io.berth.conformance.custom;

import static io.berth.testkit.Fixtures.pod;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Snapshot;
import io.berth.framework.StateData;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Custom plugins for a resource that outlasts its pod. Each node has one scratch disk, which a pod with the label {@code disk} needs. While
 * a disk is in use or not wiped yet, a ConfigMap has the pod's UID as its name.
 */
final class Disks {
  static final String NAME = "Disks";
  static final String LABEL = "disk";
  private static final ResourceKind<ConfigMap> KIND = ResourceKind.of(ConfigMap.class);
  private static final Status IN_USE = Status.unschedulable("the disk is in use");

  private Disks() {}

  /** The ways to write the plugin. */
  enum Style {
    /** One plugin that takes part in dry runs and in trials. */
    COMPLETE,
    /** One plugin with a Filter, which can only be shown the pods of a node. */
    FILTER_ONLY,
    /** The Javadoc's sample, and another plugin with that Filter. */
    TWO_PLUGINS;

    Scenario addTo(Scenario scenario) {
      return switch (this) {
        case COMPLETE -> scenario.using(NAME, Complete::new);
        case FILTER_ONLY -> scenario.using(NAME, Filtering::new);
        case TWO_PLUGINS -> scenario.using(NAME, Reporting::new).using(SeparateFilter.NAME, SeparateFilter::new);
      };
    }
  }

  static ConfigMap of(String uid, String pod, String node) {
    return new ConfigMapBuilder().withNewMetadata().withNamespace("scratch").withName(uid).endMetadata()
        .addToData("pod", pod).addToData("node", node).build();
  }

  /** Wipes the disks of the pods that are gone. */
  static void wipe(Stage stage) {
    stage.cluster().list(KIND, "scratch").stream().filter(disk -> stage.cluster().pod(disk.getData().get("pod")) == null)
        .forEach(stage.cluster()::delete);
  }

  static class Reporting implements VictimExtensions {
    private final Handle handle;
    private final Lister<ConfigMap> disks;

    Reporting(Handle handle) {
      this.handle = handle;
      disks = handle.lister(KIND.inNamespace("scratch"));
    }

    @Override
    public String name() {
      return NAME;
    }

    @Override
    public List<String> unreleased(PodInfo victim) {
      return disks.get("scratch", victim.uid()) == null ? List.of() : List.of("the disk of " + victim.nodeName());
    }

    @Override
    public List<PodInfo> departedPods(Set<String> nodeNames) {
      return disks.list().stream()
          .map(disk -> pod(disk.getData().get("pod")).uid(disk.getMetadata().getName()).on(disk.getData().get("node"))
              .info(handle.effectiveRequests()))
          .filter(pod -> nodeNames.contains(pod.nodeName()) && handle.pod(pod.key()) == null).toList();
    }

    @Override
    public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
      return PreemptionEligibility.ELIGIBLE;
    }

    /** Rejects a node that has a pod with the label, or the disk of a departed pod that does not count as wiped. */
    final Status judge(PodInfo pod, NodeInfo node, Predicate<String> isWiped) {
      boolean inUse = node.pods().stream().anyMatch(other -> other.labels().containsKey(LABEL) && !other.uid().equals(pod.uid()))
          || departedPods(Set.of(node.name())).stream().map(PodInfo::uid).anyMatch(isWiped.negate());
      return inUse && pod.labels().containsKey(LABEL) ? IN_USE : Status.SUCCESS;
    }
  }

  /** It has no event for a release, so the scheduler must wake the pods that wait for one. */
  static class Filtering extends Reporting implements FilterPlugin, EnqueueExtensions {
    Filtering(Handle handle) {
      super(handle);
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return judge(pod, node, uid -> false);
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.DELETE));
    }
  }

  static final class SeparateFilter implements FilterPlugin {
    static final String NAME = "DiskFilter";
    private final Filtering filter;

    SeparateFilter(Handle handle) {
      filter = new Filtering(handle);
    }

    @Override
    public String name() {
      return NAME;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return filter.filter(state, pod, node);
    }
  }

  static class Complete extends Filtering implements PreFilterPlugin, PreFilterExtensions, TrialExtensions {
    private static final StateKey<Removed> REMOVED = StateKey.of(NAME);
    private final Set<String> removedInTrial = new HashSet<>();

    private record Removed(Set<String> uids) implements StateData<Removed> {
      @Override
      public Removed copy() {
        return new Removed(new HashSet<>(uids));
      }
    }

    Complete(Handle handle) {
      super(handle);
    }

    @Override
    public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
      state.write(REMOVED, new Removed(new HashSet<>(removedInTrial)));
      return pod.labels().containsKey(LABEL) ? PreFilterDecision.ALL_NODES : PreFilterDecision.SKIP;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return judge(pod, node, state.read(REMOVED).uids()::contains);
    }

    @Override
    public Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
      state.read(REMOVED).uids().add(removed.uid());
      return Status.SUCCESS;
    }

    @Override
    public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
      state.read(REMOVED).uids().remove(added.uid());
      return Status.SUCCESS;
    }

    @Override
    public void removedInTrial(PodInfo pod) {
      removedInTrial.add(pod.uid());
    }

    @Override
    public void placedInTrial(CycleState state, PodInfo pod) {} // Filter finds it among the node's pods

    @Override
    public void trialEnded() {
      removedInTrial.clear();
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.DELETE), KIND.on(ActionType.DELETE));
    }
  }
}
