package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.kai;
import static io.berth.queues.scenarios.gangs.GangFormats.kaiGroup;
import static io.berth.queues.scenarios.gangs.GangFormats.kaiMembers;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.RACK;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.domains;
import static io.berth.scenario.internal.gangs.Gangs.events;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.members;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.scenario.internal.gangs.Gangs.racks;
import static io.berth.scenario.internal.gangs.Gangs.upstream;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.plugins.queuesort.PrioritySort;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.scenario.internal.gangs.Gangs;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The members that count for a minimum and a domain, and the order of minimums and elastic members. */
class GangRunsScenarioTest {
  private static PodFixture ofJob(String job, int index) {
    return pod(job + "-" + index).annotation(KaiPodGroup.ANNOTATION, "g").cpu("1").restartPolicy("Never").ownerReference("batch/v1", "Job",
        job);
  }

  private static Consumer<Stage> end(String phase, String... pods) {
    return stage -> Stream.of(pods).forEach(name -> stage.changePod(name, pod -> pod.editStatus().withPhase(phase).endStatus()));
  }

  private static Scenario gangOfThree(int cpus) {
    return kai(nodes(cpus)).inThisOrderOnly().with(kaiGroup("g", 3));
  }

  @Test
  void jobsThatRanSideBySideCountForEachOther() {
    gangOfThree(3).arrives(ofJob("server", 0)).after(SETTLE).arrives(ofJob("worker", 0), ofJob("worker", 1)).after(SETTLE)
        .when("the server ends", end("Succeeded", "server-0")).when("a worker fails", end("Failed", "worker-1"))
        .arrives(ofJob("worker", 2)).after(SETTLE).then(bound("worker-2", 1)).run();
  }

  @Test
  void aReservedMemberIsBoundWithTheSuccessesOfItsOwnRunWhileALaterRunWaits() {
    BiFunction<String, Integer, PodFixture> member = (job, index) -> ofJob(job, index).podGroupName("g");
    upstream(nodes(2)).inThisOrderOnly().with(group("g", 2)).arrives(member.apply("a", 0), member.apply("a", 1)).after(SETTLE)
        .when("one succeeds", end("Succeeded", "a-0")).when("one fails", end("Failed", "a-1")).after(SETTLE)
        .arrives(member.apply("b", 0).cpu("3"), member.apply("a", 2)).after(SETTLE).then(bound("a-2", 1)).run();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aServerOrSessionThatHasStoppedDoesNotCount(boolean session) {
    PodFixture stopped = session ? ofJob("a", 0).label("ray.io/cluster", "a") : ofJob("a", 0).restartPolicy("Always");
    gangOfThree(3).arrives(stopped, ofJob("a", 1), ofJob("a", 2)).when("it exits with 0", end("Succeeded", "a-0"))
        .after(Duration.ofMinutes(1)).then(stage -> assertThat(events(stage, "g", "GangBroken")).hasSize(1)).run();
  }

  @Test
  void aJobIsWarnedOfAnEvictedPodThatSucceeds() {
    gangOfThree(3).arrives(ofJob("a", 0), ofJob("a", 1), ofJob("a", 2)).when("one completes", end("Succeeded", "a-0"))
        .then(stage -> assertThat(events(stage, "a", "EvictedPodSucceeded")).isEmpty())
        .when("one is drained", stage -> stage.changePod("a-1",
            pod -> pod.editStatus().addNewCondition().withType("DisruptionTarget").withStatus("True").endCondition().endStatus()))
        .when("it exits with 0", end("Succeeded", "a-1"))
        .then(stage -> assertThat(events(stage, "a", "EvictedPodSucceeded")).singleElement().asString().contains("another code")).run();
  }

  /** Returns a gang of three, of which a-0 was drained and has exited with 0. A finalizer keeps that pod. */
  private static Scenario stoppedWithZero(String replacementPolicy) {
    return gangOfThree(3).with(job(replacementPolicy, 0)).arrives(ofJob("a", 0), ofJob("a", 1), ofJob("a", 2))
        .when("one is drained", stage -> stage.changePod("a-0", pod -> pod.editMetadata().addToFinalizers("example.com/keep").endMetadata()
            .editStatus().addNewCondition().withType("DisruptionTarget").withStatus("True").endCondition().endStatus()))
        .when("it exits with 0", stage -> {
          stage.delete("a-0");
          end("Succeeded", "a-0").accept(stage);
        });
  }

  private static Job job(String replacementPolicy, int succeeded) {
    return new JobBuilder().withNewMetadata().withNamespace("default").withName("a").withUid("a").endMetadata()
        .withNewSpec().withPodReplacementPolicy(replacementPolicy).endSpec().withNewStatus().withSucceeded(succeeded).endStatus().build();
  }

  @ParameterizedTest
  @CsvSource({"TerminatingOrFailed, 0", "Failed, 1"})
  void aPodThatSucceedsWhileTerminatingCountsOnlyIfItsJobCountsIt(String replacementPolicy, int counted) {
    stoppedWithZero(replacementPolicy).when("the Job counts", stage -> stage.update(job(replacementPolicy, counted)))
        .when("another fails", end("Failed", "a-1")).arrives(ofJob("a", 3)).after(SETTLE).then(bound("a-3", counted))
        .then(stage -> assertThat(events(stage, "a", "EvictedPodSucceeded")).hasSize(counted)).run();
  }

  @Test
  void aJobGetsOneEventForTheReclaimOfItsGang() {
    twoQueues(8).with(KaiPodGroup.of("default", "g", "a").withMinMember(2)).arrives(ofJob("train", 0).cpu("4"), ofJob("train", 1).cpu("4"))
        .arrives(pod("owner").cpu("1").label("kai.scheduler/queue", "b")).after(Duration.ofMinutes(1)).then(evicted("train-0", "train-1"))
        .then(stage -> assertThat(events(stage, "train", "Reclaimed")).singleElement().asString()
            .contains("and 1 more: Reclaimed for pod default/owner of queue b"))
        .run();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "annotation | kai.scheduler/batch-min-members | the annotation kai.scheduler/batch-min-members is not known",
    "annotation | kai-scheduler/batch-min-member | the annotation kai-scheduler/batch-min-member is not known",
    "annotation | kai.scheduler/topology-preferred-placement | is ignored; name a Topology",
    "label | kai.scheduler/batch-min-member | the label kai.scheduler/batch-min-member is ignored",
    "template | kai.scheduler/topology-required-placement | is ignored; give it to the pod's owner"})
  void anIncompleteOrMisspeltDeclarationOnAJobGetsAWarning(String place, String key, String warning) {
    Job job = new JobBuilder().withNewMetadata().withNamespace("default").withName("a").withUid("a")
        .addToLabels("kai.scheduler/queue", "q").addToLabels(place.equals("label") ? Map.of(key, "2") : Map.of())
        .addToAnnotations(place.equals("annotation") ? Map.of(key, "2") : Map.of(KaiPodGroup.MIN_MEMBER, "1")).endMetadata().build();
    PodFixture member = pod("a-0").ownerReference("batch/v1", "Job", "a");
    kai(nodes(1)).inThisOrderOnly().with(job).arrives(place.equals("template") ? member.annotation(key, "rack") : member).after(SETTLE)
        .then(stage -> assertThat(events(stage, "a", "GangSettingIgnored")).singleElement().asString().contains(warning)).run();
  }

