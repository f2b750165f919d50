package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.cpuFilter;
import static io.berth.scheduler.fake.Plugins.permit;
import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PermitDecision;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.fake.SchedulerHarness;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class SchedulingObserverScenarioTest {
  private final List<String> heard = new ArrayList<>();

  private final class Notes implements SchedulingObserver {
    @Override
    public void queued(PodInfo pod, PendingPod.Place place, String event) {
      heard.add(pod.name() + " " + place + " " + event);
    }

    @Override
    public void cycleBegins(PodInfo pod, int attempt) {
      heard.add(pod.name() + " cycle " + attempt);
    }

    @Override
    public void attemptFailed(PodInfo pod, boolean unschedulable, String message) {
      heard.add(pod.name() + " " + (unschedulable ? "does not fit: " : "failed: ") + message);
    }

    @Override
    public void bound(PodInfo pod) {
      heard.add(pod.name() + " bound to " + pod.nodeName());
    }

    @Override
    public void deleted(PodInfo pod) {
      heard.add(pod.name() + " deleted");
    }
  }

  @Test
  void anAttemptThatFailedCanBeExplainedAtOnce() {
    var scheduler = new AtomicReference<Scheduler>();
    var explained = new ArrayList<Explanation>();
    SchedulingObserver asking =
        new SchedulingObserver() {
          @Override
          public void cycleBegins(PodInfo pod, int attempt) {
            explained.add(scheduler.get().explain(pod.key()).orElseThrow());
          }

          @Override
          public void attemptFailed(PodInfo pod, boolean unschedulable, String message) {
            explained.add(scheduler.get().explain(pod.key()).orElseThrow());
          }
        };
    var harness =
        new SchedulerHarness(
            builder -> builder.observer(asking), profile("default-scheduler").enable("Cpu", handle -> cpuFilter("Cpu")).build());
    scheduler.set(harness.scheduler());
    harness.given(node("n1").cpu("1").obj(), pod("p").cpu("2").obj());

    assertThat(explained).hasSize(2);
    assertThat(explained.get(1).message()).isEqualTo(explained.get(0).message()).startsWith("0/1 nodes are available");
    assertThat(explained.get(1).nodes()).isEqualTo(explained.get(0).nodes());
    harness.given(node("n2").cpu("2").obj());
    harness.advance(Duration.ofSeconds(2));
    assertThat(harness.nodeOf("p")).as("nothing was changed by asking").isEqualTo("n2");
  }

  @Test
  void anObserverHearsAPodsStoryInItsOrder() {
    var harness =
        new SchedulerHarness(
            builder -> builder.observer(new Notes()), profile("default-scheduler").enable("Cpu", handle -> cpuFilter("Cpu")).build());
    harness.given(node("n1").cpu("1").obj(), pod("p").cpu("2").obj());
    assertThat(heard).hasSize(4).startsWith("p ACTIVE UnscheduledPodAdd", "p cycle 1", "p UNSCHEDULABLE ScheduleAttemptFailure");
    assertThat(heard.get(3)).startsWith("p does not fit: 0/1 nodes are available");
    heard.clear();

    harness.given(node("n2").cpu("2").obj());
    harness.advance(Duration.ofSeconds(2));
    assertThat(heard).contains("p cycle 2").anyMatch(line -> line.endsWith(" NodeAdd")).endsWith("p bound to n2");
    assertThat(harness.nodeOf("p")).isEqualTo("n2");
  }

  @Test
  void everyObserverIsCalledEvenIfAnEarlierOneThrows() {
    var broken = new SchedulingObserver() {
      @Override
      public void bound(PodInfo pod) {
        heard.add("the first observer");
        throw new IllegalStateException("no span");
      }
    };
    var harness = new SchedulerHarness(builder -> builder.observer(broken).observer(new Notes()),
        profile("default-scheduler").enable("Cpu", handle -> cpuFilter("Cpu")).build());

    harness.given(node("n1").cpu("1").obj(), pod("p").obj());

    assertThat(heard).endsWith("the first observer", "p bound to n1");
  }

  @Test
  void eachWaitingPodEndsWithOneCallAndOtherPodsGetNone() {
    var harness = new SchedulerHarness(builder -> builder.observer(new Notes()), profile("default-scheduler")
        .enable("Cpu", handle -> cpuFilter("Cpu"))
        .enable("Slow", handle -> permit("Slow", pod -> new PermitDecision.WaitAtMost(Duration.ofMinutes(1)))).build());
    Pod running = pod("running").on("n1").obj();
    Pod foreign = pod("foreign").schedulerName("other").obj();
    Pod large = pod("large").cpu("2").obj();
    Pod inPermit = pod("in-permit").obj();
    harness.given(node("n1").cpu("1").obj(), running, foreign, large, inPermit, pod("taken").cpu("2").obj(), pod("ended").cpu("2").obj());
    heard.clear();

    harness.without(large, inPermit, foreign, running);
    harness.given(pod("ended").cpu("2").phase("Failed").obj(), pod("taken").cpu("2").on("n1").obj());
    harness.without(pod("taken").cpu("2").on("n1").obj());
    harness.advance(Duration.ofMinutes(10));

    assertThat(heard).filteredOn(line -> line.matches("\\S+ (deleted|bound .*)"))
        .containsExactly("large deleted", "in-permit deleted", "ended deleted", "taken bound to n1");
    assertThat(heard).filteredOn(line -> line.startsWith("in-permit")).containsExactly("in-permit deleted");
    assertThat(heard).endsWith("taken bound to n1");
  }
}
