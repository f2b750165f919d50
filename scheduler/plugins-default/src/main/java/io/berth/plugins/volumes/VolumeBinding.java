package io.berth.plugins.volumes;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PodInPreBind;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.PreScorePlugin;
import io.berth.framework.ReservePlugin;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.metrics.Counter;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.objects.internal.volumes.ClassInfo;
import io.berth.objects.internal.volumes.NodeDrivers;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.objects.internal.volumes.VolumeReach;
import io.berth.plugins.internal.shape.BrokenLine;
import io.berth.services.internal.base.DefaultScore;
import io.berth.services.internal.base.UpstreamPass;
import io.fabric8.kubernetes.api.model.Volume;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a pod on the nodes that reach its bound volumes, and gives its {@code WaitForFirstConsumer} claims existing or new volumes on the
 * chosen node. Filter leaves nothing in the cycle state: Score and Reserve repeat the search for their node.
 *
 * <p>Source: pkg/scheduler/framework/plugins/volumebinding/volume_binding.go, v1.38.0-rc.0.
 */
final class VolumeBinding extends VolumePlugin implements PreScorePlugin, DefaultScore, ReservePlugin, PreBindPlugin, TrialExtensions {
  private static final Status WRONG_NODE = Status.unresolvable("node(s) didn't match PersistentVolume's node affinity");
  private static final Status VOLUME_MISSING =
      Status.unresolvable("node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)");
  private static final Status UNBOUND_IMMEDIATE = Status.unresolvable("pod has unbound immediate PersistentVolumeClaims");
  private static final String FIT_CHECK = "fit check";
  private static final StateKey.Immutable<Claims> CLAIMS = StateKey.ofImmutable("PreFilterVolumeBinding");
  private static final StateKey.Immutable<VolumeBinder> BINDER = StateKey.ofImmutable("ReserveVolumeBinding");

  /**
   * The bound claims of a pod. Replicas whose volumes lie in the same place have equal values.
   *
   * @param reaches the rules of the volumes before the first missing one
   */
  private record Bound(List<VolumeReach> reaches, boolean volumeMissing) {}

  private record Claims(Bound bound, @Nullable DelayedClaims delayed) {}

  private final Handle handle;
  private final Duration bindTimeout;
  private final @Nullable BrokenLine shape;
  private final boolean defaultShape;
  private final Counter failures;
  private final List<VolumeBinder> inTrial = new ArrayList<>();

  VolumeBinding(Handle handle, VolumeBindingArgs args) {
    super(VolumePlugins.VOLUME_BINDING, handle);
    this.handle = handle;
    bindTimeout = args.bindTimeout();
    shape = args.scorer(handle.featureGates());
    defaultShape = args.shape() == null;
    failures =
        handle.metrics().counter("scheduler_volume_scheduling_stage_error_total", "Volume scheduling stage error count", "operation");
  }

  @Override
  PreFilterDecision prepare(CycleState state, PodInfo pod) {
    List<VolumeClaimInfo> claims = new ArrayList<>(2);
    for (Volume volume : PodVolumes.of(pod.pod())) {
      String name = PodVolumes.claimName(pod.pod(), volume);
      VolumeClaimInfo claim = name == null ? null : storage.claims().get(pod.namespace(), name);
      String problem = name == null ? null : problem(pod, volume, name, claim);
      if (problem != null) {
        return reject(problem);
      } else if (claim != null && !claims.contains(claim)) {
        claims.add(claim);
      }
    }
    return claims.isEmpty() ? PreFilterDecision.SKIP : classify(state, pod, claims);
  }

  private static @Nullable String problem(PodInfo pod, Volume volume, String name, @Nullable VolumeClaimInfo claim) {
    boolean ephemeral = volume.getPersistentVolumeClaim() == null;
    if (claim == null) {
      return ephemeral ? "waiting for ephemeral volume controller to create the persistentvolumeclaim \"" + name + "\""
          : claimNotFound(name);
    } else if (claim.phase().equals("Lost")) {
      return "persistentvolumeclaim \"" + name + "\" bound to non-existent persistentvolume \"" + claim.volumeName() + "\"";
    } else if (claim.claim().isMarkedForDeletion()) {
      return "persistentvolumeclaim \"" + name + "\" is being deleted";
    }
    return ephemeral && !claim.isOwnedBy(pod.pod()) ? notOwner(pod, claim) : null;
  }

