package io.berth.benchmarks;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The shapes of the workloads' nodes. Each method returns a new node, or changes the one that it is given. */
final class Nodes {
  static final String HOST = "kubernetes.io/hostname";
  static final String ZONE = "topology.kubernetes.io/zone";
  static final String RACK = "topology.kubernetes.io/rack";

  private Nodes() {}

  static String name(int i) {
    return String.format(Locale.ROOT, "node-%05d", i);
  }

  /** Returns the default node of scheduler_perf. */
  static Node small(int i) {
    return sized(i, 4, 32);
  }

  /** Returns a node of 32 CPUs in one of ten zones. */
  static Node large(int i) {
    return offering(labelled(sized(i, 32, 256), ZONE, "zone-" + i % 10), "ephemeral-storage", "500Gi");
  }

  static Node inOneZone(int i) {
    return labelled(small(i), ZONE, "zone-0");
  }

  static Node inThreeZones(int i) {
    return labelled(small(i), ZONE, "zone-" + i % 3);
  }

  static Node inRacksOfHundred(int i) {
    return labelled(labelled(small(i), ZONE, "zone-" + i / 100), RACK, "rack-" + i / 100);
  }

  /** Returns a small node. The first one takes 90,000 pods. */
  static Node firstRoomy(int i) {
    return i == 0 ? offering(small(i), "pods", "90000") : small(i);
  }

  static Node sized(int i, int cpus, int gibibytes) {
    Node node = new Node();
    node.setMetadata(metadata(name(i)));
    NodeCondition ready = new NodeCondition();
    ready.setType("Ready");
    ready.setStatus("True");
    Map<String, Quantity> resources = new LinkedHashMap<>();
    node.setStatus(new NodeStatus());
    node.getStatus().setCapacity(resources);
    node.getStatus().setAllocatable(resources);
    node.getStatus().setConditions(List.of(ready));
    labelled(node, HOST, name(i));
    return offering(offering(offering(node, "cpu", Integer.toString(cpus)), "memory", gibibytes + "Gi"), "pods", "110");
  }

  static Node labelled(Node node, String key, String value) {
    node.getMetadata().getLabels().put(key, value);
    return node;
  }

  static Node offering(Node node, String resource, String amount) {
    node.getStatus().getAllocatable().put(resource, new Quantity(amount));
    return node;
  }

  /** Returns metadata whose UID is the name. */
  static ObjectMeta metadata(String name) {
    ObjectMeta metadata = new ObjectMeta();
    metadata.setName(name);
    metadata.setUid(name);
    return metadata;
  }

  static ObjectMeta metadata(String namespace, String name) {
    ObjectMeta metadata = metadata(name);
    metadata.setNamespace(namespace);
    return metadata;
  }
}
