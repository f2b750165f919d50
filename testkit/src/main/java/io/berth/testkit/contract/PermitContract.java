package io.berth.testkit.contract;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * The contract of a Permit plugin: rejections have a reason, timeouts are ones that the engine keeps, a waiting pod is allowed or rejected
 * once its condition is met, and a late answer for a pod that is gone does no harm. The plugin's PreFilter, Filter and Reserve run first.
 * At least one random pod must wait or be rejected; see {@link #shapePod}.
 */
public abstract class PermitContract<P extends PermitPlugin> extends PluginContract<P> {
  /** For the subclasses, which are test classes. */
  protected PermitContract() {}

  /**
   * Brings about what the pod waits for: completes a fake service's answer, changes an object, or {@linkplain #permit permits} the rest of
   * its group. Does nothing by default, which suits plugins that only use the handle's timers, executors and {@code blocking}.
   */
  protected void resolve(Bench<P> bench, PodInfo pod) {}

  /** Takes a pending pod through the cycle to Permit on node n0. Returns {@code null} if an earlier extension point rejects it. */
  protected final @Nullable PermitDecision permit(Bench<P> bench, PodInfo pod) {
    var attempt = new Attempt(bench, pod);
    PermitDecision decision = decide(bench, attempt);
    if (decision instanceof PermitDecision.WaitAtMost) {
      bench.handle().waiting(new RecordingWaitingPod(attempt.assumed, bench.plugin().name()));
    }
    return decision;
  }

  private @Nullable PermitDecision decide(Bench<P> bench, Attempt attempt) {
    return attempt.schedule()
        ? requireNonNull(bench.plugin().permit(attempt.state, attempt.assumed, Attempt.NODE), "permit returned null")
        : null;
  }

  @Test
  void rejectsWithAReasonAndWaitsAtMostFifteenMinutes() {
    onEachCaseExpectingSome("waits or is rejected", bench -> {
      return switch (permit(bench, randomPod(bench))) {
        case null -> false;
        case PermitDecision.Allow _ -> false;
        case PermitDecision.Reject reject -> {
          assertSuccessOrReason("permit", reject.status());
          yield true;
        }
        case PermitDecision.WaitAtMost wait -> {
          assertThat(wait.timeout()).as("the timeout, which the engine caps at 15 minutes").isPositive().isLessThanOrEqualTo(LONGEST_WAIT);
          yield true;
        }
      };
    });
  }

  @Test
  void aWaitingPodIsDecidedBeforeItsTimeout() {
    onEachCase(bench -> {
      PodInfo pod = randomPod(bench);
      if (permit(bench, pod) instanceof PermitDecision.WaitAtMost wait) {
        var waiting = (RecordingWaitingPod) requireNonNull(bench.handle().waitingPod(pod.uid()));
        resolveWithin(wait.timeout(), bench, pod);
        assertThat(waiting.decision())
            .withFailMessage("the pod was neither allowed nor rejected. Call allow(name()) or reject after permit has returned, "
                + "also when a service fails. If the pod waits for something outside the plugin, override resolve")
            .isNotNull();
        assertSuccessOrReason("WaitingPod.reject", waiting.decision());
      }
    });
  }

  @Test
  void anAnswerForADeletedPodDoesNoHarm() {
    onEachCase(bench -> {
      PodInfo pod = randomPod(bench);
      var attempt = new Attempt(bench, pod);
      if (decide(bench, attempt) instanceof PermitDecision.WaitAtMost wait) {
        assertThatCode(() -> {
          attempt.unreserve();
          attempt.delete();
          resolveWithin(wait.timeout(), bench, pod);
        }).as("handle.waitingPod(uid) is null once the pod is deleted or has timed out").doesNotThrowAnyException();
      }
    });
  }

  private void resolveWithin(Duration timeout, Bench<P> bench, PodInfo pod) {
    bench.handle().time().run();
    resolve(bench, pod);
    bench.handle().time().advance(timeout);
  }
}
