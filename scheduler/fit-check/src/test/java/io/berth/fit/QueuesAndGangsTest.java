package io.berth.fit;

import static io.berth.fit.Samples.QUEUE;
import static io.berth.fit.Samples.about;
import static io.berth.fit.Samples.gpuClass;
import static io.berth.fit.Samples.gpus;
import static io.berth.fit.Samples.headroom;
import static io.berth.fit.Samples.loadWithQueues;
import static io.berth.fit.Samples.newPod;
import static io.berth.fit.Samples.node;
import static io.berth.fit.Samples.nodes;
import static io.berth.fit.Samples.oneGpu;
import static io.berth.fit.Samples.parse;
import static io.berth.fit.Samples.replicas;
import static io.berth.fit.Samples.unusedClaim;
import static io.berth.fit.Samples.withClaim;
import static io.berth.fit.Samples.withGpu;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.priorityClass;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.objects.internal.ModelJson;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("queues")
@Tag("gangs")
final class QueuesAndGangsTest {
  private static PodFixture member(String name, String cpu) {
    return newPod(name, cpu).annotation(KaiPodGroup.ANNOTATION, "job");
  }

  private static List<KaiPodGroup> gang(int minimum) {
    return List.of(KaiPodGroup.of("default", "job", "a").withMinMember(minimum));
  }

  private static KaiQueue queue(String name) {
    return KaiQueue.of(name, "").withLimit("cpu", -1).withLimit("memory", -1).withLimit("gpu", -1);
  }

  @Test
  void aQueuesLimitCountsTheEarlierPodsOfTheQuestion() throws InterruptedException {
    try (var check = loadWithQueues(node("n1", "16"), queue("a").withLimit("cpu", 4000),
        pod("running").label(QUEUE, "a").cpu("1").on("n1").obj())) {
      FitQuestion room = headroom(newPod("web", "1").label(QUEUE, "a"));

      assertThat(check.ask(room).fitting()).isEqualTo(3);
      assertThat(check.ask(room).reason().orElseThrow()).contains("limit");
      assertThat(check.ask(room.withoutPods(pod -> true)).fitting()).isEqualTo(4);
      assertThat(check.ask(room.with(List.of(queue("a").withLimit("cpu", 6000)))).fitting()).isEqualTo(5);
      assertThat(check.ask(room).fitting()).isEqualTo(3);
    }
  }

  @Test
  void aQueueThatFabric8ParsesAsAGenericResourceCounts() throws InterruptedException {
    var generic = ModelJson.shared().convertValue(queue("a").withLimit("cpu", 2000), GenericKubernetesResource.class);
    try (var check = loadWithQueues(node("n1", "16"), generic)) {
      assertThat(check.ask(headroom(newPod("web", "1").label(QUEUE, "a"))).fitting()).isEqualTo(2);
    }
  }

  @Test
  void theFirstQuestionAboutAPodWithAnOwnerHasTheOwnersQueue() throws InterruptedException {
    var owner = parse(Job.class, "{'metadata': {'name': 'train', 'namespace': 'default', 'uid': 'u', 'labels': {'" + QUEUE + "': 'a'}}}");
    Pod owned = newPod("worker", "3").obj().edit().editMetadata().addNewOwnerReference().withApiVersion("batch/v1").withKind("Job")
        .withName("train").withUid("u").withController(true).endOwnerReference().endMetadata().build();
    try (var check = loadWithQueues(node("n1", "16"), queue("a").withLimit("cpu", 2000), owner)) {
      assertThat(check.ask(FitQuestion.ofPods(List.of(owned))).reason().orElseThrow()).contains("limit");
    }
    try (var check = loadWithQueues(node("n1", "16"))) {
      assertThat(check.ask(FitQuestion.ofPods(List.of(owned))).reason()).isEmpty();
    }
  }

