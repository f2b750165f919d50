package io.berth.examples.custom;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.StateData;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Usage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Floating licences: only so many pods with the label {@code licence} run in the whole cluster. */
public final class Licences implements PreFilterPlugin, PreFilterExtensions, FilterPlugin, NominationExtensions, EnqueueExtensions {
  private static final String LABEL = "licence";
  private static final StateKey<Holders> HOLDERS = StateKey.of("Licences");

  private final Handle handle;
  private final int count;
  private final Usage<String> usage;
  private final Map<String, PodInfo> nominated;

  /** The nominated pods by UID. Each profile has its own plugin, which is called only for that profile's pods. */
  private record Nominated(Map<String, PodInfo> pods) {}

  /** The UIDs of the pods that have a licence, as one cycle sees them. Preemption changes a copy for each node. */
  private record Holders(Set<String> uids) implements StateData<Holders> {
    @Override
    public Holders copy() {
      return new Holders(new HashSet<>(uids));
    }
  }

  /** The arguments in the configuration file. */
  public record Args(Optional<Integer> count) {}

  public Licences(Handle handle, Args args) {
    this.handle = handle;
    this.count = args.count().orElse(1);
    this.usage = handle.usage(pod -> needsLicence(pod) && !pod.nodeName().isEmpty() ? LABEL : null);
    this.nominated = handle.shared(Nominated.class, () -> new Nominated(new HashMap<>())).pods();
  }

  private static boolean needsLicence(PodInfo pod) {
    return pod.labels().containsKey(LABEL);
  }

  @Override
  public String name() {
    return "Licences";
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    if (!needsLicence(pod)) {
      return PreFilterDecision.skip();
    }
    Set<String> uids = new HashSet<>();
    usage.charges(LABEL).forEach(charge -> uids.add(charge.pod().uid()));
    nominated.values().stream().filter(other -> handle.room().isHeldAgainst(other, pod)).forEach(other -> uids.add(other.uid()));
    uids.remove(pod.uid());
    state.write(HOLDERS, new Holders(uids));
    return PreFilterDecision.allNodes();
  }

  /** Refuses with {@code unschedulable} rather than {@code unresolvable}, because an eviction can help. */
  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    return state.read(HOLDERS).uids().size() < count ? Status.SUCCESS : Status.unschedulable("no free licence");
  }

  @Override
  public Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
    state.read(HOLDERS).uids().remove(removed.uid());
    return Status.SUCCESS;
  }

  @Override
  public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
    if (needsLicence(added)) {
      state.read(HOLDERS).uids().add(added.uid());
    }
    return Status.SUCCESS;
  }

  /** Keeps the victim's licence for the pod that has evicted it, also against pods on other nodes. */
  @Override
  public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
    if (needsLicence(pod)) {
      nominated.put(pod.uid(), pod);
    }
  }

  @Override
  public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
    nominated.remove(pod.uid());
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(
        ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.DELETE, ActionType.UPDATE_POD_LABEL),
        ClusterEventWithHint.on(EventResource.TARGET_POD, ActionType.UPDATE_POD_LABEL),
        ClusterEventWithHint.on(EventResource.NODE, ActionType.ADD, ActionType.DELETE));
  }
}
