package io.berth.conformance.histories;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pods of an unreachable node. Three queues have a quota of four CPUs each, and {@code stalled} runs a pod of four on that node. */
@Tag("queues")
final class NaiveSharesTest {
  private static PodFixture job(String name, String queue, int cpus) {
    return pod(name).label(QueueReader.QUEUE, queue).cpu(String.valueOf(cpus));
  }

  private static KaiQueue queue(String name) {
    KaiQueue queue = KaiQueue.of(name, "").withPriority(100);
    for (String resource : NaiveShares.RESOURCES) {
      queue = queue.withQuota(resource, resource.equals("cpu") ? 4000 : -1).withLimit(resource, -1).withWeight(resource, 1);
    }
    return queue;
  }

  /** Evaluates the cluster in which these pods run on a second node of eight CPUs, and one more waits. */
  private static void during(PodFixture running, PodFixture waiting, Consumer<NaiveShares> check) {
    Scenario.withNodes(node("lost").cpu("4"), node("other").cpu("8")).strict().inThisOrderOnly()
        .with(queue("stalled"), queue("second"), queue("third"))
        .running(job("first", "stalled", 4).on("lost"), running.on("other"))
        .when("a node is unreachable", stage -> {
          stage.changeNode("lost",
              node -> node.editOrNewSpec().addToTaints(new Taint("NoSchedule", QuotasTheme.UNREACHABLE, null, null)).endSpec());
          stage.cluster().create(waiting.obj());
          Seen seen = Seen.in(stage.world());
          List<Pod> placed = seen.all(ResourceKind.PODS).stream().filter(PodStates::hasNode).toList();
          var reader = new QueueReader(stage.world(), new NaiveFit(List.of()), true, false);
          check.accept(new NaiveShares(seen, reader, placed, List.of(), List.of(), List.of()));
        }).run();
  }

  @Test
  void theyKeepTheQuotaFromTheNextJobOfTheirQueue() {
    PodFixture next = job("next", "stalled", 4);

    during(job("guest", "second", 8), next, shares -> {
      assertThat(shares.isWithinQuota(next.obj())).isFalse();
      assertThat(shares.mayAsk(next.obj())).isFalse();
    });
  }

  @Test
  void theyDoNotMakeTheirQueueABorrower() {
    PodFixture asker = job("asker", "third", 4);
    PodFixture atQuota = job("victim", "stalled", 4);
    PodFixture aboveQuota = job("victim", "stalled", 5);

    during(atQuota, asker, shares -> assertThat(shares.borrowsFrom(asker.obj(), atQuota.obj())).isFalse());
    during(aboveQuota, asker, shares -> assertThat(shares.borrowsFrom(asker.obj(), aboveQuota.obj())).isTrue());
  }
}
