package io.berth.objects.internal.defaults;

import io.berth.framework.resource.ResourceName;
import io.berth.framework.selector.NodeTaint;
import io.berth.objects.internal.Beans;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The admission plugin that lets a pod tolerate the taint named after each extended resource that it requests. It is off by default, and
 * on in many managed clusters. Pure.
 *
 * <p>Source: plugin/pkg/admission/extendedresourcetoleration, v1.38.0-rc.0.
 */
public final class ExtendedResourceToleration {
  private ExtendedResourceToleration() {}

  /** Returns the tolerations that the plugin would add to a pod. */
  public static List<Toleration> missingFrom(PodSpec spec) {
    return resources(spec).stream().filter(name -> position(name, spec) < 0)
        .map(name -> new Toleration(NodeTaint.NO_SCHEDULE, name, "Exists", null, null)).toList();
  }

  /**
   * Returns whether pods that an API server has admitted show the plugin to be on or off; empty if they show neither. It is off if one
   * lacks a toleration, and otherwise on if one has a toleration that its author has not written.
   *
   * @param templateOf returns the spec in the template of a pod's controller, if that is known
   */
  public static Optional<Boolean> shownBy(Stream<Pod> admitted, Function<Pod, @Nullable PodSpec> templateOf) {
    List<Pod> requesting = admitted.filter(pod -> !resources(pod.getSpec()).isEmpty()).toList();
    if (requesting.stream().anyMatch(pod -> !missingFrom(pod.getSpec()).isEmpty())) {
      return Optional.of(false);
    }
    boolean added = requesting.stream().anyMatch(pod -> hasAddedToleration(pod.getSpec(), templateOf.apply(pod)));
    return added ? Optional.of(true) : Optional.empty();
  }

  /**
   * The plugin runs after the one that appends the default tolerations, so their order shows what was added. A pod without those is
   * compared with its template. A RuntimeClass adds tolerations too, so its pods prove nothing.
   */
  private static boolean hasAddedToleration(PodSpec spec, @Nullable PodSpec template) {
    if (!Beans.isEmpty(spec.getRuntimeClassName())) {
      return false;
    }
    int lastDefault = spec.getTolerations().indexOf(PodAdmission.defaultToleration(PodAdmission.UNREACHABLE));
    return resources(spec).stream().filter(name -> position(name, spec) > lastDefault)
        .anyMatch(name -> template == null ? lastDefault >= 0 : position(name, template) < 0);
  }

  private static List<String> resources(PodSpec spec) {
    return PodAmounts.containers(spec).flatMap(container -> Stream.ofNullable(container.getResources()))
        .flatMap(resources -> Stream.ofNullable(resources.getRequests())).flatMap(requests -> requests.keySet().stream())
        .filter(name -> ResourceName.of(name).isExtended()).distinct().sorted().toList();
  }

  /** Returns the index of the plugin's toleration for a resource, or -1. */
  private static int position(String resource, PodSpec spec) {
    List<Toleration> tolerations = spec.getTolerations();
    for (int i = 0; i < tolerations.size(); i++) {
      Toleration each = tolerations.get(i);
      if (resource.equals(each.getKey()) && "Exists".equals(each.getOperator()) && NodeTaint.NO_SCHEDULE.equals(each.getEffect())) {
        return i;
      }
    }
    return -1;
  }
}
