package io.berth.cluster;

import io.berth.cluster.KindResources.Selection;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.objects.internal.CompleteStatus;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Replaces an object without changing what its bean cannot represent.
 *
 * <ul>
 *   <li>fabric8's model classes keep unknown fields, so they are written as they are, in one request.
 *   <li>Opaque device parameters are the exception: the server compares them byte by byte, and its own JSON does not show those bytes.
 *       fabric8 has no protobuf support, so the stored object is read as protobuf and {@linkplain ProtobufEdit edited}.
 *   <li>A {@linkplain CompleteStatus complete status} is also written as it is.
 *   <li>Any other class may lack fields, so the stored object is read as JSON and {@linkplain JsonEdit edited}.
 * </ul>
 */
final class WriteBack {
  private static final String JSON = "application/json";

  /** How often an object without a resource version is read again when it changes between the read and the write. */
  private static final int MAX_REREADS = 5;

  private final RestCalls calls;
  private final KubernetesSerialization json;
  private final ResourceKind<?> kind;
  private final ObjectRef<?> ref;
  private final String path;
  private final String target;
  private final String text;
  private final String version;

  /** Takes a copy of the object; {@code subresource} is empty or begins with a slash. */
  <T extends HasMetadata> WriteBack(RestCalls calls, KubernetesSerialization json, ResourceKind<T> kind, T object, String subresource) {
    this.calls = calls;
    this.json = json;
    this.kind = kind;
    this.ref = ObjectRef.of(kind, object);
    this.path = KindResources.object(ref);
    this.target = path + subresource;
    this.text = json.asJson(object);
    this.version = Objects.requireNonNullElse(object.getMetadata().getResourceVersion(), "");
  }

  /** Returns the path of the object. */
  String path() {
    return path;
  }

  /** Writes the object. The stage never completes exceptionally. */
  CompletionStage<Answer> send() {
    return Transport.attempt(this::write)
        .exceptionally(failure -> Answer.refused(400, "cannot write " + path + ": " + Transport.unwrap(failure).getMessage()));
  }

  private CompletionStage<Answer> write() {
    if (ProtobufSchema.covers(kind) && !ProtobufSchema.survivesJson(kind.kind(), tree(text))) {
      return edit(ProtobufEdit.MEDIA_TYPE + ", " + JSON, MAX_REREADS);
    }
    boolean keepsUnknownFields = kind.type().getPackageName().startsWith(HasMetadata.class.getPackageName());
    // The server refuses an update of a custom resource that has no version.
    boolean isCompleteStatus = !target.equals(path) && !version.isEmpty() && kind.type().isAnnotationPresent(CompleteStatus.class);
    return keepsUnknownFields || isCompleteStatus ? calls.call("PUT", target, JSON, text) : edit(JSON, MAX_REREADS);
  }

  private CompletionStage<Answer> edit(String accept, int rereads) {
    return read(accept, stored -> ProtobufEdit.isProtobuf(stored.bytes()) ? putProtobuf(new ProtobufEdit(stored.bytes())) : putJson(stored))
        .thenCompose(answer -> answer.code() == 409 && version.isEmpty() && rereads > 0 ? edit(accept, rereads - 1) : completed(answer));
  }

  private CompletionStage<Answer> putJson(Answer response) {
    JsonNode stored = tree(response.body());
    String current = KnownObjects.metadata(stored, "resourceVersion");
    if (isStale(current)) {
      return conflict();
    }
    return calls.call("PUT", target, JSON, JsonEdit.apply(stored, before(response), after(current)).toString());
  }

  /** The server's JSON of the same version shows which fields the caller has changed. */
  private CompletionStage<Answer> putProtobuf(ProtobufEdit stored) {
    String current = stored.resourceVersion();
    if (isStale(current)) {
      return conflict();
    }
    return read(
        JSON,
        response -> {
          JsonNode before = before(response);
          return KnownObjects.metadata(before, "resourceVersion").equals(current)
              ? calls.put(target, ProtobufEdit.MEDIA_TYPE, stored.apply(kind.kind(), before, after(current)))
              : conflict();
        });
  }

  private CompletionStage<Answer> read(String accept, Function<Answer, CompletionStage<Answer>> next) {
    return calls
        .get(path, accept)
        .thenCompose(answer -> answer.code() == 403 && accept.equals(JSON) ? readByList(answer) : completed(answer))
        .thenCompose(answer -> answer.isSuccess() ? next.apply(answer) : completed(answer));
  }

  /** A role that allows a plugin to watch and update a kind need not allow {@code get}. */
  private CompletionStage<Answer> readByList(Answer forbidden) {
    WatchScope<?> scope = (kind.namespaced() ? kind.all().inNamespace(ref.namespace()) : kind.all()).named(ref.name());
    return calls.get(KindResources.list(new Selection<>(scope, ""), 0, ""), JSON)
        .thenApply(list -> list.code() == 403 ? forbidden : onlyItem(list));
  }

  private Answer onlyItem(Answer list) {
    if (!list.isSuccess()) {
      return list;
    }
    JsonNode items = tree(list.body()).path("items");
    return items.isEmpty() ? Answer.refused(404, path + " not found") : list.withBody(items.get(0).toString());
  }

  private boolean isStale(String current) {
    return !version.isEmpty() && !version.equals(current);
  }

  private JsonNode before(Answer stored) {
    return withoutManagedFields(tree(json.asJson(Beans.read(json, stored.body(), kind.type()))));
  }

  /** Watched objects lack them, which is no change. */
  private static JsonNode withoutManagedFields(JsonNode object) {
    object.withObjectProperty("metadata").remove("managedFields");
    return object;
  }

  private JsonNode after(String current) {
    JsonNode after = withoutManagedFields(tree(text));
    after.withObjectProperty("metadata").put("resourceVersion", current);
    return after;
  }

  private static JsonNode tree(String object) {
    return JsonMapper.shared().readTree(object);
  }

  private CompletionStage<Answer> conflict() {
    return completed(Answer.refused(409, path + ": the object has been modified; apply the change to the latest version and try again"));
  }

  private static CompletionStage<Answer> completed(Answer answer) {
    return CompletableFuture.completedFuture(answer);
  }
}
