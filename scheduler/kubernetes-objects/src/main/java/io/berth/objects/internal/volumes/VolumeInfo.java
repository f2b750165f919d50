package io.berth.objects.internal.volumes;

import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.selector.NodeSelectorMatcher;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One version of a PersistentVolume, read once. Immutable; the Kubernetes object is borrowed.
 *
 * <p>Source: component-helpers/storage/volume/pv_helpers.go, v1.38.0-rc.0.
 */
public final class VolumeInfo {
  public static final String BOUND_BY_CONTROLLER = "pv.kubernetes.io/bound-by-controller";

  private final PersistentVolume volume;
  private final PersistentVolumeSpec spec;
  private final String className;
  private final ExactQuantity capacity;
  private final @Nullable Disk disk;
  private final VolumeReach reach;

  /** Reads a volume. */
  public VolumeInfo(PersistentVolume volume) {
    this.volume = volume;
    spec = Objects.requireNonNullElseGet(volume.getSpec(), PersistentVolumeSpec::new);
    className = Metadata.className(volume, spec.getStorageClassName());
    capacity = Objects.requireNonNullElse(Metadata.storage(spec.getCapacity()), ExactQuantity.ZERO);
    Map<String, String> labels = Metadata.labels(volume);
    var csi = spec.getCsi();
    disk = csi == null ? InTreePlugin.disk(spec, labels) : new Disk(Metadata.text(csi.getDriver()), Metadata.text(csi.getVolumeHandle()));
    InTreePlugin plugin = csi == null && disk != null ? InTreePlugin.zonal(disk.driver()) : null;
    NodeSelector required = spec.getNodeAffinity() == null ? null : spec.getNodeAffinity().getRequired();
    reach = new VolumeReach(matcher(required), plugin, plugin == null ? null : matcher(plugin.translate(required, labels)),
        ZoneLabel.of(labels));
  }

  private static @Nullable NodeSelectorMatcher matcher(@Nullable NodeSelector selector) {
    return selector == null ? null : NodeSelectorMatcher.of(selector);
  }

  public PersistentVolume volume() {
    return volume;
  }

  public String name() {
    return volume.getMetadata().getName();
  }

  /** Returns the name of the class, or the empty string. */
  public String className() {
    return className;
  }

  public ExactQuantity capacity() {
    return capacity;
  }

  /** Returns the disk, or {@code null} if no CSI driver counts this volume. */
  public @Nullable Disk disk() {
    return disk;
  }

  /** Returns whether the volume names its CSI driver, unlike a migrated in-tree volume. */
  public boolean isCsi() {
    return spec.getCsi() != null;
  }

  public VolumeReach reach() {
    return reach;
  }

  /** Returns the terms of the node affinity; none if it has no affinity. */
  public List<NodeSelectorTerm> affinityTerms() {
    return reach.affinity() == null ? List.of() : Metadata.list(spec.getNodeAffinity().getRequired().getNodeSelectorTerms());
  }

  /** Returns the phase, or the empty string. */
  public String phase() {
    return volume.getStatus() == null ? "" : Metadata.text(volume.getStatus().getPhase());
  }

  /** Returns {@code namespace/name} of the claim that the volume is bound to or reserved for. */
  public @Nullable String claimKey() {
    ObjectReference ref = spec.getClaimRef();
    return ref == null ? null : Metadata.text(ref.getNamespace()) + "/" + ref.getName();
  }

  /** Returns the UID in the claim reference, or the empty string. */
  public String claimUid() {
    return spec.getClaimRef() == null ? "" : Metadata.text(spec.getClaimRef().getUid());
  }

  /** Returns whether the claim reference names this claim, and not an earlier one of its name. */
  public boolean names(VolumeClaimInfo claim) {
    return claim.key().equals(claimKey()) && (claimUid().isEmpty() || claimUid().equals(claim.claim().getMetadata().getUid()));
  }

  /** Returns whether size, volume mode and attributes class suit the claim. That suffices for a volume that names the claim. */
  public boolean holds(VolumeClaimInfo claim) {
    return capacity.compareTo(claim.request()) >= 0
        && "Block".equals(spec.getVolumeMode()) == "Block".equals(claim.spec().getVolumeMode())
        && Metadata.text(spec.getVolumeAttributesClassName()).equals(Metadata.text(claim.spec().getVolumeAttributesClassName()))
        && !volume.isMarkedForDeletion();
  }

  /** Returns whether the volume {@linkplain #holds holds} the claim and also has the labels and access modes that it asks for. */
  public boolean satisfies(VolumeClaimInfo claim) {
    return holds(claim) && claim.selector().matches(Metadata.labels(volume))
        && Metadata.list(spec.getAccessModes()).containsAll(claim.accessModes());
  }

  /** Returns this volume with a complete reference to the claim; the same object if it has that already. */
  public VolumeInfo boundTo(VolumeClaimInfo claim) {
    ObjectMeta meta = claim.claim().getMetadata();
    if (names(claim) && claimUid().equals(Metadata.text(meta.getUid()))) {
      return this;
    }
    var ref = new ObjectReference("v1", null, "PersistentVolumeClaim", meta.getName(), meta.getNamespace(), meta.getResourceVersion(),
        meta.getUid());
    PersistentVolumeBuilder bound = volume.edit().editOrNewSpec().withClaimRef(ref).endSpec();
    if (!names(claim)) {
      bound.editMetadata().addToAnnotations(BOUND_BY_CONTROLLER, "yes").endMetadata();
    }
    return new VolumeInfo(bound.build());
  }

  /** Returns the sentence that says where the claim of this name can be used. */
  public String describeTie(String claim) {
    return "claim " + claim + " has volume " + name() + ", which is only reachable from " + place();
  }

  /** Returns the places that reach the volume, such as {@code kubernetes.io/hostname=n1}; empty if all nodes do. */
  public String place() {
    String terms = affinityTerms().stream()
        .map(term -> Metadata.list(term.getMatchExpressions()).stream().map(VolumeInfo::text).collect(Collectors.joining(" and ")))
        .collect(Collectors.joining(" or "));
    return Stream.concat(Stream.of(terms), reach.zones().stream().map(ZoneLabel::toString))
        .filter(text -> !text.isEmpty()).distinct().collect(Collectors.joining(" and "));
  }

  private static String text(NodeSelectorRequirement requirement) {
    String operator = "In".equals(requirement.getOperator()) ? "=" : " " + requirement.getOperator() + " ";
    return (requirement.getKey() + operator + String.join(",", Metadata.list(requirement.getValues()))).strip();
  }
}
