package io.berth.app.internal.run;

import io.berth.cluster.ClusterAccess;
import io.berth.cluster.UnusableException;
import io.berth.config.internal.ProcessSettings;
import io.berth.framework.internal.ControlCharacters;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Applies the {@code clientConnection} of a configuration file. */
final class ClientConnection {
  private ClientConnection() {}

  /** Returns a client that the caller closes; {@code kubeconfig}, if given, overrides the file's. */
  static KubernetesClient open(@Nullable Path kubeconfig, ProcessSettings process, Map<String, String> environment)
      throws UnusableException {
    Path configured = kubeconfig == null ? process.kubeconfig() : null;
    if (configured != null && !Files.exists(configured)) {
      throw new UnusableException(ControlCharacters.escapeLine(
          "clientConnection.kubeconfig " + configured + ": does not exist; correct the field, or override it with --kubeconfig FILE"));
    }
    return ClusterAccess.connect(configured == null ? kubeconfig : configured, environment, process.qps(), process.burst());
  }
}
