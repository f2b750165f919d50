package io.berth.app.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.Berth;
import io.berth.app.config.PluginRegistry;
import io.berth.framework.CycleState;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Profile;
import io.berth.framework.Status;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.simulator.SampleObjects;
import io.berth.testkit.Fixtures;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program with a plugin of its own, against a mock API server. */
@Tag("custom")
final class OwnProgramTest {
  @TempDir private Path folder;

  record Pinned(String name, Lister<ConfigMap> settings) implements FilterPlugin {
    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return settings.get("ops", "pin").getData().containsKey(node.name()) ? Status.SUCCESS : Status.unschedulable("not pinned");
    }
  }

  static final class OwnScheduler {
    static Berth command() {
      WatchScope<ConfigMap> scope = ResourceKind.of(ConfigMap.class).inNamespace("ops");
      return Berth.command(PluginRegistry.builtIn().plugin("Pinned", handle -> new Pinned("Pinned", handle.lister(scope))));
    }

    public static void main(String[] args) {
      command().main(args);
    }
  }

  static final class Typos {
    public static void main(String[] args) {
      Profile.builder("s")
          .disableAt(ExtensionPoint.SCORE, "A")
          .enable("A", handle -> () -> "first")
          .replace("A", handle -> () -> "second")
          .enable("A", handle -> () -> "third")
          .disable("B")
          .disableAt(ExtensionPoint.SCORE, "C")
          .build()
          .toBuilder()
          .build();
    }
  }

  private static Process launch(Class<?> main, String... args) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var line = Stream.of(java, "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), main.getName());
    Process process = new ProcessBuilder(Stream.concat(line, Stream.of(args)).toList()).redirectErrorStream(true).start();
    CompletableFuture.delayedExecutor(3, TimeUnit.MINUTES).execute(process::destroyForcibly); // unblocks a reader if the process hangs
    return process;
  }

  private static MockApiServer cluster() {
    var server = new MockApiServer();
    server.serve("/api/v1/nodes", SampleObjects.node("small", "2", "2Gi"), SampleObjects.node("large", "16", "16Gi"));
    server.serve("/api/v1/pods", Fixtures.pod("web").req("cpu", "1").obj());
    server.serve(
        "/api/v1/namespaces/ops/configmaps",
        new ConfigMapBuilder().withNewMetadata().withNamespace("ops").withName("pin").endMetadata().addToData("small", "y").build());
    return server;
  }

  @Tag("slow")
  @Test
  void runBindsAsThePluginDecidesAndServesItsMetrics() throws Exception {
    try (MockApiServer server = cluster()) {
      Process process =
          launch(OwnScheduler.class, "run", "--kubeconfig", server.kubeconfig(folder).toString(), "--port", "0", "--leader-elect=false");
      try {
        String serving = process.inputReader().lines().filter(line -> line.startsWith("berth: serving")).findFirst().orElseThrow();
        assertThat(server.nextWrite("/web/binding").getUtf8Body()).contains("\"small\"");
        URI metrics = URI.create("http://127.0.0.1:" + serving.replaceFirst(".*:(\\d+).*", "$1") + "/metrics");
        assertThat(HttpClient.newHttpClient().send(HttpRequest.newBuilder(metrics).build(), BodyHandlers.ofString()).body())
            .contains("plugin=\"Pinned\"");
      } finally {
        process.destroyForcibly();
      }
    }
  }

  @Tag("slow")
  @Test
  void aLiveRecordingReplaysWithThePluginsConfigMap() throws IOException {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    String file = folder.resolve("live.berth").toString();
    try (MockApiServer server = cluster()) {
      String kubeconfig = server.kubeconfig(folder).toString();
      String[] record = {"record", "--kubeconfig", kubeconfig, "--for", "0", "--keep", "data", "--out", file};
      assertThat(OwnScheduler.command().execute(out, out, record)).isZero();
    }
    assertThat(OwnScheduler.command().execute(out, out, "simulate", "--replay", file)).isZero();
    assertThat(text.toString()).containsPattern("web +- +small").doesNotContain("warning");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"-oyaml, true", "--keep=data, false", "--full, false"})
  void aDumpWarnsOnceIfItOmitsTheDataOfThePluginsConfigMap(String option, boolean isOmitted) throws IOException {
    var out = new StringWriter();
    var err = new StringWriter();
    try (MockApiServer server = cluster()) {
      String[] dump = {"dump", "--kubeconfig", server.kubeconfig(folder).toString(), option};
      assertThat(OwnScheduler.command().execute(new PrintWriter(out), new PrintWriter(err), dump)).isZero();
    }
    assertThat(out.toString()).contains("kind: ConfigMap");
    assertThat(out.toString().contains("<omitted")).isEqualTo(isOmitted);
    assertThat(err.toString().lines()).hasSize(isOmitted ? 1 : 0).allMatch(line -> line.contains("pass --keep FIELD"));
  }

  @Test
  void takenAndUnknownNamesInAProfileAreLoggedOnce() throws IOException {
    try (BufferedReader log = launch(Typos.class).inputReader()) {
      assertThat(log.lines().filter(line -> line.contains("WARN")))
          .satisfiesExactly(
              line -> assertThat(line).contains("Profile s: a plugin named A is already enabled", "call replace"),
              line -> assertThat(line).contains("disable has no effect, because no plugin named B", "enabled: [A]"),
              line -> assertThat(line).contains("disableAt has no effect, because no plugin named C"));
    }
  }
}
