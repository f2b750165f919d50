package io.berth.scheduler.internal.events;

import io.berth.framework.Timers;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.berth.objects.internal.watches.BorrowedWatch;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open watches of a scheduler. Cycles begin when each watch has delivered its first list or has been skipped. A watch is skipped when
 * the server lacks or refuses its kind, or keeps failing for it; it stays open, so the kind is used as soon as it appears.
 *
 * <p>The list of an application's informer counts only once it has every object of the server's list. Nodes would look emptier otherwise.
 *
 * <p>Owned by the scheduler's thread, unless a method says otherwise.
 */
public final class Watches {
  private static final Logger LOG = LoggerFactory.getLogger(Watches.class);

  /** How long a kind whose list fails with an error may keep the others waiting. */
  private static final Duration ERROR_PATIENCE = Duration.ofSeconds(30);

  /** Longer than a watch's pause between two attempts. */
  private static final Duration RETRY_GRACE = Duration.ofSeconds(10);

  private static final Duration GAP_POLL = Duration.ofSeconds(1);

  private final ClusterEvents cluster;
  private final Executor thread;
  private final Timers timers;
  private final Health health;
  private final Collection<RequiredKinds> profiles;
  private final Runnable onLateList;
  private final List<ClusterEvents.Watch> open = new ArrayList<>();
  private final List<WatchState> states = new CopyOnWriteArrayList<>();
  private final Set<ExtraWatch<?>> extras = new LinkedHashSet<>();
  private final List<ExtraWatch<?>> extraKinds = new CopyOnWriteArrayList<>();
  private final List<Runnable> awaitingExtras = new ArrayList<>();
  private long extrasOpened;
  private boolean keepsExtraObjects;
  private Runnable onSettled = () -> {};
  private @Nullable Function<SchedulerCache, Hypothesis> hypotheses;
  private volatile @Nullable WatchState budgets;
  private volatile boolean opened;
  private boolean settled;
  private boolean outage;
  private volatile boolean inGrace;

  /**
   * Opens nothing yet.
   *
   * @param thread the scheduler's own
   * @param onLateList run when a watch that was skipped delivers its first list, and when disruption budgets can be read again
   */
  public Watches(
      ClusterEvents cluster, Executor thread, Timers timers, Health health, Collection<RequiredKinds> profiles, Runnable onLateList) {
    this.cluster = cluster;
    this.thread = thread;
    this.timers = timers;
    this.health = health;
    this.profiles = profiles;
    this.onLateList = onLateList;
  }

  /** Sets the callback that runs when the watches have {@linkplain #isSettled settled}. */
  public void onSettled(Runnable callback) {
    onSettled = callback;
  }

  /** Opens all watches; what pods depend on comes before them. */
  public void open(Stores stores, KindHandlers kinds, NodeHandler nodes, PodHandler pods) {
    for (ObjectStore<?> store : stores.all()) {
      if (!store.kind().equals(ResourceKind.PODS) && !store.kind().equals(ResourceKind.NODES)) {
        openKind(store, kinds);
      }
    }
    open(ResourceKind.NODES.all(), nodes);
    open(ResourceKind.PODS.all(), pods, sink -> cluster.watchPodsExcept(pods.ignoredPhases(), sink));
    hypotheses = cache -> new Hypothesis(stores, cache, kinds, nodes, pods, List.copyOf(extras));
    opened = true;
    update();
  }

  /** Lets the plugins' own watches keep their objects, which {@link #suppose} needs. Any thread, before the start. */
  public void prepareForHypotheses() {
    keepsExtraObjects = true;
  }

  /** Begins temporary changes that reach the handlers of the open watches. */
  public Hypothesis suppose(SchedulerCache cache) {
    return Objects.requireNonNull(hypotheses, "the watches are not open").apply(cache);
  }

  private <T extends HasMetadata> void openKind(ObjectStore<T> store, KindHandlers kinds) {
    WatchState watch = open(store.scope(), kinds.of(store));
    store.fedBy(watch);
    if (store.scope().equals(ResourceKind.POD_DISRUPTION_BUDGETS.all())) {
      budgets = watch;
    }
  }

  private <T extends HasMetadata> WatchState open(WatchScope<T> scope, Feed.ObjectHandler<T> handler) {
    return open(scope, handler, sink -> cluster.watch(scope, sink));
  }

