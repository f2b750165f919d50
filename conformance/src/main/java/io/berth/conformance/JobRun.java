package io.berth.conformance;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.controllers.JobController;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One Job under the simulated controller, in a story of the {@link ControllerSuite}. */
final class JobRun implements ControllerSuite.Run {
  private static final String ANNOTATION = "batch.kubernetes.io/job-";

  private final InMemoryCluster cluster;
  private final Job job;
  /** By UID, a pod's name in the story: its index, if it has one, and the number of earlier pods of that index. */
  private final Map<String, String> names = new HashMap<>();
  private final Map<String, Integer> podsByIndex = new HashMap<>();
  private final Map<String, Pod> podsByName = new HashMap<>();

  JobRun(JsonNode input, VirtualTime time) {
    this.cluster = InMemoryCluster.on(time);
    JobController.on(time, cluster).start();
    time.run();
    this.job = cluster.create(KubeObjects.read(input.path("job"), Job.class));
  }

  @Override
  public boolean take(JsonNode step) {
    nameNewPods();
    if (step.has("suspend")) {
      cluster.update(requireNonNull(cluster.get(job)).edit().editSpec().withSuspend(step.path("suspend").asBoolean()).endSpec().build());
      return true;
    }
    Pod pod = Optional.ofNullable(podsByName.get(step.path("pod").asString())).map(cluster::get).orElse(null);
    if (pod == null) {
      return false;
    }
    if (step.has("delete")) {
      cluster.delete(pod);
    } else if (step.has("remove")) {
      cluster.remove(pod);
    } else {
      cluster.update(pod.edit().editSpec().withNodeName("node").endSpec()
          .withStatus(KubeObjects.read(step.path("status"), PodStatus.class)).build());
    }
    return true;
  }

  @Override
  public JsonNode state() {
    nameNewPods();
    ObjectNode state = KubeObjects.object();
    ObjectNode active = state.putObject("pods");
    for (Pod pod : cluster.list(ResourceKind.PODS)) {
      if (!pod.isMarkedForDeletion() && !List.of("Succeeded", "Failed").contains(pod.getStatus().getPhase())) {
        active.put(names.get(pod.getMetadata().getUid()),
            annotation(pod, "index-failure-count") + "/" + annotation(pod, "index-ignored-failure-count"));
      }
    }
    JobStatus status = requireNonNull(cluster.get(job)).getStatus();
    state.putObject("status")
        .put("active", requireNonNullElse(status.getActive(), 0))
        .put("ready", requireNonNullElse(status.getReady(), 0))
        .put("terminating", requireNonNullElse(status.getTerminating(), 0))
        .put("succeeded", requireNonNullElse(status.getSucceeded(), 0))
        .put("failed", requireNonNullElse(status.getFailed(), 0))
        .put("completedIndexes", requireNonNullElse(status.getCompletedIndexes(), ""))
        .put("failedIndexes", requireNonNullElse(status.getFailedIndexes(), ""))
        .put("startTime", requireNonNullElse(status.getStartTime(), ""))
        .set("conditions", KubeObjects.strings(status.getConditions().stream()
            .map(each -> each.getType() + " " + each.getStatus() + " " + each.getReason()).sorted().toList()));
    return state;
  }

  private void nameNewPods() {
    for (Pod pod : cluster.list(ResourceKind.PODS)) {
      if (!names.containsKey(pod.getMetadata().getUid())) {
        String index = annotation(pod, "completion-index");
        String name = (index.isEmpty() ? "" : index + ".") + (podsByIndex.merge(index, 1, Integer::sum) - 1);
        names.put(pod.getMetadata().getUid(), name);
        podsByName.put(name, pod);
      }
    }
  }

  private static String annotation(Pod pod, String name) {
    return requireNonNullElse(pod.getMetadata().getAnnotations(), Map.<String, String>of()).getOrDefault(ANNOTATION + name, "");
  }
}
