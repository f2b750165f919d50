package io.berth.opsche.snapshot;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.opsche.snapshot.internal.OrderedSets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A pod of a snapshot: pending, movable or pinned. Immutable; compared by identity. */
public final class SnapshotPod {
  private static final Resources ONE_POD = Resources.builder().add(ResourceName.PODS, 1).build();

  private final PodInfo info;
  private final PodInfo replacement;
  private final int ordinal;
  private final boolean nonPreemptible;
  private final @Nullable Pin pin;
  private final @Nullable String budget;
  private final int moveCost;
  private final int readyPods;
  private final PodDevices devices;
  private final boolean uncheckedVolumes;
  private @Nullable PodGroupInfo gang;
  private boolean jobNeverPreempts;
  /** The pod's needs beside its requests: one of the node's pods, and attachments of disks. */
  private Resources slots = ONE_POD;

  /** Creates a pod that is pending, or pinned for the given reason. */
  public SnapshotPod(PodInfo info, @Nullable Pin pin, PodDevices devices) {
    this(info, info, pin, null, 0, 0, OrderedSets.NONE, false, devices, false);
  }

  /** Returns a pending member of a gang. */
  public static SnapshotPod member(PodInfo info, PodDevices devices, PodGroupInfo gang) {
    var pod = new SnapshotPod(info, null, devices);
    pod.gang = gang;
    return pod;
  }

  public SnapshotPod(PodInfo info, PodInfo replacement, @Nullable Pin pin, @Nullable String budget, int moveCost, int readyPods,
      int ordinal, boolean nonPreemptible, PodDevices devices, boolean uncheckedVolumes) {
    this.uncheckedVolumes = uncheckedVolumes;
    this.nonPreemptible = nonPreemptible;
    this.info = info;
    this.replacement = replacement;
    this.ordinal = ordinal;
    this.pin = pin;
    this.budget = budget;
    this.moveCost = moveCost;
    this.readyPods = readyPods;
    this.devices = devices;
  }

  /** Returns a copy of a movable pod that is charged to this budget. */
  public SnapshotPod chargedTo(String other) {
    return new SnapshotPod(info, replacement, pin, other, moveCost, readyPods, ordinal, nonPreemptible, devices, uncheckedVolumes);
  }

  /** Returns a copy of a movable pod that is pinned for this reason. */
  SnapshotPod pinned(Pin reason) {
    var copy = new SnapshotPod(info, reason, devices);
    copy.slots = slots;
    return copy;
  }

  /** Adds the pod's disks. To be called before the pod is part of a snapshot. */
  public void attach(Resources disks) {
    slots = ONE_POD.plus(disks);
  }

  /** Notes that the job of this pending pod may evict nothing. To be called before the pod is part of a snapshot. */
  public void forbidPreemption() {
    jobNeverPreempts = true;
  }

  /** Returns whether no pod may lose its place for this one, by the pod's own policy or that of its job's priority class. */
  public boolean neverPreempts() {
    return jobNeverPreempts || info.neverPreempts();
  }

  /** Returns the pod as the scheduler knows it. */
  public PodInfo info() {
    return info;
  }

  /**
   * Returns the pending pod that arrives on a new node in this pod's place. For a movable pod it stands for the pod that the controller
   * will create from its template, and has this pod's name, UID and resource claims. For other pods it is the pod itself.
   */
  public PodInfo replacement() {
    return replacement.nodeName().isEmpty() ? replacement : replacement.withNodeName("");
  }

  /** Returns whether this pod's replacement is created only when the other pod, a lower member of its StatefulSet, is ready. */
  public boolean isReplacedAfter(SnapshotPod other) {
    return other.ordinal != OrderedSets.NONE && ordinal > other.ordinal
        && Objects.equals(ControllerRef.keyOf(info), ControllerRef.keyOf(other.info));
  }

  /** Returns the same as {@link #replacement}, except that a pinned pod keeps its node name. Allocates nothing. */
  public PodInfo arriving() {
    return replacement;
  }

  /** Returns the pod's UID. */
  public String uid() {
    return info.uid();
  }

  /** Returns the node on which the pod takes room; empty for a pending pod. */
  public String node() {
    return info.nodeName();
  }

  /** Returns whether a plan may place the pod. */
  public boolean isPending() {
    return node().isEmpty();
  }

  /** Returns the kind and name of the gang with which this pending pod must be placed, or {@code null} if it goes alone. */
  public @Nullable String gang() {
    return gang == null ? null : gang.toString();
  }

  /** Returns the minimums and required keys of the pod's gang. */
  List<Object> gangRules() {
    return Stream.ofNullable(gang).flatMap(PodGroupInfo::tree)
        .<Object>map(node -> List.of(node.name(), node.minPods(), node.minChildren(), node.requiredKeys())).toList();
  }

  /**
   * Returns what the pod or its replacement needs on a new node. That includes one of the resource {@code pods}, and one of
   * {@code attachable-volumes-csi-DRIVER} for each disk whose driver has an attach limit that the cluster's disks could exceed.
   */
  public Resources requests() {
    return replacement.resources().incoming().plus(slots);
  }

  /** Returns what the pod takes of its present node. It differs from {@link #requests} after a resize or a change of template. */
  public Resources holds() {
    return info.resources().onNode().plus(slots);
  }

  /** Returns why the pod must stay on its node, or {@code null} if it is movable or pending. */
  public @Nullable Pin pin() {
    return pin;
  }

  /** Returns whether a plan must give the pod another node: it is a system pod, or {@link Pin#NON_PREEMPTIBLE} is lifted for it. */
  public boolean isNonPreemptible() {
    return nonPreemptible;
  }

  /** Returns whether the pod has claims whose volumes are unknown, and is movable only because {@link Pin#VOLUME_CLAIM} is lifted. */
  public boolean hasUncheckedVolumes() {
    return uncheckedVolumes;
  }

  /** Returns whether the pod must leave before its node counts as empty. Node agents and terminating pods need not. */
  public boolean occupiesNode() {
    return !Pin.NODE_AGENT.equals(pin) && !Pin.TERMINATING.equals(pin);
  }

  /** Returns the key of the disruption budget that an eviction of the pod is charged to, or {@code null}. */
  public @Nullable String budget() {
    return budget;
  }

  /**
   * Returns the cost of a move: 1000 for a replica that has just started, growing up to 1999 with its running time and with a long grace
   * period. The last ready pod of a workload is close to the maximum.
   */
  public int moveCost() {
    return moveCost;
  }

  /** Returns the number of ready pods of its workload, pinned ones included; 0 unless the pod is movable and ready. */
  int readyPods() {
    return readyPods;
  }

  /** Returns the devices that the pod holds and needs. */
  public PodDevices devices() {
    return devices;
  }

  @Override
  public String toString() {
    return info.key();
  }
}
