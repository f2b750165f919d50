package io.berth.conformance.profiles;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.dynamicresources.GpuPacking;
import io.berth.framework.CycleState;
import io.berth.framework.Profile;
import io.berth.framework.ScorePlugin;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.watches.ForwardingCluster;
import io.berth.profile.DefaultProfile;
import io.berth.scenario.Replay;
import io.berth.scenario.ScenarioAssertions;
import io.berth.scheduler.Scheduler;
import io.berth.services.internal.base.AdmissionFailures;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.record.ClusterRecorder;
import io.berth.simulator.record.RecordingReader;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The read of a pod that vanishes before its admission, and the memory of it. The test plays the kubelets; a plugin prefers n1 to n2. */
final class VanishedPodsTest {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.on(time);
  private final List<String> reads = new ArrayList<>();
  private final List<String> nodeEvents = new ArrayList<>();
  private CompletableFuture<Boolean> answers = CompletableFuture.completedFuture(true);
  private @Nullable Scheduler scheduler;
  private boolean watchesFailedPods;
  private int pods;

  private static final class FirstNodes implements ScorePlugin {
    @Override
    public String name() {
      return "FirstNodes";
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
      return node.name().equals("n1") ? 100 : node.name().equals("n2") ? 50 : 0;
    }
  }

  private static DefaultProfile.Builder plain() {
    return DefaultProfile.builder(Profile.DEFAULT_SCHEDULER_NAME).enable("FirstNodes", _ -> new FirstNodes());
  }

  private static Profile packing() {
    return plain().enable(GpuPacking.NAME, GpuPacking.factory()).build();
  }

  private void start(Profile profile) {
    List.of("n1", "n2").forEach(name -> cluster.create(node(name).cpu("1000").obj()));
    var observed = new ForwardingCluster(cluster) {
      @Override
      public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> get(ObjectRef<T> object) {
        reads.add(object.name());
        return answers.thenCompose(_ -> super.get(object));
      }

      @Override
      public Watch watchPodsExcept(List<String> phases, EventSink<Pod> sink) {
        return super.watchPodsExcept(watchesFailedPods ? List.of() : phases, sink);
      }

      @Override
      public void event(ObjectRef<?> regarding, EventNote note) {
        nodeEvents.add(regarding.kind().kind() + " " + regarding.name() + " " + note.reason() + ": " + note.note());
      }
    };
    scheduler = Scheduler.builder().cluster(observed).timers(time).schedulingExecutor(time.executor()).workExecutor(time.executor())
        .profile(profile).build();
    scheduler.start();
    pass(Duration.ofSeconds(1));
  }

  @AfterEach
  void close() {
    if (scheduler != null) {
      scheduler.close();
    }
    pass(Duration.ofSeconds(1));
  }

  private void pass(Duration duration) {
    time.runUntil(time.now().plus(duration));
  }

  private PodFixture replica() {
    return replicaOf("serve");
  }

  private PodFixture replicaOf(String owner) {
    return pod("p" + pods++).cpu("10m").ownerReference("apps/v1", "ReplicaSet", owner);
  }

  private PodFixture statefulPod() {
    return pod("p" + pods++).cpu("10m").ownerReference("apps/v1", "StatefulSet", "db");
  }

  private Pod place(PodFixture pod) {
    Pod created = cluster.create(pod.obj());
    pass(Duration.ofSeconds(1));
    return requireNonNull(cluster.get(created));
  }

  private String nodeOf(PodFixture pod) {
    return place(pod).getSpec().getNodeName();
  }

  private void setStatus(Pod pod, String phase, @Nullable String reason) {
    cluster.update(requireNonNull(cluster.get(pod)).edit().editStatus().withPhase(phase).withReason(reason)
        .withStartTime(time.now().toString()).endStatus().build());
  }

  /** Returns the node that has rejected the pod. */
  private String reject(PodFixture fixture) {
    Pod pod = place(fixture);
    setStatus(pod, "Failed", "UnexpectedAdmissionError");
    pass(Duration.ofSeconds(1));
    return pod.getSpec().getNodeName();
  }

  @Test
  void aReplacementIgnoresAScoreAndItsNomination() {
    start(packing());

    assertThat(reject(replica())).isEqualTo("n1");
    assertThat(nodeOf(replica())).isEqualTo("n2");
    assertThat(nodeOf(replica().nominatedNodeName("n1"))).isEqualTo("n2");
    assertThat(reads).containsExactly("p0");
  }

