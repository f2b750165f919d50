package io.berth.queues.internal.reasons;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.FeatureGates;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.selector.NodeTaint;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.queues.internal.emptycluster.PodNeeds;
import io.berth.queues.internal.emptycluster.Verdict;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.WaitMessage;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sentences about a job that would not fit the empty cluster. Nodes fail for different reasons, and the sentence is about those that
 * come closest. For example, a GPU node has a taint, and a second node has no GPU. A toleration would help, so the taint is named.
 */
final class HopelessRefusals {
  private static final int NAMED_NODES = 3;

  private final Verdict.Hopeless verdict;
  private final PodInfo pod;
  private final PodNeeds needs;
  private final List<NodeInfo> all;
  private final NodeAmounts amounts;
  private final RejectionKinds kinds;
  private final FeatureGates gates;
  private final Instant now;

  HopelessRefusals(Verdict.Hopeless verdict, PodNeeds needs, List<NodeInfo> all, NodeAmounts amounts, RejectionKinds kinds,
      FeatureGates gates, Instant now) {
    this.gates = gates;
    this.now = now;
    this.kinds = kinds;
    this.verdict = verdict;
    this.pod = verdict.members().get(0);
    this.needs = needs;
    this.all = all;
    this.amounts = amounts;
  }

  Refusal refusal() {
    Refusal today = ofPresentNodes();
    List<String> starting = nodesAwaitingGpus();
    return starting.isEmpty() ? today
        : today.qualified("; " + inWords(starting) + " still starting, and may bring the missing GPUs within minutes");
  }

  private Refusal ofPresentNodes() {
    if (!verdict.closed().isEmpty()) {
      return closedNodes();
    }
    if (all.stream().noneMatch(needs::isInPool)) {
      return WaitMessage.NO_NODES.refusal("nodes", all.isEmpty() ? "The cluster" : "The node pool of the pod's queue");
    }
    if (verdict.members().size() > 1 || !verdict.topology().isEmpty()) {
      return gangTooLarge();
    }
    List<NodeInfo> selected = rejectedBy(kind -> kind != RejectionKind.NODE_SELECTION).toList();
    List<NodeInfo> usable = selected.stream().filter(needs::isInPool).toList();
    if (usable.isEmpty()) {
      String labels = Figures.inBrackets(selectedLabels());
      return selected.isEmpty() ? WaitMessage.SELECTOR.refusal("selector", labels) : WaitMessage.OTHER_POOL.refusal("pool", labels);
    }
    return missingClass().or(() -> tooLarge(usable)).or(this::lacksDevices).or(this::lacksVolumes).or(() -> lacksResource(usable))
        .orElse(WaitMessage.REQUESTS_TOO_LARGE.refusal("", Figures.inBrackets(requests()), wayOut(usable)));
  }

  /** Returns the labels of the pod's node selector, first those that no node has, and then the keys of its required node affinity. */
  private Stream<String> selectedLabels() {
    PodSpec spec = pod.pod().getSpec();
    Stream<String> ofAffinity = Stream.ofNullable(spec.getAffinity()).flatMap(affinity -> Stream.ofNullable(affinity.getNodeAffinity()))
        .flatMap(affinity -> Stream.ofNullable(affinity.getRequiredDuringSchedulingIgnoredDuringExecution()))
        .flatMap(selector -> each(selector.getNodeSelectorTerms()))
        .flatMap(term -> Stream.concat(each(term.getMatchExpressions()), each(term.getMatchFields()))).map(NodeSelectorRequirement::getKey);
    Map<String, String> labels = requireNonNullElse(spec.getNodeSelector(), Map.of());
    Comparator<String> missingFirst =
        Comparator.comparing(key -> all.stream().anyMatch(node -> Objects.equals(node.labels().get(key), labels.get(key))));
    return Stream.concat(labels.keySet().stream().sorted().sorted(missingFirst).map(key -> key + "=" + labels.get(key)), ofAffinity);
  }

  private static <T> Stream<T> each(@Nullable List<T> list) {
    return Stream.ofNullable(list).flatMap(List::stream).filter(Objects::nonNull);
  }

  /** Returns no amount unless it can name all, since the missing one might be the cause. */
  private Stream<String> requests() {
    QueueAmounts requested = amounts.of(pod);
    List<String> named = PlacementRefusals.SCARCEST_FIRST.stream().filter(resource -> requested.get(resource).signum() > 0)
        .map(resource -> Figures.amount(resource, requested.get(resource))).toList();
    return needs.claims().isEmpty() && named.size() == needs.requests().names().size() ? named.stream() : Stream.empty();
  }

  private Stream<NodeInfo> rejectedBy(Predicate<RejectionKind> kind) {
    return verdict.rejections().entrySet().stream().filter(rejection -> kind.test(kinds.kindOf(rejection.getKey())))
        .flatMap(rejection -> rejection.getValue().stream());
  }

  /** Returns the young nodes that the pod may use, and that have yet to offer their GPUs. */
  private List<String> nodesAwaitingGpus() {
    boolean wantsGpus = amounts.of(pod).get(QueueResource.GPU).signum() > 0 || !needs.claims().isEmpty();
    return !wantsGpus ? List.of() : all.stream()
        .filter(node -> NodeStates.mayBeStarting(node.node(), now) && amounts.roomOn(node).offered().get(QueueResource.GPU).signum() == 0)
        .filter(node -> NodeStates.isMarkedForGpus(node.node()) && needs.isInPool(node))
        .filter(node -> needs.nodes().areAllowedOn(NodeInfo.of(NodeStates.started(node.node())), gates)).map(NodeInfo::name).toList();
  }

