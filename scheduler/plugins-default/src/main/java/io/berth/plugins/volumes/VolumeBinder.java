package io.berth.plugins.volumes;

import io.berth.framework.Cancellation;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.model.NodeInfo;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.services.internal.base.PreBindWaits;
import io.berth.services.internal.volumes.Storage;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bindings of one pod, from Reserve until they are complete or given up. Owned by the scheduler's thread.
 *
 * <p>Source: pkg/scheduler/framework/plugins/volumebinding/binder.go (AssumePodVolumes, BindPodVolumes), v1.38.0-rc.0.
 */
final class VolumeBinder {
  private static final ClusterEvent<?> CAPACITY_FREED = ClusterEvent.of(VolumeKinds.CAPACITIES.events(), ActionType.UPDATE);

  private final Handle handle;
  private final Storage storage;
  private final NodeInfo node;
  private final DelayedClaims.@Nullable Gang gang;
  private final List<DelayedClaims.Binding> bindings = new ArrayList<>();
  private final List<VolumeClaimInfo> provisions = new ArrayList<>();
  /** The drafts that this binder has assumed. Another pod with the same claim may rely on them too. */
  private final List<VolumeInfo> assumedVolumes = new ArrayList<>();
  private final List<VolumeClaimInfo> assumedClaims = new ArrayList<>();
  /** The claims whose node another member of the gang, or an earlier attempt, has selected. They are not written again. */
  private final List<VolumeClaimInfo> followed = new ArrayList<>();
  private final List<DelayedClaims.Provision> booked = new ArrayList<>();
  private boolean partlyWritten;

  VolumeBinder(Handle handle, Storage storage, NodeInfo node, DelayedClaims.@Nullable Gang gang) {
    this.gang = gang;
    this.handle = handle;
    this.storage = storage;
    this.node = node;
  }

  /** Hides the volumes from other claims and ties the claims to the node; returns false if an object has changed meanwhile. */
  @SuppressWarnings("ReferenceEquality") // boundTo returns the same object if nothing is to be changed
  boolean assume(DelayedClaims.Found found) {
    boolean current = true;
    for (DelayedClaims.Binding binding : found.bindings()) {
      VolumeInfo draft = binding.volume().boundTo(binding.claim());
      bindings.add(new DelayedClaims.Binding(binding.claim(), draft));
      if (draft != binding.volume()) {
        current &= storage.volumes().assume(draft);
        assumedVolumes.add(draft);
      }
    }
    for (DelayedClaims.Provision provision : found.provisions()) {
      if (gang != null && provision.claim().selectedNode() != null) {
        followed.add(provision.claim());
        continue;
      }
      book(provision, 1);
      booked.add(provision);
      VolumeClaimInfo draft = provision.claim().withSelectedNode(node.name());
      provisions.add(draft);
      if (provision.claim().selectedNode() == null) {
        current &= storage.claims().assume(draft);
        assumedClaims.add(draft);
      }
    }
    return current;
  }

  private void book(DelayedClaims.Provision provision, int sign) {
    if (gang != null && provision.capacity() != null) {
      storage.bookings().add(gang.name(), provision.capacity(), sign * provision.claim().request().valueCeil());
    }
  }

  /**
   * Stops counting the new volumes for the other members of the gang, and retries the pods that may have lacked that storage. Once the
   * volumes exist, the driver's capacity shows them.
   */
  void endBookings() {
    if (gang != null && booked.stream().anyMatch(provision -> provision.capacity() != null)) {
      handle.schedulingExecutor().execute(() -> handle.publisher().publish(CAPACITY_FREED, null, null));
    }
    unbook();
  }

  private void unbook() {
    booked.forEach(provision -> book(provision, -1));
    booked.clear();
  }

  /** Discards the drafts without waking any pod. */
  void revert() {
    unbook();
    assumedVolumes.forEach(storage.volumes()::restore);
    assumedClaims.forEach(storage.claims()::restore);
  }

  /**
   * Discards the drafts and wakes the pods that they kept waiting. Writes cannot be undone, so after a partial success the remaining volumes
   * stay assumed for the pod's next attempt, at most for the given time.
   */
  void release(Duration keepForRetry) {
    endBookings();
    for (VolumeClaimInfo draft : assumedClaims) {
      if (storage.claims().restore(draft)) {
        publish(VolumeKinds.CLAIMS, draft.claim(), Objects.requireNonNull(storage.claims().get(draft.namespace(), draft.name())).claim());
      }
    }
    if (partlyWritten && bindings.stream().anyMatch(binding -> !isWritten(binding))) {
      handle.timers().schedule(keepForRetry, () -> handle.schedulingExecutor().execute(this::releaseVolumes));
    } else {
      releaseVolumes();
    }
  }

  private void releaseVolumes() {
    for (VolumeInfo draft : assumedVolumes) {
      if (storage.volumes().restore(draft)) {
        publish(VolumeKinds.VOLUMES, draft.volume(), Objects.requireNonNull(storage.volumes().get("", draft.name())).volume());
      }
    }
  }

  private <T extends HasMetadata> void publish(ResourceKind<T> kind, T before, T after) {
    handle.publisher().publish(ClusterEvent.of(kind.events(), ActionType.UPDATE), before, after);
  }

  /** Returns the names of the claims. */
  List<String> claimNames() {
    return claims().map(VolumeClaimInfo::name).toList();
  }

  private Stream<VolumeClaimInfo> claims() {
    return Stream.concat(bindings.stream().map(DelayedClaims.Binding::claim), Stream.concat(provisions.stream(), followed.stream()));
  }

