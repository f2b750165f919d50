package io.berth.examples.custom;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Status;
import io.berth.framework.WaitingPod;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.PodInfo;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Binds a pod labelled {@code approval=required} only after a service has answered {@code GET url/namespace/name} with 200. */
public final class Approval implements PermitPlugin, PreemptionExtensions, EnqueueExtensions {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Status ASKING = Status.unschedulable("asking the approval service");
  private static final Status NO_SERVICE = Status.unresolvable("no approval service is configured; set url in the args of Approval");

  /** The plugin's {@code args}: the service's address, and when to ask again after a refusal (default: one minute). */
  public record Args(Optional<URI> url, Optional<Duration> retryAfter) {
    public Args {
      if (url.isPresent() && !url.get().toString().matches("https?://.+")) {
        throw new IllegalArgumentException("url must start with http:// or https://");
      }
      if (retryAfter.isPresent() && retryAfter.get().toSeconds() < 1) {
        throw new IllegalArgumentException("retryAfter must be at least 1s");
      }
    }
  }

  private final Handle handle;
  private final Args args;
  /** The recent answers for pods that want to preempt, by UID. */
  private final Map<String, Status> answers = new HashMap<>();
  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public Approval(Handle handle, Args args) {
    this.handle = handle;
    this.args = args;
  }

  @Override
  public String name() {
    return "Approval";
  }

  private static boolean needsApproval(PodInfo pod) {
    return "required".equals(pod.labels().get("approval"));
  }

  @Override
  public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
    if (!needsApproval(pod)) {
      return PermitDecision.allow();
    }
    if (args.url().isEmpty()) {
      return PermitDecision.reject(NO_SERVICE);
    }
    handle.explainWait(pod, name(), ASKING.message());
    askService(pod).thenAccept(answer -> decide(pod, answer));
    return PermitDecision.waitAtMost(TIMEOUT.multipliedBy(3));
  }

  private CompletionStage<Status> askService(PodInfo pod) {
    URI uri = URI.create(args.url().orElseThrow().toString().replaceFirst("/?$", "/") + pod.key());
    return handle.blocking(() -> ask(uri)) // Runs on a worker; the following steps run on the scheduler's thread.
        .exceptionally(failure -> Status.unschedulable("the approval service failed: " + failure.getCause()));
  }

  /** Permit comes after the evictions. Without this rule, a pod that is refused there would evict again at each attempt. */
  @Override
  public PreemptionEligibility mayPreempt(PodInfo pod) {
    Status answer = needsApproval(pod) ? recentAnswer(pod) : Status.SUCCESS;
    return answer.isSuccess() ? PreemptionEligibility.ELIGIBLE : PreemptionEligibility.notEligible(answer.message());
  }

  private Status recentAnswer(PodInfo pod) {
    if (args.url().isEmpty()) {
      return NO_SERVICE;
    }
    if (answers.putIfAbsent(pod.uid(), ASKING) == null) {
      askService(pod).thenAccept(answer -> {
        keepUntilRetry(pod, answer);
        handle.activate(pod);
      });
    }
    return answers.getOrDefault(pod.uid(), ASKING);
  }

  private void keepUntilRetry(PodInfo pod, Status answer) {
    answers.put(pod.uid(), answer);
    handle.timers().schedule(args.retryAfter().orElse(Duration.ofMinutes(1)), () -> handle.schedulingExecutor().execute(() -> {
      answers.remove(pod.uid());
      if (!answer.isSuccess()) {
        handle.activate(pod);
      }
    }));
  }

  private Status ask(URI uri) throws Exception {
    var response = http.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding());
    try {
      int code = response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).statusCode();
      return code == 200 ? Status.SUCCESS : Status.unschedulable("not approved (HTTP " + code + ")");
    } finally {
      response.cancel(true);
    }
  }

  private void decide(PodInfo pod, Status answer) {
    WaitingPod waiting = handle.waitingPod(pod.uid());
    if (waiting == null) {
      return; // The pod was deleted or preempted, or has timed out.
    }
    if (answer.isSuccess()) {
      waiting.allow(name());
    } else if (waiting.reject(name(), answer.message())) {
      keepUntilRetry(pod, answer);
    }
  }

  /** Returns the one event that helps, so that other changes in the cluster cause no calls to the service. */
  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(ClusterEventWithHint.on(EventResource.TARGET_POD, ActionType.UPDATE_POD_LABEL));
  }
}
