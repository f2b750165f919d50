package io.berth.testkit.contract;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.ReservePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.StateData;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A correct plugin for three floating licences. Reserve and the pod informer keep its ledger, and a nominated pod holds a licence. */
class LicenceLedger implements PreFilterPlugin, PreFilterExtensions, FilterPlugin, ReservePlugin, NominationExtensions, TrialExtensions {
  static final String LABEL = "licence";
  private static final int LICENCES = 3;
  private static final StateKey<Users> USERS = StateKey.of("LicenceLedger");

  /** The UIDs of nominated pods, by {@link #holdKey}. */
  final Map<String, String> holds = new HashMap<>();

  /** The priority of each pod that was nominated, by UID. */
  final Map<String, Integer> priorities = new HashMap<>();

  private final Set<String> ledger = new HashSet<>();
  private @Nullable Set<String> trialLedger;

  private record Users(Set<String> uids) implements StateData<Users> {
    @Override
    public Users copy() {
      return new Users(new HashSet<>(uids));
    }
  }

  void watch(Handle handle) {
    handle.informer(ResourceKind.PODS).addHandler(new ResourceEventHandler<>() {
      @Override
      public void onAdd(Pod object) {
        PodInfo pod = PodInfo.of(object, handle.effectiveRequests());
        if (!pod.nodeName().isEmpty()) {
          charge(ledger, pod);
        }
      }

      @Override
      public void onUpdate(Pod before, Pod after) {
        onAdd(after);
      }

      @Override
      public void onDelete(Pod pod, boolean finalStateUnknown) {
        ledger.remove(pod.getMetadata().getUid());
      }
    });
  }

  private static void charge(Set<String> uids, PodInfo pod) {
    if (pod.labels().containsKey(LABEL)) {
      uids.add(pod.uid());
    }
  }

  String holdKey(PodInfo pod, String node) {
    return pod.uid();
  }

  boolean countsAgainst(String holder, PodInfo pod) {
    return !holder.equals(pod.uid());
  }

  Status rejection() {
    return Status.unschedulable("no free licence");
  }

  private Set<String> trialLedger() {
    if (trialLedger == null) {
      trialLedger = new HashSet<>(ledger);
    }
    return trialLedger;
  }

  @Override
  public String name() {
    return "LicenceLedger";
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    Set<String> uids = new HashSet<>(trialLedger == null ? ledger : trialLedger);
    holds.values().stream().filter(holder -> countsAgainst(holder, pod)).forEach(uids::add);
    state.write(USERS, new Users(uids));
    return pod.labels().containsKey(LABEL) ? PreFilterDecision.allNodes() : PreFilterDecision.skip();
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    return state.read(USERS).uids().size() < LICENCES ? Status.SUCCESS : rejection();
  }

  @Override
  public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
    charge(state.read(USERS).uids(), added);
    return Status.SUCCESS;
  }

  @Override
  public Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
    state.read(USERS).uids().remove(removed.uid());
    return Status.SUCCESS;
  }

  @Override
  public Status reserve(CycleState state, PodInfo pod, String node) {
    charge(ledger, pod);
    return Status.SUCCESS;
  }

  @Override
  public void unreserve(CycleState state, PodInfo pod, String node) {
    ledger.remove(pod.uid());
  }

  @Override
  public void addNomination(PodInfo pod, String node, @Nullable Object data) {
    if (pod.labels().containsKey(LABEL)) {
      priorities.put(pod.uid(), pod.priority());
      holds.put(holdKey(pod, node), pod.uid());
    }
  }

  @Override
  public void removeNomination(PodInfo pod, String node, NominationLoss reason) {
    holds.remove(holdKey(pod, node));
  }

  @Override
  public void removedInTrial(PodInfo pod) {
    trialLedger().remove(pod.uid());
  }

  @Override
  public void placedInTrial(CycleState state, PodInfo pod) {
    charge(trialLedger(), pod);
  }

  @Override
  public void trialEnded() {
    trialLedger = null;
  }
}
