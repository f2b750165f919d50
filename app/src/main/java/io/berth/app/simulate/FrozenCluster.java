package io.berth.app.simulate;

import io.berth.app.Console;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.internal.TerminalProgress;
import io.berth.app.internal.dump.ClusterDump;
import io.berth.app.manifest.Problems;
import io.berth.simulator.VirtualTime;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.report.Renderer;
import io.berth.whatif.internal.report.Wording;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The input of a command as a cluster whose scheduler knows everything and places nothing.
 *
 * @hidden not API
 * @deprecated use {@code io.berth.whatif.WhatIf}
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the standard tag @hidden
@Deprecated
public final class FrozenCluster {
  private final io.berth.whatif.internal.plan.FrozenCluster cluster;

  private FrozenCluster(io.berth.whatif.internal.plan.FrozenCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Reads the files and starts the scheduler. Claims are created for pods that need them.
   *
   * @return the clock that runs the scheduler's tasks, or {@code null} after reporting errors
   */
  public static @Nullable VirtualTime load(List<String> files, SchedulerConfiguration configuration, Console console, Problems problems) {
    FrozenCluster cluster = read(null, files, List.of(), configuration, console, problems);
    return cluster == null ? null : cluster.time();
  }

  /** Does the same as {@link #load} with the cluster of the kubeconfig, if there is one, the files, and files of workload rules. */
  public static @Nullable FrozenCluster read(@Nullable Path kubeconfig, List<String> files, List<Path> ruleFiles,
      SchedulerConfiguration configuration, Console console, Problems problems) {
    var request = new InputReader.Request(ClusterDump.of(kubeconfig), files, ruleFiles, console.in());
    var cluster = io.berth.whatif.internal.plan.FrozenCluster.read(
        request, configuration, new TerminalProgress(console), problems, new Renderer(Wording.COMMAND, problems));
    return cluster == null ? null : new FrozenCluster(cluster);
  }

  /** Returns the clock that runs the scheduler's tasks. */
  public VirtualTime time() {
    return cluster.time();
  }

  /** Warns of what the input lacks for a plan that evicts pods and seeks nodes for these. */
  public void warnOfGaps(List<Pod> pods, Problems problems) {
    cluster.warnOfGaps(pods, problems);
  }

  /** Returns what {@code berth simulate --drain} answers for the same input, as its JSON tree; empty if there is no answer. */
  public Map<String, Object> drain(List<String> nodes, SchedulerConfiguration configuration) {
    return cluster.drain(nodes, configuration);
  }
}
