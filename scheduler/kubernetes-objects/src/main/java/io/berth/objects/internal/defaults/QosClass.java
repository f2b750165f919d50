package io.berth.objects.internal.defaults;

import io.berth.framework.resource.ExactQuantity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.Map;

/**
 * A pod's quality of service. Only CPU and memory count, and an amount of zero counts as absent.
 *
 * <p>Source: pkg/apis/core/v1/helper/qos/qos.go (ComputePodQOS), v1.38.0-rc.0.
 */
public enum QosClass {
  /** Each request equals its limit. */
  GUARANTEED("Guaranteed"),
  /** Neither of the others. */
  BURSTABLE("Burstable"),
  /** There is no request and no limit. */
  BEST_EFFORT("BestEffort");

  private static final List<String> RESOURCES = List.of("cpu", "memory");

  private final String apiName;

  QosClass(String apiName) {
    this.apiName = apiName;
  }

  /** Returns the class by the pod's own resources if it has any, and else by its containers'. A missing request equals its limit. */
  public static QosClass of(PodSpec spec) {
    PodAmounts whole = PodAmounts.of(spec.getResources());
    List<PodAmounts> parts =
        isBestEffort(whole) ? PodAmounts.containers(spec).map(Container::getResources).map(PodAmounts::of).toList() : List.of(whole);
    if (parts.stream().allMatch(QosClass::isBestEffort)) {
      return BEST_EFFORT;
    }
    return parts.stream().allMatch(QosClass::isGuaranteed) ? GUARANTEED : BURSTABLE;
  }

  private static boolean isBestEffort(PodAmounts part) {
    return RESOURCES.stream().allMatch(name -> amount(part.requests(), name).isZero() && amount(part.limits(), name).isZero());
  }

  private static boolean isGuaranteed(PodAmounts part) {
    return RESOURCES.stream().allMatch(name -> {
      ExactQuantity limit = amount(part.limits(), name);
      return !limit.isZero() && limit.compareTo(part.requests().getOrDefault(name, limit)) == 0;
    });
  }

  private static ExactQuantity amount(Map<String, ExactQuantity> amounts, String name) {
    return amounts.getOrDefault(name, ExactQuantity.ZERO);
  }

  /** Returns the name in {@code status.qosClass}. */
  @Override
  public String toString() {
    return apiName;
  }
}
