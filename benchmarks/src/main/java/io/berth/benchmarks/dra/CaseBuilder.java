package io.berth.benchmarks.dra;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds a case with one node and one pool, as JSON values in the format that both allocators read. */
final class CaseBuilder {
  private static final String DRIVER = "example.com";
  private static final String NODE = "node";
  /** The API server's limits for one slice. */
  private static final int DEVICES_PER_SLICE = 64;
  private static final int COUNTER_SETS_PER_SLICE = 8;

  private final List<Object> devices = new ArrayList<>();
  private final List<Object> counterSets = new ArrayList<>();
  private final List<Object> claims = new ArrayList<>();
  private final List<String> inUse = new ArrayList<>();

  /** Adds a device, and returns it for further fields. Its group is its socket, its PCIe root or its NIC. */
  Map<String, Object> device(String type, int group, boolean free) {
    String name = type + "-" + devices.size();
    Map<String, Object> device = new LinkedHashMap<>();
    device.put("name", name);
    device.put("attributes", Map.of("type", Map.of("string", type), "group", Map.of("int", group)));
    devices.add(device);
    if (!free) {
      inUse.add(DRIVER + "/" + NODE + "/" + name);
    }
    return device;
  }

  void counterSet(int gpu, Map<String, Integer> amounts) {
    counterSets.add(Map.of("name", "gpu-" + gpu, "counters", values(amounts)));
  }

  void partition(String type, int gpu, boolean free, Map<String, Integer> amounts) {
    device(type, gpu, free).put("consumesCounters", List.of(Map.of("counterSet", "gpu-" + gpu, "counters", values(amounts))));
  }

  static Map<String, Object> values(Map<String, Integer> amounts) {
    Map<String, Object> values = new TreeMap<>();
    amounts.forEach((name, amount) -> values.put(name, Map.of("value", amount.toString())));
    return values;
  }

  void claim(List<? extends Map<String, Object>> requests, List<? extends Map<String, Object>> constraints) {
    claims.add(Map.of("metadata", Map.of("namespace", "default", "name", "claim-" + claims.size()),
        "spec", Map.of("devices", Map.of("requests", requests, "constraints", constraints))));
  }

  /** Returns the fields that a request shares with an alternative, in a map that takes further ones. */
  static Map<String, Object> count(int count, String type) {
    String selector = "device.attributes['" + DRIVER + "'].type == '" + type + "'";
    return new LinkedHashMap<>(Map.of("deviceClassName", "any", "allocationMode", "ExactCount", "count", count,
        "selectors", List.of(Map.of("cel", Map.of("expression", selector)))));
  }

  static Map<String, Object> request(String name, Map<String, Object> exactly) {
    return Map.of("name", name, "exactly", exactly);
  }

  static Map<String, Object> sameGroup(String... requests) {
    return Map.of("matchAttribute", DRIVER + "/group", "requests", List.of(requests));
  }

  static Map<String, Object> distinctGroups() {
    return Map.of("distinctAttribute", DRIVER + "/group");
  }

  Map<String, Object> build(String name) {
    List<Map<String, Object>> contents = new ArrayList<>(split("sharedCounters", counterSets, COUNTER_SETS_PER_SLICE));
    contents.addAll(split("devices", devices, DEVICES_PER_SLICE));
    List<Object> slices = new ArrayList<>();
    for (Map<String, Object> content : contents) {
      Map<String, Object> spec = new LinkedHashMap<>(content);
      spec.putAll(Map.of("driver", DRIVER, "nodeName", NODE,
          "pool", Map.of("name", NODE, "generation", 1, "resourceSliceCount", contents.size())));
      slices.add(Map.of("metadata", Map.of("name", "slice-" + slices.size()), "spec", spec));
    }
    return Map.of("name", name, "features", List.of("DRAConsumableCapacity", "DRAPartitionableDevices", "DRAPrioritizedList"),
        "node", Map.of("metadata", Map.of("name", NODE)), "claims", claims, "resourceSlices", slices, "allocated", Map.of("devices", inUse),
        "deviceClasses", List.of(Map.of("metadata", Map.of("name", "any"), "spec", Map.of())));
  }

  private static List<Map<String, Object>> split(String field, List<Object> all, int size) {
    List<Map<String, Object>> parts = new ArrayList<>();
    for (int from = 0; from < all.size(); from += size) {
      parts.add(Map.of(field, all.subList(from, Math.min(all.size(), from + size))));
    }
    return parts;
  }
}
