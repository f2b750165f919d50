package io.berth.config.internal;

import io.berth.framework.config.ArgsReader;
import io.berth.framework.internal.GoDurations;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The fields {@code leaderElection} and {@code delayCacheUntilActive} of a {@code KubeSchedulerConfiguration}. A field that is not set is
 * empty, so that the process chooses its default. Immutable.
 *
 * <p>Source: component-base/config/v1alpha1/types.go (LeaderElectionConfiguration), v0.38.0-rc.0.
 */
public final class LeaderElectionSettings {
  static final LeaderElectionSettings DEFAULT = new LeaderElectionSettings();

  private @Nullable Boolean leaderElect;
  private @Nullable String resourceName;
  private @Nullable String resourceNamespace;
  private @Nullable Duration leaseDuration;
  private @Nullable Duration renewDeadline;
  private @Nullable Duration retryPeriod;
  private boolean delayCacheUntilActive;

  private LeaderElectionSettings() {}

  static LeaderElectionSettings read(ArgsReader file) {
    var settings = new LeaderElectionSettings();
    ArgsReader election = file.object("leaderElection");
    settings.delayCacheUntilActive = file.bool("delayCacheUntilActive", false);
    if (election != null) {
      settings.leaderElect = election.has("leaderElect") ? election.bool("leaderElect", false) : null;
      settings.resourceName = text(election, "resourceName");
      settings.resourceNamespace = text(election, "resourceNamespace");
      settings.leaseDuration = duration(election, "leaseDuration");
      settings.renewDeadline = duration(election, "renewDeadline");
      settings.retryPeriod = duration(election, "retryPeriod");
      String lock = text(election, "resourceLock");
      // As upstream, the kind of lock is not validated if there is no election.
      if (!Boolean.FALSE.equals(settings.leaderElect) && lock != null && !lock.equals("leases")) {
        election.problems().add(election.path("resourceLock"), "\"" + lock + "\" is not supported; use leases");
      }
    }
    return settings;
  }

  private static @Nullable String text(ArgsReader election, String field) {
    String value = election.string(field);
    return value == null || value.isEmpty() ? null : value;
  }

  /** As upstream, zero stands for the default. */
  private static @Nullable Duration duration(ArgsReader election, String field) {
    String text = text(election, field);
    Duration value = text == null ? null : GoDurations.parse(text);
    if (text != null && value == null) {
      election.problems().add(election.path(field), "\"" + text + "\" is not a duration; write one such as 15s");
    }
    return value == null || value.isZero() ? null : value;
  }

  /** Returns {@code leaderElect}. If it is not set, {@code berth run} elects a leader, as kube-scheduler does. */
  public Optional<Boolean> leaderElect() {
    return Optional.ofNullable(leaderElect);
  }

  /** Returns the name of the Lease. */
  public Optional<String> resourceName() {
    return Optional.ofNullable(resourceName);
  }

  /** Returns the namespace of the Lease. */
  public Optional<String> resourceNamespace() {
    return Optional.ofNullable(resourceNamespace);
  }

  /** Returns how long a standby must see the Lease unchanged before it takes over. */
  public Optional<Duration> leaseDuration() {
    return Optional.ofNullable(leaseDuration);
  }

  /** Returns how long after its last renewal a leader stops writing. */
  public Optional<Duration> renewDeadline() {
    return Optional.ofNullable(renewDeadline);
  }

  /** Returns the time between two attempts to renew or acquire the Lease. */
  public Optional<Duration> retryPeriod() {
    return Optional.ofNullable(retryPeriod);
  }

  /** Returns whether a standby lists the cluster only when it is elected. */
  public boolean delayCacheUntilActive() {
    return delayCacheUntilActive;
  }
}
