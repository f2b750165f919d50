package io.berth.examples;

import io.berth.app.SchedulerService;
import io.berth.cluster.UnusableException;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Profile;
import io.berth.framework.VictimEligibility;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.preemption.PreemptionRules;
import io.berth.profile.DefaultProfile;
import io.berth.resize.plugins.QueueCapacity;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;

/** A scheduler for the cluster of your kubeconfig, with claim nomination, an own rule for victims, resize accounting and OPSche. */
public final class FourParts {
  static Profile profile() {
    // Preemption eligibility: a rule of your own, beside upstream's.
    VictimEligibility spareDatabases = (preemptor, victim, node) -> victim.labels().containsKey("database")
        ? PreemptionEligibility.notEligible("databases are protected")
        : PreemptionEligibility.ELIGIBLE;
    // Claim nomination, which holds a preemptor's devices for it, is on with queues or plans.
    return DefaultProfile.builder("berth")
        .preemption(PreemptionRules.UPSTREAM.andVictim(spareDatabases))
        // Resize accounting: queues count what a pod uses while it is resized.
        .enable(QueueCapacity.NAME, QueueCapacity.factory())
        // OPSche: moves running pods to make room for pending ones.
        .enable(Opsche.NAME, Opsche.factory(OpscheArgs.DEFAULT))
        .build();
  }

  public static void main(String[] args) throws UnusableException {
    try (var client = new KubernetesClientBuilder().build();
        var service = SchedulerService.start(client, profile())) {
      Runtime.getRuntime().addShutdownHook(new Thread(service::close));
      service.ended().toCompletableFuture().join();
    }
  }

  private FourParts() {}
}