  @Test
  void aPodGroupsLevelWithoutATopologyGetsAWarning() {
    KaiPodGroup group = new KubernetesSerialization().unmarshal("""
        {"metadata": {"namespace": "default", "name": "g"},
         "spec": {"queue": "q", "minMember": 2, "topologyConstraint": {"requiredTopologyLevel": "rack"}}}""", KaiPodGroup.class);
    kai(nodes(2)).inThisOrderOnly().with(group).arrives(kaiMembers("g", 2))
        .then(stage -> assertThat(events(stage, "g", "GangSettingIgnored")).singleElement().asString().contains("without a topology"))
        .run();
  }

  @Test
  void aSucceededMemberCountsAfterItsDeletion() {
    gangOfThree(3).arrives(ofJob("a", 0), ofJob("a", 1), ofJob("a", 2)).when("one succeeds", end("Succeeded", "a-0"))
        .when("it is deleted", stage -> stage.delete("a-0")).when("one fails", end("Failed", "a-1")).after(Duration.ofMinutes(1))
        .arrives(ofJob("a", 3)).after(SETTLE).then(bound("a-3", 1)).run();
  }

  @Test
  void aNewSchedulerCountsDeletedMembersByTheStatusOfTheirJob() {
    Job job = new JobBuilder().withNewMetadata().withNamespace("default").withName("a").withUid("a").endMetadata()
        .withNewStatus().withSucceeded(2).endStatus().build();
    gangOfThree(3).with(job).arrives(ofJob("a", 2)).after(SETTLE).then(bound("a-2", 1)).run();
  }

  @Test
  void theNextRunNeedsItsWholeMinimumWhileTheLastOneEnds() {
    gangOfThree(3).arrives(ofJob("monday", 0), ofJob("monday", 1), ofJob("monday", 2)).after(SETTLE)
        .when("two succeed", end("Succeeded", "monday-0", "monday-1")).arrives(pod("web").cpu("1")).after(SETTLE)
        .arrives(ofJob("tuesday", 0), ofJob("tuesday", 1), ofJob("tuesday", 2)).after(SETTLE).then(bound("tuesday", 0)).run();
  }

