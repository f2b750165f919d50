package io.berth.resize.plugins.internal.search;

import io.berth.framework.Code;
import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.disruption.internal.HeldRoom;
import io.berth.framework.disruption.internal.StartCheck;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Planning;
import io.berth.framework.planning.Trial;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Answers the questions of a search in the trials of {@link Planning}. */
public final class PlanningTrials implements Trials {
  private static final Set<String> ABOUT_ONE_NODE = Set.of("NodeResourcesFit", "NodePorts", "DynamicResources");

  private final Handle handle;
  private final SchedulerQueues queues;
  private final Snapshot snapshot;
  private final WaitingJob job;
  private final List<PodInfo> leaving;
  private final Map<String, List<PodInfo>> leavingByNode;
  private final StepBudget steps;
  private final Map<String, Map<String, Status>> statuses = new HashMap<>();

  public PlanningTrials(Inventory inventory, WaitingJob job, List<PodInfo> leaving, StepBudget steps) {
    this.handle = inventory.handle;
    this.queues = inventory.queues;
    this.snapshot = inventory.snapshot;
    this.job = job;
    this.leaving = leaving;
    this.leavingByNode = leaving.stream().collect(Collectors.groupingBy(PodInfo::nodeName));
    this.steps = steps;
    steps.read(leaving.size());
  }

  @Override
  public List<PodInfo> leaving() {
    return leaving;
  }

  @Override
  public boolean leavesRoomOf(PodInfo winner) {
    return !job.head().isSystemCritical() && !HeldRoom.of(handle).yieldsTo(winner, job.head());
  }

  /** Returns the member's status on each node, with all pods in place. */
  public Map<String, Status> statusesOf(PodInfo member) {
    return statuses.computeIfAbsent(member.uid(), unused -> {
      List<String> nodes = job.isResize() ? List.of(member.nodeName()) : snapshot.nodes().stream().map(NodeInfo::name).toList();
      steps.spend(StepBudget.TO_PLACE_IN_TRIAL + (long) nodes.size());
      return queues.nodeTrial(trial -> trial.fits(member, nodes));
    });
  }

  @Override
  public Predicate<String> usableNodes(PodInfo member) {
    Map<String, Status> byNode = statusesOf(member);
    return node -> byNode.containsKey(node) && byNode.get(node).code() != Code.UNSCHEDULABLE_AND_UNRESOLVABLE;
  }

  @Override
  public int placesOn(String node, List<PodInfo> members, List<PodInfo> victims) {
    return queues.nodeTrialOn(node, trial -> {
      vacate(trial, leavingByNode.getOrDefault(node, List.of()));
      vacate(trial, victims);
      int places = 0;
      for (PodInfo member : members) {
        steps.spend(StepBudget.TO_PLACE_IN_TRIAL);
        Status status = places + 1 == members.size() ? trial.fits(member, node) : trial.place(member, node);
        if (!status.isSuccess()) {
          break;
        }
        places++;
      }
      return places;
    });
  }

  @Override
  public List<PodInfo> confirm(List<PodInfo> proposed, List<PodInfo> victims) {
    Set<String> nodes = proposed.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    if (!job.isSingle()) {
      return handle.planning().trial(trial -> search(trial, victims, node -> nodes.contains(node) ? 0 : 1));
    }
    // Many pods may be leaving, and those of other nodes matter only under a limit or a rule about other pods.
    String node = proposed.get(0).nodeName();
    List<PodInfo> here = leavingByNode.getOrDefault(node, List.of());
    Status status = fits(node, victims, here, queues.ended().onNodesOf(proposed));
    if (!status.isSuccess() && !ABOUT_ONE_NODE.contains(String.valueOf(status.plugin()))) {
      status = fits(node, victims, leaving, queues.ended().all());
    }
    return status.isSuccess() ? proposed : List.of();
  }

  private Status fits(String node, List<PodInfo> victims, List<PodInfo> left, List<PodInfo> ended) {
    steps.spend(StepBudget.TO_PLACE_IN_TRIAL);
    return handle.planning().trial(trial -> {
      List.of(ended, left, victims).forEach(pods -> vacate(trial, pods));
      return trial.fits(job.head(), node);
    });
  }

  /**
   * A job passes the turn of a borrower if its own victims bring it within its quota. No other queue loses a pod only for that, so the usage
   * of queues does not follow a trial without own victims.
   */
  @Override
  public List<PodInfo> placeAnywhere(List<PodInfo> victims, ToLongFunction<String> nodeCost) {
    if (job.isResize()) {
      return confirm(job.core(), victims);
    }
    String own = queues.job(job.head()).membership().queue();
    Function<Trial, List<PodInfo>> search = trial -> search(trial, victims, nodeCost);
    return victims.stream().anyMatch(victim -> queues.job(victim).membership().queue().equals(own))
        ? handle.planning().trial(search)
        : queues.nodeTrial(search);
  }

  private List<PodInfo> search(Trial trial, List<PodInfo> victims, ToLongFunction<String> nodeCost) {
    steps.spend((long) StepBudget.TO_PLACE_IN_TRIAL * job.core().size() + snapshot.nodes().size());
    List.of(queues.ended().all(), leaving, victims).forEach(pods -> vacate(trial, pods));
    return job.search(trial, nodeCost);
  }

  private void vacate(Trial trial, List<PodInfo> pods) {
    steps.spend((long) StepBudget.TO_REMOVE_IN_TRIAL * pods.size());
    StartCheck.vacate(handle, trial, pods);
  }
}