  /** A toleration is advised only for the taints that a node keeps, and only if all the nodes stay. A cordon is named last. */
  private Refusal closedNodes() {
    List<String> names = verdict.closed().stream().map(NodeInfo::name).toList();
    List<String> leaving = verdict.closed().stream().filter(node -> NodeStates.isLeaving(node.node())).map(NodeInfo::name).toList();
    List<String> lasting = untolerated(key -> !key.startsWith("node.kubernetes.io/") && !NodeStates.isStartupTaint(key));
    List<String> taints = lasting.isEmpty() ? untolerated(key -> !key.equals(NodeTaint.UNSCHEDULABLE.key())) : lasting;
    String nodes = Figures.nodes(names, NAMED_NODES);
    String obstacle = nodes
        + (taints.isEmpty() ? ", which " + isOrAre(names) + " cordoned"
            : ", but does not tolerate the taint " + String.join(" or ", taints));
    String subject = taints.isEmpty() ? "cordon" : "taints";
    if (!leaving.isEmpty()) {
      return WaitMessage.NODES_LEAVING.refusal(subject, obstacle, inWords(leaving));
    }
    if (taints.isEmpty()) {
      return WaitMessage.NODES_CORDONED.refusal(subject, nodes, isOrAre(names));
    }
    if (!lasting.isEmpty()) {
      return WaitMessage.NODES_TAINTED.refusal(subject, obstacle);
    }
    boolean areStarting = verdict.closed().stream().map(NodeInfo::node)
        .allMatch(node -> NodeStates.hasNotStarted(node) && NodeStates.mayBeStarting(node, now));
    return areStarting
        ? WaitMessage.NODES_STARTING.refusal(subject, obstacle, inWords(names))
        : WaitMessage.NODES_BROKEN.refusal(subject, obstacle);
  }

  /** Returns text such as {@code nodes a, b are}. */
  private static String inWords(List<String> nodes) {
    return Figures.nodes(nodes, NAMED_NODES) + " " + isOrAre(nodes);
  }

  private static String isOrAre(List<String> nodes) {
    return nodes.size() == 1 ? "is" : "are";
  }

  /** Returns, of these keys, the first that keeps the pod off each closed node. */
  private List<String> untolerated(Predicate<String> among) {
    Predicate<NodeTaint> counts = taint -> taint.preventsScheduling() && among.test(taint.key());
    boolean comparisons = gates.enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS);
    return verdict.closed().stream()
        .flatMap(node -> Stream.ofNullable(pod.tolerations().firstUntolerated(node.taints(), counts, comparisons)))
        .map(NodeTaint::key).distinct().limit(NAMED_NODES).toList();
  }

  private Refusal gangTooLarge() {
    var job = new FreeRoom.Job(needs, amounts.of(pod), verdict.members().size(), verdict.topology(), List.of());
    return (verdict.topology().isEmpty() ? WaitMessage.GANG_TOO_LARGE : WaitMessage.DOMAINS_TOO_SMALL)
        .refusal(String.join(",", verdict.topology()), PlacementRefusals.needs(job), verdict.places());
  }

  private Stream<String> missing(RejectionKind kind) {
    return verdict.rejections().keySet().stream().filter(status -> kinds.kindOf(status) == kind)
        .flatMap(status -> kinds.missingIn(status).stream());
  }

  private Optional<Refusal> missingClass() {
    return missing(RejectionKind.DEVICES).findFirst().map(name -> WaitMessage.CLASS_MISSING.refusal("deviceClass", name));
  }

  private Optional<Refusal> tooLarge(List<NodeInfo> usable) {
    for (QueueResource resource : PlacementRefusals.SCARCEST_FIRST) {
      BigDecimal request = amounts.of(pod).get(resource);
      BigDecimal most = usable.stream().map(node -> amounts.roomOn(node).offered().get(resource)).reduce(BigDecimal.ZERO, BigDecimal::max);
      if (request.compareTo(most) > 0 && most.signum() > 0) {
        return Optional.of(WaitMessage.POD_TOO_LARGE
            .refusal(resource.key(), Figures.amount(resource, request), Figures.number(resource, most), wayOut(usable)));
      }
    }
    return Optional.empty();
  }

  private Optional<Refusal> lacksDevices() {
    Stream<String> claims = each(pod.pod().getSpec().getResourceClaims())
        .map(claim -> claim.getResourceClaimName() == null ? claim.getResourceClaimTemplateName() : claim.getResourceClaimName());
    return rejectedBy(RejectionKind.DEVICES::equals).filter(needs::isInPool).findAny()
        .map(any -> WaitMessage.DEVICES_MISSING.refusal("devices", Figures.inBrackets(claims)));
  }

  private Optional<Refusal> lacksVolumes() {
    return rejectedBy(RejectionKind.VOLUMES::equals).filter(needs::isInPool).findAny()
        .map(any -> WaitMessage.VOLUMES.refusal("volumes", Figures.inBrackets(needs.volumes().stream())));
  }

  private Optional<Refusal> lacksResource(List<NodeInfo> usable) {
    for (ResourceName name : needs.requests().names()) {
      long most = usable.stream().mapToLong(node -> node.allocatable(name)).max().orElse(0);
      boolean isChecked = missing(RejectionKind.RESOURCES).anyMatch(name.name()::equals);
      if (isChecked && needs.requests().get(name) > most) {
        return Optional.of(most == 0
            ? WaitMessage.RESOURCE_MISSING.refusal(name.name(), name.name())
            : WaitMessage.RESOURCE_TOO_SMALL.refusal(name.name(), name.name(), wayOut(usable)));
      }
    }
    return Optional.empty();
  }

  private String wayOut(List<NodeInfo> usable) {
    return usable.size() < all.size() ? "check why the other nodes are ruled out" : "add a larger node";
  }
}
