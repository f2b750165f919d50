package io.berth.app.internal.simulate.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The admission of managed clusters, and the objects of serving stacks and GPU drivers, through the whole command. */
final class ManagedClustersTest {
  private static final String TAINTED_NODE = """
      apiVersion: v1
      kind: Node
      metadata: {name: g1}
      spec: {taints: [{key: nvidia.com/gpu, value: present, effect: NoSchedule}]}
      status: {allocatable: {cpu: 8, nvidia.com/gpu: 4}}
      ---
      """;
  private static final String SWITCH = "--extended-resource-toleration";

  private static String gpuPod(int gpus) {
    return TAINTED_NODE + "{apiVersion: v1, kind: Pod, metadata: {name: train}, spec: {containers: [{name: c, image: x, "
        + "resources: {limits: {nvidia.com/gpu: " + gpus + "}}}]}}";
  }

  @Test
  void replacementsGetTheTolerationThatRunningPodsShowUnlessItIsSwitchedOff() {
    String name = "drain-without-admitted-toleration";

    assertThat(Cases.simulate(name, "in.yaml", "--drain", "g1", "--fail-on=no,guesses").status()).isZero();
    assertThat(Cases.simulate(name, "in.yaml", "--drain", "g1", SWITCH + "=false").out()).contains("untolerated taint");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"simulate -", "simulate - --headroom train", "simulate - --nodes-needed g1", "plan -"})
  void anAnswerNamesTheSwitchIfOnlyTheTaintIsInTheWay(String command) {
    assertThat(Ran.withStdin(gpuPod(1), command.split(" ")).err()).contains(SWITCH);
    assertThat(Ran.withStdin(gpuPod(8), command.split(" ")).err()).doesNotContain(SWITCH);

    Ran switched = Ran.withStdin(gpuPod(1), (command + " " + SWITCH).split(" "));
    assertThat(switched.status()).isZero();
    assertThat(switched.out() + switched.err()).doesNotContain("taint");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      spec: {predictor: {model: {resources: {limits: {nvidia.com/gpu: "8"}}}}} | 5
      spec: {workers: [{resources: {requests: {cpu: 0.5}}}]}                   | 5
      spec: {resources: {gpu: 1}}                                              | 5
      resource: {instanceType: Standard_NC24ads_A100_v4}                       | 5
      spec: {resources: {requests: {storage: 1Gi}}}                            | 0
      spec: {limits: {cpu: 1000}}                                              | 0
      spec: {pattern: {resources: {limits: {memory: "?*"}}}}                   | 0
      """)
  void anUnknownObjectThatAsksForResourcesIsAGuess(String fields, int status) {
    String input = TAINTED_NODE + "apiVersion: example.com/v1\nkind: Model\nmetadata: {name: chat}\n" + fields;

    assertThat(Ran.withStdin(input, "simulate", "-", "--fail-on=no,guesses").status()).isEqualTo(status);
  }

  @ParameterizedTest
  @ValueSource(strings = {"in.yaml change.yaml", "in.yaml --apply change.yaml", "in.yaml change.yaml --apply change.yaml"})
  void aComputeDomainGivesItsClaimTemplate(String arguments) {
    Ran ran = Cases.simulate("compute-domain-template", arguments.split(" "));

    assertThat(ran.out()).contains("2 placed, 0 pending");
    assertThat(ran.err()).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      NoExecute  | []                                                             | 20m | true  | false
      NoSchedule | []                                                             | 20m | false | false
      NoExecute  | [{operator: Exists}]                                           | 20m | false | false
      NoExecute  | [{operator: Exists, effect: NoExecute, tolerationSeconds: 600}] | 5m  | false | false
      NoExecute  | [{operator: Exists, effect: NoExecute, tolerationSeconds: 600}] | 20m | false | true
      """)
  void aDeviceTaintEvictsWhenTheTolerationEnds(String effect, String tolerations, String until, boolean pending, boolean loops,
      @TempDir Path folder) throws IOException {
    String slice = """
        apiVersion: resource.k8s.io/v1
        kind: ResourceSlice
        metadata: {name: n1}
        spec: {driver: gpu.example.com, nodeName: n1, pool: {name: n1, generation: 1, resourceSliceCount: 1},
         devices: [{name: g, taints: [TAINT]}]}
        """;
    String cluster = slice.replace("TAINT", "") + """
        ---
        {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 8}}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu},
         spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, tolerations: %s}}]}}}}
        ---
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {
         metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: x}],
         resourceClaims: [{name: g, resourceClaimTemplateName: gpu}]}}}}
        """.formatted(tolerations);
    String taint = "{key: repair, effect: " + effect + "}";
    String rule =
        "{apiVersion: resource.k8s.io/v1, kind: DeviceTaintRule, metadata: {name: r}, spec: {deviceSelector: {pool: n1}, taint: TAINT}}";

    for (String change : List.of(slice, rule)) {
      Path file = Files.writeString(folder.resolve("change.yaml"), change.replace("TAINT", taint));
      Ran ran = Ran.withStdin(cluster, "simulate", "-", "--apply", file.toString(), "--until", until);

      assertThat(ran.out()).as(ran.err()).contains(pending ? " 1 pending" : " 0 pending");
      assertThat(ran.err().contains("would evict them each time")).as(ran.err()).isEqualTo(loops);
    }
  }

  @Test
  void aPlanNamesTheBudgetThatKeepsItFromClearingANode() {
    assertThat(Ran.berth("plan", Cases.folder("plan-hides-budget").toString()).out())
        .containsPattern("Budgets that allow too few evictions to clear a node: default/\\S+ \\(1 of 2\\)");
  }

  @Test
  void aResizeToAFractionOfAByteIsWarnedOf() {
    assertThat(Ran.berth("resize", "check", "../examples/manifests/queues", "--pod", "api", "--requests", "memory=512m").err())
        .contains("did you mean 512Mi?");
  }
}
