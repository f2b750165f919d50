package io.berth.fit;

import static java.util.Objects.requireNonNull;

import io.berth.framework.FeatureGates;
import io.berth.framework.PluginFailedException;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.internal.Polls;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.watches.BorrowedWatch;
import io.berth.objects.internal.watches.RemoteWatch;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.internal.DryRunScheduler;
import io.berth.scheduler.internal.SchedulerAccess;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers whether pods would fit into a cluster, by the plugins of a scheduler's profile. It reads the cluster once and keeps its indexes,
 * so a question costs about as much as scheduling its pods. It writes nothing and holds no room. A plugin's Reserve is called
 * for each pod of a question, and undone by Unreserve.
 *
 * <p>An operator can ask before it creates a workload. The builder either follows a live cluster, or loads saved objects. This check
 * counts the further pods of a template that fit if one node is lost:
 *
 * <pre>{@code
 * try (FitCheck check = FitCheck.builder().profile(DefaultProfile.profile()).load(objects)) {
 *   return check.ask(FitQuestion.ofHeadroom("default", template).withoutNodes(List.of(node)));
 * }
 * }</pre>
 *
 * <p>Thread-safe. Questions are answered one after the other on a thread of the check, between the cluster's events. Close it when it is no
 * longer needed.
 *
 * <p>{@link FitQuestion} has the other questions. Look at {@link FitAnswer#doubts} before you rely on an answer. For changes over time,
 * with controllers, use {@code WhatIf}.
 */
public final class FitCheck implements AutoCloseable {
  /** Enough for a chain of owners, each of a new kind. */
  private static final int MAX_REPEATS = 5;
  private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(2);
  private static final Duration HEALTH_POLL = Duration.ofMillis(100);
  private static final Set<String> DECISIVE_CALLBACKS =
      Set.of(PluginExceptions.EVENT_HANDLER, PluginExceptions.EVICTION_RULE, PluginExceptions.TRIAL_STEP,
          PluginExceptions.SNAPSHOT_LISTENER);

  private final Scheduler scheduler;
  private final DryRunScheduler dryRun;
  private final Set<WatchScope<?>> watches = new CopyOnWriteArraySet<>();
  private final List<BorrowedWatch> borrowed = new CopyOnWriteArrayList<>();
  private final Set<RemoteWatch> connected = ConcurrentHashMap.newKeySet();
  private final Evaluation.Context context;
  private final CountDownLatch listedOrClosed = new CountDownLatch(1);
  private final Set<CompletableFuture<FitAnswer>> awaited = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  private FitCheck(Builder builder, ClusterEvents source, List<String> gaps) {
    var random = new Random(0);
    var settings = Scheduler.builder().cluster(new ReadOnlyCluster(source, this::opened)).featureGates(builder.featureGates).random(random);
    builder.profiles.forEach(settings::profile);
    if (builder.effectiveRequests != null) {
      settings.effectiveRequests(builder.effectiveRequests);
    }
    if (builder.clock != null) {
      SchedulerAccess.get().setClock(settings, builder.clock);
    }
    scheduler = settings.build();
    givePolled(builder.polled);
    dryRun = SchedulerAccess.get().dryRun(scheduler);
    FitAdmission admission = new FitAdmission(dryRun);
    var quotas = new FitQuotas(dryRun);
    watches.addAll(dryRun.watches());
    watches.addAll(dryRun.plugins().lateScopes());
    Map<String, Profile> profiles = new LinkedHashMap<>();
    builder.profiles.forEach(profile -> profiles.put(profile.schedulerName(), profile));
    context = new Evaluation.Context(scheduler, dryRun, admission, quotas, new GivenObjects(dryRun.watches(), dryRun.timers()), profiles,
        builder.featureGates, builder.toleratesExtendedResources, random,
        () -> Stream.concat(gaps.stream(), borrowed.stream().flatMap(watch -> watch.gap().stream())).toList());
  }

  private void givePolled(Map<String, Object> values) {
    Polls polls = SchedulerAccess.get().polls(scheduler);
    values.forEach(polls::give);
    try {
      polls.checkGivenNames();
    } catch (IllegalArgumentException e) {
      scheduler.close();
      throw e;
    }
  }

  private void opened(ClusterEvents.Watch watch) {
    if (watch instanceof BorrowedWatch ofInformer) {
      borrowed.add(ofInformer);
    } else if (watch instanceof RemoteWatch remote) {
      connected.add(remote);
      remote.disconnected().thenRun(() -> connected.remove(remote));
    }
  }

  /** Runs a task on the check's thread once the application's informers have been compared with the server. */
  private void afterComparisons(Runnable task) {
    allOf(borrowed.stream().map(BorrowedWatch::compareWithServer)).thenRunAsync(task, scheduler.schedulingExecutor());
  }

  private static CompletionStage<Void> allOf(Stream<CompletionStage<Void>> stages) {
    return CompletableFuture.allOf(stages.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
  }

  /** Starts to build a check. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns the answer for the cluster as the check knows it now. Until the first lists have arrived, it waits for them.
   *
   * @throws FitCheckException if there is no answer within the question's time limit, a plugin fails, a kind that the question needs cannot
   *     be listed, or the check is closed
   * @throws IllegalArgumentException if the question names an unknown node or scheduler, or has an object that cannot be read or used
   * @throws InterruptedException if the caller is interrupted; the work on the question then ends
   */
  @SuppressWarnings("CollectionUndefinedEquality") // a future equals itself only
  public FitAnswer ask(FitQuestion question) throws InterruptedException {
    long start = System.nanoTime();
    long limit = TimeUnit.NANOSECONDS.convert(question.timeLimit);
    if (!awaitLists(limit)) {
      throw new FitCheckException("the fit check is not in sync: " + notReadyReason().orElse("its plugins are starting"), null);
    }
    var answer = new CompletableFuture<FitAnswer>();
    awaited.add(answer);
    try {
      if (closed) {
        throw closedException();
      }
      afterComparisons(() -> evaluate(question, answer, MAX_REPEATS));
      return answer.get(limit - (System.nanoTime() - start), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new FitCheckException(
          "no answer within " + question.timeLimit.toMillis() + " ms; ask about fewer pods, or allow more with withTimeLimit", null);
    } catch (ExecutionException e) {
      throw forCaller(requireNonNull(e.getCause()));
    } finally {
      answer.cancel(false); // the evaluation stops at its next step
      awaited.remove(answer);
    }
  }

  /** A pod can make a plugin open a watch, such as for the labels of its owner. The question is then repeated with that watch's list. */
  private void evaluate(FitQuestion question, CompletableFuture<FitAnswer> answer, int repeatsLeft) {
    Runnable checkpoint = () -> {
      if (answer.isDone()) {
        throw new CancellationException("the question is no longer awaited");
      }
    };
    boolean repeated = false;
    try {
      checkpoint.run();
      long watchesBefore = dryRun.lateWatches();
      FitAnswer found = answerOrFail(question, checkpoint);
      dryRun.lateScopes().stream().filter(scope -> scope.name() == null).forEach(watches::add);
      repeated = repeatsLeft > 0 && (dryRun.lateWatches() != watchesBefore || dryRun.isListingLateKind());
      if (repeated) {
        dryRun.afterLateLists(() -> afterComparisons(() -> evaluate(question, answer, repeatsLeft - 1)));
      } else {
        answer.complete(found);
      }
    } catch (RuntimeException e) {
      answer.completeExceptionally(e);
    } finally {
      if (!repeated && !answer.isDone()) {
        answer.completeExceptionally(new FitCheckException("the question has ended in an Error; see the log, and build a new check", null));
      }
    }
  }

  /** A scheduler goes on after a plugin has missed a supposed object or failed to judge a victim, but the answer would be a guess. */
  private FitAnswer answerOrFail(FitQuestion question, Runnable checkpoint) {
    List<PluginExceptions.Failure> failures = new ArrayList<>();
    var answer = new AtomicReference<FitAnswer>();
    PluginExceptions.reportingTo(PluginExceptions.listener().andThen(failures::add),
        () -> answer.set(Evaluation.answer(context, question, checkpoint)));
    for (PluginExceptions.Failure failure : failures) {
      if (DECISIVE_CALLBACKS.contains(failure.callback())) {
        throw new PluginFailedException(failure.status());
      }
    }
    return requireNonNull(answer.get());
  }

  /** Returns an exception with the caller's stack. */
  private static RuntimeException forCaller(Throwable failure) {
    if (failure instanceof IllegalArgumentException) {
      return new IllegalArgumentException(failure.getMessage(), failure);
    }
    if (failure instanceof PluginFailedException failed) {
      return new FitCheckException(failed.status().message(), failed.status().cause());
    }
    return new FitCheckException(failure instanceof FitCheckException ? String.valueOf(failure.getMessage()) : failure.toString(), failure);
  }

  private static FitCheckException closedException() {
    return new FitCheckException("the fit check is closed", null);
  }

  /**
   * Returns why the check's view of the cluster is incomplete or out of date: the kinds that are not listed yet, a kind that the profile
   * requires and cannot list, an unreachable API server, or a watch that has ended. Meant for a readiness probe.
   */
  public Optional<String> notReadyReason() {
    if (closed) {
      return Optional.of("the fit check is closed");
    }
    // A long question keeps the thread busy, which is no problem here.
    return scheduler.healthy() ? scheduler.notReadyReason() : scheduler.problem();
  }

  /**
   * Returns the kinds for which the check needs the rights to list and watch, including the built-in owners of pods if a plugin reads
   * those. A custom kind of owner joins them with the first question after a pod has named it.
   */
  public Set<WatchScope<?>> watches() {
    return Collections.unmodifiableSet(new LinkedHashSet<>(watches));
  }

  /**
   * Closes the watches and the plugins, and waits up to two seconds for that. Questions that are under way fail. The client and its
   * informers stay open, and may be closed next. Idempotent.
   */
  @Override
  public void close() {
    closed = true;
    listedOrClosed.countDown();
    awaited.forEach(answer -> answer.completeExceptionally(closedException()));
    scheduler.close();
    scheduler.closed().thenCompose(ended -> allOf(connected.stream().map(RemoteWatch::disconnected))).toCompletableFuture()
        .completeOnTimeout(null, CLOSE_PATIENCE.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  private FitCheck start() {
    dryRun.start(listedOrClosed::countDown);
    return this;
  }

  /** Waits until loaded objects are read, so that reading them does not count against the first question's time limit. */
  private FitCheck awaitLists() {
    try {
      awaitLists(Long.MAX_VALUE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the first question throws it
    }
    return this;
  }

  /** Returns whether the first lists have arrived in time, or the check is closed. A check that is broken will never get them. */
  private boolean awaitLists(long nanos) throws InterruptedException {
    long start = System.nanoTime();
    long left = nanos;
    while (!listedOrClosed.await(Math.min(left, HEALTH_POLL.toNanos()), TimeUnit.NANOSECONDS)) {
      left = nanos - (System.nanoTime() - start);
      if (left <= 0 || !scheduler.healthy()) {
        return false;
      }
    }
    return true;
  }

  /** A builder of checks. Give it the profiles and gates of the scheduler that will place the pods. Not thread-safe. */
  public static final class Builder {
    private final List<Profile> profiles = new ArrayList<>();
    private final Map<String, Object> polled = new LinkedHashMap<>();
    private FeatureGates featureGates = FeatureGates.defaults();
    private @Nullable EffectiveRequests effectiveRequests;
    private @Nullable Boolean toleratesExtendedResources;
    private @Nullable InstantSource clock;

    private Builder() {}

    /** Adds a profile; at least one is needed. A pod chooses one by its {@code schedulerName}. */
    public Builder profile(Profile value) {
      profiles.add(requireNonNull(value, "profile"));
      return this;
    }

    /** Sets the feature gates; the default is upstream's. */
    public Builder featureGates(FeatureGates value) {
      featureGates = requireNonNull(value, "featureGates");
      return this;
    }

    /** Sets how requests are counted; the default is the profiles' rule. */
    public Builder effectiveRequests(EffectiveRequests value) {
      effectiveRequests = requireNonNull(value, "effectiveRequests");
      return this;
    }

    /**
     * Sets the time that plugins and eviction rules see, such as a {@code Clock.fixed} at the moment when objects were saved. The default
     * is the machine's clock. It is read on the check's threads. Time limits still pass in real time.
     */
    public Builder clock(InstantSource value) {
      clock = requireNonNull(value, "clock");
      return this;
    }

    /**
     * Gives a value that a plugin {@linkplain io.berth.framework.Handle#poll polls}, in place of its source. Otherwise the check polls as
     * a scheduler does, and its answers have a doubt while the source fails. A name that no plugin polls makes the profile invalid.
     */
    public Builder withPolled(String name, Object value) {
      polled.put(requireNonNull(name, "name"), requireNonNull(value, "value"));
      return this;
    }

    /**
     * Sets whether the cluster runs the admission plugin {@code ExtendedResourceToleration}, by which a pod that requests a GPU tolerates
     * the taint of that name. By default it counts as on if the running pods show that.
     */
    public Builder extendedResourceToleration(boolean on) {
      toleratesExtendedResources = on;
      return this;
    }

    /**
     * Returns a check that follows a cluster, without waiting for its first lists.
     *
     * @param cluster such as {@code Fabric8Cluster.of(client)}, or {@code InformerEvents} over the application's informers. It is called on
     *     the check's thread, so it cannot be the cluster of a scenario; use {@link #load} there
     * @throws IllegalArgumentException if there is no profile, or a profile is invalid
     */
    public FitCheck follow(ClusterEvents cluster) {
      return new FitCheck(this, requireNonNull(cluster, "cluster"), List.of()).start();
    }

    /**
     * Reads copies of these objects, and returns a check of that cluster. Objects without a UID get an API server's defaults. No
     * controller runs and no pending pod is scheduled, so only pods with a {@code nodeName} take room.
     *
     * @throws IllegalArgumentException if there is no profile, a profile is invalid, or an API server would refuse an object
     */
    public FitCheck load(Collection<? extends HasMetadata> objects) {
      var source = new LoadedCluster(objects);
      var check = new FitCheck(this, source, source.gaps());
      try {
        source.prepare(check.context.given());
      } catch (RuntimeException e) {
        check.close();
        throw e;
      }
      return check.start().awaitLists();
    }
  }
}