  private <T extends HasMetadata> WatchState open(
      WatchScope<T> scope, Feed.ObjectHandler<T> handler, Function<EventSink<T>, ClusterEvents.Watch> source) {
    var state = new WatchState(scope, profiles.stream().anyMatch(profile -> profile.requires(scope)));
    states.add(state);
    ClusterEvents.Watch watch = source.apply(new Feed<>(thread, handler, this, state));
    state.opened(watch);
    open.add(watch);
    return state;
  }

  /** Opens a watch that a plugin has asked for while the scheduler runs. It delays the first cycle, and no later one. */
  public <T extends HasMetadata> ClusterEvents.Watch openExtra(WatchScope<T> scope, EventSink<T> sink) {
    var extra = new ExtraWatch<>(scope, sink, thread, !settled, this::extraChanged);
    extras.add(extra);
    if (scope.isAll()) {
      extraKinds.add(extra);
    }
    extrasOpened++;
    extra.open(cluster, keepsExtraObjects);
    return extra;
  }

  /** Returns the scopes of the watches that plugins have opened and not closed. */
  public List<WatchScope<?>> extraScopes() {
    return extras.stream().<WatchScope<?>>map(extra -> extra.scope).toList();
  }

  /** Returns whether the first list of a whole kind is under way for one of those watches. */
  public boolean isListingExtraKind() {
    return extras.stream().anyMatch(extra -> extra.scope.isAll() && !extra.isAnswered() && extra.failure() == null);
  }

  /** Returns the present failures of those watches. */
  public List<WatchFailure> extraFailures() {
    return extras.stream().flatMap(extra -> Stream.ofNullable(extra.failure())).toList();
  }

  /** Returns the failures of those watches that cover a whole kind which the server has, such as a kind of owners. Any thread. */
  public List<WatchFailure> extraKindFailures() {
    return extraKinds.stream().flatMap(extra -> Stream.ofNullable(extra.failure()))
        .filter(failure -> failure.reason() == WatchFailure.Reason.FORBIDDEN || failure.reason() == WatchFailure.Reason.ERROR).toList();
  }

  /** Returns how many watches plugins have opened so far. */
  public long extrasOpened() {
    return extrasOpened;
  }

  /** Posts the task when each watch that plugins have opened has its first list, is refused or is closed. */
  public void afterExtraLists(Runnable task) {
    awaitingExtras.add(task);
    postIfExtrasListed();
  }

  private void postIfExtrasListed() {
    if (!awaitingExtras.isEmpty() && extras.stream().allMatch(ExtraWatch::isAnswered)) {
      awaitingExtras.forEach(thread::execute);
      awaitingExtras.clear();
    }
  }

  private void extraChanged(ExtraWatch<?> extra) {
    if (extra.isClosed()) {
      extras.remove(extra);
      extraKinds.remove(extra);
    }
    postIfExtrasListed();
    if (!settled && !open.isEmpty()) {
      update();
    }
  }

  void synced(WatchState watch) {
    BorrowedWatch informer = watch.borrowed();
    if (informer == null) {
      listed(watch);
    } else {
      informer.compareWithServer().thenRun(() -> thread.execute(() -> awaitWholeList(watch, informer)));
    }
  }

  /** An informer that only lags soon closes its gap. One with a selector never does. */
  private void awaitWholeList(WatchState watch, BorrowedWatch informer) {
    if (open.isEmpty()) {
      return;
    }
    Optional<String> gap = informer.gap();
    if (gap.isPresent() && watch.gap().isEmpty()) {
      LOG.warn("no pod is scheduled without knowing {}", gap.get());
    }
    watch.setGap(gap.orElse(null));
    if (gap.isPresent()) {
      timers.schedule(GAP_POLL, () -> thread.execute(() -> awaitWholeList(watch, informer)));
    } else {
      thread.execute(() -> listed(watch)); // after the informer's events that closed the gap
    }
  }

  private void listed(WatchState watch) {
    boolean late = watch.isSkipped();
    if (watch.scope.kind().equals(ResourceKind.PODS) && watch.failure() != null) {
      // The cause, such as a role that was not bound yet, probably affected the skipped kinds too. Wait for their next attempt.
      inGrace = true;
      timers.schedule(RETRY_GRACE, () -> thread.execute(this::endGrace));
    }
    watch.synced();
    update();
    if (late) {
      onLateList.run();
    }
  }

