package io.berth.opsche.snapshot.internal;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.opsche.snapshot.Pin;
import io.berth.services.internal.ports.PlanPremises;
import io.berth.services.internal.volumes.Storage;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimSpec;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that a pod's replacement needs: classes, claim templates and claims. A running pod outlives their deletion, so it does not
 * show whether its replacement could start. For example, a pod runs with one GPU, and its claim template has since been created again
 * with two. A plan would reserve one GPU for the replacement, which would then stay pending. So the pod is pinned.
 *
 * <p>A kind that cannot be read pins no pod. Nor does a kind without any object, if the cluster may be incomplete: it comes from a file,
 * or lacks the pod's controller too. Owned by the scheduler's thread.
 */
final class ReplacementNeeds {
  private static final ResourceKind<PriorityClass> PRIORITY_CLASSES = ResourceKind.of(PriorityClass.class);
  static final ResourceKind<RuntimeClass> RUNTIME_CLASSES = ResourceKind.of(RuntimeClass.class);
  static final List<ResourceKind<?>> KINDS = List.of(PRIORITY_CLASSES, RUNTIME_CLASSES, ResourceKind.RESOURCE_CLAIM_TEMPLATES,
      ResourceKind.RESOURCE_CLAIMS, ResourceKind.DEVICE_CLASSES, ReplacementQuotas.KIND);

  private static final String MISSING = "does not exist";
  private static final String DELETING = "is being deleted";
  private static final String CHANGED = "has changed since the pod was created";

  private final PlanPremises premises;
  private final NeededKind<PriorityClass> priorityClasses;
  private final NeededKind<RuntimeClass> runtimeClasses;
  private final NeededKind<ResourceClaimTemplate> templates;
  private final NeededKind<DeviceClass> deviceClasses;
  private final ClaimsOfPods claims;
  private final Map<String, Storage> storageByProfile;

  /** Opens the watches. */
  ReplacementNeeds(Handle handle, PlanPremises premises) {
    this.premises = premises;
    priorityClasses = new NeededKind<>(handle, PRIORITY_CLASSES);
    runtimeClasses = new NeededKind<>(handle, RUNTIME_CLASSES);
    templates = new NeededKind<>(handle, ResourceKind.RESOURCE_CLAIM_TEMPLATES);
    deviceClasses = new NeededKind<>(handle, ResourceKind.DEVICE_CLASSES);
    claims = ClaimsOfPods.of(handle);
    storageByProfile = Storage.byProfile(handle);
  }

  /** Returns the first need that is not met. The replacement has the running pod's claims, and what admission has added to that pod. */
  Optional<Pin> unmet(PodInfo replacement, boolean lacksOwner) {
    boolean isComplete = !lacksOwner && !premises.mayLackKinds();
    PodSpec spec = replacement.pod().getSpec();
    Optional<Pin> pin = ofPriorityClass(spec).or(() -> ofRuntimeClass(spec, isComplete));
    for (PodResourceClaim entry : spec.getResourceClaims()) {
      pin = pin.or(() -> ofResourceClaim(replacement, entry, isComplete));
    }
    for (Volume volume : spec.getVolumes()) {
      pin = pin.or(() -> ofVolume(replacement, volume));
    }
    return pin;
  }

  /** Every real cluster has the two system classes, so one without any class is incomplete. */
  private Optional<Pin> ofPriorityClass(PodSpec spec) {
    String name = spec.getPriorityClassName();
    if (name == null || name.startsWith("system-")) {
      return Optional.empty();
    }
    return priorityClasses.check("", name, false, found -> spec.getPriority() == null || spec.getPriority().equals(found.getValue()));
  }

  private Optional<Pin> ofRuntimeClass(PodSpec spec, boolean isComplete) {
    return runtimeClasses.check("", spec.getRuntimeClassName(), isComplete, found -> {
      Resources overhead = found.getOverhead() == null ? Resources.EMPTY : Resources.of(found.getOverhead().getPodFixed());
      Map<String, String> selector = found.getScheduling() == null ? Map.of() : found.getScheduling().getNodeSelector();
      return overhead.fits(Resources.of(spec.getOverhead()), Resources.EMPTY)
          && spec.getNodeSelector().entrySet().containsAll(selector.entrySet());
    });
  }

