package io.berth.conformance.cluster;

import static io.berth.conformance.cluster.Checks.expect;
import static io.berth.conformance.cluster.Checks.expectEquals;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.client.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Pods with claims whose opaque parameters are stored in forms that no JSON client can write back. */
final class ClaimedPods {
  static final int COUNT = 10;

  private static final String API = "/apis/resource.k8s.io/v1/";
  private static final String SPACED = "{\"z\": 1, \"when\": \"load < 5\",  \"rate\": 1e-7}";

  /** One claim each. Further pods use a claim without parameters, one that another scheduler allocated, and two of these again. */
  private static final List<String> PARAMETERS =
      List.of(
          SPACED,
          "{\"when\":\"load \\u003c 5 \\u0026\\u0026 heat \\u003e 1\"}",
          "{\"when\":\"load < 5\"}",
          "{\"rate\":1e-7,\"exact\":0.12345678901234567890123}",
          "{\"z\":null,\"a\":[]}",
          "{\n  \"apiVersion\": \"gpu.example.com/v1\",\n  \"kind\": \"GpuConfig\",\n  \"note\": \"5 €\"\n}");

  private final World world;
  private final String namespace;
  private final String scheduler;
  private final String claims;

  ClaimedPods(World world, String namespace, String scheduler) {
    this.world = world;
    this.namespace = namespace;
    this.scheduler = scheduler;
    this.claims = API + "namespaces/" + namespace + "/resourceclaims";
  }

  /** Creates the devices, the claims, and {@link #COUNT} pods whose names begin with "claimed". */
  void create() {
    send("POST", API + "deviceclasses", "{\"metadata\":{\"name\":\"gpu\"},\"spec\":{}}");
    String devices = IntStream.range(0, COUNT).mapToObj(i -> "{\"name\":\"gpu-" + i + "\"}").collect(Collectors.joining(","));
    send("POST", API + "resourceslices", """
        {"metadata":{"name":"gpus"},"spec":{"driver":"gpu.example.com","nodeName":"node-0",
         "pool":{"name":"gpus","generation":1,"resourceSliceCount":1},"devices":[%s]}}""".formatted(devices));
    allocateAsAnotherScheduler();
    send("POST", claims, claim("plain", "", ""));
    List<String> used = new ArrayList<>(List.of("foreign", "plain", "claim-0", "claim-1"));
    for (int i = 0; i < PARAMETERS.size(); i++) {
      send("POST", claims, claim("claim-" + i, "{" + opaque(PARAMETERS.get(i)) + "}", ""));
      used.add("claim-" + i);
    }
    for (int i = 0; i < COUNT; i++) {
      createPod("claimed-" + i, used.get(i));
    }
  }

  private void allocateAsAnotherScheduler() {
    String status = """
        "allocation":{"devices":{"results":[{"request":"gpu","driver":"gpu.example.com","pool":"gpus","device":"gpu-9"}],
         "config":[{"source":"FromClass",%s}]}},
        "reservedFor":[{"resource":"pods","name":"first","uid":"first"}],
        "devices":[{"driver":"gpu.example.com","pool":"gpus","device":"gpu-9","data":%s}]""".formatted(opaque(SPACED), SPACED);
    send("POST", claims, claim("foreign", "", ""));
    send("PUT", claims + "/foreign/status", claim("foreign", "", status));
  }

  /** Expects each form twice in its stored claim: in the spec and the allocation, or in the allocation and the driver's status. */
  void expectParametersUnchanged() {
    expectTwice("foreign", SPACED);
    for (int i = 0; i < PARAMETERS.size(); i++) {
      expectTwice("claim-" + i, PARAMETERS.get(i));
    }
    List<ResourceClaim> all = world.client().resources(ResourceClaim.class).inNamespace(namespace).list().getItems();
    expectEquals(COUNT + 1, all.stream().mapToInt(claim -> claim.getStatus().getReservedFor().size()).sum(), "reservations");
    var devices = all.stream().map(claim -> claim.getStatus().getAllocation().getDevices().getResults().get(0).getDevice());
    expectEquals((long) all.size(), devices.distinct().count(), "distinct devices");
  }

  private void expectTwice(String claim, String parameters) {
    String stored = send(request(claims + "/" + claim).header("Accept", "application/vnd.kubernetes.protobuf"));
    expectEquals(2L, Pattern.compile(parameters, Pattern.LITERAL).matcher(stored).results().count(), "copies of " + parameters);
  }

  private void createPod(String name, String claim) {
    Pod pod = World.pod(namespace, name, scheduler, "100m");
    pod.getSpec().setResourceClaims(List.of(new PodResourceClaim("gpu", claim, null)));
    world.client().resource(pod).create();
  }

  private static String claim(String name, String config, String status) {
    return """
        {"metadata":{"name":"%s"},
         "spec":{"devices":{"requests":[{"name":"gpu","exactly":{"deviceClassName":"gpu"}}],"config":[%s]}},"status":{%s}}"""
        .formatted(name, config, status);
  }

  private static String opaque(String parameters) {
    return "\"opaque\":{\"driver\":\"gpu.example.com\",\"parameters\":" + parameters + "}";
  }

  private HttpRequest.Builder request(String path) {
    return world.client().getHttpClient().newHttpRequestBuilder().uri(world.client().getMasterUrl() + path.substring(1));
  }

  /** Sends the text as it is; the client's own serialization would change it. */
  private void send(String method, String path, String body) {
    send(request(path).method(method, "application/json", body));
  }

  private String send(HttpRequest.Builder request) {
    var response = world.client().getHttpClient().sendAsync(request.build(), byte[].class).orTimeout(60, TimeUnit.SECONDS).join();
    String body = new String(response.body(), UTF_8);
    expect(response.isSuccessful(), body);
    return body;
  }
}