  private PreFilterDecision classify(CycleState state, PodInfo pod, List<VolumeClaimInfo> claims) {
    List<VolumeReach> reaches = new ArrayList<>(claims.size());
    List<VolumeClaimInfo> delayed = new ArrayList<>(0);
    boolean volumeMissing = false;
    for (VolumeClaimInfo claim : claims) {
      ClassInfo storageClass = storage.storageClass(claim.className());
      VolumeInfo volume = storage.volumeOf(claim);
      if (claim.isBound()) {
        volumeMissing |= volume == null;
        if (volume != null && !volumeMissing) {
          reaches.add(volume.reach());
        }
      } else if (storageClass != null && storageClass.delayed() && claim.volumeName().isEmpty()) {
        delayed.add(claim);
      } else {
        return PreFilterDecision.reject(UNBOUND_IMMEDIATE);
      }
    }
    state.write(CLAIMS, new Claims(
        new Bound(reaches, volumeMissing), delayed.isEmpty() ? null : new DelayedClaims(storage, delayed, gangOf(state, pod, delayed))));
    return PreFilterDecision.ALL_NODES;
  }

  /** A provisioner creates a volume in the topology of the selected node, so the nodes with the same topology labels will reach it. */
  private DelayedClaims.@Nullable Gang gangOf(CycleState state, PodInfo pod, List<VolumeClaimInfo> delayed) {
    PodGroupState group = handle.podGroups().of(pod);
    // A fit check's pods count each other's storage as a gang's do: no provisioner will report what the earlier ones have taken.
    boolean inFitCheck = !delayed.isEmpty() && handle.planning().isInTrial() && !handle.planning().isRunning();
    if (group == null) {
      return inFitCheck ? new DelayedClaims.Gang(FIT_CHECK, Map.of()) : null;
    }
    Map<String, Map<String, String>> reach = new HashMap<>();
    for (VolumeClaimInfo claim : UpstreamPass.isMarked(state) ? List.<VolumeClaimInfo>of() : delayed) {
      NodeInfo selected = claim.selectedNode() == null ? null : handle.snapshot().node(claim.selectedNode());
      ClassInfo storageClass = storage.storageClass(claim.className());
      if (selected != null && storageClass != null && claim.accessModes().stream().anyMatch(mode -> mode.endsWith("Many"))) {
        Map<String, String> labels = new HashMap<>(selected.labels());
        labels.keySet().retainAll(storage.topologyKeys(selected.name(), storageClass.provisioner()));
        reach.put(claim.key(), labels);
      }
    }
    return new DelayedClaims.Gang(inFitCheck ? FIT_CHECK : group.root().toString(), reach);
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    Claims claims = state.find(CLAIMS);
    if (claims == null) {
      return PodVolumes.claimNames(pod.pod()).isEmpty() ? Status.SUCCESS : Status.error("VolumeBinding must be enabled at PreFilter too");
    }
    Status bound = checkBound(claims.bound, node);
    if (claims.delayed == null || !(claims.delayed.match(node) instanceof DelayedClaims.Unmatched unmatched)) {
      return bound;
    }
    return bound.isSuccess() ? Status.unresolvable(unmatched.reason()) : bound.withReason(unmatched.reason());
  }

  private Status checkBound(Bound bound, NodeInfo node) {
    for (int i = 0; i < bound.reaches.size(); i++) {
      VolumeReach reach = bound.reaches.get(i);
      if (!reach.matchesAffinity(node.labels(), reach.plugin() == null ? NodeDrivers.NONE : storage.driversOf(node.name()))) {
        return WRONG_NODE;
      }
    }
    return bound.volumeMissing ? VOLUME_MISSING : Status.SUCCESS;
  }

  /** A delayed claim may find a volume once another pod has left. */
  @Override
  public boolean holdsWithAnyPods(Status rejection) {
    return lacksClaim(rejection)
        || Stream.of(WRONG_NODE, VOLUME_MISSING, UNBOUND_IMMEDIATE).anyMatch(lasting -> rejection.reasons().containsAll(lasting.reasons()));
  }

  /** Delayed claims compete for volumes across nodes, so they have no signature. */
  @Override
  public @Nullable Object filterSignature(CycleState state, PodInfo pod) {
    Claims claims = state.find(CLAIMS);
    return claims == null || claims.delayed != null ? null : claims.bound;
  }

