package io.berth.services.internal.room;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.room.TrialView.Assumption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One trial that shares out the {@link ComingRoom}. It has three steps:
 *
 * <ol>
 *   <li>The pods that were asked about take the room that is free now, if they fit. They wait for nothing.
 *   <li>The leaving pods go.
 *   <li>The other jobs take their nodes, the highest priority first. Within a priority, the pods that come back go first, and then the
 *       oldest. A pod takes the fullest node that fits. If none does, it may shift one earlier pod to another node.
 * </ol>
 *
 * <p>For example, {@code db-0} restarts, and a waiting pod fits only where it was. That pod gets the room if {@code db-0} fits on another
 * node, or has a lower priority. Winners and nominated pods take no part, since the trial leaves their room alone.
 */
final class RoomForecast {
  static final TrialView VIEW = TrialView.REAL.assuming(Assumption.NO_PAUSES, Assumption.ONLY_A_CHECK);

  /** The number of jobs that are tried beside those that were asked about. It bounds the cost of a long queue. */
  private static final int MAX_RIVALS = 256;
  /** The number of earlier pods that one pod tries to shift. */
  private static final int MAX_SHIFTS = 32;

  private final Handle handle;
  private final RoomTracker room;
  private final List<PodInfo> gone;
  private final List<PodInfo> comingBack;
  /** The node of each pod that was asked about, by UID. */
  private final Map<String, String> asked = new HashMap<>();
  private final int lowestPriority;
  private final List<String> freedNodes;
  private final Map<Job, List<PodInfo>> seats = new LinkedHashMap<>();
  private final List<Job> tried = new ArrayList<>();
  private final Map<String, PodInfo> earlier;
  private final SpareResources spare;

  /** A job that needs the coming room, with its nodes. {@code isAhead} is as in {@link ComingRoom.Wait}. */
  record Seated(List<PodInfo> placed, boolean isAhead) {}

  private enum Role {
    ASKED,
    COMING_BACK,
    /** Any other waiting job. It has failed on all nodes, so it tries only those that pods are leaving. */
    RIVAL
  }

  /** Pods that start together. {@code firstChoice} is the node that a single pod tries first, or empty. */
  private record Job(Role role, List<PodInfo> pods, @Nullable PodGroupState gang, String firstChoice) {
    PodInfo head() {
      return pods.get(0);
    }

    /** A DaemonSet's pod comes back to its own node only. */
    boolean mayUse(String node) {
      return role != Role.COMING_BACK || node.equals(firstChoice) || !OwnerReferences.hasControllerOfKind(head().pod(), "DaemonSet");
    }
  }

  /** {@code earlier} has the {@link #outcomes} to begin with. Each pod tries its node there first, and a rival without one is left out. */
  RoomForecast(Handle handle, RoomTracker room, List<PodInfo> gone, List<PodInfo> comingBack, List<PodInfo> askedAbout,
      Map<String, PodInfo> earlier) {
    this.handle = handle;
    this.room = room;
    this.gone = gone;
    this.comingBack = comingBack;
    this.earlier = earlier;
    askedAbout.forEach(pod -> asked.put(pod.uid(), pod.nodeName()));
    spare = new SpareResources(room, asked.keySet());
    lowestPriority = askedAbout.stream().mapToInt(PodInfo::priority).min().orElse(Integer.MAX_VALUE);
    freedNodes = gone.stream().map(PodInfo::nodeName).distinct().toList();
  }

  /** Returns the waiting jobs that start in the third step, in their order. */
  List<Seated> run() {
    List<Job> all = inOrder();
    List<Job> askedJobs = all.stream().filter(job -> job.role == Role.ASKED).toList();
    int lastAsked = askedJobs.isEmpty() ? -1 : all.indexOf(askedJobs.get(askedJobs.size() - 1));
    Set<Job> ahead = Set.copyOf(all.subList(0, Math.max(0, lastAsked)));
    return VIEW.trial(handle, trial -> {
      askedJobs.forEach(job -> job.pods.forEach(trial::remove)); // their own nominations are not in their way
      askedJobs.forEach(job -> seat(trial, job));
      List<Job> others = all.stream().filter(job -> !seats.containsKey(job)).toList();
      StartCheck.vacate(handle, trial, gone);
      seatInOrder(trial, others);
      return others.stream().filter(job -> job.role != Role.COMING_BACK).filter(seats::containsKey)
          .map(job -> new Seated(requireNonNull(seats.get(job)), ahead.contains(job))).toList();
    });
  }

  /** Returns the pods that the third step has tried, in their order and by UID. Each names the node that it got, if any. */
  Map<String, PodInfo> outcomes() {
    Map<String, PodInfo> pods = new LinkedHashMap<>();
    tried.forEach(job -> seats.getOrDefault(job, job.pods).forEach(pod -> pods.put(pod.uid(), pod)));
    return pods;
  }

