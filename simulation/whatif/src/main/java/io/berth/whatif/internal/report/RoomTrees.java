package io.berth.whatif.internal.report;

import io.berth.framework.disruption.RoomRequest;
import java.util.LinkedHashMap;
import java.util.Map;

/** The JSON form of requests for room, which {@code /waiting} and the report of a simulation share. */
public final class RoomTrees {
  private RoomTrees() {}

  /** Returns a new map with the request's plugin, cause, winners, victims and message. */
  public static Map<String, Object> of(RoomRequest request) {
    Map<String, Object> tree = new LinkedHashMap<>();
    tree.put("plugin", request.plugin());
    tree.put("cause", request.cause().toString());
    tree.put("winners", request.placements().stream().map(winner -> pod(winner.pod().key(), winner.node())).toList());
    tree.put("victims", request.victims().stream().map(victim -> pod(victim.pod().key(), victim.pod().nodeName())).toList());
    tree.put("message", request.toString());
    return tree;
  }

  private static Map<String, String> pod(String key, String node) {
    Map<String, String> tree = new LinkedHashMap<>();
    tree.put("pod", key);
    tree.put("node", node);
    return tree;
  }
}
