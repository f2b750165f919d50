package io.berth.services.internal.base;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The link between built-in plugins and a fit check, whose scheduler answers questions and runs no cycles. In any other scheduler it is
 * never started, and its calls have no effect. For plugin factories and the scheduler's thread.
 */
public final class FitCheckLink {
  private final Set<WatchScope<?>> lateScopes = new LinkedHashSet<>();
  private final List<Supplier<List<String>>> standingDoubts = new ArrayList<>();
  private @Nullable Consumer<String> doubts;
  private boolean started;
  private ShownHolds holds = unknown -> () -> {};

  /** The room that the cluster's scheduler holds for jobs, as far as objects show it. */
  public interface ShownHolds {
    /** Puts that room in force, reports the holds that it cannot reproduce, and returns the task that releases the room. */
    Runnable restore(Consumer<String> doubts);
  }

  /** Returns the one instance of the handle's scheduler. */
  public static FitCheckLink of(Handle handle) {
    return handle.shared(FitCheckLink.class, FitCheckLink::new);
  }

  /** Marks the scheduler as that of a fit check whose plugins have started. */
  public void start() {
    started = true;
  }

  public boolean isStarted() {
    return started;
  }

  /** Declares a kind that a plugin begins to watch when a pod needs it. */
  public void mayWatch(ResourceKind<?> kind) {
    lateScopes.add(kind.all());
  }

  /** Declares the metadata of the built-in kinds that own pods. */
  public void mayWatchOwners() {
    mayWatch(ResourceKind.metadataOf("v1", "ReplicationController"));
    List.of("ReplicaSet", "Deployment", "StatefulSet", "DaemonSet").forEach(kind -> mayWatch(ResourceKind.metadataOf("apps/v1", kind)));
    List.of("Job", "CronJob").forEach(kind -> mayWatch(ResourceKind.metadataOf("batch/v1", kind)));
  }

  public Set<WatchScope<?>> lateScopes() {
    return Collections.unmodifiableSet(lateScopes);
  }

  /** Adds a source of doubts that apply to every answer. */
  public void addStandingDoubts(Supplier<List<String>> source) {
    standingDoubts.add(source);
  }

  public void setShownHolds(ShownHolds value) {
    holds = value;
  }

  /** Returns the result of the steps, during which the shown holds are in force and the consumer receives each {@link #doubt}. */
  public <T> T answering(Consumer<String> consumer, Supplier<T> steps) {
    standingDoubts.forEach(source -> source.get().forEach(consumer));
    Runnable release = holds.restore(consumer);
    doubts = consumer;
    try {
      return steps.get();
    } finally {
      doubts = null;
      release.run();
    }
  }

  /** Adds something unchecked to the answer that is being computed, if there is one. */
  public void doubt(String unchecked) {
    if (doubts != null) {
      doubts.accept(unchecked);
    }
  }
}
