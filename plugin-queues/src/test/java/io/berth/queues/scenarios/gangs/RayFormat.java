package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.declared;
import static io.berth.queues.scenarios.gangs.GangFormats.kai;
import static io.berth.queues.scenarios.gangs.GangFormats.kaiGroup;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.testkit.Fixtures.pod;

import io.berth.framework.FeatureGates;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.SchedulerPluginsPodGroups;
import io.berth.resize.plugins.StaleGangEviction;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.scenario.Scenario;
import io.berth.scenario.internal.gangs.Gangs;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The PodGroup {@code g} of a Ray cluster in each format, and pods with KubeRay's labels. Each worker has one CPU, and a head none. */
enum RayFormat {
  KAI,
  KAI_WITHOUT_SUBGROUPS,
  VOLCANO,
  SCHEDULER_PLUGINS,
  KUBERNETES;

  /** Returns a cluster with all formats, which evicts a broken gang after a minute. Pods need ten seconds to terminate. */
  static Scenario cluster(int... cpus) {
    return kai(nodes(cpus)).inThisOrderOnly().gate(FeatureGates.GENERIC_WORKLOAD, true)
        .using(VolcanoPodGroups.NAME, VolcanoPodGroups.factory()).using(SchedulerPluginsPodGroups.NAME, SchedulerPluginsPodGroups.factory())
        .using(Backfill.NAME, Backfill.factory(Map.of("holdAfter", "24h")))
        .using(StaleGangEviction.NAME, StaleGangEviction.factory(Map.of("stalenessGracePeriod", "1m")))
        .kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(10)).withRunTime(pod -> Optional.empty()));
  }

  /** Returns a pod of another job in the cluster's queue. */
  static PodFixture other(String name) {
    return pod(name).cpu("1").label("kai.scheduler/queue", "q");
  }

  /** Returns a group that needs the head and so many replicas. */
  HasMetadata group(int replicas, int hosts) {
    int minimum = 1 + replicas * hosts;
    return switch (this) {
      case KAI -> kaiGroup("g", minimum).withSpec(new KaiPodGroup.Spec("q", null, null, null, null,
          List.of(Map.of("name", "headgroup", "minMember", 1), Map.of("name", "gpu", "minMember", minimum - 1)), null));
      case KAI_WITHOUT_SUBGROUPS -> kaiGroup("g", minimum);
      case VOLCANO -> declared(new SpecObject.VolcanoPodGroup(), "g",
          Map.of("minMember", minimum, "subGroupPolicy", List.of(policy("headgroup", 1, 1), policy("gpu", replicas, hosts))));
      case SCHEDULER_PLUGINS -> declared(new SpecObject.SchedulerPluginsPodGroup(), "g", Map.of("minMember", minimum));
      case KUBERNETES -> Gangs.group("g", minimum);
    };
  }

  private static Map<String, Object> policy(String name, int replicas, int hosts) {
    return Map.of("name", name, "subGroupSize", hosts, "minSubGroups", replicas,
        "matchLabelKeys", List.of("ray.io/worker-group-replica-name"), "labelSelector",
        Map.of("matchLabels", Map.of("ray.io/group", name)));
  }

  PodFixture head(String cluster) {
    return ofCluster(pod(cluster + "-head"), cluster, "headgroup").label("ray.io/node-type", "head");
  }

  PodFixture worker(String cluster, String name) {
    return ofCluster(pod(cluster + "-gpu-" + name).cpu("1"), cluster, "gpu").label("ray.io/node-type", "worker");
  }

  PodFixture host(String replica, int index) {
    return worker("ray", replica + index).label("ray.io/worker-group-replica-name", "gpu-" + replica);
  }

  PodFixture submitter() {
    return inGroup(pod("submitter")).restartPolicy("Never").label("ray.io/originated-from-crd", "RayJob");
  }

  private PodFixture ofCluster(PodFixture pod, String cluster, String group) {
    return inGroup(pod).ownerReference("ray.io/v1", "RayCluster", cluster).label("ray.io/cluster", cluster).label("ray.io/group", group)
        .label("kai.scheduler/subgroup-name", group);
  }

  private PodFixture inGroup(PodFixture pod) {
    pod.label("kai.scheduler/queue", "q");
    return switch (this) {
      case KAI, KAI_WITHOUT_SUBGROUPS -> pod.annotation(KaiPodGroup.ANNOTATION, "g");
      case VOLCANO -> pod.annotation("scheduling.k8s.io/group-name", "g");
      case SCHEDULER_PLUGINS -> pod.label("scheduling.x-k8s.io/pod-group", "g");
      case KUBERNETES -> pod.podGroupName("g");
    };
  }
}