  @Test
  void aGangFitsWithItsMinimumOrNotAtAll() throws InterruptedException {
    try (var check = loadWithQueues(node("n1", "2"), node("n2", "1"), queue("a"))) {
      FitQuestion four = replicas(member("worker", "1"), 4);

      assertThat(check.ask(four.with(gang(4))).fitting()).isZero();
      assertThat(check.ask(four.with(gang(4))).reason().orElseThrow()).contains("needs 4 pods, but only 3 fit");
      assertThat(check.ask(four.with(gang(2))).fitting()).isEqualTo(3);
      assertThat(check.ask(four).reason().orElseThrow()).contains("job", "does not exist");
    }
  }

  @Test
  void theWorkersOfAPyTorchJobFitTogetherOrNotAtAll() throws InterruptedException {
    var job = parse(GenericKubernetesResource.class, "{'apiVersion': 'kubeflow.org/v1', 'kind': 'PyTorchJob', 'metadata': {'name': 'j', "
        + "'namespace': 'default', 'uid': 'j', 'labels': {'" + QUEUE + "': 'a'}}, "
        + "'spec': {'pytorchReplicaSpecs': {'Worker': {'replicas': 3, 'template': {}}}}}");
    PodFixture worker = newPod("worker", "1").ownerReference("kubeflow.org/v1", "PyTorchJob", "j")
        .label("training.kubeflow.org/job-name", "j").label("training.kubeflow.org/replica-type", "worker");
    try (var check = loadWithQueues(node("n1", "2"), queue("a"), job)) {
      var answer = check.ask(replicas(worker, 3));

      assertThat(answer.fitting()).isZero();
      assertThat(answer.reason().orElseThrow()).contains("needs 3 pods, but only 2 fit");
    }
  }

  @Test
  void aGangOfUnequalMembersIsSearchedTogether() throws InterruptedException {
    try (var check = loadWithQueues(node("n1", "4"), node("n2", "2"), queue("a"))) {
      assertThat(nodes(check.ask(about(member("a-small", "2"), member("b-large", "4")).with(gang(2))))).containsExactly("n2", "n1");
    }
  }

  private static ResourceClaimTemplate twoOrOne() {
    return parse(ResourceClaimTemplate.class, """
        {'metadata': {'name': 'two-or-one'}, 'spec': {'spec': {'devices': {'requests': [{'name': 'gpu', 'firstAvailable': [
          {'name': 'two', 'deviceClassName': 'gpu', 'count': 2}, {'name': 'one', 'deviceClassName': 'gpu'}]}]}}}}""");
  }

  private static FitQuestion gangWithAlternatives(int members) {
    PodFixture worker = member("worker", "1")
        .podResourceClaims(new PodResourceClaimBuilder().withName("gpu").withResourceClaimTemplateName("two-or-one").build());
    return replicas(worker, members).with(gang(members));
  }

  @Tag("slow")
  @Test
  void theMembersOfANodeGetTheirDevicesTogether() throws InterruptedException {
    try (var check = loadWithQueues(node("n1", "8"), queue("a"), gpuClass(), gpus("n1", 4), twoOrOne())) {
      assertThat(check.ask(gangWithAlternatives(4)).fitting()).isEqualTo(4);
      assertThat(check.ask(gangWithAlternatives(5)).reason().orElseThrow()).contains("needs 5 pods, but only 4 fit");
      assertThat(check.ask(gangWithAlternatives(5)).doubts()).isEmpty();
    }
  }

  @Test
  void aGangTakesTheAlternativesThatItsLimitCovers() throws InterruptedException {
    try (var check = loadWithQueues(node("n1", "8"), queue("a").withLimit("gpu", 3), gpuClass(), gpus("n1", 8), twoOrOne())) {
      assertThat(check.ask(gangWithAlternatives(2)).fitting()).isEqualTo(2);
      assertThat(check.ask(gangWithAlternatives(3)).fitting()).isEqualTo(3);
      assertThat(check.ask(gangWithAlternatives(4)).reason().orElseThrow()).contains("limit");
    }
  }

