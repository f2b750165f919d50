package io.berth.opsche.internal.trigger;

import io.berth.framework.Handle;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.opsche.internal.MoveLimit;
import io.berth.opsche.internal.RoomEstimate;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.services.internal.ports.DeviceRules;
import io.berth.services.internal.ports.PoolRule;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.room.ComingRoom;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.RefusalKind;
import io.berth.services.internal.waiting.Refusals;
import io.berth.services.internal.waiting.Remedy;
import io.berth.services.internal.waiting.WaitMessage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records the planner's answers to waiting jobs, with the pods that a plan may not move. Nothing here affects a plan. */
final class PlanRefusals {
  static final String SEARCHED = "searched";
  private static final String TERMINATING = "terminating";
  private static final String YOUNG = "young";
  static final int LISTED_PODS = 20;
  static final Refusal NO_PLAN = WaitMessage.NO_PLAN.refusal(SEARCHED)
      .withClause("no placement plan makes room for the pod.");
  private static final Refusal SIZED_BY_CLAIMS =
      withoutPlan(SEARCHED, "its claims take CPUs or memory of its node, which plans cannot count");

  private final Handle handle;
  private final Supplier<QueueRules> queueRules;
  private final Supplier<DeviceRules> deviceRules;
  private final ComingRoom coming;
  private final DisruptionBudgets budgets;
  private final Refusals refusals;

  PlanRefusals(Handle handle, Refusals refusals, Supplier<QueueRules> queueRules, Supplier<DeviceRules> deviceRules) {
    this.handle = handle;
    this.queueRules = queueRules;
    this.deviceRules = deviceRules;
    this.coming = ComingRoom.of(handle);
    this.budgets = DisruptionBudgets.of(handle);
    this.refusals = refusals;
  }

  /** Answers all jobs of a run that has found no plan. */
  void noPlanIn(PlanSnapshot snapshot, MoveLimit limit) {
    var rules = new LimitingRules(budgets, snapshot, limit);
    Map<Object, Refusal> byShape = new HashMap<>();
    Stream.concat(snapshot.pending().stream().map(List::of), snapshot.gangs().stream()).forEach(job -> {
      PodInfo first = job.get(0).info();
      PoolRule pool = queueRules.get().nodePoolOf(first);
      List<SnapshotPod> core = coreOf(job);
      Object shape = Arrays.asList(core.stream().map(RoomEstimate::needs).toList(), first.priority(),
          first.requiredNodeAffinity(), first.tolerations(), pool);
      answer(first, isClusterFull(first) ? NO_PLAN : byShape.computeIfAbsent(shape, _ -> {
        List<SnapshotNode> nodes = suitableNodes(snapshot, job.get(0), pool);
        return rules.causeFor(core, nodes).orElse(NO_PLAN);
      }));
    });
  }

  /** Has the messages of a run's jobs give the reasons of the rules that have stood in their way. */
  void noteRules(PlanSnapshot snapshot, RuleReasons reasons) {
    Stream.concat(snapshot.pending().stream().map(List::of), snapshot.gangs().stream()).forEach(job -> {
      List<String> ofJob = reasons.isEmpty() ? List.of()
          : reasons.of(job, suitableNodes(snapshot, job.get(0), queueRules.get().nodePoolOf(job.get(0).info())));
      job.forEach(member -> refusals.noteRules(member.info(), Remedy.PLAN, ofJob));
    });
  }

  /** Returns the pods without which the job cannot start. */
  private List<SnapshotPod> coreOf(List<SnapshotPod> job) {
    Set<String> missing = Stream.ofNullable(handle.podGroups().of(job.get(0).info())).flatMap(gang -> gang.missingCore().stream())
        .map(PodInfo::uid).collect(Collectors.toSet());
    List<SnapshotPod> core = job.stream().filter(pod -> missing.contains(pod.uid())).toList();
    return core.isEmpty() ? job : core;
  }

