package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.GPU;
import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Profile;
import io.berth.framework.cluster.ClusterEvents.Watch;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.objects.internal.watches.ForwardingCluster;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.profile.DefaultProfile;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.RecordedEvent;
import io.berth.simulator.VirtualTime;
import io.berth.testkit.DeviceFixtures;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gaps that a simulation does not have, on two nodes of two GPUs. The tests play the controllers and kubelets. */
final class LostReplicasScenarioTest {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).kind(KaiQueue.KIND).kind(KaiPodGroup.KIND).build();
  private boolean mayReadOwners = true;

  private final class Rights extends ForwardingCluster {
    Rights() {
      super(cluster);
    }

    @Override
    public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
      if (mayReadOwners || !kind.group().equals("apps")) {
        return cluster.watch(kind, sink);
      }
      sink.interrupted(new WatchFailure(kind, WatchFailure.Reason.FORBIDDEN, ""));
      return () -> {};
    }
  }

  private void begin(HasMetadata... service) {
    add(node("n0").hostname().resource(GPU, "2").obj(), node("n1").hostname().resource(GPU, "2").obj(), queue("owner", "", 4),
        queue("guest", "", 0));
    add(service);
    Profile profile = DefaultProfile.profile().toBuilder().disable(PrioritySort.NAME)
        .enable(QueueCapacity.NAME, QueueCapacity.factory(Map.of("writeQueueStatus", true)))
        .enable(FairShare.NAME, FairShareSettings.withoutMinRuntimes(Map.of()))
        .enable(KaiPodGroups.NAME, KaiPodGroups.factory()).enable(Backfill.NAME, Backfill.factory(Map.of("replicaHold", "2m"))).build();
    Scheduler.builder().cluster(new Rights()).profile(profile).strict().singleThreaded(time, time.executor()).build().start();
    add(in("guest", "guest", 2).priority(90).obj());
  }

  private void add(HasMetadata... objects) {
    cluster.createAll(List.of(objects));
    time.advance(SETTLE);
  }

  private void end(String... pods) {
    Stream.of(pods).forEach(name -> cluster.delete(requireNonNull(cluster.pod(name))));
    time.advance(SETTLE);
    Stream.of(pods).forEach(name -> cluster.remove(requireNonNull(cluster.pod(name))));
    time.advance(SETTLE);
  }

  private List<String> bound() {
    return cluster.list(ResourceKind.PODS).stream().filter(pod -> pod.getSpec().getNodeName() != null)
        .map(pod -> pod.getMetadata().getName()).toList();
  }

  private static StatefulSet set(int replicas) {
    return new StatefulSetBuilder().withNewMetadata().withNamespace("default").withName("llm").endMetadata()
        .withNewSpec().withReplicas(replicas).endSpec().build();
  }

  private static PodFixture replica(String name, String kind) {
    return in("owner", name, 2).withoutUid().ownerReference("apps/v1", kind, name.substring(0, name.lastIndexOf('-')))
        .terminationGracePeriodSeconds(600);
  }

  private static PodFixture member(String name, String podGroup) {
    return replica(name, "StatefulSet").label("leaderworkerset.sigs.k8s.io/name", "llm")
        .label("leaderworkerset.sigs.k8s.io/group-index", "0").annotation(KaiPodGroup.ANNOTATION, podGroup);
  }

  /** Another scheduler has placed the pod, and the controller is late with the next one. */
  @ParameterizedTest
  @CsvSource({"false, true, true", "true, true, false", "true, false, true"})
  void aDaemonSetKeepsItsRoomUnlessItIsKnownToBeDeleted(boolean isDeleted, boolean mayRead, boolean isHeld) {
    mayReadOwners = mayRead;
    DaemonSet agents = new DaemonSetBuilder().withNewMetadata().withNamespace("default").withName("agent").endMetadata().build();
    Pod agent = in("owner", "agent-a", 2).withoutUid().ownerReference("apps/v1", "DaemonSet", "agent")
        .terminationGracePeriodSeconds(600).on("n0").obj();
    agent.getMetadata().getLabels().clear();
    agent.getSpec().setSchedulerName("other");
    begin(agents, agent, in("owner", "filler", 2).on("n1").obj());
    if (isDeleted) {
      cluster.remove(agents);
    }

    end("agent-a");

    assertThat(bound().contains("guest")).isNotEqualTo(isHeld);
    time.advance(Duration.ofSeconds(130));
    assertThat(bound()).contains("guest");
  }

  /** The new leader takes the node of the old worker. With a minimum of 1, it starts before its worker exists. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theGroupOfALeaderWorkerSetKeepsItsRoomAlthoughItsPodGroupIsReplaced(int minimum) {
    KaiPodGroup old = KaiPodGroup.of("default", "v1", "owner").withMinMember(minimum);
    begin(set(1), old, member("llm-0", "v1").on("n0").obj(), member("llm-0-1", "v1").on("n1").obj());

    end("llm-0", "llm-0-1");
    cluster.remove(old);
    add(KaiPodGroup.of("default", "v2", "owner").withMinMember(minimum),
        member("llm-0", "v2").nodeSelector("kubernetes.io/hostname", "n1").obj());
    assertThat(bound()).doesNotContain("guest");
    add(member("llm-0-1", "v2").obj());

    assertThat(bound()).containsExactly("llm-0", "llm-0-1");
  }

  /** The set that reports an unready leader extends the hold. */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"1, 1, 2", "0, 1, 20", "0, 5, 20"})
  void aLeaderThatKeepsCrashingDoesNotRenewTheHoldOfItsWorker(int readyLeaders, int minutesBetweenCrashes, int end) {
    begin(set(1).edit().withNewStatus().withReplicas(1).withReadyReplicas(readyLeaders).endStatus().build(),
        KaiPodGroup.of("default", "v1", "owner"), member("llm-0", "v1").on("n0").obj(), member("llm-0-1", "v1").on("n1").obj());
    end("llm-0", "llm-0-1");
    Instant gone = time.now();

    for (int minute = 0; minute < end; minute += minutesBetweenCrashes) {
      add(member("llm-0", "v1").obj());
      time.runUntil(gone.plus(Duration.ofMinutes(minute + minutesBetweenCrashes)).minusSeconds(30));
      assertThat(bound()).containsExactly("llm-0");
      end("llm-0");
    }
    time.runUntil(gone.plus(Duration.ofMinutes(end)).plusSeconds(15));

    assertThat(bound()).containsExactly("guest");
  }

  @Test
  void aServiceThatWantsBillionsOfLargerReplicasKeepsItsRoom() {
    StatefulSet huge = set(Integer.MAX_VALUE).edit().editSpec().withNewTemplate().withSpec(in("owner", "next", 4).obj().getSpec())
        .endTemplate().endSpec().build();
    begin(huge, replica("llm-0", "StatefulSet").on("n0").obj(), replica("llm-1", "StatefulSet").on("n1").obj());
    end("llm-1");

    assertThat(bound()).containsExactly("llm-0");
  }

  @Test
  void aScaleDownInTheGapFreesTheRoom() {
    begin(set(2), replica("llm-0", "StatefulSet").on("n0").obj(), replica("llm-1", "StatefulSet").on("n1").obj());
    end("llm-1");
    assertThat(bound()).containsExactly("llm-0");

    cluster.update(set(1));
    time.advance(Duration.ofSeconds(6));

    assertThat(bound()).contains("guest");
  }

  @ParameterizedTest
  @ValueSource(strings = {"StatefulSet", "ReplicaSet"})
  void withoutTheRightToReadOwnersTheRoomIsHeldForTheWholePeriodAfterThePodHasGone(String kind) {
    mayReadOwners = false;
    begin(in("owner", "other", 2).on("n0").obj(), replica("llm-abc-1", kind).label("pod-template-hash", "abc").on("n1").obj());

    end("llm-abc-1");
    time.advance(Duration.ofSeconds(100));
    assertThat(bound()).containsExactly("other");
    time.advance(Duration.ofSeconds(20));
    assertThat(bound()).contains("guest");
  }

  @Test
  void aLeaderKeepsItsRoomWhileItsWorkersTerminateAfterIt() {
    KaiPodGroup old = KaiPodGroup.of("default", "v1", "owner").withMinMember(2);
    begin(set(1), old, member("llm-0", "v1").on("n0").obj(), member("llm-0-1", "v1").on("n1").obj());

    end("llm-0");
    cluster.remove(old);
    cluster.delete(requireNonNull(cluster.pod("llm-0-1")));
    add(KaiPodGroup.of("default", "v2", "owner").withMinMember(2), member("llm-0", "v2").obj());
    time.advance(Duration.ofMinutes(5));
    assertThat(bound()).doesNotContain("guest");
    cluster.remove(requireNonNull(cluster.pod("llm-0-1")));
    add(member("llm-0-1", "v2").obj());

    assertThat(bound()).containsExactly("llm-0", "llm-0-1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRoomOfAGangsReplicaIsClosedToHigherPrioritiesWhileItIsWanted(boolean shrinks) {
    PodFixture first = replica("llm-0", "StatefulSet").annotation(KaiPodGroup.ANNOTATION, "gang");
    PodFixture second = replica("llm-1", "StatefulSet").annotation(KaiPodGroup.ANNOTATION, "gang");
    begin(set(2), KaiPodGroup.of("default", "gang", "owner").withMinMember(2), first.on("n0").obj(), second.on("n1").obj());

    end("llm-1");
    assertThat(bound()).containsExactly("llm-0");
    if (shrinks) {
      cluster.update(set(1));
    } else {
      add(replica("llm-1", "StatefulSet").annotation(KaiPodGroup.ANNOTATION, "gang").obj());
    }
    time.advance(Duration.ofSeconds(20));

    assertThat(bound()).containsExactlyInAnyOrder("llm-0", shrinks ? "guest" : "llm-1");
  }

  @Test
  void aGangsReplicaKeepsItsQuotaFromHigherPrioritiesWhileItsNodeIsCordoned() {
    PodFixture first = replica("llm-0", "StatefulSet").annotation(KaiPodGroup.ANNOTATION, "gang").priority(100);
    PodFixture second = replica("llm-1", "StatefulSet").annotation(KaiPodGroup.ANNOTATION, "gang").priority(100);
    begin(set(2), KaiPodGroup.of("default", "gang", "owner").withMinMember(2).withPreemptibility("non-preemptible"),
        first.on("n0").obj(), second.on("n1").obj());
    add(node("small").resource(GPU, "1").obj(),
        in("owner", "book", 1).priority(200).label("kai.scheduler/preemptibility", "non-preemptible").obj());
    cluster.update(node("n1").hostname().resource(GPU, "2").unschedulable(true).obj());
    end("llm-1");
    add(replica("llm-1", "StatefulSet").annotation(KaiPodGroup.ANNOTATION, "gang").priority(100).obj());
    time.advance(Duration.ofSeconds(30));
    cluster.update(node("n1").hostname().resource(GPU, "2").obj());
    time.advance(Duration.ofSeconds(20));

    assertThat(bound()).containsExactly("llm-0", "llm-1");
  }

  @Test
  void theLaterOfTwoServicesGivesUpANodeThatHasRoomForOnlyOne() {
    mayReadOwners = false;
    begin(in("owner", "other", 2).on("n0").obj(), small("early-v1-0").on("n1").obj(), small("late-v1-0").on("n1").obj());
    Stream.of("early-v1-0", "late-v1-0").forEach(name -> cluster.delete(requireNonNull(cluster.pod(name))));
    add(small("late-v1-1").obj());
    add(small("early-v1-1").obj());
    add(pod("intruder").label("kai.scheduler/preemptibility", "non-preemptible").request(GPU, "1").on("n1").obj());
    time.advance(Duration.ofSeconds(10));
    end("early-v1-0", "late-v1-0");

    assertThat(bound()).containsExactlyInAnyOrder("other", "intruder", "early-v1-1");
  }

  private static PodFixture small(String name) {
    return replica(name, "ReplicaSet").label("pod-template-hash", "v1").request(GPU, "1");
  }

  @Test
  void aPortThatANewReplicaNoLongerUsesIsFreeBeforeTheRolloutEnds() {
    begin(set(2), replica("llm-0", "StatefulSet").hostPort(80).on("n0").obj(), replica("llm-1", "StatefulSet").hostPort(80).on("n1").obj());
    add(in("guest", "proxy", 0).hostPort(80).obj());
    end("llm-0", "llm-1");
    assertThat(bound()).isEmpty();

    add(replica("llm-0", "StatefulSet").nodeSelector("kubernetes.io/hostname", "n0").obj());

    assertThat(bound()).containsExactlyInAnyOrder("llm-0", "proxy");
  }

  private static ReplicaSet revision(String hash, String ownerKind, String prefix, int revision, int noted) {
    return new ReplicaSetBuilder().withNewMetadata().withNamespace("default").withName("llm-" + hash)
        .addToAnnotations(prefix + "/revision", "" + revision).addToAnnotations(prefix + "/desired-replicas", "" + noted)
        .addNewOwnerReference().withApiVersion("apps/v1").withKind(ownerKind).withName("llm").withUid("llm").withController(true)
        .endOwnerReference().endMetadata().withNewSpec().withReplicas(0).endSpec().build();
  }

  @ParameterizedTest
  @CsvSource({"Deployment, deployment.kubernetes.io, 1, true", "Rollout, rollout.argoproj.io, 1, true",
    "Deployment, deployment.kubernetes.io, 0, false"})
  void withoutTheirOwnerTheSetOfTheOldPodsTellsTheSizeUnlessALaterOneWantsNone(String kind, String prefix, int latestNote, boolean isHeld) {
    begin(revision("v1", kind, prefix, 3, latestNote), revision("v2", kind, prefix, 2, 2), replica("llm-v2-a", "ReplicaSet").on("n0").obj(),
        replica("llm-v2-b", "ReplicaSet").on("n1").obj());

    end("llm-v2-a", "llm-v2-b");

    assertThat(bound()).isEqualTo(isHeld ? List.of() : List.of("guest"));
  }

  @Test
  void aRollbackToARevisionThatHadNoReplicasKeepsTheRoom() {
    cluster.create(revision("v1", "Deployment", "deployment.kubernetes.io", 3, 0));
    time.advance(Duration.ofMinutes(1));
    begin(revision("v2", "Deployment", "deployment.kubernetes.io", 2, 2), replica("llm-v2-a", "ReplicaSet").on("n0").obj(),
        replica("llm-v2-b", "ReplicaSet").on("n1").obj());

    end("llm-v2-a", "llm-v2-b");

    assertThat(bound()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"Deployment, deployment.kubernetes.io, true", "Rollout, rollout.argoproj.io, false"})
  void onlyADeploymentIsAdvisedOfItsStrategy(String kind, String prefix, boolean isAdvised) {
    begin(revision("v1", kind, prefix, 1, 1).edit().withNewSpec().withReplicas(1).endSpec().editMetadata().withUid("llm-v1").endMetadata()
        .build(), revision("v2", kind, prefix, 2, 1).edit().editMetadata().withUid("llm-v2").endMetadata().build(),
        node("n2").resource(GPU, "16").obj(), wholeQuota("llm-v1-a").on("n2").obj());

    add(wholeQuota("llm-v2-a").obj());
    time.advance(Duration.ofSeconds(10));

    String message = requireNonNull(cluster.pod("llm-v2-a")).getStatus().getConditions().get(0).getMessage();
    assertThat(message).contains("quota");
    assertThat(message.contains("in the Deployment")).isEqualTo(isAdvised);
  }

  private List<String> quotaAlarms() {
    return cluster.events().stream().map(RecordedEvent::toString).filter(event -> event.contains("exceeds quota")).toList();
  }

  @Test
  void aReplacementBesideItsPredecessorRaisesNoAlarmButALowerQuotaDoes() {
    mayReadOwners = false;
    begin(node("n2").resource(GPU, "16").obj(), wholeQuota("llm-v1-a").on("n2").obj());
    cluster.delete(requireNonNull(cluster.pod("llm-v1-a")));
    add(wholeQuota("llm-v1-b").obj());
    time.advance(Duration.ofSeconds(10));
    assertThat(bound()).contains("llm-v1-a", "llm-v1-b");
    assertThat(quotaAlarms()).isEmpty();

    cluster.update(queue("owner", "", 3));
    time.advance(Duration.ofSeconds(10));

    assertThat(quotaAlarms()).singleElement().asString().contains("4 exceeds quota 3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"preemptible", "non-preemptible"})
  void theConditionOfAQueueCountsAReplicaOnceAgainstTheQuotaAndTwiceAgainstTheLimit(String preemptibility) {
    mayReadOwners = false;
    begin(node("n2").resource(GPU, "16").obj(),
        wholeQuota("llm-v1-a").label("kai.scheduler/preemptibility", preemptibility).on("n2").obj());
    cluster.delete(requireNonNull(cluster.pod("llm-v1-a")));
    add(wholeQuota("llm-v1-b").label("kai.scheduler/preemptibility", preemptibility).obj());
    assertThat(bound()).contains("llm-v1-a", "llm-v1-b");
    assertThat(settledReasonsOfOwner()).contains("WithinQuota");

    cluster.update(queue("owner", "", 4).withLimit("gpu", 7));

    assertThat(settledReasonsOfOwner()).contains("OverLimit");
  }

  @Test
  void anHeirThatIsOnlyNominatedDoesNotHideThatItsQueueIsOverQuota() {
    mayReadOwners = false;
    begin(node("n2").resource(GPU, "4").obj(), node("n3").hostname().resource(GPU, "4").obj(), wholeQuota("llm-v1-a").on("n2").obj(),
        in("guest", "victim", 4).terminationGracePeriodSeconds(600).on("n3").obj());
    cluster.delete(requireNonNull(cluster.pod("llm-v1-a")));
    add(wholeQuota("llm-v1-b").nodeSelector("kubernetes.io/hostname", "n3").obj());
    assertThat(settledReasonsOfOwner()).contains("WithinQuota");
    assertThat(requireNonNull(cluster.pod("llm-v1-b")).getStatus().getNominatedNodeName()).isEqualTo("n3");

    cluster.update(queue("owner", "", 3));

    assertThat(settledReasonsOfOwner()).contains("NonPreemptibleOverQuota");
  }

  @Test
  void anOldPodThatHangsBeyondTheHoldCountsAgainstTheQuotaAgain() {
    mayReadOwners = false;
    begin(node("n2").resource(GPU, "16").obj(), wholeQuota("llm-v1-a").on("n2").obj());
    cluster.delete(requireNonNull(cluster.pod("llm-v1-a")));
    add(wholeQuota("llm-v1-b").obj());

    time.advance(Duration.ofMinutes(13));

    assertThat(settledReasonsOfOwner()).contains("NonPreemptibleOverQuota");
  }

  @Test
  void theRestOfAPlaceIsNotEnlargedByTheStatusOfItsOldPod() {
    mayReadOwners = false;
    Map<String, Quantity> whole = Map.of(GPU, new Quantity("4"));
    begin(node("n2").hostname().resource(GPU, "5").obj(), wholeQuota("llm-v1-a").on("n2").obj().edit().editOrNewStatus()
        .withAllocatedResources(whole).withNewResources().withRequests(whole).endResources().endStatus().build());
    end("llm-v1-a");
    add(wholeQuota("llm-v1-b").request(GPU, "3").obj());

    Stream.of("first", "second").forEach(name -> add(in("guest", name, 1).nodeSelector("kubernetes.io/hostname", "n2").obj()));

    assertThat(bound()).containsExactlyInAnyOrder("guest", "llm-v1-b", "first");
  }

  private List<String> settledReasonsOfOwner() {
    time.advance(Duration.ofSeconds(30));
    return cluster.list(KaiQueue.KIND).stream().filter(queue -> queue.getMetadata().getName().equals("owner"))
        .flatMap(queue -> queue.getStatus().conditions().stream()).map(KaiQueue.Condition::reason).toList();
  }

  private static PodFixture wholeQuota(String name) {
    return small(name).request(GPU, "4").label("kai.scheduler/preemptibility", "non-preemptible");
  }

  /** Creates a replica of {@code llm}, and its claim for two devices or else one. */
  private void addWithAlternatives(String claimName) {
    Pod pod = in("owner", "llm-0", 0).withoutUid().ownerReference("apps/v1", "StatefulSet", "llm").terminationGracePeriodSeconds(30)
        .podResourceClaims(new PodResourceClaimBuilder().withName("gpu").withResourceClaimTemplateName("sizes").build()).obj();
    pod.getStatus().setResourceClaimStatuses(List.of(new PodResourceClaimStatus("gpu", claimName)));
    add(pod);
    add(new ResourceClaimBuilder().withNewMetadata().withNamespace("default").withName(claimName).addNewOwnerReference()
        .withApiVersion("v1").withKind("Pod").withName("llm-0").withUid(requireNonNull(cluster.pod("llm-0")).getMetadata().getUid())
        .withController(true).endOwnerReference().endMetadata().withNewSpec().withNewDevices().addNewRequest().withName("gpu")
        .addNewFirstAvailable().withName("two").withDeviceClassName("gpu").withCount(2L).endFirstAvailable()
        .addNewFirstAvailable().withName("one").withDeviceClassName("gpu").withCount(1L).endFirstAvailable()
        .endRequest().endDevices().endSpec().build());
  }

  @Test
  void aReplacementThatGetsASmallerAlternativeSaysSo() {
    begin(set(1), node("n2").obj(), node("n3").obj(), DeviceFixtures.deviceClass("gpu"), DeviceFixtures.slice("n2", "a", "b"),
        DeviceFixtures.slice("n3", "a"));
    addWithAlternatives("first");
    assertThat(bound()).contains("llm-0");
    cluster.update(node("n2").unschedulable(true).obj());

    end("llm-0");
    cluster.list(ResourceKind.RESOURCE_CLAIMS).forEach(cluster::remove);
    addWithAlternatives("second");

    assertThat(cluster.events()).filteredOn(event -> event.reason().equals("SmallerAlternative")).singleElement()
        .matches(event -> event.note().contains("gpu/one instead of its predecessor's gpu/two"));
  }
}
