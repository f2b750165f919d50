package io.berth.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.admission.LiveResizeAdmission;
import io.berth.resize.admission.ResizeDecision;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.RecordingMetrics;
import io.berth.webhook.http.Reply;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class ResizeReviewHandlerTest {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final WebhookScope SCOPE = WebhookScope.ofSchedulers(List.of("kai")).excluding(List.of("kube-system"));
  private static final String POD = """
      {"metadata": {"namespace": "ns", "name": "a", "annotations": {"pod-group-name": "g"}, "managedFields": [{"fieldsV1": {}}]},
       "spec": {"schedulerName": "kai", "nodeName": "n1", "containers": [{"name": "c", "resources": {"requests": {"cpu": "%s"}}}]}}""";

  private final RecordingMetrics metrics = new RecordingMetrics();
  private final LiveResizeAdmission admission =
      LiveResizeAdmission.withLedger(EffectiveRequests.perContainer(), Duration.ofMinutes(1), () -> Instant.EPOCH);
  private final List<Pod> reviewed = new ArrayList<>();
  private ResizeReviewHandler handler = new ResizeReviewHandler(this::decide, SCOPE, FailurePolicy.IGNORE, metrics);

  @BeforeEach
  void fillQueue() {
    admission.put(KaiQueue.of("q", "").withLimit("cpu", 4000));
    admission.put(KaiPodGroup.of("ns", "g", "q"));
    admission.put(JSON.readValue(POD.formatted("2"), Pod.class));
    admission.podsSynced();
  }

  @Test
  void deniesGrowthPastTheLimitAsForbidden() {
    JsonNode response = respond(resizeTo("99"));

    assertThat(response.get("allowed").asBoolean()).isFalse();
    assertThat(response.at("/status/code").asInt()).isEqualTo(403);
    assertThat(response.at("/status/reason").asString()).isEqualTo("Forbidden");
    assertThat(response.at("/status/message").asString()).contains("ns/a", "delta 97000m");
    assertThat(metrics.value("berth_webhook_reviews_total", "denied", "OverLimit")).isEqualTo(1);
  }

  @Test
  void aPodWithoutAQueueGetsAWarningOnlyIfItsSchedulerIsNamed() {
    String review = resizeTo("3").replace("pod-group-name", "other");
    assertThat(respond(review).toString()).contains("was not checked against a queue");

    handler = new ResizeReviewHandler(this::decide, WebhookScope.ofAllSchedulers(), FailurePolicy.IGNORE, metrics);

    assertThat(allows(review)).isTrue();
    assertThat(respond(review).path("warnings")).isEmpty();
    assertThat(respond(resizeTo("3").replace("\"g\"", "\"missing\"")).toString()).contains("PodGroup missing was not found");
  }

  @Test
  void checksTheSubresourceDynamicToo() {
    assertThat(refusal(resizeTo("99").replace("resize", "dynamic"))).contains("delta 97000m");
    assertThat(allows(resizeTo("4").replace("resize", "dynamic"))).isTrue();
  }

  @Test
  void theScopeOfAllSchedulersChecksEachPodThatHasAQueue() {
    handler = new ResizeReviewHandler(this::decide, WebhookScope.ofAllSchedulers(), FailurePolicy.IGNORE, metrics);

    assertThat(refusal(resizeTo("99").replace("kai", "default-scheduler"))).contains("exceeds limit");
    assertThat(allows(resizeTo("99").replace("pod-group-name", "other"))).isTrue();
  }

  @Test
  void passesOnDryRunAndWarnings() {
    assertThat(allows(resizeTo("4").replace("false", "true"))).isTrue();
    assertThat(admission.reservations()).isZero();
    assertThat(allows(resizeTo("4"))).isTrue();
    assertThat(admission.reservations()).isOne();
    assertThat(respond(resizeTo("99").replace("\"g\"", "\"gone\"")).at("/warnings/0").asString()).contains("PodGroup gone");
  }

  @Test
  void allowsOtherResourcesSchedulersAndNamespacesWithoutALookUp() {
    String denied = resizeTo("99");

    assertThat(List.of(denied.replace("resize", ""), denied.replace("resize", "status"), denied.replace("UPDATE", "CREATE"),
        denied.replace("kai", "default-scheduler"), denied.replace("\"ns\"", "\"kube-system\""),
        review("null", "{\"spec\": 5}").replace("pods", "widgets"))).allMatch(this::allows);
    handler = new ResizeReviewHandler(this::decide, SCOPE.onlyIn(List.of("other")), FailurePolicy.FAIL, metrics);
    assertThat(allows(denied)).isTrue();
    assertThat(reviewed).isEmpty();
  }

  @Test
  void deniesAReviewWithAMissingOrUnreadablePod() {
    String pod = POD.formatted("2");

    assertThat(refusal(review("null", pod))).contains("lacks the old pod");
    assertThat(refusal(review(pod, "null"))).contains("lacks the new pod");
    assertThat(refusal(review(pod, "{}"))).contains("lacks the new pod");
    assertThat(refusal(resizeTo("3").replace("\"containers\": [", "\"containers\": [null, "))).contains("cannot be read");
    assertThat(refusal(resizeTo("3").replace("\"nodeName\"", "\"overhead\": {\"cpu\": {}}, \"nodeName\""))).contains("not a quantity");
    assertThat(refusal(review(pod, "[]"))).contains("cannot be read");
    assertThat(refusal(resizeTo("99").replace("\"kai\"", "5"))).contains("cannot be read");
    assertThat(List.of("-1", "lots", "1e999999999")).allSatisfy(cpu -> assertThat(refusal(resizeTo(cpu))).contains("not a quantity"));
  }

  @Test
  void passesOnAllMetadataButOnlyCpuAndMemoryOfTheResources() {
    respond(resizeTo("3").replace("\"name\": \"a\"", "\"name\": \"a\", \"ownerReferences\": [{\"kind\": \"Job\", \"name\": \"j\"}]")
        .replace("{\"cpu\"", "{\"example.com/new\": \"lots\", \"cpu\"")
        .replace("\"nodeName\"", "\"volumes\": 5, \"initContainers\": null, \"nodeName\""));

    assertThat(reviewed).singleElement().satisfies(pod -> {
      assertThat(pod.getMetadata().getOwnerReferences()).extracting("kind", "name").containsExactly(tuple("Job", "j"));
      assertThat(pod.getSpec().getContainers().get(0).getResources().getRequests()).containsOnlyKeys("cpu");
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"allocatedResources\": %s}", "{\"resources\": {\"requests\": %s}}",
    "{\"containerStatuses\": [{\"allocatedResources\": %s}]}", "{\"initContainerStatuses\": [{\"resources\": {\"requests\": %s}}]}",
    "{\"extraNodeAllocatableResources\": [{\"requests\": %s}]}"})
  void checksTheAmountsInThePodsStatus(String status) {
    String withStatus = "\"status\": " + status.formatted("{\"memory\": \"1e999999999\"}") + ", \"spec\"";

    assertThat(refusal(resizeTo("3").replace("\"spec\"", withStatus))).contains("memory is negative, too large");
  }

  @Test
  void passesOnOnlyValidCpusAndMemoryOfClaims() {
    String review = resizeTo("3").replace("\"spec\"", """
        "status": {"extraNodeAllocatableResources": [{"requests": {"cpu": "4", "example.com/new": "1"}}],
          "nodeAllocatableResourceClaimStatuses": [{"mapping": [{"name": "example.com/new", "quantity": "1"}],
            "overhead": [{"name": "memory", "perPod": "1Gi"}]}]}, "spec"\
        """);

    assertThat(allows(review)).isTrue();
    assertThat(reviewed.get(0).getStatus().toString()).contains("cpu=4", "1Gi").doesNotContain("example.com");
    assertThat(refusal(review.replace("1Gi", "1e999999999"))).contains("not a quantity");
    assertThat(refusal(review.replace("[{\"requests", "[null, {\"requests"))).contains("cannot be read");
  }

  @Test
  void answers400ToABodyThatIsNotAReview() {
    assertThat(List.of("", "null", "{}", "[", resizeTo("3") + "}", resizeTo("3").replace("/v1", "/v1beta1")))
        .allMatch(body -> handler.handle(body.getBytes(UTF_8)).status() == 400);
  }

  @ParameterizedTest
  @EnumSource(FailurePolicy.class)
  void theFailurePolicyDecidesForOwnPodsWhenTheStoreThrows(FailurePolicy policy) {
    handler = new ResizeReviewHandler((old, proposed, dryRun) -> {
      throw new IllegalStateException("the store is broken");
    }, SCOPE, policy, metrics);

    assertThat(allows(resizeTo("3"))).isEqualTo(policy == FailurePolicy.IGNORE);
    assertThat(respond(resizeTo("3")).toString()).contains("could not be checked");
    assertThat(allows(resizeTo("3").replace("kai", "other"))).isTrue();
  }

  private ResizeDecision decide(Pod old, Pod proposed, boolean dryRun) {
    reviewed.add(old);
    return admission.review(old, proposed, dryRun);
  }

  private static String resizeTo(String cpu) {
    return review(POD.formatted("2"), POD.formatted(cpu));
  }

  private static String review(String old, String proposed) {
    return """
        {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": {"uid": "u1", "namespace": "ns", "dryRun": false,
         "resource": {"group": "", "version": "v1", "resource": "pods"}, "subResource": "resize", "operation": "UPDATE",
         "oldObject": %s, "object": %s}}""".formatted(old, proposed);
  }

  private boolean allows(String review) {
    return respond(review).get("allowed").asBoolean();
  }

  private String refusal(String review) {
    assertThat(allows(review)).isFalse();
    return respond(review).at("/status/message").asString();
  }

  private JsonNode respond(String review) {
    Reply reply = handler.handle(review.getBytes(UTF_8));
    assertThat(reply.body()).contains("\"apiVersion\":\"admission.k8s.io/v1\"", "\"kind\":\"AdmissionReview\"", "\"uid\":\"u1\"");
    return JSON.readTree(reply.body()).get("response");
  }
}
