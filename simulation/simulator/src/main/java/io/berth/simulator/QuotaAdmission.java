package io.berth.simulator;

import io.berth.defaults.internal.PodAmounts;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.resource.ExactQuantity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaSpec;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses new objects that would exceed a ResourceQuota. A namespace's usage is counted once, when a quota is first needed or has changed,
 * and then follows every write; {@code status.used} is not read. Guarded by the cluster's lock.
 *
 * <p>Source: apiserver/pkg/admission/plugin/resourcequota/controller.go (CheckRequest), v0.38.
 */
final class QuotaAdmission {
  private static final ResourceKind<ResourceQuota> QUOTAS =
      new ResourceKind<>("", "v1", "resourcequotas", "ResourceQuota", true, ResourceQuota.class);

  /** If a quota bounds one of these, every container must state it. */
  private static final List<String> MANDATORY = List.of("cpu", "limits.cpu", "limits.memory", "memory", "requests.cpu", "requests.memory");

  private final ClusterCore core;
  private final Map<String, Map<ResourceKind<?>, List<Ledger>>> byNamespace = new HashMap<>();
  private final Set<ResourceKind<?>> observed = new HashSet<>();

  QuotaAdmission(ClusterCore core) {
    this.core = core;
    core.table(QUOTAS).observe((quota, sign) -> byNamespace.remove(namespace(quota)));
  }

  /** Returns the API server's reason for refusing the object, if there is one. */
  Optional<String> refusal(ResourceKind<?> kind, HasMetadata object) {
    return refusal(kind, object, Map.of());
  }

  /** Returns the reason for refusing a resize, which is charged only what it adds. */
  Optional<String> resizeRefusal(Pod old, Pod proposed) {
    return refusal(ResourceKind.PODS, proposed, QuotaUsage.of(ResourceKind.PODS, old));
  }

  private Optional<String> refusal(ResourceKind<?> kind, HasMetadata object, Map<String, ExactQuantity> charged) {
    if (!kind.namespaced() || core.table(QUOTAS).size() == 0) {
      return Optional.empty();
    }
    String namespace = namespace(object);
    List<Ledger> all = byNamespace.computeIfAbsent(namespace, key -> new HashMap<>()).computeIfAbsent(kind, key -> count(kind, namespace));
    List<Ledger> ledgers = all.stream().filter(ledger -> QuotaScopes.match(ledger.spec, object)).toList();
    ledgers.forEach(ledger -> ledger.releaseStuckPods(core.timers().now()));
    return Stream.concat(
        ledgers.stream().map(ledger -> ledger.unstated(object)), ledgers.stream().map(ledger -> ledger.exceeded(object, charged)))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private List<Ledger> count(ResourceKind<?> kind, String namespace) {
    if (observed.add(kind)) {
      core.table(kind).observe((object, sign) -> byNamespace.getOrDefault(namespace(object), Map.of())
          .getOrDefault(kind, List.of()).forEach(ledger -> ledger.charge(object, sign)));
    }
    List<Ledger> ledgers =
        core.table(QUOTAS).list(namespace).stream().filter(quota -> quota.getSpec() != null).map(quota -> new Ledger(kind, quota)).toList();
    ledgers.forEach(ledger -> core.table(kind).list(namespace).forEach(object -> ledger.charge(object, 1)));
    return ledgers;
  }

  private static String namespace(HasMetadata object) {
    String namespace = object.getMetadata().getNamespace();
    return ObjectApi.isEmpty(namespace) ? "default" : namespace;
  }

  /** The usage of one quota by the objects of one kind. */
  private static final class Ledger {
    final ResourceKind<?> kind;
    final String name;
    final ResourceQuotaSpec spec;
    final SortedMap<String, ExactQuantity> hard;
    final Map<String, ExactQuantity> used = new HashMap<>();

    /** The terminating pods that are still charged in full. */
    final SortedSet<Pod> terminating =
        new TreeSet<>(Comparator.comparing(Ledger::chargedUntil).thenComparing(pod -> pod.getMetadata().getName()));

    Ledger(ResourceKind<?> kind, ResourceQuota quota) {
      this.kind = kind;
      name = quota.getMetadata().getName();
      spec = quota.getSpec();
      hard = PodAmounts.exact(spec.getHard());
    }

    void charge(HasMetadata object, int sign) {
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
      add(released ? QuotaUsage.ofExistence(kind) : QuotaUsage.of(kind, object), sign);
    }

    /** A pod that outlasts its deletion by another grace period, as on a lost node, counts like a finished one. */
    void releaseStuckPods(Instant now) {
      while (!terminating.isEmpty() && chargedUntil(terminating.first()).isBefore(now)) {
        charge(terminating.first(), -1);
        add(QuotaUsage.ofExistence(kind), 1);
      }
    }

    private static Instant chargedUntil(Pod pod) {
      return Instant.parse(pod.getMetadata().getDeletionTimestamp()).plusSeconds(pod.getMetadata().getDeletionGracePeriodSeconds());
    }

    private void add(Map<String, ExactQuantity> usage, int sign) {
      usage.forEach((resource, amount) -> used.merge(resource, amount.times(sign), ExactQuantity::plus));
    }

    Optional<String> unstated(HasMetadata object) {
      var missing = new ArrayList<String>();
      for (String resource : MANDATORY) {
        if (object instanceof Pod pod && hard.containsKey(resource) && !states(pod.getSpec().getResources(), resource)) {
          PodAmounts.containers(pod.getSpec()).filter(container -> !states(container.getResources(), resource))
              .map(Container::getName).sorted().reduce((a, b) -> a + "," + b).ifPresent(names -> missing.add(resource + " for: " + names));
        }
      }
      return missing.isEmpty() ? Optional.empty() : Optional.of("failed quota: " + name + ": must specify " + String.join("; ", missing));
    }

    Optional<String> exceeded(HasMetadata object, Map<String, ExactQuantity> charged) {
      Map<String, ExactQuantity> requested = new HashMap<>(QuotaUsage.of(kind, object));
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
}
