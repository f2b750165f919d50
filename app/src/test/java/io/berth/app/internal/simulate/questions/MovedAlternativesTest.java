package io.berth.app.internal.simulate.questions;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Questions about a dump with two nodes of four GPUs. Each runs a pod whose claim takes three GPUs, or else one. */
@NullMarked
@Tag("queues")
@Tag("devices")
class MovedAlternativesTest {
  private static final String LOSS = "gets gpu/x1 (1 device) instead of gpu/x3 (3 devices) for claim gpus";
  private static final String QUEUE = """
      {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a},
       spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: 6, limit: 6}}}}""";

  private static Sample eachPodWith(int gpus) {
    Sample dump = new Sample().add(QUEUE).add(template("small", 3, 1))
        .add("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}");
    for (String node : List.of("n1", "n2")) {
      List<String> devices = IntStream.range(0, gpus)
          .mapToObj(i -> "{request: gpu/x%d, driver: gpu.example.com, pool: %s, device: g%d}".formatted(gpus, node, i)).toList();
      dump.node(node, "zone").add("""
          {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: %1$s}, spec: {driver: gpu.example.com, nodeName: %1$s,
           pool: {name: %1$s, generation: 1, resourceSliceCount: 1}, devices: [{name: g0}, {name: g1}, {name: g2}, {name: g3}]}}
          ---
          {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: %1$s, uid: set-%1$s}, spec: {selector: {matchLabels: {app: %1$s}},
           template: {metadata: {labels: {app: %1$s, kai.scheduler/queue: a}}, spec: {%2$s}}}}
          ---
          {apiVersion: v1, kind: Pod, metadata: {name: on-%1$s, uid: pod-%1$s, labels: {app: %1$s, kai.scheduler/queue: a},
            ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: %1$s, uid: set-%1$s, controller: true}]},
           spec: {nodeName: %1$s, %2$s},
           status: {phase: Running, startTime: '2025-12-01T00:00:00Z', resourceClaimStatuses: [{name: gpus, resourceClaimName: %1$s}]}}
          ---
          {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: %1$s,
            ownerReferences: [{apiVersion: v1, kind: Pod, name: on-%1$s, uid: pod-%1$s, controller: true}]}, spec: %3$s,
           status: {reservedFor: [{resource: pods, name: on-%1$s, uid: pod-%1$s}], allocation: {devices: {results: %4$s},
            nodeSelector: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [%1$s]}]}]}}}}"""
          .formatted(node, podSpec("small"), claimSpec(3, 1), devices));
    }
    return dump;
  }

  private static String template(String name, int... counts) {
    return "{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: %s}, spec: {spec: %s}}"
        .formatted(name, claimSpec(counts));
  }

  private static String claimSpec(int... counts) {
    return "{devices: {requests: [{name: gpu, firstAvailable: %s}]}}"
        .formatted(IntStream.of(counts).mapToObj("{name: x%1$d, deviceClassName: gpu, count: %1$d}"::formatted).toList());
  }

  private static String podSpec(String template) {
    return "schedulerName: berth, containers: [{name: c, image: app}], resourceClaims: [{name: gpus, resourceClaimTemplateName: %s}]"
        .formatted(template);
  }

  private static Ran ask(Sample dump, String command, String... options) {
    Stream<String> queues = Stream.of("--config=../examples/config/gpu-cluster.yaml", "--feature-gates=DRAPreemption=true");
    Ran ran = dump.run(command, Stream.concat(queues, Stream.of(options)).toArray(String[]::new));
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran;
  }

  @Test
  void aPlanPlacesAPodWhoseLimitCoversOnlyItsSmallerAlternative() {
    Sample dump = eachPodWith(1).add(template("large", 8, 4))
        .add("{apiVersion: v1, kind: Pod, metadata: {name: big, labels: {kai.scheduler/queue: a}}, spec: {" + podSpec("large") + "}}");

    assertThat(ask(dump, "plan").out()).contains("1 of 1 pending pod can be placed with 1 move.");
  }

  @Test
  void aDrainWarnsOfALaterAlternativeButNotOfAnEarlierOne() {
    assertThat(ask(eachPodWith(3), "simulate", "--drain=n1", "--fail-on=no").err())
        .contains("Pod default/on-n1: its replacement on n2 " + LOSS);
    assertThat(ask(eachPodWith(1), "simulate", "--drain=n1", "--fail-on=no").err()).doesNotContain("instead of");
  }

  @Test
  void aPlanListsALaterAlternativeAmongItsCosts() {
    assertThat(ask(eachPodWith(3), "plan", "--fewest-nodes").out()).contains("1 of 2 nodes can be removed", LOSS);
  }

  @Test
  void aScriptThatAppliesAQueueWithoutItsPluginNamesThePlugin(@TempDir Path folder) throws IOException {
    Path script = Files.writeString(folder.resolve("script.yaml"), "- {at: 1m, apply: " + QUEUE + "}");

    Ran ran = new Sample().node("n1", "zone").run("simulate", "--script=" + script);

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains("apply: has no object of a kind that an enabled plugin reads", "QueueCapacity for a Queue")
        .doesNotContain("has no manifest");
  }
}
