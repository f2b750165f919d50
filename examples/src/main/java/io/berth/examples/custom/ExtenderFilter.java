package io.berth.examples.custom;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toUnmodifiableSet;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.LifecycleExtensions;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Calls the verb {@code filter} of a kube-scheduler extender that is {@code nodeCacheCapable}, for the pods that request one resource.
 *
 * <p>Filter cannot wait for a service. So the plugin asks about all nodes as soon as a pod is pending, PreEnqueue holds the pod until the
 * first answer, and Filter only reads the latest answer. A pod that still waits is asked about again each minute, and when a node is added.
 */
public final class ExtenderFilter implements PreEnqueuePlugin, FilterPlugin, EnqueueExtensions, LifecycleExtensions {
  public static final String NAME = "ExtenderFilter";
  private static final Duration REFRESH = Duration.ofMinutes(1);
  /** Spares the extender, since each call is about all nodes. */
  private static final int MAX_CALLS = 4;
  private static final Status ASKING = Status.unschedulable("waiting for the extender's answer");

  /**
   * The plugin's {@code args}, named after the fields of an entry in {@code extenders}.
   *
   * @param url the {@code urlPrefix} with the {@code filterVerb}
   * @param httpTimeout five seconds by default
   * @param ignorable whether a pod may use all nodes if the call fails
   */
  public record Args(URI url, String managedResource, Optional<Duration> httpTimeout, boolean ignorable) {
    public Args {
      if (url == null || !url.toString().matches("https?://.+") || managedResource == null) {
        throw new IllegalArgumentException("set managedResource, and a url that starts with http:// or https://");
      }
    }
  }

  /** The nodes that a pod may use, and the status of all others. */
  private record Answer(Set<String> nodes, Status otherwise) {}

  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final KubernetesSerialization json = new KubernetesSerialization();
  private final Handle handle;
  private final Args args;
  private final Set<String> nodeNames = new TreeSet<>();
  // By the UID of a pod.
  private final Map<String, PodInfo> pending = new LinkedHashMap<>();
  private final Map<String, Answer> answers = new HashMap<>();
  private final Set<String> due = new LinkedHashSet<>();
  private final Set<String> inFlight = new HashSet<>();

  public ExtenderFilter(Handle handle, Args args) {
    this.handle = handle;
    this.args = args;
    handle.informer(ResourceKind.PODS).addHandler(ResourceEventHandler.onChange(this::podChanged));
    Informer<Node> nodes = handle.informer(ResourceKind.NODES);
    nodes.addHandler(ResourceEventHandler.onChange(node -> {
      String name = node.getMetadata().getName();
      if (nodes.get(name) == null) {
        nodeNames.remove(name);
      } else if (nodeNames.add(name)) {
        askAboutAll();
      }
    }));
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void start() {
    askAboutAll();
    handle.every(REFRESH, this::askAboutAll);
  }

  private boolean isManaged(PodInfo pod) {
    return pod.resources().incoming().get(ResourceName.of(args.managedResource())) > 0;
  }

  @Override
  public Status preEnqueue(PodInfo pod) {
    return isManaged(pod) && !answers.containsKey(pod.uid()) ? ASKING : Status.SUCCESS;
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    Answer answer = answers.get(pod.uid());
    if (answer == null) {
      return isManaged(pod) ? Status.unresolvable(ASKING.message()) : Status.SUCCESS;
    }
    return answer.nodes().contains(node.name()) ? Status.SUCCESS : answer.otherwise();
  }

  /** No event helps, since the plugin activates a pod whose answer has changed. */
  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of();
  }

  private void podChanged(Pod changed) {
    String uid = changed.getMetadata().getUid();
    PodInfo pod = handle.pod(changed.getMetadata().getNamespace() + "/" + changed.getMetadata().getName());
    if (pod == null || !pod.uid().equals(uid) || !pod.nodeName().isEmpty()) {
      pending.remove(uid);
      answers.remove(uid);
      due.remove(uid);
    } else if (pod.schedulerName().equals(handle.profileName()) && isManaged(pod) && pending.put(uid, pod) == null) {
      due.add(uid);
      handle.schedulingExecutor().execute(this::startCalls);
    }
  }

  private void askAboutAll() {
    due.addAll(pending.keySet());
    handle.schedulingExecutor().execute(this::startCalls);
  }

  /** Makes one call at a time for a pod, so that an older answer cannot replace a newer one. A standby and a fit check make none. */
  private void startCalls() {
    int free = handle.planning().isRunning() ? MAX_CALLS - inFlight.size() : 0;
    for (String uid : due.stream().filter(each -> !inFlight.contains(each)).limit(free).toList()) {
      due.remove(uid);
      inFlight.add(uid);
      PodInfo pod = requireNonNull(pending.get(uid));
      List<String> nodes = List.copyOf(nodeNames);
      handle.blocking(() -> ask(pod.pod(), nodes)) // Runs on a worker; the following steps run on the scheduler's thread.
          .exceptionally(failure -> afterFailure(failure, nodes)).thenAccept(answer -> answered(pod, answer));
    }
  }

  private void answered(PodInfo pod, Answer answer) {
    inFlight.remove(pod.uid());
    if (pending.containsKey(pod.uid()) && !answer.equals(answers.put(pod.uid(), answer))) {
      handle.activate(pod);
    }
    startCalls();
  }

  private Answer afterFailure(Throwable failure, List<String> nodes) {
    return new Answer(args.ignorable() ? Set.copyOf(nodes) : Set.of(), Status.unresolvable("the extender failed: " + failure.getCause()));
  }

  /** Runs on a worker. The time-out of an HttpRequest would not cover the body. */
  private Answer ask(Pod pod, List<String> nodes) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(args.url()).header("Content-Type", "application/json")
        .POST(BodyPublishers.ofString(json.asJson(Map.of("Pod", pod, "NodeNames", nodes)))).build();
    Future<HttpResponse<String>> call = http.sendAsync(request, BodyHandlers.ofString());
    try {
      return parse(call.get(args.httpTimeout().orElse(Duration.ofSeconds(5)).toMillis(), TimeUnit.MILLISECONDS));
    } finally {
      call.cancel(true);
    }
  }

  /** A refused node is unresolvable, because the plugin cannot tell whether an eviction would change the answer. */
  private Answer parse(HttpResponse<String> response) throws IOException {
    if (response.statusCode() != 200) {
      throw new IOException("HTTP " + response.statusCode());
    }
    Map<String, Object> result = new TreeMap<>(String.CASE_INSENSITIVE_ORDER); // as Go reads JSON
    Map<?, ?> body = json.unmarshal(response.body(), Map.class);
    body.forEach((key, value) -> result.put(String.valueOf(key), value));
    if (result.get("Error") instanceof String error && !error.isEmpty()) {
      throw new IOException(error);
    }
    List<?> nodes = result.get("NodeNames") instanceof List<?> names ? names : List.of();
    return new Answer(nodes.stream().map(String::valueOf).collect(toUnmodifiableSet()),
        Status.unresolvable("node(s) were refused by the extender"));
  }
}
