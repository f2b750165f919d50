package io.berth.whatif.internal.plan;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.selector.NodeTaint;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.record.RecordingPlayer;
import io.berth.whatif.internal.engine.HelmStages;
import io.berth.whatif.internal.engine.TolerationGaps;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.InputGaps;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.input.UndatedPods;
import io.berth.whatif.internal.input.UnderWay;
import io.berth.whatif.internal.input.WorkloadsUnderWay;
import io.berth.whatif.internal.questions.CapacityQuestion;
import io.berth.whatif.internal.questions.DrainQuestion;
import io.berth.whatif.internal.questions.Inquiry;
import io.berth.whatif.internal.report.Caveats;
import io.berth.whatif.internal.report.Devices;
import io.berth.whatif.internal.report.Renderer;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.script.Script;
import io.berth.whatif.internal.workload.Applier;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.NodeOperations;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.Answer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The input of a command as a cluster whose scheduler knows everything and places nothing. */
public final class FrozenCluster implements AutoCloseable {
  private final SimulationInput input;
  private final UnderWay underWay;
  private final World world;
  private final Progress progress;
  private final Problems ofAnswer;
  private final Renderer renderer;

  private FrozenCluster(SimulationInput input, World world, Progress progress, Problems ofAnswer, Renderer renderer) {
    this.ofAnswer = ofAnswer;
    this.renderer = renderer;
    this.input = input;
    underWay = new UnderWay(input);
    this.world = world;
    this.progress = progress;
  }

  /** Reads the input and starts the scheduler. Claims are created for pods that need them. Returns null after reporting errors. */
  public static @Nullable FrozenCluster read(
      InputReader.Request request, SchedulerConfiguration configuration, Progress progress, Problems problems, Renderer renderer) {
    World world;
    try {
      world = World.watching(configuration);
    } catch (IllegalArgumentException e) {
      problems.error(Problem.ofFile("the scheduler configuration", String.valueOf(e.getMessage()), ""));
      return null;
    }
    FrozenCluster frozen = null;
    try {
      InputReader.Scripted read = InputReader.read(request, kinds -> Script.EMPTY, world.watches(), progress, problems);
      if (read != null) {
        SimulationInput input = read.input();
        world = world.withClockFor(input).reportingTo(renderer); // grace periods and minimum run times count from the input's times
        UndatedPods.date(input, world.time().now());
        frozen = load(input, world, progress, problems, renderer);
      }
      return frozen;
    } finally {
      if (frozen == null) {
        world.close();
      }
    }
  }

  private static @Nullable FrozenCluster load(
      SimulationInput input, World world, Progress progress, Problems problems, Renderer renderer) {
    var frozen = new FrozenCluster(input, world, progress, problems, renderer);
    WorkloadsUnderWay workloads = frozen.underWay.workloads();
    input = input.unorderedExcept(workloads.waitingSets()); // no pod becomes ready here
    world.refusePodsOf(workloads.unexplainedRefusals());
    ControlPlane plane = world.load(input, problems);
    HelmStages.of(input.changes(), world.cluster(), problems).stream().filter(stage -> !stage.isHook())
        .forEach(stage -> plane.apply(stage.manifests(), Applier.Mode.APPLY));
    if (problems.hasErrors()) {
      return null;
    }
    InMemoryCluster cluster = world.cluster();
    Devices devices = Devices.of(cluster.list(ResourceKind.RESOURCE_SLICES), cluster.list(ResourceKind.RESOURCE_CLAIMS), List.of());
    Caveats.tellAbsentConsumers(devices, input.podKeys(), problems);
    world.runDevices();
    world.start();
    world.time().advance(Duration.ofSeconds(1));
    world.check();
    frozen.restoreOrder();
    plane.warnOfRefusals(workloads.refused());
    plane.warnOfIdleWorkloads(input.manifests(), problems);
    Caveats.tellIgnoredDevices(cluster.events(), problems);
    return frozen;
  }

