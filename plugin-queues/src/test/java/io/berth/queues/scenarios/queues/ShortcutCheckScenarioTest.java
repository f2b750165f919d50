package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.testkit.Fixtures.node;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.model.PodInfo;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.scenario.Scenario;
import io.berth.services.internal.SchedulerServices;
import io.berth.testkit.NodeFixture;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The module's scenarios run with the check of shortcuts, so a question with an effect fails them. */
final class ShortcutCheckScenarioTest {
  private static final class OneToken implements PreemptionExtensions {
    private boolean isUsed;

    @Override
    public String name() {
      return "OneToken";
    }

    @Override
    public PreemptionEligibility mayPreempt(PodInfo preemptor) {
      boolean wasUsed = isUsed;
      isUsed = true;
      return wasUsed ? PreemptionEligibility.notEligible("the token is used") : PreemptionEligibility.ELIGIBLE;
    }
  }

  @Test
  void aQuestionThatUsesUpATokenIsFound() {
    Scenario scenario = cluster(1).using("OneToken", handle -> new OneToken()).with(queue("a", "", 1))
        .running(in("a", "low", 1).on("n0")).arrives(in("a", "high", 1).priority(50)).after(SETTLE);
    assertThatThrownBy(scenario::run).hasMessageContaining("mayPreempt of OneToken").hasMessageContaining("asking again");
  }

  /** The end gains the gang nothing, and the taint concerns only its worker. The check of spared cycles needs no exception for that. */
  @Test
  void aGangStartsIfAnEndCoincidesWithAnEventForOneOfItsMembers() {
    cluster(FairShareSettings.withoutMinRuntimes(Map.of()), 2, 1)
        .using(KaiPodGroups.NAME, handle -> {
          SchedulerServices.of(handle).rules.update(rules -> rules.withEqualPodsFollowingFrom(1));
          return KaiPodGroups.factory().create(handle);
        })
        .with(queue("a", "", 16), KaiPodGroup.of("default", "ray", "a").withMinMember(2),
            tainted().taint("booting", "", "NoSchedule").obj())
        .running(in("a", "small", 1).on("n1"))
        .arrives(in("a", "head", 2).annotation(KaiPodGroup.ANNOTATION, "ray"),
            in("a", "worker", 4).annotation(KaiPodGroup.ANNOTATION, "ray").toleration("gpu"))
        .after(SETTLE).then(SharedCluster.placed("worker", 0))
        .when("a pod ends while the node loses a taint", stage -> {
          stage.cluster().remove(requireNonNull(stage.cluster().pod("small")));
          stage.cluster().update(tainted().obj());
        })
        .after(SETTLE).then(SharedCluster.placed("worker", 1))
        .run();
  }

  private static NodeFixture tainted() {
    return node("large").resource(SharedCluster.GPU, "4").taint("gpu", "", "NoSchedule");
  }
}
