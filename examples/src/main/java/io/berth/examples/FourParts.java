package io.berth.examples;

import io.berth.cluster.Fabric8Cluster;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Profile;
import io.berth.framework.VictimEligibility;
import io.berth.framework.cluster.Cluster;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.preemption.PreemptionRules;
import io.berth.profile.DefaultProfile;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;

/** A scheduler for the cluster of your kubeconfig, with claim nomination, an own rule for victims, resize accounting and OPSche. */
public final class FourParts {
  static SchedulerBuilder scheduler(Cluster cluster) {
    // Preemption eligibility: a rule of your own, beside upstream's.
    VictimEligibility spareDatabases = (preemptor, victim, node) -> victim.labels().containsKey("database")
        ? PreemptionEligibility.notEligible("databases are protected")
        : PreemptionEligibility.ELIGIBLE;
    Profile profile = DefaultProfile.builder("berth")
        .preemption(PreemptionRules.UPSTREAM.andVictim(spareDatabases))
        // Resize accounting: queues count what a pod uses while it is resized.
        .enable(QueueCapacity.NAME, QueueCapacity.factory())
        // OPSche: moves running pods to make room for pending ones.
        .enable(Opsche.NAME, Opsche.factory(OpscheArgs.DEFAULT))
        .build();
    // Claim nomination, which holds a preemptor's devices for it, is on with queues or plans.
    return Scheduler.builder().cluster(cluster).profile(profile);
  }

  public static void main(String[] args) throws InterruptedException {
    try (var client = new KubernetesClientBuilder().build();
        var scheduler = scheduler(Fabric8Cluster.of(client)).build()) {
      scheduler.start();
      Thread.currentThread().join();
    }
  }

  private FourParts() {}
}
