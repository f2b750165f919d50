package io.berth.testkit.contract;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PostFilterResult;
import io.berth.framework.Status;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.testkit.Fixtures;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The contract of a PodGroupPostFilter plugin. It never returns {@code null}. It holds room for enough members to reach the gang's minimum,
 * or for none, and keeps that room when the gang is tried again. The gang's pods are random; see {@link #shapePod}.
 */
public abstract class PodGroupPostFilterContract<P extends PodGroupPostFilterPlugin> extends PluginContract<P> {
  private static final int MOST_MEMBERS = 4;

  /** For the subclasses, which are test classes. */
  protected PodGroupPostFilterContract() {}

  private static List<PodInfo> gang(Bench<?> bench) {
    int size = bench.random().nextInt(2, MOST_MEMBERS + 1);
    bench.handle().podGroups(Fixtures.podGroup("g", size).info());
    List<PodInfo> members = IntStream.range(0, size).mapToObj(i -> bench.objects().pod("member-" + i))
        .map(pod -> bench.handle()
            .lend(pod.namespace(Fixtures.DEFAULT_NAMESPACE).podGroupName("g").info(bench.handle().effectiveRequests())))
        .toList();
    members.forEach(pod -> Wakeups.fillInformers(bench, pod));
    return members;
  }

  private Status ask(Bench<P> bench, List<PodInfo> members) {
    PodGroupState group = requireNonNull(bench.handle().podGroups().of(members.get(0)));
    PostFilterResult result = bench.plugin().podGroupPostFilter(group, group.pending());
    assertThat(result).withFailMessage("podGroupPostFilter returned null; return PostFilterResult.unschedulable()").isNotNull();
    return result.status();
  }

  @Test
  void holdsRoomForAllMembersOrNone() {
    onEachCaseExpectingSome("is in a gang that the plugin helps", bench -> {
      List<PodInfo> members = gang(bench);
      Status status = ask(bench, members);
      assertThat(members.stream().map(pod -> Optional.ofNullable(bench.handle().room().reservationOf(pod))).distinct())
          .as("a part of a gang cannot run; place the whole missing core in one RoomRequest").hasSize(1);
      return status.isSuccess();
    });
  }

  @Test
  void keepsTheRoomThatItHasMade() {
    onEachCase(bench -> {
      List<PodInfo> members = gang(bench);
      ask(bench, members);
      List<Reservation> first = bench.handle().room().reservations();
      ask(bench, members);
      assertThat(bench.handle().room().reservations())
          .as("a gang is tried again while its victims terminate; check handle.room().reservationOf first").isEqualTo(first);
    });
  }
}
