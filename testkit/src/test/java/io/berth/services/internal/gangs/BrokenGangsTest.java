package io.berth.services.internal.gangs;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.testkit.FakeCache;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A gang of three with a grace period of five minutes, which has just lost a member. */
class BrokenGangsTest {
  private static final Duration GRACE_PERIOD = Duration.ofMinutes(5);

  private final FakeHandle handle = new FakeHandle(new FakeCache().nodes(node("n1")))
      .podGroups(PodGroupInfo.builder("PodGroup", "default/g").minPods(3).build());

  private static PodFixture member(String name) {
    return pod(name).podGroupName("g").on("n1").phase("Running");
  }

  private void breakGang(UnaryOperator<PodFixture> change) {
    BrokenGangs gangs = BrokenGangs.of(handle);
    gangs.setGracePeriod(handle.profileName(), GRACE_PERIOD);
    gangs.follow((PodGroupIndex) handle.podGroups());
    handle.pods(change.apply(member("a")), change.apply(member("b")), member("lost"));
    handle.time().run();
    handle.objects(ResourceKind.PODS).delete(member("lost").obj());
    handle.cache().remove(member("lost").info());
  }

  private void breakGangWithOwnPeriod(String period) {
    breakGang(pod -> pod.annotation("kai.scheduler/staleness-grace-period", period));
  }

  private List<String> deletionsAfter(Duration time) {
    handle.time().advance(time);
    return handle.recordedWrites().requests().stream().filter(request -> request.startsWith("delete")).toList();
  }

  private List<String> eventReasons() {
    return handle.recordedEvents().events().stream().map(event -> event.said().reason()).toList();
  }

  @Test
  void theRunningMembersAreDeletedAfterTheGracePeriod() {
    breakGang(UnaryOperator.identity());

    assertThat(deletionsAfter(GRACE_PERIOD.minusSeconds(1))).isEmpty();
    assertThat(eventReasons()).containsExactly("GangBroken");

    assertThat(deletionsAfter(Duration.ofSeconds(1))).containsExactly("delete pods default/a", "delete pods default/b");
    assertThat(eventReasons()).contains("GangEvicted");
  }

  @Test
  void aReplacementInTimeSavesTheGang() {
    breakGang(UnaryOperator.identity());
    handle.time().advance(GRACE_PERIOD.minusSeconds(1));

    handle.pods(member("replacement"));

    assertThat(deletionsAfter(Duration.ofHours(1))).isEmpty();
  }

  @Test
  void anAnnotationGivesTheGangAnotherPeriod() {
    breakGangWithOwnPeriod("90s");

    assertThat(deletionsAfter(Duration.ofSeconds(90))).hasSize(2);
  }

  @Test
  void aNegativePeriodTurnsTheEvictionOff() {
    breakGangWithOwnPeriod("-1s");

    assertThat(deletionsAfter(Duration.ofHours(1))).isEmpty();
  }

  @Test
  void anInvalidPeriodIsWarnedOfOnceAndEvictsNothing() {
    breakGangWithOwnPeriod("soon");

    assertThat(deletionsAfter(Duration.ofHours(1))).isEmpty();
    assertThat(eventReasons()).contains("GangSettingIgnored").doesNotHaveDuplicates();
  }
}
