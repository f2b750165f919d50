package io.berth.examples.custom;

import static io.berth.framework.event.ActionType.DELETE;
import static io.berth.framework.event.ActionType.UPDATE_POD_LABEL;
import static io.berth.framework.event.ActionType.UPDATE_POD_SCALE_DOWN;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.metrics.Counter;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Limits the CPU of pods with the same {@code team} label to that team's entry in the ConfigMap {@code kube-system/team-quota}. */
public final class TeamQuota implements PreEnqueuePlugin, PreFilterPlugin, NominationExtensions, EnqueueExtensions {
  private static final ResourceKind<ConfigMap> CONFIG_MAPS = ResourceKind.of(ConfigMap.class);
  private static final String NAMESPACE = "kube-system";
  private static final String CONFIG_MAP = "team-quota";

  private final Handle handle;
  private final Lister<ConfigMap> quotas;
  private final Usage<String> usage;
  private final Counter rejections;
  private final Map<String, PodInfo> nominated;

  /** The pods of all profiles that wait for their victims to leave, by UID. */
  private record Nominated(Map<String, PodInfo> pods) {}

  public TeamQuota(Handle handle) {
    this.handle = handle;
    quotas = handle.lister(CONFIG_MAPS.inNamespace(NAMESPACE).named(CONFIG_MAP));
    usage = handle.usage(TeamQuota::team);
    nominated = handle.shared(Nominated.class, () -> new Nominated(new HashMap<>())).pods();
    rejections = handle.metrics().counter("team_quota_rejections_total", "Checks that found a pod over its team's quota.", "team");
  }

  @Override
  public String name() {
    return "TeamQuota";
  }

  /** Keeps the pod out of the queue, so that it costs no cycles and triggers no autoscaler. */
  @Override
  public Status preEnqueue(PodInfo pod) {
    return check(pod);
  }

  /** Checks again, because pods ahead in the queue may have used up the quota since. */
  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    Status status = check(pod);
    return status.isSuccess() ? PreFilterDecision.skip() : PreFilterDecision.reject(status);
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(
        CONFIG_MAPS.on(ActionType.ALL),
        ClusterEventWithHint.on(EventResource.TARGET_POD, UPDATE_POD_LABEL, UPDATE_POD_SCALE_DOWN),
        ClusterEventWithHint.on(EventResource.ASSIGNED_POD, DELETE, UPDATE_POD_LABEL, UPDATE_POD_SCALE_DOWN).hint(TeamQuota::ifTeammate));
  }

  private static QueueingHint ifTeammate(PodInfo pod, @Nullable PodInfo before, @Nullable PodInfo after) {
    return before == null || Objects.equals(team(before), team(pod)) ? QueueingHint.QUEUE : QueueingHint.QUEUE_SKIP;
  }

  @Override
  public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
    nominated.put(pod.uid(), pod);
  }

  @Override
  public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
    nominated.remove(pod.uid());
  }

  /** A preemptor keeps its part of the quota, or its victims would have left in vain. One that a trial has placed is in the usage. */
  private Resources heldAgainst(PodInfo pod, String team) {
    return nominated.values().stream().filter(other -> handle.room().isHeldAgainst(other, pod))
        .flatMap(other -> Stream.ofNullable(usage.charge(other.uid())))
        .filter(charge -> charge.key().equals(team) && !charge.allocated())
        .map(Charge::amount).reduce(Resources.EMPTY, Resources::plus);
  }

  private Status check(PodInfo pod) {
    String team = team(pod);
    ConfigMap map = quotas.get(NAMESPACE, CONFIG_MAP);
    String quota = team == null || map == null || map.getData() == null ? null : map.getData().get(team);
    if (team == null || quota == null) {
      return Status.SUCCESS;
    }
    BigInteger milliCpu = usage.allocated(team).plus(heldAgainst(pod, team)).plus(pod.resources().incoming()).getExact(ResourceName.CPU);
    try {
      if (milliCpu.compareTo(ExactQuantity.parse(quota).exactMilliValueCeil()) <= 0) {
        return Status.SUCCESS;
      }
    } catch (IllegalArgumentException e) {
      return Status.unresolvable("the quota of team " + team + " in ConfigMap " + CONFIG_MAP + " must be a quantity such as 1500m");
    }
    rejections.increment(team);
    return Status.unresolvable("team " + team + " would exceed its quota of " + quota + " CPU");
  }

  private static @Nullable String team(PodInfo pod) {
    return pod.labels().get("team");
  }
}
