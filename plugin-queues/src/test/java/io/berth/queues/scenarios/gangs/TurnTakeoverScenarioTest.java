package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.BackfillStories.DUE;
import static io.berth.queues.scenarios.gangs.BackfillStories.GONE;
import static io.berth.queues.scenarios.gangs.BackfillStories.cluster;
import static io.berth.queues.scenarios.gangs.BackfillStories.ends;
import static io.berth.queues.scenarios.gangs.BackfillStories.gang;
import static io.berth.queues.scenarios.gangs.BackfillStories.in;
import static io.berth.queues.scenarios.gangs.BackfillStories.job;
import static io.berth.queues.scenarios.gangs.BackfillStories.waits;
import static io.berth.queues.scenarios.gangs.BackfillStories.withQueues;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.testkit.Fixtures.pod;

import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Stage;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A new leader continues the turns of the earlier one. */
final class TurnTakeoverScenarioTest {
  @Test
  void aNewLeaderHoldsTheSameRoomBeforeItsFirstCycle() {
    cluster(nodes(2, 2)).running(job("a", 1).on("n0"), job("b", 2).on("n1")).arrives(job("large", 2)).after(DUE)
        .when("the scheduler crashes", Stage::crashScheduler).arrives(job("small", 1)).when("another starts", Stage::startScheduler)
        .after(SETTLE).then(waits("small", "held for pod default/large")).then(waits("large", "on node n0")).run();
  }

  @Test
  void aNewLeaderContinuesTheTurnOfAGangBeforeItsFirstCycle() {
    cluster(nodes(2, 2)).with(group("g", 2)).running(job("a", 1).on("n0"), job("b", 2).on("n1")).arrives(gang("g", 2, 2)).after(DUE)
        .when("the scheduler crashes", Stage::crashScheduler).arrives(job("small", 1)).when("another starts", Stage::startScheduler)
        .after(SETTLE).then(waits("small", "held for gang default/g")).run();
  }

  @Test
  void aNewLeaderGivesNoTurnToAJobThatIsYoungerThanAGang() {
    cluster(nodes(4)).with(group("g", 2)).running(job("a", 1).on("n0")).when("the scheduler crashes", Stage::crashScheduler)
        .arrives(gang("g", 2, 1)).after(GONE).arrives(job("large", 4)).after(DUE).when("another starts", Stage::startScheduler)
        .after(SETTLE).then(bound("g", 2)).then(waits("large", "on node n0")).run();
  }

  @Test
  void aNewLeaderContinuesTheTurnOfAYoungerJob() {
    cluster(nodes(4, 2)).running(pod("service").cpu("1").on("n0"), job("a", 3).on("n0"), job("b", 1).on("n1")).arrives(job("old", 4))
        .after(GONE)
        .arrives(job("young", 2)).after(DUE).then(waits("young", "room is held"))
        .when("the older job could start one day", ends("service")).after(GONE)
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler()).after(SETTLE)
        .then(waits("young", "room is held")).run();
  }

  @Test
  void aNewLeaderContinuesTheTurnOfAJobThatWaitsBehindARayJob() {
    withQueues(nodes(4)).with(KaiQueue.of("q", "")).when("a RayJob runs", TurnTakeoverScenarioTest::runRayJob)
        .arrives(in("q", job("large", 4))).after(DUE).then(waits("large", "room is held"))
        .when("the scheduler crashes", Stage::crashScheduler).arrives(in("q", job("small", 1)))
        .when("another starts", Stage::startScheduler).after(SETTLE).then(waits("small", "held for pod default/large")).run();
  }

  private static void runRayJob(Stage stage) {
    HasMetadata job = createRayObject(stage, "RayJob", Map.of("shutdownAfterJobFinishes", true), List.of());
    HasMetadata cluster = createRayObject(stage, "RayCluster", Map.of(), List.of(asController(job)));
    Pod head = in("q", pod("head").cpu("2").label("ray.io/cluster", "r").on("n0")).obj();
    stage.create(head.edit().editMetadata().withOwnerReferences(asController(cluster)).endMetadata().build());
  }

  private static HasMetadata createRayObject(Stage stage, String kind, Map<String, Object> spec, List<OwnerReference> owners) {
    String plural = kind.toLowerCase(Locale.ROOT) + "s";
    stage.cluster().register(new ResourceKind<>("ray.io", "v1", plural, kind, true, GenericKubernetesResource.class));
    return stage.cluster().create(new GenericKubernetesResourceBuilder().withApiVersion("ray.io/v1").withKind(kind)
        .withNewMetadata().withNamespace("default").withName("r").withOwnerReferences(owners).endMetadata()
        .addToAdditionalProperties("spec", spec).build());
  }

  private static OwnerReference asController(HasMetadata owner) {
    return new OwnerReferenceBuilder().withApiVersion(owner.getApiVersion()).withKind(owner.getKind())
        .withName(owner.getMetadata().getName()).withUid(owner.getMetadata().getUid()).withController(true).build();
  }
}
