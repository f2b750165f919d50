package io.berth.whatif.internal.resize;

import static io.berth.whatif.internal.resize.ResizeRequest.RESIZABLE;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.resource.PodRequests;
import io.berth.framework.internal.resource.PodResourcesOptions;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.defaults.QosClass;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.timeline.AmountText;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The checks that an API server makes on a resize before it calls a webhook.
 *
 * <p>Source: pkg/apis/core/validation/validation.go (ValidatePodResize) and plugin/pkg/admission/podresize, v1.38.0-rc.0.
 */
public final class ResizeValidation {
  private ResizeValidation() {}

  /** Returns why the API server refuses the resize; empty if it does not. */
  public static List<String> errors(Pod old, Pod proposed, InMemoryCluster cluster, EffectiveRequests rule) {
    if (old.getSpec().getOs() != null && "windows".equals(old.getSpec().getOs().getName())) {
      return List.of("windows pods cannot be resized");
    }
    if (old.getMetadata().getAnnotations().containsKey(AnnotationKeys.MIRROR_POD)) {
      return List.of("static pods cannot be resized");
    }
    if (!Proposal.names(old).equals(Proposal.names(proposed))) {
      return List.of("the pod must keep its containers " + Proposal.names(old));
    }
    Node node = cluster.node(Objects.requireNonNullElse(old.getSpec().getNodeName(), ""));
    List<String> errors = new ArrayList<>();
    List<Container> before = ResizeRequest.containers(old);
    List<Container> after = ResizeRequest.containers(proposed);
    for (int i = 0; i < after.size(); i++) {
      Container container = after.get(i);
      checkAmounts(ResizeRequest.resources(before.get(i)), ResizeRequest.resources(container),
          text -> errors.add("container " + container.getName() + ": " + text));
    }
    checkPodLevel(old, proposed, text -> errors.add("spec.resources: " + text));
    if (errors.isEmpty() && QosClass.of(old.getSpec()) != QosClass.of(proposed.getSpec())) {
      errors.add("the QoS class may not change from " + QosClass.of(old.getSpec()) + " to " + QosClass.of(proposed.getSpec()));
    }
    if (errors.isEmpty() && node != null) {
      checkNode(rule.of(proposed).incoming(), NodeInfo.of(node), errors);
    }
    if (errors.isEmpty()) {
      cluster.resizeRefusal(old, proposed).ifPresent(errors::add);
    }
    return Collections.unmodifiableList(errors);
  }

  /** Returns why the kubelet will defer a valid resize, or the empty string. Visits all pods. */
  public static String deferral(Pod old, Pod proposed, InMemoryCluster cluster, EffectiveRequests rule) {
    Node node = cluster.node(Objects.requireNonNullElse(old.getSpec().getNodeName(), ""));
    if (node == null) {
      return "";
    }
    NodeInfo info = NodeInfo.of(node);
    Resources others = cluster.list(ResourceKind.PODS).stream()
        .filter(pod -> info.name().equals(pod.getSpec().getNodeName()) && !PodPhases.isFinished(pod))
        .filter(pod -> !ResizeRequest.key(pod).equals(ResizeRequest.key(old)))
        .map(pod -> allocated(pod, rule)).reduce(Resources.EMPTY, Resources::plus);
    Resources wanted = rule.of(proposed).incoming();
    Resources held = allocated(old, rule);
    Resources free = info.allocatable().minus(others);
    return Stream.of(ResourceName.CPU, ResourceName.MEMORY)
        .filter(name -> wanted.get(name) > held.get(name) && wanted.get(name) > free.get(name))
        .map(name -> "node " + info.name() + " has " + name.name() + " " + AmountText.exact(name, free.getExact(name).max(BigInteger.ZERO))
            + " for a pod that needs " + AmountText.exact(name, wanted.getExact(name)))
        .collect(Collectors.joining(", and "));
  }

  /** Returns what the kubelet has granted. That is without a pending resize, which every rule leaves out if it is infeasible. */
  private static Resources allocated(Pod pod, EffectiveRequests rule) {
    Pod granted = new PodBuilder(pod).build();
    if (granted.getStatus() != null) {
      granted.getStatus().getConditions().stream().filter(condition -> "PodResizePending".equals(condition.getType()))
          .forEach(condition -> condition.setReason("Infeasible"));
    }
    return rule.of(granted).onNode();
  }

  private static void checkPodLevel(Pod old, Pod proposed, Consumer<String> error) {
    ResourceRequirements whole = podLevel(proposed);
    checkAmounts(podLevel(old), whole, error);
    Map<String, ExactQuantity> totals =
        PodRequests.podRequests(proposed, PodResourcesOptions.SPEC.withSkipPodLevelResources(true).withExcludeOverhead(true));
    for (String name : RESIZABLE) {
      ExactQuantity total = totals.getOrDefault(name, ExactQuantity.ZERO);
      if (exceeds(total, whole.getRequests(), name)) {
        error.accept("the " + name + " request " + whole.getRequests().get(name) + " must cover the containers' total of " + total);
      }
      for (Container container : proposed.getSpec().getContainers()) {
        if (exceeds(amount(ResizeRequest.resources(container).getLimits(), name), whole.getLimits(), name)) {
          error.accept("the " + name + " limit " + whole.getLimits().get(name) + " must cover that of container " + container.getName());
        }
      }
    }
  }

  static ResourceRequirements podLevel(Pod pod) {
    return Objects.requireNonNullElseGet(pod.getSpec().getResources(), ResourceRequirements::new);
  }

  private static boolean exceeds(ExactQuantity value, Map<String, Quantity> bounds, String name) {
    return bounds.containsKey(name) && value.compareTo(amount(bounds, name)) > 0;
  }

  private static void checkAmounts(ResourceRequirements was, ResourceRequirements is, Consumer<String> error) {
    checkChanges("request", was.getRequests(), is.getRequests(), error);
    checkChanges("limit", was.getLimits(), is.getLimits(), error);
    for (String name : RESIZABLE) {
      ExactQuantity request = amount(is.getRequests(), name);
      if (exceeds(request, is.getLimits(), name)) {
        error.accept("the " + name + " request " + request + " is above the limit " + is.getLimits().get(name) + ", so set both");
      }
    }
  }

  private static void checkChanges(String field, Map<String, Quantity> was, Map<String, Quantity> is, Consumer<String> error) {
    Set<String> names = new TreeSet<>(was.keySet());
    names.addAll(is.keySet());
    for (String name : names) {
      if (!is.containsKey(name)) {
        error.accept("the " + name + " " + field + " cannot be removed");
      } else if (!RESIZABLE.contains(name) && amount(was, name).compareTo(amount(is, name)) != 0) {
        error.accept("the " + name + " " + field + " cannot be resized, only cpu and memory can");
      }
    }
  }

  private static void checkNode(Resources wanted, NodeInfo node, List<String> errors) {
    for (ResourceName name : List.of(ResourceName.CPU, ResourceName.MEMORY)) {
      if (!wanted.fits(name, node.allocatable(), Resources.EMPTY)) {
        errors.add(
            name.name() + " " + AmountText.exact(name, wanted.getExact(name)) + " is more than the "
                + AmountText.exact(name, node.allocatable().getExact(name)) + " that node " + node.name() + " can allocate");
      }
    }
  }

  private static ExactQuantity amount(Map<String, Quantity> amounts, String name) {
    Quantity amount = amounts.get(name);
    return amount == null ? ExactQuantity.ZERO : ExactQuantity.of(amount);
  }
}
