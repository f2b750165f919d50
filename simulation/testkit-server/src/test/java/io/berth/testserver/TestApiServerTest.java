package io.berth.testserver;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pdb;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** The requests of fabric8's own client. */
final class TestApiServerTest {
  private static final ResourceKind<GenericKubernetesResource> POOLS =
      new ResourceKind<>("acme.com", "v1", "pools", "Pool", false, GenericKubernetesResource.class);

  private final TestApiServer server = TestApiServer.start(POOLS);
  private final InMemoryCluster cluster = server.cluster();
  private final KubernetesClient client = server.client();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    server.close();
  }

  private static ConfigMap map(String name, Map<String, String> labels) {
    return new ConfigMapBuilder().withNewMetadata().withName(name).withNamespace("default").withLabels(labels).endMetadata().build();
  }

  private <T extends HasMetadata> Watcher<T> recorder() {
    return recorder(object -> object.getMetadata().getName());
  }

  private <T extends HasMetadata> Watcher<T> recorder(Function<T, String> description) {
    return new Watcher<>() {
      @Override
      public void eventReceived(Action action, T object) {
        events.add(action + " " + description.apply(object));
      }

      @Override
      public void onClose(WatcherException cause) {
        events.add(cause.isHttpGone() ? "gone" : cause.toString());
      }
    };
  }

  private void expect(String... expected) throws InterruptedException {
    for (String event : expected) {
      assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo(event);
    }
  }

  private static void assertRefused(int code, String message, Runnable request) {
    assertThatThrownBy(request::run).hasMessageContaining(message)
        .isInstanceOfSatisfying(KubernetesClientException.class, refusal -> assertThat(refusal.getCode()).isEqualTo(code));
  }

  private void post(String path, String json) {
    client.raw("/api/v1/namespaces/default/" + path, "POST", json);
  }

  @Test
  void aWatchBeginsAtItsListAndFollowsObjectsIntoAndOutOfItsSelector() throws InterruptedException {
    cluster.create(map("before", Map.of("team", "a")));
    String listed = client.configMaps().list().getMetadata().getResourceVersion();
    cluster.create(map("between", Map.of("team", "a")));
    cluster.create(map("other", Map.of("team", "b")));

    try (var watch = client.configMaps().withLabel("team", "a").withResourceVersion(listed).watch(recorder())) {
      cluster.update(map("other", Map.of("team", "a")));
      cluster.update(map("before", Map.of("team", "a", "size", "large")));
      cluster.update(map("between", Map.of()));
      client.configMaps().withName("other").delete();

      expect("ADDED between", "ADDED other", "MODIFIED before", "DELETED between", "DELETED other");
    }
  }

  @Test
  void anObjectThatLeavesASelectorIsDeletedInItsPreviousStateWithItsNewVersion() throws InterruptedException {
    cluster.create(map("moved", Map.of("team", "a")));
    Watcher<ConfigMap> watcher =
        recorder(map -> map.getMetadata().getLabels().get("team") + " " + map.getMetadata().getResourceVersion());
    String listed = client.configMaps().list().getMetadata().getResourceVersion();

    try (var _ = client.configMaps().withLabel("team", "a").withResourceVersion(listed).watch(watcher)) {
      cluster.update(map("moved", Map.of("team", "b")));

      expect("DELETED a " + client.configMaps().withName("moved").get().getMetadata().getResourceVersion());
    }
  }

  @Test
  void aWatchWithoutAVersionBeginsWithThePresentObjectsAndOneThatIsTooOldIsGone() throws InterruptedException {
    cluster.create(map("present", Map.of()));

    try (var watch = client.configMaps().watch(recorder())) {
      expect("ADDED present");
    }
    try (var watch = client.configMaps().withResourceVersion("1").watch(recorder())) {
      expect("gone");
    }
  }

  @Test
  void listsObeyNamespacesAndSelectors() {
    cluster.createAll(List.of(map("a", Map.of("team", "a")), map("b", Map.of("team", "b", "gpu", "")), map("c", Map.of())));
    cluster.create(map("far", Map.of()).edit().editMetadata().withNamespace("kube-system").endMetadata().build());
    Map<String, List<String>> namesByQuery = Map.of(
        "labelSelector=team+in+(a,b),!gpu", List.of("a"), "labelSelector=team!%3Da", List.of("b", "c"),
        "labelSelector=team+notin+(b),team", List.of("a"), "fieldSelector=metadata.name%3Db", List.of("b"),
        "fieldSelector=metadata.name!%3Da,metadata.name!%3Db", List.of("c"));

    namesByQuery.forEach((query, names) -> assertThat(JsonMapper.shared()
        .readTree(client.raw("/api/v1/namespaces/default/configmaps?" + query)).findValuesAsString("name")).as(query).isEqualTo(names));
    assertThat(client.configMaps().inAnyNamespace().list().getItems()).hasSize(4);
    assertRefused(400, "label selector", () -> client.raw("/api/v1/configmaps?labelSelector=a+b"));

    client.configMaps().withLabel("team").delete();
    assertThat(cluster.list(ResourceKind.of(ConfigMap.class))).map(map -> map.getMetadata().getName()).containsExactly("c", "far");
  }

  @Test
  void aBoundPodRunsAndCannotBeBoundAgain() {
    cluster.createAll(List.of(node("n1").cpu("2").obj(), pod("web").cpu("1").obj()));

    assertRefused(409, "UID", () -> post("pods/web/binding", "{\"metadata\": {\"uid\": \"other\"}, \"target\": {\"name\": \"n1\"}}"));
    post("pods/web/binding", "{\"target\": {\"name\": \"n1\"}}");

    assertThat(client.pods().withName("web").waitUntilReady(1, TimeUnit.MINUTES).getSpec().getNodeName()).isEqualTo("n1");
    assertRefused(409, "already assigned", () -> post("pods/web/binding", "{\"target\": {\"name\": \"n2\"}}"));
  }

  @Test
  void anEvictionObeysABudget() {
    cluster.createAll(List.of(node("n1").obj(), pod("db").label("app", "db").on("n1").obj(), pod("web").on("n1").obj(),
        pdb("db").matchLabel("app", "db").obj().edit().editSpec().withNewMinAvailable(1).endSpec().build()));
    client.pods().withName("db").waitUntilReady(1, TimeUnit.MINUTES);
    client.policy().v1().podDisruptionBudget().withName("db")
        .waitUntilCondition(budget -> Integer.valueOf(1).equals(budget.getStatus().getCurrentHealthy()), 1, TimeUnit.MINUTES);
    Config once = Config.empty();
    once.setMasterUrl(server.url());
    once.setRequestRetryBackoffLimit(0);

    try (var impatient = new KubernetesClientBuilder().withConfig(once).build()) {
      assertThat(impatient.pods().inNamespace("default").withName("db").evict()).isFalse();
    }
    assertThat(client.pods().withName("web").evict()).isTrue();

    assertThat(client.pods().withName("web").waitUntilCondition(Objects::isNull, 1, TimeUnit.MINUTES)).isNull();
    assertThat(cluster.pod("db").getMetadata().getDeletionTimestamp()).isNull();
  }

  @Test
  void aDryRunOfAnEvictionOrDeletionIsRefusedAndLeavesThePod() {
    cluster.create(pod("web").obj());
    var web = client.pods().withName("web");
    var eviction = new EvictionBuilder().withNewMetadata().withName("web").withNamespace("default").endMetadata()
        .withDeleteOptions(new DeleteOptionsBuilder().withDryRun("All").build()).build();

    assertThatThrownBy(() -> web.evict(eviction)).hasMessageContaining("dry runs only for updates");
    assertThatThrownBy(() -> web.dryRun().delete()).hasMessageContaining("dry runs only for updates");

    assertThat(cluster.pod("web")).isNotNull();
  }

  @Test
  void aStatusPatchMergesConditionsAndLeavesTheSpec() {
    cluster.create(pod("web").condition("Approved", "True", null).condition("PodScheduled", "False", "Old").obj());
    var status = client.pods().withName("web").subresource("status");
    PatchContext strategic = PatchContext.of(PatchType.STRATEGIC_MERGE);

    status.patch(strategic, """
        {"spec": {"nodeName": "n1"}, "status": {"nominatedNodeName": "n1", "conditions": [{"type": "PodScheduled", "reason": "New"}]}}""");

    assertThat(cluster.pod("web").getStatus().getConditions()).map(each -> each.getType() + " " + each.getStatus() + " " + each.getReason())
        .containsExactly("Approved True null", "PodScheduled False New");
    assertThat(cluster.pod("web").getSpec().getNodeName()).isNull();
    assertThat(cluster.pod("web").getStatus().getNominatedNodeName()).isEqualTo("n1");
    assertThat(status.patch(strategic, "{\"status\": {\"nominatedNodeName\": null}}").getStatus().getNominatedNodeName()).isNull();
    assertRefused(409, "UID", () -> status.patch(strategic, "{\"metadata\": {\"uid\": \"other\"}, \"status\": {}}"));
    assertRefused(400, "$patch", () -> status.patch(strategic, "{\"status\": {\"$patch\": \"replace\"}}"));
  }

  @Test
  void editsAndMergePatchesApplyAndServerSideApplyIsRefused() {
    var resource = client.resource(client.resource(map("limits", Map.of("old", "1"))).create());

    client.configMaps().withName("limits").edit(map -> map.edit().addToData("seats", "2").build());
    ConfigMap patched = client.configMaps().withName("limits")
        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\": {\"labels\": {\"old\": null, \"new\": \"2\"}}}");

    assertThat(patched.getData()).isEqualTo(Map.of("seats", "2"));
    assertThat(patched.getMetadata().getLabels()).isEqualTo(Map.of("new", "2"));
    assertRefused(415, "use a JSON", resource::serverSideApply);
  }

  @Test
  void aLeaseRefusesAStaleVersionAndADryRunChangesNothing() {
    Lease first = client.resource(new LeaseBuilder().withNewMetadata().withName("berth").endMetadata().build()).create();
    Function<String, Lease> heldBy = holder -> first.edit().editOrNewSpec().withHolderIdentity(holder).endSpec().build();

    client.resource(heldBy.apply("rehearsal")).dryRun().update();
    client.resource(heldBy.apply("a")).update();

    assertRefused(409, "modified", () -> client.resource(heldBy.apply("b")).update());
    assertRefused(409, "modified", () -> client.resource(heldBy.apply("b")).dryRun().update());
    assertRefused(400, "dry runs", () -> client.leases().withName("berth").dryRun().delete());
    assertThat(client.leases().withName("berth").get().getSpec().getHolderIdentity()).isEqualTo("a");
  }

  @Test
  void aCustomKindIsServedOnlyIfItWasGiven() {
    var pool = new GenericKubernetesResourceBuilder().withApiVersion("acme.com/v1").withKind("Pool")
        .withNewMetadata().withName("matlab").endMetadata().addToAdditionalProperties("spec", Map.of("seats", 1)).build();

    client.genericKubernetesResources("acme.com/v1", "Pool").resource(pool).create();

    assertThat(cluster.list(POOLS)).singleElement().satisfies(stored -> assertThat(stored.<Integer>get("spec", "seats")).isOne());
    assertRefused(404, "give its kind to TestApiServer.start", () -> client.secrets().list());
  }

  @Test
  void badRequestsAreRefusedAndTheServerGoesOn() {
    cluster.create(map("taken", Map.of()));

    assertRefused(409, "already exists", () -> client.resource(map("taken", Map.of())).create());
    assertRefused(400, "JSON object", () -> post("configmaps", "[]"));
    assertRefused(400, "", () -> post("configmaps", "{\"metadata\": "));
    assertRefused(400, "namespace", () -> post("configmaps", "{\"metadata\": {\"name\": \"a\", \"namespace\": \"other\"}}"));
    assertRefused(422, "name", () -> post("configmaps", "{}"));
    assertRefused(405, "POST exec", () -> post("pods/web/exec", "{}"));

    assertThat(client.configMaps().withName("missing").get()).isNull();
    assertThat(client.namespaces().withName("default").get()).isNotNull();
  }

  @Test
  void theKubeconfigLeadsToTheServer(@TempDir Path folder) throws IOException {
    Config config = Config.fromKubeconfig(Files.readString(server.writeKubeconfig(folder.resolve("kubeconfig"))));

    assertThat(config.getMasterUrl()).startsWith(server.url());
  }
}
