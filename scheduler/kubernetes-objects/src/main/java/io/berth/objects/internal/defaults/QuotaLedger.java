package io.berth.objects.internal.defaults;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.resource.ExactQuantity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaSpec;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The usage of one ResourceQuota by the objects of one kind, or of {@linkplain #kindsChargedWith kinds that share amounts}.
 * Not thread-safe.
 *
 * <p>Source: apiserver/pkg/admission/plugin/resourcequota/controller.go (CheckRequest), v0.38.
 */
public final class QuotaLedger {
  /** If a quota bounds one of these, every container must state it. */
  private static final List<String> MANDATORY = List.of("cpu", "limits.cpu", "limits.memory", "memory", "requests.cpu", "requests.memory");

  private final ResourceKind<?> kind;
  private final String name;
  private final Map<String, String> resourceByClass = new HashMap<>();
  private final ResourceQuotaSpec spec;
  private final SortedMap<String, ExactQuantity> hard;
  private final Map<String, ExactQuantity> used = new HashMap<>();

  /** The terminating pods that are still charged in full. */
  private final SortedSet<Pod> terminating =
      new TreeSet<>(Comparator.comparing(QuotaLedger::chargedUntil).thenComparing(pod -> pod.getMetadata().getName()));

  /** Creates an empty ledger for a quota that has a spec. */
  public QuotaLedger(ResourceKind<?> kind, ResourceQuota quota, Collection<DeviceClass> classes) {
    this.kind = kind;
    name = quota.getMetadata().getName();
    spec = quota.getSpec();
    hard = PodAmounts.exact(spec.getHard());
    classes.stream().filter(each -> each.getSpec() != null && each.getSpec().getExtendedResourceName() != null)
        .forEach(each -> resourceByClass.put(each.getMetadata().getName(), each.getSpec().getExtendedResourceName()));
  }

  /** Returns the kinds that must be charged to one ledger, this one included. Pods and claims both use extended resources. */
  public static List<ResourceKind<?>> kindsChargedWith(ResourceKind<?> kind) {
    List<ResourceKind<?>> sharing = List.of(ResourceKind.PODS, ResourceKind.RESOURCE_CLAIMS);
    return sharing.contains(kind) ? sharing : List.of(kind);
  }

  /**
   * Returns the API server's reason for refusing an object, if one of the ledgers gives any.
   *
   * @param charged the object's earlier version, so that only the difference is requested; {@code null} for a new object
   */
  public static Optional<String> refusal(List<QuotaLedger> all, HasMetadata object, @Nullable HasMetadata charged, Instant now) {
    List<QuotaLedger> ledgers = all.stream().filter(ledger -> QuotaScopes.match(ledger.spec, object)).toList();
    ledgers.forEach(ledger -> ledger.releaseStuckPods(now));
    return Stream.concat(
        ledgers.stream().map(ledger -> ledger.unstated(object)), ledgers.stream().map(ledger -> ledger.exceeded(object, charged)))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /** Raises the usage to the amounts of a quota's {@code status.used}, which also counts objects that the caller does not see. */
  public void raiseTo(@Nullable Map<String, Quantity> reported, Instant now) {
    releaseStuckPods(now);
    PodAmounts.exact(reported).forEach((resource, amount) -> used.merge(resource, amount, BinaryOperator.maxBy(ExactQuantity::compareTo)));
  }

  /** Adds an object's usage with the sign 1, and removes it with -1. */
  public void charge(HasMetadata object, int sign) {
    if (!QuotaScopes.match(spec, object)) {
      return;
    }
    boolean released = false;
    if (object instanceof Pod pod && pod.isMarkedForDeletion() && pod.getMetadata().getDeletionGracePeriodSeconds() != null) {
      if (sign > 0) {
        terminating.add(pod);
      } else {
        released = !terminating.remove(pod);
      }
    }
    add(released ? QuotaUsage.ofExistence(ResourceKind.PODS) : usageOf(object), sign);
  }

  /** A pod that outlasts its deletion by another grace period, as on a lost node, counts like a finished one. */
  private void releaseStuckPods(Instant now) {
    while (!terminating.isEmpty() && chargedUntil(terminating.first()).isBefore(now)) {
      charge(terminating.first(), -1);
      add(QuotaUsage.ofExistence(ResourceKind.PODS), 1);
    }
  }

  private static Instant chargedUntil(Pod pod) {
    return Instant.parse(pod.getMetadata().getDeletionTimestamp()).plusSeconds(pod.getMetadata().getDeletionGracePeriodSeconds());
  }

  private Map<String, ExactQuantity> usageOf(HasMetadata object) {
    ResourceKind<?> own = kindsChargedWith(kind).stream().filter(each -> each.type().isInstance(object)).findFirst().orElse(kind);
    return QuotaUsage.of(own, object, resourceByClass);
  }

  private void add(Map<String, ExactQuantity> usage, int sign) {
    usage.forEach((resource, amount) -> used.merge(resource, amount.times(sign), ExactQuantity::plus));
  }

  private Optional<String> unstated(HasMetadata object) {
    var missing = new ArrayList<String>();
    for (String resource : MANDATORY) {
      if (object instanceof Pod pod && hard.containsKey(resource) && !states(pod.getSpec().getResources(), resource)) {
        PodAmounts.containers(pod.getSpec()).filter(container -> !states(container.getResources(), resource))
            .map(Container::getName).sorted().reduce((a, b) -> a + "," + b).ifPresent(names -> missing.add(resource + " for: " + names));
      }
    }
    return missing.isEmpty() ? Optional.empty() : Optional.of("failed quota: " + name + ": must specify " + String.join("; ", missing));
  }

  private Optional<String> exceeded(HasMetadata object, @Nullable HasMetadata earlier) {
    Map<String, ExactQuantity> charged = earlier == null ? Map.of() : usageOf(earlier);
    Map<String, ExactQuantity> requested = new HashMap<>(usageOf(object));
    requested.replaceAll((resource, amount) -> amount.plus(amount(charged, resource).times(-1)));
    List<String> over = hard.keySet().stream()
        .filter(resource -> amount(requested, resource).compareTo(ExactQuantity.ZERO) > 0)
        .filter(resource -> amount(used, resource).plus(amount(requested, resource)).compareTo(amount(hard, resource)) > 0)
        .toList();
    if (over.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of("exceeded quota: %s, requested: %s, used: %s, limited: %s"
        .formatted(name, text(requested, over), text(used, over), text(hard, over)));
  }

  private static boolean states(@Nullable ResourceRequirements resources, String resource) {
    return QuotaUsage.of(PodAmounts.of(resources)).containsKey(resource);
  }

  private static ExactQuantity amount(Map<String, ExactQuantity> amounts, String resource) {
    return amounts.getOrDefault(resource, ExactQuantity.ZERO);
  }

  private static String text(Map<String, ExactQuantity> amounts, List<String> resources) {
    return resources.stream().map(resource -> resource + "=" + amount(amounts, resource)).collect(Collectors.joining(","));
  }
}