  private Optional<Pin> ofResourceClaim(PodInfo pod, PodResourceClaim entry, boolean isComplete) {
    Optional<ResourceClaim> claim = claims.find(pod, entry);
    if (entry.getResourceClaimName() != null && claim.filter(HasMetadata::isMarkedForDeletion).isPresent()) {
      return pin("ResourceClaim", entry.getResourceClaimName(), DELETING);
    }
    Optional<DeviceClaim> held = claim.map(ResourceClaim::getSpec).map(ResourceClaimSpec::getDevices);
    return templates
        .check(pod.namespace(), entry.getResourceClaimTemplateName(), isComplete, found -> held.isEmpty() || asksFor(found, held.get()))
        .or(() -> held.stream().flatMap(devices -> devices.getRequests().stream()).flatMap(ReplacementNeeds::classNames)
            .flatMap(name -> deviceClasses.check("", name, isComplete, found -> true).stream()).findFirst());
  }

  /** The configuration for the driver may differ, since it does not affect the allocation. */
  private static boolean asksFor(ResourceClaimTemplate template, DeviceClaim held) {
    return Optional.ofNullable(template.getSpec()).map(spec -> spec.getSpec()).map(ResourceClaimSpec::getDevices)
        .filter(wanted -> wanted.getRequests().equals(held.getRequests()) && wanted.getConstraints().equals(held.getConstraints()))
        .isPresent();
  }

  /** The scheduler requires the classes of all alternatives. */
  private static Stream<String> classNames(DeviceRequest request) {
    return request.getExactly() != null
        ? Stream.of(request.getExactly().getDeviceClassName())
        : request.getFirstAvailable().stream().map(DeviceSubRequest::getDeviceClassName);
  }

  /** A deleted claim remains until its last pod has gone. An ephemeral volume gets a new claim, for which its class must exist. */
  private Optional<Pin> ofVolume(PodInfo pod, Volume volume) {
    Storage storage = storageByProfile.get(pod.schedulerName());
    String name = PodVolumes.claimName(pod.pod(), volume);
    VolumeClaimInfo claim = storage == null || name == null ? null : storage.claims().get(pod.namespace(), name);
    if (storage == null || claim == null) {
      return Optional.empty();
    }
    if (volume.getEphemeral() == null) {
      return claim.claim().isMarkedForDeletion() ? pin("PersistentVolumeClaim", claim.name(), DELETING) : Optional.empty();
    }
    return Optional.ofNullable(volume.getEphemeral().getVolumeClaimTemplate()).map(template -> template.getSpec())
        .map(spec -> spec.getStorageClassName())
        .filter(type -> !type.isEmpty() && storage.hasClasses() && storage.storageClass(type) == null)
        .flatMap(type -> pin("StorageClass", type, MISSING));
  }

  /** The object stands in parentheses, which the message of a waiting pod leaves out: it may be of another namespace. */
  private static Optional<Pin> pin(String kind, String name, String problem) {
    return Optional.of(new Pin("replacement-needs", "needs a " + kind + " that " + problem + " (" + name + ")"));
  }

  /** The objects of one kind, without those that the berth command has inferred from pods. */
  private static final class NeededKind<T extends HasMetadata> {
    private final String kind;
    private final Informer<T> objects;
    private boolean hasHadObjects;

    NeededKind(Handle handle, ResourceKind<T> kind) {
      this.kind = kind.kind();
      objects = handle.informer(kind);
      objects.addHandler(new ResourceEventHandler<>() {
        @Override
        public void onAdd(T object) {
          hasHadObjects |= !ReplacingControllers.isInferred(object.getMetadata());
        }

        @Override
        public void onUpdate(T before, T after) {
          onAdd(after);
        }

        @Override
        public void onDelete(T object, boolean finalStateUnknown) {}
      });
    }

    Optional<Pin> check(String namespace, @Nullable String name, boolean isComplete, Predicate<T> isUnchanged) {
      if (name == null || name.isEmpty() || !objects.isAvailable()) {
        return Optional.empty();
      }
      T found = objects.get(namespace, name);
      if (found != null && !ReplacingControllers.isInferred(found.getMetadata())) {
        return isUnchanged.test(found) ? Optional.empty() : pin(kind, name, CHANGED);
      }
      return hasHadObjects || (isComplete && found == null) ? pin(kind, name, MISSING) : Optional.empty();
    }
  }
}