  private void endGrace() {
    inGrace = false;
    update();
  }

  void interrupted(WatchState watch, WatchFailure failure) {
    watch.interrupted(failure);
    if (watch.isPending() && failure.reason() == WatchFailure.Reason.ERROR) {
      timers.schedule(ERROR_PATIENCE, () -> thread.execute(() -> skipIfStillFailing(watch, failure)));
    }
    update();
  }

  private void skipIfStillFailing(WatchState watch, WatchFailure failure) {
    if (!open.isEmpty() && failure.equals(watch.failure())) {
      watch.skip(failure);
      update();
    }
  }

  void resumed(WatchState watch) {
    boolean lackedBudgets = lacksBudgets();
    watch.resumed();
    update();
    if (lackedBudgets && !lacksBudgets()) {
      onLateList.run();
    }
  }

  /** Returns whether a plugin reads disruption budgets, and the server does not show them. Any thread. */
  public boolean lacksBudgets() {
    WatchState watch = budgets;
    return watch != null && watch.isUnreadable();
  }

  /** Any thread. */
  void stopped(WatchState watch, Throwable cause) {
    health.watchStopped(watch.scope.toString(), cause);
  }

  private void update() {
    Optional<WatchFailure> unreachable = unreachable();
    if (outage != unreachable.isPresent()) {
      outage = unreachable.isPresent();
      unreachable.ifPresentOrElse(
          failure -> LOG.warn("{}; retrying", failure.message()), () -> LOG.info("the API server is reachable again"));
    }
    if (!hasAllLists()) {
      settled = false;
    } else if (settled) {
      profiles.forEach(profile -> profile.update(states));
    } else {
      thread.execute(this::settle);
    }
  }

  /**
   * Runs after the tasks that were posted during the lists. Those release the first members of gangs, for example, and may open further
   * watches. A new leader that did not wait for them would decide on a part of the cluster.
   */
  private void settle() {
    if (!settled && !open.isEmpty() && hasAllLists()) {
      settled = true;
      update();
      onSettled.run();
    }
  }

  private boolean hasAllLists() {
    return opened && states.stream().noneMatch(this::isAwaited) && extras.stream().noneMatch(ExtraWatch::isAwaited);
  }

  private boolean isAwaited(WatchState watch) {
    return watch.isPending() || (inGrace && watch.isSkipped());
  }

  /** Returns whether every watch has delivered its first list or has been skipped, and the tasks posted until then have run. */
  public boolean isSettled() {
    return settled;
  }

  /** Returns whether, in addition, no profile lacks a kind that it requires. */
  public boolean allSynced() {
    return settled && profiles.stream().noneMatch(RequiredKinds::isHolding);
  }

  /** Returns the failures of the watches that are interrupted now. Any thread. */
  public List<WatchFailure> failures() {
    return states.stream().flatMap(watch -> Stream.ofNullable(watch.failure())).toList();
  }

  private Optional<WatchFailure> unreachable() {
    return failures().stream().filter(failure -> failure.reason() == WatchFailure.Reason.UNREACHABLE).findFirst();
  }

  /** Returns why the scheduler's view of the cluster is incomplete or out of date. Any thread. */
  public Optional<String> notReadyReason() {
    if (!opened) {
      return Optional.of("the scheduler has not started");
    }
    var reasons = new StringJoiner("; ");
    states.forEach(watch -> watch.problem().ifPresent(failure -> reasons.add(failure.message())));
    states.forEach(watch -> watch.gap().ifPresent(gap -> reasons.add("no pod is scheduled without knowing " + gap)));
    List<String> pending = states.stream().filter(this::isAwaited).map(watch -> watch.scope.toString()).toList();
    if (!pending.isEmpty()) {
      reasons.add("waiting for the first lists of " + String.join(", ", pending));
    }
    return unreachable().map(WatchFailure::message).or(() -> Optional.of(reasons.toString()).filter(text -> !text.isEmpty()));
  }

  /** Closes all watches. */
  public void close() {
    open.forEach(ClusterEvents.Watch::close);
    open.clear();
    List.copyOf(extras).forEach(ExtraWatch::close);
  }
}
