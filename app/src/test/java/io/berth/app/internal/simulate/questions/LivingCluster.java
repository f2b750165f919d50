package io.berth.app.internal.simulate.questions;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.internal.simulate.Sample;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problems;
import io.berth.objects.internal.PodPhases;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.WhatIf;
import io.berth.whatif.internal.Session;
import io.berth.whatif.internal.Setup;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.Input;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.workload.Applier;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.ManualStep;
import io.berth.whatif.result.PlanResult;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A random cluster in which pods restart, workloads roll out, scale and get stuck, and nodes join and leave. It stops at a random moment,
 * after which no new change begins. The same seed gives the same cluster, so each answer can be carried out on a copy of its own.
 */
final class LivingCluster implements AutoCloseable {

  /** Clusters from this seed on are mixed: they also have Jobs, gangs, priorities and GPUs. Those of lower seeds have only services. */
  static final int FIRST_MIXED_SEED = 1000;

  private static final Duration TICK = Duration.ofSeconds(5);

  private record Event(Instant at, Runnable task) {}

  private final Random random;
  private final boolean mixed;
  private final boolean claimsGpus;
  private final RandomApp extra;
  private final SchedulerConfiguration configuration;
  private final World world;
  private final ControlPlane plane;
  private final InMemoryCluster cluster;
  private final List<RandomApp> apps = new ArrayList<>();
  private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparing(Event::at));
  private final Set<String> leaving = new TreeSet<>();
  private final List<String> story = new ArrayList<>();

  LivingCluster(int seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    mixed = seed >= FIRST_MIXED_SEED;
    claimsGpus = mixed && random.nextBoolean();
    RandomApp plain = RandomApp.extra(1 + seed % 3);
    extra = mixed ? plain.withPriorityAndGpus(claimsGpus, random) : plain;
    var setup = new Setup();
    if (mixed) {
      setup.configuration =
          problems -> SchedulerConfiguration.read(Path.of("src/test/resources/mixed-cluster.yaml"), PluginRegistry.builtIn(), problems);
    }
    setup.input = List.of(input(firstState()));
    var session = new Session(setup, new Problems());
    SimulationInput input = session.read().orElseThrow();
    configuration = session.configuration().orElseThrow();
    world = World.of(configuration, input, seed);
    Simulation simulation = Objects.requireNonNull(Simulation.load(input, world, Progress.NONE, new Problems()));
    plane = simulation.controlPlane();
    cluster = world.cluster();
    simulation.start();
    world.goTo(plane.now().plus(Duration.ofMinutes(30)));
    for (int step = 1, steps = 1 + random.nextInt(4); step <= steps; step++) {
      change(step);
      pass(TICK.multipliedBy(random.nextInt(8)));
    }
  }

  private Sample firstState() {
    Sample sample = new Sample().add("{apiVersion: v1, kind: Namespace, metadata: {name: default}}")
        .workload("DaemonSet", "agent", "", 1,
            "tolerations: [{operator: Exists}]" + (mixed ? ", priorityClassName: system-node-critical" : ""));
    if (mixed) {
      sample.add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: low}, value: -10}")
          .add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 10}")
          .add("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}")
          .add("""
              {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu},
               spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}}}""")
          .add("""
              {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: q},
               spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: -1, limit: -1}}}}""");
    }
    int capacity = 0;
    for (int i = 0, nodes = 3 + random.nextInt(4); i < nodes; i++) {
      int cpu = 6 + random.nextInt(8);
      sample.add(newNode("n" + i, "z" + i % 3, cpu, "").toString());
      capacity += cpu - 1;
    }
    for (int left = capacity * (35 + random.nextInt(50)) / 100; left > 0;) {
      RandomApp app = randomApp("app" + apps.size());
      apps.add(app);
      sample.add(app.manifest(0, 0).toString());
      if (app.replicas() > 1 && random.nextInt(3) == 0) {
        sample.budget(app.name(), "maxUnavailable: 1");
      }
      left -= app.replicas() * app.cpu();
    }
    return sample;
  }

  private RandomApp randomApp(String name) {
    RandomApp service = RandomApp.service(name, random);
    if (!mixed) {
      return service;
    }
    return (random.nextInt(3) == 0 ? service.asJob(random) : service).withPriorityAndGpus(claimsGpus, random);
  }

  /** In a mixed cluster, a node with more than seven CPUs has two GPUs. */
  private Sample newNode(String name, String zone, int cpu, String spec) {
    Sample node = new Sample().node(name, zone, cpu, spec);
    if (!mixed || cpu <= 7) {
      return node;
    }
    if (!claimsGpus) {
      return new Sample().add(node.toString().replace("allocatable: {", "allocatable: {nvidia.com/gpu: 2, "));
    }
    return node.add("""
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: %1$s}, spec: {driver: gpu.nvidia.com, nodeName: %1$s,
         pool: {name: %1$s, generation: 1, resourceSliceCount: 1}, devices: [{name: a}, {name: b}]}}""".formatted(name));
  }

  private void change(int step) {
    RandomApp app = anyOf(apps);
    String kind = anyOf(List.of("restart", "rollout", "scale", "crash", "join", "leave", "leave"));
    story.add(kind + " " + app.name());
    Optional<Pod> pod = pods().filter(each -> appOf(each).equals(app.name()) && PodStates.isBound(each)).findFirst();
    switch (kind) {
      case "restart" -> pod.ifPresent(each -> cluster.delete(ObjectRef.of(ResourceKind.PODS, each), null));
      case "rollout" -> apply(app.manifest(0, step));
      case "scale" -> apply(app.manifest(anyOf(List.of(-1, 2, 4)), 0));
      case "leave" -> beginRemoval(anyOf(nodes()));
      case "crash" -> {
        pod.ifPresent(this::crash);
        apply(app.manifest(2, 0));
      }
      default -> {
        apply(app.manifest(3, 0));
        beginStart("fresh" + step);
      }
    }
    plane.runDue();
  }

  private void crash(Pod pod) {
    cluster.update(pod.edit().editStatus().withConditions(List.of()).addNewCondition().withType("Ready").withStatus("False").endCondition()
        .editFirstContainerStatus().withReady(false).withRestartCount(40).endContainerStatus().endStatus().build());
  }

  private void beginStart(String name) {
    apply(newNode(name, "z" + random.nextInt(3), 9, "taints: [{key: node.cilium.io/agent-not-ready, effect: NoSchedule}]"));
    later(30 + random.nextInt(90), name, node -> cluster.update(node.edit().editSpec()
        .removeMatchingFromTaints(taint -> taint.getKey().startsWith("node.cilium.io")).endSpec().build()));
  }

  /** Taints the node, drains it a little later, and deletes it after ten minutes. */
  private void beginRemoval(String name) {
    if (leaving.size() < 2 && leaving.add(name)) {
      cluster.update(cluster.node(name).edit().editOrNewSpec().addNewTaint().withEffect("NoSchedule")
          .withKey(anyOf(List.of("ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted"))).endTaint().endSpec().build());
      later(random.nextInt(40), name, node -> plane.nodes().drain(name));
      later(600, name, node -> plane.nodes().delete(name));
    }
  }

  private void later(int seconds, String node, Consumer<Node> task) {
    events.add(new Event(plane.now().plusSeconds(seconds), () -> Optional.ofNullable(cluster.node(node)).ifPresent(task)));
  }

  private <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  void pass(Duration time) {
    Instant end = plane.now().plus(time);
    while (!events.isEmpty() && !events.element().at.isAfter(end)) {
      Event event = events.remove();
      world.goTo(event.at);
      event.task.run();
    }
    world.goTo(end);
  }

  /** Lets more time pass than any change takes. */
  void comeToRest() {
    pass(Duration.ofMinutes(25));
  }

  /** Lets time pass until the condition holds, for at most a quarter of an hour. */
  private void passUntil(BooleanSupplier condition) {
    plane.runDue();
    for (int ticks = 0; ticks < 180 && !condition.getAsBoolean(); ticks++) {
      pass(TICK);
    }
  }

  void apply(Sample sample) {
    plane.apply(read(sample), Applier.Mode.APPLY);
  }

  static List<Manifest> read(Sample sample) {
    return InputReader.readSubject(input(sample), List.of(), Progress.NONE, new Problems());
  }

  private static Input input(Sample sample) {
    return Input.ofBytes("sample", sample.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Cordons the nodes, and drains one after the other. */
  void drain(List<String> names) {
    cordon(names, true);
    for (String name : names) {
      if (cluster.node(name) != null) {
        plane.nodes().drain(name);
        passUntil(() -> pods().noneMatch(pod -> PodStates.node(pod).equals(name)));
      }
    }
  }

  void lose(List<String> names) {
    names.stream().filter(nodes()::contains).forEach(plane.nodes()::lose);
  }

  /** Takes the steps as the plan's script does, and then deletes the emptied nodes with whatever runs there. */
  void carryOut(PlanResult plan) {
    Set<String> saved = pods().map(Workloads::key).collect(Collectors.toSet());
    Map<String, Long> boundAtFirst = podsByApp(true);
    // The script waits for a pod that a controller has yet to create by the number of that controller's pods.
    Predicate<Pod> isMissing = pod -> !saved.contains(Workloads.key(pod))
        && podsByApp(true).getOrDefault(appOf(pod), 0L) <= boundAtFirst.getOrDefault(appOf(pod), 0L);
    for (ManualStep step : plan.byHand().steps()) {
      List<Pod> named = step.pods().stream().map(each -> each.pod().info().pod()).toList();
      switch (step.action()) {
        case CORDON, UNCORDON -> cordon(step.nodes(), step.action() == ManualStep.Action.CORDON);
        case EVICT -> named.forEach(pod -> cluster.evict(ObjectRef.of(ResourceKind.PODS, pod), null));
        case WAIT -> passUntil(() -> named.stream().noneMatch(isMissing) && named.stream().map(cluster::get)
            .allMatch(pod -> pod == null || (PodStates.isBound(pod) && !pod.isMarkedForDeletion())));
      }
    }
    comeToRest();
    plan.emptiedNodes().stream().filter(nodes()::contains).forEach(plane.nodes()::delete);
  }

  private void cordon(List<String> names, boolean on) {
    names.stream().filter(nodes()::contains).forEach(name -> plane.nodes().cordon(name, on));
  }

  /** Adds nodes of this size and zone, each when the one before has been delivered. */
  void buy(int count, Node like) {
    for (int i = 0; i < count; i++) {
      pass(Duration.ofMinutes(3));
      apply(newNode("bought" + i, like.getMetadata().getLabels().get("topology.kubernetes.io/zone"),
          like.getStatus().getAllocatable().get("cpu").getNumericalAmount().intValue(), ""));
    }
  }

  /** Returns the manifest of a Deployment that the cluster does not have. */
  Sample extra(int replicas) {
    return extra.manifest(replicas, 0);
  }

  WhatIf save() {
    return WhatIf.of(world.objects()).withConfiguration(configuration);
  }

  List<String> nodes() {
    return cluster.list(ResourceKind.NODES).stream().map(node -> node.getMetadata().getName()).toList();
  }

  Node node(String name) {
    return cluster.node(name);
  }

  /** Returns the number of pending pods of each app that has any. */
  Map<String, Long> pending() {
    return podsByApp(false);
  }

  private Map<String, Long> podsByApp(boolean bound) {
    return pods().filter(pod -> PodStates.isBound(pod) == bound)
        .collect(Collectors.groupingBy(LivingCluster::appOf, TreeMap::new, Collectors.counting()));
  }

  /** Returns the pods of each node, for the message of a failure. */
  String placement() {
    return pods().collect(Collectors.groupingBy(PodStates::node, TreeMap::new,
        Collectors.mapping(pod -> appOf(pod) + (pod.isMarkedForDeletion() ? " (terminating)" : ""), Collectors.toList()))).toString();
  }

  private Stream<Pod> pods() {
    return cluster.list(ResourceKind.PODS).stream().filter(pod -> !appOf(pod).equals("agent") && !PodPhases.isFinished(pod));
  }

  private static String appOf(Pod pod) {
    return pod.getMetadata().getLabels().get("app");
  }

  @Override
  public String toString() {
    return String.join(", ", story);
  }

  @Override
  public void close() {
    world.close();
  }
}
