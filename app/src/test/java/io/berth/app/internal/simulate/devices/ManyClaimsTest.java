package io.berth.app.internal.simulate.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.Berth;
import io.berth.app.config.PluginRegistry;
import io.berth.app.internal.simulate.Ran;
import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The case many-claims-quadratic at a small size: replicas that claim one device each, on nodes with exactly enough devices. */
class ManyClaimsTest {
  private static final String WORKLOAD = """
      {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}
      ---
      {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: one},
        spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}}}
      ---
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: many}, spec: {replicas: 160, selector: {matchLabels: {app: many}},
        template: {metadata: {labels: {app: many}},
          spec: {resourceClaims: [{name: gpu, resourceClaimTemplateName: one}], containers: [{name: c, image: x}]}}}}
      """;
  private static final String NODE = """
      ---
      {apiVersion: v1, kind: Node, metadata: {name: NAME}, status: {allocatable: {cpu: 64, memory: 64Gi, pods: 110}}}
      ---
      {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: NAME},
        spec: {driver: gpu.example.com, nodeName: NAME, pool: {name: NAME, generation: 1, resourceSliceCount: 1},
          devices: [{name: a}, {name: b}, {name: c}, {name: d}, {name: e}, {name: f}, {name: g}, {name: h}]}}
      """;

  private record Counter(String name, AtomicInteger calls) implements FilterPlugin {
    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      calls.incrementAndGet();
      return Status.SUCCESS;
    }
  }

  @Tag("slow")
  @Test
  void everyPodIsPlacedWithAtMostOnePassOverTheNodes(@TempDir Path folder) throws IOException {
    String nodes = IntStream.range(0, 20).mapToObj(i -> NODE.replace("NAME", "n" + i)).collect(Collectors.joining());
    Path input = Files.writeString(folder.resolve("in.yaml"), WORKLOAD + nodes);
    var counter = new Counter("Counter", new AtomicInteger());
    var text = new StringWriter();
    var out = new PrintWriter(text);
    assertThat(
        Berth.command(PluginRegistry.builtIn().plugin(counter.name(), handle -> counter)).execute(out, out, "simulate", input.toString()))
        .isZero();
    assertThat(text.toString()).contains("160 placed, 0 pending");
    assertThat(counter.calls()).hasValueBetween(160, 160 * 20);
  }

  /** The second pod finds the first one's results in the cache. */
  @Test
  void aRejectionNamesThePodsOwnClaim(@TempDir Path folder) throws IOException {
    String all = WORKLOAD.replace("replicas: 160", "replicas: 2")
        .replace("deviceClassName: gpu", "deviceClassName: gpu, allocationMode: All");
    Path input = Files.writeString(folder.resolve("in.yaml"), all + NODE.replace("NAME", "n1").replace("SliceCount: 1", "SliceCount: 2"));

    Ran ran = Ran.berth("simulate", input.toString());

    Matcher claims = Pattern.compile("claim (\\S+), request gpu: asks for all").matcher(ran.out());
    assertThat(claims.results().map(claim -> claim.group(1)).distinct()).as(ran.out()).hasSize(2);
  }

  @Test
  void aPreferredDeviceIsScoredOnNodesWhoseFilterResultIsCached(@TempDir Path folder) throws IOException {
    String preferring = WORKLOAD.replace("replicas: 160", "replicas: 8").replace("exactly: {deviceClassName: gpu}", """
        firstAvailable: [{name: fast, deviceClassName: gpu, selectors: [{cel: {expression: "device.driver == 'fast.example.com'"}}]},
            {name: any, deviceClassName: gpu}]""");
    String fast = NODE.replace("gpu.example.com", "fast.example.com");
    String nodes = NODE.replace("NAME", "slow") + fast.replace("NAME", "fast1") + fast.replace("NAME", "fast2");
    Path input = Files.writeString(folder.resolve("in.yaml"), preferring + nodes);

    String uncached = Ran.berth("simulate", input.toString(), "--feature-gates", "DRAPreemption=true").out();
    assertThat(Ran.berth("simulate", input.toString()).out()).isEqualTo(uncached)
        .containsSubsequence("  fast1\n", "  fast2\n", "  fast1\n", "  slow\n");
  }
}