  /** Gives the StatefulSets their own policy back once their pods exist, because a plan depends on it. */
  private void restoreOrder() {
    for (Manifest manifest : Stream.concat(input.others().stream(), input.changes().stream()).toList()) {
      if (manifest.object() instanceof StatefulSet given && world.cluster().get(given) != null) {
        String policy = Objects.requireNonNullElse(given.getSpec().getPodManagementPolicy(), "OrderedReady");
        world.cluster().update(Workloads.withPolicy(Objects.requireNonNull(world.cluster().get(given)), policy));
      }
    }
  }

  /** Returns the clock that runs the scheduler's tasks. */
  public VirtualTime time() {
    return world.time();
  }

  /** Warns of what the input lacks for a plan that evicts pods and seeks nodes for these. */
  public void warnOfGaps(List<Pod> pods, Problems problems) {
    TolerationGaps.warn(input, world, pods, problems);
    InputGaps.warn(input.manifests(), pods, true, world.pluginInputs().kinds(), problems);
  }

  /** Warns of the nodes that only pods of other schedulers keep in use. The map has the reasons for each node that is not emptied. */
  void warnOfOtherSchedulers(PlanSnapshot snapshot, Map<String, List<String>> kept, Problems problems) {
    Set<String> nodes = kept.entrySet().stream()
        .filter(node -> node.getValue().stream().allMatch(reason -> reason.endsWith(Pin.OTHER_SCHEDULER.description())))
        .map(Map.Entry::getKey).collect(Collectors.toSet());
    List<Pod> pods = snapshot.pods().stream().filter(pod -> Pin.OTHER_SCHEDULER.equals(pod.pin()) && nodes.contains(pod.info().nodeName()))
        .map(pod -> pod.info().pod()).toList();
    Caveats.warnOfOtherSchedulers(pods, world.schedulerNames(), problems);
  }

  /** Returns what {@code berth simulate --drain} answers for the same input, as its JSON tree; empty if there is no answer. */
  public Map<String, Object> drain(List<String> nodes, SchedulerConfiguration configuration) {
    return Inquiry.ask(new DrainQuestion(nodes), input, configuration, RecordingPlayer.SEED, progress, ofAnswer.forRepetition(), renderer)
        .map(Answer::toMap).orElse(Map.of());
  }

  /** Cordons the leaving nodes, which may have no taint, so that a plan uses none. Its steps cordon those that it is asked to empty. */
  void closeLeavingNodes(Set<String> except) {
    underWay.leavingNodes().stream().filter(name -> !except.contains(name))
        .forEach(name -> world.cluster().update(NodeOperations.withCordon(Objects.requireNonNull(world.cluster().node(name)), true)));
  }

  /** Runs a search while these nodes have the taint of a cordon. They are not cordoned, since that is left to the steps of the plan. */
  <T> T whileTainted(List<String> nodes, Supplier<T> search) {
    setCordonTaint(nodes, true);
    T found = search.get();
    setCordonTaint(nodes.stream().filter(name -> !NodeOperations.isCordoned(world.cluster().node(name))).toList(), false);
    return found;
  }

  private void setCordonTaint(List<String> nodes, boolean on) {
    for (String name : nodes) {
      world.cluster().update(NodeOperations.withTaint(Objects.requireNonNull(world.cluster().node(name)), NodeTaint.UNSCHEDULABLE, on));
    }
    time().advance(Duration.ZERO);
  }

  /** Marks the nodes as a user would, so that a plan may move pods there, but does not propose to remove them. */
  void forbidRemoval(Set<String> nodes) {
    nodes.stream().flatMap(name -> Stream.ofNullable(world.cluster().node(name)))
        .map(node -> node.edit().editMetadata().addToAnnotations(AnnotationKeys.SCALE_DOWN_DISABLED, "true").endMetadata().build())
        .forEach(world.cluster()::update);
  }

