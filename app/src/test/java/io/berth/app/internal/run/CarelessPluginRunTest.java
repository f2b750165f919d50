package io.berth.app.internal.run;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.Berth;
import io.berth.app.config.PluginRegistry;
import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code berth run} as a process of its own, with a plugin that makes each mistake: the log and the endpoint say so. */
@Tag("custom")
final class CarelessPluginRunTest {
  private final List<String> log = new ArrayList<>();

  @TempDir private Path folder;

  record Careless(Handle handle) implements PreEnqueuePlugin, PreBindPlugin {
    public static void main(String[] args) {
      Berth.command(PluginRegistry.builtIn().plugin("Careless", Careless::new)).main(args);
    }

    @Override
    public String name() {
      return "Careless";
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      handle.lister(ResourceKind.PODS);
      handle.workExecutor().execute(handle::snapshot);
      return pod.name().equals("held") ? Status.unschedulable("team\nweb is full") : Status.SUCCESS;
    }

    /** Blocks until the test closes standard input. */
    @Override
    public PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName) {
      try {
        return new PreFlightDecision.Run(System.in.read() < 0);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation) {
      var answer = new CompletableFuture<Status>();
      cancellation.onCancel(() -> answer.complete(Status.error("cancelled")));
      return answer;
    }
  }

  @Tag("slow")
  @Test
  void logAndEndpointNameThePluginAndTheCause() throws Exception {
    try (MockApiServer server = new MockApiServer()) {
      server.serve("/api/v1/nodes", node("n1").capacity("cpu", "2", "pods", "10").obj());
      server.serve("/api/v1/pods", pod("held").obj(), pod("slow").obj());
      Process process = start("run", "--kubeconfig", server.kubeconfig(folder).toString(), "--port", "0", "--prebind-timeout", "1s",
          "--leader-elect=false");
      try (BufferedReader output = process.inputReader(UTF_8)) {
        await(output, "plugin Careless is blocking the scheduler's thread");
        process.getOutputStream().close();
        await(output, "running PreBind plugin \"Careless\": timed out after 1s");
        await(output, "pod default/held is held in PreEnqueue by Careless: team web is full (since ");
        await(output, "plugin Careless called Handle.snapshot from thread \"berth-work-");
        assertThat(log).filteredOn(line -> line.contains("plugin Careless asked for a lister of pods.v1 after the start")).hasSize(1);
        assertThat(log).filteredOn(line -> line.contains("safe on the scheduler's thread only")).hasSize(1);

        String url = await(output, "serving pods").replaceFirst(".*; (http.*)/metrics", "$1/waiting");
        assertThat(get(url)).contains("\"name\":\"held\"", "\"name\":\"slow\"");
        assertThat(get(url + "/default/held"))
            .contains("\"stage\":\"PreEnqueue\",\"since\":\"2", "\"holds\":{\"Careless\":\"team\\nweb is full\"}")
            .doesNotContain("slow");
        assertThat(get(url + "/other")).isEqualTo("{\"pods\":[]}");
      } finally {
        process.destroyForcibly().waitFor();
      }
    }
  }

  private static Process start(String... args) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var jvm = Stream.of(java, "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), Careless.class.getName());
    Process process = new ProcessBuilder(Stream.concat(jvm, Stream.of(args)).toList()).redirectErrorStream(true).start();
    CompletableFuture.delayedExecutor(3, TimeUnit.MINUTES).execute(process::destroyForcibly); // a missing line fails instead of hanging
    return process;
  }

  private String await(BufferedReader output, String text) throws IOException {
    return Stream.concat(List.copyOf(log).stream(), output.lines().peek(log::add))
        .filter(line -> line.contains(text))
        .findFirst()
        .orElseThrow(() -> new IOException("the log lacks \"" + text + "\":\n" + String.join("\n", log)));
  }

  private static String get(String url) throws IOException {
    try (var body = URI.create(url).toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }
}
