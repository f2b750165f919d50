package io.berth.plugins.volumes;

import static io.berth.plugins.volumes.VolumeBench.DRIVER;
import static io.berth.plugins.volumes.VolumeBench.boundClaim;
import static io.berth.plugins.volumes.VolumeBench.delayedClass;
import static io.berth.plugins.volumes.VolumeBench.unboundClaim;
import static io.berth.plugins.volumes.VolumeBench.volume;
import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.PodFixture;
import org.junit.jupiter.api.Test;

class VolumeZoneTest {
  private final VolumeBench bench = new VolumeBench(VolumePlugins.VOLUME_ZONE);
  private final PodFixture pod = pod("db").pvc("data");

  @Test
  void theZoneLabelOfAVolumeKeepsThePodInThatZone() {
    bench.put(volume("disk", "1Gi").edit().editMetadata().addToLabels("topology.kubernetes.io/zone", "a").endMetadata().build());
    bench.put(boundClaim("data", "disk"));

    assertThat(bench.filter(pod, "n1")).isSuccess();
    assertThat(bench.filter(pod, "n2")).isUnresolvable().hasReasons("node(s) had no available volume zone");
  }

  @Test
  void anUnboundClaimIsPassedOverOnlyIfItsClassWaitsForAConsumer() {
    bench.put(unboundClaim("data", "1Gi"));
    assertThat(bench.preFilter(pod)).isReject().hasReasons("storageclass.storage.k8s.io \"fast\" not found");

    bench.put(delayedClass(DRIVER));

    assertThat(bench.preFilter(pod)).isSkip();
  }
}
