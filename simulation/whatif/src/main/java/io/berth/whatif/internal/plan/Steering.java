package io.berth.whatif.internal.plan;

import io.berth.framework.planning.Planning;
import io.berth.framework.planning.Trial;
import io.berth.framework.resource.Resources;
import io.berth.framework.selector.NodeTaint;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.whatif.result.ManualStep;
import io.berth.whatif.result.ManualStep.Action;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The translation of a plan into cordons, evictions and waits. A person cannot bind a pod, so cordons must leave the scheduler no choice
 * that spoils the plan. If every choice is harmless, only the nodes that are to be freed are cordoned, and all pods are evicted at once.
 * Otherwise the pods move in waves, with one destination open for each. The nodes for pending pods are opened last.
 */
final class Steering {
  /**
   * The steps of a plan.
   *
   * @param doubt the first reason why their outcome depends on the scheduler's choices; empty if there is none
   * @param race the first reason why it depends on the first cordon coming before the scheduler's next attempt; empty if there is none
   */
  record Procedure(List<ManualStep> steps, String doubt, String race) {}

  /** Pods that are evicted or placed while only these of the cordoned nodes are open. */
  private record Wave(Set<String> open, List<Step> pods, boolean steered) {}

  private final Trial trial;
  private final PlanSnapshot snapshot;
  private final FreeChoice choice;
  private final Set<String> emptied;
  private final Set<String> schedulable = new TreeSet<>();
  private final Set<String> cordoned = new TreeSet<>();
  private final List<Step> left;
  /** The pods without a node, which take any room that is opened. */
  private final Set<SnapshotPod> waiting;
  private final List<Step> early = new ArrayList<>();
  private final List<Wave> waves = new ArrayList<>();
  private String doubt = "";

  private Steering(Trial trial, PlanSnapshot snapshot, FreeChoice choice, Plan plan, Set<String> emptied) {
    this.trial = trial;
    this.snapshot = snapshot;
    this.choice = choice;
    this.emptied = emptied;
    left = new ArrayList<>(plan.steps());
    waiting = new LinkedHashSet<>(snapshot.pending().stream().filter(pod -> pod.gang() == null).toList());
    snapshot.nodes().stream().filter(node -> !node.info().unschedulable()).map(SnapshotNode::name).forEach(schedulable::add);
    cordoned.addAll(emptied);
  }

  /** Returns the steps for a valid plan. Runs trials, so it is called on the scheduler's thread. */
  static Procedure of(Planning planning, PlanSnapshot snapshot, Plan plan, Set<String> emptied, Set<String> avoided) {
    if (plan.isEmpty() && emptied.isEmpty()) {
      return new Procedure(List.of(), "", "");
    }
    var choice = new FreeChoice(snapshot);
    Procedure free = planning.trial(trial -> new Steering(trial, snapshot, choice, plan, emptied).run(avoided, false));
    if (free.doubt().isEmpty() || plan.victims().isEmpty()) {
      return free;
    }
    return planning.trial(trial -> new Steering(trial, snapshot, choice, plan, emptied).run(avoided, true));
  }

  private Procedure run(Set<String> avoided, boolean inWaves) {
    String race = findRace();
    placeEarlyPods();
    if (!left.isEmpty()) {
      cordoned.addAll(avoided);
    }
    for (Step step : left) {
      cordoned.addAll(List.of(step.from(), inWaves || step.isPlacement() ? step.to() : ""));
      if (!step.isEviction() && step.pod().replacement().tolerations().tolerates(NodeTaint.UNSCHEDULABLE)) {
        doubt("pod " + step.pod() + " tolerates cordons, so they cannot direct it");
      }
    }
    if (inWaves) {
      moveInWaves();
    } else {
      moveAtOnce();
    }
    placePending();
    return new Procedure(steps(), doubt, race);
  }

  /** Names a pending pod that fits on an emptied node until that is cordoned. One that fits there afterwards too is a doubt. */
  private String findRace() {
    String race = "";
    for (SnapshotPod pod : waiting) {
      boolean tolerates = pod.replacement().tolerations().tolerates(NodeTaint.UNSCHEDULABLE);
      List<String> hosts = emptied.isEmpty() || !(tolerates || race.isEmpty()) ? List.of() : FreeChoice.hosts(trial, pod, emptied);
      if (!hosts.isEmpty()) {
        race = "pod " + pod + " fits already, and may get node " + hosts.get(0) + " before it is cordoned";
        if (tolerates) {
          doubt("pod " + pod + " tolerates cordons, so they cannot direct it");
        }
      }
    }
    return race;
  }

