package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuInput.DRIVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuInput;
import io.berth.app.internal.simulate.GpuInput.Outcome;
import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The decisions of the plugin GpuPacking, through the command and the example configurations. */
final class GpuPackingScenarioTest {
  private static final String PACKING = "--config=../examples/config/gpu-packing.yaml";
  private static final String GPU_CLUSTER = "--config=../examples/config/gpu-cluster.yaml";
  private static final String EIGHT = "nvidia.com/gpu: 8";
  private static final String ONE = "cpu: 1, nvidia.com/gpu: 1";
  private static final String SHAREABLE = "allowMultipleAllocations: true, capacity: {memory: {value: 100Gi}}";
  private static final String GATED = "schedulingGates: [{name: example.com/later}]";

  @TempDir private Path folder;

  private static String share(int gibibytes) {
    return "capacity: {requests: {memory: " + gibibytes + "Gi}}";
  }

  private static String consumed(int gibibytes) {
    return "shareID: 00000000-0000-4000-8000-0000000000" + gibibytes + ", consumedCapacity: {memory: " + gibibytes + "Gi}";
  }

  private static GpuInput deviceNodes(int nodes, int devices, String fields) {
    GpuInput input = new GpuInput().deviceClass(DRIVER, "extendedResourceName: example.com/card");
    IntStream.range(0, nodes).forEach(i -> input.deviceNode("n" + i, DRIVER, devices, fields));
    return input;
  }

  private String config(String plugins, String pluginConfig) throws IOException {
    return "--config=" + Files.writeString(folder.resolve("config.yaml"), "{apiVersion: kubescheduler.config.k8s.io/v1,"
        + " kind: KubeSchedulerConfiguration, profiles: [{plugins: {%s}, pluginConfig: [%s]}]}".formatted(plugins, pluginConfig));
  }

  private String withArgs(String pluginConfig) throws IOException {
    return config("multiPoint: {enabled: [{name: GpuPacking}]}", pluginConfig);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {4, 400})
  void replicasOfADeploymentShareANodeThatTheDefaultProfileSpreadsThemOver(int nodes) {
    GpuInput input = new GpuInput().nodes(nodes, EIGHT).add("{apiVersion: apps/v1, kind: Deployment, metadata: {name: serve}, spec: {"
        + "replicas: 4, selector: {matchLabels: {app: s}}, template: {metadata: {labels: {app: s}},"
        + " spec: {containers: [{name: c, image: i, resources: {limits: {%s}}}]}}}}", ONE);

    assertThat(Set.copyOf(input.simulate(PACKING).nodesOf("serve"))).hasSize(1);
    assertThat(Set.copyOf(input.simulate().nodesOf("serve"))).hasSize(4);
  }

  @Test
  void amongEqualNodesThoseInTheFullestRackAreTaken() {
    GpuInput input = new GpuInput().add("{apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: t},"
        + " spec: {levels: [{nodeLabel: zone}, {nodeLabel: rack}, {nodeLabel: kubernetes.io/hostname}]}}");
    for (int i = 0; i < 16; i++) {
      input.add(
          "{apiVersion: v1, kind: Node, metadata: {name: z%d-r%d-n%d, labels: {kubernetes.io/hostname: n%3$d, zone: z%1$d, rack: r%2$d}},"
              + " status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110, nvidia.com/gpu: 2}}}",
          i % 4 / 2, i % 4, i);
    }
    List<String> nodes = input.pods("p", 16, ONE, "schedulerName: berth").simulate(GPU_CLUSTER).nodesOf("p");

    assertThat(nodes).hasSize(16);
    assertThat(nodes.stream().map(node -> node.substring(0, 5)).distinct()).as("racks").hasSize(2);
    assertThat(nodes.stream().map(node -> node.substring(0, 2)).distinct()).as("zones").hasSize(1);
  }

  @Test
  void smallClaimsAndExtendedResourcesFromDevicesShareANode() {
    Outcome outcome =
        deviceNodes(4, 8, "").claiming("p0", "count: 1", "").claiming("p1", "count: 2", "").pods("px", 3, "example.com/card: 1", "")
            .simulate(PACKING);

    assertThat(outcome.nodesOf("p")).hasSize(5).containsOnly(outcome.nodesOf("p0").get(0));
  }

  @Test
  void theMembersOfAGangTakeTheDevicesThatTheyFill() {
    String member = "schedulingGroup: {podGroupName: g}";
    Outcome outcome = deviceNodes(1, 3, SHAREABLE).holding("a", "n0", "d1", share(60), consumed(60))
        .holding("b", "n0", "d2", share(60), consumed(60))
        .add(
            "{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: g}, spec: {schedulingPolicy: {gang: {minCount: 3}}}}")
        .claiming("m0", share(40), member).claiming("m1", share(40), member).claiming("m2", share(100), member)
        .simulate(PACKING, "--feature-gates=GenericWorkload=true");

    assertThat(outcome.nodesOf("m")).hasSize(3);
    assertThat(outcome.devicesOf("m2")).containsExactly("n0/d0");
  }