  @Test
  void aGangGivesUpAnUnusedClaimOnAFullNode() throws InterruptedException {
    try (var check = loadWithQueues(node("n1", "1"), node("n2", "8"), queue("a"), gpuClass(), gpus("n1", 1), gpus("n2", 1),
        unusedClaim("kept", "n1"))) {
      FitQuestion question = replicas(withClaim(member("worker", "2"), "kept"), 2).with(gang(2));

      assertThat(nodes(check.ask(question))).containsExactly("n2", "n2");
    }
  }

  @Test
  void aGangPreemptsAfterGivingUpAnUnusedClaim() throws InterruptedException {
    try (var check = loadWithQueues(node("n1", "1"), node("n2", "4"), queue("a"), gpuClass(), gpus("n1", 1), gpus("n2", 1),
        unusedClaim("kept", "n1"), priorityClass("high", 90), newPod("low", "4").label(QUEUE, "a").on("n2").obj())) {
      FitQuestion question = replicas(withClaim(member("worker", "2").priorityClassName("high"), "kept"), 2).with(gang(2));

      FitAnswer answer = check.ask(question.withPreemption());

      assertThat(nodes(answer)).as("%s", answer).containsExactly("n2", "n2");
      assertThat(answer.victims()).containsExactly("default/low");
    }
  }

  @Test
  void aGangDoesNotGiveUpAClaimThatAnEarlierPodOfTheQuestionUses() throws InterruptedException {
    try (var check = loadWithQueues(node("n1", "2"), node("n2", "500m"), queue("a"), gpuClass(), oneGpu(), gpus("n1", 1), gpus("n2", 1),
        unusedClaim("shared", "n1"), unusedClaim("idle", "n2"))) {
      FitQuestion question =
          about(withClaim(newPod("first", "500m").label(QUEUE, "a"), "shared"), withClaim(member("m1", "500m"), "shared"),
              withClaim(member("m2", "9"), "idle"), withGpu(newPod("last", "1").label(QUEUE, "a"))).with(gang(2));

      assertThat(nodes(check.ask(question))).containsExactly("n1", "-", "-", "-");
    }
  }

  /** Each node takes one member, and the first prefers the large n1. The tied member's class is gone, so it must keep its GPU. */
  @Test
  void aMemberKeepsTheNodeToWhichItsLeftoverAllocationTiesIt() throws InterruptedException {
    ResourceClaim fresh = unusedClaim("fresh", "n2").edit().withStatus(null).build();
    ResourceClaim kept = unusedClaim("kept", "n1");
    kept.getSpec().getDevices().getRequests().get(0).getExactly().setDeviceClassName("gone");
    try (var check = loadWithQueues(node("n1", "3"), node("n2", "2"), node("n3", "2"), queue("a"), gpuClass(), oneGpu(), gpus("n1", 2),
        gpus("n2", 1), gpus("n3", 1), gang(3).get(0), ownerOf(fresh, "first"), fresh, ownerOf(kept, "tied"), kept)) {
      assertThat(check.ask(about(withGpu(member("last", "2")))).fitting()).isOne();
    }
  }

  /** Returns a pending member, and makes the claim that of its template. */
  private static Pod ownerOf(ResourceClaim claim, String name) {
    Pod pod = withGpu(member(name, "2").uid(name)).obj().edit()
        .editOrNewStatus().addNewResourceClaimStatus("gpu", claim.getMetadata().getName()).endStatus().build();
    claim.getMetadata().setNamespace("default");
    claim.addOwnerReference(pod).setController(true);
    return pod;
  }

