package io.berth.queues.internal.reasons;

import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.waiting.Refusal;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.FakeTimers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A job's first victim is protected for an hour, and its last one for two. */
final class EvictionOutlookTest {
  private static final Instant LAST_END = FakeTimers.START.plus(Duration.ofHours(2));
  private static final Refusal PROTECTED = PreemptionRefusals.minRuntime(FakeTimers.START.plus(Duration.ofHours(1)));

  private final FakeHandle handle = new FakeHandle();
  private final Searches searches = new Searches();
  private final EvictionOutlook outlook = new EvictionOutlook(handle, SchedulerServices.of(handle).engine, job -> Optional.of(searches));

  private static final class Searches implements EvictionOutlook.Searches {
    boolean givesUp;

    @Override
    public @Nullable Refusal refusalAt(Instant time) {
      return givesUp || time.isBefore(LAST_END) ? PreemptionRefusals.minRuntime(LAST_END) : null;
    }

    @Override
    public boolean fitsWithoutProtectedPods() {
      return true;
    }

    @Override
    public long spentSteps() {
      return 0;
    }

    @Override
    public boolean hasGivenUp() {
      return givesUp;
    }
  }

  @Test
  void aCheckedPromiseStandsWhenALaterSearchGivesUp() {
    Refusal promise = shown();
    assertThat(promise.until()).isEqualTo(LAST_END);

    searches.givesUp = true;
    handle.time().advance(Duration.ofMinutes(5));

    assertThat(shown()).isEqualTo(promise);
  }

  @Test
  void aPromiseThatWasNeverCheckedIsHedged() {
    searches.givesUp = true;

    assertThat(shown()).isEqualTo(EvictionOutlook.hedged(PROTECTED));
  }

  private Refusal shown() {
    return requireNonNull(outlook.check(pod("job").info(), List.of(PROTECTED))).apply(PROTECTED);
  }
}
