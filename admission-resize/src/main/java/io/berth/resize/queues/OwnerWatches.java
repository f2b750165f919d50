package io.berth.resize.queues;

import static java.util.Objects.requireNonNull;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The watches that give an accounting the owners of its pods. A kind is watched, as metadata only, from the first pod that needs it on.
 *
 * <p>A pod can arrive before its owner, since they come by different watches. An owner that is still unknown when its kind has been listed
 * is therefore listed by name, and only counts as absent if that list is empty too. The owners of a kind that is forbidden or not served
 * have no labels, until the watch succeeds.
 *
 * <p>Not thread-safe: the sinks must be called on the accounting's thread, or under its lock.
 */
public final class OwnerWatches {
  private static final int MAX_LOOK_UPS = 8;

  private final QueueAccounting accounting;
  private final Opener opener;
  private final Consumer<String> warnings;
  private final Map<String, KindWatch> kinds = new LinkedHashMap<>();
  private final Set<OwnerRef> requested = new HashSet<>();
  private final Deque<OwnerRef> toLookUp = new ArrayDeque<>();
  private final Set<LookUp> lookUps = new LinkedHashSet<>();

  /** A source of watches. It must not call the sink before it has returned. */
  public interface Opener {
    /** Opens a watch. */
    ClusterEvents.Watch watch(WatchScope<PartialObjectMetadata> scope, EventSink<PartialObjectMetadata> sink);
  }

  /** Starts to look up the owners of the pods that are added to the accounting from now on. Warns once of each unreadable kind. */
  public OwnerWatches(QueueAccounting accounting, Opener opener, Consumer<String> warnings) {
    this.accounting = accounting;
    this.opener = opener;
    this.warnings = warnings;
    accounting.owners().lookUpWith(this::request);
  }

  /**
   * Returns the change that gives an accounting the jobs which a scheduler has stored. Apply it when the accounting
   * has all pods and owners.
   *
   * @throws IllegalArgumentException if the state is damaged, or has a later format
   */
  public static Consumer<QueueAccounting> jobsStoredIn(ConfigMap state) {
    return StoredJobs.in(state);
  }

  /** Returns whether an owner is being waited for, other than those of a kind whose watch fails. */
  public boolean isBusy() {
    return !lookUps.isEmpty() || kinds.values().stream().anyMatch(kind -> !kind.unlisted.isEmpty() && !kind.warned);
  }

  /** Returns the open watches, for the caller to close. */
  public List<ClusterEvents.Watch> watches() {
    return Stream.concat(kinds.values().stream().map(kind -> kind.watch), lookUps.stream().map(lookUp -> lookUp.watch)).toList();
  }

  /** Returns whether the job has an owner of a kind that may not be listed, so that the labels of that owner are missing. */
  public boolean hasUnreadableOwner(PodJob job) {
    return accounting.owners().isUnreadable(job.owners());
  }

  /** Returns whether the job's pod has an {@linkplain #unreadableOwner unreadable} or a {@linkplain #lostOwner lost} owner. */
  public boolean hasOwnerProblem(PodJob job) {
    return job.lostOwner() != null || hasUnreadableOwner(job);
  }

  /** Returns a warning that names the missing right, if the pod with this {@code namespace/name} has an unreadable owner. */
  public @Nullable Finding unreadableOwner(String key) {
    QueuePod pod = accounting.anyPod(key);
    if (pod == null || !hasUnreadableOwner(accounting.job(pod))) {
      return null;
    }
    return new Finding(pod.ref(), "OwnerUnreadable", Owners.missingRight(accounting.job(pod).owners().top().ref()));
  }

  /** Returns a warning if the pod with this {@code namespace/name} stays in the queue of an owner that it has lost. */
  public @Nullable Finding lostOwner(String key) {
    QueuePod pod = accounting.anyPod(key);
    OwnerRef owner = pod == null ? null : accounting.job(pod).lostOwner();
    if (pod == null || owner == null) {
      return null;
    }
    return new Finding(pod.ref(), "OwnerLost", "pod " + key + " no longer belongs to " + owner + ", and is still charged to queue "
        + accounting.membership(pod).queue() + "; delete the pod, and put the label "
        + accounting.rules().queueLabel() + " into pod templates");
  }

  /** Called in the middle of a change of the accounting, so it only opens watches. */
  private void request(OwnerRef owner) {
    if (!requested.add(owner)) {
      return;
    }
    KindWatch kind = kinds.computeIfAbsent(owner.groupKind(), _ -> new KindWatch(owner));
    if (kind.listed || kind.unavailable) {
      toLookUp.add(owner);
      startLookUps();
    } else {
      kind.unlisted.add(owner);
    }
  }

