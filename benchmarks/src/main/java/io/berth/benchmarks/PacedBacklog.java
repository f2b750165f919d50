package io.berth.benchmarks;

import static java.util.Objects.requireNonNull;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.metrics.MicrometerSchedulerMetrics;
import io.berth.framework.Profile;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerOptions;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;

/**
 * A {@link Backlog} in queues, in virtual time and on the caller's thread. One running pod ends in each second, so all runs have the same
 * rounds and decisions, however busy the machine is.
 *
 * <p>Another class loader can load it with the libraries of another commit. So it uses only public types, and callers see only the JDK's.
 */
final class PacedBacklog implements IntConsumer {
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
  private static final Duration ARRIVAL = Duration.ofSeconds(3);
  private static final Duration PACE = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final VirtualTime time = VirtualTime.startingAt(START, Long.MAX_VALUE);
  private final InMemoryCluster cluster = InMemoryCluster.on(time);
  private final CountingBinder binder = new CountingBinder(bound -> {});
  private final Input input;
  private final Scheduler scheduler;

  /** Fills the cluster, and lets the backlog arrive. */
  PacedBacklog(Path configuration, int nodes, int jobSize, int endings) {
    input = Backlog.PODS.inQueues().withJobsOf(jobSize).workload().build().input(nodes, endings);
    input.cluster().forEach(PacedBacklog::date);
    cluster.register(KaiQueue.KIND);
    cluster.register(KaiPodGroup.KIND);
    Profile profile = SchedulerConfiguration.load(configuration).profiles().get(0).toBuilder()
        .disable("DefaultBinder").enable(CountingBinder.NAME, handle -> binder).build();
    scheduler = Scheduler.builder().cluster(cluster).profile(profile).singleThreaded(time, time.executor()).random(new Random(1))
        .featureGates(Contender.of("backlog", null).allGates())
        .metrics(new MicrometerSchedulerMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT)))
        .options(SchedulerOptions.builder().manualCycles(true).build()).build();
    scheduler.start();
    cluster.createAll(input.cluster());
    time.advance(PACE);
    cluster.createAll(input.pods());
    pass(ARRIVAL);
  }

  /** The nodes are not new, and the running pods stay too young for a reclaim. */
  private static void date(HasMetadata object) {
    if (object instanceof Node) {
      object.getMetadata().setCreationTimestamp(START.minus(Duration.ofDays(1)).toString());
    } else if (object instanceof Pod pod) {
      pod.getStatus().setStartTime(START.plus(Duration.ofHours(1)).toString());
    }
  }

  /**
   * Ends the running pod with this number, waits until its room is taken, and lets a second pass.
   *
   * @throws IllegalStateException if no pod takes the room
   */
  @Override
  public void accept(int ending) {
    cluster.update(Pods.succeeded(requireNonNull(cluster.get((Pod) input.changes().get(ending).object()))));
    Instant deadline = time.now().plus(PATIENCE);
    time.run();
    while (binder.bound() <= ending) {
      if (!runCycle() && !time.stepUntil(deadline)) {
        throw new IllegalStateException("no pod took the room of ending " + ending + " within " + PATIENCE);
      }
    }
    pass(PACE);
  }

  private void pass(Duration duration) {
    Instant end = time.now().plus(duration);
    do {
      time.run();
    } while (runCycle() || time.stepUntil(end));
    time.runUntil(end);
  }

  private boolean runCycle() {
    var ran = new AtomicBoolean();
    scheduler.schedulingExecutor().execute(() -> ran.set(scheduler.scheduleOne()));
    time.run();
    return ran.get();
  }
}
