package io.berth.app.internal.run;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.cluster.LeaseOptions;
import io.berth.cluster.UnusableException;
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

  boolean elects(SchedulerConfiguration configuration) {
    return elect == null ? Leadership.elects(configuration) : elect;
  }

  LeaseOptions lease(SchedulerConfiguration configuration) throws UnusableException {
    return Leadership.leaseOf(configuration, namespace, name, elects(configuration));
  }
}
