package io.berth.app.internal.run;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.internal.run.LeaderOptions.StateName;
import io.berth.app.internal.run.RunCommand.Endpoint;
import io.berth.app.internal.server.ProcessMetrics;
import io.berth.app.internal.server.RestClientMetrics;
import io.berth.app.metrics.MicrometerSchedulerMetrics;
import io.berth.cluster.Fabric8Cluster;
import io.berth.cluster.LeaseOptions;
import io.berth.cluster.UnusableException;
import io.berth.config.internal.ProcessSettings;
import io.berth.framework.cluster.Cluster;
import io.berth.scheduler.Scheduler;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** A scheduler at work on a real cluster, with all that it needs; closing it ends everything in the opposite order. */
final class RunningScheduler implements AutoCloseable {
  /** How long the scheduler may take to close. */
  private static final long PATIENCE_SECONDS = 10;

  private final Deque<Runnable> closing = new ArrayDeque<>();
  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final MicrometerSchedulerMetrics metrics = new MicrometerSchedulerMetrics(registry);
  private final KaiWarnings kaiWarnings = new KaiWarnings(text -> LoggerFactory.getLogger(KaiWarnings.class).warn("{}", text));
  private final String where;
  private final MeteredScheduler metered;
  private final Scheduler scheduler;
  private final @Nullable Leadership leadership;

  private RunningScheduler(
      SchedulerConfiguration configuration, Duration preBindTimeout, KubernetesClient client, ProcessSettings process,
      @Nullable LeaseOptions lease, StateName state, @Nullable Endpoint endpoint) throws UnusableException {
    closing.push(client::close);
    closing.push(new ProcessMetrics(registry)::close);
    Fabric8Cluster cluster = Fabric8Cluster.of(client);
    new RestClientMetrics(metrics).listenTo(cluster);
    this.leadership = lease == null ? null : new Leadership(cluster, lease, process.leaderElection().delayCacheUntilActive(), registry);
    Cluster fenced = leadership == null ? cluster : leadership.cluster();
    this.metered = build(configuration, preBindTimeout, fenced, state);
    this.scheduler = metered.scheduler;
    closing.push(this::closeScheduler);
    String server = client.getMasterUrl().toString();
    this.where = endpoint == null ? server : server + "; " + listen(endpoint, client);
  }

  /**
   * Connects, and starts a scheduler when the cluster answers.
   *
   * @param named whether the user has chosen the scheduler's name
   */
  static RunningScheduler start(
      SchedulerConfiguration configuration,
      boolean named,
      Duration preBindTimeout,
      @Nullable Path kubeconfig,
      ProcessSettings process,
      @Nullable LeaseOptions lease,
      StateName state,
      @Nullable Endpoint endpoint)
      throws UnusableException {
    KubernetesClient client = ClientConnection.open(kubeconfig, process, System.getenv());
    try {
      KubeSchedulerCheck.run(client, configuration.profiles(), named, lease, Instant.now())
          .ifPresent(LoggerFactory.getLogger(KubeSchedulerCheck.class)::warn);
    } catch (UnusableException e) {
      client.close();
      throw e;
    }
    RunningScheduler running = new RunningScheduler(configuration, preBindTimeout, client, process, lease, state, endpoint);
    if (running.leadership == null) {
      running.scheduler.start();
    } else {
      running.leadership.start(running.scheduler);
    }
    var check = new Thread(() -> {
      if (KaiWarnings.competesWithKai(configuration.profiles())) {
        running.kaiWarnings.checkInstallation(client::raw);
      }
    }, "berth-rival-check");
    check.setDaemon(true);
    check.start();
    return running;
  }

  private MeteredScheduler build(SchedulerConfiguration configuration, Duration preBindTimeout, Cluster cluster, StateName state)
      throws UnusableException {
    try {
      return new MeteredScheduler(configuration, registry, metrics, Clock.systemUTC(), builder -> builder.cluster(cluster)
          .requireElection(leadership != null) // --leader-elect=false overrides the file
          .storedState(state.namespace(), state.name()).preBindTimeout(preBindTimeout).observer(kaiWarnings));
    } catch (IllegalArgumentException e) {
      close();
      throw new UnusableException("the profiles cannot be used: " + e.getMessage());
    }
  }

  private String listen(Endpoint endpoint, KubernetesClient client) throws UnusableException {
    var waiting = new WaitingPodsEndpoint(scheduler, metered.waitingJobs);
    var answers = new Endpoints.Answers(scheduler::problem, this::notReadyReason, metered::scrape, waiting::answer);
    var authorization = DelegatedAuthorization.of(client);
    try {
      Endpoints endpoints =
          Endpoints.listen(endpoint, answers, request -> authorization.refusal(request.header("Authorization").orElse(""), request.path()));
      closing.push(endpoints::close);
      return String.join("/metrics and ", endpoints.urls()) + "/metrics";
    } catch (UnusableException e) {
      close();
      throw e;
    }
  }

  /** The API server, and where the metrics are. */
  String describe() {
    return where;
  }

  /** Why the scheduler can never do its work again, if so. */
  Optional<String> end() {
    return scheduler.healthy() ? Optional.empty() : scheduler.problem();
  }

  /** Returns how the Lease was lost, if it was. Throws if the Lease cannot be used at all. */
  Optional<String> lostLease() throws UnusableException {
    return leadership == null ? Optional.empty() : leadership.loss();
  }

  private Optional<String> notReadyReason() {
    return leadership == null ? scheduler.notReadyReason() : leadership.notReadyReason(scheduler);
  }

  /** Returns when the watches have ended. While a write is in flight, the Lease is left to expire. */
  private void closeScheduler() {
    CompletableFuture<Boolean> ended = scheduler.closed().thenApply(nothing -> true).toCompletableFuture()
        .completeOnTimeout(false, PATIENCE_SECONDS, TimeUnit.SECONDS); // first, because close() may use up a part of the time
    scheduler.close();
    if (ended.join() && leadership != null) {
      leadership.release();
    }
  }

  @Override
  public void close() {
    while (!closing.isEmpty()) {
      closing.pop().run();
    }
  }
}
