package io.berth.whatif.internal.engine;

import io.berth.framework.PodWait;
import io.berth.framework.Profile;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.RequestRule;
import io.berth.scheduler.PendingPod;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerBuilder;
import io.berth.scheduler.SchedulingObserver;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.record.RecordingPlayer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A virtual clock, an in-memory cluster and a scheduler, wired to run on the calling thread, and the {@link SimulationFeature}s that have
 * joined them. The same calls give the same result. Not thread-safe.
 */
public final class Assembly implements AutoCloseable {
  private final VirtualTime time;
  private final InMemoryCluster cluster;
  private final List<SimulationFeature> features = new ArrayList<>();
  private final Queue<Runnable> closingTasks = new ArrayDeque<>();
  private @Nullable Scheduler scheduler;
  private boolean started;
  private boolean closed;

  /** Creates an empty cluster on this clock. The event listener of the cluster's builder belongs to the assembly. */
  public Assembly(VirtualTime time, Consumer<InMemoryCluster.Builder> settings) {
    this.time = time;
    InMemoryCluster.Builder builder = InMemoryCluster.builder(time, time.executor());
    settings.accept(builder);
    cluster = builder.eventListener(event -> features.forEach(feature -> feature.eventRecorded(event))).build();
  }

  public VirtualTime time() {
    return time;
  }

  public InMemoryCluster cluster() {
    return cluster;
  }

  /** Returns the scheduler that was built last. */
  public Scheduler scheduler() {
    return Objects.requireNonNull(scheduler, "no scheduler has been built");
  }

  /** Adds a feature, and returns it. */
  public <F extends SimulationFeature> F join(F feature) {
    features.add(feature);
    return feature;
  }

  List<SimulationFeature> features() {
    return features;
  }

  /**
   * Builds a scheduler on this clock and cluster. Unless the settings give another generator, it breaks ties as a replay does.
   *
   * @param settings may override the clock, the executors and the generator
   * @throws IllegalArgumentException if the profiles do not work together
   */
  public Scheduler buildScheduler(List<Profile> profiles, Consumer<SchedulerBuilder> settings) {
    SchedulerBuilder builder = Scheduler.builder()
        .cluster(cluster)
        .timers(time)
        .schedulingExecutor(this::execute)
        .workExecutor(time.executor())
        .random(new Random(RecordingPlayer.SEED));
    settings.accept(builder);
    RequestRule rule = Profile.requestRule(profiles); // a feature that wraps a plugin's factory hides its preference
    for (Profile given : profiles) {
      Profile profile = given;
      for (SimulationFeature feature : features) {
        profile = feature.adapt(profile);
      }
      builder.profile(profile.toBuilder().requestRule(rule).build());
    }
    Scheduler built = builder.observer(new Observers()).build();
    scheduler = built;
    features.forEach(feature -> feature.schedulerBuilt(built));
    return built;
  }

  /** Starts the features, unless they run, and the scheduler. Nothing happens before the clock runs. */
  public void start() {
    if (!started) {
      started = true;
      features.forEach(SimulationFeature::start);
    }
    scheduler().start();
  }

  /** Runs a task of the scheduler. */
  void execute(Runnable task) {
    if (closed) {
      closingTasks.add(task);
    } else {
      time.executor().execute(task);
    }
  }

  /** Closes the scheduler and its plugins. No other event runs, so the cluster stays as it is. Idempotent. */
  @Override
  public void close() {
    closed = true;
    if (scheduler != null) {
      scheduler.closeNow();
    }
    while (!closingTasks.isEmpty()) {
      closingTasks.remove().run();
    }
  }

  private final class Observers implements SchedulingObserver {
    @Override
    public void queued(PodInfo pod, PendingPod.Place place, String event) {
      features.forEach(feature -> feature.queued(pod, place, event));
    }

    @Override
    public void held(PodWait wait) {
      features.forEach(feature -> feature.held(wait));
    }

    @Override
    public void bound(PodInfo pod) {
      features.forEach(feature -> feature.bound(pod));
    }

    @Override
    public void deleted(PodInfo pod) {
      features.forEach(feature -> feature.deleted(pod));
    }

    @Override
    public void pluginThrew(String plugin, Throwable exception) {
      features.forEach(feature -> feature.pluginThrew(plugin, exception));
    }

    @Override
    public void cycleBegins(PodInfo pod, int attempt) {
      features.forEach(feature -> feature.cycleBegins(pod, attempt));
    }

    @Override
    public void reasonChanged(PodInfo pod, String message) {
      features.forEach(feature -> feature.reasonChanged(pod, message));
    }

    @Override
    public void attemptFailed(PodInfo pod, boolean unschedulable, String message) {
      features.forEach(feature -> feature.attemptFailed(pod, unschedulable, message));
    }
  }
}
