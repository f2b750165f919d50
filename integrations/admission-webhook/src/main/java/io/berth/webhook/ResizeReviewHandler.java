package io.berth.webhook;

import io.berth.framework.metrics.Counter;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.resize.admission.ResizeDecision;
import io.berth.webhook.ReviewJson.Request;
import io.berth.webhook.ReviewJson.Review;
import io.berth.webhook.http.Reply;
import io.fabric8.kubernetes.api.model.GroupVersionResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * Answers AdmissionReview v1 requests for {@code pods/resize} and {@code pods/dynamic}. Requests outside of the scope are allowed without
 * calling the reviewer. Thread-safe if the reviewer is.
 */
public final class ResizeReviewHandler {
  /** The URL path of the webhook, the same as KAI-Scheduler's. */
  public static final String PATH = "/validate--v1-pod-resize";

  private static final Logger LOG = LoggerFactory.getLogger(ResizeReviewHandler.class);

  private final Reviewer reviewer;
  private final WebhookScope scope;
  private final FailurePolicy failurePolicy;
  private final Counter reviews;

  /** The decision behind the webhook. */
  @FunctionalInterface
  public interface Reviewer {
    /** Decides without blocking. The pods have only their metadata, placement, and the CPU and memory of their requests and claims. */
    ResizeDecision review(Pod old, Pod proposed, boolean dryRun);
  }

  /** Creates a handler. The failure policy decides if the reviewer throws. */
  public ResizeReviewHandler(Reviewer reviewer, WebhookScope scope, FailurePolicy failurePolicy, SchedulerMetrics metrics) {
    this.reviewer = reviewer;
    this.scope = scope;
    this.failurePolicy = failurePolicy;
    this.reviews = metrics.counter("berth_webhook_reviews_total", "Admission reviews by result and reason.", "result", "reason");
    reviews.add(0, failurePolicy == FailurePolicy.FAIL ? "denied" : "allowed", "Error"); // alerts need the first increase
  }

  /** Returns the answered review, or status 400 if the body is not a review that can be answered. */
  public Reply handle(byte[] body) {
    Review review;
    try {
      review = ReviewJson.read(body);
    } catch (JacksonException e) {
      return malformed(e.getOriginalMessage());
    }
    if (review == null || review.hasOtherType()) {
      return malformed("it has another apiVersion or kind");
    }
    Request request = review.request();
    if (request == null || isEmpty(request.uid())) {
      return malformed("request.uid is missing");
    }
    AdmissionResponse response = respond(request);
    response.setUid(request.uid());
    return Reply.of(200, "application/json", ReviewJson.write(response));
  }

  private AdmissionResponse respond(Request request) {
    GroupVersionResource resource = request.resource();
    if (resource == null || isEmpty(resource.getResource()) || isEmpty(request.operation())) {
      return invalid("request.resource or request.operation is missing");
    }
    boolean canResize = "resize".equals(request.subResource()) || "dynamic".equals(request.subResource());
    if (!isEmpty(resource.getGroup()) || !resource.getResource().equals("pods") || !canResize || !"UPDATE".equals(request.operation())) {
      return allow("OtherResource");
    }
    String namespace = request.namespace();
    if (namespace != null && !namespace.isEmpty() && !scope.coversNamespace(namespace)) {
      return allow("OtherNamespace");
    }
    Pod old;
    Pod proposed;
    try {
      old = completePod(ReviewJson.pod(request.oldObject()));
      proposed = completePod(ReviewJson.pod(request.object()));
    } catch (JacksonException e) {
      return invalid("a pod of the review cannot be read: " + e.getOriginalMessage());
    }
    if (old == null || proposed == null) {
      return invalid("the review lacks the " + (old == null ? "old pod (request.oldObject)" : "new pod (request.object)")
          + ", or that pod's name or containers");
    }
    if (!scope.coversScheduler(old.getSpec().getSchedulerName()) && !scope.coversScheduler(proposed.getSpec().getSchedulerName())) {
      return allow("OtherScheduler");
    }
    if (isEmpty(old.getMetadata().getNamespace())) {
      old.getMetadata().setNamespace(request.namespace());
    }
    return decide(old, proposed, Boolean.TRUE.equals(request.dryRun()));
  }

  private AdmissionResponse decide(Pod old, Pod proposed, boolean dryRun) {
    ResizeDecision decision;
    try {
      decision = reviewer.review(old, proposed, dryRun);
    } catch (RuntimeException e) {
      LOG.error("cannot decide on a resize; the failure policy {} applies", failurePolicy, e);
      String message = "the resize could not be checked against its queue; see the webhook's log";
      return failurePolicy == FailurePolicy.FAIL ? deny("Error", 500, "InternalError", message) : warn(allow("Error"), List.of(message));
    }
    if (scope.schedulerNames().isEmpty() && decision.reason().equals("NoPodGroup")) {
      return allow(decision.reason()); // the pods of most schedulers are not meant to have a queue
    }
    return warn(decision.allowed() ? allow(decision.reason()) : deny(decision.reason(), 403, "Forbidden", decision.message()),
        decision.warnings());
  }

  private static @Nullable Pod completePod(@Nullable Pod pod) {
    return pod != null && "Pod".equals(pod.getKind())
        && pod.getMetadata() != null && !isEmpty(pod.getMetadata().getName())
        && pod.getSpec() != null && pod.getSpec().getContainers() != null && !pod.getSpec().getContainers().isEmpty() ? pod : null;
  }

  private AdmissionResponse allow(String reason) {
    reviews.increment("allowed", reason);
    var response = new AdmissionResponse();
    response.setAllowed(true);
    return response;
  }

  private AdmissionResponse deny(String reason, int code, String statusReason, String message) {
    reviews.increment("denied", reason);
    var response = new AdmissionResponse();
    response.setAllowed(false);
    var status = new Status();
    status.setStatus("Failure");
    status.setCode(code);
    status.setReason(statusReason);
    status.setMessage(message);
    response.setStatus(status);
    return response;
  }

  private AdmissionResponse invalid(String why) {
    return deny("InvalidReview", 400, "BadRequest", "resize refused: " + why);
  }

  private static AdmissionResponse warn(AdmissionResponse response, List<String> warnings) {
    response.setWarnings(warnings);
    return response;
  }

  private Reply malformed(String why) {
    reviews.increment("error", "MalformedRequest");
    return Reply.text(400, "the body is not an AdmissionReview of admission.k8s.io/v1: " + why);
  }

  private static boolean isEmpty(@Nullable String text) {
    return text == null || text.isEmpty();
  }
}
