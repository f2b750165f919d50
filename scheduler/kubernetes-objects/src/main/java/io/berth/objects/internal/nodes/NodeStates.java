package io.berth.objects.internal.nodes;

import io.berth.framework.internal.Timestamps;
import io.berth.objects.internal.ObjectTimes;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Taint;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognises the nodes that have not started, that have failed, or that are being removed. */
public final class NodeStates {

  /** The time that the cluster autoscaler gives a registered node to become ready. An older node does not count as starting. */
  public static final Duration LONGEST_START = Duration.ofMinutes(15);

  public static final String NOT_READY = "node.kubernetes.io/not-ready";
  public static final String UNREACHABLE = "node.kubernetes.io/unreachable";

  /** The beginnings of taints that are removed when a node has started. */
  private static final List<String> STARTUP_TAINTS = List.of(NOT_READY, "node.kubernetes.io/network-unavailable",
      "node.cloudprovider.kubernetes.io/uninitialized", "karpenter.sh/unregistered", "startup-taint.cluster-autoscaler.kubernetes.io/",
      "ignore-taint.cluster-autoscaler.kubernetes.io/", "readiness.k8s.io/");

  /** The ending of the taints that network and storage agents remove when they have started. */
  private static final String AGENT_TAINT = "/agent-not-ready";

  /** The keys of labels and taints by which clouds, autoscalers and the GPU operator mark a node with GPUs. */
  private static final Pattern GPU_MARK =
      Pattern.compile(".*[/-]accelerator|accelerator|.*/gpu(\\.present|\\.product)?|.*-gpu-(count|name)");

  private NodeStates() {}

  public static boolean isStartupTaint(String key) {
    return STARTUP_TAINTS.stream().anyMatch(key::startsWith) || key.endsWith(AGENT_TAINT);
  }

  public static boolean isLeaving(Node node) {
    return NodeRemoval.of(node).isPresent();
  }

  /** Returns whether a node that takes no pods just now is worth a wait. A cordoned one is, and one that is marked for removal is not. */
  public static boolean mayReturn(Node node) {
    return !isLeaving(node);
  }

  public static boolean isCordoned(Node node) {
    return node.getSpec() != null && Objects.equals(node.getSpec().getUnschedulable(), true);
  }

  /** Returns whether the node's condition says that it is ready. A node without that condition is. */
  public static boolean isReady(Node node) {
    return conditions(node).noneMatch(condition -> "Ready".equals(condition.getType()) && !"True".equals(condition.getStatus()));
  }

  /** Returns whether the node exists, is not ready, and has the taint by which an administrator says that it is shut down. */
  public static boolean isOutOfService(@Nullable Node node) {
    return node != null && !isReady(node) && taintKeys(node).anyMatch("node.kubernetes.io/out-of-service"::equals);
  }

  /** Returns whether the node's kubelet has stopped reporting. */
  public static boolean isUnreachable(Node node) {
    return taintKeys(node).anyMatch(UNREACHABLE::equals)
        || conditions(node).anyMatch(NodeStates::isSilence);
  }

  /** Returns since when the node is unreachable, if its condition says so. */
  public static Optional<Instant> unreachableSince(Node node) {
    return conditions(node).filter(NodeStates::isSilence).findAny()
        .flatMap(condition -> Timestamps.parse(condition.getLastTransitionTime()));
  }

  private static boolean isSilence(NodeCondition condition) {
    return "Ready".equals(condition.getType()) && "Unknown".equals(condition.getStatus());
  }

  /**
   * Returns whether the node's pods will be evicted, unless it becomes ready first. The taint that evicts them may still be missing, since
   * Kubernetes adds it to only one node in ten seconds.
   */
  public static boolean hasFailed(Node node) {
    return !isReady(node) || taintKeys(node).anyMatch(key -> key.equals(NOT_READY) || key.equals(UNREACHABLE));
  }

  /** Returns whether the node looks like one that starts, whatever its age. An unreachable node has stopped reporting, and does not. */
  public static boolean hasNotStarted(Node node) {
    return !isCordoned(node) && !isUnreachable(node)
        && (taintKeys(node).anyMatch(NodeStates::isStartupTaint) || conditions(node).anyMatch(NodeStates::endsWithStart));
  }

  /** Returns whether the node is cordoned, leaving or down. */
  public static boolean isClosed(Node node) {
    return isCordoned(node) || isLeaving(node) || hasFailed(node);
  }

  /** Returns whether a node that was created at this time may still be starting. */
  public static boolean isYoung(Instant created, Instant now) {
    return now.minus(LONGEST_START).isBefore(created);
  }

  /** Returns whether the node is young, and nothing shows that its start has been given up. */
  public static boolean mayBeStarting(Node node, Instant now) {
    return isYoung(ObjectTimes.creationOf(node).orElse(Instant.MIN), now) && !isCordoned(node) && !isUnreachable(node) && !isLeaving(node);
  }

  private static boolean endsWithStart(NodeCondition condition) {
    return ("Ready".equals(condition.getType()) && "False".equals(condition.getStatus()))
        || ("NetworkUnavailable".equals(condition.getType()) && "True".equals(condition.getStatus()));
  }

  /** Returns the node without the taints and conditions of its start. */
  public static Node started(Node node) {
    return without(node, NodeStates::isStartupTaint, NodeStates::endsWithStart);
  }

  /** Returns the node without the taints and conditions that mark it as unreachable. */
  public static Node recovered(Node node) {
    return without(node, UNREACHABLE::equals, NodeStates::isSilence);
  }

  private static Node without(Node node, Predicate<String> taintKeys, Predicate<NodeCondition> conditions) {
    return node.edit()
        .editOrNewSpec().withTaints(taints(node).filter(taint -> !taintKeys.test(String.valueOf(taint.getKey()))).toList()).endSpec()
        .editOrNewStatus().withConditions(conditions(node).filter(conditions.negate()).toList()).endStatus()
        .build();
  }

  /** Returns whether a label, a taint or a listed resource shows that the node has GPUs. It need not offer them yet. */
  public static boolean isMarkedForGpus(Node node) {
    Stream<String> labels = Stream.ofNullable(node.getMetadata().getLabels()).flatMap(all -> all.entrySet().stream())
        .filter(label -> !"false".equals(label.getValue())).map(Map.Entry::getKey);
    Stream<String> resources = Stream.ofNullable(node.getStatus()).flatMap(status -> Stream.ofNullable(status.getAllocatable()))
        .flatMap(all -> all.keySet().stream());
    return Stream.of(labels, taintKeys(node), resources).flatMap(keys -> keys).anyMatch(GPU_MARK.asMatchPredicate());
  }

  static Stream<String> taintKeys(Node node) {
    return taints(node).map(taint -> String.valueOf(taint.getKey()));
  }

  private static Stream<Taint> taints(Node node) {
    return Stream.ofNullable(node.getSpec()).flatMap(spec -> Stream.ofNullable(spec.getTaints())).flatMap(List::stream);
  }

  private static Stream<NodeCondition> conditions(Node node) {
    return Stream.ofNullable(node.getStatus()).flatMap(status -> Stream.ofNullable(status.getConditions())).flatMap(List::stream);
  }
}
