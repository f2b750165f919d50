package io.berth.examples.custom;

import static java.util.stream.Collectors.toUnmodifiableSet;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NodeOnly;
import io.berth.framework.Polled;
import io.berth.framework.Status;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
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

/**
 * Keeps pods off the nodes that a service lists, one on each line. While the service fails, its last answer counts. All profiles share one
 * poll, so give them the same URL.
 */
public final class HotNodes implements FilterPlugin, NodeOnly, EnqueueExtensions {
  private static final Status HOT = Status.unresolvable("node(s) are too hot");

  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Polled<Set<String>> hot;

  public HotNodes(Handle handle, URI url, Duration timeout) {
    hot = handle.poll("hot-nodes", Duration.ofSeconds(10), timeout, () -> fetch(url));
  }

  @Override
  public String name() {
    return "HotNodes";
  }

  private Set<String> fetch(URI url) throws IOException, InterruptedException {
    HttpResponse<String> response = http.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException("HTTP " + response.statusCode());
    }
    return response.body().lines().collect(toUnmodifiableSet());
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    return hot.latest().orElse(Set.of()).contains(node.name()) ? HOT : Status.SUCCESS;
  }

  /** The scheduler also retries the rejected pods when the answer changes. */
  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(ClusterEventWithHint.on(EventResource.NODE, ActionType.ADD));
  }
}
