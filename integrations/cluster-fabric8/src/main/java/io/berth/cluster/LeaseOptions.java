package io.berth.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The Lease and the times of a {@link LeaderElection}. The defaults are those of kube-scheduler. Thread-safe, and
 * several elections may share one instance.
 *
 * <p>Source: client-go/tools/leaderelection/leaderelection.go (LeaderElectionConfig), v0.38.0-rc.0.
 */
public final class LeaseOptions {
  /** The time for which a standby must see the Lease unchanged before it takes over. */
  public static final Duration DEFAULT_LEASE_DURATION = Duration.ofSeconds(15);

  /** The time after its last renewal at which a leader stops writing. */
  public static final Duration DEFAULT_RENEW_DEADLINE = Duration.ofSeconds(10);

  /** The time between two attempts to renew or acquire the Lease. */
  public static final Duration DEFAULT_RETRY_PERIOD = Duration.ofSeconds(2);

  private static final double JITTER_FACTOR = 1.2;

  private final String namespace;
  private final String name;
  private final Identity identity;
  private final Duration leaseDuration;
  private final Duration renewDeadline;
  private final Duration retryPeriod;

  /** Copies of the options share this object, so that only one election gets the exact name. */
  private record Identity(String name, AtomicBoolean taken) {
    Identity(String name) {
      this(name, new AtomicBoolean());
    }
  }

  private LeaseOptions(
      String namespace, String name, Identity identity, Duration leaseDuration, Duration renewDeadline, Duration retryPeriod) {
    List<String> problems = new ArrayList<>();
    if (namespace.isBlank() || name.isBlank() || identity.name.isBlank()) {
      problems.add("the Lease's namespace and name, and the identity, must not be empty");
    }
    if (retryPeriod.toMillis() <= 0) {
      problems.add("retryPeriod must be at least 1ms");
    }
    if (leaseDuration.toSeconds() > Integer.MAX_VALUE || Duration.ofSeconds(leaseDuration.toSeconds()).compareTo(renewDeadline) <= 0) {
      problems.add("leaseDuration, which a Lease stores as a 32-bit number of whole seconds, must be longer than renewDeadline");
    }
    if (renewDeadline.toMillis() <= retryPeriod.toMillis() * JITTER_FACTOR) {
      problems.add("renewDeadline must be longer than " + JITTER_FACTOR + " times retryPeriod");
    }
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", problems));
    }
    this.namespace = namespace;
    this.name = name;
    this.identity = identity;
    this.leaseDuration = leaseDuration;
    this.renewDeadline = renewDeadline;
    this.retryPeriod = retryPeriod;
  }

  /** Returns the default options for a Lease. The identity is the host's name with a random suffix. */
  public static LeaseOptions of(String namespace, String name) {
    var identity = new Identity(Fabric8Cluster.hostName() + "_" + UUID.randomUUID());
    return new LeaseOptions(namespace, name, identity, DEFAULT_LEASE_DURATION, DEFAULT_RENEW_DEADLINE, DEFAULT_RETRY_PERIOD);
  }

  /** Returns a copy with another name for this process. No two processes may have the same, not even one after the other. */
  public LeaseOptions withIdentity(String value) {
    return new LeaseOptions(namespace, name, new Identity(value), leaseDuration, renewDeadline, retryPeriod);
  }

  /**
   * Returns a copy with other times. A request in flight has the difference of the first two to arrive before another process leads.
   *
   * @throws IllegalArgumentException unless each is longer than the next
   */
  public LeaseOptions withTimes(Duration newLeaseDuration, Duration newRenewDeadline, Duration newRetryPeriod) {
    return new LeaseOptions(namespace, name, identity, newLeaseDuration, newRenewDeadline, newRetryPeriod);
  }

  /** Returns the Lease's namespace. */
  public String namespace() {
    return namespace;
  }

  /** Returns the Lease's name. */
  public String name() {
    return name;
  }

  /** Returns the name under which the first election with these options holds the Lease. Further elections append a random suffix. */
  public String identity() {
    return identity.name;
  }

  /** Returns the options for one more election. Two elections with one identity would each take the other's Lease for its own. */
  LeaseOptions forNewElection() {
    return identity.taken.getAndSet(true) ? withIdentity(identity.name + "-" + UUID.randomUUID()) : this;
  }

  Duration leaseDuration() {
    return leaseDuration;
  }

  Duration renewDeadline() {
    return renewDeadline;
  }

  Duration retryPeriod() {
    return retryPeriod;
  }

  /** Returns {@code namespace/name}. */
  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