  /** Two GPUs, each whole, in halves, or in quarters that lie within the halves. The whole ones come first. */
  private static GpuInput partitioned() {
    String sets = GpuInput.list(2, gpu -> "{name: g" + gpu + ", counters: " + counters(0, 4) + "}");
    List<String> devices = IntStream.of(4, 2, 1).boxed().flatMap(size -> IntStream.range(0, 8 / size)
        .mapToObj(i -> "{name: g%d-size%d-at%d, capacity: {memory: {value: %dGi}}, consumesCounters: [{counterSet: g%1$d, counters: %s}]}"
            .formatted(i * size / 4, size, i * size % 4, 10 * size, counters(i * size % 4, size))))
        .toList();
    return new GpuInput().deviceClass(DRIVER, "").node("n0", "").slice("n0", DRIVER, 2, "sharedCounters: " + sets)
        .slice("n0", DRIVER, 2, "devices: " + devices);
  }

  private static String counters(int first, int count) {
    return GpuInput.list(count, i -> "slice" + (first + i) + ": {value: 1}").replace('[', '{').replace(']', '}');
  }

  @Test
  void aPartitionIsTheSmallestThatFitsAndBreaksNoHalfAndNoWholeGpu() {
    GpuInput input = partitioned().holding("old", "n0", "g1-size1-at2", share(10), "").claiming("new", share(10), "")
        .claiming("half", share(20), "").claiming("whole", share(40), "");

    Outcome outcome = input.simulate(PACKING);

    assertThat(outcome.devicesOf("new")).containsExactly("n0/g1-size1-at3");
    assertThat(outcome.devicesOf("half")).containsExactly("n0/g1-size2-at0");
    assertThat(outcome.devicesOf("whole")).containsExactly("n0/g0-size4-at0");
    assertThat(input.simulate().nodesOf("whole")).isEmpty();
  }

  @Test
  void aShareOpensASmallPartitionAndNotTheWholeGpu() {
    String request = "capacity: {requests: {memory: 8Gi, compute: 10}}";
    Outcome outcome = new GpuInput().deviceClass(DRIVER, "").claiming("a", request, "").claiming("b", request, "")
        .simulate("../examples/drivers/gpu-shared-partitions.yaml", PACKING);

    assertThat(outcome.claimsByDevice()).containsOnlyKeys("worker/gpu-0-partition-0");
  }

  /** Many pods of four GPUs wait, so that a small pod would rather split the empty node than the half that is left of another. */
  private static GpuInput halfANodeAndAnEmptyOne() {
    return new GpuInput().node("half", EIGHT).node("empty", EIGHT).pod("old", "nvidia.com/gpu: 4", "nodeName: half")
        .node("full", EIGHT)
        .pods("four", 30, "nvidia.com/gpu: 4", GATED);
  }

  @Test
  void theLastWholeNodeIsKeptOnlyWhileALargePodIsAbout() {
    GpuInput without = halfANodeAndAnEmptyOne().pods("rest", 2, "nvidia.com/gpu: 4", "nodeName: full").pod("new", ONE, "");
    GpuInput with = halfANodeAndAnEmptyOne().pod("large", EIGHT, "nodeName: full").pod("new", ONE, "");

    assertThat(without.simulate(PACKING).nodesOf("new")).containsExactly("empty");
    assertThat(with.simulate(PACKING).nodesOf("new")).containsExactly("half");
    assertThat(with.run(PACKING, "--explain", "new").out()).contains("; the node is kept whole for large pods and gangs");
  }

  @Test
  void aPodWithoutGpusLeavesAKeptNodeTheCpuOfALargePod() {
    Outcome outcome = new GpuInput().node("empty", EIGHT).node("used", EIGHT).pod("old", "cpu: 32, nvidia.com/gpu: 1", "nodeName: used")
        .pod("large", "cpu: 60, " + EIGHT, GATED).pods("small", 9, "cpu: 4, nvidia.com/gpu: 1", GATED).pod("new", "cpu: 16", "")
        .simulate(PACKING);

    assertThat(outcome.nodesOf("new")).containsExactly("used");
  }

  @Test
  void theLastWholeNodeIsKeptWhileAGangIsAbout() {
    Outcome outcome = halfANodeAndAnEmptyOne()
        .add(
            "{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: g}, spec: {schedulingPolicy: {gang: {minCount: 2}}}}")
        .pods("member", 2, "nvidia.com/gpu: 4", "nodeName: full, schedulingGroup: {podGroupName: g}").pod("new", ONE, "")
        .simulate(PACKING, "--feature-gates=GenericWorkload=true");

    assertThat(outcome.nodesOf("new")).containsExactly("half");
  }