  /** Thirteen members that all differ have too many ways to fail on twelve GPUs. */
  @Tag("slow")
  @Test
  void aSearchThatGivesUpIsADoubt() throws InterruptedException {
    List<HasMetadata> cluster = new ArrayList<>(List.of(queue("a"), gpuClass(), twoOrOne()));
    IntStream.range(0, 6).forEach(i -> cluster.addAll(List.of(node("n" + i, "64"), gpus("n" + i, 2))));
    PodFixture[] members = IntStream.range(0, 13).mapToObj(i -> member("worker" + i, "" + (1 + i))
        .podResourceClaims(new PodResourceClaimBuilder().withName("gpu").withResourceClaimTemplateName("two-or-one").build()))
        .toArray(PodFixture[]::new);
    try (var check = loadWithQueues(cluster.toArray(HasMetadata[]::new))) {
      assertThat(check.ask(about(members).with(gang(13))).doubts()).singleElement().asString().contains("has given up");
    }
  }

  @Test
  void theHeadroomOfAGangIsAskedWithEnoughMembers() throws InterruptedException {
    try (var check = loadWithQueues(node("n1", "50"), queue("a"))) {
      assertThat(check.ask(headroom(member("worker", "1")).with(gang(40))).fitting()).isEqualTo(50);
      assertThat(check.ask(headroom(member("worker", "1")).with(gang(60))).fitting()).isZero();
    }
  }

  @Test
  void removedMembersDoNotCountForTheMinimum() throws InterruptedException {
    try (var check = loadWithQueues(node("n1", "2"), queue("a"), gang(2).get(0), member("old-0", "1").on("n1").obj(),
        member("old-1", "1").on("n1").obj())) {
      assertThat(check.ask(replicas(member("worker", "2"), 2).withoutPods(pod -> true)).fitting()).isZero();
      assertThat(check.ask(replicas(member("worker", "1"), 2).withoutPods(pod -> true)).fitting()).isEqualTo(2);
    }
  }

  @Test
  void aGangPreemptsWithinItsQueue() throws InterruptedException {
    KaiPodGroup urgent = gang(2).get(0);
    try (var check = loadWithQueues(node("n1", "1"), node("n2", "1"), queue("a"), priorityClass("high", 90), priorityClass("low", 1),
        newPod("x", "1").label(QUEUE, "a").priorityClassName("low").on("n1").obj(),
        newPod("y", "1").label(QUEUE, "a").priorityClassName("low").on("n2").obj())) {
      FitQuestion question = replicas(member("worker", "1").priorityClassName("high"), 2).with(List.of(urgent));
      assertThat(check.ask(question).fitting()).isZero();

      FitAnswer answer = check.ask(question.withPreemption());

      assertThat(answer.allFit()).as("%s", answer).isTrue();
      assertThat(answer.victims()).containsExactlyInAnyOrder("default/x", "default/y");
    }
  }

  @Test
  void podsAndGangsReclaimTheirQuotaAndNoMore() throws InterruptedException {
    List<HasMetadata> cluster =
        new ArrayList<>(List.of(node("n1", "4"), queue("a").withQuota("cpu", 2000), queue("b").withQuota("cpu", 2000)));
    IntStream.range(0, 4).forEach(i -> cluster.add(pod("b-" + i).label(QUEUE, "b").cpu("1").on("n1").obj()));
    try (var check = loadWithQueues(cluster.toArray(HasMetadata[]::new))) {
      FitAnswer pods = check.ask(replicas(newPod("web", "1").label(QUEUE, "a"), 3).withPreemption());
      assertThat(pods.fitting()).as("%s", pods).isEqualTo(2);
      assertThat(pods.victims()).hasSize(2).allMatch(victim -> victim.startsWith("default/b-"));
      assertThat(pods.reason().orElseThrow()).contains("reclaim: ");

      assertThat(check.ask(replicas(member("worker", "1"), 2).with(gang(2)).withPreemption()).victims()).hasSize(2);
      assertThat(check.ask(replicas(member("worker", "1"), 3).with(gang(3)).withPreemption()).fitting()).isZero();
    }
  }
}
