package io.berth.fit;

import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.KindCatalogue;
import io.berth.objects.internal.defaults.QuotaLedger;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.scheduler.internal.DryRunScheduler;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ResourceQuotas of the cluster. Usage is counted for each question from the watched objects, and is at least a quota's
 * {@code status.used}: the status lags behind the objects, but it covers those that the check does not watch. For the check's thread.
 */
final class FitQuotas {
  private final DryRunScheduler dryRun;
  private final Lister<ResourceQuota> quotas;
  private final @Nullable Lister<DeviceClass> classes;
  private final Map<ResourceKind<?>, Lister<? extends HasMetadata>> listers = new HashMap<>();

  /** Asks the scheduler, which must not have started, for the quotas. */
  FitQuotas(DryRunScheduler dryRun) {
    this.dryRun = dryRun;
    dryRun.watches().stream().filter(WatchScope::isAll).map(WatchScope::kind)
        .filter(kind -> kind.namespaced() && !kind.equals(ResourceKind.PODS)).forEach(kind -> listers.put(kind, dryRun.lister(kind)));
    quotas = dryRun.lister(ResourceKind.of(ResourceQuota.class));
    classes = dryRun.watches().contains(ResourceKind.DEVICE_CLASSES.all()) ? dryRun.lister(ResourceKind.DEVICE_CLASSES) : null;
  }

  /** Begins the accounts of a question that supposes these pods to be gone, with the claims that they own. */
  Accounts without(Collection<PodInfo> removed) {
    return new Accounts(removed);
  }

  /** The usage in one question. Each object must be charged before the scheduler learns of it. */
  final class Accounts {
    private final List<Pod> removed;
    private final Set<String> removedUids;
    private final Map<List<Object>, List<QuotaLedger>> byKindAndNamespace = new HashMap<>();

    private Accounts(Collection<PodInfo> pods) {
      removed = pods.stream().map(PodInfo::pod).toList();
      removedUids = pods.stream().map(PodInfo::uid).collect(Collectors.toSet());
    }

    /** Charges all of the new objects, or none and returns the API server's reason. */
    Optional<String> admit(List<? extends HasMetadata> objects) {
      for (int i = 0; i < objects.size(); i++) {
        Optional<String> refusal = QuotaLedger.refusal(ledgersOf(objects.get(i)), objects.get(i), null, dryRun.timers().now());
        if (refusal.isPresent()) {
          objects.subList(0, i).forEach(earlier -> charge(earlier, -1));
          return refusal;
        }
        charge(objects.get(i), 1);
      }
      return Optional.empty();
    }

    void charge(HasMetadata object, int sign) {
      ledgersOf(object).forEach(ledger -> ledger.charge(object, sign));
    }

    private List<QuotaLedger> ledgersOf(HasMetadata object) {
      KindCatalogue.Entry builtIn = KindCatalogue.of(object);
      if (builtIn == null || !builtIn.kind().namespaced()) {
        return List.of();
      }
      String namespace = object.getMetadata().getNamespace();
      return byKindAndNamespace.computeIfAbsent(List.of(QuotaLedger.kindsChargedWith(builtIn.kind()), namespace),
          key -> quotas.list(namespace).stream().filter(quota -> quota.getSpec() != null).map(quota -> count(builtIn.kind(), quota))
              .toList());
    }

    private QuotaLedger count(ResourceKind<?> kind, ResourceQuota quota) {
      var ledger = new QuotaLedger(kind, quota, classes == null ? List.of() : classes.list());
      List<HasMetadata> existing = QuotaLedger.kindsChargedWith(kind).stream()
          .<HasMetadata>flatMap(each -> existing(each, quota.getMetadata().getNamespace()).stream()).toList();
      existing.forEach(object -> ledger.charge(object, 1));
      if (quota.getStatus() != null) {
        ledger.raiseTo(quota.getStatus().getUsed(), dryRun.timers().now());
      }
      existing.stream().filter(this::isRemoved).forEach(object -> ledger.charge(object, -1));
      return ledger;
    }

    /** Returns the objects as they were before the question. The scheduler still knows the removed pods that have a node. */
    private List<? extends HasMetadata> existing(ResourceKind<?> kind, String namespace) {
      if (kind.equals(ResourceKind.PODS)) {
        Stream<Pod> staying =
            dryRun.pods().stream().filter(pod -> pod.namespace().equals(namespace) && !removedUids.contains(pod.uid())).map(PodInfo::pod);
        return Stream.concat(staying, removed.stream().filter(pod -> namespace.equals(pod.getMetadata().getNamespace()))).toList();
      }
      Lister<? extends HasMetadata> lister = listers.get(kind);
      return lister == null ? List.of() : lister.list(namespace);
    }

    private boolean isRemoved(HasMetadata object) {
      OwnerReference owner = object instanceof Pod ? null : OwnerReferences.controllerOf(object);
      return removedUids.contains(owner == null ? object.getMetadata().getUid() : owner.getUid());
    }
  }
}
