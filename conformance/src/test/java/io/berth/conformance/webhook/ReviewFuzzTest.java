package io.berth.conformance.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.internal.Sweep;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ReviewFuzzTest {
  @Tag("slow")
  @Test
  void damagedRequestsNeitherStopTheServerNorPassAgainstTheRules() throws IOException {
    try (var fuzz = new ReviewFuzz(1)) {
      var outcomes = fuzz.run(Sweep.share(1000));
      assertThat(outcomes).isNotEmpty();
      if (Sweep.isWhole()) {
        assertThat(outcomes).containsKeys("malformed: 400", "malformed: denied", "wrong JSON type: denied", "truncated: 400",
            "replayed: allowed", "replayed: denied", "oversized: 413", "wrong media type: 415", "slow, never completed", "not HTTP");
      }
    }
  }

  @Test
  void theModelAllowsGrowthUpToTheRoomOnly() {
    assertThat(FuzzBodies.mayBeAllowed(FuzzBodies.review(4))).isTrue();
    assertThat(FuzzBodies.mayBeAllowed(FuzzBodies.review(5))).isFalse();
  }
}
