package io.berth.testkit;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupState;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FakePodGroupsTest {
  private final FakeHandle handle = new FakeHandle().podGroups(podGroup("g", 3).topologyKey("rack").info());

  private static PodFixture member(String name) {
    return pod(name).podGroupName("g");
  }

  private PodGroupState withPending(String... names) {
    Stream.of(names).forEach(name -> handle.objects(ResourceKind.PODS).add(member(name).obj()));
    return requireNonNull(handle.podGroups().of(member(names[0]).info()));
  }

  @Test
  void placedAndSucceededMembersCountButTrialsDoNot() {
    handle.cache().nodes(node("n1")).pods(member("running").on("n1"));
    handle.objects(ResourceKind.PODS).add(member("done").on("n1").phase("Succeeded").obj());
    PodGroupState group = withPending("waiting", "elastic");
    assertThat(group.missingCore()).hasSize(1);
    assertThat(handle.planning().<List<PodInfo>>trial(trial -> {
      trial.remove(member("running").info());
      return requireNonNull(handle.podGroups().of(member("running").info())).placed();
    })).hasSize(1);

    handle.cache().pods(member("waiting").on("n1"));
    assertThat(requireNonNull(handle.podGroups().of(member("waiting").info())).hasMinimum()).isTrue();
    assertThat(handle.podGroups().of(pod("other").info())).isNull();
  }

  @Test
  void aSearchTakesTheCheapestRackAndChecksGivenNodes() {
    handle.cache().nodes(node("a1").label("rack", "a"), node("b1").label("rack", "b"), node("unlabelled"));
    PodGroupState group = withPending("p1", "p2", "p3", "p4");
    PodGroupFit fit = handle.planning().trial(trial -> group.search(trial, group.pending(), node -> node.equals("b1") ? 1 : 2));
    assertThat(fit.placement()).isEqualTo("rack=b");
    assertThat(fit.placed()).extracting(PodInfo::nodeName).containsExactly("b1", "b1", "b1");

    Function<List<PodInfo>, Boolean> fits = pods -> handle.planning().trial(trial -> group.fits(trial, pods).isSuccess());
    assertThat(fits.apply(fit.placed())).isTrue();
    assertThat(fits.apply(fit.placed().subList(0, 2))).isFalse();
    assertThat(fits.apply(List.of(fit.placed().get(0).withNodeName("a1"), fit.placed().get(1), fit.placed().get(2)))).isFalse();
  }
}
