package io.berth.plugins.volumes;

import static io.berth.plugins.volumes.VolumeBench.boundClaim;
import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Code;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeRestrictionsTest {
  private final VolumeBench bench = new VolumeBench(VolumePlugins.VOLUME_RESTRICTIONS);

  private static Volume gceDisk(String name, boolean readOnly) {
    return new VolumeBuilder().withName("v").withNewGcePersistentDisk().withPdName(name).withReadOnly(readOnly).endGcePersistentDisk()
        .build();
  }

  @ParameterizedTest(name = "read-only {0} beside read-only {1}: {2}")
  @CsvSource({"true, true, SUCCESS", "true, false, UNSCHEDULABLE", "false, true, UNSCHEDULABLE"})
  void podsOnOneNodeShareAnInlineDiskOnlyIfBothReadIt(boolean newReadOnly, boolean runningReadOnly, Code code) {
    bench.handle.pods(pod("running").volumes(gceDisk("disk", runningReadOnly)).on("n1"));
    PodFixture pod = pod("new").volumes(gceDisk("disk", newReadOnly));

    assertThat(bench.filter(pod, "n1")).hasCode(code);
    assertThat(bench.filter(pod, "n2")).isSuccess();
    assertThat(bench.filter(pod("new").volumes(gceDisk("another", newReadOnly)), "n1")).isSuccess();
  }

  @Test
  void aReadWriteOncePodClaimInUseClosesAllNodesUntilItsUserIsPreempted() {
    PodFixture user = pod("user").pvc("data").on("n1");
    PodFixture pod = pod("new").pvc("data");
    bench.put(boundClaim("data", "disk").edit().editSpec().withAccessModes("ReadWriteOncePod").endSpec().build());
    bench.handle.pods(user);
    assertThat(bench.filter(pod, "n2")).isUnschedulable().hasReasonContaining("ReadWriteOncePod access mode already in-use");
    assertThat(bench.explain(pod, "n2")).containsExactly("pod default/user on node n1 uses claim data");

    requireNonNull(bench.plugin.preFilterExtensions()).removePod(bench.state, pod.info(), user.info(), bench.handle.cache().node("n1"));

    assertThat(bench.plugin.filter(bench.state, pod.info(), bench.handle.cache().node("n2"))).isSuccess();
  }

  @Test
  void aReadWriteOnceClaimIsNotChecked() {
    bench.put(boundClaim("data", "disk")).handle.pods(pod("user").pvc("data").on("n1"));

    assertThat(bench.preFilter(pod("new").pvc("data"))).isSkip();
  }
}
