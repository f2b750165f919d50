package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.JobSetPods;
import io.berth.objects.internal.workloads.Jobs;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.timeline.Changes;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Reacts to the end of a custom workload's pod where its operator would do more than replace it. A JobSet is restarted, and any other
 * consequence is reported as a guess. Annotations of the template of the pod's Deployment say which applies.
 */
final class OperatorReactions {
  /** The annotation with the guess to report when a pod fails or is disrupted. */
  private static final String LOSS_NOT_SIMULATED = "berth.io/loss-not-simulated";

  /** The annotation of a JobSet that restarts whole. Its value is the number of restarts that may still count. */
  private static final String RESTARTS = "berth.io/restarts";

  /** The annotation of a JobSet whose restarts after a disruption do not count. */
  private static final String FREE_DISRUPTIONS = "berth.io/free-disruptions";

  private final InMemoryCluster cluster;
  private final SharedInformers informers;
  private final ControllerLoop loop;
  private final Problems problems;
  private final Set<Problem> reported = new HashSet<>();
  /** The JobSets that have been restarted, by {@code namespace/name}. */
  private final Map<String, Restarts> restarts = new HashMap<>();

  /** The attempt to which a JobSet's new pods belong, and the number of its restarts that have counted. */
  private record Restarts(String attempt, int counted) {}

  OperatorReactions(InMemoryCluster cluster, SharedInformers informers, ControllerLoop loop, Problems problems) {
    this.cluster = cluster;
    this.informers = informers;
    this.loop = loop;
    this.problems = problems;
  }

  /** Call it before the controllers start, so that the replacement of a lost pod belongs to the next attempt. */
  void start() {
    informers.watch(ResourceKind.PODS, new Changes<Pod>(pod -> {}, (before, after) -> changed(after), this::changed));
    informers.watch(ResourceKind.of(Job.class), new Changes<Job>(job -> {}, this::jobChanged, job -> {}));
  }

  /** A dump has the Jobs of a JobSet. They then run its pods, and no rule does. */
  private void jobChanged(Job before, Job after) {
    OwnerReference owner = OwnerReferences.controllerOf(after);
    if (owner != null && owner.getKind().equals(JobSetPods.KIND) && hasFailed(after) && !hasFailed(before)) {
      guess("JobSet " + after.getMetadata().getNamespace() + "/" + owner.getName(),
          "has a Job that failed, and its other Jobs go on, but the real JobSet fails or restarts whole");
    }
  }

  private static boolean hasFailed(Job job) {
    return Jobs.condition(job, "Failed").isPresent();
  }

  /** Returns a new pod as one of its JobSet's present attempt. */
  Pod inAttempt(Pod draft) {
    Restarts past = draft.getMetadata().getAnnotations().containsKey(RESTARTS) ? restarts.get(jobSetOf(draft)) : null;
    return past == null
        ? draft
        : draft.edit().editMetadata().addToLabels(JobSetPods.ATTEMPT_LABEL, past.attempt)
            .addToAnnotations(JobSetPods.ATTEMPT_LABEL, past.attempt).endMetadata().build();
  }

  /** A pod that its Deployment deletes, as in a scale-down, fails too, but is no loss. */
  private void changed(Pod pod) {
    if (!pod.getMetadata().getLabels().containsKey(OperatorPods.SELECTOR_LABEL)) {
      return;
    }
    boolean disrupted = PodStates.condition(pod, "DisruptionTarget").equals("True")
        || (PodStates.isBound(pod) && cluster.node(PodStates.node(pod)) == null);
    boolean ended = PodPhases.isFinished(pod) && !pod.isMarkedForDeletion();
    HasMetadata workload = disrupted || ended ? Workloads.root(pod, cluster) : pod;
    String source = workload.getMetadata().getAnnotations().get(Workloads.CUSTOM_SOURCE);
    if (source == null || workload instanceof Pod) {
      return;
    }
    String subject = source.replace("/", " " + pod.getMetadata().getNamespace() + "/");
    Map<String, String> rule = Workloads.template(workload).getMetadata().getAnnotations();
    String allowed = rule.getOrDefault(RESTARTS, "");
    if (ended && pod.getStatus().getPhase().equals("Succeeded")) {
      if (rule.containsKey(OperatorPods.RESTART_POLICY)) {
        guess(subject, "has a pod that succeeded, and that pod is replaced, since no custom workload completes in a simulation");
      }
    } else if (disrupted && rule.containsKey(AnnotationKeys.CUSTOM_REPLACED_ALONE)) {
      return; // its Job goes on
    } else if (allowed.matches("\\d{1,9}")) {
      if (restart(pod, disrupted && rule.containsKey(FREE_DISRUPTIONS)) > Integer.parseInt(allowed)) {
        guess(subject, "is restarted more often than maxRestarts allows, so the real JobSet fails");
      }
    } else if (rule.containsKey(LOSS_NOT_SIMULATED)) {
      guess(subject, rule.get(LOSS_NOT_SIMULATED));
    }
  }

  /** Restarts the pod's JobSet unless its attempt is already over, and returns the number of restarts that have counted. */
  private int restart(Pod lost, boolean isFree) {
    String jobSet = jobSetOf(lost);
    String attempt = attemptOf(lost);
    Restarts past = restarts.getOrDefault(jobSet, new Restarts(attempt, 0));
    if (!past.attempt.equals(attempt)) {
      return past.counted;
    }
    var next = new Restarts(Long.toString(Long.parseLong(attempt) + 1), past.counted + (isFree ? 0 : 1));
    restarts.put(jobSet, next);
    Runnable deleteOthers = () -> informers.withPrefix(ResourceKind.PODS, jobSet + "-").stream()
        .filter(pod -> jobSetOf(pod).equals(jobSet) && attemptOf(pod).equals(attempt) && PodStates.isActive(pod))
        .filter(pod -> cluster.get(pod) != null).forEach(cluster::delete);
    if (lost.getStatus().getConditions().stream().anyMatch(condition -> "PreemptionByScheduler".equals(condition.getReason()))) {
      loop.schedule(Duration.ofMillis(1), deleteOthers); // the scheduler may be about to evict them
    } else {
      deleteOthers.run();
    }
    return next.counted;
  }

  private static String jobSetOf(Pod pod) {
    return pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getLabels().get(JobSetPods.NAME_LABEL);
  }

  private static String attemptOf(Pod pod) {
    return JobSetPods.attemptIn(pod.getMetadata().getLabels());
  }

  private void guess(String subject, String what) {
    var problem = new Problem(null, subject, "", what, "");
    if (reported.add(problem)) {
      problems.guess(what, problem);
    }
  }
}
