package io.berth.plugins.volumes;

import io.berth.framework.CycleState;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import io.berth.objects.internal.volumes.ClassInfo;
import io.berth.objects.internal.volumes.Disk;
import io.berth.objects.internal.volumes.InTreePlugin;
import io.berth.objects.internal.volumes.NodeDrivers;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Rejects nodes on which a CSI driver cannot attach the pod's volumes: the driver is missing and demands to be installed, or the distinct
 * volumes of the node's pods, its other attachments and the new volumes exceed the limit in the CSINode.
 *
 * <p>Source: pkg/scheduler/framework/plugins/nodevolumelimits/csi.go, v1.38.0-rc.0.
 */
final class NodeVolumeLimits extends VolumePlugin implements TrialExtensions, VictimExtensions {
  private static final Status EXCEEDED = Status.unschedulable("node(s) exceed max volume count");
  private static final PreemptionEligibility DETACHING =
      PreemptionEligibility.notEligible("not eligible while volumes are being detached from the nominated node.");
  private static final StateKey.Immutable<Demand> KEY = StateKey.ofImmutable("PreFilterNodeVolumeLimits");

  /**
   * The new volumes of one driver.
   *
   * @param ifMissing the answer for a node without the driver
   * @param inTree whether all are migrated in-tree volumes, which count only on nodes that have a CSINode
   */
  private record DriverDemand(String driver, Set<Disk> disks, Status ifMissing, boolean inTree) {}

  /** The new volumes of a pod, or the problem with its claims. */
  private record Demand(List<DriverDemand> drivers, Status problem) {}

  private final Handle handle;
  private final boolean checksInstallation;
  /** The disks of the pods that a trial has removed, by node. Their attachments would end with them. */
  private final Map<String, Set<Disk>> detachedInTrial = new ConcurrentHashMap<>();

  NodeVolumeLimits(Handle handle) {
    super(VolumePlugins.NODE_VOLUME_LIMITS, handle);
    this.handle = handle;
    checksInstallation = handle.featureGates().enabled(FeatureGates.VOLUME_LIMIT_SCALING);
  }

  static boolean mayAttach(Pod pod) {
    return PodVolumes.of(pod).stream().anyMatch(volume -> PodVolumes.claimName(pod, volume) != null || InTreePlugin.isMigratable(volume));
  }

  @Override
  PreFilterDecision prepare(CycleState state, PodInfo pod) {
    if (!mayAttach(pod.pod())) {
      return PreFilterDecision.SKIP;
    }
    state.write(KEY, demand(pod));
    return PreFilterDecision.ALL_NODES;
  }

  private Demand demand(PodInfo pod) {
    Map<String, Set<Disk>> byDriver = new LinkedHashMap<>();
    Set<String> csi = new HashSet<>();
    for (Volume volume : PodVolumes.of(pod.pod())) {
      String name = PodVolumes.claimName(pod.pod(), volume);
      VolumeClaimInfo claim = name == null ? null : storage.claims().get(pod.namespace(), name);
      if (name != null && claim == null) {
        return new Demand(List.of(), Status.unresolvable("looking up PVC " + pod.namespace() + "/" + name + ": " + claimNotFound(name)));
      } else if (claim != null && volume.getEphemeral() != null && !claim.isOwnedBy(pod.pod())) {
        return new Demand(List.of(), Status.error(notOwner(pod, claim)));
      }
      Disk disk = claim == null ? InTreePlugin.disk(volume) : storage.diskOf(claim);
      if (disk != null) {
        byDriver.computeIfAbsent(disk.driver(), driver -> new HashSet<>()).add(disk);
        if (claim != null && isCsi(claim, disk)) {
          csi.add(disk.driver());
        }
      }
    }
    List<DriverDemand> drivers = new ArrayList<>(byDriver.size());
    byDriver.forEach((driver, disks) -> drivers.add(new DriverDemand(driver, disks, ifMissing(driver), !csi.contains(driver))));
    return new Demand(drivers, Status.SUCCESS);
  }

  private boolean isCsi(VolumeClaimInfo claim, Disk disk) {
    VolumeInfo volume = storage.volumeOf(claim);
    ClassInfo storageClass = storage.storageClass(claim.className());
    return volume != null ? volume.isCsi() : storageClass != null && storageClass.provisioner().equals(disk.driver());
  }

  private Status ifMissing(String driver) {
    boolean required = checksInstallation && storage.mustBeInstalled(driver);
    return required ? Status.unschedulable(driver + " CSI driver is not installed on the node") : Status.SUCCESS;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // NONE stands for a missing CSINode, unlike an equal value
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    Demand prepared = state.find(KEY);
    Demand demand = prepared != null ? prepared : demand(pod); // PreFilter is off in profiles that are older than it
    NodeDrivers drivers = storage.driversOf(node.name());
    Status result = demand.problem;
    for (int i = 0; i < demand.drivers.size(); i++) {
      DriverDemand wanted = demand.drivers.get(i);
      if (!wanted.ifMissing.isSuccess() && !drivers.installed().contains(wanted.driver)
          && !(wanted.inTree && drivers == NodeDrivers.NONE)) {
        return wanted.ifMissing;
      }
      Integer limit = drivers.limits().get(wanted.driver);
      if (limit != null && upperBound(node) + wanted.disks.size() > limit && exceeds(wanted, node, limit)) {
        result = EXCEEDED;
      }
    }
    return result;
  }

