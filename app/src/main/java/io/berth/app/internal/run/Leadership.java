package io.berth.app.internal.run;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.metrics.MicrometerSchedulerMetrics;
import io.berth.cluster.Fabric8Cluster;
import io.berth.cluster.LeaderElection;
import io.berth.cluster.LeaseOptions;
import io.berth.cluster.UnusableException;
import io.berth.config.internal.LeaderElectionSettings;
import io.berth.config.internal.ProcessSettings;
import io.berth.framework.cluster.Cluster;
import io.berth.scheduler.Scheduler;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replica's part in a leader election: its scheduler stands by until it is elected. */
public final class Leadership {
  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);
  private static final long RELEASE_SECONDS = 5;

  private final LeaseOptions lease;
  private final LeaderElection election;
  private final boolean delayCache;

  public Leadership(Fabric8Cluster cluster, LeaseOptions lease, boolean delayCache, MicrometerSchedulerMetrics metrics) {
    this.lease = lease;
    this.delayCache = delayCache;
    this.election = LeaderElection.of(cluster, lease);
    registerGauge(lease.name(), election::isLeader, metrics);
  }

  /**
   * Returns the Lease of a configuration. Without an election it only names the stored state, so its times are not checked.
   *
   * @param namespace overrides the file's, if given
   * @param name overrides the file's, if given
   */
  public static LeaseOptions leaseOf(SchedulerConfiguration configuration, @Nullable String namespace, @Nullable String name,
      boolean elects)
      throws UnusableException {
    LeaderElectionSettings file = ProcessSettings.of(configuration).leaderElection();
    try {
      LeaseOptions lease = LeaseOptions.of(namespace == null ? file.resourceNamespace().orElse("kube-system") : namespace,
          name == null ? file.resourceName().orElse(configuration.profiles().get(0).schedulerName()) : name);
      return !elects ? lease : lease.withTimes(file.leaseDuration().orElse(LeaseOptions.DEFAULT_LEASE_DURATION),
          file.renewDeadline().orElse(LeaseOptions.DEFAULT_RENEW_DEADLINE), file.retryPeriod().orElse(LeaseOptions.DEFAULT_RETRY_PERIOD));
    } catch (IllegalArgumentException e) {
      throw new UnusableException("leaderElection: " + e.getMessage());
    }
  }

  /** Returns whether the configuration asks for an election. As in kube-scheduler, that is the default. */
  public static boolean elects(SchedulerConfiguration configuration) {
    return ProcessSettings.of(configuration).leaderElection().leaderElect().orElse(true);
  }

  static void registerGauge(String leaseName, BooleanSupplier isLeader, MicrometerSchedulerMetrics metrics) {
    metrics.sampledGauge("leader_election_master_status", "1 while this process holds the Lease of this name, else 0.",
        () -> isLeader.getAsBoolean() ? 1 : 0, "name", leaseName);
  }

  public Cluster cluster() {
    return election.cluster();
  }

  public boolean isLeader() {
    return election.isLeader();
  }

  /** Starts to compete. The listener is called when the Lease is lost or cannot be used; only its first call has the cause. */
  public void start(Scheduler scheduler, Consumer<Exception> onFailure) {
    if (!delayCache) {
      scheduler.startStandby();
    }
    LOG.info("standing by for the Lease {} as {}", lease, election.identity());
    election.lost().thenAccept(cause -> onFailure.accept(new IllegalStateException("no longer the leader: " + cause)));
    election.elected().whenComplete((nothing, failure) -> {
      if (failure == null) {
        LOG.info("leading: this process holds the Lease {}", lease);
        scheduler.start();
      } else {
        onFailure.accept(new UnusableException(String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure).getMessage())));
      }
    });
    election.start();
  }

  /** Returns why the process is not ready. A standby that opens its watches only when it is elected is ready without them. */
  public Optional<String> notReadyReason(Scheduler scheduler) {
    return delayCache && !election.isLeader() ? Optional.empty() : election.notReadyReason().or(scheduler::notReadyReason);
  }

  /** Gives the Lease back. Call it only when no write is in flight. */
  public void release() {
    election.release().toCompletableFuture().completeOnTimeout(null, RELEASE_SECONDS, TimeUnit.SECONDS).join();
  }
}
