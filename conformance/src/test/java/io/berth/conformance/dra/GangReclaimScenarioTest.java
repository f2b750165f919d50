package io.berth.conformance.dra;

import static io.berth.conformance.GpuCluster.GPU;
import static io.berth.conformance.GpuCluster.PAST_MINIMUM_RUN_TIME;
import static io.berth.conformance.GpuCluster.QUEUE;
import static io.berth.conformance.GpuCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.selecting;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.matching;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.framework.FeatureGates;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.scenario.Scenario;
import io.berth.simulator.controllers.JobController;
import io.berth.simulator.controllers.ResourceClaimController;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplateBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reclaims for gangs whose members have claims. */
@Tag("queues")
@Tag("gangs")
class GangReclaimScenarioTest {
  private static Scenario cluster(NodeFixture... nodes) {
    return GpuCluster.withNodes(nodes)
        .when("the claim controller starts", stage -> ResourceClaimController.on(stage.world().time(), stage.cluster()).start());
  }

  private static KaiPodGroup gang(String name, String queue, int minimum) {
    return KaiPodGroup.of("default", name, queue).withMinMember(minimum);
  }

  private static PodFixture member(String gang, int index, String claim) {
    return pod(gang + index).claims(claim).annotation(KaiPodGroup.ANNOTATION, gang).restartPolicy("Never");
  }

  private static ResourceSlice channelOf(String node) {
    return slice(node, "channel").edit().editSpec().withDriver("links.example.com").endSpec().build();
  }

  @Test
  void aClaimThatTheMembersShareCountsOnceAgainstTheirQuota() {
    cluster(node("n").cpu("64")).gate(FeatureGates.DRA_PREEMPTION, true)
        .with(deviceClass("gpu"), slice("n", "d0")).with(claim("borrowed", "gpu", 1), claim("shared", "gpu", 1))
        .with(queue("a", 1).withLimit("gpu", 1), queue("b", 0), gang("owner", "a", 3))
        .arrives(pod("borrower").claims("borrowed").label(QUEUE, "b")).after(PAST_MINIMUM_RUN_TIME).then(bound("borrower", 1))
        .arrives(member("owner", 0, "shared"), member("owner", 1, "shared"), member("owner", 2, "shared")).after(ofMinutes(15))
        .then(stage -> assertThat(stage.pod("owner0")).isOn("n").evictsExactly("borrower"))
        .then(bound("owner", 3))
        .run();
  }

  /** GPUs come from the device plugin, and each pod also claims its node's only channel. {@code DRAPreemption} is off. */
  @Test
  void aGangThatNeedsTheDevicesOfItsVictimsStartsOrEvictsNothing() {
    cluster(node("n0").cpu("64").resource(GPU, "4"), node("n1").cpu("64").resource(GPU, "4"))
        .with(selecting(deviceClass("channel"), "device.driver == 'links.example.com'"), channelOf("n0"), channelOf("n1"))
        .with(new ResourceClaimTemplateBuilder().withNewMetadata().withNamespace("default").withName("channel").endMetadata()
            .withNewSpec().withSpec(claim("channel", "channel", 1).getSpec()).endSpec().build())
        .with(queue("a", 8), queue("b", 0), gang("owner", "a", 2), gang("borrower", "b", 2))
        .when("the controller starts", stage -> JobController.on(stage.world().time(), stage.cluster()).start())
        .when("a gang borrows both nodes", stage -> stage.create(twoMembersWithChannels("borrower")))
        .after(PAST_MINIMUM_RUN_TIME).then(bound("borrower", 2))
        .when("the owner asks for them", stage -> stage.create(twoMembersWithChannels("owner"))).after(ofMinutes(20))
        .then(stage -> assertThat(stage).satisfiesAnyOf(bound("owner", 2), evicted()))
        .run();
  }

  /** Returns a Job that replaces each victim when it has ended. */
  private static Job twoMembersWithChannels(String gang) {
    Pod pod = pod(gang).request(GPU, "4").restartPolicy("Never").terminationGracePeriodSeconds(30)
        .podResourceClaims(new PodResourceClaimBuilder().withName("channel").withResourceClaimTemplateName("channel").build()).obj();
    return new JobBuilder().withNewMetadata().withNamespace("default").withName(gang).endMetadata()
        .withNewSpec().withParallelism(2).withCompletions(2).withSelector(matching("app", gang)).withPodReplacementPolicy("Failed")
        .withNewPodFailurePolicy().addNewRule().withAction("Ignore").addNewOnPodCondition("True", "DisruptionTarget").endRule()
        .endPodFailurePolicy().withNewTemplate()
        .withNewMetadata().addToLabels("app", gang).addToAnnotations(KaiPodGroup.ANNOTATION, gang).endMetadata()
        .withSpec(pod.getSpec()).endTemplate().endSpec().build();
  }
}
