package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.Plurals;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.Jobs;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The reasons why a Job lacks pods, or may lack them on a real cluster. */
public final class JobShortfalls {
  private static final String BUILT_IN_CONTROLLER = "kubernetes.io/job-controller";

  private JobShortfalls() {}

  /** Reports as a guess each Job that the built-in controller would leave to another. */
  public static void warnOfOtherControllers(List<Manifest> manifests, Problems problems) {
    for (Manifest manifest : manifests) {
      if (manifest.object() instanceof Job job && Fields.get(job, "spec.managedBy") instanceof String controller
          && !controller.equals(BUILT_IN_CONTROLLER)) {
        problems.guess("managedBy " + controller, new Problem(manifest.origin(), manifest.subject(), "spec.managedBy",
            "the controller " + controller + " is not simulated", "the Job runs here as under the built-in controller"));
      }
    }
  }

  /** Returns why the Job has failed or lacks pods; empty if it is healthy, complete or suspended. */
  static Optional<String> reason(Job job, InMemoryCluster cluster, SharedInformers informers) {
    Optional<String> failure = failure(job);
    if (failure.isPresent() || Jobs.condition(job, "Complete", "SuccessCriteriaMet", "Suspended").isPresent()) {
      return failure;
    }
    if (!failedIndexes(job).isEmpty()) {
      return Optional.of("will fail: " + failedForGood(job));
    }
    int active = Fields.number(job, "status.active", 0);
    int succeeded = Fields.number(job, "status.succeeded", 0);
    int left = Fields.number(job, "spec.completions", succeeded == 0 ? Integer.MAX_VALUE : 0) - succeeded;
    int wanted = Math.min(left, Workloads.replicas(job));
    if (job.getStatus() == null || active >= wanted) {
      return Optional.empty();
    }
    String waits = awaitedPod(job, informers).map(pod -> terminating(pod, cluster)).orElse("the backoff after its failed pods");
    return Optional.of("has " + active + " of " + Plurals.count(wanted, "pod") + ", and waits for " + waits);
  }

  /** Returns why the Job has failed, also while its last pods are still terminating. */
  static Optional<String> failure(Job job) {
    return Jobs.condition(job, "FailureTarget", "Failed").map(condition -> "has failed: " + cause(job, condition));
  }

  private static String cause(Job job, JobCondition condition) {
    return switch (Objects.toString(condition.getReason(), "")) {
      case "DeadlineExceeded" -> "it was active for longer than its activeDeadlineSeconds";
      case "MaxFailedIndexesExceeded" -> failedForGood(job) + ", more than its maxFailedIndexes allows";
      case "FailedIndexes" -> failedForGood(job);
      case "PodFailurePolicy" -> "its podFailurePolicy ends it: " + condition.getMessage();
      default -> "more pods failed or were evicted than its backoffLimit allows";
    };
  }

  private static String failedForGood(Job job) {
    String indexes = failedIndexes(job);
    return (indexes.contains(",") || indexes.contains("-") ? "indexes " + indexes + " have" : "index " + indexes + " has")
        + " failed for good";
  }

  private static String failedIndexes(Job job) {
    return Objects.toString(Fields.get(job, "status.failedIndexes"), "");
  }

  private static Optional<Pod> awaitedPod(Job job, SharedInformers informers) {
    if (!Jobs.awaitsTermination(job.getSpec())) {
      return Optional.empty();
    }
    return informers.withPrefix(ResourceKind.PODS, Workloads.key(job) + "-").stream()
        .filter(pod -> pod.isMarkedForDeletion() && !PodPhases.isFinished(pod) && pod.hasOwnerReferenceFor(job))
        .findFirst();
  }

  private static String terminating(Pod pod, InMemoryCluster cluster) {
    boolean stuck = Kubelets.isUnreachable(cluster.node(PodStates.node(pod)));
    return pod.getMetadata().getName() + " to terminate on node " + PodStates.node(pod)
        + (stuck ? ", which is unreachable; delete the node, or taint it node.kubernetes.io/out-of-service" : "");
  }
}
