package io.berth.fit;

import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.defaults.AdmissionLookups;
import io.berth.objects.internal.defaults.ClaimTemplates;
import io.berth.objects.internal.defaults.PodAdmission;
import io.berth.objects.internal.defaults.RejectedException;
import io.berth.objects.internal.volumes.ClassInfo;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.scheduler.internal.DryRunScheduler;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Does for a new pod what an API server and its controllers do before a scheduler sees it: defaults, classes, LimitRanges, and the claims
 * of its templates. It reads the check's own listers. For the check's thread.
 */
final class FitAdmission {
  private static final ResourceKind<PriorityClass> PRIORITY_CLASSES = ResourceKind.of(PriorityClass.class);
  private static final ResourceKind<RuntimeClass> RUNTIME_CLASSES = ResourceKind.of(RuntimeClass.class);

  private final Lister<PriorityClass> priorityClasses;
  private final Lister<RuntimeClass> runtimeClasses;
  private final Lister<ResourceClaimTemplate> claimTemplates;
  private final Lister<StorageClass> storageClasses;
  private final Lister<CSINode> csiNodes;
  private final Lister<LimitRange> limitRanges;
  /** The listers that are used only if the profiles have them anyway, by kind. */
  private final Map<String, Lister<? extends HasMetadata>> ofProfiles = new HashMap<>();

  /** The end of a pod's way to the scheduler. */
  sealed interface Result {
    /** The pod as it is stored, with the claims that controllers create for it. */
    record Admitted(Pod pod, List<HasMetadata> claims) implements Result {}

    /** The pod is not created, or waits for a claim that is not created. */
    record Refused(String reason) implements Result {}
  }

  /** Asks the scheduler, which must not have started, for the kinds that admission reads. */
  FitAdmission(DryRunScheduler scheduler) {
    priorityClasses = scheduler.lister(PRIORITY_CLASSES);
    runtimeClasses = scheduler.lister(RUNTIME_CLASSES);
    claimTemplates = scheduler.lister(ResourceKind.RESOURCE_CLAIM_TEMPLATES);
    storageClasses = scheduler.lister(VolumeKinds.CLASSES);
    csiNodes = scheduler.lister(VolumeKinds.CSI_NODES);
    limitRanges = scheduler.lister(ResourceKind.of(LimitRange.class));
    Stream.<ResourceKind<?>>of(ResourceKind.REPLICA_SETS, ResourceKind.STATEFUL_SETS, VolumeKinds.CLAIMS, ResourceKind.RESOURCE_CLAIMS)
        .filter(kind -> scheduler.watches().contains(kind.all())).forEach(kind -> ofProfiles.put(kind.kind(), scheduler.lister(kind)));
  }

  private @Nullable HasMetadata find(String kind, String namespace, String name) {
    Lister<? extends HasMetadata> lister = ofProfiles.get(kind);
    return lister == null ? null : lister.get(namespace, name);
  }

  boolean hasVolumeClaim(String namespace, String name) {
    return find(VolumeKinds.CLAIMS.kind(), namespace, name) != null;
  }

  /** Returns the ResourceClaims of a namespace, if the check watches them. */
  Stream<ResourceClaim> resourceClaims(String namespace) {
    return Stream.ofNullable(ofProfiles.get(ResourceKind.RESOURCE_CLAIMS.kind())).flatMap(lister -> lister.list(namespace).stream())
        .map(ResourceClaim.class::cast);
  }

  /** Returns the spec in the template of the pod's controller, if the check watches that. */
  @Nullable PodSpec templateOf(Pod pod) {
    return Optional.ofNullable(OwnerReferences.controllerOf(pod))
        .flatMap(owner -> Workload.of(find(owner.getKind(), pod.getMetadata().getNamespace(), owner.getName())))
        .map(workload -> workload.template().getSpec()).orElse(null);
  }

  /** Without the kind, "not found" would be a wrong reason. */
  private static <T> Lister<T> listed(Lister<T> lister, ResourceKind<?> kind) {
    if (!lister.isAvailable()) {
      throw FitCheckException.needing(kind);
    }
    return lister;
  }

