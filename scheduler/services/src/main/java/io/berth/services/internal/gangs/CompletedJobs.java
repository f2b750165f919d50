package io.berth.services.internal.gangs;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import io.berth.framework.internal.Timestamps;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a complete Job stand in for its pods, which may be deleted long before it. The stand-in names the group that the pods named, and
 * has the Job's times. It counts as no member: the number of successes comes from the Job's status.
 */
final class CompletedJobs {
  /** No pod can have a name with a colon. */
  private static final String PREFIX = "job:";
  /** The controller sets the time of completion after the last pod has ended. The next Job's pods may have started in between. */
  private static final Duration STATUS_LAG = Duration.ofSeconds(10);

  private CompletedJobs() {}

  static boolean isStandIn(PodInfo pod) {
    return pod.name().startsWith(PREFIX);
  }

  static String keyOf(Job job) {
    return job.getMetadata().getNamespace() + "/" + PREFIX + job.getMetadata().getName();
  }

  /** Returns the stand-in, or {@code null} if the Job is not complete. Without its owner, it is in a group only if it names one. */
  static @Nullable PodInfo standInFor(Job job, boolean withOwner, EffectiveRequests requests) {
    Instant completion = job.getStatus() == null ? null : Timestamps.parse(job.getStatus().getCompletionTime()).orElse(null);
    if (completion == null || job.getSpec() == null) {
      return null;
    }
    PodTemplateSpec template = requireNonNullElseGet(job.getSpec().getTemplate(), PodTemplateSpec::new);
    ObjectMeta given = requireNonNullElseGet(template.getMetadata(), ObjectMeta::new);
    PodSpec spec = requireNonNullElseGet(template.getSpec(), PodSpec::new);
    ObjectMeta meta = job.getMetadata();
    var owner = new OwnerReferenceBuilder().withApiVersion("batch/v1").withKind("Job").withName(meta.getName()).withUid(meta.getUid())
        .withController(true).build();
    return PodInfo.of(new PodBuilder()
        .withNewMetadata().withNamespace(meta.getNamespace()).withName(PREFIX + meta.getName()).withUid(PREFIX + meta.getUid())
        .withLabels(given.getLabels()).withAnnotations(given.getAnnotations())
        .withOwnerReferences(withOwner ? List.of(owner) : List.of()).endMetadata()
        .withNewSpec().withSchedulerName(requireNonNullElse(spec.getSchedulerName(), "default-scheduler")).withRestartPolicy("Never")
        .withSchedulingGroup(spec.getSchedulingGroup()).endSpec()
        .withNewStatus().withPhase("Succeeded").withStartTime(job.getStatus().getStartTime())
        .addNewContainerStatus().withNewState().withNewTerminated().withFinishedAt(completion.minus(STATUS_LAG).toString())
        .endTerminated().endState().endContainerStatus().endStatus().build(), requests);
  }
}
