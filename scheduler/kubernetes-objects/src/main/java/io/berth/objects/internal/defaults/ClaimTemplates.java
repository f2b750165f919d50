package io.berth.objects.internal.defaults;

import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.Beans;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimTemplate;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplateSpec;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates the ResourceClaims and PersistentVolumeClaims of a pod from their templates. Pure.
 *
 * <p>Source: pkg/controller/resourceclaim, pkg/controller/volume/ephemeral and plugin/pkg/admission/storage/storageclass, v1.38.0-rc.0.
 */
public final class ClaimTemplates {
  /** The annotation of a generated ResourceClaim that names its entry in the pod. */
  public static final String POD_CLAIM_NAME = "resource.kubernetes.io/pod-claim-name";

  private static final int LONGEST_PREFIX = 57;

  private ClaimTemplates() {}

  /** Returns the claim for one entry of the pod. It has a {@code generateName}, and no name yet. */
  public static ResourceClaim resourceClaim(Pod pod, PodResourceClaim podClaim, ResourceClaimTemplate template) {
    ResourceClaimTemplateSpec wanted = template.getSpec();
    ObjectMeta given = wanted == null ? null : wanted.getMetadata();
    Map<String, String> annotations = new LinkedHashMap<>();
    if (given != null && given.getAnnotations() != null) {
      annotations.putAll(given.getAnnotations());
    }
    annotations.put(POD_CLAIM_NAME, podClaim.getName());
    ObjectMeta meta = ownedBy(pod);
    meta.setGenerateName(prefix(pod.getMetadata().getName(), podClaim.getName()));
    meta.setAnnotations(annotations);
    if (given != null) {
      meta.setLabels(given.getLabels());
    }
    ResourceClaim claim = new ResourceClaim();
    claim.setMetadata(meta);
    claim.setSpec(wanted == null ? null : wanted.getSpec());
    return claim;
  }

  /** Returns both names, each cut in proportion when they are too long together. */
  public static String prefix(String pod, String podClaim) {
    int length = pod.length() + podClaim.length() + 2;
    if (length <= LONGEST_PREFIX) {
      return pod + "-" + podClaim + "-";
    }
    return pod.substring(0, pod.length() * LONGEST_PREFIX / length) + "-"
        + podClaim.substring(0, podClaim.length() * LONGEST_PREFIX / length);
  }

  /** Returns a copy of the pod whose status also has these names of generated claims, by entry. */
  public static Pod withClaimNames(Pod pod, Map<String, String> names) {
    PodStatus status = pod.getStatus() == null ? new PodStatus() : Beans.shallow(pod.getStatus());
    Map<String, String> all = new TreeMap<>();
    for (PodResourceClaimStatus known : status.getResourceClaimStatuses()) {
      if (known.getResourceClaimName() != null) {
        all.put(known.getName(), known.getResourceClaimName());
      }
    }
    all.putAll(names);
    List<PodResourceClaimStatus> statuses = new ArrayList<>();
    all.forEach((entry, claim) -> statuses.add(new PodResourceClaimStatus(entry, claim)));
    status.setResourceClaimStatuses(statuses);
    Pod next = Beans.shallow(pod);
    next.setStatus(status);
    return next;
  }

  /** Returns the claim of an ephemeral volume, or {@code null} if the volume has no template. */
  public static @Nullable PersistentVolumeClaim volumeClaim(Pod pod, Volume volume) {
    PersistentVolumeClaimTemplate template = volume.getEphemeral() == null ? null : volume.getEphemeral().getVolumeClaimTemplate();
    if (template == null) {
      return null;
    }
    ObjectMeta meta = ownedBy(pod);
    meta.setName(PodVolumes.claimName(pod, volume));
    meta.getOwnerReferences().get(0).setBlockOwnerDeletion(true);
    return new PersistentVolumeClaimBuilder().withMetadata(meta).withSpec(template.getSpec()).build();
  }

  /** Returns the claim with the default StorageClass if it names no class. Of several defaults the newest counts, then the first. */
  public static PersistentVolumeClaim withDefaultClass(PersistentVolumeClaim claim, Collection<StorageClass> classes) {
    if (claim.getSpec() == null || claim.getSpec().getStorageClassName() != null || !new VolumeClaimInfo(claim).className().isEmpty()) {
      return claim;
    }
    return classes.stream().map(StorageClass::getMetadata).filter(ClaimTemplates::isDefaultClass)
        .max(Comparator.comparing(meta -> String.valueOf(meta.getCreationTimestamp())))
        .map(meta -> claim.edit().editSpec().withStorageClassName(meta.getName()).endSpec().build()).orElse(claim);
  }

  private static boolean isDefaultClass(ObjectMeta storageClass) {
    Map<String, String> annotations = requireNonNullElse(storageClass.getAnnotations(), Map.of());
    return "true".equals(annotations.get("storageclass.kubernetes.io/is-default-class"))
        || "true".equals(annotations.get("storageclass.beta.kubernetes.io/is-default-class"));
  }

  private static ObjectMeta ownedBy(Pod pod) {
    OwnerReference owner = new OwnerReference();
    owner.setApiVersion("v1");
    owner.setKind("Pod");
    owner.setName(pod.getMetadata().getName());
    owner.setUid(pod.getMetadata().getUid());
    owner.setController(true);
    ObjectMeta meta = new ObjectMeta();
    meta.setNamespace(pod.getMetadata().getNamespace());
    meta.setOwnerReferences(List.of(owner));
    return meta;
  }
}
