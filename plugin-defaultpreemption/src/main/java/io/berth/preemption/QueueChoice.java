package io.berth.preemption;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.Status;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.internal.Candidate;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.QueueSearch;
import io.berth.services.internal.room.LeavingPods;
import io.berth.services.internal.room.RoomPrecedence;
import io.berth.services.internal.room.SpreadWinners;
import io.berth.services.internal.victims.VictimPrefixSearch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Has the tenant queues choose the node and the victims of a pod, once the {@link DryRun} has shown that preemption can help it. Their search
 * runs the filters through this class, so plugins see the same calls as in any other preemption.
 *
 * <p>An earlier winner and its victims never use a node together, so they do not count together if those victims are about to go. For
 * example, a node has a terminating victim of two GPUs, and a winner that waits for those two. The pod must fit beside the victim, and beside
 * the winner, but not beside both.
 */
final class QueueChoice implements QueueSearch.DryRuns {
  private final Handle handle;
  private final RejectionKinds rejectionKinds;
  private final Supplier<QueueRules> queueRules;
  private final RoomPrecedence precedence;
  private final Attempt attempt;
  private final CycleState state;
  private final NodeToStatus statuses;
  private final DisruptionBudgets budgets;
  private final List<PodInfo> possible = new ArrayList<>();
  private final Map<String, List<PodInfo>> leavingByNode = new LinkedHashMap<>();
  /** The pods that are leaving for the winners of other requests, and that the preemptor could not evict. */
  private final Map<String, List<PodInfo>> yieldingByNode = new LinkedHashMap<>();
  private Status error = Status.SUCCESS;

  QueueChoice(Handle handle, RejectionKinds rejectionKinds, Supplier<QueueRules> queueRules, RoomPrecedence precedence, Attempt attempt,
      CycleState state, NodeToStatus statuses, DisruptionBudgets budgets) {
    this.handle = handle;
    this.rejectionKinds = rejectionKinds;
    this.queueRules = queueRules;
    this.precedence = precedence;
    this.attempt = attempt;
    this.state = state;
    this.statuses = statuses;
    this.budgets = budgets;
  }

  /** Returns the choice, if the preemptor has a queue. */
  Optional<Candidate> find() {
    return attempt.searchOfQueue().flatMap(search -> {
      listPossibleVictims();
      return search.forPod(attempt.preemptor, possible, this, budgets);
    }).map(this::asCandidate).filter(found -> !found.victims().isEmpty());
  }

  /** Returns whether a node has room for the pod, which only has to start after the {@link SpreadWinners}. Their start wakes it. */
  boolean fitsOnceEarlierWinnersRun() {
    return !attempt.earlierWinners.isEmpty() && statuses.nodesForStatusCode(Code.UNSCHEDULABLE).stream()
        .anyMatch(node -> rejectionKinds.kindOf(statuses.get(node.name())) == RejectionKind.SPREAD && fitsWithout(node.name(), List.of()));
  }

  /** Reports the rejections of a dry run that has found no candidate. */
  void refusedWithoutVictims(List<Status> rejections) {
    queueRules.get().searchFor(attempt.preemptor).ifPresent(search -> search.refusedWithoutVictims(attempt.preemptor, rejections));
  }

  /** Returns the last error of a plugin, or success. */
  Status error() {
    return error;
  }

  /** Lists the pods of the nodes on which preemption may help, and the other members of their groups. */
  private void listPossibleVictims() {
    Set<String> groups = new HashSet<>();
    for (NodeInfo node : statuses.nodesForStatusCode(Code.UNSCHEDULABLE)) {
      List<PodInfo> allowed = attempt.allowedVictims(node);
      for (PodInfo pod : allowed) {
        if (handle.room().isLeaving(pod)) {
          leavingByNode.computeIfAbsent(node.name(), _ -> new ArrayList<>()).add(pod);
        } else {
          possible.add(pod);
          VictimGroup group = attempt.rules.groupOf(pod);
          if (group != null && groups.add(group.name())) {
            group.members().stream().filter(member -> !mayHelpOn(member.nodeName()) && attempt.isVictimOnItsNode(member))
                .forEach(possible::add);
          }
        }
      }
      listVictimsOfWinners(node, allowed);
    }
  }