  /** Counts every volume as a disk, which needs no look at claims and settles the question for nodes far from their limit. */
  private int upperBound(NodeInfo node) {
    int count = storage.attachments(node.name()).size();
    List<PodInfo> pods = node.pods();
    for (int i = 0; i < pods.size(); i++) {
      count += PodVolumes.of(pods.get(i).pod()).size();
    }
    return count;
  }

  private boolean exceeds(DriverDemand wanted, NodeInfo node, int limit) {
    Set<Disk> used = disksOfPods(node);
    long added = wanted.disks.stream().filter(disk -> !used.contains(disk)).count();
    return (added > 0 || keepsFreedDisk(wanted, node)) && attached(wanted.driver, node, used) + added > limit;
  }

  /** Returns whether the pod would keep a disk attached that only leaving pods use, while a nominated pod waits for an attachment. */
  private boolean keepsFreedDisk(DriverDemand wanted, NodeInfo node) {
    if (node.pods().stream().noneMatch(pod -> pod.nodeName().isEmpty() && mayAttach(pod.pod()))) {
      return false;
    }
    Set<Disk> staying = new HashSet<>();
    node.pods().stream().filter(pod -> !handle.room().isLeaving(pod)).forEach(pod -> addDisks(pod, staying));
    return !staying.containsAll(wanted.disks);
  }

  /** Returns the number of the driver's disks among those of the node's pods and its attachments. */
  private long attached(String driver, NodeInfo node, Set<Disk> ofPods) {
    Set<Disk> detached = detachedInTrial.getOrDefault(node.name(), Set.of());
    Stream<Disk> ofAttachments = storage.attachments(node.name()).stream().flatMap(this::diskOf).filter(disk -> !detached.contains(disk));
    return Stream.concat(ofPods.stream(), ofAttachments).filter(disk -> disk.driver().equals(driver)).distinct().count();
  }

  private Stream<Disk> diskOf(VolumeAttachmentSpec attachment) {
    String name = attachment.getSource() == null ? null : attachment.getSource().getPersistentVolumeName();
    VolumeInfo volume = name == null || attachment.getAttacher() == null ? null : storage.volumes().get("", name);
    return Stream.ofNullable(volume != null && volume.isCsi() ? volume.disk() : null)
        .map(disk -> new Disk(attachment.getAttacher(), disk.handle()));
  }

  private Set<Disk> disksOfPods(NodeInfo node) {
    Set<Disk> disks = new HashSet<>();
    node.pods().forEach(pod -> addDisks(pod, disks));
    return disks;
  }

  private void addDisks(PodInfo pod, Set<Disk> disks) {
    for (Volume volume : PodVolumes.of(pod.pod())) {
      Disk disk = storage.diskOf(pod, volume);
      if (disk != null) {
        disks.add(disk);
      }
    }
  }

  @Override
  public List<String> explainRejection(CycleState state, PodInfo pod, NodeInfo node) {
    Set<Disk> used = disksOfPods(node);
    List<String> causes = new ArrayList<>();
    for (DriverDemand wanted : demand(pod).drivers) {
      Integer limit = storage.driversOf(node.name()).limits().get(wanted.driver);
      if (limit != null && exceeds(wanted, node, limit)) {
        causes.add("driver " + wanted.driver + " has " + attached(wanted.driver, node, used) + " of " + limit
            + " volumes attached, and the pod needs " + wanted.disks.stream().filter(disk -> !used.contains(disk)).count() + " more");
      }
    }
    return causes;
  }

  /**
   * As upstream, a single pod does not wait for the attachments of its victims, which its search has counted. A gang does, because this
   * plugin has the interface. So does a pod beside a winner that was placed in a trial, and so counts on their end: that winner would
   * otherwise cost the pod its nomination. The time limit of the winner's request ends the wait.
   */
  @Override
  public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
    NodeInfo node = mayAttach(pod.pod()) ? handle.snapshot().node(nominatedNodeName) : null;
    return node != null && hasWinnerOfATrial(node, pod) && isDetaching(node) ? DETACHING : PreemptionEligibility.ELIGIBLE;
  }

  private boolean hasWinnerOfATrial(NodeInfo node, PodInfo except) {
    return handle.room().placementsOn(node.name()).stream().map(RoomRequest.Placement::pod)
        .filter(winner -> !winner.uid().equals(except.uid()) && mayAttach(winner.pod()))
        .flatMap(winner -> Stream.ofNullable(handle.room().reservationOf(winner))).anyMatch(Reservation::expires);
  }

  private boolean isDetaching(NodeInfo node) {
    Set<Disk> used = disksOfPods(node);
    return storage.attachments(node.name()).stream().flatMap(this::diskOf).anyMatch(disk -> !used.contains(disk));
  }

  @Override
  public void removedInTrial(PodInfo pod) {
    addDisks(pod, detachedInTrial.computeIfAbsent(pod.nodeName(), node -> new HashSet<>()));
  }

  @Override
  public void placedInTrial(CycleState state, PodInfo pod) {}

  @Override
  public void trialEnded() {
    detachedInTrial.clear();
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return VolumeHints.LIMITS;
  }
}
