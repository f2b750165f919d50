package io.berth.app.internal.simulate.questions;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gang of two must run in one zone, and starts in {@code a}. After the loss of a node, it can start in {@code b} only as a whole. */
@Tag("gangs")
final class BrokenGangAnswersTest {
  @TempDir private Path folder;

  private static Sample gangInZoneA() {
    return new Sample().node("a1", "a", 1, "").node("a2", "a", 1, "").add("""
        {apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: g}, spec: {schedulingPolicy: {gang: {minCount: 2}},
         schedulingConstraints: {topology: [{key: topology.kubernetes.io/zone}]}}}""")
        .workload("ReplicaSet", "train", "replicas: 2", 1, "schedulingGroup: {podGroupName: g}");
  }

  /** Returns a cluster in which one member runs on {@code a1}, and the other finds {@code a2} taken. */
  private static Sample broken() {
    return gangInZoneA().node("b1", "b", 2, "").pod("other", 1, "", "nodeName: a2").pod("train-0", 1,
        "ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: train, uid: train, controller: true}]",
        "nodeName: a1, schedulingGroup: {podGroupName: g}");
  }

  private String simulate(Sample cluster, String gracePeriod, String... options) throws IOException {
    String config = new Sample().add("""
        {apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
         profiles: [{plugins: {multiPoint: {enabled: [{name: StaleGangEviction}]}},
                     pluginConfig: [{name: StaleGangEviction, args: {stalenessGracePeriod: %s}}]}]}""".formatted(gracePeriod))
        .writeTo(folder);
    Stream<String> common = Stream.of("--config", config, "--feature-gates=GenericWorkload=true,TopologyAwareWorkloadScheduling=true");
    return cluster.simulate(Stream.concat(common, Stream.of(options)).toArray(String[]::new)).out();
  }

  private String askWithZoneB(String gracePeriod, String... question) throws IOException {
    String zone = new Sample().node("b1", "b", 2, "").writeTo(folder);
    return simulate(gangInZoneA(), gracePeriod, Stream.concat(Stream.of("--apply", zone), Stream.of(question)).toArray(String[]::new));
  }

  @Test
  void aRunWaitsForTheEviction() throws IOException {
    assertThat(simulate(broken(), "5m")).contains("2 placed, 0 pending; 1 preempted").doesNotContain("may be evicted");
  }

  @Test
  void aDrainAndTheLossOfANodeWaitForIt() throws IOException {
    assertThat(askWithZoneB("5m", "--drain", "a1")).contains("1 of 1 node can be drained", "Pods: 2 moved");
    assertThat(askWithZoneB("5m", "--lose-zone", "kubernetes.io/hostname=a1")).contains("2 pods moved, 0 pending");
  }

  @Test
  void aLongGracePeriodIsAGuessUnlessTheRunHasAnEnd() throws IOException {
    assertThat(simulate(broken(), "2h")).contains("1 pending", "gang default/g: may be evicted at 2026-01-01T02:00:00Z");
    assertThat(askWithZoneB("2h", "--drain", "a1")).contains("0 of 1 node can be drained", "gang default/g: may be evicted");
    assertThat(simulate(broken(), "2h", "--until", "1h")).contains("1 pending").doesNotContain("may be evicted");
  }

  @Test
  void aGangThatIsNeverEvictedStaysBroken() throws IOException {
    assertThat(askWithZoneB("-1s", "--drain", "a1")).contains("0 of 1 node can be drained").doesNotContain("may be evicted");
  }

  @Test
  void aChangeUnderWayDoesNotLowerTheHeadroomForABrokenGang() throws IOException {
    Sample cluster = broken().pod("leaving", 0, "uid: leaving, deletionTimestamp: '2026-01-01T00:00:20Z'", "nodeName: a2");

    assertThat(simulate(cluster, "5m", "--headroom", new Sample().pod("web", 1, "", "").writeTo(folder))).contains("room for 2 more");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0s", "5m"})
  void headroomEvictsNothing(String gracePeriod) throws IOException {
    assertThat(simulate(broken(), gracePeriod, "--headroom", new Sample().pod("web", 1, "", "").writeTo(folder)))
        .contains("room for 2 more");
  }
}