  /** Lists only those for which the preemptor would not wait: it passes their winners, or they are due before any possible victim. */
  private void listVictimsOfWinners(NodeInfo node, List<PodInfo> allowed) {
    PodInfo preemptor = attempt.preemptor;
    if (allowed.isEmpty() || getsDevices()) {
      return;
    }
    List<PodInfo> winners = handle.nominator().nominatedPodsForNode(node.name()).stream()
        .filter(winner -> !winner.uid().equals(preemptor.uid()) && handle.room().isHeldAgainst(winner, preemptor)).toList();
    if (winners.isEmpty()) {
      return;
    }
    boolean passesWinners = winners.stream().allMatch(winner -> precedence.isHeldOnlyByQueue(winner, preemptor));
    Instant now = handle.timers().now();
    Instant firstEnd = allowed.stream().filter(pod -> !handle.room().isLeaving(pod)).map(pod -> LeavingPods.endOfGrace(pod, now))
        .min(Comparator.naturalOrder()).orElse(Instant.MIN);
    List<PodInfo> yielding = node.pods().stream()
        .filter(pod -> pod.terminating() && handle.room().isVictim(pod) && handle.room().isLeaving(pod) && !allowed.contains(pod))
        .filter(pod -> passesWinners || !LeavingPods.endOfGrace(pod, now).isAfter(firstEnd)).toList();
    if (!yielding.isEmpty() && statusWithout(node.name(), withLeaving(node.name(), yielding)).isRejected()) {
      yieldingByNode.put(node.name(), yielding);
    }
  }

  /** A winner's devices are those of its victims, so they never count twice. */
  private boolean getsDevices() {
    return rejectionKinds.devicePluginOf(attempt.preemptor).filter(plugin -> !state.skipFilterPlugins().contains(plugin.name()))
        .isPresent();
  }

  /** As upstream, the victims include the terminating pods whose room the preemptor needs. */
  private Candidate asCandidate(QueueSearch.Found found) {
    String node = found.placed().get(0).nodeName();
    List<PodInfo> leaving = leavingByNode.getOrDefault(node, List.of());
    List<PodInfo> victims = VictimPrefixSearch.spareEach(leaving, withLeaving(node, found.victims()), gone -> fitsWithout(node, gone));
    DisruptionBudgets.Account account = budgets.open(DisruptionBudgets.Purpose.PREEMPTION);
    int violations = (int) found.victims().stream().filter(pod -> account.take(pod) != null).count();
    return new Candidate(node, victims.stream().sorted(attempt::compareImportance).toList(), violations);
  }

  @Override
  public List<PodInfo> leaving() {
    return Stream.concat(leavingByNode.values().stream(), yieldingByNode.values().stream()).flatMap(List::stream).toList();
  }

  @Override
  public boolean mayHelpOn(String node) {
    return statuses.get(node).code() == Code.UNSCHEDULABLE;
  }

  @Override
  public boolean fits(String node, List<PodInfo> victims) {
    return fitsWithout(node, withLeaving(node, victims));
  }

  @Override
  public boolean needsVictimsOn(String node) {
    return statusWithout(node, withLeaving(node, List.of())).isRejected();
  }

  private List<PodInfo> withLeaving(String node, List<PodInfo> victims) {
    return Stream.concat(victims.stream(), leavingByNode.getOrDefault(node, List.of()).stream()).toList();
  }

  private boolean fitsWithout(String node, List<PodInfo> gone) {
    List<PodInfo> yielding = yieldingByNode.getOrDefault(node, List.of());
    boolean fitsBesideWinners = statusWithout(node, Stream.concat(gone.stream(), yielding.stream()).toList()).isSuccess();
    return fitsBesideWinners && (yielding.isEmpty() || noted(trialOn(node).filterWithoutNominees(gone)).isSuccess());
  }

  private Status statusWithout(String node, List<PodInfo> gone) {
    return noted(trialOn(node).filterWithout(gone));
  }

  private NodeTrial trialOn(String node) {
    return new NodeTrial(handle.runner(), attempt, budgets, state.copy(), requireNonNull(handle.snapshot().node(node)));
  }

  private Status noted(Status status) {
    error = status.isError() ? status : error;
    return status;
  }
}
