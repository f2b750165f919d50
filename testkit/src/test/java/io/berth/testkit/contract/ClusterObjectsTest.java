package io.berth.testkit.contract;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The kits find the mistakes of a plugin that reads which pods use a node from an object of that node. */
final class ClusterObjectsTest {
  private static final ResourceKind<ConfigMap> REPORTS = ResourceKind.of(ConfigMap.class);

  private Function<Handle, Zones> plugin = Zones::new;
  private boolean hasObjects = true;

  /** A node has two zones, and a pod takes one. The ConfigMap of a node has the UIDs of the pods that were last seen there. */
  static class Zones implements PreFilterPlugin, PreFilterExtensions, FilterPlugin, TrialExtensions, VictimExtensions, EnqueueExtensions {
    private static final StateKey<Removed> REMOVED = StateKey.of("Zones");
    final Set<String> removedInTrial = new HashSet<>();
    private final Lister<ConfigMap> reports;

    private record Removed(Set<String> uids) implements StateData<Removed> {
      @Override
      public Removed copy() {
        return new Removed(new HashSet<>(uids));
      }
    }

    Zones(Handle handle) {
      reports = handle.lister(REPORTS);
    }

    @Override
    public String name() {
      return "Zones";
    }

    private Set<String> reportedOn(String node) {
      ConfigMap report = reports.get("zones", node);
      return report == null ? Set.of() : report.getData().keySet();
    }

    @Override
    public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
      state.write(REMOVED, new Removed(new HashSet<>(removedInTrial)));
      return PreFilterDecision.ALL_NODES;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      Set<String> users = new HashSet<>(reportedOn(node.name()));
      users.removeAll(state.read(REMOVED).uids());
      node.pods().forEach(placed -> users.add(placed.uid()));
      return users.size() < 2 ? Status.SUCCESS : Status.unschedulable("no zone is free");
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
    public List<String> unreleased(PodInfo victim) {
      return reportedOn(victim.nodeName()).contains(victim.uid()) ? List.of("a zone") : List.of();
    }

    @Override
    public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
      return PreemptionEligibility.ELIGIBLE;
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(REPORTS.on(ActionType.UPDATE, ActionType.DELETE), ClusterEventWithHint.on(EventResource.NODE, ActionType.ADD),
          ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.DELETE));
    }
  }

  /** An empty node has no report. */
  private List<ConfigMap> reportsOf(List<NodeInfo> nodes) {
    return nodes.stream().filter(node -> hasObjects && !node.pods().isEmpty())
        .map(node -> new ConfigMapBuilder().withNewMetadata().withNamespace("zones").withName(node.name()).endMetadata()
            .withData(node.pods().stream().collect(Collectors.toMap(PodInfo::uid, PodInfo::name))).build())
        .toList();
  }

  private void assertFoundOnlyWithObjects(Runnable check, String advice) {
    assertThatThrownBy(check::run).hasStackTraceContaining(advice);
    hasObjects = false;
    check.run();
  }

  @Nested
  final class Filters extends PreFilterContract<Zones> {
    @Override
    protected Zones create(Handle handle) {
      return plugin.apply(handle);
    }

    @Override
    protected boolean usesStrictChecks() {
      return true;
    }

    @Override
    protected List<ConfigMap> objectsFor(List<NodeInfo> nodes) {
      return reportsOf(nodes);
    }

    @Test
    void findsAnEmptyRemovedInTrial() {
      plugin = handle -> new Zones(handle) {
        @Override
        public void removedInTrial(PodInfo pod) {}
      };
      assertFoundOnlyWithObjects(this::aRemovalInATrialFreesWhatADeletionFrees, "counts pods that a trial has removed");
    }

    @Test
    void findsAnEmptyTrialEnded() {
      plugin = handle -> new Zones(handle) {
        @Override
        public void trialEnded() {}
      };
      assertFoundOnlyWithObjects(this::anEndedTrialChangesNoLaterAnswer, "discard all of its changes in trialEnded");
    }

    @Test
    void findsAResourceThatIsNotReportedAsUnreleased() {
      plugin = handle -> new Zones(handle) {
        @Override
        public List<String> unreleased(PodInfo victim) {
          return List.of();
        }
      };
      assertFoundOnlyWithObjects(this::whatEndedPodsHaveYetToReleaseIsReportedAndCanBeFreedInASearch, "would evict again");
    }

    @Test
    void findsATrialThatIgnoresEndedPods() {
      plugin = handle -> new Zones(handle) {
        @Override
        public void removedInTrial(PodInfo pod) {
          if (handle.lister(ResourceKind.PODS).get(pod.namespace(), pod.name()) != null) {
            super.removedInTrial(pod);
          }
        }

        @Override
        public Set<ResourceKind<?>> reads() {
          return Set.of(ResourceKind.PODS);
        }
      };
      assertFoundOnlyWithObjects(this::whatEndedPodsHaveYetToReleaseIsReportedAndCanBeFreedInASearch, "a trial cannot free");
    }

    @Test
    void findsAnEmptyRemovePod() {
      plugin = handle -> new Zones(handle) {
        @Override
        public Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
          return Status.SUCCESS;
        }
      };
      assertFoundOnlyWithObjects(this::whatEndedPodsHaveYetToReleaseIsReportedAndCanBeFreedInASearch, "free it in removePod");
    }
  }

  @Nested
  final class Events extends EnqueueContract<Zones> {
    @Override
    protected Zones create(Handle handle) {
      return plugin.apply(handle);
    }

    @Override
    protected List<ConfigMap> objectsFor(List<NodeInfo> nodes) {
      return reportsOf(nodes);
    }

    @Test
    void findsThatTheUpdateAfterADeletionWakesNoPod() {
      plugin = handle -> new Zones(handle) {
        @Override
        public List<ClusterEventWithHint<?>> eventsToRegister() {
          return List.of(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.DELETE));
        }
      };
      assertFoundOnlyWithObjects(this::thePodWhoseDeletionMakesRoomWakesIt, "does not wake it");
    }
  }
}