  private void startLookUps() {
    while (lookUps.size() < MAX_LOOK_UPS && !toLookUp.isEmpty()) {
      OwnerRef owner = toLookUp.remove();
      if (accounting.owners().find(owner) == null) {
        lookUps.add(new LookUp(owner));
      } else {
        requested.remove(owner);
      }
    }
  }

  private void settle(OwnerRef owner) {
    requested.remove(owner);
    accounting.ownerNotFound(owner);
  }

  private final class KindWatch implements EventSink<PartialObjectMetadata> {
    final ResourceKind<PartialObjectMetadata> kind;
    final String groupKind;
    final ClusterEvents.Watch watch;
    final List<OwnerRef> unlisted = new ArrayList<>();
    boolean listed;
    boolean unavailable;
    boolean warned;

    KindWatch(OwnerRef first) {
      kind = ResourceKind.metadataOf(first.apiVersion(), first.kind());
      groupKind = first.groupKind();
      watch = opener.watch(kind.all(), this);
    }

    @Override
    public void added(PartialObjectMetadata object) {
      accounting.setOwner(object, true);
    }

    @Override
    public void updated(PartialObjectMetadata oldObject, PartialObjectMetadata newObject) {
      accounting.setOwner(newObject, true);
    }

    @Override
    public void deleted(PartialObjectMetadata last, boolean finalStateUnknown) {
      accounting.setOwner(last, false);
    }

    @Override
    public void synced() {
      listed = true;
      unavailable = false;
      accounting.unassigned.setFailing(kind.toString(), false);
      accounting.owners().setForbidden(groupKind, false);
      toLookUp.addAll(unlisted);
      unlisted.clear();
      startLookUps();
    }

    @Override
    public void interrupted(WatchFailure failure) {
      if (!warned && failure.reason() != WatchFailure.Reason.UNREACHABLE) {
        warned = true;
        warnings.accept(failure.message() + (failure.isKindUnavailable()
            ? "; the labels of a " + kind.kind() + " do not count for the queues of its pods, only the pods' own"
            : "; the pods of a new " + kind.kind() + " wait, and running pods whose queue is unknown count against every limit"));
      }
      if (!listed && failure.reason() != WatchFailure.Reason.UNREACHABLE) {
        accounting.unassigned.setFailing(kind.toString(), !failure.isKindUnavailable());
      }
      if (failure.isKindUnavailable()) {
        unavailable = true;
        accounting.owners().setForbidden(groupKind, failure.reason() == WatchFailure.Reason.FORBIDDEN);
        List<OwnerRef> waiting = List.copyOf(unlisted);
        unlisted.clear();
        waiting.forEach(OwnerWatches.this::settle);
      }
    }

    @Override
    public void stopped(@Nullable Throwable cause) {
      if (cause != null) {
        warnings.accept("the watch of " + kind + " has ended, so changes of their labels are missed until a restart: " + cause);
      }
    }
  }

  /** A list of one owner by name. It is a watch, so that it is retried and needs no further right. */
  private final class LookUp implements EventSink<PartialObjectMetadata> {
    final OwnerRef owner;
    final ClusterEvents.Watch watch;

    LookUp(OwnerRef owner) {
      this.owner = owner;
      WatchScope<PartialObjectMetadata> named = requireNonNull(kinds.get(owner.groupKind())).kind.named(owner.name());
      this.watch = opener.watch(owner.namespace().isBlank() ? named : named.inNamespace(owner.namespace()), this);
    }

    /** If the kind's watch has delivered the owner meanwhile, it keeps the owner current, and this version may be older. */
    @Override
    public void added(PartialObjectMetadata object) {
      if (accounting.owners().find(owner) == null) {
        accounting.setOwner(object, true);
      }
    }

    @Override
    public void updated(PartialObjectMetadata oldObject, PartialObjectMetadata newObject) {}

    @Override
    public void deleted(PartialObjectMetadata last, boolean finalStateUnknown) {}

    @Override
    public void synced() {
      if (lookUps.remove(this)) {
        settle(owner);
        startLookUps();
        watch.close();
      }
    }

    @Override
    public void interrupted(WatchFailure failure) {
      if (failure.isKindUnavailable()) {
        synced();
      }
    }

    @Override
    public void stopped(@Nullable Throwable cause) {}
  }
}