  /** A pending pod that fits now gets a node as soon as the emptied nodes are cordoned, before any other step. */
  private void placeEarlyPods() {
    Set<String> open = without(schedulable, emptied);
    List<Step> placements = select(Step::isPlacement);
    boolean anyNode = placements.size() == left.size() && (left.isEmpty() || rivals(placements, open).isEmpty());
    if (anyNode && gangs().isEmpty() && choice.isHarmless(trial, placements, List.of(), open)) {
      early.addAll(placements);
    } else {
      Map<SnapshotPod, List<Step>> byPod = placements.stream().collect(Collectors.groupingBy(Step::pod));
      for (SnapshotPod pod : waiting) {
        List<Step> own = byPod.getOrDefault(pod, List.of());
        Set<String> planned = own.stream().map(Step::to).collect(Collectors.toSet());
        List<String> hosts = FreeChoice.hosts(trial, pod, doubt.isEmpty() ? open : planned);
        if (!hosts.isEmpty()) {
          early.addAll(own);
        }
        if (!planned.containsAll(hosts)) {
          doubt("pod " + pod + " fits already, and the scheduler may give it another node than the plan does");
        }
      }
    }
    if (!arrive(early)) {
      doubt("the pods that fit already depend on later steps");
    }
    for (List<Step> members : gangs()) {
      if (place(members)) {
        early.addAll(members);
        done(members);
        if (!left.isEmpty() || early.size() > members.size()) {
          doubt(members.get(0).pod().gang() + " fits already, and the scheduler may give it other nodes than the plan does");
        }
      }
    }
  }

  /** Returns the remaining steps of each gang. A member takes no room before its whole gang fits, so it is no rival of a move. */
  private Collection<List<Step>> gangs() {
    return select(step -> step.pod().gang() != null).stream()
        .collect(Collectors.groupingBy(step -> String.valueOf(step.pod().gang()), TreeMap::new, Collectors.toList())).values();
  }

  /** Opens all nodes of a gang at once. */
  private void placeGang(List<Step> members, Set<String> open) {
    open.addAll(members.stream().map(Step::to).toList());
    SnapshotPod first = members.get(0).pod();
    Set<String> placed = new HashSet<>();
    Stream.concat(early.stream(), waves.stream().flatMap(wave -> wave.pods.stream())).forEach(step -> placed.add(step.pod().gang()));
    snapshot.pending().stream()
        .filter(pod -> pod.gang() == null ? waiting.contains(pod) : !pod.gang().equals(first.gang()) && !placed.contains(pod.gang()))
        .filter(pod -> !FreeChoice.hosts(trial, pod, open).isEmpty()).findFirst()
        .ifPresent(rival -> doubt("pod " + rival + " may take the room that is meant for " + first.gang()));
    if (!arrive(members)) {
      doubt(first.gang() + " may depend on the nodes that the scheduler chooses for other pods");
    }
    waves.add(new Wave(Set.copyOf(open), members, false));
  }

  private void moveAtOnce() {
    List<Step> victims = select(step -> !step.isPlacement());
    victims.forEach(step -> trial.remove(step.pod().info()));
    Set<String> open = without(schedulable, cordoned);
    List<Step> moves = select(Step::isMove);
    if (!choice.isHarmless(trial, moves, select(Step::isEviction).stream().map(Step::pod).toList(), open)) {
      doubt("the scheduler's choices may leave a replacement without room");
      return;
    }
    for (Step move : moves) {
      FreeChoice.hosts(trial, move.pod(), open.contains(move.to()) ? Set.of(move.to()) : open).stream().findFirst()
          .ifPresent(node -> trial.place(move.pod().replacement(), node));
    }
    select(Step::isEviction).forEach(step -> waiting.add(step.pod()));
    left.removeIf(step -> !step.isPlacement());
    if (!victims.isEmpty()) {
      waves.add(new Wave(Set.of(), victims, false));
    }
  }

