package io.berth.simulator.controllers;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.Beans;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One reconciliation of a workload: the requests that it has sent, and when the workload is due again. */
final class Sync {
  private final Session session;
  private final List<CompletionStage<? extends WriteOutcome<?>>> writes = new ArrayList<>();
  private @Nullable Duration again;

  Sync(Session session) {
    this.session = session;
  }

  void add(CompletionStage<? extends WriteOutcome<?>> write) {
    writes.add(write);
  }

  /** Asks for another reconciliation after this time at the latest. */
  void repeatAfter(Duration delay) {
    if (again == null || delay.compareTo(again) < 0) {
      again = delay;
    }
  }

  /** Returns whether the pod has been ready long enough. If that is only a matter of time, the workload is reconciled again then. */
  boolean isAvailable(Pod pod, @Nullable Integer minReadySeconds) {
    PodCondition ready = PodRules.condition(pod, "Ready");
    if (ready == null || !"True".equals(ready.getStatus()) || !OwnedPods.isActive(pod)) {
      return false;
    }
    if (minReadySeconds == null || minReadySeconds == 0 || ready.getLastTransitionTime() == null) {
      return true;
    }
    Duration age = Duration.between(Instant.parse(ready.getLastTransitionTime()), session.timers().now());
    // A negative age is that of a pod in a dump that was taken after the instant at which simulated time begins.
    if (age.isNegative() || age.toSeconds() >= minReadySeconds) {
      return true;
    }
    repeatAfter(Duration.ofSeconds(minReadySeconds).minus(age));
    return false;
  }

  /** Writes the status if it has changed, and returns the result of the reconciliation. */
  <T extends HasMetadata> Next finish(ResourceKind<T> kind, T object, Object status) {
    writeStatus(kind, object, status).ifPresent(writes::add);
    if (!writes.isEmpty()) {
      return new Next.Answered(Writes.all(writes), again);
    }
    return again == null ? Next.DONE : new Next.After(again);
  }

  /** As {@link #finish}, for a status that shows whether the requests have failed. The function gets the first failure, if there is one. */
  <T extends HasMetadata> Next finishWhenAnswered(ResourceKind<T> kind, T object, Function<Optional<WriteOutcome<?>>, Object> status) {
    if (writes.isEmpty()) {
      return finish(kind, object, status.apply(Optional.empty()));
    }
    CompletionStage<WriteOutcome<?>> requests = Writes.all(writes);
    return new Next.Answered(requests.thenCompose(outcome -> {
      Optional<WriteOutcome<?>> failure = outcome.isDone() ? Optional.empty() : Optional.of(outcome);
      return writeStatus(kind, object, status.apply(failure)).map(written -> Writes.all(List.of(requests, written))).orElse(requests);
    }), again);
  }

  private <T extends HasMetadata> Optional<CompletionStage<WriteOutcome<T>>> writeStatus(ResourceKind<T> kind, T object, Object status) {
    if (status.equals(Beans.get(object, "status"))) {
      return Optional.empty();
    }
    T next = Beans.shallow(object);
    Beans.set(next, "status", status);
    return Optional.of(session.cluster().updateStatus(kind, next));
  }
}
