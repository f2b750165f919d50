package io.berth.opsche.snapshot;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.nodes.NodeStates;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node of a snapshot. Immutable; compared by identity. */
public final class SnapshotNode {
  private final NodeInfo info;
  private final Resources allocatable;
  private final List<SnapshotPod> pods;
  private final Map<Integer, Integer> devices;
  private final List<Map<Integer, Integer>> counters;
  private final @Nullable String unusable;
  private final boolean undisrupted;
  private final List<String> localVolumes;
  private @Nullable String awaitedBecause;

  public SnapshotNode(NodeInfo info, Resources allocatable, List<SnapshotPod> pods, Map<Integer, Integer> devices,
      List<Map<Integer, Integer>> counters, boolean undisrupted, List<String> localVolumes) {
    this.counters = counters;
    this.localVolumes = localVolumes;
    this.info = info;
    this.undisrupted = undisrupted;
    this.allocatable = allocatable;
    this.pods = List.copyOf(pods);
    this.devices = Collections.unmodifiableMap(devices);
    this.unusable = info.unschedulable() ? "is cordoned" : NodeStates.isReady(info.node()) ? null : "is not ready";
  }

  /** Returns a copy that is kept for pending pods, for this reason. */
  SnapshotNode awaited(String reason) {
    var copy = new SnapshotNode(info, allocatable, pods, devices, counters, undisrupted, localVolumes);
    copy.awaitedBecause = reason;
    return copy;
  }

  /** Returns a copy whose movable pods are pinned for this reason. */
  SnapshotNode pinning(Pin reason) {
    List<SnapshotPod> pinned = pods.stream().map(pod -> pod.pin() == null ? pod.pinned(reason) : pod).toList();
    var copy = new SnapshotNode(info, allocatable, pinned, devices, counters, undisrupted, localVolumes);
    copy.awaitedBecause = awaitedBecause;
    return copy;
  }

  /** Returns whether the node is {@linkplain PlanSnapshot#keeping kept} for pending pods. */
  public boolean isAwaited() {
    return awaitedBecause != null;
  }

  /** Returns the node as the scheduler knows it. */
  public NodeInfo info() {
    return info;
  }

  /** Returns the node's name. */
  public String name() {
    return info.name();
  }

  /** Returns the allocatable resources, including the number of pods and extended resources that DRA devices provide. */
  public Resources allocatable() {
    return allocatable;
  }

  /** Returns the pods that take room on the node, ordered by namespace and name. */
  public List<SnapshotPod> pods() {
    return pods;
  }

  /** Returns the free share of each of the node's own devices, by ascending device number; see {@link PodDevices}. */
  public Map<Integer, Integer> devices() {
    return devices;
  }

  /**
   * Returns the shared counters of the node's own devices, such as the memory of a partitioned GPU. Each gives, by device number, the share of
   * the counter that a device draws while any of it is in use. The draws on a counter must not exceed {@link PodDevices#WHOLE}.
   */
  public List<Map<Integer, Integer>> counters() {
    return counters;
  }

  /** Returns why no pod may be placed here, as a phrase that follows the node's name, or {@code null} if the node is usable. */
  public @Nullable String unusable() {
    return unusable;
  }

  /** Returns whether the node may be proposed for removal: it has no local data, is not in the control plane, and no annotation forbids it. */
  public boolean isRemovable() {
    return keptBy() == null;
  }

  /** Returns why the node is not {@linkplain #isRemovable removable}, as a phrase that follows its name, or {@code null}. */
  public @Nullable String keptBy() {
    if (!localVolumes.isEmpty()) {
      return "holds the local volume" + (localVolumes.size() == 1 ? " " : "s ") + String.join(", ", localVolumes);
    }
    if (info.labels().containsKey("node-role.kubernetes.io/control-plane")) {
      return "is in the control plane";
    }
    if (Pods.annotation(info.node().getMetadata(), AnnotationKeys.SCALE_DOWN_DISABLED).equals("true")) {
      return "has the annotation scale-down-disabled=true";
    }
    return undisrupted ? "has the annotation do-not-disrupt or safe-to-disrupt=false" : awaitedBecause;
  }

  @Override
  public String toString() {
    return name();
  }
}
