package io.berth.examples.custom;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Binds a pod labelled {@code approval=required} only after a service has answered {@code GET url/namespace/name} with 200. */
public final class Approval implements PermitPlugin, EnqueueExtensions {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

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
  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public Approval(Handle handle, Args args) {
    this.handle = handle;
    this.args = args;
  }

  @Override
  public String name() {
    return "Approval";
  }

  @Override
  public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
    if (!"required".equals(pod.labels().get("approval"))) {
      return PermitDecision.allow();
    }
    if (args.url().isEmpty()) {
      return PermitDecision.reject(Status.unresolvable("no approval service is configured; set url in the args of Approval"));
    }
    URI uri = URI.create(args.url().get().toString().replaceFirst("/?$", "/") + pod.key());
    handle.explainWait(pod, name(), "asking the approval service");
    handle.blocking(() -> ask(uri)) // Runs on a worker; the following steps run on the scheduler's thread.
        .exceptionally(failure -> Status.unschedulable("the approval service failed: " + failure.getCause()))
        .thenAccept(answer -> decide(pod, answer));
    return PermitDecision.waitAtMost(TIMEOUT.multipliedBy(3));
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
      Duration delay = args.retryAfter().orElse(Duration.ofMinutes(1));
      handle.timers().schedule(delay, () -> handle.schedulingExecutor().execute(() -> handle.activate(pod)));
    }
  }

  /** Returns the one event that helps, so that other changes in the cluster cause no calls to the service. */
  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(ClusterEventWithHint.on(EventResource.TARGET_POD, ActionType.UPDATE_POD_LABEL));
  }
}
