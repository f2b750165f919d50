package io.berth.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.Berth;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Small clusters with real workloads, judged by which jobs start and which are evicted. Each {@code cluster.yaml} tells its story. */
@Tag("queues")
final class QueuePromisesTest {
  private static final String STORIES = "src/test/resources/promises/";
  private static final String GPU_CLUSTER = "../examples/config/gpu-cluster.yaml";
  private static final String KAI_RULES = STORIES + "kai-rules.yaml";

  private final Map<String, List<Integer>> startMinutes = new HashMap<>();
  // The workload of each evicted pod, and of each pod that has finished.
  private final List<String> victims = new ArrayList<>();
  private final List<String> finished = new ArrayList<>();

  @Test
  void aBorrowerStaysOutOfTheRoomThatAnOwnerIsAboutToReclaim() {
    play("borrower-slips-in-before-reclaim", GPU_CLUSTER, "20h30m");

    assertThat(startsOf("owner")).isNotEmpty();
    assertThat(victims).doesNotContain("old", "small");
  }

  @Test
  void aGangIsNotOvertakenWhileClaimsAreReleased() {
    play("claims-let-best-effort-overtake", GPU_CLUSTER, "70m");

    assertThat(startsOf("next").get(0)).isLessThanOrEqualTo(62);
    assertThat(startsOf("filler")).isEmpty();
  }

  @Test
  void aDepartmentHasOnlyItsPartOfTheQuotaInEachPool() {
    play("department-in-two-pools", GPU_CLUSTER, "2h");

    assertThat(startsOf("owner").get(0)).isLessThanOrEqualTo(35);
    assertThat(victims).doesNotContain("small");
  }

  @Test
  void anySpareWorkersOfASubgroupMayLeaveAlone() {
    play("early-worker-takes-whole-gang", GPU_CLUSTER, "70m");

    assertThat(startsOf("owner")).isNotEmpty();
    assertThat(victims).doesNotContain("head", "late");
  }

  @Test
  void aSpareWorkerGoesBeforeAWholeGang() {
    play("gang-evicted-beside-spare-worker", KAI_RULES, "10h10m");

    assertThat(startsOf("owner")).isNotEmpty();
    assertThat(victims).containsExactlyInAnyOrder("elastic");
  }

  @Test
  void aCpuQuotaOfZeroDoesNotVoidAGpuQuota() {
    play("gpu-quota-lost-to-cpu-share", GPU_CLUSTER, "90m");

    assertThat(startsOf("owner").get(2)).isLessThanOrEqualTo(65);
  }

  @Test
  void aGangGetsItsQuotaWhileASiblingsLoanFillsTheDepartmentsLimit() {
    play("sibling-fills-the-memory-limit", GPU_CLUSTER, "70m");

    assertThat(startsOf("owner")).containsExactly(60, 60);
    assertThat(victims).containsExactlyInAnyOrder("borrower", "sibling");
  }

  @Test
  void aTurnYieldsToAnEarlierJobOfTheSameShape() {
    play("later-job-inherits-the-turn", GPU_CLUSTER, "6h20m");

    assertThat(startsOf("first").get(0)).isLessThanOrEqualTo(362);
  }

  @Test
  void anOwnerWaitsForAMuchCheaperVictim() {
    play("old-job-pays-for-young-borrower", GPU_CLUSTER, "20h10m");

    assertThat(startsOf("owner")).isNotEmpty();
    assertThat(victims).doesNotContain("old");
  }

  @Test
  void preemptionsEarnNoProtectionAgainstAnOwner() {
    play("own-preemptions-shield-a-borrower", GPU_CLUSTER, "3h");

    assertThat(startsOf("owner").get(0)).isLessThanOrEqualTo(45);
  }

  @Test
  void jobsHaveTurnsAtOnceUnderALimitThatHoldsBoth() {
    play("parent-limit-stops-parallel-turns", GPU_CLUSTER, "70m");

    assertThat(startsOf("bigt").get(0)).isLessThanOrEqualTo(50);
  }

