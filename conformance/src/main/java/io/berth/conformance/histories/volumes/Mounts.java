package io.berth.conformance.histories.volumes;

import io.berth.conformance.histories.PodTrait;
import io.berth.conformance.histories.RunningHistory;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;

/**
 * One volume of a pod.
 *
 * @param name the volume's name in the pod
 * @param className the claim's class; empty for a disk of the first zone that is reserved for the claim
 * @param exclusive whether the claim is {@code ReadWriteOncePod}, or the inline disk is written to
 */
record Mounts(String name, Source source, String className, int size, boolean exclusive) implements PodTrait {
  enum Source {
    /** The claim {@code NAME-POD}, as a StatefulSet creates it. It outlives the pod. */
    OWN,
    /** The claim {@code NAME}, which other pods may use too. */
    SHARED,
    EPHEMERAL,
    /** The iSCSI disk {@code NAME}. */
    INLINE
  }

  @Override
  public void applyTo(PodBuilder pod) {
    var volume = new VolumeBuilder().withName(name);
    pod.editSpec().addToVolumes(switch (source) {
      case OWN, SHARED -> volume.withNewPersistentVolumeClaim(claimName(pod.buildMetadata()), false).build();
      case EPHEMERAL -> volume.withNewEphemeral().withNewVolumeClaimTemplate().withSpec(StorageBeans.claimSpec(className, size, false))
          .endVolumeClaimTemplate().endEphemeral().build();
      case INLINE -> volume.withNewIscsi().withIqn(name).withReadOnly(!exclusive).endIscsi().build();
    }).endSpec();
  }

  private String claimName(ObjectMeta pod) {
    return source == Source.OWN ? name + "-" + pod.getName() : name;
  }

  @Override
  public void prepare(RunningHistory history, Pod pod) {
    String namespace = pod.getMetadata().getNamespace();
    String claimName = claimName(pod.getMetadata());
    if ((source == Source.OWN || source == Source.SHARED) && history.find(StorageBeans.CLAIMS, namespace, claimName).isEmpty()) {
      PersistentVolumeClaim claim = history.cluster().create(new PersistentVolumeClaimBuilder()
          .withNewMetadata().withNamespace(namespace).withName(claimName).endMetadata()
          .withSpec(StorageBeans.claimSpec(className, size, exclusive)).build());
      if (className.isEmpty()) {
        history.cluster().create(StorageBeans.labelledVolume(claim, size, StorageBeans.FIRST_ZONE));
      }
    }
  }
}
