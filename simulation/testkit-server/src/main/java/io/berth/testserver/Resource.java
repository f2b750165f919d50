package io.berth.testserver;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.EventRecorder;
import io.berth.framework.cluster.EvictionOutcome;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.RefusedException;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.mockwebserver.http.MockResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The verbs of one kind, as calls of the cluster. For the server's thread. */
final class Resource<T extends HasMetadata> {
  private final KubernetesSerialization json = new KubernetesSerialization();
  private final InMemoryCluster cluster;
  private final ResourceKind<T> kind;
  private final WriteRules rules;
  private final Feed<T> feed;

  Resource(InMemoryCluster cluster, ResourceKind<T> kind, ServerThreads threads) {
    this.cluster = cluster;
    this.kind = kind;
    this.rules = new WriteRules(kind);
    this.feed = new Feed<>(cluster.resourceVersion(), this::tree, threads);
    cluster.watch(kind, feed);
  }

  MockResponse answer(ApiRequest request, boolean isWebSocket) {
    String part = request.name().isEmpty() ? "collection" : request.subresource().isEmpty() ? "object" : request.subresource();
    String verb = request.method() + " " + part;
    if (List.of("binding", "eviction", "resize").contains(part) && !kind.equals(ResourceKind.PODS)) {
      throw new ApiException(404, "NotFound", kind + " has no subresource " + part);
    }
    if (isDryRun(request, verb) && !List.of("PUT object", "PUT resize").contains(verb)) {
      throw ApiException.badRequest("the test server has dry runs only for updates");
    }
    return switch (verb) {
      case "GET collection" ->
          List.of("true", "1").contains(request.parameter("watch")) ? watch(request, isWebSocket) : reply(page(request));
      case "GET object", "GET status", "GET resize" -> Routes.reply(200, tree(get(request)));
      case "POST collection" -> Routes.reply(201, tree(create(request)));
      case "PUT object", "PUT status", "PUT resize" -> Routes.reply(200, tree(write(request, _ -> request.json())));
      case "PATCH object", "PATCH status", "PATCH resize" -> Routes.reply(200,
          tree(write(request, stored -> Patches.apply(request.contentType(), tree(stored), request.json(), rules.isCustom()))));
      case "DELETE object" -> Routes.reply(200, tree(delete(reference(kind, request, preconditionUid(request.json())), request)));
      case "DELETE collection" -> deleteAll(request);
      case "POST binding" -> bind(request);
      case "POST eviction" -> evict(request);
      default -> throw new ApiException(405, "MethodNotAllowed", "the test server has no " + verb + " for " + kind);
    };
  }

  /** A deletion or an eviction may also ask for a dry run in its options. */
  private static boolean isDryRun(ApiRequest request, String verb) {
    return !request.parameter("dryRun").isEmpty() || (verb.startsWith("DELETE") && !request.json().path("dryRun").isEmpty())
        || (verb.equals("POST eviction") && !request.json().at("/deleteOptions/dryRun").isEmpty());
  }

  private Feed.Page page(ApiRequest request) {
    return feed.list(Selection.of(request), Long.parseLong("0" + request.parameter("limit")), request.parameter("continue"));
  }

  private MockResponse reply(Feed.Page page) {
    ObjectNode list = typed(JsonMapper.shared().createObjectNode()).put("kind", kind.kind() + "List");
    ObjectNode metadata = list.putObject("metadata").put("resourceVersion", Long.toString(page.version()));
    if (!page.next().isEmpty()) {
      metadata.put("continue", page.next());
    }
    list.putArray("items").addAll(page.items());
    return Routes.reply(200, list);
  }

  private MockResponse watch(ApiRequest request, boolean isWebSocket) {
    if (!isWebSocket) {
      throw ApiException.badRequest("the test server has watches only over WebSockets");
    }
    long from = Long.parseLong("0" + request.parameter("resourceVersion"));
    Duration lifetime = Duration.ofSeconds(Long.parseLong("0" + request.parameter("timeoutSeconds")));
    return new MockResponse().withWebSocketUpgrade(feed.watch(Selection.of(request), from, lifetime));
  }

  private T get(ApiRequest request) {
    return done(cluster.get(reference(kind, request, "")));
  }

  private T create(ApiRequest request) {
    T created = done(cluster.create(kind, bean(request, request.json())));
    if (created instanceof Event event && event.getRegarding() != null) {
      record(event);
    }
    return created;
  }

