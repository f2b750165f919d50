package io.berth.queues.scenarios.gangs;

import static io.berth.testkit.Fixtures.pod;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.workloads.Operators;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Workloads in the queue {@code q}, and their pods of one CPU as the operators label them. Each UID is the object's name. */
final class DistributedJobs {
  static final String QUEUE = "kai.scheduler/queue";
  static final Map<String, Object> TEMPLATE = template(Map.of());

  private DistributedJobs() {}

  static Map<String, Object> template(Map<String, String> annotations) {
    return Map.of("metadata", Map.of("annotations", annotations),
        "spec", Map.of("containers", List.of(Map.of("resources", Map.of("limits", Map.of("cpu", 1))))));
  }

  static ResourceKind<?> kind(String name) {
    return Operators.distributedKinds().stream().filter(kind -> kind.kind().equals(name)).findFirst().orElseThrow();
  }

  static GenericKubernetesResource workload(String kind, String name, Map<String, Object> spec) {
    return new GenericKubernetesResourceBuilder().withApiVersion(kind(kind).apiVersion()).withKind(kind).withNewMetadata()
        .withNamespace("default").withName(name).withUid(name).addToLabels(QUEUE, "q").endMetadata().addToAdditionalProperties("spec", spec)
        .build();
  }

  static GenericKubernetesResource annotated(GenericKubernetesResource workload, String key, String value) {
    return workload.edit().editMetadata().addToAnnotations(key, value).endMetadata().build();
  }

  /** Moves the queue label to an owner with the name {@code top}, and returns both. */
  static HasMetadata[] below(String kind, GenericKubernetesResource workload) {
    return new HasMetadata[] {workload(kind, "top", Map.of()),
      workload.edit().editMetadata().removeFromLabels(QUEUE).withOwnerReferences(controller(kind, "top")).endMetadata().build()};
  }

  private static OwnerReference controller(String kind, String name) {
    return new OwnerReference(kind(kind).apiVersion(), null, true, kind, name, name);
  }

  static Consumer<Stage> createAll(HasMetadata... objects) {
    return stage -> Stream.of(objects).forEach(object -> {
      if (object instanceof GenericKubernetesResource) {
        stage.cluster().register(kind(object.getKind()));
      }
      stage.create(object);
    });
  }

  static PodFixture[] range(int from, int to, IntFunction<PodFixture> pod) {
    return IntStream.range(from, to).mapToObj(pod).toArray(PodFixture[]::new);
  }

  static Map<String, Object> with(Map<String, Object> fields, String name, Object value) {
    Map<String, Object> more = new HashMap<>(fields);
    more.put(name, value);
    return more;
  }

  static Map<String, Object> pyTorchSpec(int workers, Map<String, Object> workerTemplate) {
    return Map.of("pytorchReplicaSpecs",
        Map.of("Master", Map.of("template", TEMPLATE), "Worker", Map.of("replicas", workers, "template", workerTemplate)));
  }

  static GenericKubernetesResource pyTorchJob(String name, int workers) {
    return workload("PyTorchJob", name, pyTorchSpec(workers, TEMPLATE));
  }

  static PodFixture master(String job) {
    return trainer("PyTorchJob", job, "master", 0);
  }

  static PodFixture[] workers(String job, int from, int to) {
    return range(from, to, i -> trainer("PyTorchJob", job, "worker", i));
  }

  static PodFixture trainer(String kind, String job, String role, int index) {
    return pod(job + "-" + role + "-" + index).cpu("1").restartPolicy("Never").ownerReference(kind(kind).apiVersion(), kind, job)
        .label("training.kubeflow.org/job-name", job).label("training.kubeflow.org/replica-index", "" + index)
        .label("training.kubeflow.org/" + (kind.equals("MPIJob") ? "job-role" : "replica-type"), role);
  }

  static Job launcherJob(String mpiJob) {
    return new JobBuilder().withNewMetadata().withNamespace("default").withName(mpiJob + "-launcher").withUid(mpiJob + "-launcher")
        .withOwnerReferences(controller("MPIJob", mpiJob)).endMetadata().withNewSpec().endSpec().build();
  }

  static PodFixture launcher(String mpiJob) {
    return pod(mpiJob + "-launcher").cpu("1").restartPolicy("OnFailure").ownerReference("batch/v1", "Job", mpiJob + "-launcher")
        .label("training.kubeflow.org/job-name", mpiJob).label("training.kubeflow.org/job-role", "launcher");
  }

  static Map<String, Object> replicatedJob(String name, int jobs, int pods) {
    return Map.of("name", name, "replicas", jobs, "template", Map.of("spec", Map.of("parallelism", pods, "template", TEMPLATE)));
  }

