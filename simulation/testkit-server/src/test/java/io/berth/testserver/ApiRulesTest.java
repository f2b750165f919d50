package io.berth.testserver;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.InMemoryCluster;
import io.berth.testkit.DeviceFixtures;
import io.fabric8.kubernetes.api.model.APIGroup;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests that a real API server treats in a special way. The test server does the same, or refuses them. */
final class ApiRulesTest {
  private static final ResourceKind<Rack> RACKS = ResourceKind.of(Rack.class);
  private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);
  private static final PatchContext STRATEGIC = PatchContext.of(PatchType.STRATEGIC_MERGE);
  private static final String WEB = "/api/v1/namespaces/default/pods/web";

  private final TestApiServer server = TestApiServer.start(RACKS);
  private final InMemoryCluster cluster = server.cluster();
  private final KubernetesClient client = server.client();

  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Drives(int drives) {}

  @Group("acme.com")
  @Version("v1")
  public static final class Rack extends CustomResource<Drives, Drives> {
    private static final long serialVersionUID = 1;
  }

  @AfterEach
  void close() {
    server.close();
  }

  private static GenericKubernetesResource rack(Map<String, Object> spec) {
    return new GenericKubernetesResourceBuilder().withApiVersion("acme.com/v1").withKind("Rack")
        .withNewMetadata().withName("r1").endMetadata().addToAdditionalProperties("spec", spec).build();
  }

  private static void assertRefused(int code, String message, Runnable request) {
    assertThatThrownBy(request::run).hasMessageContaining(message)
        .isInstanceOfSatisfying(KubernetesClientException.class, refusal -> assertThat(refusal.getCode()).isEqualTo(code));
  }

  @Test
  void aDeletionAnEvictionAndABindingRefuseAStaleVersion() {
    String version = cluster.create(pod("web").obj()).getMetadata().getResourceVersion();
    String stale = "{\"preconditions\": {\"resourceVersion\": \"1\"}}";

    assertRefused(409, "ResourceVersion", () -> client.raw(WEB, "DELETE", stale));
    assertRefused(409, "ResourceVersion", () -> client.raw(WEB + "/eviction", "POST", "{\"deleteOptions\": " + stale + "}"));
    assertRefused(409, "ResourceVersion", () -> client.raw(WEB + "/binding", "POST", """
        {"metadata": {"resourceVersion": "1"}, "target": {"name": "n1"}}"""));
    assertRefused(405, "DELETE resize", () -> client.raw(WEB + "/resize", "DELETE", "{}"));
    assertThat(cluster.pod("web").getMetadata().getResourceVersion()).isEqualTo(version);

    client.pods().withName("web").lockResourceVersion(version).delete();
    assertThat(cluster.pod("web")).isNull();
  }

  @Test
  void aResizeChangesOnlyResources() {
    Pod before = cluster.create(pod("web").label("team", "a").cpu("1").obj());
    Pod wanted = before.edit().editMetadata().addToLabels("team", "b").endMetadata().editSpec().editFirstContainer().withImage("other")
        .editResources().addToRequests("cpu", new Quantity("2")).endResources().endContainer().endSpec().build();
    var resize = client.pods().withName("web").subresource("resize");

    client.raw(WEB + "/resize", "PUT", wanted);

    assertThat(cluster.pod("web").getMetadata().getLabels()).isEqualTo(Map.of("team", "a"));
    assertThat(cluster.pod("web").getSpec()).isEqualTo(before.getSpec().edit().editFirstContainer()
        .editResources().addToRequests("cpu", new Quantity("2")).endResources().endContainer().build());
    assertRefused(409, "modified", () -> client.raw(WEB + "/resize", "PUT", wanted));
    assertRefused(422, "may not add", () -> resize.patch(STRATEGIC, "{\"spec\": {\"containers\": [{\"name\": \"new\"}]}}"));
    assertRefused(400, "volumes", () -> resize.patch(STRATEGIC, "{\"spec\": {\"volumes\": [{\"name\": \"new\"}]}}"));
  }

  @Test
  void aBindingAddsItsLabelsAndAnnotationsUnlessItIsRefused() {
    cluster.create(pod("web").annotation("old", "1").obj());
    String binding = """
        {"metadata": {"annotations": {"gpu": "%s"}, "labels": {"rack": "r1"}}, "target": {"name": "n1"}}""";

    client.raw(WEB + "/binding", "POST", binding.formatted("0"));
    assertRefused(409, "already assigned", () -> client.raw(WEB + "/binding", "POST", binding.formatted("1")));

    assertThat(cluster.pod("web").getMetadata().getAnnotations()).isEqualTo(Map.of("old", "1", "gpu", "0"));
    assertThat(cluster.pod("web").getMetadata().getLabels()).containsEntry("rack", "r1");
  }

  @Test
  void aStatusUpdateTakesAnnotationsOfAPodButNotOfAClaimOrACustomResource() {
    cluster.createAll(List.of(pod("web").obj(), DeviceFixtures.claim("gpu", "gpu", 1), rack(Map.of("drives", 8))));
    String patch = "{\"metadata\": {\"annotations\": {\"seen\": \"yes\"}}, \"spec\": %s, \"status\": %s}";

    Pod web = client.pods().withName("web").subresource("status")
        .patch(MERGE, patch.formatted("{\"nodeName\": \"n1\"}", "{\"message\": \"hello\"}"));
    Rack rack = client.resources(Rack.class).withName("r1").subresource("status")
        .patch(MERGE, patch.formatted("{\"drives\": 1}", "{\"drives\": 2}"));
    var claim = client.resources(ResourceKind.RESOURCE_CLAIMS.type()).withName("gpu").subresource("status")
        .patch(MERGE, patch.formatted("{}", "{}"));

    assertThat(web.getMetadata().getAnnotations()).containsEntry("seen", "yes");
    assertThat(web.getStatus().getMessage()).isEqualTo("hello");
    assertThat(web.getSpec().getNodeName()).isNull();
    assertThat(List.of(rack.getSpec(), rack.getStatus())).containsExactly(new Drives(8), new Drives(2));
    assertThat(rack.getMetadata().getAnnotations()).isEmpty();
    assertThat(claim.getMetadata().getAnnotations()).isEmpty();
  }

  @Test
  void aCustomResourceRefusesAStrategicPatchAndAValueOfTheWrongType() {
    client.resource(rack(Map.of("drives", 8))).create();
    var rack = client.resources(Rack.class).withName("r1");

    assertRefused(415, "use a JSON or merge patch", () -> rack.patch(STRATEGIC, "{\"spec\": {\"drives\": 1}}"));
    assertRefused(400, "many", () -> rack.patch(MERGE, "{\"spec\": {\"drives\": \"many\"}}"));

    assertThat(rack.get().getSpec()).isEqualTo(new Drives(8));
  }

  @Test
  void aCustomResourceKeepsTheFieldsThatItsClassLacks() {
    Map<String, Object> spec = Map.of("drives", 8, "acme.com/colour", "red", "shelves", List.of(Map.of("fans", Map.of())));
    var racks = client.genericKubernetesResources("acme.com/v1", "Rack");
    GenericKubernetesResource created = racks.resource(rack(spec)).create();
    assertThat(created.<Object>get("spec")).isEqualTo(spec);
    assertThat(created.getMetadata().getAdditionalProperties()).isEmpty();

    GenericKubernetesResource patched = racks.withName("r1").patch(MERGE, "{\"spec\": {\"acme.com/colour\": null}}");
    assertThat(patched.getMetadata().getResourceVersion()).isNotEqualTo(created.getMetadata().getResourceVersion());

    racks.withName("r1").subresource("status").patch(MERGE, "{\"spec\": {\"x\": 1}, \"status\": {\"drives\": 2, \"wiped\": 1}}");
    racks.withName("r1").patch(MERGE, "{\"spec\": {\"drives\": 4}, \"status\": {\"wiped\": 2}}");

    assertThat(racks.list().getItems().getFirst().getAdditionalProperties()).isEqualTo(
        Map.of("spec", Map.of("drives", 4, "shelves", spec.get("shelves")), "status", Map.of("drives", 2, "wiped", 1)));
    assertThat(cluster.list(RACKS)).map(Rack::getSpec).containsExactly(new Drives(4));
  }

  @Test
  void theClusterTakesAGenericObjectOfAKindThatWasGivenWithAClass() {
    GenericKubernetesResource created = cluster.create(rack(Map.of("drives", 8)));
    GenericKubernetesResource updated = cluster.update(rack(Map.of("drives", 4)));

    assertThat(cluster.list(RACKS)).map(Rack::getSpec).containsExactly(new Drives(4));
    assertThat(cluster.get(created)).isEqualTo(updated);
    cluster.delete(created);
    assertThat(cluster.list(RACKS)).isEmpty();
  }

  @Test
  void allPagesOfAListShowTheObjectsAsTheyWereAtTheFirst() {
    cluster.createAll(List.of(pod("a").obj(), pod("b").obj(), pod("c").obj(), pod("e").obj()));

    PodList first = client.pods().list(new ListOptionsBuilder().withLimit(2L).build());
    cluster.delete(pod("c").obj());
    cluster.create(pod("d").obj());
    PodList second = client.pods().list(new ListOptionsBuilder().withLimit(2L).withContinue(first.getMetadata().getContinue()).build());

    assertThat(first.getItems()).map(pod -> pod.getMetadata().getName()).containsExactly("a", "b");
    assertThat(second.getItems()).map(pod -> pod.getMetadata().getName()).containsExactly("c", "e");
    assertThat(second.getMetadata().getResourceVersion()).isEqualTo(first.getMetadata().getResourceVersion());
    assertThat(second.getMetadata().getContinue()).isNull();
    assertRefused(400, "continue token", () -> client.raw("/api/v1/pods?continue=nonsense"));
    assertRefused(410, "too old", () -> client.raw("/api/v1/pods?continue=1/default/a"));
  }

  @Test
  void discoveryListsTheGroupsThatAreServed() {
    assertThat(client.getApiGroups().getGroups()).map(APIGroup::getName).contains("acme.com", "apps").doesNotContain("");
    assertThat(client.getApiGroup("acme.com").getPreferredVersion().getGroupVersion()).isEqualTo("acme.com/v1");
    assertThat(client.getApiGroup("absent.com")).isNull();
    assertThat(client.getAPIVersions().getVersions()).containsExactly("v1");
  }

  @Test
  void anObjectNeedsNoNamespaceObject() {
    client.resource(pod("web").namespace("absent").obj()).create();

    assertThat(cluster.list(ResourceKind.PODS, "absent")).hasSize(1);
  }
}