  /** Lets a test find the event in {@link InMemoryCluster#events}, as it would without the server. */
  private void record(Event event) {
    var about = event.getRegarding();
    var regarding = new ObjectRef<>(ResourceKind.metadataOf(text(about.getApiVersion()), text(about.getKind())),
        text(about.getNamespace()), text(about.getName()), text(about.getUid()));
    EventRecorder.Type type = "Warning".equals(event.getType()) ? EventRecorder.Type.WARNING : EventRecorder.Type.NORMAL;
    cluster.event(regarding,
        new EventNote(type, text(event.getReason()), text(event.getAction()), text(event.getNote()), text(event.getReportingController())));
  }

  /** The test's own thread may write the object between the read and the update. The request then applies to the newer version. */
  private T write(ApiRequest request, Function<T, JsonNode> bodyFor) {
    T stored = get(request);
    WriteOutcome<T> outcome = update(request, stored, bean(request, bodyFor.apply(stored)));
    return outcome instanceof WriteOutcome.Conflict && !get(request).equals(stored)
        ? write(request, bodyFor)
        : ApiException.resultOf(outcome);
  }

  private WriteOutcome<T> update(ApiRequest request, T stored, T given) {
    if (!request.name().equals(given.getMetadata().getName())) {
      throw ApiException.badRequest("the name of the object is not " + request.name() + ", which is the name in the URL");
    }
    T object = request.subresource().equals("resize") ? withPreconditionsOf(given, WriteRules.resized(tree(stored), tree(given))) : given;
    if (!request.parameter("dryRun").isEmpty()) {
      String version = stored.getMetadata().getResourceVersion();
      return version.equals(requireNonNullElse(object.getMetadata().getResourceVersion(), version))
          ? new WriteOutcome.Done<>(object)
          : new WriteOutcome.Conflict<>("the object has been modified");
    }
    return request.subresource().equals("status") ? updateStatus(stored, object) : now(cluster.update(kind, withStatusOf(stored, object)));
  }

  /** The cluster keeps the stored status by itself, but not the unknown fields in it. */
  private T withStatusOf(T stored, T given) {
    if (!rules.isCustom()) {
      return given;
    }
    ObjectNode next = tree(given);
    WriteRules.copy("status", tree(stored), next);
    return bean(next);
  }

  /** The cluster's own update of a status ignores all metadata, so a request that changes both is one write of the whole object. */
  private WriteOutcome<T> updateStatus(T stored, T given) {
    ObjectNode before = tree(stored);
    ObjectNode body = tree(given);
    ObjectNode next = rules.withMetadataOfStatusUpdate(before, body);
    boolean keepsMetadata = next.equals(before);
    WriteRules.copy("status", body, next);
    T whole = withPreconditionsOf(given, next);
    if (keepsMetadata && Objects.equals(UnknownFields.of(whole), UnknownFields.of(stored))) {
      return now(cluster.updateStatus(kind, given));
    }
    try {
      return new WriteOutcome.Done<>(cluster.update(whole));
    } catch (RefusedException changedMeanwhile) {
      return new WriteOutcome.Conflict<>(text(changedMeanwhile.getMessage()));
    }
  }

  /** Returns an edit of the stored object with the UID and the version that the request has, which the cluster then checks. */
  private T withPreconditionsOf(T given, ObjectNode edited) {
    T object = bean(edited);
    if (!text(given.getMetadata().getUid()).isEmpty()) {
      object.getMetadata().setUid(given.getMetadata().getUid());
    }
    if (!text(given.getMetadata().getResourceVersion()).isEmpty()) {
      object.getMetadata().setResourceVersion(given.getMetadata().getResourceVersion());
    }
    return object;
  }

  private T delete(ObjectRef<T> object, ApiRequest request) {
    requireVersion(object, request.json().at("/preconditions/resourceVersion"));
    String inQuery = request.parameter("gracePeriodSeconds");
    return done(cluster.delete(object, inQuery.isEmpty() ? gracePeriod(request.json()) : Long.valueOf(inQuery)));
  }

  private MockResponse deleteAll(ApiRequest request) {
    Feed.Page page = page(request);
    page.items().forEach(object -> delete(ObjectRef.of(kind, json.unmarshal(object.toString(), kind.type())), request));
    return reply(page);
  }

  /** Other requests and the controllers share this thread, so none of them can write between this check and the write that follows. */
  private void requireVersion(ObjectRef<?> object, JsonNode precondition) {
    String wanted = precondition.asString("");
    HasMetadata stored = cluster.get(object.kind(), object.namespace(), object.name());
    if (!wanted.isEmpty() && stored != null && !wanted.equals(stored.getMetadata().getResourceVersion())) {
      throw new ApiException(409, "Conflict", "the ResourceVersion in the precondition (" + wanted + ") does not match the ResourceVersion "
          + "in record (" + stored.getMetadata().getResourceVersion() + "). The object might have been modified");
    }
  }

