package io.berth.scheduler;

import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ClusterWrites;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.RequestRule;
import io.berth.objects.internal.watches.ApiServerSession;
import io.berth.objects.internal.watches.ApiServerSession.LeaseName;
import io.berth.scheduler.internal.state.ConfigMapStorage;
import io.berth.services.internal.state.StateStorage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Scheduler}. A cluster and a profile must be given. Time, threads and chance are the machine's own unless they are
 * given: then the scheduler has one thread for itself, one for timers, and some for work that blocks. Not thread-safe.
 */
public final class SchedulerBuilder {
  final Map<String, Profile> profiles = new LinkedHashMap<>();
  @Nullable Cluster cluster;
  @Nullable ClusterEvents watches;
  @Nullable Timers timers;
  /** Replaces only the time of the scheduler's own timers. */
  @Nullable InstantSource clock;
  @Nullable Executor schedulingExecutor;
  @Nullable Executor workExecutor;
  @Nullable RandomGenerator random;
  FeatureGates featureGates = FeatureGates.defaults();
  @Nullable EffectiveRequests effectiveRequests;
  SchedulerMetrics metrics = SchedulerMetrics.NONE;
  final List<SchedulingObserver> observers = new ArrayList<>();
  SchedulerOptions options = SchedulerOptions.defaults();
  Duration preBindTimeout = Duration.ZERO;
  boolean strict;
  private boolean requiresElection;
  @Nullable Function<ClusterWrites, StateStorage> stateStorage;

  SchedulerBuilder() {}

  /** The cluster to schedule on. */
  public SchedulerBuilder cluster(Cluster value) {
    cluster = Objects.requireNonNull(value, "cluster");
    return this;
  }

  /** Reads the cluster from another source, such as an application's own informers. Writes still go to the {@link #cluster}. */
  public SchedulerBuilder watches(ClusterEvents value) {
    watches = Objects.requireNonNull(value, "watches");
    return this;
  }

  /**
   * Adds a profile; pods choose one by its name.
   *
   * @throws IllegalArgumentException when there is one of this name
   */
  public SchedulerBuilder profile(Profile value) {
    Objects.requireNonNull(value, "profile");
    if (profiles.putIfAbsent(value.schedulerName(), value) != null) {
      throw new IllegalArgumentException("there are two profiles named " + value.schedulerName());
    }
    return this;
  }

  /**
   * Names the ConfigMap that keeps, across restarts, what no other object of the cluster shows: the protection of reclaimed jobs, the
   * brakes on evictions, and past usage. Only a scheduler with queues or plans reads and writes it.
   *
   * <p>On a {@code Fabric8Cluster}, the default is that of {@code berth run}: the name of the election's Lease with {@code -state}, in the
   * Lease's namespace. Without an election it is the first profile's name with {@code -state}, in {@code kube-system}. Any other cluster
   * has no default. A scheduler without a stored state logs a warning, unless its time is {@linkplain Timers#isVirtual virtual}.
   *
   * <p>The scheduler reads the ConfigMap once after {@link Scheduler#start}, and writes it after changes and when it is closed. So close
   * the client after the scheduler; {@link Scheduler#close} says when it waits for that write. The scheduler needs the rights {@code get}
   * and {@code update}, and {@code create} if the ConfigMap is missing. If it cannot read or write, it logs a warning and goes on
   * scheduling.
   *
   * <p>Replicas of one scheduler share the ConfigMap; different schedulers must not.
   *
   * @throws IllegalArgumentException if the namespace or the name is blank
   */
  public SchedulerBuilder storedState(String namespace, String name) {
    if (namespace.isBlank() || name.isBlank()) {
      throw new IllegalArgumentException(
          "storedState needs the namespace and the name of a ConfigMap, not \"" + namespace + "/" + name + "\"");
    }
    stateStorage = writes -> new ConfigMapStorage(writes, namespace, name);
    return this;
  }

  /**
   * Sets whether {@link #build} refuses a cluster other than that of a {@code LeaderElection}. A configuration file with
   * {@code leaderElect: true} turns this on. Turn it off if the application elects a leader by other means, or in a test.
   */
  public SchedulerBuilder requireElection(boolean value) {
    requiresElection = value;
    return this;
  }

  /** Sets the clock and timers for backoff, timeouts and plugins. For a simulated clock, prefer {@link #singleThreaded}. */
  public SchedulerBuilder timers(Timers value) {
    timers = Objects.requireNonNull(value, "timers");
    return this;
  }

  /**
   * Sets the executor for the scheduler's tasks. Prefer the scheduler's own threads, or {@link #singleThreaded} in tests.
   *
   * <p>The tasks run one at a time and in order on any executor, so a thread pool is safe but no faster. If the executor refuses one
   * of the scheduler's own tasks, the scheduler becomes {@linkplain Scheduler#healthy unhealthy}, unless the task can follow an earlier
   * one. That one must be running, or waiting in an {@link java.util.concurrent.ExecutorService} that has not been shut down.
   */
  public SchedulerBuilder schedulingExecutor(Executor value) {
    schedulingExecutor = Objects.requireNonNull(value, "schedulingExecutor");
    return this;
  }

