package io.berth.examples.custom;

import static java.util.stream.Collectors.toUnmodifiableSet;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.LifecycleExtensions;
import io.berth.framework.Status;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.metrics.Counter;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Keeps pods off the nodes that a service lists, one on each line. While the service fails, its last answer counts. */
public final class HotNodes implements FilterPlugin, EnqueueExtensions, LifecycleExtensions {
  private static final EventResource<Object> ANSWERS = EventResource.published("HotNodes/Answers", Object.class);
  private static final Status HOT = Status.unresolvable("node(s) are too hot");

  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Handle handle;
  private final URI url;
  private final Duration timeout;
  private final Counter failures;
  private Set<String> hot = Set.of();
  private boolean polling;

  public HotNodes(Handle handle, URI url, Duration timeout) {
    this.handle = handle;
    this.url = url;
    this.timeout = timeout;
    failures = handle.metrics().counter("hot_nodes_failed_polls_total", "Polls that have failed or timed out.");
  }

  @Override
  public String name() {
    return "HotNodes";
  }

  @Override
  public void start() {
    poll();
    handle.every(Duration.ofSeconds(10), this::poll);
  }

  private void poll() {
    if (polling) {
      return; // One call at a time, or a service that hangs would take all workers.
    }
    polling = true;
    handle.blocking(this::fetch).whenComplete((answer, failure) -> {
      polling = false;
      if (failure == null) {
        update(answer);
      } else {
        failures.increment();
      }
    });
  }

  /** Runs on a worker. The time-out of an HttpRequest would not cover the body. */
  private Set<String> fetch() throws Exception {
    Future<HttpResponse<String>> request = http.sendAsync(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString());
    try {
      return parse(request.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
    } finally {
      request.cancel(true);
    }
  }

  private static Set<String> parse(HttpResponse<String> response) throws IOException {
    if (response.statusCode() != 200) {
      throw new IOException("HTTP " + response.statusCode());
    }
    return response.body().lines().collect(toUnmodifiableSet());
  }

  private void update(Set<String> answer) {
    if (!answer.equals(hot)) {
      hot = answer;
      handle.nodeChanges().allChanged();
      handle.publisher().publish(ClusterEvent.of(ANSWERS, ActionType.UPDATE), null, answer);
    }
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    return hot.contains(node.name()) ? HOT : Status.SUCCESS;
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(ClusterEventWithHint.on(ANSWERS, ActionType.UPDATE), ClusterEventWithHint.on(EventResource.NODE, ActionType.ADD));
  }
}
