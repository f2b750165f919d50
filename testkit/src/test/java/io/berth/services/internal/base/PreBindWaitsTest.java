package io.berth.services.internal.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.Status;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.FakeTimers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PreBindWaitsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final FakeHandle handle = new FakeHandle();
  private final PreBindWaits waits = new PreBindWaits(handle);
  private boolean bound;

  private final class ClaimIsBound implements PreBindWaits.Condition {
    @Override
    public @Nullable Status check(Instant now) {
      if (bound) {
        return Status.SUCCESS;
      }
      return now.isBefore(deadline(now)) ? null : Status.error("timed out");
    }

    @Override
    public Instant deadline(Instant now) {
      return FakeTimers.START.plus(TIMEOUT);
    }
  }

  private CompletableFuture<Status> awaitClaim() {
    return waits.await(List.of("default/data"), new ClaimIsBound(), Cancellation.NEVER).toCompletableFuture();
  }

  @Test
  void aPodIsCheckedOnlyWhenItsOwnObjectChangesAndLeavesNoTimer() {
    CompletableFuture<Status> result = awaitClaim();
    bound = true;

    waits.changed("default/other");
    assertThat(result).isNotDone();

    waits.changed("default/data");
    assertThat(result).isCompletedWithValue(Status.SUCCESS);
    assertThat(handle.time().waitingTimers()).isZero();
  }

  @Test
  void aPodIsCheckedAtItsDeadlineWithoutAnyChange() {
    CompletableFuture<Status> result = awaitClaim();

    handle.time().advance(TIMEOUT.minusSeconds(1));
    assertThat(result).isNotDone();

    handle.time().advance(Duration.ofSeconds(2));
    assertThat(result).isCompletedWithValueMatching(Status::isError);
  }
}
