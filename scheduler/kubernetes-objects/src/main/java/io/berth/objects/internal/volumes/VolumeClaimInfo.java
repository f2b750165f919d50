package io.berth.objects.internal.volumes;

import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.selector.Selector;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One version of a PersistentVolumeClaim, read once. Immutable; the Kubernetes object is borrowed. */
public final class VolumeClaimInfo {
  public static final String BIND_COMPLETED = "pv.kubernetes.io/bind-completed";
  public static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";
  public static final String BETA_CLASS = "volume.beta.kubernetes.io/storage-class";

  private final PersistentVolumeClaim claim;
  private final PersistentVolumeClaimSpec spec;
  private final String key;
  private final String className;
  private final @Nullable ExactQuantity request;
  private final Selector selector;

  /** Reads a claim. An invalid selector matches no volume. */
  public VolumeClaimInfo(PersistentVolumeClaim claim) {
    this.claim = claim;
    spec = Objects.requireNonNullElseGet(claim.getSpec(), PersistentVolumeClaimSpec::new);
    key = namespace() + "/" + name();
    className = Metadata.className(claim, spec.getStorageClassName());
    request = spec.getResources() == null ? null : Metadata.storage(spec.getResources().getRequests());
    selector = spec.getSelector() == null ? Selector.everything() : Capacity.selectorOrNothing(spec.getSelector());
  }

  public PersistentVolumeClaim claim() {
    return claim;
  }

  public String namespace() {
    return Metadata.text(claim.getMetadata().getNamespace());
  }

  public String name() {
    return Metadata.text(claim.getMetadata().getName());
  }

  /** Returns {@code namespace/name}. */
  public String key() {
    return key;
  }

  /** Returns the name of the class, or the empty string. */
  public String className() {
    return className;
  }

  /** Returns the name of the volume, or the empty string. */
  public String volumeName() {
    return Metadata.text(spec.getVolumeName());
  }

  /** Returns whether the claim names a size. */
  public boolean hasRequest() {
    return request != null;
  }

  /** Returns the requested size. */
  public ExactQuantity request() {
    return request == null ? ExactQuantity.ZERO : request;
  }

  public List<String> accessModes() {
    return Metadata.list(spec.getAccessModes());
  }

  /** Returns whether the volume controller has completed the binding. */
  public boolean isBound() {
    return !volumeName().isEmpty() && Metadata.annotations(claim).containsKey(BIND_COMPLETED);
  }

  /** Returns the phase, or the empty string. */
  public String phase() {
    return claim.getStatus() == null ? "" : Metadata.text(claim.getStatus().getPhase());
  }

  /** Returns the node for which a volume is to be provisioned. */
  public @Nullable String selectedNode() {
    return Metadata.annotations(claim).get(SELECTED_NODE);
  }

  /** Returns a copy that asks for a volume on this node. */
  public VolumeClaimInfo withSelectedNode(String node) {
    return new VolumeClaimInfo(claim.edit().editMetadata().addToAnnotations(SELECTED_NODE, node).endMetadata().build());
  }

  /** Returns whether the pod controls the claim, as it must for an ephemeral volume. */
  public boolean isOwnedBy(Pod pod) {
    return OwnerReferences.isControlledBy(claim, pod);
  }

  PersistentVolumeClaimSpec spec() {
    return spec;
  }

  Selector selector() {
    return selector;
  }
}
