package io.berth.plugins.volumes;

import static io.berth.plugins.volumes.VolumeBench.DRIVER;
import static io.berth.plugins.volumes.VolumeBench.attachLimit;
import static io.berth.plugins.volumes.VolumeBench.boundClaim;
import static io.berth.plugins.volumes.VolumeBench.delayedClass;
import static io.berth.plugins.volumes.VolumeBench.driver;
import static io.berth.plugins.volumes.VolumeBench.unboundClaim;
import static io.berth.plugins.volumes.VolumeBench.volume;
import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.storage.CSIDriverSpecBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that can attach two volumes, of which a running pod uses one. */
class NodeVolumeLimitsTest {
  private static final String EXCEEDED = "node(s) exceed max volume count";

  private final VolumeBench bench = new VolumeBench(VolumePlugins.NODE_VOLUME_LIMITS);

  @BeforeEach
  void attachOneOfTwoVolumes() {
    bench.put(attachLimit("n1", 2), delayedClass(DRIVER), volume("disk", "1Gi"), boundClaim("used", "disk"));
    bench.put(unboundClaim("one", "1Gi"), unboundClaim("two", "1Gi"));
    bench.handle.pods(pod("running").pvc("used").on("n1"));
  }

  @Test
  void thereIsRoomForOneNewVolumeButNotForTwo() {
    PodFixture needsTwo = pod("p").pvc("one").pvc("two");

    assertThat(bench.filter(pod("p").pvc("one"), "n1")).isSuccess();
    assertThat(bench.filter(needsTwo, "n1")).isUnschedulable().hasReasons(EXCEEDED);
    assertThat(bench.explain(needsTwo, "n1")).singleElement().asString().contains("has 1 of 2 volumes attached, and the pod needs 2 more");
  }

  @Test
  void aVolumeThatIsAttachedAlreadyIsNotCountedAgain() {
    assertThat(bench.filter(pod("p").pvc("used").pvc("one"), "n1")).isSuccess();
  }

  @Test
  void theAttachmentOfAPodThatIsGoneStillCounts() {
    bench.put(volume("left", "1Gi"), new VolumeAttachmentBuilder().withNewMetadata().withName("left").endMetadata().withNewSpec()
        .withAttacher(DRIVER).withNodeName("n1").withNewSource().withPersistentVolumeName("left").endSource().endSpec().build());

    assertThat(bench.filter(pod("p").pvc("one"), "n1")).hasReasons(EXCEEDED);
  }

  @Test
  void aNodeWithoutTheDriverIsRejectedOnlyIfTheDriverAsksForThat() {
    assertThat(bench.filter(pod("p").pvc("one"), "n2")).isSuccess();

    bench.put(driver(new CSIDriverSpecBuilder().withPreventPodSchedulingIfMissing(true)));

    assertThat(bench.filter(pod("p").pvc("one"), "n2")).hasReasons(DRIVER + " CSI driver is not installed on the node");
  }
}
