package io.berth.app.internal.run;

import io.berth.cluster.LeaseOptions;
import io.berth.cluster.UnusableException;
import io.berth.config.internal.LeaderElectionSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code berth run} for leader election. They override the configuration file's {@code leaderElection}. */
final class LeaderOptions {
  @Option(
      names = "--leader-elect",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOLEAN",
      description = "Schedule only while this process holds a Lease, so that no two processes bind pods "
          + "(default: leaderElection.leaderElect of --config, else true).")
  private @Nullable Boolean elect;

  @Option(
      names = "--leader-elect-resource-name",
      paramLabel = "NAME",
      description = "The name of the Lease (default: leaderElection.resourceName, else the name of the first profile).")
  private @Nullable String name;

  @Option(
      names = "--leader-elect-resource-namespace",
      paramLabel = "NAMESPACE",
      description = "The namespace of the Lease (default: leaderElection.resourceNamespace, else kube-system).")
  private @Nullable String namespace;

  /** Returns the Lease to compete for, or {@code null} if there is no election. */
  @Nullable LeaseOptions lease(LeaderElectionSettings file, String firstProfile) throws UnusableException {
    if (!(elect == null ? file.leaderElect().orElse(true) : elect)) {
      return null;
    }
    try {
      return LeaseOptions.of(namespace(file), name(file, firstProfile))
          .withTimes(file.leaseDuration().orElse(LeaseOptions.DEFAULT_LEASE_DURATION),
              file.renewDeadline().orElse(LeaseOptions.DEFAULT_RENEW_DEADLINE),
              file.retryPeriod().orElse(LeaseOptions.DEFAULT_RETRY_PERIOD));
    } catch (IllegalArgumentException e) {
      throw new UnusableException("leaderElection: " + e.getMessage());
    }
  }

  /** The ConfigMap of the stored state. */
  record StateName(String namespace, String name) {}

  /** Returns where the state is stored. It is named after the Lease, also if there is no election. */
  StateName stateName(LeaderElectionSettings file, String firstProfile) {
    return new StateName(namespace(file), name(file, firstProfile) + "-state");
  }

  private String namespace(LeaderElectionSettings file) {
    return namespace == null ? file.resourceNamespace().orElse("kube-system") : namespace;
  }

  private String name(LeaderElectionSettings file, String firstProfile) {
    return name == null ? file.resourceName().orElse(firstProfile) : name;
  }
}
