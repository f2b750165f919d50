package io.berth.conformance.histories;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.util.Map;
import java.util.TreeMap;

/**
 * Makes the pod's controller an object of the cluster, whose template is the first pod that names it. No controller acts on that object.
 *
 * @param deployment whether a ReplicaSet belongs to a Deployment
 */
record OwnerExists(boolean deployment) implements PodTrait {
  /** The prefix of a pod's annotations that become labels of its top owner. */
  static final String LABEL = "owner-label.";

  @Override
  public void applyTo(PodBuilder pod) {}

  @Override
  public void prepare(RunningHistory history, Pod pod) {
    Map<String, String> labels = new TreeMap<>();
    pod.getMetadata().getAnnotations().forEach((key, value) -> {
      if (key.startsWith(LABEL)) {
        labels.put(key.substring(LABEL.length()), value);
      }
    });
    var template = new PodTemplateSpec(
        new ObjectMetaBuilder().withLabels(pod.getMetadata().getLabels()).withAnnotations(pod.getMetadata().getAnnotations()).build(),
        pod.getSpec());
    LabelSelector selector = new LabelSelectorBuilder().addToMatchLabels("app", pod.getMetadata().getLabels().get("app")).build();
    for (OwnerReference reference : pod.getMetadata().getOwnerReferences()) {
      ObjectMeta meta = new ObjectMetaBuilder()
          .withNamespace(pod.getMetadata().getNamespace()).withName(reference.getName()).withUid(reference.getUid())
          .withLabels(labels).build();
      if (deployment && reference.getKind().equals("ReplicaSet")) {
        OwnerReference top = reference.edit().withKind("Deployment").withUid("deployment-" + reference.getUid()).build();
        create(history, new DeploymentBuilder().withMetadata(meta.edit().withUid(top.getUid()).build())
            .withNewSpec().withSelector(selector).withTemplate(template).endSpec().build());
        meta = meta.edit().withLabels(Map.<String, String>of()).withOwnerReferences(top).build();
      }
      create(history, switch (reference.getKind()) {
        case "ReplicaSet" ->
            new ReplicaSetBuilder().withMetadata(meta).withNewSpec().withSelector(selector).withTemplate(template).endSpec().build();
        case "StatefulSet" -> new StatefulSetBuilder().withMetadata(meta).withNewSpec()
            .withReplicas(Integer.MAX_VALUE).withPodManagementPolicy("Parallel").withSelector(selector).withTemplate(template)
            .endSpec().build();
        default -> new JobBuilder().withMetadata(meta).withNewSpec().withTemplate(template).endSpec().build();
      });
    }
  }

  private static void create(RunningHistory history, HasMetadata owner) {
    if (history.cluster().get(owner) == null) {
      history.cluster().create(owner);
    }
  }
}