  private static PodFixture ofRevision(String hash, int index) {
    return pod(hash + "-" + index).podGroupName("g").cpu("1").label("pod-template-hash", hash).ownerReference("apps/v1", "ReplicaSet",
        "web-" + hash);
  }

  private static Scenario oldRevisionInRackA(int... sizes) {
    return upstream(racks(sizes)).inThisOrderOnly().with(Gangs.in(RACK, group("g", 2))).running(ofRevision("old", 0).on("a0"),
        ofRevision("old", 1).on("a1"));
  }

  @Test
  void aRevisionBelowTheMinimumJoinsTheOldOne() {
    oldRevisionInRackA(3, 3).arrives(ofRevision("new", 0)).then(stage -> assertThat(stage.pod("new-0")).isOn("a2")).run();
  }

  @Test
  void aRevisionThatFitsNoDomainAloneJoinsTheOldOne() {
    oldRevisionInRackA(3, 1).arrives(ofRevision("new", 0), ofRevision("new", 1)).after(SETTLE).then(bound("new", 1))
        .then(stage -> assertThat(domains(stage, "new", RACK)).containsExactly("a")).run();
  }

  @Test
  void laterMembersOfARevisionFollowItsOwnDomain() {
    oldRevisionInRackA(2, 3).arrives(ofRevision("new", 0), ofRevision("new", 1)).after(SETTLE).arrives(ofRevision("new", 2)).after(SETTLE)
        .then(bound("new", 3)).then(stage -> assertThat(domains(stage, "new", RACK)).containsExactly("b")).run();
  }

  private static Scenario twoQueues(int cpus) {
    return kai(nodes(cpus)).inThisOrderOnly().without(PrioritySort.NAME).using(FairShare.NAME, FairShareSettings.kai())
        .with(KaiQueue.of("a", "").withQuota("cpu", 4000), KaiQueue.of("b", "").withQuota("cpu", 4000));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void elasticMembersGoOneAtATimeInTheOrderOfTheQueues(int minimum) {
    twoQueues(8)
        .with(KaiPodGroup.of("default", "x", "a").withMinMember(minimum), KaiPodGroup.of("default", "y", "b").withMinMember(minimum))
        .arrives(Stream.of(kaiMembers("x", 8), kaiMembers("y", 8)).flatMap(Stream::of).toArray(PodFixture[]::new))
        .after(Duration.ofMinutes(2))
        .then(bound("x", 4)).then(bound("y", 4)).then(evicted()).run();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aWaitingMinimumGetsFreedRoomBeforeElasticMembers(int minimum) {
    kai(nodes(minimum + 2)).inThisOrderOnly().with(kaiGroup("x", minimum), kaiGroup("y", 2)).running(pod("done").cpu("2").on("n0"))
        .arrives(kaiMembers("x", 6)).after(SETTLE).then(bound("x", minimum)).arrives(kaiMembers("y", 2))
        .when("room is freed while the gang backs off", end("Succeeded", "done")).after(SETTLE).then(bound("y", 2))
        .then(bound("x", minimum)).run();
  }

  @Test
  void aGroupsOwnGracePeriodEvictsItWithoutTheArgument() {
    KaiPodGroup group = new KubernetesSerialization().unmarshal("""
        {"metadata": {"namespace": "default", "name": "g"}, "spec": {"queue": "q", "minMember": 2, "stalenessGracePeriod": "30s"}}""",
        KaiPodGroup.class);
    kai(nodes(2)).inThisOrderOnly().with(group).arrives(kaiMembers("g", 2)).when("one fails", end("Failed", "g-0")).after(SETTLE)
        .then(evicted())
        .after(Duration.ofMinutes(2)).then(evicted("g-1")).run();
  }

  @Test
  void theOwnerGetsTheEventWhileItsGroupIsMissing() {
    kai(nodes(2)).inThisOrderOnly().arrives(ofJob("a", 0), ofJob("a", 1)).after(SETTLE)
        .then(stage -> assertThat(events(stage, "a", "GangWaiting")).singleElement().asString().contains("does not exist")).run();
  }

  @Tag("slow")
  @Test
  void theReasonSaysThatTheSearchHasReachedItsLimit() {
    upstream(nodes(100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100)).inThisOrderOnly().with(group("g", 12))
        .arrives(members("g", 12, (pod, i) -> pod.cpu("" + (i + 1)).hostPort(80)))
        .then(stage -> assertThat(stage.pod("g-0")).isPendingBecause("only 11 fit", "the search has reached its limit of steps"))
        .then(stage -> assertThat(events(stage, "g", "GangWaiting")).hasSize(1)).run();
  }
}
