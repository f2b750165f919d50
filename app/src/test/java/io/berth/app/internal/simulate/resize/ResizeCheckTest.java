package io.berth.app.internal.simulate.resize;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code berth resize check} on {@code examples/manifests/queues}. */
@Tag("queues")
class ResizeCheckTest {
  private static final String POD =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: duo, namespace: ml, annotations: {pod-group-name: train}}
      spec:
        nodeName: elsewhere
        containers: [{name: a, image: x, resources: {limits: {cpu: %s}}}, {name: b, image: x, resources: {limits: {cpu: %s}}}]
      """;

  @TempDir private Path folder;

  private static Ran check(String... more) {
    return Ran.berth(Stream.concat(Stream.of("resize", "check", "../examples/manifests/queues"), Stream.of(more)).toArray(String[]::new));
  }

  private String file(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text).toString();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock = """
          -o yaml                                       | 0 | parent: company
          --pod ml/train --requests cpu=4               | 0 | resize allowed for pod ml/train: it grows by CPU 1
          --pod train --requests cpu=4001m -o json      | 4 | "reason": "OverLimit"
          --pod api --requests memory=9Gi               | 4 | quota refuses the resize
          --pod sweep --requests cpu=9                  | 0 | not scheduled yet
          --pod api --requests cpu=7                    | 4 | more than the 6 that node ml-1 can allocate
          --pod api --limits cpu=1                      | 4 | the cpu request 2 is above the limit 1
          --pod api --limits cpu=2,memory=2Gi           | 4 | from Burstable to Guaranteed
          --pod nobody --requests cpu=1                 | 2 | there is no pod nobody
          --pod api                                     | 2 | give either --pod with --requests
          --pod api -c x --requests cpu=1               | 2 | has no container x, only main
          --pod api --requests cpu=lots                 | 2 | lots
          """)
  void answersWithMessageAndExitStatus(String options, int status, String message) {
    Ran ran = check(options.split(" ", -1));
    assertThat(ran.out() + ran.err()).contains(message);
    assertThat(ran.status()).isEqualTo(status);
  }

  @Test
  void proposedPodMayResizeSeveralContainersOnANodeThatIsNotGiven() throws IOException {
    Ran ran = check(file("old.yaml", POD.formatted("250m", "250m")), "--proposed", file("new.yaml", POD.formatted("500m", "750m")));
    assertThat(ran.out()).contains("Allocated 3500m + delta 750m = 4250m exceeds limit 4000m");
  }

  @Test
  void theCpusOfAClaimCountWithTheirFeatureGate() throws IOException {
    String pod = file("claim.yaml", POD.formatted("100m", "100m") + """
        status: {phase: Running, extraNodeAllocatableResources: [{containerName: "", requests: {cpu: 500m}}]}
        """);
    String gate = "--feature-gates=DRANodeAllocatableResources=true";

    assertThat(check(pod, "--pod=duo", "-c", "a", "--requests=cpu=400m", "--limits=cpu=400m", gate).status()).isZero();
    assertThat(check(pod, "--pod=duo", "-c", "a", "--requests=cpu=500m", "--limits=cpu=500m", gate).out())
        .contains("Allocated 3700m + delta 400m = 4100m exceeds limit 4000m");
  }

  private String podLevel(String name, String resources) throws IOException {
    return file(name, POD.formatted("250m", "250m") + "  resources: " + resources);
  }

  @Test
  void podLevelResourcesAreValidatedAndCharged() throws IOException {
    String old = podLevel("old.yaml", "{requests: {cpu: 1}, limits: {cpu: 2}}");
    assertThat(check(old, "--pod=duo", "-c", "a", "--requests=cpu=3", "--limits=cpu=3").out())
        .contains("request 1 must cover the containers' total of 3250m", "limit 2 must cover that of container a");
    assertThat(check(old, "--pod=duo", "-c", "a", "--requests=cpu=750m", "--limits=cpu=2").out()).contains("it does not grow");
    assertThat(check(old, "--proposed", podLevel("new.yaml", "{}")).out()).contains("spec.resources: the cpu request cannot be removed");
    assertThat(check(old, "--proposed", podLevel("new.yaml", "{requests: {cpu: 2}, limits: {cpu: 2}}")).out())
        .contains("Allocated 4000m + delta 1000m");
  }

  @Test
  void podLevelLimitAndRuntimeOverheadOfAManifestAreCounted() throws IOException {
    String input =
        """
        {apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: vm}, handler: vm, overhead: {podFixed: {cpu: 100m}}}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: whole, namespace: ml, annotations: {pod-group-name: train}}
        spec: {nodeName: ml-1, runtimeClassName: vm, resources: {limits: {cpu: 500m}}, containers: [{name: a, image: x}]}
        """;
    assertThat(check(file("whole.yaml", input), "--pod=train", "--requests=cpu=4").out()).contains("Allocated 3600m + delta 1000m");
  }

  @Test
  void typosAndEveryBreakOfTheTreeAreReported() throws IOException {
    String input =
        """
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a}, spec: {parentqueue: company, resources: {cpu: {limits: 1}}}}
        ---
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: b}, spec: {parentQueue: nobody}}
        ---
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: c}, spec: {parentQueue: c}}
        ---
        {apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: g}, spec: {preemptable: false, markUnschedulable: true}}
        ---
        """;
    Ran ran = check(file("typos.yaml", input + POD.formatted(1, 1).replace("train", "trian")));
    assertThat(ran.status()).isZero();
    assertThat(ran.err())
        .contains("spec.parentqueue: unknown field", "spec.resources.cpu.limits: unknown field", "spec.preemptable: unknown field")
        .contains("queue b is an orphan", "cycle (c -> c)", "its PodGroup trian is missing")
        .doesNotContain("markUnschedulable");
  }

  @Test
  void boundWithASuffixIsRefusedWithTheUnits() throws IOException {
    String queue = "{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a}, spec: {resources: {memory: {limit: 16Gi}}}}";
    assertThat(check(file("queue.yaml", queue)).err()).contains("should be a number", "memory in MB");
  }

  @Test
  void admissionConfigIsApplied() throws IOException {
    String config = file("admission.yaml", "spec: {admission: {inPlacePodResize: {blockUpsizeOnBoundedQueues: true}}}");
    assertThat(check("--pod=train", "--requests=cpu=4", "--admission-config", config).out()).contains("blockUpsizeOnBoundedQueues is on");
  }

  @Test
  void pageDrawsEveryQueueAndKeepsTextAsText() throws IOException {
    String odd =
        """
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: lost}, spec: {parentQueue: "</script><img>"}}
        ---
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: loop}, spec: {parentQueue: loop}, status: {allocated: {cpu: 1}}}
        """;
    Path page = folder.resolve("queues.html");
    Ran ran = check(file("odd.yaml", odd), "--pod=train", "--requests=cpu=5", "--html=" + page);

    assertThat(page).content()
        .contains("[\"CPU\",\"3 + 2 (quota 2, limit 4)\",1,600,400,400,800,-1,[3000,2000.0]]", "[\"loop\",\"\",", "[\"lost\",\"\",",
            "resize refused")
        .doesNotContain("<img>");
    assertThat(ran.err()).contains("the status of queue loop reports more than its pods in the input use");
  }

  @Test
  void pageNeverOverwritesAnInput() throws IOException {
    String input = file("old.yaml", POD.formatted(1, 1));
    assertThat(check(input, "--html", input).status()).isEqualTo(2);
    assertThat(Path.of(input)).hasContent(POD.formatted(1, 1));
  }

  @ParameterizedTest
  @CsvSource({"'', + nominated pods 500m + delta 1000m", "'resizesCountNominatedPods: false', resize allowed"})
  void theConfigurationDecidesWhetherNominatedPodsCount(String args, String message) throws IOException {
    String config =
        Files.readString(Path.of("../examples/config/queues.yaml")) + "    pluginConfig: [{name: QueueCapacity, args: {" + args + "}}]\n";
    String nominee = POD.formatted("250m", "250m").replace("  nodeName: elsewhere\n", "") + "status: {nominatedNodeName: ml-1}";

    Ran ran = check(file("nominee.yaml", nominee), "--config=" + file("config.yaml", config), "--pod=train", "--requests=cpu=4");

    assertThat(ran.out() + ran.err()).contains(message);
  }
}
