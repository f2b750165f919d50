package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A few histories with every theme; {@code conformance/histories --with all} runs any number. */
final class AllThemesPropertyTest {
  @Test
  void everyRuleHoldsWhileTheMechanismsEvictTogether() {
    Set<String> cases = new TreeSet<>();
    for (long seed = 1; seed <= 10; seed++) {
      HistoryRun.Result result = run(seed, "all");
      assertThat(result.message()).as("conformance/histories --with all --count 1 --seed %d", seed).isEmpty();
      cases.addAll(result.counts().keySet());
    }
    assertThat(cases).contains("victims: preemption", "victims: reclaim", "requests whose winners ran");
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "36, a later plan makes no preemptor preempt again",
    "86, an idle planner leaves a preemptor its nomination and devices",
    "107, a reclaim outlasts a blocking solver run",
    "138, an idle planner and a reclaim do not rewrite a nomination for ever",
    "339, a plan evicts nobody for a pod that never preempts",
    "382, no pod is bound while its shared claim moves to another node",
    "388, a later preemptor does not keep a reclaim's winner waiting",
    "402, preemption after a solver sees the pods of that moment",
    "735, winners that share a claim reserve it once",
    "748, a dry run removes the members of a group from all nodes",
    "1009, preemption after a slow PostFilter sees the devices of that moment",
    "1164, a plan leaves a preemptor alone whose turn has not come",
    "1409, no pod takes an earlier preemptor's room at the cost of a reclaim"
  })
  void mechanismsLeaveEachOthersRoomAlone(long seed, String rule) {
    assertThat(run(seed, "dra,opsche,preemption,profiles,queues,workloads").message()).as(rule).isEmpty();
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "518, a withdrawn nomination does not come back without its devices",
    "806, a resumed preemption does not adopt the victim of a reclaim",
    "912, a preemptor takes its room on a node that a later plan has closed",
    "2808, a plan keeps a group whose own profile has no queues",
    "3135, a preemptor that is evicted before its binding holds no room",
    "3474, a replacement does not keep the disk attached that its victim frees for a reclaim"
  })
  void nominationsOutlastPlansAndRestarts(long seed, String rule) {
    assertThat(run(seed, "dra,opsche,preemption,profiles,queues,volumes,workloads").message()).as(rule).isEmpty();
  }

  @ParameterizedTest(name = "{2}")
  @CsvSource({
    "4330031, 'failover,', a resumed preemptor gets the devices of victims that are gone",
    "4420227, 'failover,', the pods of a plan meet their spread constraint together",
    "4410181, '', a resize that reclaims counts once on its node",
    "4410851, '', a resize that reclaims has its room when the kubelet grants it"
  })
  void holdsAreJudgedByWhatTheirWinnersNeed(long seed, String more, String rule) {
    String themes = more + "backfill,dra,fit,groups,opsche,packing,preemption,profiles,queues,quotas,volumes,workloads";
    assertThat(run(seed, themes).message()).as(rule).isEmpty();
  }

  private static HistoryRun.Result run(long seed, String themes) {
    return HistoryRun.of(HistoryGenerator.of(seed, new HistoryGenerator.Options(8, true, Themes.named(themes))));
  }
}
