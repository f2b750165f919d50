package io.berth.app.internal.simulate.workloads;

import static io.berth.app.internal.simulate.WhatIf.node;
import static io.berth.app.internal.simulate.WhatIf.podEvents;
import static io.berth.app.internal.simulate.WhatIf.workload;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.WhatIf;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rollouts by each strategy. Pods take 30 s to terminate. */
class RolloutScenarioTest {
  private final WhatIf run;

  RolloutScenarioTest(@TempDir Path folder) {
    run = new WhatIf(folder);
  }

  private Ran newImage(String nodes, String kind, String spec) {
    String old = workload(kind, "w", spec);
    return run.apply(nodes + old, old.replace("app:1", "app:2"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      rollingUpdate: {maxSurge: 1, maxUnavailable: 0}    | 0s +w, 10s +w, 40s -w, 50s -w
      rollingUpdate: {maxSurge: 100%, maxUnavailable: 0} | 0s +w, 0s +w, 40s -w, 40s -w
      rollingUpdate: {maxSurge: 0, maxUnavailable: 1}    | 0s +w, 10s +w, 30s -w, 40s -w
      type: Recreate                                     | 30s -w, 30s -w, 30s +w, 30s +w
      """)
  void aDeploymentFollowsItsStrategy(String strategy, String events) {
    String old = workload("Deployment", "w", "replicas: 2, strategy: {" + strategy + "}");

    Ran ran = run.apply(node("n1", 8) + old, old.replace("app:1", "app:2").replace("replicas", "minReadySeconds: 10, replicas"));

    assertThat(String.join(", ", podEvents(ran))).isEqualTo(events);
    assertThat(ran.out()).contains("Pods: 2 added, 2 removed\n").doesNotContain("Incomplete");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      type: RollingUpdate                | 30s -w-2, 30s +w-2, 1m -w-1, 1m +w-1, 1m30s -w-0, 1m30s +w-0
      rollingUpdate: {partition: 2}      | 30s -w-2, 30s +w-2
      rollingUpdate: {maxUnavailable: 2} | 30s -w-2, 30s -w-1, 30s +w-1, 30s +w-2, 1m -w-0, 1m +w-0
      type: Recreate                     | 30s -w-0, 30s -w-1, 30s -w-2, 30s +w-0, 30s +w-1, 30s +w-2
      type: OnDelete                     | ''
      """)
  void aStatefulSetFollowsItsStrategy(String strategy, String events) {
    Ran ran = newImage(node("n1", 8), "StatefulSet", "replicas: 3, updateStrategy: {" + strategy + "}");

    assertThat(String.join(", ", podEvents(ran))).isEqualTo(events);
    assertThat(ran.out()).doesNotContain("Incomplete");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      type: RollingUpdate                             | 30s -w, 30s +w, 1m -w, 1m +w     | Pods: 2 replaced
      rollingUpdate: {maxUnavailable: 51%}            | 30s -w, 30s -w, 30s +w, 30s +w   | Pods: 2 replaced
      rollingUpdate: {maxSurge: 1, maxUnavailable: 0} | 0s +w, 0s +w, 30s -w, 30s -w     | Pods: 2 added, 2 removed
      type: OnDelete                                  | ''                               | No pod changes.
      """)
  void aDaemonSetFollowsItsStrategy(String strategy, String events, String summary) {
    Ran ran = newImage(node("n1", 2) + node("n2", 2), "DaemonSet", "updateStrategy: {" + strategy + "}");

    assertThat(String.join(", ", podEvents(ran))).isEqualTo(events);
    assertThat(ran.out()).contains(summary).doesNotContain("Incomplete");
  }

  @Test
  void aSurgeWithoutRoomStopsTheRollout() {
    assertThat(newImage(node("n1", 2), "Deployment", "replicas: 2").out())
        .contains("Pods: 1 does not fit\n", "Deployment default/w: the rollout is incomplete: 1 of 2 pods updated, 2 available\n");
    String surge = "updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}";
    assertThat(newImage(node("n1", 1) + node("n2", 1), "DaemonSet", surge).out())
        .contains("Pods: 1 does not fit\n", "DaemonSet default/w: the rollout is incomplete: 0 of 2 pods updated, 2 available\n");
  }

  @Test
  void largerPodsMoveOrNoLongerFit() {
    String old = workload("StatefulSet", "db", "replicas: 3");

    Ran ran = run.apply(node("n1", 3) + old, node("n2", 4) + old.replace("cpu: 1", "cpu: 4"));

    assertThat(ran.out()).contains("""
        Changes
        created: Node n2
        configured: StatefulSet default/db
        CHANGE          NAMESPACE  POD   NODE
        no longer fits  default    db-1  n1 -> (pending)
        moved           default    db-2  n1 -> n2
        Pods: 1 no longer fits, 1 moved

        Incomplete workloads
        StatefulSet default/db: the rollout is incomplete: 2 of 3 pods updated, 2 available
        """);
  }

  @Test
  void aPausedDeploymentScalesButDoesNotRoll() {
    String old = workload("Deployment", "w", "replicas: 2");

    Ran ran = run.apply(node("n1", 8) + old, old.replace("app:1", "app:2").replace("replicas: 2", "replicas: 3, paused: true"));

    assertThat(ran.out()).contains("Pods: 1 added\n", "the rollout is paused: 0 of 3 pods updated, 3 available");
  }

  @Test
  void scalingAStuckRolloutIsProportional() {
    String old = workload("Deployment", "w", "replicas: 10, strategy: {rollingUpdate: {maxSurge: 3, maxUnavailable: 2}}");
    run.file("huge.yaml", old.replace("cpu: 1", "cpu: 99"));

    Ran ran = run.script(node("n1", 50) + old, "at: 1s, apply: huge.yaml", "at: 1m, scale: deployment/w, replicas: 15");

    assertThat(ran.out()).contains("7 of 15 pods updated, 11 available");
  }

  @Test
  void aPodBelowThePartitionReturnsWithTheOldTemplate() {
    String old = workload("StatefulSet", "db", "replicas: 2, updateStrategy: {rollingUpdate: {partition: 1}}");
    run.file("larger.yaml", old.replace("cpu: 1", "cpu: 4"));

    Ran ran = run.script(node("n1", 10) + old, "at: 1s, apply: larger.yaml", "at: 1m, delete: pod/db-0");

    assertThat(ran.out()).contains("1m  default/db-0 arrives", "5 (50%)");
  }
}
