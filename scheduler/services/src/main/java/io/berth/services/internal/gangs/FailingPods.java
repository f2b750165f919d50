package io.berth.services.internal.gangs;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.StartError;
import io.berth.services.internal.state.StoredState;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The pods whose kubelets report a {@link StartError}. No status shows when an error began, so its time counts from when it was first seen.
 * A container that crashes again and again runs for a moment between its errors, so an error that returns soon has lasted meanwhile.
 */
final class FailingPods {
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(2);

  private final Handle handle;
  private final Predicate<Pod> isFollowed;
  private final Runnable onNewFailure;
  private final Map<String, Failure> byUid = new TreeMap<>();

  /**
   * A pod's latest error, and the time of its first.
   *
   * @param paused since when the pod shows no error; {@code null} while it does
   */
  record Failure(String key, StartError error, Instant since, @Nullable Instant paused) {
    boolean isOverAt(Instant now) {
      return paused != null && !now.isBefore(paused.plus(LONGEST_PAUSE));
    }
  }

  /** The time of a pod's first error in the stored state. */
  record StoredFailure(String pod, Instant since) {}

  FailingPods(Handle handle, StoredState storedState, Predicate<Pod> isFollowed, Runnable onNewFailure) {
    this.handle = handle;
    this.isFollowed = isFollowed;
    this.onNewFailure = onNewFailure;
    storedState.add("startErrors", StoredFailure.class, this::save, entries -> entries.forEach(this::restore));
    handle.informer(ResourceKind.PODS).addHandler(ResourceEventHandler.onChange(this::changed));
  }

  private void changed(Pod pod) {
    String uid = pod.getMetadata().getUid();
    Optional<StartError> error = StartError.of(pod);
    if (uid == null || (error.isEmpty() && !byUid.containsKey(uid)) || !isFollowed.test(pod)) {
      return;
    }
    Instant now = handle.timers().now();
    Failure known = byUid.get(uid);
    if (known != null && !known.isOverAt(now)) {
      Instant paused = error.isPresent() ? null : Optional.ofNullable(known.paused).orElse(now);
      byUid.put(uid, new Failure(known.key, error.orElse(known.error), known.since, paused));
    } else if (error.isPresent()) {
      byUid.put(uid, new Failure(pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName(), error.get(), now, null));
      onNewFailure.run();
    }
  }

  /** Forgets the pods that have recovered or are gone, and returns the others. */
  List<PodInfo> review() {
    Instant now = handle.timers().now();
    byUid.entrySet().removeIf(entry -> entry.getValue().isOverAt(now) || podOf(entry.getKey(), entry.getValue()).isEmpty());
    return byUid.entrySet().stream().flatMap(entry -> podOf(entry.getKey(), entry.getValue()).stream()).toList();
  }

  private Optional<PodInfo> podOf(String uid, Failure failure) {
    return Optional.ofNullable(handle.pod(failure.key)).filter(pod -> pod.uid().equals(uid) && !pod.terminating());
  }

  Optional<Failure> of(PodInfo pod) {
    return Optional.ofNullable(byUid.get(pod.uid())).filter(failure -> !failure.isOverAt(handle.timers().now()));
  }

  /** Only the members of gangs are stored, since a Deployment with a wrong image may have thousands of failing pods. */
  private List<StoredFailure> save() {
    return byUid.entrySet().stream()
        .filter(entry -> podOf(entry.getKey(), entry.getValue()).filter(pod -> StalledGangs.gangOf(handle, pod) != null).isPresent())
        .map(entry -> new StoredFailure(entry.getKey(), entry.getValue().since)).toList();
  }

  private void restore(StoredFailure stored) {
    byUid.computeIfPresent(stored.pod,
        (uid, seen) -> new Failure(seen.key, seen.error, Collections.min(List.of(seen.since, stored.since)), seen.paused));
  }
}