  /** Moves go first into nodes that pending pods wait for, before these have room for such a pod; then as in {@code MoveSequence}. */
  private void moveInWaves() {
    while (left.stream().anyMatch(step -> !step.isPlacement())) {
      List<Step> moves = select(Step::isMove);
      Set<String> sources = left.stream().map(Step::from).collect(Collectors.toSet());
      Set<String> awaited = select(Step::isPlacement).stream().map(Step::to).collect(Collectors.toSet());
      Stream<String> finished = moves.stream().map(Step::to).filter(node -> !sources.contains(node)).distinct();
      boolean progress = moves.stream().filter(move -> awaited.contains(move.to())).anyMatch(move -> tryWave(List.of(move), true))
          || finished.anyMatch(node -> tryWave(select(step -> step.to().equals(node)), true))
          || moves.stream().anyMatch(move -> tryWave(List.of(move), true))
          || evictForGood()
          || moves.stream().anyMatch(move -> tryWave(List.of(move), false));
      if (!progress) {
        Step stuck = moves.get(0);
        doubt(sources.contains(stuck.to()) ? "pod " + stuck.pod() + " and others must swap places, which cordons cannot arrange"
            : "pod " + stuck.pod() + " may not fit on node " + stuck.to() + " if the pods move one after the other");
        moves.forEach(move -> trial.remove(move.pod().info()));
        arrive(moves);
        waves.add(new Wave(new TreeSet<>(moves.stream().map(Step::to).toList()), moves, false));
      }
    }
  }

  /** Sends the pods to their one destination if they fit there now and, with {@code safely}, no waiting pod could take the room. */
  private boolean tryWave(List<Step> pods, boolean safely) {
    String node = pods.get(0).to();
    if (!hasRoom(pods, Objects.requireNonNull(snapshot.node(node)))) {
      return false;
    }
    List<SnapshotPod> rivals = rivals(pods, Set.of(node));
    if (safely && !rivals.isEmpty()) {
      return false;
    }
    List<Step> moves = pods.stream().filter(Step::isMove).toList();
    moves.forEach(move -> trial.remove(move.pod().info()));
    Set<String> open = without(schedulable, cordoned);
    List<String> alternatives = moves.stream().flatMap(move -> FreeChoice.hosts(trial, move.pod(), open).stream()).toList();
    if (!place(pods)) {
      moves.forEach(move -> trial.place(move.pod().info(), move.from()));
      return false;
    }
    rivals.forEach(rival -> doubt("pod " + rival + " may take the room on node " + node + " that is meant for pod " + pods.get(0).pod()));
    cordoned.addAll(alternatives);
    done(pods);
    Wave last = waves.isEmpty() ? null : waves.get(waves.size() - 1);
    if (last != null && last.open.equals(Set.of(node))) {
      last.pods.addAll(pods);
    } else {
      waves.add(new Wave(Set.of(node), new ArrayList<>(pods), true));
    }
    return true;
  }

  /** Rules out most waves without a change of the trial. */
  private boolean hasRoom(List<Step> pods, SnapshotNode node) {
    Resources needed = pods.stream().map(step -> step.pod().requests()).reduce(Resources.EMPTY, Resources::plus);
    return needed.fits(node.allocatable(), Objects.requireNonNull(trial.snapshot().node(node.name())).requested());
  }

  /** Evicts the pods that get no other node. Their replacements wait, and must find all room closed. */
  private boolean evictForGood() {
    List<Step> evictions = select(Step::isEviction);
    for (Step step : evictions) {
      trial.remove(step.pod().info());
      cordoned.addAll(FreeChoice.hosts(trial, step.pod(), schedulable));
      waiting.add(step.pod());
    }
    return left.removeAll(evictions) && waves.add(new Wave(Set.of(), evictions, false));
  }

