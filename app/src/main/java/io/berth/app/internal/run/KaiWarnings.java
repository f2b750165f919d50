package io.berth.app.internal.run;

import io.berth.framework.Profile;
import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiConfig;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.SharedGpus;
import io.berth.scheduler.PendingPod;
import io.berth.scheduler.SchedulingObserver;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** The warnings about what only KAI-Scheduler does: its own scheduling, and handing out fractions of GPUs. */
public final class KaiWarnings implements SchedulingObserver {
  private static final String API = "/apis/kai.scheduler/v1";

  private final Consumer<String> log;
  private boolean warnedOfFractions;

  public KaiWarnings(Consumer<String> log) {
    this.log = log;
  }

  @Override
  public void queued(PodInfo pod, PendingPod.Place place, String event) {
    String annotation = warnedOfFractions ? null : SharedGpus.annotationOf(pod.pod().getMetadata().getAnnotations());
    if (annotation != null) {
      warnedOfFractions = true;
      log.accept("pod " + pod.key() + ": " + SharedGpus.warning(annotation));
    }
  }

  /** Returns whether KAI's scheduler would take pods of these profiles: those with its name, and those that name a PodGroup. */
  public static boolean competesWithKai(List<Profile> profiles) {
    return profiles.stream().anyMatch(profile -> profile.schedulerName().equals("kai-scheduler")
        || profile.plugins().stream().anyMatch(plugin -> plugin.name().equals(QueueCapacity.NAME)));
  }

  /**
   * Warns if KAI's scheduler appears to be installed.
   *
   * @param get returns the body at a path of the API server, or {@code null} if it is not found
   */
  public void checkInstallation(Function<String, @Nullable String> get) {
    String evidence = evidence(get);
    if (evidence != null) {
      log.accept("KAI's scheduler appears to be installed (" + evidence + "). It places and evicts every pod that names a PodGroup, "
          + "whatever its schedulerName; stop KAI's scheduler and binder, or the two will act on the same pods");
    }
  }

  private static @Nullable String evidence(Function<String, @Nullable String> get) {
    try {
      if (get.apply(API) == null) { // every user may read this
        return null;
      }
    } catch (KubernetesClientException unreachable) { // the watches report it
      return null;
    }
    try {
      String config = get.apply(API + "/configs/" + KaiConfig.NAME);
      boolean enabled = config != null && JsonMapper.shared().readTree(config).at("/spec/scheduler/service/enabled").asBoolean(true);
      return enabled ? "the Config " + KaiConfig.NAME + " exists and does not disable it" : null;
    } catch (KubernetesClientException | JacksonException unreadable) {
      return "the API kai.scheduler/v1 is served, and the Config " + KaiConfig.NAME + " cannot be read";
    }
  }
}
