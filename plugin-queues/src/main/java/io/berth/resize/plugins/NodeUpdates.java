package io.berth.resize.plugins;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Arrays;
import java.util.List;

/** Tells the updates of a node that can change shares or a filter's answer from those that cannot, such as heartbeats. */
final class NodeUpdates {
  private NodeUpdates() {}

  static boolean affectsScheduling(Node before, Node after) {
    return !schedulingFields(before).equals(schedulingFields(after));
  }

  private static List<?> schedulingFields(Node node) {
    ObjectMeta meta = node.getMetadata();
    NodeStatus status = requireNonNullElseGet(node.getStatus(), NodeStatus::new);
    List<String> conditions = requireNonNullElse(status.getConditions(), List.<NodeCondition>of()).stream()
        .map(condition -> condition.getType() + "=" + condition.getStatus()).toList();
    return Arrays.asList(
        meta.getLabels(), meta.getAnnotations(), node.getSpec(), status.getAllocatable(), status.getDeclaredFeatures(), conditions);
  }
}