  @ParameterizedTest
  @ValueSource(strings = {
    "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: %s}]",
    "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: %s}]",
    "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution:"
        + " [{weight: 1, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: %s}}]}}"})
  void spreadingThatAPodAsksForOutranksPacking(String rule) {
    List<String> nodes =
        new GpuInput().nodes(3, EIGHT).pods("p", 9, ONE, rule.formatted("{matchLabels: {app: a}}")).simulate(PACKING).nodesOf("p");

    assertThat(nodes.stream().sorted()).containsExactly("n0", "n0", "n0", "n1", "n1", "n1", "n2", "n2", "n2");
  }

  @Test
  void packingChoosesAmongTheNodesThatAPodPrefers() {
    Outcome outcome = new GpuInput().nodes(3, EIGHT).pods("a", 6, ONE, "nodeName: n0").pod("b", ONE, "nodeName: n2")
        .pod("new", ONE, "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1,"
            + " preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n1, n2]}]}}]}}")
        .simulate(PACKING);

    assertThat(outcome.nodesOf("new")).containsExactly("n2");
  }

  @Test
  void aScoringStrategyOfTheProfileOutranksPacking() throws IOException {
    String config =
        withArgs("{name: NodeResourcesFit, args: {scoringStrategy: {type: LeastAllocated, resources: [{name: nvidia.com/gpu}]}}}");

    assertThat(new GpuInput().nodes(3, EIGHT).pods("p", 3, ONE, "").simulate(config).nodesOf("p")).doesNotHaveDuplicates();
  }

  @Test
  void thePluginAlsoWorksIfItIsEnabledOnlyForScore() throws IOException {
    Outcome outcome = new GpuInput().nodes(3, EIGHT).pods("p", 3, ONE, "").simulate(config("score: {enabled: [{name: GpuPacking}]}", ""));

    assertThat(Set.copyOf(outcome.nodesOf("p"))).hasSize(1);
  }

  @Test
  void knownAcceleratorsArePackedWithoutArguments() {
    Outcome outcome = new GpuInput().nodes(2, "google.com/tpu: 8").pods("t", 2, "cpu: 1, google.com/tpu: 1", "").simulate(PACKING);

    assertThat(outcome.nodesOf("t")).hasSize(2).containsOnly(outcome.nodesOf("t").get(0));
  }

  @Test
  void otherResourcesAndDriversArePackedIfTheyAreNamed() throws IOException {
    GpuInput input = new GpuInput().nodes(2, "example.com/npu: 8").pods("t", 2, "cpu: 1, example.com/npu: 1", "")
        .deviceClass("npu.example.com", "").deviceNode("a", "npu.example.com", 8, "").deviceNode("b", "npu.example.com", 8, "")
        .claiming("c0", "count: 1", "").claiming("c1", "count: 1", "");

    Outcome unnamed = input.simulate(PACKING);
    Outcome named = input.simulate(withArgs("{name: GpuPacking, args: {extraResources: [example.com/npu, npu.example.com]}}"));

    assertThat(unnamed.nodesOf("")).hasSize(4).doesNotHaveDuplicates();
    assertThat(Set.copyOf(named.nodesOf(""))).hasSize(2);
  }

  @Test
  void aNameThatIsNoExtendedResourceAndNoDriverIsRefused() throws IOException {
    Ran ran = Ran.berth("simulate", "../examples/manifests/shop", withArgs("{name: GpuPacking, args: {extraResources: [cpu]}}"));

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains("extraResources[0]", "\"cpu\" is not an extended resource, such as google.com/tpu, or a DRA driver");
  }

  @Tag("slow")
  @Test
  void moreShapesAndRequestsThanTheLimitsArePackedAllTheSame() {
    GpuInput input = deviceNodes(3, 2, SHAREABLE);
    IntStream.range(0, 300).forEach(i -> input.claiming("p" + i, "capacity: {requests: {memory: " + (100 + i) + "Mi}}", ""));

    assertThat(input.simulate(PACKING).claimsByDevice()).hasSize(3); // a node has cores for 64 of the pods
  }

  @Test
  void aPlacedPodIsExplainedWithoutItsOwnShare() {
    GpuInput input = deviceNodes(1, 1, SHAREABLE).holding("half", "n0", "d0", share(50), consumed(50)).claiming("new", share(30), "");

    assertThat(input.run(PACKING, "--explain", "new").out())
        .contains("GpuPacking: takes 0.3 of 0.5 free GPUs; unusable GPUs go from 0.01 to 0.2\n");
  }

