package io.berth.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.berth.app.config.PluginRegistry;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.Status;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.selector.Selector;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("custom")
final class PluginKindsScenarioTest {
  private static final ResourceKind<ConfigMap> CONFIG_MAPS = ResourceKind.of(ConfigMap.class);
  private static final String SETTINGS =
      """
      apiVersion: v1
      kind: ConfigMapList
      items:
      - {metadata: {name: freeze, namespace: ops}, data: {frozen: "true"}}
      - {metadata: {name: other, namespace: private}, data: {frozen: "true"}}
      """;
  private static final String FREEZE =
      "spec: {hours: 2, teams: {a: b}}\napiVersion: example.com/v1\nkind: Freeze\nmetadata: {name: winter}\n";

  private Workspace files;

  @BeforeEach
  void createWorkspace(@TempDir Path folder) {
    files = Workspace.in(folder);
  }

  @Group("example.com")
  @Version("v1")
  public static final class Freeze extends CustomResource<FreezeSpec, Void> {}

  public static final class FreezeSpec {
    public int hours;
    public HashMap<String, String> teams;
  }

  /** Rejects all pods while an object of its scope matches. */
  record Gate<T extends HasMetadata>(String name, ResourceKind<T> kind, Lister<T> objects, Predicate<T> closes)
      implements
        FilterPlugin,
        EnqueueExtensions {
    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(kind.on(ActionType.UPDATE, ActionType.DELETE));
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return objects.list().stream().anyMatch(closes) ? Status.unschedulable("frozen") : Status.SUCCESS;
    }
  }

  private static <T extends HasMetadata> PluginFactory gate(String name, WatchScope<T> scope, Predicate<T> closes) {
    return handle -> new Gate<>(name, scope.kind(), handle.lister(scope), closes);
  }

  private static <T extends HasMetadata> PluginRegistry gated(WatchScope<T> scope, Predicate<T> closes) {
    return PluginRegistry.builtIn().plugin("Gate", gate("Gate", scope, closes));
  }

  private static PluginRegistry byConfigMap() {
    return gated(CONFIG_MAPS.inNamespace("ops"), map -> "true".equals(map.getData().get("frozen")));
  }

  private static PluginRegistry byFreeze() {
    return gated(ResourceKind.of(Freeze.class).all(), freeze -> freeze.getSpec().hours > 0);
  }

  private static WatchScope<GenericKubernetesResource> generic(String plural, String kind) {
    return new ResourceKind<>("example.com", "v1", plural, kind, false, GenericKubernetesResource.class).all();
  }

  static Stream<Arguments> changes() {
    String deployment =
        """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: d}
        spec:
          replicas: 1
          selector: {matchLabels: {a: b}}
          template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}
        """;
    String thawed = "{apiVersion: example.com/v1, kind: Freeze, metadata: {name: winter}, spec: {hours: 0}}";
    return Stream.of(
        arguments(byConfigMap(), SETTINGS, "patch: configmap/ops/freeze, with: {data: {frozen: null}}"),
        arguments(byConfigMap(), SETTINGS, "delete: configmaps/ops/*"),
        arguments(byFreeze(), FREEZE, "patch: freezes.example.com/winter, with: {spec: {hours: 0}}"),
        arguments(byFreeze(), FREEZE, "apply: " + thawed),
        arguments(byFreeze(), FREEZE, "delete: freeze/winter"),
        arguments(gated(generic("freezes", "Freeze"), any -> any.get("spec") != null), FREEZE, "patch: freeze/*, with: {spec: null}"),
        arguments(
            gated(generic("nodes", "Node"), any -> true),
            "apiVersion: example.com/v1\nkind: Node\nmetadata: {name: small}",
            "delete: node.example.com/small"),
        arguments(
            gated(ResourceKind.of(Deployment.class).all(), each -> each.getSpec().getReplicas() > 0),
            deployment,
            "scale: deployment/d, replicas: 0"));
  }

  @Tag("slow")
  @ParameterizedTest(name = "{2}")
  @MethodSource("changes")
  void objectsComeFromManifestsScriptsAndRecordings(PluginRegistry plugins, String manifests, String step) {
    files.with("more.yaml", manifests).with("script.yaml", "- {at: 30s, " + step + "}");
    for (String line : List.of("record cluster.yaml more.yaml --script script.yaml --keep .data --out run.berth",
        "simulate --replay run.berth")) {
      assertThat(files.run(Berth.command(plugins), line + " --timeline").clean())
          .containsPattern(" 0s +default/web .*2 frozen")
          .containsPattern("30s +default/web .*large");
    }
  }

  @Test
  void aScriptCreatesObjectsFromAFile() {
    files.with("more.yaml", FREEZE).with("script.yaml", """
        - {at: 1s, create: more.yaml}
        - {at: 2s, create: {apiVersion: v1, kind: Pod, metadata: {name: late}, spec: {containers: [{name: c, image: i}]}}}
        """);
    assertThat(files.run(Berth.command(byFreeze()), "simulate cluster.yaml --script script.yaml").clean()).contains("2 frozen",
        "1 placed, 1 pending");
  }

  @Test
  void kindsOfDisabledPluginsAreLeftOutWithAMessage() {
    files.with("more.yaml", SETTINGS).with("script.yaml", "- {at: 1s, delete: configmap/ops/freeze}");
    PluginRegistry plugins = byConfigMap().offByDefault("Gate");
    assertThat(files.run(Berth.command(plugins), "simulate cluster.yaml more.yaml").err())
        .contains("v1 ConfigMap is not used by the simulation");
    assertThat(files.run(Berth.command(plugins), "simulate cluster.yaml --script script.yaml").refused())
        .contains("no enabled plugin reads the kind");
  }

  @Test
  void mistakesInCustomResourcesNameFileObjectAndField() {
    String line = "simulate cluster.yaml more.yaml";
    assertThat(files.with("more.yaml", FREEZE.replace("2", "two")).run(Berth.command(byFreeze()), line).refused())
        .contains("more.yaml:1", "Freeze winter: spec.hours: \"two\" should be a whole number");
    assertThat(files.with("more.yaml", FREEZE.replace("2", ".inf")).run(Berth.command(byFreeze()), line).refused())
        .contains("not a finite number");
    assertThat(files.with("more.yaml", FREEZE.replace("hours", "huors")).run(Berth.command(byFreeze()), line).err())
        .startsWith("warning: ")
        .contains("spec.huors: unknown field");
    assertThat(files.with("more.yaml", FREEZE.replace("v1", "v2")).run(Berth.command(byFreeze()), line).err())
        .contains("only example.com/v1 Freeze");
  }

  @Test
  void twoClassesForOneKindAreRefused() {
    PluginRegistry plugins = byFreeze().plugin("Other", gate("Other", generic("freezes", "Freeze"), any -> true));
    assertThat(files.run(Berth.command(plugins), "simulate cluster.yaml").refused()).contains("freezes.example.com/v1 is read both as");
  }

  @Test
  void aRecordingHasOnlyTheWatchedObjectsAndNamedAnnotations() throws IOException {
    files.with("more.yaml", SETTINGS).run(Berth.command(byConfigMap()),
        "record cluster.yaml more.yaml --annotation example.com/team --out run.berth");
    assertThat(recorded()).contains("\"berthRecording\":1", "freeze", "example.com/team", "pod-group-name")
        .doesNotContain("private", "hush");
    Workspace.Result plain = files.run(Berth.command(), "simulate --replay run.berth");
    assertThat(plain.out()).contains("1 placed here only");
    assertThat(plain.err()).contains("the recording has v1 ConfigMap objects, but no enabled plugin reads them");
  }

  @Test
  void aRecordedKindWithoutObjectsGivesNoWarning() {
    files.run(Berth.command(byFreeze()), "record cluster.yaml --keep teams --out run.berth").clean();
    assertThat(files.run(Berth.command(byFreeze()), "simulate --replay run.berth").clean()).contains("1 on the same node");
  }

  @Test
  void anObjectIsRecordedWhileAnyScopeContainsIt() throws IOException {
    PluginRegistry plugins =
        byConfigMap().plugin("Other", gate("Other", CONFIG_MAPS.matching(Selector.ofLabels(Map.of("a", "b"))), any -> false));
    files.with("more.yaml", SETTINGS).with("script.yaml", """
        - {at: 1s, patch: configmap/ops/freeze, with: {metadata: {labels: {a: b}}}}
        - {at: 2s, patch: configmap/ops/freeze, with: {metadata: {labels: {a: c}}}}
        - {at: 3s, delete: configmap/ops/freeze}
        """);
    files.run(Berth.command(plugins), "record cluster.yaml more.yaml --script script.yaml --keep .data --out run.berth").clean();
    assertThat(Pattern.compile("(\\w+)\":\"configmaps").matcher(recorded()).results().map(found -> found.group(1)))
        .containsExactly("initial", "update", "update", "delete");
  }

  @Test
  void anonymisedRecordingsLeavePluginInputsOut() throws IOException {
    String line = "record cluster.yaml more.yaml --anonymise --out run.berth";
    assertThat(files.with("more.yaml", FREEZE).run(Berth.command(byFreeze()), line).err())
        .contains("left out because they cannot be anonymised");
    assertThat(recorded()).doesNotContain("example.com", "winter", "hours", "shop");
    assertThat(files.run(Berth.command(byFreeze()), "simulate --replay run.berth").err()).contains("Freeze",
        "--anonymise leaves this kind out");
    assertThat(files.run(Berth.command(byFreeze()), line + " --annotation a").refused())
        .contains("--annotation can't be combined with --anonymise");
  }

  @Test
  void aRecordedCustomKindHasNoEnvironmentOrArguments() throws IOException {
    files.with("more.yaml", """
        apiVersion: example.com/v1
        kind: Freeze
        metadata: {name: winter, annotations: {kapp.k14s.io/original: hush1}, labels: {env: staging}}
        spec:
          hours: 2
          arguments: [--token, hush2]
          driver: {env: [{name: TOKEN, value: hush3}], cores: 7}
          sparkConf: {spark.password: hush4, spark.executor.memory: 9g}
          template: {spec: {containers: [{name: main, args: [hush5], workingDir: /hush6}]}}
        """);
    files.run(Berth.command(gated(generic("freezes", "Freeze"), any -> true)),
        "record cluster.yaml more.yaml --keep spark.executor.memory --out run.berth");
    assertThat(recorded()).contains("staging", "\"cores\":7", "9g", "main").doesNotContain("hush");
  }

  @Test
  void aProgramWithOwnPluginsIsWarnedOnceThatTheirTextIsOmitted() throws IOException {
    files.with("more.yaml", SETTINGS);
    assertThat(files.run(Berth.command(byConfigMap()), "record cluster.yaml more.yaml --out run.berth").err())
        .containsOnlyOnce("warning").contains("pass --keep FIELD");
    assertThat(recorded()).contains("\"frozen\":\"<omitted>\"");
    files.run(Berth.command(), "record cluster.yaml --out run.berth").clean();
  }

  @Test
  void aPluginThatReplacesABuiltInOneCountsAsOwn() {
    PluginRegistry plugins = PluginRegistry.builtIn().with("NodePorts", _ -> gate("NodePorts", CONFIG_MAPS.all(), _ -> false));
    assertThat(files.run(Berth.command(plugins), "record cluster.yaml --out run.berth").err()).contains("pass --keep FIELD");
  }

  @Test
  void aRecordingKeepsANamedAnnotationUnlessItIsAnonymised() throws IOException {
    String line = "record cluster.yaml --keep example.com/team --out run.berth";
    files.run(Berth.command(), line).clean();
    assertThat(recorded()).contains("\"example.com/team\":\"red\"").doesNotContain("hush");
    assertThat(files.run(Berth.command(), line + " --anonymise").refused()).contains("--keep can't be combined");
  }

  @Test
  void secretsAreSimulatedButNeverRecorded() throws IOException {
    files.with("more.yaml", "apiVersion: v1\nkind: Secret\nmetadata: {name: token}\ndata: {key: aHVzaA==}");
    PluginRegistry plugins = gated(ResourceKind.of(Secret.class).named("token"), any -> true);
    Workspace.Result result = files.run(Berth.command(plugins), "record cluster.yaml more.yaml --out run.berth");
    assertThat(result.out()).contains("2 frozen");
    assertThat(result.err()).contains("secrets.v1, which are left out");
    assertThat(recorded()).doesNotContain("aHVzaA");
  }

  private String recorded() throws IOException {
    try (var in = new GZIPInputStream(Files.newInputStream(files.folder().resolve("run.berth")))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
