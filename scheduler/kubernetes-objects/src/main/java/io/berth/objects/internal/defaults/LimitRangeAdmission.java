package io.berth.objects.internal.defaults;

import io.berth.framework.internal.resource.PodResourcesOptions;
import io.berth.framework.resource.ExactQuantity;
import io.berth.objects.internal.Beans;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.LimitRangeItem;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.math.BigInteger;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a new pod the defaults of its namespace's LimitRanges, and enforces their bounds. Pure.
 *
 * <p>Source: plugin/pkg/admission/limitranger, pkg/apis/core/v1/defaults.go (SetDefaults_LimitRangeItem), v1.38.
 */
public final class LimitRangeAdmission {
  private static final String CONTAINER = "Container";
  private static final PodResourcesOptions WITHOUT_OVERHEAD = PodResourcesOptions.SPEC.withExcludeOverhead(true);

  private LimitRangeAdmission() {}

  /** Fills in missing requests and limits. The spec's containers must be private copies. */
  public static void setDefaults(PodSpec spec, LimitRange range) {
    items(range).filter(item -> CONTAINER.equals(item.getType())).forEach(item -> PodAmounts.containers(spec).forEach(container -> {
      var resources = container.getResources() == null ? new ResourceRequirements() : Beans.shallow(container.getResources());
      resources.setLimits(firstOf(Stream.of(resources.getLimits(), item.getDefault(), item.getMax())));
      resources.setRequests(
          firstOf(Stream.of(resources.getRequests(), item.getDefaultRequest(), item.getDefault(), item.getMax(), item.getMin())));
      container.setResources(resources);
    }));
  }

  /** Rejects the pod if it violates a bound, or if a default limit is below a request. */
  public static void validate(Pod pod, LimitRange range) {
    PodAmounts.containers(pod.getSpec()).forEach(LimitRangeAdmission::requireRequestsWithinLimits);
    List<String> violations =
        items(range).flatMap(item -> bounded(pod, item.getType()).flatMap(amounts -> violations(item, amounts))).distinct().toList();
    if (!violations.isEmpty()) {
      throw new RejectedException(violations.size() == 1 ? violations.get(0) : violations.toString());
    }
  }

  private static void requireRequestsWithinLimits(Container container) {
    PodAmounts amounts = PodAmounts.of(container.getResources());
    amounts.requests().forEach((resource, request) -> {
      ExactQuantity limit = amounts.limits().get(resource);
      if (limit != null && request.compareTo(limit) > 0) {
        throw new RejectedException("with the defaults of the LimitRange, the request of container " + container.getName()
            + " (" + request + ") must be less than or equal to " + resource + " limit of " + limit);
      }
    });
  }

  private static Stream<PodAmounts> bounded(Pod pod, @Nullable String type) {
    if (CONTAINER.equals(type)) {
      return PodAmounts.containers(pod.getSpec()).map(container -> PodAmounts.of(container.getResources()));
    }
    return "Pod".equals(type) ? Stream.of(PodAmounts.of(pod, WITHOUT_OVERHEAD)) : Stream.empty();
  }

  private static Stream<String> violations(LimitRangeItem item, PodAmounts amounts) {
    Stream.Builder<String> found = Stream.builder();
    String per = " per " + item.getType() + " is ";
    PodAmounts.exact(item.getMin())
        .forEach((name, min) -> belowMin(amounts, name, min).ifPresent(why -> found.add("minimum " + name + " usage" + per + min + why)));
    PodAmounts.exact(item.getMax())
        .forEach((name, max) -> aboveMax(amounts, name, max).ifPresent(why -> found.add("maximum " + name + " usage" + per + max + why)));
    PodAmounts.exact(item.getMaxLimitRequestRatio()).forEach((name, ratio) -> aboveRatio(amounts, name, ratio)
        .ifPresent(why -> found.add(name + " max limit to request ratio" + per + ratio + why)));
    return found.build();
  }

  private static Optional<String> belowMin(PodAmounts amounts, String name, ExactQuantity min) {
    Predicate<ExactQuantity> below = amount -> amount.compareTo(min) < 0;
    return amounts.requests().containsKey(name)
        ? outside("request", amounts.requests().get(name), below).or(() -> outside("limit", amounts.limits().get(name), below))
        : Optional.of(".  No request is specified");
  }

  private static Optional<String> aboveMax(PodAmounts amounts, String name, ExactQuantity max) {
    Predicate<ExactQuantity> above = amount -> amount.compareTo(max) > 0;
    return amounts.limits().containsKey(name)
        ? outside("limit", amounts.limits().get(name), above).or(() -> outside("request", amounts.requests().get(name), above))
        : Optional.of(".  No limit is specified");
  }

  private static Optional<String> outside(String what, @Nullable ExactQuantity amount, Predicate<ExactQuantity> outside) {
    return Optional.ofNullable(amount).filter(outside).map(given -> ", but " + what + " is " + given);
  }

  private static Optional<String> aboveRatio(PodAmounts amounts, String name, ExactQuantity ratio) {
    BigInteger request = amounts.requests().getOrDefault(name, ExactQuantity.ZERO).exactMilliValueCeil();
    BigInteger limit = amounts.limits().getOrDefault(name, ExactQuantity.ZERO).exactMilliValueCeil();
    if (request.signum() == 0 || limit.signum() == 0) {
      String missing = request.signum() == 0 ? "request" : "limit";
      return Optional.of(", but no " + missing + " is specified or " + missing + " is 0");
    }
    return limit.multiply(BigInteger.valueOf(1000)).compareTo(request.multiply(ratio.exactMilliValueCeil())) > 0
        ? Optional.of(String.format(Locale.ROOT, ", but provided ratio is %f", limit.doubleValue() / request.doubleValue()))
        : Optional.empty();
  }

  private static Stream<LimitRangeItem> items(LimitRange range) {
    return range.getSpec() == null ? Stream.empty() : range.getSpec().getLimits().stream();
  }

  /** Returns for each resource the amount from the first map that has it. */
  private static Map<String, Quantity> firstOf(Stream<Map<String, Quantity>> maps) {
    var amounts = new LinkedHashMap<String, Quantity>();
    maps.filter(Objects::nonNull).forEachOrdered(map -> map.forEach(amounts::putIfAbsent));
    return Collections.unmodifiableMap(amounts);
  }
}
