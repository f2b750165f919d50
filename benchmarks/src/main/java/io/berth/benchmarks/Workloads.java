package io.berth.benchmarks;

import static io.berth.benchmarks.Workload.named;
import static io.berth.benchmarks.Workload.times;

import io.berth.benchmarks.Input.Change;
import io.berth.benchmarks.Pods.Term;
import io.berth.framework.FeatureGates;
import io.berth.simulator.trace.OpenbTrace;
import io.berth.simulator.trace.WorkloadTrace;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodSchedulingGroup;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroupBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The catalogue of workloads. Those that name a test case have its shape and sizes in upstream's test/integration/scheduler_perf. */
final class Workloads {
  static final String OPENB = "openb";

  private static final Map<String, String> TEAM = Map.of("team", "a");
  private static final int NAMESPACES = 100;

  /** The workloads of {@code benchmarks/compare --all}, except the trace. */
  static final List<Workload> SUITE =
      build(
          named("scheduling-basic").after("SchedulingBasic").running(1000, Pods::plain).pods(10_000, Pods::plain).batchable(),
          named("daemonset").after("SchedulingDaemonset").nodes(15_001, Nodes::firstRoomy).pods(30_000, i -> Pods.onNode(Pods.light(i), 0)),
          named("node-affinity").after("SchedulingNodeAffinity").nodes(5000, Nodes::inOneZone)
              .running(5000, Workloads::inTwoZones).pods(10_000, Workloads::inTwoZones).batchable(),
          listedNamespaces("pod-affinity", Term.AFFINITY, 5000, 5000).after("SchedulingPodAffinity"),
          listedNamespaces("pod-anti-affinity", Term.ANTI_AFFINITY, 1000, 2000).after("SchedulingPodAntiAffinity"),
          listedNamespaces("preferred-affinity", Term.PREFERRED_AFFINITY, 5000, 5000).after("SchedulingPreferredPodAffinity"),
          listedNamespaces("preferred-anti-affinity", Term.PREFERRED_ANTI_AFFINITY, 5000, 5000).after("SchedulingPreferredPodAntiAffinity"),
          selectedNamespaces("ns-affinity", Term.AFFINITY, 5000, 2000).after("SchedulingRequiredPodAffinityWithNSSelector"),
          selectedNamespaces("ns-anti-affinity", Term.ANTI_AFFINITY, 4000, 2000).nodes(6000, Nodes::small)
              .after("SchedulingRequiredPodAntiAffinityWithNSSelector"),
          selectedNamespaces("ns-preferred-affinity", Term.PREFERRED_AFFINITY, 5000, 5000)
              .after("SchedulingPreferredAffinityWithNSSelector"),
          selectedNamespaces("ns-preferred-anti-affinity", Term.PREFERRED_ANTI_AFFINITY, 4000, 2000)
              .after("SchedulingPreferredAntiAffinityWithNSSelector"),
          threeZones("hard-spread").after("TopologySpreading").pods(5000, i -> Pods.spread(web(Pods.plain(i)), Nodes.ZONE, 5, true)),
          threeZones("soft-spread").after("PreferredTopologySpreading").pods(5000,
              i -> Pods.spread(web(Pods.plain(i)), Nodes.ZONE, 5, false)),
          // Batching needs the default constraints off, and they are what this workload measures.
          threeZones("default-spread").after("DefaultTopologySpreading")
              .with((nodes, pods) -> List.of(service("default", "web"))).pods(10_000, i -> web(Pods.light(i))),
          named("host-ports").after("HostPortConflict").nodes(20_000, Nodes::small)
              .pods(20_000, i -> Pods.withHostPort(Pods.sized(i, "100m", "100Mi"), 80)).batchable(),
          named("extended-resources").after("SchedulingWithExtendedResource")
              .nodes(5000, i -> Nodes.offering(Nodes.small(i), "example.com/r-" + i, "1"))
              .pods(5000, i -> Pods.requesting(Pods.light(i), "example.com/r-" + i, "1")),
          named("gated").after("SchedulingWhileGated").nodes(1, Nodes::firstRoomy).running(20_000, Pods::light)
              .with((nodes, pods) -> times(10_000, i -> Pods.gated(Pods.light(i), i))).pods(20_000, Pods::light)
              .churn((nodes, pods) -> times(Math.min(pods / 10, 20_000),
                  i -> new Change(10 * i + 1, true, Pods.running(Pods.light(i), i, 0)))),
          named("gated-affinity").after("SchedulingGatedPodsWithPodAffinityImpactForThroughput").nodes(1, Nodes::firstRoomy)
              .with((nodes, pods) -> times(10_000, i -> Pods.gated(Term.AFFINITY.on(web(Pods.light(i)), Nodes.HOST), i)))
              .pods(20_000, i -> web(Pods.light(i))),
          named("unschedulable").after("Unschedulable").running(100, Pods::plain).pods(10_000, Pods::plain)
              .churn(arriving(i -> important(i, "9"))).batchable(),
          named("churn").after("SchedulingWithMixedChurn").pods(10_000, Pods::plain).churn((nodes, pods) -> recreated(pods))
              .batchable(),
          named("preemption").after("PreemptionBasic").nodes(1000, Nodes::small).running(4000, i -> Pods.sized(i, "900m", "500Mi"))
              .pods(1000, i -> important(i, "3")),
          named("preemption-async").after("PreemptionAsync").running(20_000, i -> Pods.sized(i, "900m", "500Mi")).pods(5000, Pods::plain)
              .churn(arriving(i -> important(i, "3"))).batchable(),
          named("claims").after("SchedulingWithResourceClaimTemplate").nodes(500, Nodes::small).with(Cards::halfAllocated)
              .with((nodes, pods) -> Cards.claims(pods, 1)).pods(2500, Cards::claiming),
          named("claims-extended").after("ExtendedResource").nodes(500, Nodes::small).with(Cards::halfAllocated)
              .with(Cards::extendedResourceClasses).pods(2500, Cards::requesting),
          named("partitionable").after("Partitionable").nodes(1000, Nodes::small).with(Cards::partitioned)
              .with((nodes, pods) -> Cards.claims(pods, 2)).pods(500, Cards::claiming),
          named("csi-volumes").after("SchedulingCSIPVs").with(Disks::attached).pods(5000,
              i -> Pods.withVolume(Pods.light(i), Disks.name(i))),
          named("dra-preempt").nodes(500, Nodes::large).with((nodes, pods) -> DeviceHolders.of(nodes))
              .pods(500, i -> Pods.withClaimTemplate(Pods.withPriority(Pods.basic(i), 1000), Devices.model(i)))
              .gates(FeatureGates.DRA_PREEMPTION).claimController(),
          gangs("gang", 1000, 3, "100m", 0, null).after("GangScheduling"),
          gangs("gang-large", 3, 1000, "100m", 0, null).after("GangScheduling"),
          gangs("gang-topology", 750, 4, "100m", 0, Nodes.RACK).after("GangTopologyAwareScheduling").nodes(5000, Nodes::inRacksOfHundred)
              .gates(FeatureGates.TOPOLOGY_AWARE_WORKLOAD_SCHEDULING),
          gangs("gang-preempt", 1, 100, "3970m", 10_000, null).after("GangPreemptionBasic").nodes(100, Nodes::small)
              .running(1000, 10, i -> Pods.withHostPort(Pods.sized(i, "40m", "100Mi"), 8000 + i % 10)),
          Backlog.PODS.workload(),
          Backlog.GANGS.workload(),
          named("distinct").running(1000, Pods::plain).pods(10_000, i -> Pods.sized(i, 100 + i % 100 + "m", 512_000 + i + "Ki")),
          named("mixed").nodes(2000, MixedCluster::node).with(MixedCluster::objects).pods(10_000, MixedCluster::pod).batchable());