  /**
   * Admits a pending pod that has its final name and UID.
   *
   * @param stored whether an API server has stored the pod before, so that it only needs new claims
   */
  Result admit(Pod original, boolean stored, Predicate<PodSpec> toleratesExtendedResources) {
    var lookups = new AdmissionLookups(priorityClasses::list, name -> listed(priorityClasses, PRIORITY_CLASSES).get(name),
        name -> listed(runtimeClasses, RUNTIME_CLASSES).get(name), name -> null, limitRanges::list, toleratesExtendedResources);
    Pod pod;
    try {
      pod = stored ? original : PodAdmission.admit(original, lookups);
    } catch (RejectedException e) {
      return new Result.Refused("the API server would refuse the pod: " + e.getMessage());
    }
    List<HasMetadata> claims = new ArrayList<>();
    Map<String, String> names = new HashMap<>();
    for (PodResourceClaim entry : pod.getSpec().getResourceClaims()) {
      String templateName = entry.getResourceClaimTemplateName();
      if (templateName != null) {
        String namespace = pod.getMetadata().getNamespace();
        ResourceClaimTemplate template = listed(claimTemplates, ResourceKind.RESOURCE_CLAIM_TEMPLATES).get(namespace, templateName);
        if (template == null) {
          return new Result.Refused("ResourceClaimTemplate " + namespace + "/" + templateName + " does not exist");
        }
        ResourceClaim claim = ClaimTemplates.resourceClaim(pod, entry, template);
        claim.getMetadata().setName(pod.getMetadata().getUid() + "-" + entry.getName());
        names.put(entry.getName(), claim.getMetadata().getName());
        claims.add(claim);
      }
    }
    PodVolumes.of(pod).stream().flatMap(volume -> Stream.ofNullable(ClaimTemplates.volumeClaim(pod, volume)))
        .map(claim -> ClaimTemplates.withDefaultClass(claim, storageClasses.list())).forEach(claims::add);
    return new Result.Admitted(names.isEmpty() ? pod : ClaimTemplates.withClaimNames(pod, names), claims);
  }

  /**
   * Returns a new volume claim with its StorageClass. If that class binds at once, a provisioner acts before any scheduler does. A volume
   * that all nodes reach is then returned too, bound to the claim. Where the provisioner would choose a zone, the claim stays unbound.
   *
   * @param gaps receives what the result assumes or cannot know
   */
  List<HasMetadata> admit(PersistentVolumeClaim given, Gaps gaps) {
    PersistentVolumeClaim claim = ClaimTemplates.withDefaultClass(given, listed(storageClasses, VolumeKinds.CLASSES).list());
    var info = new VolumeClaimInfo(claim);
    StorageClass object = info.volumeName().isEmpty() ? storageClasses.get(info.className()) : null;
    ClassInfo storageClass = object == null ? null : ClassInfo.of(object);
    if (storageClass == null || storageClass.delayed()) {
      return List.of(claim);
    }
    if (!storageClass.provisions() || storageClass.allowedTopologies() != null || hasTopology(storageClass.provisioner())) {
      gaps.doubt("where StorageClass " + info.className() + " puts a new volume, so its pod does not fit; "
          + "give the class the volumeBindingMode WaitForFirstConsumer");
      return List.of(claim);
    }
    gaps.note("the capacity behind StorageClass " + info.className());
    String name = "pvc-" + claim.getMetadata().getUid();
    PersistentVolume volume = new PersistentVolumeBuilder().withNewMetadata().withName(name).withUid(name).withResourceVersion("1")
        .endMetadata().withNewSpec().withStorageClassName(info.className())
        .withNewCsi().withDriver(storageClass.provisioner()).withVolumeHandle(name).endCsi().endSpec().build();
    return List.of(new VolumeInfo(volume).boundTo(info).volume(), claim.edit()
        .editMetadata().addToAnnotations(VolumeClaimInfo.BIND_COMPLETED, "yes").endMetadata()
        .editSpec().withVolumeName(name).endSpec().build());
  }

  private boolean hasTopology(String driver) {
    return listed(csiNodes, VolumeKinds.CSI_NODES).list().stream().flatMap(node -> Stream.ofNullable(node.getSpec()))
        .flatMap(spec -> spec.getDrivers().stream()).anyMatch(each -> driver.equals(each.getName()) && !each.getTopologyKeys().isEmpty());
  }
}