  /**
   * Runs the plugins' computations and blocking calls, in place of the scheduler's own threads and its limit for each plugin. In tests,
   * prefer {@link #singleThreaded}.
   */
  public SchedulerBuilder workExecutor(Executor value) {
    workExecutor = Objects.requireNonNull(value, "workExecutor");
    return this;
  }

  /** Runs everything on one clock and one executor, as tests and simulations do: sets the timers and both executors. */
  public SchedulerBuilder singleThreaded(Timers clock, Executor executor) {
    return timers(clock).schedulingExecutor(executor).workExecutor(executor);
  }

  /** Sets the random generator, which breaks ties. The same seed and the same input give the same decisions. */
  public SchedulerBuilder random(RandomGenerator value) {
    random = Objects.requireNonNull(value, "random");
    return this;
  }

  /** Sets the feature gates. Those that are not set have upstream's defaults, or {@linkplain Profile#featureGates the profiles'}. */
  public SchedulerBuilder featureGates(FeatureGates value) {
    featureGates = Objects.requireNonNull(value, "featureGates");
    return this;
  }

  /** Sets how requests are counted. The default is the {@linkplain Profile#requestRule profiles' rule} under the feature gates. */
  public SchedulerBuilder effectiveRequests(EffectiveRequests value) {
    effectiveRequests = Objects.requireNonNull(value, "effectiveRequests");
    return this;
  }

  /** Measurements; none unless given. */
  public SchedulerBuilder metrics(SchedulerMetrics value) {
    metrics = Objects.requireNonNull(value, "metrics");
    return this;
  }

  /** Adds an observer of the waiting pods. Observers are called in the order in which they were added. */
  public SchedulerBuilder observer(SchedulingObserver value) {
    observers.add(Objects.requireNonNull(value, "observer"));
    return this;
  }

  /** Behaviour; upstream's defaults unless given. */
  public SchedulerBuilder options(SchedulerOptions value) {
    options = Objects.requireNonNull(value, "options");
    return this;
  }

  /**
   * Limits how long a pod's PreBind plugins may take together; zero, the default, means no limit, as upstream. At the limit the plugins
   * are cancelled, and the pod is unreserved and retried. A plugin that ignores the cancellation is abandoned five seconds later.
   */
  public SchedulerBuilder preBindTimeout(Duration value) {
    if (value.isNegative()) {
      throw new IllegalArgumentException("preBindTimeout " + value + " is negative; use zero for no limit");
    }
    preBindTimeout = value;
    return this;
  }

  /**
   * Turns the warnings about late listers and calls from a wrong thread into exceptions, which {@link SchedulerInvariants} also reports.
   * Tasks of the timers and the work executor then count as other threads even if one thread runs everything. Cached Filter and
   * Score results are computed again, and the invariants name a plugin whose signature is wrong. For tests.
   */
  public SchedulerBuilder strict() {
    strict = true;
    return this;
  }

  /**
   * The scheduler, with its plugins made and nothing started. If that fails, the plugins and threads made so far are closed.
   *
   * @throws IllegalArgumentException naming everything that is missing or wrong
   */
  public Scheduler build() {
    List<String> problems = new ArrayList<>();
    if (cluster == null) {
      problems.add("a cluster is needed");
    }
    if (profiles.isEmpty()) {
      problems.add("at least one profile is needed");
    }
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", problems));
    }
    EngineParts parts = EngineParts.of(this);
    boolean built = false;
    try {
      if (requiresElection && !(parts.cluster() instanceof ApiServerSession session && session.requiredLease().isPresent())) {
        throw new IllegalArgumentException("the configuration has leaderElect: true, but the cluster belongs to no election, so two "
            + "replicas would both bind pods; build the scheduler on LeaderElection.cluster(), or call requireElection(false) if only "
            + "one process can run it");
      }
      var scheduler = new Scheduler(new Engine(this, parts));
      built = true;
      return scheduler;
    } finally {
      if (!built) {
        parts.lifecycle().abandon(parts.cluster(), parts::releaseResources);
      }
    }
  }

  /** Returns the storage that was named, or else the default for the scheduler's session; {@code null} if there is neither. */
  @Nullable StateStorage storage(Cluster session) {
    Cluster writes = Objects.requireNonNull(cluster);
    if (stateStorage != null) {
      return stateStorage.apply(writes);
    }
    if (session instanceof ApiServerSession remote) {
      LeaseName lease = remote.requiredLease().orElse(new LeaseName("kube-system", profiles.keySet().iterator().next()));
      return new ConfigMapStorage(writes, lease.namespace(), lease.name() + "-state");
    }
    return null;
  }

  EffectiveRequests requests() {
    if (effectiveRequests != null) {
      EffectiveRequests upstream = RequestRule.UPSTREAM.requests(featureGates);
      return upstream.getClass().isInstance(effectiveRequests) ? effectiveRequests : new GuardedRequests(effectiveRequests, upstream);
    }
    return Profile.requestRule(profiles.values()).requests(featureGates);
  }
}