  /** Workloads of equal pods on large nodes. Earlier releases have them too, so their shapes must not change. */
  private static final List<Workload> OTHERS =
      build(
          named("spread").nodes(5000, Nodes::large).pods(5000, i -> Pods.spread(Pods.basic(i), Nodes.ZONE, 5, true)),
          named("antiaffinity").nodes(5000, Nodes::large)
              .pods(5000, i -> Term.ANTI_AFFINITY.on(Pods.ofApp(Pods.plain(i), "app-" + i % 100), Nodes.HOST)),
          named("dra").nodes(500, Nodes::large).with(Devices::of).pods(2000, i -> Pods.withClaim(Pods.basic(i), Devices.claimName(i))),
          named("preempt").nodes(1000, Nodes::large).with((nodes, pods) -> Victims.of(nodes))
              .pods(500, i -> Pods.withPriority(Pods.requesting(Pods.basic(i), "cpu", "4"), 1000)),
          named("volumes").nodes(1000, Nodes::large).with(Disks::zonal).pods(5000, i -> Pods.withVolume(Pods.basic(i), Disks.name(i))));

  private Workloads() {}

  /** Returns all workloads except the trace. */
  static List<Workload> generated() {
    return Stream.of(List.of(Workload.BASIC), OTHERS, SUITE).flatMap(List::stream).toList();
  }