  @Test
  void aPlacedPodIsExplainedWithItsOwnClaimReleased() {
    assertThat(deviceNodes(2, 1, "").claiming("new", "count: 1", "").run("--explain", "new").out())
        .contains("n0: ", "n1: ").doesNotContain("does not fit");
    assertThat(deviceNodes(2, 1, "").pod("new", "example.com/card: 1", "").run(PACKING, "--explain", "new").out())
        .contains("takes 1 of 1 free GPUs").doesNotContain("does not fit");
  }

  @Test
  void aClaimThatAnotherPodUsesStillTiesAnExplainedPodToItsNode() {
    GpuInput input = deviceNodes(2, 1, "").claiming("new", "count: 1", "")
        .pod("other", "cpu: 1", "resourceClaims: [{name: c, resourceClaimName: new}]");

    assertThat(input.run("--until", "1m", "--explain", "new").out()).contains("is already allocated");
  }

  @Test
  void aGangFindsThreeWholeNodesBesideFourReplicas() throws IOException {
    Path gang = Files.writeString(folder.resolve("gang.yaml"), Files.readString(Path.of("../examples/changes/train.yaml"))
        .replaceAll("(?m)^ +kai.scheduler/topology.*\n", "").replace("\"2\"", "\"3\"").replace(": 2\n", ": 3\n"));

    Ran ran = Ran.berth("simulate", "../examples/manifests/gpu-cluster", GPU_CLUSTER, "--apply", gang.toString());

    assertThat(ran.out()).contains("7 placed, 0 pending").doesNotContain("preempted");
  }

  @Test
  void threeClaimsOfEightFindWholeNodesBesideFourClaimsOfOne() {
    GpuInput input = deviceNodes(4, 8, "");
    IntStream.range(0, 4).forEach(i -> input.claiming("small" + i, "count: 1", "schedulerName: berth"));
    IntStream.range(0, 3).forEach(i -> input.claiming("large" + i, "count: 8", "schedulerName: berth"));

    assertThat(input.simulate(GPU_CLUSTER).nodesOf("large")).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theJobOfTheGuideSurvivesAReclaimBecauseItsLimitIsPerIndex(boolean perIndex) throws IOException {
    String job = Files.readString(Path.of("../examples/changes/train.yaml")).replace("PerIndex: 20", "PerIndex: 1");
    Path train = Files.writeString(folder.resolve("train.yaml"),
        perIndex ? job : job.replace("PerIndex", "").replace("  maxFailedIndexes: 0\n", ""));
    Path queues =
        Files.writeString(folder.resolve("queues.yaml"), Files.readString(Path.of("../examples/manifests/gpu-cluster/queues.yaml"))
            .replaceFirst("quota: 16", "quota: 0").replaceFirst("quota: 16", "quota: 32"));
    Path script = Files.writeString(folder.resolve("script.yaml"), "- at: 1m\n  create: {apiVersion: v1, kind: Pod,"
        + " metadata: {name: owner, labels: {kai.scheduler/queue: serving}}, spec: {schedulerName: berth,"
        + " containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 8}}}]}}");
    GpuInput nodes = new GpuInput();
    IntStream.range(0, 2).forEach(i -> nodes.add("{apiVersion: v1, kind: Node, metadata: {name: n%d, labels: {rack: r}},"
        + " status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110, %s}}}", i, EIGHT));

    Outcome outcome = nodes.simulate(train.toString(), queues.toString(), GPU_CLUSTER, "--script", script.toString(), "--until", "10m");

    assertThat(outcome.nodesOf("owner")).hasSize(1);
    assertThat(outcome.report().get("pending")).hasSize(perIndex ? 2 : 0);
  }

  @Test
  void aTraceReportsTheMeanPeakAndFinalAllocation() throws IOException {
    Files.writeString(folder.resolve("openb_node_list.csv"), "sn,cpu_milli,memory_mib,gpu,model\nn0,8000,1024,2,T4\n");
    Path pods = folder.resolve("openb_pod_list.csv");
    String[] replay = {"simulate", "--trace-format", "openb", folder.toString(), PACKING};

    Files.writeString(pods,
        "name,cpu_milli,memory_mib,num_gpu,gpu_milli,creation_time,deletion_time\na,2000,512,1,500,0,50\nb,0,0,1,1000,0,100");
    assertThat(Ran.berth(replay).out()).containsPattern("cpu +8 +12.5% +25.0% +0.0%").containsPattern("gpu.openb +2 +62.5% +75.0% +0.0%");

    Files.writeString(pods, "name,cpu_milli,memory_mib,num_gpu,gpu_milli\na,2000,512,1,500\nb,0,0,2,1000\nc,0,0,1,1000");
    assertThat(Ran.berth(replay).out()).containsPattern("gpu.openb +2 .* 75.0% +75.0%").endsWith("3 pods: 2 placed, 1 failed\n");
    assertThat(Ran.berth("simulate", "--trace-format", "openb", folder.toString(), "-o", "json").out())
        .contains("\"finalPercent\": 75.0").doesNotContain("departure");
  }
}
