package io.berth.scenario;

import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ResourceName;
import io.berth.scenario.internal.KnownCluster;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.controllers.ResourceClaimController;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the claims of the pods that run from a scenario's start. A scheduler that looks only at devices places each such pod on its node,
 * in a world of its own, and the claims are copied from there. The plugins under test see none of this.
 */
record RunningClaims(InMemoryCluster cluster, WorldSettings settings, PluginFaults faults) {

  private static final Set<String> PLUGINS = Set.of("PrioritySort", "NodeAffinity", "DynamicResources", "DefaultBinder");
  private static final List<ResourceKind<?>> KINDS = List.of(ResourceKind.NAMESPACES, ResourceKind.NODES, ResourceKind.DEVICE_CLASSES,
      ResourceKind.RESOURCE_SLICES, ResourceKind.of(ResourceClaimTemplate.class));

  /** Changes the cluster's claims, and returns the pods to create, whose status names the claims that were generated for them. */
  List<Pod> allocate(List<Pod> running) {
    List<Pod> lacking = running.stream().filter(this::lacksDevices).toList();
    if (lacking.isEmpty()) {
      return running;
    }
    try (World scratch = World.withoutKubelets(WorldSettings.defaults().withGates(settings.gates()).withProfile(profile()), Random::new)) {
      KINDS.forEach(kind -> cluster.list(kind).forEach(scratch.cluster()::create));
      // Without its finalizer, a claim keeps its devices although its pod is not in this world.
      cluster.list(ResourceKind.RESOURCE_CLAIMS)
          .forEach(claim -> scratch.cluster().create(claim.edit().editMetadata().withFinalizers(List.of()).endMetadata().build()));
      new ResourceClaimController(scratch.cluster(), scratch.time(), scratch.time().executor(), Duration.ZERO).start();
      scratch.startScheduler();
      List<Pod> pods = running.stream().map(pod -> lacking.contains(pod) ? place(pod, scratch) : pod).toList();
      scratch.cluster().list(ResourceKind.RESOURCE_CLAIMS).stream().filter(RunningClaims::isAllocated).forEach(this::copy);
      return pods;
    }
  }

  private static Profile profile() {
    Profile.Builder profile = Profile.builder(Profile.DEFAULT_SCHEDULER_NAME);
    WorldSettings.defaults().profile().plugins().stream().filter(plugin -> PLUGINS.contains(plugin.name())).forEach(profile::enable);
    return profile.build();
  }

  private boolean lacksDevices(Pod pod) {
    return lacksExtendedDevices(pod) || pod.getSpec().getResourceClaims().stream().map(PodResourceClaim::getResourceClaimName)
        .anyMatch(name -> name == null
            ? pod.getStatus().getResourceClaimStatuses().isEmpty()
            : !isAllocated(cluster.get(ResourceKind.RESOURCE_CLAIMS, pod.getMetadata().getNamespace(), name)));
  }

  /** Returns whether the pod requests the extended resource of a device class, which no device plugin offers on its node. */
  private boolean lacksExtendedDevices(Pod pod) {
    Node node = cluster.node(pod.getSpec().getNodeName());
    return node != null && pod.getStatus().getExtendedResourceClaimStatus() == null && cluster.list(ResourceKind.DEVICE_CLASSES).stream()
        .flatMap(each -> Stream.ofNullable(each.getSpec())).flatMap(spec -> Stream.ofNullable(spec.getExtendedResourceName()))
        .map(ResourceName::of)
        .anyMatch(name -> EffectiveRequests.upstream().of(pod).incoming().get(name) > 0 && NodeInfo.of(node).allocatable().get(name) == 0);
  }

  private static boolean isAllocated(@Nullable ResourceClaim claim) {
    return claim != null && claim.getStatus() != null && claim.getStatus().getAllocation() != null;
  }

  private Pod place(Pod pod, World scratch) {
    scratch.cluster().create(pendingForItsNode(pod));
    scratch.advance(Duration.ofMinutes(1));
    Sight sight = Sight.of(scratch, "", KnownCluster.key(pod), "");
    if (sight.node().isEmpty()) {
      warn(pod, "the allocation on its node did not succeed: " + sight.message());
    }
    PodStatus status = Objects.requireNonNull(sight.object()).getStatus();
    return pod.edit().editStatus().withResourceClaimStatuses(status.getResourceClaimStatuses())
        .withExtendedResourceClaimStatus(status.getExtendedResourceClaimStatus()).endStatus().build();
  }

  private static Pod pendingForItsNode(Pod pod) {
    ObjectMeta meta = pod.getMetadata();
    PodSpec spec = pod.getSpec();
    return new PodBuilder()
        .withNewMetadata().withNamespace(meta.getNamespace()).withName(meta.getName()).withUid(meta.getUid()).endMetadata()
        .withNewSpec().withSchedulerName(Profile.DEFAULT_SCHEDULER_NAME).withResourceClaims(spec.getResourceClaims())
        .withContainers(spec.getContainers()).withInitContainers(spec.getInitContainers())
        .withNewAffinity().withNewNodeAffinity().withNewRequiredDuringSchedulingIgnoredDuringExecution().addNewNodeSelectorTerm()
        .withMatchFields(new NodeSelectorRequirement("metadata.name", "In", List.of(spec.getNodeName())))
        .endNodeSelectorTerm().endRequiredDuringSchedulingIgnoredDuringExecution().endNodeAffinity().endAffinity()
        .endSpec()
        .withNewStatus().withPhase("Pending").withResourceClaimStatuses(pod.getStatus().getResourceClaimStatuses()).endStatus()
        .build();
  }

  private void copy(ResourceClaim allocated) {
    ResourceClaim given = cluster.get(allocated);
    if (given == null) {
      cluster.create(allocated.edit().editMetadata().withUid(null).withResourceVersion(null).endMetadata().build());
    } else if (!isAllocated(given)) {
      List<String> finalizers = Stream.of(given, allocated).flatMap(claim -> claim.getFinalizers().stream()).distinct().toList();
      cluster.update(given.edit().editMetadata().withFinalizers(finalizers).endMetadata().withStatus(allocated.getStatus()).build());
    }
  }

  private void warn(Pod pod, String why) {
    faults.warnOnce("pod " + KnownCluster.key(pod) + " runs without the devices that it claims, so other pods may get them; " + why);
  }
}
