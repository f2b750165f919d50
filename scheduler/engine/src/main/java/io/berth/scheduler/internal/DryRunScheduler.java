package io.berth.scheduler.internal;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.scheduler.internal.cycle.Rehearsal;
import io.berth.scheduler.internal.events.Hypothesis;
import io.berth.services.internal.base.FitCheckLink;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A scheduler that only answers questions. It follows the cluster as a standby does, and its plugins are started, but no cycle runs and
 * {@code Planning.isRunning} stays false. Methods are for the scheduler's thread unless they say otherwise.
 */
public interface DryRunScheduler {
  /** Returns the link to the built-in plugins. Any thread. */
  FitCheckLink plugins();

  /** Returns the lister of a kind that is watched if the cluster allows it. Any thread, before the start. */
  <T extends HasMetadata> Lister<T> lister(ResourceKind<T> kind);

  /** Returns the scopes that are watched. Any thread, before the start. */
  Set<WatchScope<?>> watches();

  /** Returns the scheduler's clock, which its plugins read too. Any thread. */
  Timers timers();

  /** Opens the watches. After their first lists it starts the plugins and runs the callback. Any thread. */
  void start(Runnable onListed);

  /** Returns how many watches plugins have opened since the start, such as for a new kind of owner. */
  long lateWatches();

  /** Returns whether one of those watches is listing a whole kind for the first time. */
  boolean isListingLateKind();

  /** Returns the scopes of those watches that are still open. */
  List<WatchScope<?>> lateScopes();

  /** Returns the present failures of all watches. */
  List<WatchFailure> watchFailures();

  /** Runs the task later, when those watches have their first lists. */
  void afterLateLists(Runnable task);

  /** Returns the pod with this {@code namespace/name}, or {@code null}. */
  @Nullable PodInfo pod(String key);

  /** Returns the pods that have not ended, in no order. */
  Collection<PodInfo> pods();

  /** Returns the nodes, in no order. */
  Stream<NodeInfo> nodes();

  /** Returns the number of pods without a node. */
  int pendingPods();

  /** Returns the group of a pod that the scheduler knows, or {@code null}. */
  @Nullable PodGroupState groupOf(PodInfo pod);

  /** Begins temporary changes to the known objects. */
  Hypothesis suppose();

  /**
   * Runs a function on a new rehearsal, and rolls its trial back.
   *
   * @param checkpoint runs before each step of the trial, and ends the rehearsal by throwing
   */
  <T> T rehearse(boolean preempts, Runnable checkpoint, Function<Rehearsal, T> steps);
}