  @Tag("slow")
  @Test
  void aJobThatFitsIsChargedBeforeALaterOneReclaims() {
    play("reclaim-just-before-own-job-starts", GPU_CLUSTER, "310m");

    assertThat(startsOf("second").get(0)).isLessThanOrEqualTo(305);
    assertThat(victims).isEmpty();
  }

  @Test
  void aSpareSubgroupLeavesWithoutItsGang() {
    play("spare-subgroup-takes-whole-gang", GPU_CLUSTER, "70m");

    assertThat(startsOf("owner")).isNotEmpty();
    assertThat(victims).hasSize(2).containsOnly(victims.get(0));
  }

  @Test
  void anOwnerReclaimsFromBorrowersOfAnotherPool() {
    play("stray-pods-keep-owner-out", GPU_CLUSTER, "1h");

    assertThat(startsOf("train").get(0)).isLessThanOrEqualTo(15);
    assertThat(victims).containsExactlyInAnyOrder("old", "old");
  }

  @Test
  void aTeamWithinItsQuotaKeepsItsYoungestJob() {
    play("team-within-quota-is-the-victim", GPU_CLUSTER, "6h");

    assertThat(startsOf("owner").get(0)).isLessThanOrEqualTo(305);
    assertThat(victims).doesNotContain("innocent").containsOnly(victims.get(0));
  }

  @Test
  void theSiblingThatBorrowsIsTheOnlyVictim() {
    play("team-within-quota-pays-for-sibling", GPU_CLUSTER, "5h20m");

    assertThat(startsOf("owner").get(0)).isLessThanOrEqualTo(305);
    assertThat(victims).containsExactlyInAnyOrder("greedy");
  }

  @Test
  void aTurnYieldsToABrokenGang() {
    play("turn-takes-node-of-broken-gang", GPU_CLUSTER, "80m");

    assertThat(startsOf("gang").get(2)).isLessThanOrEqualTo(65);
    assertThat(startsOf("gang")).hasSize(3);
    assertThat(startsOf("fill")).isEmpty();
  }

  @Tag("slow")
  @Test
  void anOwnVictimThatWouldRestartFreesNoQuota() {
    play("two-jobs-evict-each-other-for-ever", GPU_CLUSTER, "12h");

    assertThat(finished).contains("abig", "bbig");
    assertThat(victims).filteredOn(job -> job.endsWith("big")).hasSizeLessThan(2);
  }

  @Test
  void giversAreRankedAnewAfterEachVictim() {
    play("victim-reclaims-in-turn", KAI_RULES, "70m");

    assertThat(startsOf("owner")).isNotEmpty();
    assertThat(victims).hasSize(4);
  }

  private List<Integer> startsOf(String workload) {
    return startMinutes.computeIfAbsent(workload, _ -> new ArrayList<>());
  }

  private void play(String story, String configuration, String until) {
    var report = new StringWriter();
    var errors = new StringWriter();
    Berth.command().execute(new PrintWriter(report), new PrintWriter(errors), "simulate", STORIES + story + "/cluster.yaml",
        "--script", STORIES + story + "/script.yaml", "--config", configuration, "--until", until, "--timeline", "-o", "json",
        "--feature-gates=DRAPreemption=true");
    assertThat(report.toString()).as("the report, after: %s", errors).isNotEmpty();
    for (JsonNode event : JsonMapper.shared().readTree(report.toString()).required("timeline")) {
      String workload = event.path("pod").asString("").replaceFirst("-.*", "");
      switch (event.required("what").asString()) {
        case "bound" -> startsOf(workload).add((int) (event.required("seconds").asDouble() / 60));
        case "preempted" -> victims.add(workload);
        case "ended" -> finished.add(workload);
        default -> {
        }
      }
    }
  }
}
