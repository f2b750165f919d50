package io.berth.conformance.dra;

import static io.berth.conformance.GpuCluster.QUEUE;
import static io.berth.conformance.GpuCluster.queue;
import static io.berth.testkit.Fixtures.pod;

import io.berth.conformance.GpuCluster;
import io.berth.framework.FeatureGates;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.SchedulerPluginsPodGroups;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.scenario.Scenario;
import io.berth.scenario.internal.gangs.Gangs;
import io.berth.simulator.controllers.ResourceClaimController;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplateBuilder;
import java.time.Duration;
import java.util.Map;

/** The formats of the gang {@code g}. Only KAI's has queues: the gang is in {@code owners}, and {@code borrowers} has no quota. */
enum GangFormat {
  KUBERNETES,
  KAI,
  VOLCANO,
  SCHEDULER_PLUGINS;

  static final int PRIORITY = 50;
  private static final Map<String, String> AT_ONCE = Map.of("defaultReclaimMinRuntime", "0s", "defaultPreemptMinRuntime", "0s");

  /** Returns a cluster with the classes of the {@link DeviceModel}, claim nomination, and a controller for claims. */
  Scenario cluster(NodeFixture... nodes) {
    Scenario plain = Scenario.withNodes(nodes).strict().inThisOrderOnly()
        .kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)));
    Scenario scenario = switch (this) {
      case KUBERNETES -> plain.gate(FeatureGates.GENERIC_WORKLOAD, true);
      case KAI -> GpuCluster.withNodes(nodes).profile(profile -> profile.replace(FairShare.NAME, FairShare.factory(AT_ONCE)))
          .with(queue("owners", 1000), queue("borrowers", 0));
      case VOLCANO -> plain.using(VolcanoPodGroups.NAME, VolcanoPodGroups.factory());
      case SCHEDULER_PLUGINS -> plain.using(SchedulerPluginsPodGroups.NAME, SchedulerPluginsPodGroups.factory());
    };
    return scenario.gate(FeatureGates.DRA_PREEMPTION, true).with(DeviceModel.classes())
        .when("the claim controller starts", stage -> ResourceClaimController.on(stage.world().time(), stage.cluster()).start());
  }

  HasMetadata group(int minimum) {
    return switch (this) {
      case KUBERNETES -> Gangs.group("g", minimum);
      case KAI -> KaiPodGroup.of("default", "g", "owners").withMinMember(minimum);
      case VOLCANO -> declared(new SpecObject.VolcanoPodGroup(), minimum);
      case SCHEDULER_PLUGINS -> declared(new SpecObject.SchedulerPluginsPodGroup(), minimum);
    };
  }

  private static HasMetadata declared(SpecObject group, int minimum) {
    group.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName("g").build());
    group.setSpec(Map.of("minMember", minimum));
    return group;
  }

  /** Returns the member {@code g-INDEX}, which gets a claim from a template. */
  PodFixture member(int index, String template) {
    PodFixture pod = claiming("g-" + index, template).priority(PRIORITY);
    return switch (this) {
      case KUBERNETES -> pod.podGroupName("g");
      case KAI -> pod.annotation(KaiPodGroup.ANNOTATION, "g");
      case VOLCANO -> pod.annotation("scheduling.k8s.io/group-name", "g");
      case SCHEDULER_PLUGINS -> pod.label("scheduling.x-k8s.io/pod-group", "g");
    };
  }

  /** Returns a pod of a lower priority than the gang, with a claim from a template. Its queue counts only in KAI's format. */
  static PodFixture lower(String name, String template, String queue) {
    return claiming(name, template).priority(0).label(QUEUE, queue);
  }

  private static PodFixture claiming(String name, String template) {
    return pod(name).restartPolicy("Never")
        .podResourceClaims(new PodResourceClaimBuilder().withName("devices").withResourceClaimTemplateName(template).build());
  }

  static ResourceClaimTemplate template(String name, DeviceModel.Claim claim) {
    return new ResourceClaimTemplateBuilder().withNewMetadata().withNamespace("default").withName(name).endMetadata()
        .withNewSpec().withSpec(claim.spec()).endSpec().build();
  }
}
