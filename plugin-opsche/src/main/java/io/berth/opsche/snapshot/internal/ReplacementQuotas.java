package io.berth.opsche.snapshot.internal;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.defaults.QuotaLedger;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.opsche.snapshot.Pin;
import io.berth.services.internal.volumes.Storage;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ResourceQuotas that would refuse a pod's replacement, for one snapshot. A quota does not affect running pods, so a namespace can be
 * above a new or lowered one, and its pods can lack a limit that it demands. A quota that is merely full admits the replacement once the
 * old pod has gone.
 */
final class ReplacementQuotas {
  static final ResourceKind<ResourceQuota> KIND = ResourceKind.of(ResourceQuota.class);
  private static final ResourceKind<PersistentVolumeClaim> VOLUME_CLAIMS = ResourceKind.of(PersistentVolumeClaim.class);

  private final Handle handle;
  private final ClaimsOfPods claimsOfPods;
  private final Listers listers;
  private final List<PodInfo> running;
  private final Instant now;
  private final Map<String, List<QuotaLedger>> byNamespace = new HashMap<>();
  private final Map<String, List<QuotaLedger>> ofVolumesByNamespace = new HashMap<>();
  private @Nullable Map<String, List<PodInfo>> podsByNamespace;

  /** The watches, which must be opened before the scheduler starts. */
  record Listers(Lister<ResourceQuota> quotas, Lister<ResourceClaim> claims, Lister<DeviceClass> classes,
      Map<String, Storage> storageByProfile) {
    static Listers of(Handle handle) {
      return new Listers(handle.lister(KIND), handle.lister(ResourceKind.RESOURCE_CLAIMS), handle.lister(ResourceKind.DEVICE_CLASSES),
          Storage.byProfile(handle));
    }
  }

  ReplacementQuotas(Handle handle, Listers listers, List<PodInfo> running, Instant now) {
    this.handle = handle;
    this.claimsOfPods = ClaimsOfPods.of(handle);
    this.listers = listers;
    this.running = running;
    this.now = now;
  }

  /** The API server's reason stands in parentheses, which the message of a waiting pod leaves out: it may be of another namespace. */
  Optional<Pin> pinOf(PodInfo pod, PodInfo replacement) {
    List<QuotaLedger> ledgers = byNamespace.computeIfAbsent(pod.namespace(), this::ledgersIn);
    if (ledgers.isEmpty()) {
      return Optional.empty();
    }
    return refusal(ledgers, pod, replacement).or(() -> refusalOfVolumes(pod))
        .map(reason -> new Pin("replacement-needs", "would not be replaced, because a ResourceQuota refuses that (" + reason + ")"));
  }

  /** The replacement gets new claims that equal the pod's own, also the one that the scheduler creates for extended resources. */
  private Optional<String> refusal(List<QuotaLedger> ledgers, PodInfo pod, PodInfo replacement) {
    Stream<ResourceClaim> ofTemplates = pod.pod().getSpec().getResourceClaims().stream()
        .filter(entry -> entry.getResourceClaimName() == null).flatMap(entry -> claimsOfPods.find(pod, entry).stream());
    Optional<ResourceClaim> ofScheduler = Optional.ofNullable(pod.pod().getStatus()).map(PodStatus::getExtendedResourceClaimStatus)
        .map(status -> listers.claims.get(pod.namespace(), status.getResourceClaimName()));
    List<ResourceClaim> claims = Stream.concat(ofTemplates, ofScheduler.stream()).toList();
    return refusal(ledgers, Stream.<HasMetadata>concat(Stream.of(pod.pod()), claims.stream()).toList(),
        Stream.<HasMetadata>concat(Stream.of(replacement.pod()), claims.stream()).toList());
  }

  /** The claim of an ephemeral volume is deleted with its pod, and created again. */
  private Optional<String> refusalOfVolumes(PodInfo pod) {
    Storage storage = listers.storageByProfile.get(pod.schedulerName());
    if (storage == null) {
      return Optional.empty();
    }
    List<HasMetadata> claims = pod.pod().getSpec().getVolumes().stream().filter(volume -> volume.getEphemeral() != null)
        .flatMap(volume -> Stream.ofNullable(PodVolumes.claimName(pod.pod(), volume)))
        .flatMap(name -> Stream.ofNullable(storage.claims().get(pod.namespace(), name))).<HasMetadata>map(VolumeClaimInfo::claim).toList();
    if (claims.isEmpty()) {
      return Optional.empty();
    }
    List<QuotaLedger> ledgers = ofVolumesByNamespace.computeIfAbsent(pod.namespace(),
        namespace -> ledgersOf(VOLUME_CLAIMS, namespace, () -> storage.claims().list().stream().<HasMetadata>map(VolumeClaimInfo::claim)
            .filter(claim -> namespace.equals(claim.getMetadata().getNamespace()))));
    return refusal(ledgers, claims, claims);
  }

  private Optional<String> refusal(List<QuotaLedger> ledgers, List<HasMetadata> old, List<HasMetadata> created) {
    ledgers.forEach(ledger -> old.forEach(object -> ledger.charge(object, -1)));
    Optional<String> refusal = Optional.empty();
    for (HasMetadata object : created) {
      refusal = refusal.or(() -> QuotaLedger.refusal(ledgers, object, null, now));
      ledgers.forEach(ledger -> ledger.charge(object, 1));
    }
    ledgers.forEach(ledger -> created.forEach(object -> ledger.charge(object, -1)));
    ledgers.forEach(ledger -> old.forEach(object -> ledger.charge(object, 1)));
    return refusal;
  }

  private List<QuotaLedger> ledgersIn(String namespace) {
    return ledgersOf(ResourceKind.PODS, namespace,
        () -> Stream.concat(podsIn(namespace).stream().map(PodInfo::pod), listers.claims.list(namespace).stream()));
  }

  /** A quota's status also covers the objects that the scheduler does not see. A quota from a file may have none. */
  private List<QuotaLedger> ledgersOf(ResourceKind<?> kind, String namespace, Supplier<Stream<HasMetadata>> existing) {
    return listers.quotas.list(namespace).stream().filter(quota -> quota.getSpec() != null).map(quota -> {
      var ledger = new QuotaLedger(kind, quota, listers.classes.list());
      if (quota.getStatus() != null && !quota.getStatus().getUsed().isEmpty()) {
        ledger.raiseTo(quota.getStatus().getUsed(), now);
      } else {
        existing.get().forEach(object -> ledger.charge(object, 1));
      }
      return ledger;
    }).toList();
  }

  private List<PodInfo> podsIn(String namespace) {
    if (podsByNamespace == null) {
      Set<String> seen = new HashSet<>(); // a pod that is being bound is in both lists
      podsByNamespace = Stream.concat(running.stream(), handle.podWaits().stream().map(PodWait::pod)).filter(pod -> seen.add(pod.uid()))
          .collect(Collectors.groupingBy(PodInfo::namespace));
    }
    return podsByNamespace.getOrDefault(namespace, List.of());
  }
}
