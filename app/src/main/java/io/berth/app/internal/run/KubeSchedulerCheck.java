package io.berth.app.internal.run;

import io.berth.cluster.LeaseOptions;
import io.berth.cluster.UnusableException;
import io.berth.framework.Profile;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The check at the start for a kube-scheduler that places the same pods. It counts as running for a minute after renewing its Lease. */
public final class KubeSchedulerCheck {
  /** The end of each message. */
  static final String OR_RENAME = ", or choose another scheduler name";

  private static final String NAME = Profile.DEFAULT_SCHEDULER_NAME;
  private static final String LEASE = "kube-system/kube-scheduler";
  private static final Duration RECENT = Duration.ofMinutes(1);

  private KubeSchedulerCheck() {}

  /**
   * Returns a warning if kube-scheduler runs and the user has chosen its name. A process that competes for kube-scheduler's own Lease
   * never schedules beside it. Blocks.
   *
   * @param named whether the user has chosen the names of the profiles
   * @throws UnusableException if kube-scheduler runs or its Lease cannot be read, and the profile has its name only by default
   */
  public static Optional<String> run(
      KubernetesClient client, List<Profile> profiles, boolean named, @Nullable LeaseOptions own, Instant now) throws UnusableException {
    if (profiles.stream().noneMatch(profile -> profile.schedulerName().equals(NAME)) || LEASE.equals(String.valueOf(own))) {
      return Optional.empty();
    }
    Optional<String> conflict;
    try {
      conflict = holder(client, now).map(holder -> holder + " holds the Lease " + LEASE + ", so kube-scheduler is running. Two schedulers "
          + "that place the pods of " + NAME + " can overfill nodes; stop kube-scheduler");
    } catch (KubernetesClientException | DateTimeParseException unreadable) {
      if (named) {
        return Optional.empty();
      }
      throw new UnusableException("the Lease " + LEASE + " cannot be read, so kube-scheduler may be placing the pods of " + NAME
          + " too (" + unreadable.getMessage() + "); check the connection and grant get on that Lease" + OR_RENAME);
    }
    if (conflict.isPresent() && !named) {
      throw new UnusableException(conflict.get() + " and wait a minute" + OR_RENAME);
    }
    return conflict.map(text -> text + OR_RENAME);
  }

  private static Optional<String> holder(KubernetesClient client, Instant now) {
    return Optional.ofNullable(client.raw("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler"))
        .map(text -> client.getKubernetesSerialization().unmarshal(text, GenericKubernetesResource.class))
        .filter(lease -> lease.get("spec", "renewTime") instanceof String time && Instant.parse(time).plus(RECENT).isAfter(now))
        .map(lease -> lease.<String>get("spec", "holderIdentity")).filter(holder -> !holder.isEmpty());
  }
}
