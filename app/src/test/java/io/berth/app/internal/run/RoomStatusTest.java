package io.berth.app.internal.run;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomRequest;
import io.berth.testkit.FakeHandle;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("preemption")
class RoomStatusTest {
  private final RoomStatus status = new RoomStatus(new FakeHandle().room());

  @Test
  void reportedRequestIsListedForWinnerAndVictimWhileItsWinnerWaits() {
    status.reported(RoomRequest.builder("FairShare", EvictionCause.RECLAIM)
        .place(pod("job").info(), "n1").evict(pod("web").on("n1").info(), "reclaimed").build());

    assertThat(status.select("default/web", winner -> true).toString()).contains("reclaim for default/job on n1, victim default/web");
    assertThat(status.select("default/job", winner -> true)).containsOnlyKeys("reportedOnly");
    assertThat(status.select("other", winner -> true)).isEmpty();
    assertThat(status.select("", winner -> false)).isEmpty();
  }

  @Test
  void brakeIsListedInItsNamespaceUntilItIsReleased() {
    status.brakeApplied("ReplicaSet/shop/web", Instant.parse("2026-01-01T00:10:00Z"));

    assertThat(status.select("shop", winner -> true)).hasToString("{brakes=[{until=2026-01-01T00:10:00Z, workload=ReplicaSet/shop/web}]}");
    assertThat(status.select("web", winner -> true)).isEmpty();
    status.brakeReleased("ReplicaSet/shop/web");
    assertThat(status.select("", winner -> true)).isEmpty();
  }
}
