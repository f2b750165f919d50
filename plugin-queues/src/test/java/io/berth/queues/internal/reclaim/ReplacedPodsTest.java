package io.berth.queues.internal.reclaim;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.reclaim.ReplacedPods.Past;
import io.berth.queues.internal.reclaim.ReplacedPods.Reclaimed;
import io.berth.queues.internal.reclaim.ReplacedPods.StoredPast;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.testkit.Fixtures;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ReplacedPodsTest {
  private static final String WORKLOAD = "default/PodGroup/job";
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

  @ParameterizedTest(name = "stored heir: \"{0}\"")
  @ValueSource(strings = {"", "second"})
  void aPodThatIsReclaimedBeforeTheStateIsReadPassesItsStoredPastOn(String storedHeir) {
    var pods = new ReplacedPods(pod -> minute(2), () -> {});
    pods.reclaimed(replica("second"), replica("winner"), minute(3));
    pods.left(replica("second"), true, minute(3));
    pods.created(replica("third"));

    pods.restorePasts(List.of(new StoredPast(storedHeir, pastOfFirst())), List.of(replica("third")), List.of(), minute(4));

    assertThat(pods.savePasts(minute(4))).containsExactly(
        new StoredPast("third", new Past(WORKLOAD, "second", minute(3), minute(0), new Reclaimed(2, minute(1)))));
  }

  @Test
  void anEvictionThatAStandbyHasSeenTooCountsOnce() {
    var pods = new ReplacedPods(pod -> minute(0), () -> {});
    pods.left(replica("first"), true, minute(1));
    List<StoredPast> stored = List.of(new StoredPast("", pastOfFirst()));

    pods.restorePasts(stored, List.of(), List.of(), minute(2));

    assertThat(pods.savePasts(minute(2))).isEqualTo(stored);
  }

  @ParameterizedTest
  @CsvSource({"Always, 10, true", "Always, 30, false", "Never, 30, true", "Never, 1500, false"})
  void aPodThatComesLongAfterALossInheritsNothing(String restartPolicy, int created, boolean inherits) {
    Function<String, PodInfo> named = name -> Fixtures.pod(name).restartPolicy(restartPolicy).ownerReference("v1", "Set", "set").info();
    var pods = new ReplacedPods(pod -> minute(pod.name().equals("lost") ? 0 : created), () -> {});
    pods.lostItsNode(named.apply("lost"), minute(1));

    pods.created(named.apply("next"));

    assertThat(pods.inheritedTime(named.apply("next"))).isEqualTo(inherits ? minute(0) : null);
  }

  private static Past pastOfFirst() {
    return new Past(WORKLOAD, "first", minute(1), minute(0), new Reclaimed(1, minute(1)));
  }

  private static Instant minute(int minute) {
    return Instant.EPOCH.plusSeconds(60L * minute);
  }
}
