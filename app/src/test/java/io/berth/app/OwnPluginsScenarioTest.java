package io.berth.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.berth.app.config.PluginRegistry;
import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("custom")
final class OwnPluginsScenarioTest {
  private static final String CONFIGURED = "simulate cluster.yaml --config config.yaml";

  private Workspace files;

  @BeforeEach
  void createWorkspace(@TempDir Path folder) {
    files = Workspace.in(folder);
  }

  record Avoid(Args args) implements FilterPlugin {
    record Args(List<String> nodes) {
      Args {
        Objects.requireNonNull(nodes, "nodes");
      }
    }

    Avoid(Handle handle, Args args) {
      this(args);
    }

    @Override
    public String name() {
      return "Avoid";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return args.nodes().contains(node.name()) ? Status.unschedulable("node is avoided") : Status.SUCCESS;
    }
  }

  record FailsOnSmall(String name) implements FilterPlugin {
    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return node.name().equals("small") ? Status.error("no meter") : Status.SUCCESS;
    }
  }

  record PreferSmall(String name) implements ScorePlugin {
    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
      return node.name().equals("small") ? 10 : 0;
    }
  }

  record Ask(String name, Handle handle, Callable<Status> call) implements PreBindPlugin {
    @Override
    public PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName) {
      return PreFlightDecision.run();
    }

    @Override
    public CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation) {
      return handle.blocking(cancellation, call);
    }
  }

  private static Berth avoiding(String... nodes) {
    return Berth.command(withAvoid(nodes));
  }

  private static PluginRegistry withAvoid(String... nodes) {
    return PluginRegistry.builtIn().plugin("Avoid", handle -> new Avoid(new Avoid.Args(List.of(nodes))));
  }

  @Test
  void aPluginDecidesWithoutConfiguration() {
    assertThat(files.run(Berth.command(), "simulate cluster.yaml").clean()).containsPattern("web +large");
    assertThat(files.run(avoiding("large"), "simulate cluster.yaml").clean()).containsPattern("web +small");
  }

  @Test
  void itsReasonAppearsInReportExplanationTimelineAndPage() {
    String out = files.run(avoiding("small", "large"), "simulate cluster.yaml --explain web --timeline --html page.html").clean();
    assertThat(out).containsPattern("0s .*2 node is avoided").contains("node is avoided (Avoid)", "Avoid NO (node is avoided)");
    assertThat(files.folder().resolve("page.html")).content().contains("node is avoided");
  }

  @Test
  void anExplanationTellsAnErrorFromARejection() {
    Berth berth = Berth.command(PluginRegistry.builtIn().plugin("Broken", handle -> new FailsOnSmall("Broken")));

    assertThat(files.run(berth, "simulate cluster.yaml --explain web --html page.html").out())
        .contains("Broken ERROR (no meter)", "large: fits", "error on one node ends the attempt");
    assertThat(files.folder().resolve("page.html")).content().contains("error: no meter");
    assertThat(files.run(avoiding("small", "large"), "simulate cluster.yaml --explain web").clean()).doesNotContain("ends the attempt");
  }

  @Test
  void argumentsReachThePluginAndErrorsNameTheirPath() {
    Berth berth = Berth.command(PluginRegistry.builtIn().plugin("Avoid", Avoid.Args.class, Avoid::new));
    files.withProfile("pluginConfig: [{name: Avoid, args: {kind: AvoidArgs, nodes: [large]}}]");
    assertThat(files.run(berth, CONFIGURED).clean()).containsPattern("web +small");
    files.withProfile("pluginConfig: [{name: Avoid, args: {nodes: [large, 7]}}]");
    assertThat(files.run(berth, CONFIGURED).refused()).contains("profiles[0].pluginConfig of Avoid: nodes[1]: 7 should be text");
    assertThat(files.run(avoiding(), CONFIGURED).refused()).contains("nodes: unknown field; the plugin takes no arguments");
    assertThat(files.run(berth, "simulate cluster.yaml").refused()).contains("AvoidArgs: a required value is missing: nodes", "--config");
  }

  @Test
  void theWeightComesFromTheProgramOrTheFile() {
    PluginRegistry plugins = PluginRegistry.builtIn().plugin("Small", handle -> new PreferSmall("Small"));
    Berth berth = Berth.command(plugins);
    assertThat(files.run(berth, "simulate cluster.yaml").clean()).containsPattern("web +large");
    files.withProfile("plugins: {score: {enabled: [{name: Small, weight: 9}]}}");
    assertThat(files.run(berth, CONFIGURED).clean()).containsPattern("web +small");
    assertThat(files.run(Berth.command(plugins.withWeight("Small", 9)), "simulate cluster.yaml").clean()).containsPattern("web +small");
  }

  @Test
  void theFileMovesAPluginBeforeTheDefaults() {
    files.with("cordon.yaml", "apiVersion: v1\nkind: Node\nmetadata: {name: cordoned}\nspec: {unschedulable: true}");
    Berth berth = avoiding("small", "large", "cordoned");
    assertThat(files.withProfile("").run(berth, CONFIGURED + " cordon.yaml").out()).contains("2 node is avoided");
    files.withProfile("plugins: {filter: {enabled: [{name: Avoid}]}}");
    assertThat(files.run(berth, CONFIGURED + " cordon.yaml").out()).contains("3 node is avoided");
  }

  @Test
  void theFileDisablesAndEnablesPlugins() {
    files.withProfile("plugins: {multiPoint: {disabled: [{name: Avoid}]}}");
    assertThat(files.run(avoiding("large"), CONFIGURED).clean()).containsPattern("web +large");
    Berth optional = Berth.command(withAvoid("large").offByDefault("Avoid"));
    assertThat(files.run(optional, "simulate cluster.yaml").clean()).containsPattern("web +large");
    files.withProfile("plugins: {multiPoint: {enabled: [{name: Avoid}]}}");
    assertThat(files.run(optional, CONFIGURED).clean()).containsPattern("web +small");
    assertThat(files.run(Berth.command(), CONFIGURED).refused()).contains("\"Avoid\"", "PluginRegistry of Berth.command");
  }

  @Test
  void settingsWithoutEffectAreWarnings() {
    files.withProfile(
        "pluginConfig: [{name: Avoid}], plugins: {score: {disabled: [{name: TaintTolerations}]}, "
            + "placementScore: {enabled: [{name: NodeResourcesFit}]}}");
    Workspace.Result result = files.run(Berth.command(withAvoid().offByDefault("Avoid")), CONFIGURED);
    assertThat(result.status()).isZero();
    assertThat(result.err())
        .contains("profiles[0].plugins.score.disabled[0].name: unknown plugin \"TaintTolerations\"")
        .contains("Avoid is not enabled, so its args have no effect", "placementScore: has no effect");
  }

  @Test
  void repeatedEntriesAndUnnamedProfilesAreErrors() {
    String twice = "[{name: NodeName}, {name: NodeName}]";
    files.withProfile("pluginConfig: " + twice + ", plugins: {filter: {enabled: " + twice + "}}}, {schedulerName: other");
    assertThat(files.run(Berth.command(), CONFIGURED).refused())
        .contains("NodeName is configured twice", "NodeName is enabled twice", "profiles[0].schedulerName: is missing");
  }

  @Test
  void aPluginTakesThePlaceOfABuiltInOne() {
    Berth replaced =
        Berth.command(PluginRegistry.builtIn().with("NodeResourcesFit", args -> handle -> new PreferSmall("NodeResourcesFit")));

    assertThat(files.run(replaced, "simulate cluster.yaml").clean()).containsPattern("web +small");
  }

  @Test
  void aFailingFactoryIsNamed() {
    Berth berth = Berth.command(PluginRegistry.builtIn().plugin("Broken", handle -> {
      throw new IllegalStateException("no licence file");
    }));
    assertThat(files.run(berth, "simulate cluster.yaml").err()).contains("Broken", "no licence file");
  }

  @Test
  void aSimulationWaitsForAServiceAndRetriesAfterItsRefusal() throws IOException {
    var calls = new AtomicInteger();
    HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    service.createContext("/", exchange -> {
      exchange.sendResponseHeaders(calls.incrementAndGet() == 1 ? 403 : 200, -1);
      exchange.close();
    });
    service.start();
    try {
      var request = HttpRequest.newBuilder(URI.create("http://localhost:" + service.getAddress().getPort())).build();
      HttpClient client = HttpClient.newHttpClient();
      Callable<Status> call =
          () -> client.send(request, BodyHandlers.discarding()).statusCode() == 200 ? Status.SUCCESS : Status.unschedulable("denied");
      Berth berth = Berth.command(PluginRegistry.builtIn().plugin("Ask", handle -> new Ask("Ask", handle, call)));
      assertThat(files.run(berth, "simulate cluster.yaml --timeline").clean()).contains("denied", "1 placed");
      assertThat(calls).hasValue(2);
    } finally {
      service.stop(0);
    }
  }

  @Test
  void aSimulationEndsWithTheReasonIfTheServiceKeepsFailing() {
    Berth berth = Berth.command(PluginRegistry.builtIn().plugin("Ask", handle -> new Ask("Ask", handle, () -> {
      throw new IOException("connection refused");
    })));
    Workspace.Result result = files.run(berth, "simulate cluster.yaml");
    assertThat(result.status()).isZero();
    assertThat(result.out()).contains("Ask", "connection refused", "1 pending");
    assertThat(result.err()).startsWith("warning: the answer may be wrong: plugin Ask threw java.io.IOException: connection refused");
  }
}