  private List<Job> inOrder() {
    Map<Object, List<PodInfo>> waiting = new LinkedHashMap<>();
    handle.podWaits().stream().filter(wait -> asked.containsKey(wait.pod().uid()) || competes(room, wait)).map(PodWait::pod)
        .forEach(pod -> waiting.computeIfAbsent(GangLookup.jobKeyOf(handle.podGroups(), pod), job -> new ArrayList<>()).add(pod));
    Stream<Job> returns = comingBack.stream().map(pod -> new Job(Role.COMING_BACK, List.of(pod.withNodeName("")), null, pod.nodeName()));
    Map<Job, Instant> ages = new LinkedHashMap<>();
    Stream.concat(returns, waiting.values().stream().map(this::waitingJob)).filter(job -> job.head().priority() >= lowestPriority)
        .forEach(job -> ages.put(job, job.role == Role.COMING_BACK ? Instant.MIN : room.parts().ages().since(job.head())));
    Comparator<Job> highestFirst = Comparator.comparingInt((Job job) -> job.head().priority()).reversed();
    return ages.keySet().stream()
        .sorted(highestFirst.thenComparing(job -> requireNonNull(ages.get(job))).thenComparing(job -> job.head().key())).toList();
  }

  static boolean competes(RoomTracker room, PodWait wait) {
    PodInfo pod = wait.pod();
    return !wait.isHeld() && pod.nodeName().isEmpty() && !pod.terminating() && room.held().ownNode(pod).isEmpty();
  }

  private Job waitingJob(List<PodInfo> pods) {
    Role role = pods.stream().anyMatch(pod -> asked.containsKey(pod.uid())) ? Role.ASKED : Role.RIVAL;
    return new Job(role, pods, GangLookup.gangOf(handle.podGroups(), pods.get(0)), asked.getOrDefault(pods.get(0).uid(), ""));
  }

  /** The replicas of a workload follow the first that finds no room, so that they do not use up the number of rivals. */
  private void seatInOrder(Trial trial, List<Job> jobs) {
    Set<Object> unseated = new HashSet<>();
    int rivals = 0;
    for (Job job : jobs) {
      Object replicas = List.of(ControllerRef.keyOrPod(job.head()), job.head().resources().incoming());
      PodInfo known = earlier.get(job.head().uid());
      if (job.role != Role.RIVAL) {
        if (!seat(trial, job) && job.gang == null) {
          seatByShifting(trial, job);
        }
      } else if (!unseated.contains(replicas) && (known == null || !known.nodeName().isEmpty())) {
        if (known == null && rivals++ >= MAX_RIVALS) {
          continue;
        }
        if (!seat(trial, job)) {
          unseated.add(replicas);
        }
      }
      tried.add(job);
    }
  }

  private boolean seat(Trial trial, Job job) {
    if (job.gang != null) {
      PodGroupFit fit = job.gang.search(trial, job.pods, node -> 0);
      if (fit.status().isSuccess()) {
        fit.placed().forEach(member -> trial.place(member.withNodeName(""), member.nodeName()));
        seats.put(job, fit.placed());
      }
      return fit.status().isSuccess();
    }
    PodInfo known = earlier.get(job.head().uid());
    return (known != null && seatOn(trial, job, known.nodeName())) || seatOn(trial, job, job.firstChoice) || seatOnFullestNode(trial, job);
  }

  /** Mostly the fullest node that has the resources fits, and the others need not be filtered. */
  private boolean seatOnFullestNode(Trial trial, Job job) {
    Snapshot cluster = trial.snapshot();
    List<NodeInfo> nodes =
        job.role == Role.RIVAL ? freedNodes.stream().map(cluster::node).filter(Objects::nonNull).toList() : cluster.nodes();
    Resources requests = job.head().resources().incoming();
    List<ResourceName> names = requests.names();
    List<String> fullestFirst =
        nodes.stream().filter(spare.mayFit(job.head())).map(node -> Map.entry(node.name(), fillWith(requests, names, node)))
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder())).map(Map.Entry::getKey).toList();
    room.held().shortcutCheck().expectSame("that a pod fits a node without the resources for it", false, () -> {
      List<String> skipped = nodes.stream().map(NodeInfo::name).filter(node -> !fullestFirst.contains(node)).toList();
      return trial.fits(job.head(), skipped).values().stream().anyMatch(Status::isSuccess);
    });
    if (fullestFirst.isEmpty()) {
      return false;
    }
    return seatOn(trial, job, fullestFirst.get(0)) || trial.fits(job.head(), fullestFirst).entrySet().stream()
        .filter(node -> node.getValue().isSuccess()).findFirst().filter(node -> seatOn(trial, job, node.getKey())).isPresent();
  }

  /** Returns the largest part of a resource of the node that is in use with these requests. */
  private static double fillWith(Resources requests, List<ResourceName> names, NodeInfo node) {
    double largest = 0;
    for (ResourceName name : names) {
      if (node.allocatable(name) > 0) {
        largest = Math.max(largest, ((double) node.requested(name) + (double) requests.get(name)) / (double) node.allocatable(name));
      }
    }
    return largest;
  }

  private boolean seatOn(Trial trial, Job job, String node) {
    boolean fits = !node.isEmpty() && job.mayUse(node) && trial.place(job.head(), node).isSuccess();
    if (fits) {
      seats.put(job, List.of(job.head().withNodeName(node)));
    }
    return fits;
  }

  private void seatByShifting(Trial trial, Job job) {
    for (Job other : seats.keySet().stream().filter(each -> each.gang == null).limit(MAX_SHIFTS).toList()) {
      String node = unseat(trial, other);
      if (seatOn(trial, job, node)) {
        if (seat(trial, other)) {
          return;
        }
        unseat(trial, job);
      }
      seatOn(trial, other, node);
    }
  }

  /** Takes a single pod out of the trial, and returns its node. */
  private String unseat(Trial trial, Job job) {
    PodInfo placed = requireNonNull(seats.remove(job)).get(0);
    trial.remove(placed);
    return placed.nodeName();
  }
}
