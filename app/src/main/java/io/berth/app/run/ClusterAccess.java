package io.berth.app.run;

import io.berth.app.config.ProcessSettings;
import io.berth.cluster.internal.access.AccessException;
import io.berth.cluster.internal.access.Connector;
import io.berth.app.manifest.Printable;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Connects to a cluster as kubectl does. */
public final class ClusterAccess {
  private ClusterAccess() {}

  /**
   * Returns a client for a cluster that answers. The client renews its credentials in the background; the caller closes it.
   *
   * @param kubeconfig the file to use, or {@code null} for the files that kubectl would find, or the service account of this pod
   * @param environment the process's variables, for {@code KUBECONFIG}, {@code HOME}, proxies and the in-cluster address
   */
  public static KubernetesClient connect(@Nullable Path kubeconfig, Map<String, String> environment) throws UnusableException {
    return connect(kubeconfig, ProcessSettings.DEFAULT, environment);
  }

  /** Connects with the {@code clientConnection} of a configuration file; {@code kubeconfig}, if given, overrides the file's. */
  public static KubernetesClient connect(@Nullable Path kubeconfig, ProcessSettings process, Map<String, String> environment)
      throws UnusableException {
    Path configured = kubeconfig == null ? process.kubeconfig() : null;
    if (configured != null && !Files.exists(configured)) {
      throw new UnusableException(Printable.line(
          "clientConnection.kubeconfig " + configured + ": does not exist; correct the field, or override it with --kubeconfig FILE"));
    }
    try {
      return new Connector(environment).connect(configured == null ? kubeconfig : configured, process.qps(), process.burst());
    } catch (AccessException e) {
      throw new UnusableException(String.valueOf(e.getMessage()));
    }
  }
}
