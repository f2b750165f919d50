package io.berth.fit;

import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.Beans;
import io.berth.objects.internal.volumes.PodVolumes;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A Job, Deployment, ReplicaSet or StatefulSet, and what its controller adds to the pods of its template.
 *
 * @param size the number of its pods that run at the same time
 */
record Workload(HasMetadata object, PodTemplateSpec template, int size) {
  /** Returns the workload, unless the object is of another kind or has no template. */
  static Optional<Workload> of(@Nullable HasMetadata object) {
    return switch (object) {
      case Job job when job.getSpec() != null -> {
        int parallelism = requireNonNullElse(job.getSpec().getParallelism(), 1);
        yield of(job, job.getSpec().getTemplate(), Math.min(parallelism, requireNonNullElse(job.getSpec().getCompletions(), parallelism)));
      }
      case Deployment deployment when deployment.getSpec() != null ->
          of(deployment, deployment.getSpec().getTemplate(), deployment.getSpec().getReplicas());
      case ReplicaSet set when set.getSpec() != null -> of(set, set.getSpec().getTemplate(), set.getSpec().getReplicas());
      case StatefulSet set when set.getSpec() != null -> of(set, set.getSpec().getTemplate(), set.getSpec().getReplicas());
      case null, default -> Optional.empty();
    };
  }

  private static Optional<Workload> of(HasMetadata object, @Nullable PodTemplateSpec template, @Nullable Integer size) {
    return Optional.ofNullable(template).map(present -> new Workload(object, present, requireNonNullElse(size, 1)));
  }

  String namespace() {
    return Beans.isEmpty(object.getMetadata().getNamespace()) ? "default" : object.getMetadata().getNamespace();
  }

  /** Returns whether the pod names no owner, and is made from this workload's template. */
  boolean isSourceOf(Pod pod) {
    return requireNonNullElse(pod.getMetadata().getOwnerReferences(), List.of()).isEmpty()
        && namespace().equals(pod.getMetadata().getNamespace()) && pod.getSpec().equals(template.getSpec());
  }

  int firstOrdinal() {
    return object instanceof StatefulSet set && set.getSpec().getOrdinals() != null
        ? requireNonNullElse(set.getSpec().getOrdinals().getStart(), 0)
        : 0;
  }

  /**
   * Makes a named pod, whose metadata are not shared, one of this workload. A Deployment owns it without a ReplicaSet in between.
   *
   * @param claimExists whether the namespace has a PersistentVolumeClaim of a name
   */
  void adopt(Pod pod, Predicate<String> claimExists) {
    ObjectMeta own = object.getMetadata();
    pod.getMetadata().setOwnerReferences(List.of(new OwnerReferenceBuilder().withApiVersion(object.getApiVersion())
        .withKind(object.getKind()).withName(own.getName()).withUid(own.getUid()).withController(true).build()));
    Map<String, String> labels = new LinkedHashMap<>(requireNonNullElse(pod.getMetadata().getLabels(), Map.of()));
    if (object instanceof Job job && !Boolean.TRUE.equals(job.getSpec().getManualSelector())) {
      for (String prefix : List.of("batch.kubernetes.io/", "")) {
        labels.putIfAbsent(prefix + "controller-uid", own.getUid());
        labels.putIfAbsent(prefix + "job-name", own.getName());
      }
    } else if (object instanceof Deployment) {
      labels.putIfAbsent("pod-template-hash", own.getUid());
    } else if (object instanceof StatefulSet set) {
      addVolumes(set, pod, claimExists);
    }
    pod.getMetadata().setLabels(labels);
  }

  /** A claim that does not exist yet is scheduled like that of an ephemeral volume. */
  private static void addVolumes(StatefulSet set, Pod pod, Predicate<String> claimExists) {
    List<Volume> volumes = new ArrayList<>(PodVolumes.of(pod));
    for (PersistentVolumeClaim claim : set.getSpec().getVolumeClaimTemplates()) {
      String name = claim.getMetadata().getName();
      String claimName = name + "-" + pod.getMetadata().getName();
      VolumeBuilder volume = new VolumeBuilder().withName(name);
      if (claimExists.test(claimName)) {
        volume.withNewPersistentVolumeClaim(claimName, false);
      } else {
        volume.withNewEphemeral().withNewVolumeClaimTemplate().withSpec(claim.getSpec()).endVolumeClaimTemplate().endEphemeral();
      }
      volumes.removeIf(other -> name.equals(other.getName()));
      volumes.add(volume.build());
    }
    pod.setSpec(Beans.shallow(pod.getSpec()));
    pod.getSpec().setVolumes(volumes);
  }
}