  /** Returns what happens without a plan, and reports what is doubtful about it. */
  Forecast forecast(SchedulerConfiguration configuration, Problems problems) {
    Set<String> pending = world.cluster().list(ResourceKind.PODS).stream().filter(pod -> !PodStates.isBound(pod) && PodStates.isActive(pod))
        .map(Workloads::key).collect(Collectors.toSet());
    boolean nodesMayStart = !underWay.unstartedNodes().isEmpty() || !underWay.nodesWithoutGpus().isEmpty();
    if (underWay.isEmpty() && (pending.isEmpty() || !nodesMayStart)) {
      return new Forecast(underWay);
    }
    underWay.warnOfDoubts(problems);
    return simulate(configuration, inquiry -> new Forecast(inquiry, pending, problems));
  }

  /** Returns what the question finds in new simulations of the input, whose guesses become those of the plan. */
  <T> T simulate(SchedulerConfiguration configuration, CapacityQuestion<T> question) {
    Problems findings = ofAnswer.forRepetition();
    return Inquiry.ask(question, input, configuration, RecordingPlayer.SEED, progress, findings, renderer)
        .orElseThrow(() -> new UnplayableException(findings.errors().get(0)));
  }

  /** An error of the input that shows only in a simulation, such as an applied pod that names a leaving node. */
  static final class UnplayableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnplayableException(String error) {
      super(error);
    }
  }

  SimulationInput input() {
    return input;
  }

  /** Returns the number of GPUs that DRA drivers offer, by node. */
  Map<String, Integer> draGpus() {
    return Devices.gpusByNode(world.cluster().list(ResourceKind.RESOURCE_SLICES));
  }

  List<String> premises() {
    return renderer.premises();
  }

  List<Pod> givenPods() {
    return Stream.concat(input.running().stream(), input.waiting().stream()).map(manifest -> (Pod) manifest.object()).toList();
  }

  Map<String, String> nodeUids() {
    return input.nodes().stream().map(Manifest::object).filter(Workloads::hasUid).map(HasMetadata::getMetadata)
        .collect(Collectors.toMap(ObjectMeta::getName, ObjectMeta::getUid));
  }

  /** Returns whether the input has workloads without their pods: controllers had to create some, and only node agents run. */
  boolean lacksPods() {
    Set<String> given = input.podKeys();
    return input.running().stream().allMatch(manifest -> Workloads.isNodeAgent((Pod) manifest.object()))
        && world.cluster().list(ResourceKind.PODS).stream()
            .anyMatch(pod -> !given.contains(Workloads.key(pod)) && !Workloads.isNodeAgent(pod));
  }

  /** Warns if no workload has its pods, or if some of these pending pods are not in the input. */
  void warnOfUnscheduledPods(Set<String> pending, Problems problems) {
    Set<String> given = input.podKeys();
    List<String> created = pending.stream().filter(key -> !given.contains(key)).toList();
    if (lacksPods()) {
      problems.guess("no pods", new Problem(null, "", "", PlanReport.LACKS_PODS, ""));
    } else if (!created.isEmpty()) {
      String what = "a plan does not run the scheduler first, so these new pods stay pending: " + TableReport.names(created);
      problems.guess("unscheduled pods", new Problem(null, "", "", what, "they may need the emptied nodes"));
    }
  }

  /** Warns of running pods of the input that their controllers delete at once, since a plan does not count them. */
  void warnOfDeletedPods(Problems problems) {
    List<String> deleted = input.running().stream()
        .map(manifest -> (Pod) manifest.object())
        .filter(pod -> !pod.isMarkedForDeletion() && Stream.ofNullable(world.cluster().get(pod)).allMatch(Pod::isMarkedForDeletion))
        .map(Workloads::key)
        .toList();
    if (!deleted.isEmpty()) {
      String what = "their controllers scale these running pods down, so the plan does not move them: " + TableReport.names(deleted);
      problems.guess("deleted pods", new Problem(null, "", "", what, "if they are meant to run, check the replicas of their workloads"));
    }
  }

  /** Closes the scheduler and its plugins. */
  @Override
  public void close() {
    world.close();
  }
}