  /** Writes the drafts one after the other, and waits until the volume controller has bound all claims. */
  CompletionStage<Status> bind(Duration timeout, Cancellation cancellation) {
    CompletionStage<Status> result = CompletableFuture.completedStage(Status.SUCCESS);
    for (DelayedClaims.Binding binding : bindings) {
      result = then(result, cancellation, () -> isWritten(binding) ? done()
          : write(VolumeKinds.VOLUMES, binding.volume().volume(), stored -> storage.volumes().written(new VolumeInfo(stored))));
    }
    for (VolumeClaimInfo claim : provisions) {
      result = then(result, cancellation, () -> isWritten(claim) ? done()
          : write(VolumeKinds.CLAIMS, claim.claim(), stored -> storage.claims().written(new VolumeClaimInfo(stored))));
    }
    return then(result, cancellation, () -> storage.waits()
        .await(claims().map(VolumeClaimInfo::key).toList(), new AllBound(handle.timers().now().plus(timeout)), cancellation));
  }

  private static CompletionStage<Status> done() {
    return CompletableFuture.completedStage(Status.SUCCESS);
  }

  private static CompletionStage<Status> then(CompletionStage<Status> first, Cancellation cancellation,
      Supplier<CompletionStage<Status>> next) {
    return first.thenCompose(status -> status.isSuccess() && !cancellation.isCancelled() ? next.get()
        : CompletableFuture.completedStage(status.isSuccess() ? Status.error(String.valueOf(cancellation.reason())) : status));
  }

  private <T extends HasMetadata> CompletionStage<Status> write(ResourceKind<T> kind, T draft, Consumer<T> written) {
    return handle.writes().update(kind, draft).thenApplyAsync(outcome -> {
      if (outcome instanceof WriteOutcome.Done<T> done) {
        partlyWritten = true;
        written.accept(done.object());
        return Status.SUCCESS;
      }
      return Status.error(outcome.describe());
    }, handle.schedulingExecutor());
  }

  private boolean isWritten(DelayedClaims.Binding binding) {
    VolumeInfo stored = storage.volumes().stored("", binding.volume().name());
    return stored != null && stored.names(binding.claim()) && stored.claimUid().equals(binding.volume().claimUid());
  }

  private boolean isWritten(VolumeClaimInfo claim) {
    VolumeClaimInfo stored = storage.claims().stored(claim.namespace(), claim.name());
    return stored != null && node.name().equals(stored.selectedNode());
  }

  private final class AllBound implements PreBindWaits.Condition {
    private final Instant end;

    AllBound(Instant end) {
      this.end = end;
    }

    @Override
    public Instant deadline(Instant now) {
      return end;
    }

    @Override
    public @Nullable Status check(Instant now) {
      String failure = Stream.of(bindings.stream().map(this::failure), provisions.stream().map(this::failure),
          followed.stream().map(this::failureOfFollowed)).flatMap(failures -> failures).filter(Objects::nonNull).findFirst().orElse(null);
      if (failure == null && claims().allMatch(this::isBound)) {
        return Status.SUCCESS;
      } else if (failure == null && now.isBefore(end)) {
        return null;
      }
      return Status.error("binding volumes: " + Objects.requireNonNullElse(failure, "context deadline exceeded"));
    }

    private boolean isBound(VolumeClaimInfo claim) {
      VolumeClaimInfo stored = storage.claims().stored(claim.namespace(), claim.name());
      return stored != null && stored.isBound() && storage.volumeOf(stored) != null;
    }

    private @Nullable String failure(DelayedClaims.Binding binding) {
      String name = binding.volume().name();
      VolumeInfo volume = storage.volumes().stored("", name);
      VolumeClaimInfo claim = storage.claims().stored(binding.claim().namespace(), binding.claim().name());
      if (volume == null || claim == null) {
        return "failed to check binding: "
            + (volume == null ? "persistentvolume \"" + name + "\" not found" : VolumePlugin.claimNotFound(binding.claim().name()));
      } else if (!isWritten(binding)) {
        return "ClaimRef got reset for pv \"" + name + "\"";
      }
      return unreachable(Objects.requireNonNullElse(storage.volumeOf(claim), volume)); // the controller may have chosen another volume
    }

    private @Nullable String failure(VolumeClaimInfo draft) {
      VolumeClaimInfo claim = storage.claims().stored(draft.namespace(), draft.name());
      if (claim == null) {
        return "failed to check provisioning pvc: " + VolumePlugin.claimNotFound(draft.name());
      } else if (!isWritten(draft)) {
        Map<String, String> annotations = claim.claim().getMetadata().getAnnotations();
        return (annotations == null || annotations.isEmpty() ? "selectedNode annotation reset" : "provisioning failed")
            + " for PVC \"" + draft.name() + "\"";
      }
      VolumeInfo volume = storage.volumeOf(claim);
      return volume == null ? null : unreachable(volume);
    }

    private @Nullable String failureOfFollowed(VolumeClaimInfo seen) {
      VolumeClaimInfo claim = storage.claims().get(seen.namespace(), seen.name());
      if (claim == null || (claim.selectedNode() == null && !claim.isBound())) {
        return "provisioning failed for PVC \"" + seen.name() + "\"";
      }
      VolumeInfo volume = storage.volumeOf(claim);
      return volume == null ? null : unreachable(volume);
    }

    private @Nullable String unreachable(VolumeInfo volume) {
      return volume.reach().matchesAffinity(node.labels(), storage.driversOf(node.name())) ? null
          : "pv \"" + volume.name() + "\" node affinity doesn't match node \"" + node.name() + "\": no matching NodeSelectorTerms";
    }
  }
}
