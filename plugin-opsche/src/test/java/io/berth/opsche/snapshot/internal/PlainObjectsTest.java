package io.berth.opsche.snapshot.internal;

import static io.berth.opsche.FakeCluster.replica;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pdb;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.opsche.FakeCluster;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.solver.LocalSearch;
import io.berth.opsche.solver.Problem;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PlainObjectsTest {
  private final NodeFixture n1 = node("n1").cpu("10");
  private final NodeFixture n2 = node("n2").cpu("13");

  @Test
  void theSnapshotEqualsTheSchedulersInAnyOrderOfTheObjects() {
    PodFixture[] pods = {
      replica("web", 1).on("n2"), replica("api", 2).on("n1"), replica("pending", 7), pod("alone").uid("alone").cpu("1").on("n1"),
      replica("dns", 1).namespace("kube-system").on("n1"), replica("kept", 1).label(Pods.PROTECTED_LABEL, "true").on("n2"),
      pod("job").uid("job").ownerReference("batch/v1", "Job", "job").on("n2"), replica("waiting-dns", 1).namespace("kube-system")};
    List<HasMetadata> objects = new ArrayList<>(Stream.of(pods).map(PodFixture::obj).toList());
    objects.addAll(List.of(n2.obj(), n1.obj()));

    PlanSnapshot ofScheduler = new FakeCluster().put(n1).put(n2).put(pods).reader.take();

    assertThat(describe(PlanSnapshot.of(objects))).hasSize(7).isEqualTo(describe(ofScheduler));
  }

  private static List<String> describe(PlanSnapshot snapshot) {
    return snapshot.pods().stream()
        .map(pod -> pod + " " + pod.node() + " " + pod.pin() + " " + pod.requests() + " " + pod.holds() + " " + pod.moveCost()).toList();
  }

  @Test
  void theLocalSearchSolvesPodsWithoutUidOrNamespace() {
    List<HasMetadata> objects = new ArrayList<>(List.of(n1.obj(), n2.obj()));
    for (PodFixture fixture : List.of(replica("a", 5).on("n1"), replica("b", 6).on("n2"), replica("c", 4).on("n2"), replica("d", 7))) {
      objects.add(fixture.obj().edit().editMetadata().withUid(null).withNamespace(null).endMetadata().build());
    }

    Plan plan = new LocalSearch().solveNow(Problem.of(PlanSnapshot.of(objects)));

    assertThat(plan.steps()).hasSize(2).anyMatch(step -> step.isPlacement() && step.pod().info().key().equals("default/d"));
  }

  @Test
  void finishedAndGatedPodsAreLeftOut() {
    Pod gated = replica("gated", 1).obj().edit().editSpec().addNewSchedulingGate("later").endSpec().build();

    assertThat(PlanSnapshot.of(List.of(n1.obj(), gated, replica("done", 1).phase("Succeeded").on("n1").obj(), replica("web", 1).obj()))
        .pods()).map(SnapshotPod::uid).containsExactly("web");
  }

  @Test
  void inputThatWouldBeIgnoredIsRefused() {
    assertRefused("WhatIf.plan", pdb("web").obj());
    assertRefused("has resource claims", pod("gpu").claims("gpu").obj());
    assertRefused("n9, which was not given", replica("web", 1).on("n9").obj());
    assertRefused("node n1 is given twice", n1.obj(), n1.obj());
    assertRefused("the UID same is given twice", pod("a").uid("same").obj(), pod("b").uid("same").obj());
  }

  private static void assertRefused(String message, HasMetadata... objects) {
    assertThatIllegalArgumentException().isThrownBy(() -> PlanSnapshot.of(List.of(objects))).withMessageContaining(message);
  }
}
