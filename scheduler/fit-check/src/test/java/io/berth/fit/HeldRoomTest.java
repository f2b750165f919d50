package io.berth.fit;

import static io.berth.fit.Samples.QUEUE;
import static io.berth.fit.Samples.newPod;
import static io.berth.fit.Samples.node;
import static io.berth.fit.Samples.replicas;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.priorityClass;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Profile;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.profile.DefaultProfile;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A check beside a scheduler with the same profile, in which a gang waits for both nodes. */
final class HeldRoomTest {
  private static final Profile PROFILE = DefaultProfile.profile().toBuilder().enable(QueueCapacity.NAME, QueueCapacity.factory())
      .disable(PrioritySort.NAME).enable(FairShare.NAME, FairShare.factory()).enable(KaiPodGroups.NAME, KaiPodGroups.factory())
      .enable(Backfill.NAME, Backfill.factory()).build();
  private static final FitQuestion EIGHT = replicas(small(), 8);

  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.builder(time, Runnable::run).admission(true).build();
  private final Scheduler scheduler = Scheduler.builder().cluster(cluster).profile(PROFILE).singleThreaded(time, time.executor()).build();

  private static PodFixture small() {
    return newPod("small", "1").label(QUEUE, "a");
  }

  private static Pod member(String name) {
    return newPod(name, "8").annotation(KaiPodGroup.ANNOTATION, "train").obj();
  }

  @BeforeEach
  void letAGangWait() {
    Pod ending = newPod("ending", "8").label(QUEUE, "a").on("n1").obj();
    ending.getSpec().setRestartPolicy("Never");
    cluster.createAll(List.of(node("n1", "8"), node("n2", "8"), priorityClass("high", 90), ending, member("train-0"), member("train-1"),
        KaiQueue.of("a", "").withLimit("cpu", -1).withLimit("memory", -1).withLimit("gpu", -1),
        KaiPodGroup.of("default", "train", "a").withMinMember(2)));
    scheduler.start();
    time.advance(Duration.ofMinutes(1));
  }

  @AfterEach
  void close() {
    scheduler.close();
  }

  private FitCheck follow() {
    return FitCheck.builder().profile(PROFILE).follow(cluster);
  }

  @Tag("slow")
  @Test
  void heldRoomIsTakenFromTheBeginningOfATurnToItsEnd() throws InterruptedException {
    try (var check = follow()) {
      assertThat(check.ask(EIGHT).fitting()).isEqualTo(8);

      time.advance(Duration.ofMinutes(6));
      long version = cluster.resourceVersion();
      FitAnswer held = check.ask(EIGHT);
      assertThat(held.fitting()).isZero();
      assertThat(held.reason().orElseThrow()).contains("room held for gang default/train");
      assertThat(held.doubts()).isEmpty();
      assertThat(check.ask(replicas(small().priorityClassName("high"), 8)).fitting()).isEqualTo(8);
      assertThat(check.ask(EIGHT.withoutPods(pod -> pod.getMetadata().getName().startsWith("train"))).fitting()).isEqualTo(8);
      assertThat(check.ask(EIGHT).fitting()).isZero();
      assertThat(cluster.resourceVersion()).isEqualTo(version);

      List.of("train-0", "train-1").forEach(name -> cluster.remove(member(name)));
      assertThat(check.ask(EIGHT).fitting()).isEqualTo(8);
    }
  }

  @Test
  void aCheckThatStartsDuringATurnAgreesWithTheScheduler() throws InterruptedException {
    time.advance(Duration.ofMinutes(6));
    try (var check = follow()) {
      assertThat(check.ask(EIGHT).fitting()).isZero();
    }

    cluster.create(small().obj());
    time.advance(Duration.ofMinutes(1));
    assertThat(cluster.pod("small").getSpec().getNodeName()).isNull();
  }

  @Test
  void aHoldThatTheCheckWouldPutElsewhereIsADoubt() throws InterruptedException {
    time.advance(Duration.ofMinutes(6));
    cluster.create(node("n3", "8"));
    try (var check = follow()) {
      assertThat(check.ask(EIGHT).doubts()).singleElement().asString().startsWith("the room that is held for pod default/train-0");
    }
  }

  @Test
  void aGangThatHasLostAMemberIsADoubt() throws InterruptedException {
    cluster.remove(cluster.pod("ending"));
    time.advance(Duration.ofMinutes(1));
    try (var check = follow()) {
      assertThat(check.ask(EIGHT).doubts()).isEmpty();

      cluster.remove(member("train-1"));

      assertThat(check.ask(EIGHT).doubts()).containsExactly("the room that may be held for a lost member of gang default/train");
    }
  }
}