  static Map<String, Object> dependsOn(Map<String, Object> job, String other, String status) {
    return with(job, "dependsOn", List.of(Map.of("name", other, "status", status)));
  }

  static GenericKubernetesResource jobSet(String name, List<Map<String, Object>> jobs) {
    return workload("JobSet", name, Map.of("replicatedJobs", jobs));
  }

  static Job job(String set, String role, int number, int backoffLimit) {
    String name = set + "-" + role + "-" + number;
    return new JobBuilder().withNewMetadata().withNamespace("default").withName(name).withUid(name)
        .withOwnerReferences(controller("JobSet", set)).endMetadata().withNewSpec().withBackoffLimit(backoffLimit).endSpec().build();
  }

  static PodFixture ofJob(String set, String role, int number, int index) {
    String job = set + "-" + role + "-" + number;
    return pod(job + "-" + index).cpu("1").restartPolicy("Never").ownerReference("batch/v1", "Job", job)
        .label("jobset.sigs.k8s.io/jobset-name", set).label("jobset.sigs.k8s.io/replicatedjob-name", role)
        .label("jobset.sigs.k8s.io/job-index", "" + number).annotation("batch.kubernetes.io/job-completion-index", "" + index);
  }

  /** Creates one Job of a JobSet, and its pods. */
  static Consumer<Stage> starts(String set, String role, int number, int pods) {
    return createAll(job(set, role, number, 6))
        .andThen(stage -> Stream.of(range(0, pods, i -> ofJob(set, role, number, i))).forEach(stage::create));
  }

  static GenericKubernetesResource rayCluster(String name, int minReplicas) {
    return workload("RayCluster", name, Map.of("enableInTreeAutoscaling", true, "headGroupSpec", Map.of("template", TEMPLATE),
        "workerGroupSpecs", List.of(Map.of("groupName", "gpu", "minReplicas", minReplicas, "template", TEMPLATE))));
  }

  static PodFixture ofRay(String cluster, String type, int number) {
    return pod(cluster + "-" + type + "-" + number).cpu("1").ownerReference("ray.io/v1", "RayCluster", cluster)
        .label("ray.io/cluster", cluster).label("ray.io/node-type", type).label("ray.io/group", type.equals("head") ? "headgroup" : "gpu");
  }

  static GenericKubernetesResource leaderWorkerSet(int size, String startupPolicy, Map<String, Object> workerTemplate) {
    return workload("LeaderWorkerSet", "lws",
        Map.of("startupPolicy", startupPolicy, "leaderWorkerTemplate", Map.of("size", size, "workerTemplate", workerTemplate)));
  }

  /** Returns the StatefulSet of the leaders. */
  static StatefulSet leaders(int replicas) {
    return statefulSet("lws", replicas, controller("LeaderWorkerSet", "lws"));
  }

  private static StatefulSet statefulSet(String name, int replicas, OwnerReference owner) {
    return new StatefulSetBuilder().withNewMetadata().withNamespace("default").withName(name).withUid(name).withOwnerReferences(owner)
        .endMetadata().withNewSpec().withReplicas(replicas).endSpec().build();
  }

  /** Creates a leader such as {@code lws-1}. */
  static Consumer<Stage> createLeader(String revision, int replica) {
    return stage -> stage.create(ofReplica("lws", replica, revision, replica, 0));
  }

  /** Creates the workers of a leader, such as {@code lws-1-1}, in its own StatefulSet, which the revision {@code new} replaces. */
  static Consumer<Stage> createWorkers(String revision, int replica, int count) {
    String name = "lws-" + replica;
    return stage -> {
      StatefulSet set = statefulSet(name, count, new OwnerReference("v1", null, true, "Pod", name, "lws-" + replica + revision));
      if (revision.equals("new")) {
        stage.cluster().remove(set);
      }
      stage.create(set);
      Stream.of(range(1, count + 1, i -> ofReplica(name, i, revision, replica, i))).forEach(stage::create);
    };
  }

  static PodFixture ofReplica(String set, int ordinal, String revision, int replica, int index) {
    String prefix = "leaderworkerset.sigs.k8s.io/";
    return pod(set + "-" + ordinal).uid(set + "-" + ordinal + revision).cpu("1").ownerReference("apps/v1", "StatefulSet", set)
        .label(prefix + "name", "lws").label(prefix + "group-index", "" + replica).label(prefix + "worker-index", "" + index)
        .label(prefix + "template-revision-hash", revision);
  }

  static Consumer<Stage> ends(String phase, String... names) {
    return stage -> Stream.of(names).forEach(name -> stage.changePod(name, pod -> pod.editStatus().withPhase(phase).endStatus()));
  }
}