  @Test
  void thePlainProfileReadsNothingAndRecordsNoEvent() {
    start(plain().build());
    reject(replica());

    assertThat(nodeOf(replica())).isEqualTo("n1");
    assertThat(reads).isEmpty();
    assertThat(nodeEvents).isEmpty();
  }

  @Test
  void otherWorkloadsAndNamespacesAreNotSteered() {
    start(packing());
    reject(replica());

    assertThat(nodeOf(replicaOf("other"))).isEqualTo("n1");
    assertThat(nodeOf(replica().namespace("tenant"))).isEqualTo("n1");
  }

  @Test
  void aReplacementThatArrivesBeforeTheAnswerGoesElsewhereAtOnce() {
    start(packing());
    answers = new CompletableFuture<>();
    reject(replica());

    assertThat(nodeOf(replica())).isEqualTo("n2");
    assertThat(nodeEvents).isEmpty();
  }

  @Test
  void aPodWhoseContainersHaveFailedLeavesNoTrace() {
    start(packing());
    setStatus(place(replica()), "Failed", null);
    pass(Duration.ofSeconds(1));

    assertThat(nodeOf(replica())).isEqualTo("n1");
    assertThat(nodeEvents).isEmpty();
  }

  @Test
  void podsThatWereAdmittedOrDeletedOrHaveNoControllerAreNotRead() {
    start(packing());
    Pod running = place(replica());
    Pod deleted = place(replica().finalizer("example.com/keep"));
    setStatus(running, "Running", null);
    cluster.delete(deleted);
    pass(Duration.ofSeconds(1));
    setStatus(running, "Failed", "Evicted");
    setStatus(deleted, "Failed", "Evicted");
    reject(pod("bare"));

    assertThat(reads).isEmpty();
  }

  @Test
  void podsThatCannotBeReadCountFromTheSecondOn() {
    start(packing());
    for (int i = 0; i < 2; i++) {
      Pod pod = place(statefulPod());
      assertThat(pod.getSpec().getNodeName()).isEqualTo("n1");
      cluster.remove(pod);
      pass(Duration.ofSeconds(1));
    }

    assertThat(nodeOf(statefulPod())).isEqualTo("n2");
  }

  @Test
  void forceDeletedReplicasLeaveNoTrace() {
    start(packing());
    for (int i = 0; i < 2; i++) {
      cluster.remove(place(replica()));
      pass(Duration.ofSeconds(1));
    }

    assertThat(nodeOf(replica())).isEqualTo("n1");
    assertThat(nodeEvents).isEmpty();
  }

  @Test
  void podsThatAreEvictedWithoutAGracePeriodAreNotRead() {
    start(packing());
    for (int i = 0; i < 2; i++) {
      cluster.evict(ObjectRef.of(ResourceKind.PODS, place(statefulPod())), 0L);
      pass(Duration.ofSeconds(1));
    }

    assertThat(cluster.list(ResourceKind.PODS)).isEmpty();
    assertThat(nodeOf(statefulPod())).isEqualTo("n1");
    assertThat(reads).isEmpty();
  }

  @Test
  void aRejectionThatArrivesAsAnUpdateCountsAtOnceWithoutARead() {
    watchesFailedPods = true;
    start(packing());
    Pod pod = place(statefulPod());
    setStatus(pod, "Failed", "UnexpectedAdmissionError");
    cluster.remove(pod);
    pass(Duration.ofSeconds(1));

    assertThat(nodeOf(statefulPod())).isEqualTo("n2");
    assertThat(reads).isEmpty();
  }

  @Test
  void replicasThatOneFaultRejectsCountAsOneFailure() {
    start(packing());
    for (Pod pod : List.of(place(replica()), place(replica()), place(replica()), place(replica()))) {
      setStatus(pod, "Failed", "UnexpectedAdmissionError");
      pass(Duration.ofSeconds(1));
    }
    assertThat(nodeOf(replica())).isEqualTo("n2");

    pass(Duration.ofMinutes(5));
    assertThat(nodeOf(replica())).isEqualTo("n1");
  }

