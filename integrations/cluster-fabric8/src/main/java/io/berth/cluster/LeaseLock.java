package io.berth.cluster;

import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes the Lease of an election. Fields that it does not know are kept. Its requests wait behind no other. Thread-safe.
 *
 * <p>Source: client-go/tools/leaderelection/resourcelock/leaselock.go, v0.38.0-rc.0.
 */
final class LeaseLock {
  private final Transport transport;
  private final KubernetesSerialization json;
  private final Clock clock;
  private final LeaseOptions options;
  private final String collection;
  private final Duration limit;

  /** One version of the Lease. */
  record Lease(JsonNode object) {
    String holder() {
      return spec().path("holderIdentity").asString("");
    }

    Duration duration() {
      return Duration.ofSeconds(spec().path("leaseDurationSeconds").asInt(0));
    }

    JsonNode spec() {
      return object.path("spec");
    }
  }

  LeaseLock(Transport transport, KubernetesSerialization json, Clock clock, LeaseOptions options) {
    this.transport = transport;
    this.json = json;
    this.clock = clock;
    this.options = options;
    this.collection = "/apis/coordination.k8s.io/v1/namespaces/" + KindResources.encode(options.namespace()) + "/leases";
    // One request that hangs must leave time for another.
    this.limit = Collections.max(List.of(options.renewDeadline().dividedBy(2), Duration.ofSeconds(1)));
  }

  CompletionStage<Answer> get() {
    return send("GET", path(), null);
  }

  /** Acquires or renews the given version, or creates the Lease. */
  CompletionStage<Answer> claim(@Nullable Lease seen) {
    ObjectNode lease = seen == null ? blank() : (ObjectNode) seen.object().deepCopy();
    String now = RestEvents.MICRO_TIME.format(clock.instant());
    ObjectNode spec = lease.withObjectProperty("spec");
    if (seen == null || !seen.holder().equals(options.identity())) {
      spec.put("acquireTime", now).put("leaseTransitions", seen == null ? 0 : spec.path("leaseTransitions").asInt(0) + 1);
    }
    spec.put("holderIdentity", options.identity()).put("leaseDurationSeconds", options.leaseDuration().toSeconds()).put("renewTime", now);
    return seen == null ? send("POST", collection, lease) : send("PUT", path(), lease);
  }

  CompletionStage<Answer> release(Lease seen) {
    ObjectNode lease = (ObjectNode) seen.object().deepCopy();
    lease.withObjectProperty("spec").put("holderIdentity", "").put("leaseDurationSeconds", 1)
        .put("renewTime", RestEvents.MICRO_TIME.format(clock.instant()));
    return send("PUT", path(), lease);
  }

  /** Asks whether an update would be allowed, and changes nothing. */
  CompletionStage<Answer> rehearse(Lease seen) {
    return send("PUT", path() + "?dryRun=All", seen.object());
  }

  /** Returns the Lease in an answer, or {@code null} if it has none. */
  @Nullable Lease read(Answer answer) {
    try {
      JsonNode object = answer.isSuccess() ? JsonMapper.shared().readTree(answer.body()) : null;
      return object != null && object.has("metadata") ? new Lease(object) : null;
    } catch (RuntimeException unreadable) {
      return null;
    }
  }

  String describe(Answer answer) {
    return new AnswerStatuses(json).message(answer);
  }

  private ObjectNode blank() {
    ObjectNode lease = JsonNodeFactory.instance.objectNode().put("apiVersion", "coordination.k8s.io/v1").put("kind", "Lease");
    lease.putObject("metadata").put("namespace", options.namespace()).put("name", options.name());
    return lease;
  }

  private String path() {
    return collection + "/" + KindResources.encode(options.name());
  }

  private CompletionStage<Answer> send(String method, String path, @Nullable JsonNode body) {
    return transport.send(transport.request(path).method(method, "application/json", body == null ? null : body.toString()), limit);
  }
}
