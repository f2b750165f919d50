package io.berth.testserver;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.mockwebserver.http.Dispatcher;
import io.fabric8.mockwebserver.http.MockResponse;
import io.fabric8.mockwebserver.http.RecordedRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The paths of the server. Requests are answered on the thread that delivers the cluster's changes, so each list and watch includes all
 * that was written before it.
 */
final class Routes extends Dispatcher {
  private final InMemoryCluster cluster;
  private final ServerThreads threads;
  private final Map<ResourceKind<?>, Resource<?>> resources = new HashMap<>();

  Routes(InMemoryCluster cluster, ServerThreads threads) {
    this.cluster = cluster;
    this.threads = threads;
  }

  static MockResponse reply(int code, JsonNode body) {
    return new MockResponse().setResponseCode(code).setHeader("Content-Type", "application/json").setBody(body.toString());
  }

  @Override
  public MockResponse dispatch(RecordedRequest request) {
    try {
      String path = request.getPath().replaceFirst("/?(\\?.*)?$", "");
      return switch (path) {
        case "/healthz", "/livez", "/readyz" -> new MockResponse().setResponseCode(200).setBody("ok");
        case "/version" -> reply(200, JsonMapper.shared().valueToTree(Map.of("major", "1", "minor", "38", "gitVersion", "v1.38.0")));
        default -> new Discovery(cluster.kinds()).at(path).map(document -> reply(200, document))
            .orElseGet(() -> answer(ApiRequest.of(request), request.getHeader("Upgrade") != null));
      };
    } catch (RuntimeException e) {
      ApiException refusal = refusal(e instanceof CompletionException ? requireNonNullElse(e.getCause(), e) : e);
      return reply(refusal.code, refusal.status());
    }
  }

  private static ApiException refusal(Throwable failure) {
    if (failure instanceof ApiException refusal) {
      return refusal;
    }
    if (failure instanceof KubernetesClientException && failure.getCause() instanceof JacksonException cause) {
      return ApiException.badRequest(cause.toString()); // the wrapper's message names no field
    }
    boolean isBadInput =
        failure instanceof JacksonException || failure instanceof KubernetesClientException || failure instanceof IllegalArgumentException;
    return isBadInput ? ApiException.badRequest(failure.toString()) : new ApiException(500, "InternalError", failure.toString());
  }

  private MockResponse answer(ApiRequest request, boolean isWebSocket) {
    ResourceKind<?> kind = cluster.kinds().stream()
        .filter(each -> each.apiVersion().equals(request.apiVersion()) && each.plural().equals(request.plural())).findFirst()
        .orElseThrow(() -> new ApiException(404, "NotFound",
            "the test server has no " + request.apiVersion() + "/" + request.plural() + "; give its kind to TestApiServer.start"));
    // Two tasks, because a new resource gets its first list in a task between them.
    Resource<?> resource = CompletableFuture
        .<Resource<?>>supplyAsync(() -> resources.computeIfAbsent(kind, key -> new Resource<>(cluster, key, threads)), threads.main())
        .join();
    return CompletableFuture.supplyAsync(() -> resource.answer(request, isWebSocket), threads.main()).join();
  }
}
