package io.berth.app.internal.dump;

import io.berth.cluster.internal.access.Connector;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that reads a real cluster in the place of its dump, as a picocli mixin. */
public final class ClusterOption {

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description = "Read the cluster of this kubeconfig as berth dump does; files are read after it. Nothing is written to the cluster.")
  private @Nullable Path kubeconfig;

  /** Creates the option without a value. */
  public ClusterOption() {}

  /** Returns the kubeconfig, or {@code null} if only files are read. */
  public @Nullable Path kubeconfig() {
    return kubeconfig;
  }

  /** Returns the options that lead kubectl to this cluster from any folder, also after a switch of contexts; none without a kubeconfig. */
  public List<String> kubectlOptions() {
    if (kubeconfig == null) {
      return List.of();
    }
    Stream<String> context = Connector.currentContext(kubeconfig).map(name -> "--context=" + name).stream();
    return Stream.concat(Stream.of("--kubeconfig=" + kubeconfig.toAbsolutePath()), context).toList();
  }

  /** Returns the kubeconfig's name, if there is one, followed by the names of the files. */
  public List<String> and(List<String> files) {
    return Stream.concat(Stream.ofNullable(kubeconfig).map(Path::toString), files.stream()).toList();
  }
}
