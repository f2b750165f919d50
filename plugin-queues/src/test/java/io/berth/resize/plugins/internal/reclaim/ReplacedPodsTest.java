package io.berth.resize.plugins.internal.reclaim;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.testkit.Fixtures;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class ReplacedPodsTest {
  private static PodInfo replica(String name) {
    return Fixtures.pod(name).annotation(KaiPodGroup.ANNOTATION, "job").info();
  }

  @Test
  void protectionOutlastsAnEvictionAndItsReplacementButNotAScaleUp() {
    var pods = new ReplacedPods(pod -> Instant.EPOCH, () -> {});
    pods.reclaimed(replica("victim"), replica("winner"), Instant.EPOCH);
    assertThat(pods.isOfLoser(replica("placed"))).isTrue();
    pods.protect(replica("placed"));
    pods.left(replica("victim"), true, Instant.EPOCH);
    pods.created(replica("replacement"));
    assertThat(pods.isProtected(replica("placed"))).isTrue();
    pods.created(replica("additional"));
    assertThat(pods.isProtected(replica("placed"))).isFalse();
  }
}