  /** Answers the jobs that a run has left out because room is coming free, and takes back such answers that no longer hold. */
  void waitsIn(PlanSnapshot snapshot) {
    Stream.concat(snapshot.pending().stream(), snapshot.gangs().stream().map(members -> members.get(0))).map(SnapshotPod::info)
        .forEach(pod -> waitOf(pod).ifPresentOrElse(wait -> refusals.record(pod, Remedy.PLAN, wait), () -> {
          if (refusals.lastAnswers(pod, Remedy.PLAN).stream().anyMatch(last -> last.until() != null)) {
            refusals.withdraw(pod, Remedy.PLAN);
          }
        }));
  }

  private Optional<Refusal> waitOf(PodInfo pod) {
    return coming.waitOf(pod).map(wait -> {
      Instant until = wait.until().truncatedTo(ChronoUnit.SECONDS);
      List<String> details = wait.awaited().stream().limit(LISTED_PODS).map(other -> other.key() + " on " + other.nodeName()).toList();
      return WaitMessage.TERMINATING_PODS.refusal(TERMINATING, wait.inWords(), until).endingAt(until).withDetails(details);
    });
  }

  /** Answers a job that is too young for a plan, unless only for the moment of a rollout's step. */
  void explainFirstWait(PodInfo pod, Launcher launcher) {
    launcher.endOfMinPendingTime(pod).ifPresentOrElse(end -> firstWaits(pod, end, "minPendingTime"),
        () -> coming.endOfOutdatedWait(pod).ifPresent(end -> firstWaits(pod, end, "its rollout may delete it")));
  }

  private void firstWaits(PodInfo pod, Instant end, String cause) {
    String clause = "the pod first waits until " + end.truncatedTo(ChronoUnit.SECONDS) + " (" + cause + ").";
    answer(pod, withoutPlan(YOUNG, clause).endingAt(end));
  }

  private boolean isClusterFull(PodInfo pod) {
    Refusal placement = refusals.answer(pod, Remedy.PLACEMENT);
    return placement != null && placement.kind() == RefusalKind.CLUSTER_FULL;
  }

  private static List<SnapshotNode> suitableNodes(PlanSnapshot snapshot, SnapshotPod pod, @Nullable PoolRule pool) {
    return snapshot.nodes().stream()
        .filter(node -> node.unusable() == null && snapshot.untoleratedTaint(pod, node) == null)
        .filter(node -> pod.info().requiredNodeAffinity().matches(node.name(), node.info().labels()))
        .filter(node -> pool == null || pool.allows(node.info().labels()))
        .filter(node -> pod.requests().fits(node.allocatable(), Resources.EMPTY)).toList();
  }

  /** Answers a job for which the present state is known to have no plan. The result of the last search stays. */
  void noPlan(PodInfo pod) {
    answer(pod, last(pod).filter(known -> known.kind() == RefusalKind.PODS_UNMOVABLE).orElse(NO_PLAN));
  }

  /** Answers a job for which no run can start now. That does not replace the answer of a run. */
  void postponed(PodInfo pod, String clause) {
    answer(pod, last(pod).filter(known -> !known.subject().equals(Refusals.POSTPONED) && known.until() == null)
        .orElse(withoutPlan(Refusals.POSTPONED, clause)));
  }

  void failed(PodInfo pod, String clause) {
    answer(pod, withoutPlan("", clause));
  }

  void searching(PodInfo pod) {
    refusals.ask(pod, Remedy.PLAN);
  }

  void planned(PodInfo pod) {
    refusals.withdraw(pod, Remedy.PLAN);
  }

  private static Refusal withoutPlan(String subject, String clause) {
    return WaitMessage.NO_PLAN_YET.refusal(subject, clause.endsWith(".") ? clause.substring(0, clause.length() - 1) : clause)
        .withClause(clause);
  }

  private Optional<Refusal> last(PodInfo pod) {
    return refusals.lastAnswers(pod, Remedy.PLAN).stream().findFirst();
  }

  /** A wait for terminating pods says more than any other answer. */
  private void answer(PodInfo pod, Refusal refusal) {
    boolean isLeftAlone = deviceRules.get().isJobSizedByNode(pod);
    refusals.record(pod, Remedy.PLAN, waitOf(pod).orElse(isLeftAlone ? SIZED_BY_CLAIMS : refusal));
  }
}