  /** Returns all names, for messages. */
  static String names() {
    return String.join(", ", generated().stream().map(Workload::toString).toList()) + ", " + OPENB;
  }

  /**
   * Returns the workload of that name.
   *
   * @param openb the folder of the openb trace
   * @throws IllegalArgumentException for an unknown name, or a trace that cannot be read
   */
  static Workload find(String name, @Nullable String openb) {
    if (name.equals(OPENB)) {
      if (openb == null) {
        throw new IllegalArgumentException("openb needs --openb DIR, the folder of the trace's two CSV files");
      }
      return openb(Path.of(openb));
    }
    return generated().stream()
        .filter(workload -> workload.toString().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown workload " + name + "; known: " + names()));
  }

  private static List<Workload> build(Workload.Builder... workloads) {
    return Stream.of(workloads).map(Workload.Builder::build).toList();
  }

  /** Returns the trace with all its pods pending at once, and its GPUs as shareable devices. */
  private static Workload openb(Path folder) {
    List<String> problems = new ArrayList<>();
    WorkloadTrace trace =
        OpenbTrace.read(folder, OpenbTrace.Gpus.DEVICES, problem -> problems.add(problem.toString()))
            .orElseThrow(() -> new IllegalArgumentException(problems.get(0)));
    var jobs = trace.workloads();
    return named(OPENB)
        .nodes(trace.nodes().size(), i -> identified(ofTrace(trace.nodes(), i, "nodes")))
        .with((nodes, pods) -> trace.devices())
        .with((nodes, pods) -> jobs.stream().limit(pods).flatMap(job -> job.claims().stream()).map(Workloads::identified).toList())
        .pods(jobs.size(), i -> {
          Pod pod = identified((Pod) ofTrace(jobs, i, "pods").object());
          pod.getSpec().setSchedulerName("default-scheduler");
          return Pods.withPriority(pod, 0);
        })
        .notAllFit()
        .build();
  }

  private static <T> T ofTrace(List<T> all, int i, String what) {
    if (i >= all.size()) {
      throw new IllegalArgumentException("the trace has only " + all.size() + " " + what);
    }
    return all.get(i);
  }

  private static <T extends HasMetadata> T identified(T object) {
    object.getMetadata().setUid(object.getKind() + "-" + object.getMetadata().getName());
    return object;
  }

  private static Pod web(Pod pod) {
    return Pods.ofApp(pod, "web");
  }

  private static Pod inTwoZones(int i) {
    return Pods.inZones(Pods.plain(i), "zone-0", "zone-1");
  }

  private static Pod important(int i, String cpu) {
    return Pods.withPriority(Pods.sized(i, cpu, "500Mi"), 10);
  }

  private static Workload.Builder threeZones(String name) {
    return named(name).nodes(5000, Nodes::inThreeZones).running(5000, Pods::plain);
  }

  static Service service(String namespace, String app) {
    return new ServiceBuilder().withMetadata(Nodes.metadata(namespace, app)).withNewSpec().withSelector(Map.of("app", app)).endSpec()
        .build();
  }

  static Namespace namespace(int i) {
    return new NamespaceBuilder().withMetadata(Nodes.metadata("ns-" + i)).editMetadata().withLabels(TEAM).endMetadata().build();
  }

  /** Returns pods whose term lists two namespaces: that of the initial pods, and that of the measured pods. */
  private static Workload.Builder listedNamespaces(String name, Term term, int running, int pods) {
    return withTerm(name, term, 1, running, pods, selecting -> selecting.setNamespaces(List.of("ns-0", "ns-1")));
  }

  /** Returns pods whose term selects namespaces by label: a hundred with initial pods, and that of the measured pods. */
  private static Workload.Builder selectedNamespaces(String name, Term term, int running, int pods) {
    return withTerm(name, term, NAMESPACES, running, pods, selecting -> selecting.setNamespaceSelector(new LabelSelector(List.of(), TEAM)));
  }

  private static Workload.Builder withTerm(
      String name, Term term, int namespaces, int running, int pods, Consumer<PodAffinityTerm> scope) {
    IntFunction<Pod> shape = i -> {
      Pod pod = web(Pods.plain(i));
      scope.accept(term.addTo(pod, term == Term.AFFINITY ? Nodes.ZONE : Nodes.HOST));
      return pod;
    };
    int together = term == Term.PREFERRED_AFFINITY ? 40 : 1; // such pods fill one node after the other
    return named(name)
        .nodes(5000, term == Term.AFFINITY ? Nodes::inOneZone : Nodes::small)
        .with((nodes, count) -> times(namespaces + 1, Workloads::namespace))
        .running(running, together, i -> Pods.in("ns-" + i % namespaces, shape.apply(i)))
        .pods(pods, i -> Pods.in("ns-" + namespaces, shape.apply(i)));
  }

  /** Returns the creation of another pod for each 50 measured pods. */
  private static Workload.Churn arriving(IntFunction<Pod> shape) {
    return (nodes, pods) -> times(pods / 50, i -> new Change(50 * i + 1, false, Pods.named(shape.apply(i), Input.CHURN + i)));
  }

  /** Returns the creation and deletion, in turn, of a node without room, a pod and a Service, for each 250 measured pods. */
  private static List<Change> recreated(int pods) {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < pods / 250; i++) {
      String name = Input.CHURN + i / 2;
      Node node = Nodes.offering(Nodes.small(0), "pods", "0");
      node.setMetadata(Nodes.metadata(name));
      for (HasMetadata object : List.of(node, Pods.named(Pods.light(0), name), service("default", name))) {
        changes.add(new Change(250 * i + 1, i % 2 == 1, object));
      }
    }
    return changes;
  }

  private static Workload.Builder gangs(String name, int gangs, int size, String cpu, int priority, @Nullable String topologyKey) {
    return named(name)
        .with((nodes, pods) -> times((pods + size - 1) / size,
            i -> podGroup("gang-" + i, Math.min(size, pods - i * size), priority, topologyKey)))
        .pods(gangs * size, i -> {
          Pod pod = Pods.withPriority(Pods.sized(i, cpu, "100Mi"), priority);
          pod.getSpec().setSchedulingGroup(new PodSchedulingGroup("gang-" + i / size));
          return pod;
        })
        .gangsOf(size)
        .gates(FeatureGates.GENERIC_WORKLOAD)
        .batchable();
  }

  static PodGroup podGroup(String name, int minCount, int priority, @Nullable String topologyKey) {
    var spec = new PodGroupBuilder().withMetadata(Nodes.metadata("default", name)).withNewSpec().withPriority(priority);
    spec.withNewSchedulingPolicy().withNewGang(minCount).endSchedulingPolicy();
    if (topologyKey != null) {
      spec.withNewSchedulingConstraints().addNewTopology(topologyKey).endSchedulingConstraints();
    }
    return spec.endSpec().build();
  }
}
