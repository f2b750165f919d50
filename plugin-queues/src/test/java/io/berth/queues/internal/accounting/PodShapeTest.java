package io.berth.queues.internal.accounting;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.resize.kai.KaiPodGroup;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import org.junit.jupiter.api.Test;

final class PodShapeTest {
  private static PodBuilder replica(String name) {
    String token = "kube-api-access-" + name;
    return new PodBuilder().withNewMetadata().withName(name).addToAnnotations(KaiPodGroup.ANNOTATION, name).endMetadata()
        .withNewSpec().addNewVolume().withName(token).endVolume()
        .addNewContainer().addNewVolumeMount().withName(token).endVolumeMount().endContainer().endSpec();
  }

  private static Pod withClaim(String name) {
    return replica(name).editSpec().addNewResourceClaim().withResourceClaimTemplateName("gpu").endResourceClaim().endSpec().build();
  }

  @Test
  void replicasAreEqualDespiteTheirTokenVolumesAndStayUnchanged() {
    Pod pod = replica("a").build();
    assertThat(PodShape.of(pod)).isEqualTo(PodShape.of(replica("b").build()));
    assertThat(pod).isEqualTo(replica("a").build());
  }

  @Test
  void annotationsAndGeneratedClaimsTellPodsApart() {
    assertThat(PodShape.of(replica("a").editMetadata().addToAnnotations("rack", "1").endMetadata().build()))
        .isNotEqualTo(PodShape.of(replica("a").build()));
    assertThat(PodShape.of(withClaim("a"))).isNotEqualTo(PodShape.of(withClaim("b")));
  }
}