  /** Names every volume that ties the pod, because two of them may exclude each other. */
  @Override
  public List<String> explainRejection(CycleState state, PodInfo pod, NodeInfo node) {
    List<String> causes = new ArrayList<>();
    for (String name : PodVolumes.claimNames(pod.pod())) {
      VolumeClaimInfo claim = storage.claims().get(pod.namespace(), name);
      VolumeInfo volume = claim == null ? null : storage.volumeOf(claim);
      if (claim != null && volume == null && claim.isBound()) {
        causes.add("claim " + name + " has volume " + claim.volumeName() + ", which does not exist");
      } else if (claim != null && volume != null && !volume.reach().isUnrestricted()) {
        causes.add(volume.describeTie(name));
      }
    }
    DelayedClaims delayed = delayed(state);
    if (delayed != null && delayed.match(node) instanceof DelayedClaims.Unmatched unmatched) {
      causes.add(delayed.explain(unmatched, node, handle.snapshot()));
    }
    return causes;
  }

  private static @Nullable DelayedClaims delayed(CycleState state) {
    Claims claims = state.find(CLAIMS);
    return claims == null ? null : claims.delayed;
  }

  /** Skips pods without delayed claims, for which upstream gives every node 0. */
  @Override
  public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> nodes) {
    return shape == null || delayed(state) == null ? Status.SKIP : Status.SUCCESS;
  }

  @Override
  public boolean scoresByDefault(PodInfo pod) {
    return defaultShape;
  }

  @Override
  public long score(CycleState state, PodInfo pod, NodeInfo node) {
    DelayedClaims delayed = delayed(state);
    return shape != null && delayed != null && delayed.match(node) instanceof DelayedClaims.Found found ? found.score(shape) : 0;
  }

  @Override
  public Status reserve(CycleState state, PodInfo pod, String nodeName) {
    DelayedClaims delayed = delayed(state);
    if (delayed == null) {
      return Status.SUCCESS;
    }
    VolumeBinder binder = assume(delayed, handle.snapshot().node(nodeName));
    if (binder == null) {
      failures.increment("assume");
      return Status.error("the pod's claims or their volumes have changed since node \"" + nodeName + "\" was chosen");
    }
    state.write(BINDER, binder);
    return Status.SUCCESS;
  }

  private @Nullable VolumeBinder assume(DelayedClaims delayed, @Nullable NodeInfo node) {
    if (node != null && delayed.match(node) instanceof DelayedClaims.Found found) {
      var binder = new VolumeBinder(handle, storage, node, delayed.gang());
      if (binder.assume(found)) {
        return binder;
      }
      binder.revert();
    }
    return null;
  }

  @Override
  public void unreserve(CycleState state, PodInfo pod, String nodeName) {
    VolumeBinder binder = state.find(BINDER);
    if (binder != null) {
      state.delete(BINDER);
      binder.release(bindTimeout);
    }
  }

  @Override
  public PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName) {
    return state.find(BINDER) == null ? PreFlightDecision.skip() : PreFlightDecision.runInParallel();
  }

  @Override
  public CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation) {
    VolumeBinder binder = state.find(BINDER);
    if (binder == null) {
      return CompletableFuture.completedStage(Status.SUCCESS);
    }
    // Unreserve cannot undo the writes below. A preemption must delete the pod from now on, so that its ephemeral volumes go with it.
    PodInPreBind preBinding = handle.podInPreBind(pod.uid());
    if (preBinding != null && !preBinding.markPrebound()) {
      return CompletableFuture.completedStage(Status.error(String.valueOf(cancellation.reason())));
    }
    handle.explainWait(pod, name(), "waiting for the volumes of " + String.join(", ", binder.claimNames()));
    return binder.bind(bindTimeout, cancellation).whenComplete((status, failure) -> {
      binder.endBookings();
      if (failure != null || !status.isSuccess()) {
        failures.increment("bind");
      }
    });
  }

  /** A removed pod keeps its claims. */
  @Override
  public void removedInTrial(PodInfo pod) {}

  @Override
  public void placedInTrial(CycleState state, PodInfo pod) {
    DelayedClaims delayed = pod.schedulerName().equals(handle.profileName()) ? delayed(state) : null;
    VolumeBinder binder = delayed == null ? null : assume(delayed, handle.snapshot().node(pod.nodeName()));
    if (binder != null) {
      inTrial.add(binder);
    }
  }

  @Override
  public void trialEnded() {
    inTrial.forEach(VolumeBinder::revert);
    inTrial.clear();
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return VolumeHints.BINDING;
  }
}
