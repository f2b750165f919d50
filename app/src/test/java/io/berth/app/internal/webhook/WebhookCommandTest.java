package io.berth.app.internal.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.config.PluginRegistry;
import io.berth.app.internal.BerthCommand;
import io.berth.app.internal.Console;
import io.berth.app.internal.ExitCodes;
import io.berth.app.internal.webhook.WebhookSettings.StateName;
import io.berth.framework.resource.Resources;
import io.berth.resize.queues.NodePools;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueResource;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhook;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookConfiguration;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class WebhookCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir private Path folder;

  @Tag("slow")
  @Test
  void defaultManifestsHaveNoCrdsOrNamespaceAndCheckAllSchedulersWithALedger() {
    List<HasMetadata> objects = manifests();

    assertThat(objects).extracting(HasMetadata::getKind).containsExactly(
        "ServiceAccount", "ClusterRole", "ClusterRoleBinding", "Secret", "ConfigMap", "Service", "PriorityClass",
        "PodDisruptionBudget", "Deployment", "ValidatingWebhookConfiguration");
    ValidatingWebhook webhook = only(objects, ValidatingWebhookConfiguration.class).getWebhooks().get(0);
    assertThat(webhook.getRules().get(0).getResources()).containsExactly("pods/resize", "pods/dynamic");
    assertThat(webhook.getRules().get(0).getOperations()).containsExactly("UPDATE");
    assertThat(webhook.getMatchConditions().get(0).getExpression()).isEqualTo("true");
    assertThat(webhook.getNamespaceSelector().getMatchExpressions().get(0).getValues()).containsExactly("kube-system", "berth-system");
    assertThat(webhook.getClientConfig().getService().getPath()).matches("/validate--v1-pod-resize/[-0-9a-f]{36}");
    assertThat(webhook.getClientConfig().getCaBundle()).isEqualTo(only(objects, Secret.class).getData().get("tls.crt"));
    assertThat(out.toString()).contains("failurePolicy: Ignore\n", "sideEffects: NoneOnDryRun\n", "replicas: 2\n",
        "type: RollingUpdate\n", "sessionAffinity: ClientIP", "--registration=berth-webhook");
    assertThat(err.toString()).contains("you prune, add --crds");
  }

  @Test
  void aSecondRenderingChangesOnlyThePathThatThePodsReadFromTheConfiguration() {
    List<HasMetadata> first = manifests("--cert-manager");
    out.getBuffer().setLength(0);
    List<HasMetadata> second = manifests("--cert-manager");

    assertThat(second).filteredOn(object -> !first.contains(object)).singleElement().isInstanceOf(ValidatingWebhookConfiguration.class);
  }

  @Test
  void theStoredStateIsNamedAfterTheLeaseAndMayBeRead() throws IOException {
    String config = """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles: [{schedulerName: mine}]
        """;

    assertThat(settings().storedState()).isNull();
    assertThat(settings("--config", file(config)).storedState()).isEqualTo(new StateName("kube-system", "mine-state"));
    assertThat(settings("--config", file(config + "leaderElection: {resourceName: a, resourceNamespace: b}")).storedState())
        .isEqualTo(new StateName("b", "a-state"));
    assertThat(settings("--config", file(config), "--stored-state", "c/d").storedState()).isEqualTo(new StateName("c", "d"));
    manifests("--cert-manager", "--config", file(config));
    assertThat(out.toString()).contains("resources: [configmaps], resourceNames: [\"mine-state\"], verbs: [list, watch]");
  }

  @Test
  void theCrdsArePrintedAlone() {
    assertThat(manifests("--crds-only")).extracting(object -> object.getMetadata().getName())
        .containsExactly("queues.scheduling.run.ai", "podgroups.scheduling.run.ai", "topologies.kai.scheduler");
    assertThat(refusal("manifests", "--crds-only", "--crds")).contains("takes no other option");
  }

  @Test
  void certManagerGetsANamedAuthorityAndInjectsTheBundle() {
    List<HasMetadata> objects = manifests("--cert-manager", "--namespace=ops", "--crds");

    var configuration = only(objects, ValidatingWebhookConfiguration.class);
    assertThat(configuration.getMetadata().getAnnotations()).containsEntry("cert-manager.io/inject-ca-from", "ops/berth-webhook-tls");
    assertThat(configuration.getWebhooks().get(0).getClientConfig().getCaBundle()).isNull();
    assertThat(out.toString()).contains("commonName: berth-webhook-ca", "dnsNames: [\"berth-webhook.ops.svc\"]")
        .doesNotContain("kind: Secret");
    assertThat(objects).extracting(HasMetadata::getKind).startsWith("CustomResourceDefinition");
    assertThat(objects).filteredOn(object -> object.getKind().equals("Namespace")).extracting(object -> object.getMetadata().getName())
        .containsExactly("ops");
    assertThat(err.toString()).contains("deletes every Queue", "the namespace ops");
  }

  @Tag("slow")
  @Test
  void aNewBundleReplacesThePods() throws IOException {
    var first = only(manifests("--ca-bundle", file("-----BEGIN CERTIFICATE-----a")), Deployment.class);
    out.getBuffer().setLength(0);
    var second = only(manifests("--ca-bundle", file("-----BEGIN CERTIFICATE-----b")), Deployment.class);

    assertThat(first.getSpec().getTemplate()).isNotEqualTo(second.getSpec().getTemplate());
  }

  @Tag("slow")
  @Test
  void theQueuePolicyHasTheLabelTheSchedulersAndTheNamespaces() {
    assertThat(manifests("--scheduler-name=kai-scheduler", "--queue-namespaces", "a=x,y", "--queue-namespaces", "a=z"))
        .extracting(HasMetadata::getKind).endsWith(
            "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding", "ValidatingAdmissionPolicy",
            "ValidatingAdmissionPolicyBinding");
    assertThat(out.toString().replace("\\\"", "'")).contains("'kai.scheduler/queue'", "['kai-scheduler']", "{'a':['x','y','z']}");
    assertThat(out.toString()).contains("\n    - {apiGroups: [\"ray.io\"], apiVersions: [\"*\"], resources: [\"rayclusters\"]");
    assertThat(refusal("manifests", "--queue-namespaces", "a")).contains("QUEUE=NAMESPACE");
    assertThat(refusal("manifests", "--queue-namespaces", "a=")).contains("invalid namespace");
  }

  @Test
  void optionsReachTheDeployment() throws IOException {
    String settings = "# ${image} \"\\\nspec: {admission: {inPlacePodResize: {validateQuota: true}}}\n";

    List<HasMetadata> objects = manifests("--ledger=false", "--failure-policy", "Fail", "--namespace", "123",
        "--scheduler-name", "a", "--scheduler-name", "b", "--admission-config", file(settings),
        "--ca-bundle", file("-----BEGIN CERTIFICATE-----"));

    assertThat(out.toString()).contains("failurePolicy: Fail\n", "sideEffects: None\n")
        .doesNotContain("CustomResourceDefinition", "kind: Secret");
    assertThat(only(objects, ValidatingWebhookConfiguration.class).getWebhooks().get(0).getMatchConditions().get(0).getExpression())
        .endsWith("object.spec.schedulerName in [\"a\",\"b\"]");
    assertThat(only(objects, ConfigMap.class).getData()).containsEntry("admission-config.yaml", settings);
    List<String> arguments = only(objects, Deployment.class).getSpec().getTemplate().getSpec().getContainers().get(0).getArgs();
    assertThat(arguments).contains("--ledger=false", "--failure-policy=Fail", "--scheduler-name=a", "--scheduler-name=b",
        "--admission-config=/etc/berth/config/admission-config.yaml");
    assertThat(WebhookCommand.create(console(), PluginRegistry.builtIn())
        .setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments.stream().skip(1).toArray(String[]::new)).unmatched()).isEmpty();
  }

  @Tag("slow")
  @Test
  void ruleAndSchedulerNamesComeFromTheSchedulersFile() throws IOException {
    String head = """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles: [{schedulerName: mine, plugins: {multiPoint: {enabled: [{name: QueueCapacity}]}}}]
        """;

    assertThat(settings().requests().name()).isEqualTo("perContainer");
    assertThat(settings("--config", file(head)).requests().name()).isEqualTo("perContainer");
    WebhookSettings upstream = settings("--config", file(head + "effectiveRequests: upstream"));
    assertThat(upstream.requests().name()).isEqualTo("upstream");
    assertThat(upstream.scope().schedulerNames()).containsExactly("mine");
  }

  @Test
  void theSchedulersFileMayHaveNodePoolsAndExtraResources() throws IOException {
    String config = file("""
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles:
          - schedulerName: mine
            plugins: {multiPoint: {enabled: [{name: QueueCapacity}]}}
            pluginConfig: [{name: QueueCapacity, args: {nodePoolLabel: example.com/pool, extraResources: [google.com/tpu]}}]
        """);
    var accounting = new QueueAccounting();
    accounting.setRules(settings("--config", config, "--scheduler-name", "mine", "--scheduler-name", "other").jobRules());

    assertThat(NodePools.of(accounting).label()).isEqualTo("example.com/pool");
    assertThat(accounting.amountsOf(Resources.of(Map.of("google.com/tpu", new Quantity("2")))).get(QueueResource.GPU))
        .isEqualByComparingTo("2");
    assertThat(settings("--config", "../examples/config/gpu-cluster.yaml").scope().schedulerNames()).containsExactly("berth");
  }

  @Test
  void anAdmissionFileReplacesKaiConfig() throws IOException {
    WebhookSettings settings = settings("--delta-rule", "KAI", "--admission-config",
        file("spec: {admission: {inPlacePodResize: {validateQuota: false, blockUpsizeOnBoundedQueues: true}}}"));

    assertThat(settings.policy()).hasToString("validateQuota=false, blockUpsizeOnBoundedQueues=true, deltaRule=KAI");
    assertThat(settings.followKaiConfig()).isFalse();
    assertThat(settings().followKaiConfig()).isTrue();
  }

  @Test
  void theLedgerIsOnUnlessItIsTurnedOff() {
    assertThat(settings().ledgerTimeout()).hasSeconds(60);
    assertThat(settings("--ledger", "--ledger-timeout=5").ledgerTimeout()).hasSeconds(5);
    assertThat(settings("--ledger=false").ledgerTimeout()).isNull();
  }

  @Test
  void unusableOptionsAndFilesEndWithStatus2AndARemedy() throws IOException {
    String absent = "--kubeconfig=" + folder.resolve("absent");

    assertThat(refusal(absent)).contains("--tls-cert-file and --tls-key-file, or --self-signed");
    assertThat(refusal(absent, "--self-signed", "--port", "70000")).contains("between 0 and 65535");
    assertThat(refusal(absent, "--self-signed", "--max-body-bytes=0")).contains("--max-body-bytes is 0", "between 1 and 1073741824");
    assertThat(refusal(absent, "--self-signed", "--request-timeout=3601")).contains("--request-timeout is 3601", "between 1 and 3600");
    assertThat(refusal(absent, "--self-signed", "--max-concurrent=0")).contains("--max-concurrent is 0", "between 1 and 1000000");
    assertThat(refusal(absent, "--tls-cert-file", file("a"), "--tls-key-file", file("b"))).contains("cannot use the certificate");
    assertThat(refusal("--ledger", "manifests")).contains("after the word manifests");
    assertThat(refusal("manifests", "--ledger=false", "--ledger-timeout", "5")).contains("has no effect");
    assertThat(refusal("manifests", "--failure-policy=Fail")).contains("needs --config or --scheduler-name");
    assertThat(refusal("manifests", "--stored-state=berth-state")).contains("NAMESPACE/NAME");
    assertThat(refusal("manifests", "--namespace", "a: b")).contains("invalid namespace");
    assertThat(refusal("manifests", "--namespace=ml", "--only-namespace=ml")).contains("no pod would be checked");
    assertThat(refusal("manifests", "--ca-bundle", file("text"))).contains("PEM");
    assertThat(refusal("manifests", "--admission-config", file("spec: {admission: {inPlacePodResize: {validateQuota: 1, strict: true}}}")))
        .contains("validateQuota is not a boolean", "strict is unknown");
  }

  @Test
  void theCommandLinesOfTheGuideAreValid() throws IOException {
    String guide = Files.readString(Path.of("../docs/features/resize.md"));

    assertThat(Pattern.compile("`\\./berth webhook ([^`]+)`").matcher(guide).results()).isNotEmpty().allMatch(
        line -> WebhookCommand.create(console(), PluginRegistry.builtIn()).parseArgs(line.group(1).split(" ")).unmatched().isEmpty());
  }

  private WebhookSettings settings(String... args) {
    var options = new ReviewOptions();
    var command = new CommandLine(options);
    command.parseArgs(args);
    return options.settings(command.getCommandSpec(), PluginRegistry.builtIn(), console());
  }

  private List<HasMetadata> manifests(String... args) {
    assertThat(run(Stream.concat(Stream.of("manifests"), Stream.of(args)))).as("%s", err).isZero();
    return new KubernetesSerialization().unmarshal(out.toString());
  }

  private String refusal(String... args) {
    err.getBuffer().setLength(0);
    assertThat(run(Stream.of(args))).as("%s", err).isEqualTo(ExitCodes.UNUSABLE);
    return err.toString();
  }

  private int run(Stream<String> args) {
    return BerthCommand.execute(console(), Stream.concat(Stream.of("webhook"), args).toArray(String[]::new));
  }

  private Console console() {
    return new Console(InputStream.nullInputStream(), new PrintWriter(out), new PrintWriter(err), false, () -> 0);
  }

  private String file(String content) throws IOException {
    return Files.writeString(Files.createTempFile(folder, "input", ".yaml"), content).toString();
  }

  private static <T> T only(List<HasMetadata> objects, Class<T> type) {
    return objects.stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
  }
}
