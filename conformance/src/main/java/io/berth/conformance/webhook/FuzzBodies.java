package io.berth.conformance.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Reviews of one pod that holds 1 CPU in a queue with room for 3 more, damaged copies of them, and a model of the rules. */
final class FuzzBodies {
  static final int ROOM = 3;

  private static final JsonMapper JSON = JsonMapper.shared();
  private static final List<String> OTHER_VALUES = List.of(
      "null", "true", "0", "-9", "1e400", "\"\"", "\"x\"", "\"-9\"", "\"9e999999999\"", "\"\\u0000\\ud800\"", "[]", "[null]", "[{}]", "{}",
      "{\"cpu\":null}", "9".repeat(2000), "[".repeat(3000) + "]".repeat(3000));

  private final SplittableRandom random;
  private final JsonNode denied = JSON.readTree(review(9));
  private final List<JsonPointer> places = new ArrayList<>();

  FuzzBodies(SplittableRandom random) {
    this.random = random;
    collectPlaces(denied, JsonPointer.empty());
    places.remove(0);
  }

  static String pod(int cpu) {
    return """
        {"apiVersion":"v1","kind":"Pod",
         "metadata":{"namespace":"ns","name":"a","uid":"p","resourceVersion":"7","labels":{"a":"b"},"annotations":{"pod-group-name":"g"}},
         "spec":{"schedulerName":"kai","nodeName":"n1","initContainers":[],
                 "containers":[{"name":"c","image":"web","resources":{"requests":{"cpu":"%d","memory":"1Gi"}}}]},
         "status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}],
                   "containerStatuses":[{"name":"c","allocatedResources":{"cpu":"1"},"resources":{"requests":{"cpu":"1"}}}]}}"""
        .formatted(cpu);
  }

  static byte[] review(int cpu) {
    return """
        {"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{"uid":"u","namespace":"ns","dryRun":false,
         "resource":{"group":"","version":"v1","resource":"pods"},"subResource":"resize","operation":"UPDATE",
         "oldObject":%s,"object":%s}}""".formatted(pod(1), pod(cpu)).getBytes(UTF_8);
  }

  /** Returns a denied review with one byte changed. */
  byte[] corrupted() {
    byte[] body = JSON.writeValueAsBytes(denied);
    body[random.nextInt(body.length)] = (byte) random.nextInt(random.nextBoolean() ? 128 : 256);
    return body;
  }

  /** Returns a denied review in which one value is missing or has another type. */
  byte[] retyped() {
    JsonNode copy = denied.deepCopy();
    JsonPointer place = places.get(random.nextInt(places.size()));
    JsonNode parent = copy.at(place.head());
    if (parent instanceof ArrayNode array) {
      array.set(place.last().getMatchingIndex(), "HERE");
    } else if (random.nextInt(8) == 0) {
      ((ObjectNode) parent).remove(place.last().getMatchingProperty());
    } else {
      ((ObjectNode) parent).put(place.last().getMatchingProperty(), "HERE");
    }
    return copy.toString().replace("\"HERE\"", OTHER_VALUES.get(random.nextInt(OTHER_VALUES.size()))).getBytes(UTF_8);
  }

  /** Returns whether the rules can allow a body. Damage may turn a denied review into a valid one, say of another subresource. */
  static boolean mayBeAllowed(byte[] body) {
    try {
      JsonNode request = JSON.readTree(new String(body, UTF_8)).path("request");
      JsonNode old = request.path("oldObject");
      if (!text(request, "/subResource").equals("resize") || isOther(request, "/resource/group", "")
          || isOther(request, "/resource/resource", "pods") || isOther(request, "/operation", "UPDATE")) {
        return true;
      }
      if (!old.at("/spec/containers/0").isObject() || !request.at("/object/spec/containers/0").isObject()) {
        return false;
      }
      int held = Math.max(cpu(old, "/spec/containers/0/resources/requests"),
          Math.max(cpu(old, "/status/containerStatuses/0/allocatedResources"), cpu(old, "/status/containerStatuses/0/resources/requests")));
      return text(old, "/spec/nodeName").isEmpty() || isOther(old, "/metadata/namespace", "ns")
          || !text(old, "/metadata/annotations/pod-group-name").equals("g")
          || cpu(request, "/object/spec/containers/0/resources/requests") - held <= ROOM;
    } catch (JacksonException | NumberFormatException unreadable) {
      return false;
    }
  }

  private static boolean isOther(JsonNode node, String pointer, String expected) {
    return !text(node, pointer).isEmpty() && !text(node, pointer).equals(expected);
  }

  /** Throws if the value is neither absent nor a string. */
  private static String text(JsonNode node, String pointer) {
    JsonNode value = node.at(pointer);
    return value.isMissingNode() || value.isNull() ? "" : value.stringValue();
  }

  private static int cpu(JsonNode node, String list) {
    JsonNode value = node.at(list + "/cpu");
    return value.isMissingNode() ? 0 : Integer.parseUnsignedInt(value.asString());
  }

  private void collectPlaces(JsonNode node, JsonPointer place) {
    places.add(place);
    node.properties().forEach(field -> collectPlaces(field.getValue(), place.appendProperty(field.getKey())));
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      collectPlaces(node.get(i), place.appendIndex(i));
    }
  }
}
