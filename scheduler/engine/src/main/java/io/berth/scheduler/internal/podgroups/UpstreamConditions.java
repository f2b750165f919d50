package io.berth.scheduler.internal.podgroups;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.internal.ControlCharacters;
import io.berth.framework.podgroup.CompositePodGroup;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.scheduling.v1alpha3.CompositePodGroupStatusBuilder;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroupBuilder;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the condition {@code PodGroupInitiallyScheduled}, or its twin for composites. True is final. Each object has at most one write in
 * flight, and no cycle waits for it.
 */
final class UpstreamConditions {
  private static final Logger LOG = LoggerFactory.getLogger(UpstreamConditions.class);
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final Handle handle;
  private final Lister<PodGroup> leaves;
  private final @Nullable Lister<CompositePodGroup> composites;
  private final Map<UpstreamPodGroups.Ref, Status> unwritten = new HashMap<>();
  private final Set<UpstreamPodGroups.Ref> busy = new HashSet<>();
  private final Set<UpstreamPodGroups.Ref> postponed = new LinkedHashSet<>();

  UpstreamConditions(Handle handle, Lister<PodGroup> leaves, @Nullable Lister<CompositePodGroup> composites) {
    this.handle = handle;
    this.leaves = leaves;
    this.composites = composites;
  }

  void set(UpstreamPodGroups.Ref ref, Status status) {
    unwritten.merge(ref, status, (earlier, later) -> earlier.isSuccess() ? earlier : later);
    write(ref);
  }

  void objectChanged(UpstreamPodGroups.Ref ref, boolean exists) {
    if (exists) {
      write(ref);
    } else {
      unwritten.remove(ref);
    }
  }

  private void write(UpstreamPodGroups.Ref ref) {
    Status status = unwritten.get(ref);
    if (status == null || busy.contains(ref)) {
      return;
    }
    if (!handle.planning().isRunning()) { // a standby writes nothing
      retryLater(ref);
      return;
    }
    CompletionStage<? extends WriteOutcome<?>> written = ref.composite() ? writeComposite(ref, status) : writeLeaf(ref, status);
    if (written == null) {
      unwritten.remove(ref);
      return;
    }
    busy.add(ref);
    var _ = written.thenAcceptAsync(outcome -> finished(ref, status, outcome), handle.schedulingExecutor());
  }

  private void finished(UpstreamPodGroups.Ref ref, Status status, WriteOutcome<?> outcome) {
    busy.remove(ref);
    if (outcome.isDone() || outcome instanceof WriteOutcome.NotFound) {
      unwritten.remove(ref, status);
      write(ref);
      return;
    }
    if (!(outcome instanceof WriteOutcome.Conflict)) {
      LOG.warn("the status of {} {} was not written, and is retried: {}", ref.kind(), ref.key(), outcome.describe());
    }
    retryLater(ref);
  }

  private void retryLater(UpstreamPodGroups.Ref ref) {
    if (postponed.isEmpty()) {
      handle.timers().schedule(RETRY, () -> handle.schedulingExecutor().execute(() -> {
        List<UpstreamPodGroups.Ref> due = List.copyOf(postponed);
        postponed.clear();
        due.forEach(this::write);
      }));
    }
    postponed.add(ref);
  }

  private @Nullable CompletionStage<WriteOutcome<PodGroup>> writeLeaf(UpstreamPodGroups.Ref ref, Status status) {
    PodGroup old = leaves.get(ref.namespace(), ref.name());
    List<Condition> all = old == null ? null : with(old, old.getStatus() == null ? List.of() : old.getStatus().getConditions(), status);
    return old == null || all == null ? null : handle.writes().updateStatus(
        UpstreamPodGroups.POD_GROUPS, new PodGroupBuilder(old).editOrNewStatus().withConditions(all).endStatus().build());
  }

  private @Nullable CompletionStage<WriteOutcome<CompositePodGroup>> writeComposite(UpstreamPodGroups.Ref ref, Status status) {
    CompositePodGroup old = composites == null ? null : composites.get(ref.namespace(), ref.name());
    List<Condition> all = old == null ? null : with(old, old.getStatus() == null ? List.of() : old.getStatus().getConditions(), status);
    if (old == null || all == null) {
      return null;
    }
    var copy = new CompositePodGroup();
    copy.setMetadata(old.getMetadata());
    copy.setSpec(old.getSpec());
    copy.setStatus(new CompositePodGroupStatusBuilder(old.getStatus()).withConditions(all).build());
    return handle.writes().updateStatus(CompositePodGroup.KIND, copy);
  }

  /** Returns the conditions with the new one, or {@code null} if nothing changes. */
  private @Nullable List<Condition> with(HasMetadata object, List<Condition> conditions, Status status) {
    String type = object.getKind() + "InitiallyScheduled";
    String value = status.isSuccess() ? "True" : "False";
    boolean invalid = UpstreamPodGroups.NAME.equals(status.plugin());
    String failure = invalid ? object.getKind() + "Error" : status.isError() ? "SchedulerError" : "Unschedulable";
    String message = ControlCharacters.forCondition(status.message());
    Condition old = conditions.stream().filter(condition -> type.equals(condition.getType())).findFirst().orElse(null);
    if (old != null && ("True".equals(old.getStatus()) || (!status.isSuccess() && message.equals(old.getMessage())))) {
      return null;
    }
    Condition next = new ConditionBuilder().withType(type).withStatus(value).withReason(status.isSuccess() ? "Scheduled" : failure)
        .withMessage(message).withObservedGeneration(object.getMetadata().getGeneration())
        .withLastTransitionTime(old != null && value.equals(old.getStatus())
            ? old.getLastTransitionTime()
            : handle.timers().now().truncatedTo(ChronoUnit.SECONDS).toString())
        .build();
    return Stream.concat(conditions.stream().filter(condition -> !type.equals(condition.getType())), Stream.of(next)).toList();
  }
}
