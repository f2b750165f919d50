package io.berth.plugins.volumes;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionSource;
import io.berth.services.internal.volumes.Storage;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The parts that the four volume plugins have in common. */
abstract class VolumePlugin implements PreFilterPlugin, FilterPlugin, EnqueueExtensions, RejectionSource, BuiltInPlugin {
  private static final String CLAIM = "persistentvolumeclaim \"";
  private static final String NOT_FOUND = "\" not found";

  final Storage storage;
  private final String name;

  VolumePlugin(String name, Handle handle) {
    this.name = name;
    storage = Storage.of(handle);
  }

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final RejectionKind rejectionKind() {
    return RejectionKind.VOLUMES;
  }

  @Override
  public final Set<ResourceKind<?>> optionalKinds() {
    return Storage.KINDS;
  }

  @Override
  public final boolean isFilterPure() {
    return true;
  }

  @Override
  public final PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    if (!PodVolumes.hasScheduledVolume(pod.pod())) {
      return PreFilterDecision.SKIP;
    }
    Status missing = missingRights(storage);
    return missing != null ? PreFilterDecision.reject(missing) : prepare(state, pod);
  }

  /** Runs PreFilter for a pod that has a claim or an inline disk. */
  abstract PreFilterDecision prepare(CycleState state, PodInfo pod);

  /** Returns the rejection of a pod with volumes while a storage kind cannot be listed, or {@code null}. */
  static @Nullable Status missingRights(Storage storage) {
    List<ResourceKind<?>> kinds = storage.unavailableKinds();
    if (kinds.isEmpty()) {
      return null;
    }
    String names = kinds.stream().map(kind -> kind.plural() + (kind.group().isEmpty() ? "" : "." + kind.group()))
        .collect(Collectors.joining(", "));
    return Status.unresolvable("pod has volumes, but the scheduler cannot read " + names + "; grant list and watch on them");
  }

  static PreFilterDecision reject(String reason) {
    return PreFilterDecision.reject(Status.unresolvable(reason));
  }

  static String claimNotFound(String claim) {
    return CLAIM + claim + NOT_FOUND;
  }

  /** Returns whether the status has the reason of {@link #claimNotFound}. */
  static boolean lacksClaim(Status status) {
    return status.message().startsWith(CLAIM) && status.message().endsWith(NOT_FOUND);
  }

  static String notOwner(PodInfo pod, VolumeClaimInfo claim) {
    return "PVC " + claim.key() + " was not created for pod " + pod.key() + " (pod is not owner)";
  }
}
