package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.QueueAmounts;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.room.PodControllers.Replica;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.Fixtures;
import io.berth.testkit.PodFixture;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All replicas of one service are pending, and on the node of each place a pod has grown into its room. */
@Tag("queues")
final class RoomTakersTest {
  private static final int REPLICAS = 40;
  private static final Replica POSITION = new Replica("api", "");

  private final FakeHandle handle = new FakeHandle();
  private final List<PodInfo> replicas = new ArrayList<>();
  private SchedulerQueues queues;
  /** Each comparison of a replica with a place asks for the replica's position. */
  private int comparisons;

  private PodInfo add(PodFixture pod) {
    var object = pod.label("kai.scheduler/queue", "q").cpu("8").obj();
    handle.objects(ResourceKind.PODS).add(object);
    return requireNonNull(handle.pod("default/" + object.getMetadata().getName()));
  }

  @BeforeEach
  void loseAllReplicas() {
    QueueCapacity.factory().create(handle);
    handle.objects(KaiQueue.KIND).add(KaiQueue.of("q", ""));
    queues = SchedulerQueues.of(handle);
    List<GrownPods.Stored> grown = new ArrayList<>();
    for (int i = 0; i < REPLICAS; i++) {
      handle.objects(ResourceKind.NODES).add(Fixtures.node("n" + i).cpu("10").obj());
      PodInfo cache = add(Fixtures.pod("cache-" + i).on("n" + i));
      PodInfo old = PodInfo.of(Fixtures.pod("old-" + i).cpu("8").on("n" + i).obj(), handle.effectiveRequests());
      replicas.add(add(Fixtures.pod("new-" + i)));
      var place = new Vacancy(POSITION, old, queues.job(cache).membership(), 0, QueueAmounts.ZERO, List.of(), Instant.EPOCH, Instant.EPOCH);
      queues.vacancies().add(place);
      queues.vacancies().match(place, Vacancy.State.AWAITS_START, null);
      grown.add(new GrownPods.Stored(old.uid(), cache.key(), cache.uid(), 2000, 0));
    }
    queues.vacancies().grown().restore(grown);
    queues.vacancies().identifyWith(_ -> {
      comparisons++;
      return POSITION;
    });
  }

  @Test
  void theReplicasOfAServiceReadItsPlacesOnce() {
    ShortcutCheck.set(handle.room(), false); // the check reads them again for each replica
    var takers = new RoomTakers(queues, SchedulerServices.of(handle).shortcutCheck);

    assertThat(replicas).allSatisfy(replica -> assertThat(takers.from(replica)).hasSize(REPLICAS));
    assertThat(comparisons).isLessThan(3 * REPLICAS);
  }

  @Test
  void aMessageReadsPlacesOnlyUntilItHasAPodToName() {
    assertThat(replicas).allSatisfy(replica -> assertThat(queues.vacancies().grown().blamedBy(replica)).isPresent());
    assertThat(comparisons).isLessThan(3 * REPLICAS);
  }
}
