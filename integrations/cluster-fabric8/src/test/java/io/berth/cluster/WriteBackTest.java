package io.berth.cluster;

import static io.berth.framework.cluster.ResourceKind.RESOURCE_CLAIMS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.CompleteStatus;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import io.fabric8.mockwebserver.http.RecordedRequest;
import java.lang.reflect.ParameterizedType;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

final class WriteBackTest {
  private static final String CLAIM = "/apis/resource.k8s.io/v1/namespaces/team/resourceclaims/c";
  private static final String GADGET = "/apis/example.org/v1/namespaces/team/gadgets/g";

  /** A field of a newer server. */
  private static final ByteString NEWER = field(99, "newer");

  private static final ByteString METADATA = field(1, "c").concat(field(3, "team")).concat(field(6, "5"));

  private final PlayedApiServer server = new PlayedApiServer();
  private final Fabric8Cluster cluster = Fabric8Cluster.of(server.client());
  private final KubernetesSerialization json = server.client().getKubernetesSerialization();

  @AfterEach
  void close() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"when\":\"load \\u003c 5\",\"rate\":1e-7}", "{ \"z\": null,\n \"a\": 0.12345678901234567890123 }"})
  void aClaimKeepsTheBytesOfItsParametersAndOfUnknownFields(String parameters) throws InterruptedException {
    ResourceClaim claim = store(parameters);
    claim.getMetadata().setFinalizers(List.of("f"));

    Answers.is(cluster.update(RESOURCE_CLAIMS, claim), WriteOutcome.Done.class);

    RecordedRequest put = nextPut();
    assertThat(put.getHeader("Content-Type")).isEqualTo(ProtobufEdit.MEDIA_TYPE);
    assertThat(put.getBody().getBytes()).isEqualTo(envelope(field(1, METADATA, field(14, "f"), NEWER), spec(parameters), NEWER));
  }

  @Test
  void anAllocationGetsTheStoredBytesOfTheClaimsParameters() throws InterruptedException {
    String parameters = "{ \"rate\": 1e-7 }";
    ResourceClaim claim = store(parameters);
    String status = """
        {"allocation":{"devices":{"config":[{"source":"FromClaim","opaque":{"driver":"d","parameters":{"rate":1.0E-7}}}]}}}""";
    claim.setStatus(json.unmarshal(status, ResourceClaimStatus.class));

    Answers.is(cluster.updateStatus(RESOURCE_CLAIMS, claim), WriteOutcome.Done.class);

    ByteString allocated = field(3, field(1, field(1, field(2, field(1, "FromClaim"), field(3, opaque(parameters))))));
    assertThat(nextPut().getBody().getBytes()).isEqualTo(envelope(field(1, METADATA, NEWER), spec(parameters), allocated, NEWER));
  }

  @Tag("slow")
  @Test
  void parametersFromAClassAreEncodedWithTheServersEscapes() throws InterruptedException {
    ResourceClaim claim = store("{}");
    String status = """
        {"allocation":{"devices":{"config":[{"source":"FromClass","opaque":{"driver":"d","parameters":{"when": "a < b"}}}]}}}""";
    claim.setStatus(json.unmarshal(status, ResourceClaimStatus.class));

    Answers.is(cluster.updateStatus(RESOURCE_CLAIMS, claim), WriteOutcome.Done.class);

    assertThat(nextPut().getUtf8Body()).contains("{\"when\":\"a \\u003c b\"}");
  }

  @Test
  void aStaleClaimAndAChangeOfAnUnknownFieldAreNotWritten() {
    ResourceClaim claim = store("{}");

    claim.setAdditionalProperty("newer", "changed");
    assertThat(Answers.of(cluster.update(RESOURCE_CLAIMS, claim)).describe()).contains("unknown field newer in ResourceClaim");
    claim.getMetadata().setResourceVersion("4");
    Answers.is(cluster.update(RESOURCE_CLAIMS, claim), WriteOutcome.Conflict.class);

    assertThat(server.requestsSoFar()).containsOnly("GET " + CLAIM);
  }

  @Test
  void aClaimWithoutParametersTakesOneRequest() {
    ResourceClaim claim = store("{}");
    claim.getSpec().getDevices().setConfig(List.of());
    claim.getAdditionalProperties().clear();

    Answers.is(cluster.update(RESOURCE_CLAIMS, claim), WriteOutcome.Done.class);

    assertThat(server.requestsSoFar()).containsExactly("PUT " + CLAIM);
  }

  @Test
  void aCustomResourceKeepsTheFieldsThatItsClassLacks() throws InterruptedException {
    String gadget = """
        {"metadata":{"name":"g","namespace":"team","resourceVersion":"5"},"spec":{"colour":"red"},"status":{"x":0,"parts":[%s]}}""";
    String stored = gadget.formatted("{\"name\":\"a\",\"x\":1},{\"name\":\"b\",\"size\":1,\"x\":2}");
    server.answerOnce("GET " + GADGET, 200, stored);
    server.answerOnce("PUT " + GADGET + "/status", 200, stored);
    var read = cluster.get(new ObjectRef<>(Gadget.KIND, "team", "g", ""));
    Gadget changed = (Gadget) Answers.is(read, WriteOutcome.Done.class).object();
    changed.setStatus(new Gadget.Parts(List.of(new Gadget.Part("b", 2), new Gadget.Part("c", 3))));
    server.answerOnce("GET " + GADGET, 200, stored);

    Answers.is(cluster.updateStatus(Gadget.KIND, changed), WriteOutcome.Done.class);

    assertThat(nextPut().getUtf8Body()).isEqualTo(gadget.formatted("{\"name\":\"b\",\"size\":2,\"x\":2},{\"name\":\"c\",\"size\":3}"));
  }

  @Test
  void aCompleteStatusIsWrittenInOneRequestAndItsSpecIsStillEdited() {
    String dial = "{\"metadata\":{\"name\":\"d\",\"resourceVersion\":\"5\"}}";
    String path = "/apis/example.org/v1/dials/d";
    List.of("GET " + path, "PUT " + path, "PUT " + path + "/status").forEach(call -> server.answerOnce(call, 200, dial));

    Answers.is(cluster.updateStatus(ResourceKind.of(Dial.class), json.unmarshal(dial, Dial.class)), WriteOutcome.Done.class);
    Answers.is(cluster.update(ResourceKind.of(Dial.class), json.unmarshal(dial, Dial.class)), WriteOutcome.Done.class);

    assertThat(server.requestsSoFar()).containsExactly("PUT " + path + "/status", "GET " + path, "PUT " + path);
  }

  @Group("example.org")
  @Version("v1")
  @CompleteStatus
  static final class Dial extends CustomResource<Gadget.Part, Gadget.Parts> {
    private static final long serialVersionUID = 1;
  }

  @Test
  void aCustomResourceIsUpdatedWithoutTheRightToGetIt() throws InterruptedException {
    String metadata = "\"metadata\":{\"name\":\"g\",\"namespace\":\"team\",\"resourceVersion\":\"5\"}";
    String list = "GET " + KindResources.collection(Gadget.KIND, "team");
    server.answer("GET " + GADGET, request -> PlayedApiServer.response(403, "cannot get"));
    server.answerOnce(list, 200, "{\"items\":[{" + metadata + ",\"newer\":1}]}");
    server.answerOnce(list, 200, "{\"items\":[]}");
    server.answerOnce(list, 403, "cannot list");
    server.answerOnce("PUT " + GADGET, 200, "{" + metadata + "}");
    Gadget gadget = json.unmarshal("{" + metadata + "}", Gadget.class);
    gadget.getMetadata().setFinalizers(List.of("f"));

    Answers.is(cluster.update(Gadget.KIND, gadget), WriteOutcome.Done.class);

    assertThat(server.requestsSoFar()).contains(list + "?fieldSelector=metadata.name%3Dg&limit=0");
    assertThat(nextPut().getUtf8Body()).contains("\"newer\":1", "\"finalizers\":[\"f\"]");
    Answers.is(cluster.update(Gadget.KIND, gadget), WriteOutcome.NotFound.class);
    assertThat(Answers.of(cluster.update(Gadget.KIND, gadget)).describe()).contains("cannot get");
  }

  @Test
  void theSchemaHasEveryFieldOfTheModelClasses() {
    List.of(ResourceClaim.class, ResourceClaimTemplate.class, DeviceClass.class).forEach(this::assertCovered);
  }

  private void assertCovered(Class<?> bean) {
    ObjectNode members = JsonNodeFactory.instance.objectNode();
    for (var field : bean.getDeclaredFields()) {
      JsonProperty property = field.getAnnotation(JsonProperty.class);
      if (property != null) {
        members.putNull(property.value());
        var type = field.getGenericType() instanceof ParameterizedType list ? list.getActualTypeArguments()[0] : field.getType();
        if (type instanceof Class<?> nested && nested.getName().startsWith("io.fabric8")) {
          assertCovered(nested);
        }
      }
    }
    assertThat(ProtobufSchema.unknownMembers(bean.getSimpleName(), members)).as(bean.getName()).isEmpty();
  }

  private ResourceClaim store(String parameters) {
    String text = """
        {"metadata":{"name":"c","namespace":"team","resourceVersion":"5"},"newer":"newer",
         "spec":{"devices":{"config":[{"opaque":{"driver":"d","parameters":%s}}]}}}""".formatted(parameters);
    byte[] binary = envelope(field(1, METADATA, NEWER), spec(parameters), NEWER);
    server.answer(
        "GET " + CLAIM,
        request -> PlayedApiServer.response(200, "")
            .setBody(request.getHeader("Accept").contains("protobuf") ? binary : text.getBytes(UTF_8)));
    server.answerOnce("PUT " + CLAIM, 200, text);
    server.answerOnce("PUT " + CLAIM + "/status", 200, text);
    return json.unmarshal(text, ResourceClaim.class);
  }

  private RecordedRequest nextPut() throws InterruptedException {
    RecordedRequest request = server.nextRequest();
    return request.getMethod().equals("PUT") ? request : nextPut();
  }

  private static byte[] envelope(ByteString... fields) {
    return ByteString.copyFromUtf8("k8s\0").concat(field(1, field(2, "ResourceClaim"))).concat(field(2, fields)).toByteArray();
  }

  private static ByteString spec(String parameters) {
    return field(2, field(1, field(3, field(2, opaque(parameters)))));
  }

  private static ByteString opaque(String parameters) {
    return field(1, field(1, "d"), field(2, field(1, parameters)));
  }

  private static ByteString field(int number, String text) {
    return field(number, ByteString.copyFromUtf8(text));
  }

  private static ByteString field(int number, ByteString... content) {
    return UnknownFieldSet.newBuilder().mergeLengthDelimitedField(number, ByteString.copyFrom(List.of(content))).build().toByteString();
  }
}
