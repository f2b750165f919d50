package io.berth.simulator;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.defaults.QuotaLedger;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Refuses new objects that would exceed a ResourceQuota. A namespace's usage is counted once, when a quota is first needed or has changed,
 * and then follows every write; {@code status.used} is not read. Guarded by the cluster's lock.
 */
final class QuotaAdmission {
  private static final ResourceKind<ResourceQuota> QUOTAS =
      new ResourceKind<>("", "v1", "resourcequotas", "ResourceQuota", true, ResourceQuota.class);

  private final ClusterCore core;
  private final Map<String, Map<List<ResourceKind<?>>, List<QuotaLedger>>> byNamespace = new HashMap<>();
  private final Set<ResourceKind<?>> observed = new HashSet<>();

  QuotaAdmission(ClusterCore core) {
    this.core = core;
    core.table(QUOTAS).observe((quota, sign) -> byNamespace.remove(namespace(quota)));
    core.table(ResourceKind.DEVICE_CLASSES).observe((deviceClass, sign) -> byNamespace.clear());
  }

  /** Returns the API server's reason for refusing the object, if there is one. */
  Optional<String> refusal(ResourceKind<?> kind, HasMetadata object) {
    return refusal(kind, object, null);
  }

  /** Returns the reason for refusing a resize, which is charged only what it adds. */
  Optional<String> resizeRefusal(Pod old, Pod proposed) {
    return refusal(ResourceKind.PODS, proposed, old);
  }

  private Optional<String> refusal(ResourceKind<?> kind, HasMetadata object, @Nullable HasMetadata charged) {
    if (!kind.namespaced() || core.table(QUOTAS).size() == 0) {
      return Optional.empty();
    }
    String namespace = namespace(object);
    List<QuotaLedger> all = byNamespace.computeIfAbsent(namespace, key -> new HashMap<>())
        .computeIfAbsent(QuotaLedger.kindsChargedWith(kind), key -> count(kind, namespace));
    return QuotaLedger.refusal(all, object, charged, core.timers().now());
  }

  private List<QuotaLedger> count(ResourceKind<?> kind, String namespace) {
    List<QuotaLedger> ledgers = core.table(QUOTAS).list(namespace).stream().filter(quota -> quota.getSpec() != null)
        .map(quota -> new QuotaLedger(kind, quota, core.table(ResourceKind.DEVICE_CLASSES).list())).toList();
    List<ResourceKind<?>> kinds = QuotaLedger.kindsChargedWith(kind);
    for (ResourceKind<?> each : kinds) {
      if (observed.add(each)) {
        core.table(each).observe((object, sign) -> byNamespace.getOrDefault(namespace(object), Map.of())
            .getOrDefault(kinds, List.of()).forEach(ledger -> ledger.charge(object, sign)));
      }
      ledgers.forEach(ledger -> core.table(each).list(namespace).forEach(object -> ledger.charge(object, 1)));
    }
    return ledgers;
  }

  private static String namespace(HasMetadata object) {
    String namespace = object.getMetadata().getNamespace();
    return ObjectApi.isEmpty(namespace) ? "default" : namespace;
  }
}
