package io.berth.config.internal;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.config.ArgsReader;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a {@code KubeSchedulerConfiguration} that only apply to a process on a real cluster. Immutable.
 *
 * <p>Source: component-base/config/v1alpha1/types.go, v0.38.0-rc.0; pkg/scheduler/apis/config/v1/defaults.go, v1.38.0-rc.0.
 */
public final class ProcessSettings {
  /** The settings of a process without a configuration file. */
  public static final ProcessSettings DEFAULT = new ProcessSettings(null, 0, 0, List.of(), LeaderElectionSettings.DEFAULT, false);

  /** The warning for an application that runs the election itself. */
  public static final String DELAY_IGNORED =
      "delayCacheUntilActive has no effect in an embedded scheduler, except in a SchedulerService; leave out the call of startStandby()";

  private static final double UPSTREAM_QPS = 50;
  private static final int UPSTREAM_BURST = 100;
  private static final Set<String> MEDIA_TYPES = Set.of("application/json", "application/vnd.kubernetes.protobuf", "*/*");

  private final @Nullable Path kubeconfig;
  private final double qps;
  private final int burst;
  private final List<String> warnings;
  private final LeaderElectionSettings leaderElection;
  private final boolean namesScheduler;

  private ProcessSettings(
      @Nullable Path kubeconfig, double qps, int burst, List<String> warnings, LeaderElectionSettings election, boolean namesScheduler) {
    this.namesScheduler = namesScheduler;
    this.leaderElection = election;
    this.kubeconfig = kubeconfig;
    this.qps = qps;
    this.burst = burst;
    this.warnings = List.copyOf(warnings);
  }

  /** Returns the settings of the configuration's file, or the defaults if it has no file. */
  public static ProcessSettings of(SchedulerConfiguration configuration) {
    return ConfigurationAccess.get().processOf(configuration);
  }

  /** Returns {@code clientConnection.kubeconfig}, or {@code null} if it is not set. */
  public @Nullable Path kubeconfig() {
    return kubeconfig;
  }

  /** Returns the limit on requests per second; 0 means no limit. */
  public double qps() {
    return qps;
  }

  /** Returns how many requests may be sent at once before {@link #qps()} applies. */
  public int burst() {
    return burst;
  }

  /** Returns the fields of {@code leaderElection}. */
  public LeaderElectionSettings leaderElection() {
    return leaderElection;
  }

  /** Returns whether the file has a {@code schedulerName}. Without one, its only profile serves the pods of kube-scheduler. */
  public boolean namesScheduler() {
    return namesScheduler;
  }

  /** Returns a message for each field that a running scheduler cannot obey. */
  public List<String> warnings() {
    return warnings;
  }

  /** Returns a message for each field that a scheduler in an application does not obey, because the process is the application's. */
  public List<String> warningsForLibrary() {
    List<String> all = new ArrayList<>();
    if (leaderElection.delayCacheUntilActive()) {
      all.add(DELAY_IGNORED);
    }
    if (kubeconfig != null) {
      all.add("clientConnection.kubeconfig has no effect in an embedded scheduler; configure the client that you pass in");
    }
    if (qps > 0) {
      all.add("clientConnection.qps and burst have no effect in an embedded scheduler; limit the client that you pass in");
    }
    all.addAll(warnings);
    return all;
  }

  /** Reads the fields from the top level of a file; errors are added to the reader's problems. */
  public static ProcessSettings read(ArgsReader file, boolean named) {
    var warnings = new ArrayList<String>();
    LeaderElectionSettings election = LeaderElectionSettings.read(file);
    int parallelism = file.int32("parallelism", 1); // An upper bound, and a cycle uses one thread.
    if (parallelism < 1) {
      file.problems().add("parallelism", parallelism + " is below 1");
    }
    for (String field : List.of("enableProfiling", "enableContentionProfiling")) {
      if (file.bool(field, false)) {
        warnings.add(field + " is not supported: a JVM has no /debug/pprof; remove the field and use Java Flight Recorder");
      }
    }
    ArgsReader connection = file.object("clientConnection");
    return connection == null
        ? new ProcessSettings(null, 0, 0, warnings, election, named)
        : readConnection(connection, warnings, election, named);
  }

  private static ProcessSettings readConnection(
      ArgsReader connection, List<String> warnings, LeaderElectionSettings election, boolean named) {
    checkMediaTypes(connection, "contentType", warnings);
    checkMediaTypes(connection, "acceptContentTypes", warnings);
    Path kubeconfig = readKubeconfig(connection);
    double qps = connection.number("qps", 0);
    int burst = connection.int32("burst", 0);
    if (burst < 0) {
      connection.problems().add(connection.path("burst"), burst + " is negative");
    }
    if (qps < 0 || (qps == 0 && burst == 0)) {
      return new ProcessSettings(kubeconfig, 0, 0, warnings, election, named);
    }
    return new ProcessSettings(kubeconfig, qps == 0 ? UPSTREAM_QPS : qps, burst == 0 ? UPSTREAM_BURST : burst, warnings, election, named);
  }

  private static @Nullable Path readKubeconfig(ArgsReader connection) {
    String name = connection.string("kubeconfig");
    try {
      return name == null || name.isEmpty() ? null : Path.of(name);
    } catch (InvalidPathException e) {
      connection.problems().add(connection.path("kubeconfig"), "invalid file name: " + e.getReason());
      return null;
    }
  }

  private static void checkMediaTypes(ArgsReader connection, String field, List<String> warnings) {
    String value = connection.string(field);
    if (value == null || value.isEmpty()) {
      return;
    }
    String reason = "is not supported: Berth chooses JSON or protobuf for each request; remove the field";
    if (MEDIA_TYPES.containsAll(List.of(value.replaceAll(";[^,]*|\\s", "").split(",", -1)))) {
      warnings.add(connection.path(field) + " " + reason);
    } else {
      connection.problems().add(connection.path(field), "\"" + value + "\" " + reason);
    }
  }
}
