package io.berth.conformance;

import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Recognizes one deliberate difference in claim nomination. While a victim's claim settles, upstream counts its counters and the hold that
 * replaces them both, so a second preemptor has to wait. Berth counts them once.
 */
final class SettlingCounters {
  private SettlingCounters() {}

  /** Returns whether, in this step, Berth serves a pod on a node where upstream counts twice and leaves that pod waiting. */
  static boolean servedEarlier(JsonNode script, JsonNode expected, JsonNode actual) {
    return actual.path("pods").propertyStream().anyMatch(pod -> {
      String node = target(pod.getValue());
      JsonNode upstreams = expected.path("pods").path(pod.getKey());
      return upstreams.has("in") && target(upstreams).isEmpty() && hasCounters(script, node) && isCountedTwice(expected, node);
    });
  }

  private static String target(JsonNode pod) {
    return pod.path(pod.has("node") ? "node" : "nominated").asString("");
  }

  private static boolean hasCounters(JsonNode script, String node) {
    return script.findParents("sharedCounters").stream().anyMatch(slice -> node.equals(slice.path("nodeName").asString("")));
  }

  private static boolean isCountedTwice(JsonNode step, String node) {
    JsonNode pods = step.path("pods");
    return pods.valueStream().anyMatch(pod -> node.equals(pod.path("nominated").asString("")))
        && step.path("claims").valueStream()
            .filter(claim -> texts(claim.path("devices")).anyMatch(device -> device.contains("/" + node + "/")))
            .anyMatch(claim -> texts(claim.path("reservedFor")).noneMatch(consumer -> pods.has("default/" + consumer)));
  }

  private static Stream<String> texts(JsonNode list) {
    return list.valueStream().map(JsonNode::asString);
  }
}