  private MockResponse bind(ApiRequest request) {
    JsonNode binding = request.json();
    String node = binding.at("/target/name").asString("");
    if (node.isEmpty()) {
      throw new ApiException(422, "Invalid", "the binding has no target.name");
    }
    JsonNode metadata = binding.path("metadata");
    ObjectRef<Pod> pod = reference(ResourceKind.PODS, request, metadata.path("uid").asString(""));
    requireVersion(pod, metadata.path("resourceVersion"));
    done(cluster.bind(pod, node, texts(metadata.path("labels")), texts(metadata.path("annotations"))));
    return Routes.reply(201, ApiException.status(201, "Success"));
  }

  private static Map<String, String> texts(JsonNode map) {
    Map<String, String> texts = new LinkedHashMap<>();
    map.properties().forEach(entry -> texts.put(entry.getKey(), entry.getValue().asString()));
    return texts;
  }

  private MockResponse evict(ApiRequest request) {
    JsonNode options = request.json().path("deleteOptions");
    ObjectRef<Pod> pod = reference(ResourceKind.PODS, request, preconditionUid(options));
    requireVersion(pod, options.at("/preconditions/resourceVersion"));
    EvictionOutcome outcome = now(cluster.evict(pod, gracePeriod(options)));
    return switch (outcome) {
      case EvictionOutcome.Evicted _ -> Routes.reply(201, ApiException.status(201, "Success"));
      case EvictionOutcome.AlreadyGone _ -> throw new ApiException(404, "NotFound", "pods \"" + request.name() + "\" not found");
      case EvictionOutcome.Throttled _ -> throw new ApiException(429, "TooManyRequests", "Too many requests, please try again later.");
      case EvictionOutcome.Failed failed -> throw failed.message().contains("UID")
          ? new ApiException(409, "Conflict", failed.message())
          : new ApiException(500, "InternalError", failed.message());
      case EvictionOutcome.BlockedByBudget blocked -> {
        ObjectNode status =
            new ApiException(429, "TooManyRequests", "Cannot evict pod as it would violate the pod's disruption budget.").status();
        status.putObject("details").putArray("causes").addObject().put("reason", "DisruptionBudget").put("message", blocked.message());
        yield Routes.reply(429, status);
      }
    };
  }

  private static <R extends HasMetadata> ObjectRef<R> reference(ResourceKind<R> kind, ApiRequest request, String uid) {
    return new ObjectRef<>(kind, kind.namespaced() ? request.namespace() : "", request.name(), uid);
  }

  private static String preconditionUid(JsonNode deleteOptions) {
    return deleteOptions.at("/preconditions/uid").asString("");
  }

  private static @Nullable Long gracePeriod(JsonNode deleteOptions) {
    return deleteOptions.path("gracePeriodSeconds").isNumber() ? deleteOptions.path("gracePeriodSeconds").asLong() : null;
  }

  private T bean(ApiRequest request, JsonNode body) {
    if (!(body instanceof ObjectNode object)) {
      throw ApiException.badRequest("the body is not a JSON object");
    }
    ObjectNode metadata = object.withObjectProperty("metadata");
    String namespace = metadata.path("namespace").asString("");
    if (kind.namespaced() && !namespace.isEmpty() && !namespace.equals(request.namespace())) {
      throw ApiException.badRequest("the namespace of the object, " + namespace + ", is not the namespace in the URL");
    }
    metadata.put("namespace", kind.namespaced() ? request.namespace() : null);
    return bean(typed(object));
  }

  private T bean(ObjectNode object) {
    T bean = json.unmarshal(object.toString(), kind.type());
    if (rules.isCustom()) {
      UnknownFields.keep(bean, object, tree(bean));
    }
    return bean;
  }

  private ObjectNode tree(T object) {
    return typed(UnknownFields.restore((ObjectNode) JsonMapper.shared().readTree(json.asJson(object))));
  }

  private ObjectNode typed(ObjectNode object) {
    return object.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
  }

  private static String text(@Nullable String value) {
    return requireNonNullElse(value, "");
  }

  private static <R> R done(CompletionStage<WriteOutcome<R>> write) {
    return ApiException.resultOf(now(write));
  }

  /** A cluster without an interceptor answers at once. */
  private static <R> R now(CompletionStage<R> answer) {
    return answer.toCompletableFuture().join();
  }
}
