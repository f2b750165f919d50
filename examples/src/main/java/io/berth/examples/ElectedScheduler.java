package io.berth.examples;

import io.berth.cluster.Fabric8Cluster;
import io.berth.cluster.LeaderElection;
import io.berth.cluster.LeaseOptions;
import io.berth.framework.Profile;
import io.berth.scheduler.Scheduler;
import java.util.concurrent.CompletionStage;

/** One of several replicas of a scheduler, of which only the elected one acts. */
public final class ElectedScheduler {
  private ElectedScheduler() {}

  /** Runs until the application stops or the Lease is lost. The stage fails if the Lease cannot be used. */
  public static CompletionStage<Void> run(Fabric8Cluster cluster, Profile profile, CompletionStage<?> stop) {
    var election = LeaderElection.of(cluster, LeaseOptions.of("my-namespace", "my-scheduler"));
    var scheduler = Scheduler.builder().cluster(election.cluster()).profile(profile).build();
    scheduler.startStandby();
    election.start();
    var lost = election.elected().thenRun(scheduler::start).thenCompose(started -> election.lost());
    return lost.runAfterEither(stop, () -> {})
        .whenComplete((ended, failure) -> scheduler.close())
        .thenCompose(ended -> scheduler.closed())
        .thenCompose(closed -> election.release());
  }
}