  /** Opens first the nodes for which no other pod competes, unless any choice among all the nodes is harmless. */
  private void placePending() {
    Set<String> open = new TreeSet<>();
    gangs().forEach(members -> placeGang(members, open));
    while (left.stream().anyMatch(Step::isPlacement)) {
      List<Step> all = select(Step::isPlacement);
      Set<String> nodes = new TreeSet<>(all.stream().map(Step::to).toList());
      List<SnapshotPod> rivals = rivals(all, nodes);
      List<Step> next = all;
      if (!rivals.isEmpty() || (nodes.size() > 1 && !choice.isHarmless(trial, all, List.of(), nodes))) {
        next = nodes.stream().map(node -> select(step -> step.to().equals(node)))
            .filter(pods -> rivals(pods, Set.of(pods.get(0).to())).isEmpty())
            .findFirst()
            .orElse(List.of());
      }
      if (next.isEmpty()) {
        doubt(rivals.isEmpty() ? "the pending pods may take each other's room" : "pod " + rivals.get(0) + " may take another pod's room");
        next = all;
      }
      List<String> opened = next.stream().map(Step::to).distinct().toList();
      open.addAll(opened);
      if (!arrive(next)) {
        doubt("pod " + next.get(0).pod() + " may depend on the nodes that the scheduler chooses for other pods");
      }
      waves.add(new Wave(Set.copyOf(open), next, opened.size() == 1));
    }
  }

  /** Returns the other waiting pods that fit on one of the nodes. Among pending replicas of one workload, any may get the room. */
  private List<SnapshotPod> rivals(List<Step> pods, Set<String> nodes) {
    Set<SnapshotPod> own = new LinkedHashSet<>(pods.stream().map(Step::pod).toList());
    String workload = pods.isEmpty() ? null : ControllerRef.keyOf(pods.get(0).pod().info());
    Predicate<SnapshotPod> twin = pod -> workload != null && pod.isPending() && workload.equals(ControllerRef.keyOf(pod.info()))
        && pod.requests().equals(pods.get(0).pod().requests());
    boolean alike = own.stream().allMatch(twin);
    return waiting.stream()
        .filter(pod -> !own.contains(pod) && !(alike && twin.test(pod)) && !FreeChoice.hosts(trial, pod, nodes).isEmpty())
        .toList();
  }

  /** Places all the pods in the trial, or none. */
  private boolean place(List<Step> pods) {
    List<Step> placed = pods.stream().takeWhile(step -> trial.place(step.pod().replacement(), step.to()).isSuccess()).toList();
    if (placed.size() < pods.size()) {
      placed.forEach(step -> trial.remove(step.pod().replacement().withNodeName(step.to())));
    }
    return placed.size() == pods.size();
  }

  /** Counts the pods as done in any case, and returns whether they fit. */
  private boolean arrive(List<Step> pods) {
    done(pods);
    return place(pods);
  }

  private void done(List<Step> pods) {
    left.removeAll(Set.copyOf(pods));
    pods.forEach(step -> waiting.remove(step.pod()));
  }

  private List<ManualStep> steps() {
    cordoned.retainAll(schedulable);
    List<ManualStep> steps = new ArrayList<>();
    Set<String> closed = new TreeSet<>();
    Set<String> freed = new TreeSet<>(emptied.stream().filter(schedulable::contains).toList());
    if (!early.isEmpty()) {
      close(freed, closed, steps);
      add(steps, Action.WAIT, List.of(), early);
    }
    for (Wave wave : waves) {
      close(without(cordoned, wave.open), closed, steps);
      add(steps, Action.EVICT, List.of(), wave.pods.stream().filter(step -> !step.isPlacement()).toList());
      add(steps, Action.WAIT, wave.steered ? List.of(wave.pods.get(0).to()) : List.of(), wave.pods);
    }
    close(freed, closed, steps);
    return steps;
  }

  /** Adds the steps after which exactly the wanted nodes are cordoned. */
  private static void close(Set<String> wanted, Set<String> closed, List<ManualStep> steps) {
    add(steps, Action.CORDON, without(wanted, closed), List.of());
    add(steps, Action.UNCORDON, without(closed, wanted), List.of());
    closed.clear();
    closed.addAll(wanted);
  }

  private static void add(List<ManualStep> steps, Action action, Collection<String> nodes, List<Step> pods) {
    if (!nodes.isEmpty() || !pods.isEmpty()) {
      steps.add(new ManualStep(action, List.copyOf(nodes), pods));
    }
  }

  private void doubt(String reason) {
    doubt = doubt.isEmpty() ? reason : doubt;
  }

  private List<Step> select(Predicate<Step> condition) {
    return left.stream().filter(condition).toList();
  }

  private static Set<String> without(Set<String> all, Set<String> some) {
    return new TreeSet<>(all.stream().filter(node -> !some.contains(node)).toList());
  }
}
