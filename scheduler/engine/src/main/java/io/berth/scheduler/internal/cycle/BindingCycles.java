package io.berth.scheduler.internal.cycle;

import io.berth.framework.PodWait;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The binding cycles under way, one a pod. Each costs an object, not a thread. Owned by the scheduler's own thread. */
public final class BindingCycles {
  private static final Logger LOG = LoggerFactory.getLogger(BindingCycles.class);

  private static final int SLACK = 64;

  final CycleContext context;
  final FailureHandler failures;
  final PodStatusWriter statuses;
  private final Map<String, BindingCycle> cycles = new LinkedHashMap<>();
  private final Set<String> bound = new LinkedHashSet<>();
  private volatile boolean empty = true;
  private volatile boolean closed;
  private volatile BooleanSupplier leads = () -> true;
  private Runnable onEmpty = () -> {};

  BindingCycles(CycleContext context, FailureHandler failures, PodStatusWriter statuses) {
    this.context = context;
    this.failures = failures;
    this.statuses = statuses;
    context.holds().reportTo(new BlockReporter(context, statuses, failures.waits));
  }

  /** Returns the message of a pod that has found no node, if its profile composes one from refusals. */
  public Optional<String> latestMessage(PodInfo pod) {
    return failures.waits.latestMessage(pod);
  }

  void begin(Attempt attempt, PodInfo assumed, Map<String, Duration> waits) {
    begin(attempt, assumed, waits, null);
  }

  void begin(Attempt attempt, PodInfo assumed, Map<String, Duration> waits, @Nullable BindBarrier barrier) {
    BindingCycle cycle = new BindingCycle(this, attempt, assumed, barrier);
    if (barrier != null) {
      barrier.join(cycle);
    }
    cycles.put(assumed.uid(), cycle);
    empty = false;
    cycle.begin(waits);
  }

  void ended(BindingCycle cycle) {
    if (cycles.remove(cycle.uid(), cycle) && cycles.isEmpty()) {
      empty = true;
      onEmpty.run();
    }
  }

  /** Returns whether no cycle is under way. Any thread. */
  public boolean isEmpty() {
    return empty;
  }

  /** Returns whether a cycle is left of a gang whose binding has begun. */
  public boolean isBindingGang() {
    return cycles.values().stream().anyMatch(BindingCycle::completesGang);
  }

  /** Sets the callback for the end of the last cycle. It runs before that cycle's Unreserve or PostBind. */
  public void whenEmpty(Runnable callback) {
    onEmpty = callback;
  }

  /** Ends the cycles that wait to bind a pod to this node. The pod collector would delete such a pod, and its Job would count a failure. */
  public void nodeDeleted(String node) {
    cycles.values().stream().filter(cycle -> cycle.node().equals(node)).toList().forEach(BindingCycle::nodeDeleted);
  }

  /** UIDs of the pods whose binding cycle is under way. */
  public Collection<String> uids() {
    return Collections.unmodifiableCollection(cycles.keySet());
  }

  /** Returns the state of a pod in its binding cycle, leaving holds aside; {@code null} for other pods. */
  public @Nullable PodWait waitOf(String uid) {
    BindingCycle cycle = cycles.get(uid);
    return cycle == null ? null : cycle.asWait();
  }

  /** The pod is bound; its echo may not have come yet. */
  void bound(String uid) {
    if (context.cache().isAssumed(uid)) {
      bound.add(uid);
      if (bound.size() > 2 * context.cache().assumedPods().size() + SLACK) {
        bound.removeIf(other -> !context.cache().isAssumed(other));
      }
    }
  }

  /** Whether the pod is bound and the cluster has not told so yet. */
  public boolean awaitsEcho(String uid) {
    return bound.contains(uid) && context.cache().isAssumed(uid);
  }

  boolean isClosed() {
    return closed;
  }

  /** Returns whether the scheduler may still act on its pods. */
  boolean leads() {
    return leads.getAsBoolean();
  }

  /**
   * Lets no further binding begin, except those of a gang whose binding has begun. Any thread.
   *
   * @param stillLeads returns false once another scheduler may be binding the pods; nothing is bound or unreserved then
   */
  public void stopBinding(BooleanSupplier stillLeads) {
    leads = stillLeads;
    closed = true;
  }

  /** Ends the reports about held pods. */
  void close() {
    context.holds().close();
  }

  /** Cancels the cycles that wait in Permit, in PreBind or for their gang. Call it after {@link #stopBinding}. */
  public void cancelAll() {
    List.copyOf(cycles.values()).forEach(BindingCycle::cancel);
  }

  /** Stops waiting for the PreBind plugins that have ignored {@link #cancelAll}. */
  public void abandonPreBinds() {
    List.copyOf(cycles.values()).forEach(BindingCycle::abandonPreBind);
  }

  /** Gives back what the pod holds on its node; false when the cache says that it is not assumed there. */
  boolean unreserveAndForget(Attempt attempt, PodInfo assumed) {
    attempt.profile().runReservePluginsUnreserve(attempt.state(), assumed, assumed.nodeName());
    Status forgotten = context.cache().forget(assumed);
    if (!forgotten.isSuccess()) {
      LOG.error("pod {} was not forgotten: {}", assumed.key(), forgotten.message());
    }
    return forgotten.isSuccess();
  }
}