  @Test
  void twoThousandVanishedPodsCauseFewReadsAtATimeAndOneEvent() {
    start(packing());
    answers = new CompletableFuture<>();
    List<Pod> all = new ArrayList<>();
    for (int i = 0; i < 2000; i++) {
      all.add(cluster.create(replicaOf("set" + i).node("n1").obj()));
    }
    all.forEach(pod -> setStatus(pod, "Failed", "OutOfpods"));
    pass(Duration.ofSeconds(1));
    assertThat(reads).hasSize(2);

    answers.complete(true);
    pass(Duration.ofSeconds(1));
    assertThat(reads).hasSize(502);
    assertThat(nodeEvents).containsExactly("Node n1 FailedAdmission: The kubelet has rejected a pod with the reason OutOfpods; "
        + "the pods of that workload now prefer other nodes");
  }

  @Test
  void thePeriodDoublesFromFiveMinutesUpToAnHour() {
    start(packing());
    for (int minutes : List.of(5, 10, 20, 40, 60, 60)) {
      assertThat(reject(replica())).isEqualTo("n1");
      pass(Duration.ofMinutes(minutes).minusSeconds(5));
      assertThat(nodeOf(replica())).isEqualTo("n2");
      pass(Duration.ofSeconds(5));
    }
    assertThat(nodeEvents).hasSize(6);
  }

  @Test
  void aJobsFirstPeriodOutlastsItsLongestBackOff() {
    start(packing());
    reject(pod("first").ownerReference("batch/v1", "Job", "train"));
    pass(Duration.ofMinutes(11));

    assertThat(nodeOf(pod("second").ownerReference("batch/v1", "Job", "train"))).isEqualTo("n2");
  }

  @Test
  void onlyAPodThatWasBoundAfterTheRejectionClearsTheNode() {
    start(packing());
    Pod sibling = place(replica());
    reject(replica());
    setStatus(sibling, "Running", null);
    assertThat(nodeOf(replica().cpu("999"))).isEqualTo("n2");

    Pod retry = place(replica().cpu("2"));
    assertThat(retry.getSpec().getNodeName()).isEqualTo("n1");
    setStatus(retry, "Running", null);
    assertThat(nodeOf(replica())).isEqualTo("n1");
  }

  @Test
  void ifAllNodesHaveRejectedItAWorkloadTriesThemInTurn() {
    start(packing());

    assertThat(List.of(reject(replica()), reject(replica()), reject(replica()), reject(replica()))).containsExactly("n1", "n2", "n1", "n2");
  }

  @Test
  void theOldestWorkloadIsForgottenAfterTwoThousandOthers() {
    start(packing());
    reject(replica());
    for (int i = 0; i < 2000; i++) {
      cluster.remove(cluster.create(replicaOf("set" + i).node("n1").obj()));
    }

    assertThat(nodeOf(replica())).isEqualTo("n1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplayDecidesAsRecorded(boolean anonymised) throws Exception {
    var file = new ByteArrayOutputStream();
    ClusterRecorder recorder = ClusterRecorder.start(cluster, time::now, Runnable::run, file, anonymised);
    Profile profile = DefaultProfile.builder(Profile.DEFAULT_SCHEDULER_NAME).enable(GpuPacking.NAME, GpuPacking.factory()).build();
    start(profile);
    place(pod("filler").cpu("500").node("n2"));
    assertThat(reject(replica())).isEqualTo("n1");
    assertThat(nodeOf(replica())).isEqualTo("n2");
    recorder.end();

    ScenarioAssertions.assertThat(Replay.of(RecordingReader.read(new ByteArrayInputStream(file.toByteArray())))
        .using(GpuPacking.NAME, GpuPacking.factory()).run()).hasPods(2).placesPodsAsRecorded();
  }

  @Test
  void aMissingSandboxIsRememberedDespiteAnAdmissionAndAShorterFailure() {
    var failures = new AdmissionFailures(time);
    failures.lackedSandbox(replica().node("n1").info(), time.now().plus(Duration.ofMinutes(30)));

    PodInfo retry = replica().node("n1").info();
    failures.bound(retry);
    failures.admitted(retry);
    PodInfo rejected = replica().node("n2").info();
    failures.suspect(rejected);
    failures.conclude(rejected, AdmissionFailures.Finding.REJECTED);

    pass(Duration.ofMinutes(89));
    assertThat(failures.avoidedBy(List.of(replica().info()))).contains("n1");
    pass(Duration.ofMinutes(1));
    assertThat(failures.avoidedBy(List.of(replica().info()))).isEmpty();
  }
}
