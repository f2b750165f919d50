package io.berth.dynamicresources;

import io.berth.dynamicresources.ExtendedResources.OnNode;
import io.berth.dynamicresources.internal.ClaimRelease;
import io.berth.dynamicresources.internal.PluginName;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.objects.internal.devices.DeviceClassResolver;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The special claim of a pod before it is known for which node. Which classes stand for its resources is decided once, when it is made;
 * nodes that lack the same resources share one claim. Thread-safe.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/extendeddynamicresources.go, v1.38.0-rc.0.
 */
final class SpecialClaimTemplate {
  /** The name while the claim is in memory only: one that no claim of the cluster can have. */
  static final String NAME = ClaimRelease.UNWRITTEN;

  /** Marks special claims. */
  static final String ANNOTATION = ClaimRelease.EXTENDED_RESOURCES;

  /** What a claim that an earlier attempt left means on every node. */
  static final OnNode LEFT_OVER =
      new OnNode.Reject(Status.unresolvable("cannot schedule extended resource claim").withPlugin(PluginName.DYNAMIC_RESOURCES));

  private static final OnNode NOT_THERE =
      new OnNode.Reject(Status.unresolvable("cannot fit resource").withPlugin(PluginName.DYNAMIC_RESOURCES));

  /** Returns whether the status is one of those two. */
  static boolean isItsRejection(Status status) {
    return List.of(LEFT_OVER, NOT_THERE).contains(new OnNode.Reject(status));
  }

  private final PodInfo pod;
  private final ClaimInfo claim;
  private final ResourceName[] names;
  private final @Nullable DeviceClass[] classes;
  private final Map<BitSet, OnNode> byMissing = new ConcurrentHashMap<>();
  private final BitSet allBacked = new BitSet();
  private final OnNode onBareNode;

  private SpecialClaimTemplate(PodInfo pod, List<ResourceName> names, @Nullable DeviceClass[] classes) {
    this.pod = pod;
    this.claim = ClaimInfo.of(emptyClaim(pod));
    this.names = names.toArray(new ResourceName[0]);
    this.classes = classes;
    for (int i = 0; i < classes.length; i++) {
      allBacked.set(i, classes[i] != null);
    }
    this.onBareNode = missing(allBacked);
  }

  /** The template for the pod, or {@code null} if no class stands for anything that it requests. */
  static @Nullable SpecialClaimTemplate of(PodInfo pod, DeviceClassResolver resolver) {
    List<ResourceName> names = new ArrayList<>();
    boolean any = false;
    for (ResourceName name : pod.resources().incoming().names()) {
      if (name.isDraExtended()) {
        names.add(name);
        any |= resolver.getDeviceClass(name) != null;
      }
    }
    return any
        ? new SpecialClaimTemplate(pod, names, names.stream().map(resolver::getDeviceClass).toArray(DeviceClass[]::new))
        : null;
  }

  private static ResourceClaim emptyClaim(PodInfo pod) {
    return new ResourceClaimBuilder()
        .withNewMetadata()
        .withNamespace(pod.namespace())
        .withName(NAME)
        .withUid(pod.uid() + NAME)
        .withGenerateName(pod.name() + "-extended-resources-")
        .addToAnnotations(ANNOTATION, "true")
        .addNewOwnerReference()
        .withApiVersion("v1")
        .withKind("Pod")
        .withName(pod.name())
        .withUid(pod.uid())
        .withController(true)
        .endOwnerReference()
        .endMetadata()
        .withNewSpec()
        .endSpec()
        .build();
  }

  /** The claim without requests, which stands for the claims of all nodes. */
  ClaimInfo claim() {
    return claim;
  }

  /** Returns a key that is equal for pods whose claims ask for the same on every node, or {@code null}. */
  @Nullable Object signature() {
    return onBareNode instanceof OnNode.Devices all
        ? List.of(List.of(names), Arrays.asList(classes), all.claim().claim().getSpec(), all.mappings())
        : null;
  }

  /** What it becomes on the node. */
  OnNode on(NodeInfo node) {
    int missing = 0;
    for (int i = 0; i < names.length; i++) {
      if (node.allocatable().get(names[i]) == 0) {
        if (classes[i] == null) {
          if (!mentions(node, names[i])) {
            return NOT_THERE;
          }
        } else {
          missing++;
        }
      }
    }
    if (missing == 0) {
      return ExtendedResources.OnNode.NOTHING;
    }
    return missing == allBacked.cardinality() ? onBareNode : byMissing.computeIfAbsent(missingOn(node), this::missing);
  }

  /** Whether the node says of the resource that it has none: it may have had some, and the plugin for resources answers for it. */
  private static boolean mentions(NodeInfo node, ResourceName name) {
    var status = node.node().getStatus();
    return status != null && status.getAllocatable() != null && status.getAllocatable().containsKey(name.name());
  }

  private BitSet missingOn(NodeInfo node) {
    BitSet missing = new BitSet();
    for (int i = 0; i < names.length; i++) {
      missing.set(i, classes[i] != null && node.allocatable().get(names[i]) == 0);
    }
    return missing;
  }

  private OnNode missing(BitSet missing) {
    TreeMap<String, String> byResource = new TreeMap<>();
    for (int i : missing.stream().toArray()) {
      DeviceClass deviceClass = Objects.requireNonNull(classes[i]);
      String name = deviceClass.getMetadata().getName();
      if (deviceClass.getSpec() != null && deviceClass.getSpec().getAdditionalProperties().get("extendedResourceRequest") != null) {
        String reason = "device class " + name + " sets extendedResourceRequest, which requires the DRAExtendedResourceCapacity feature";
        return new OnNode.Reject(Status.unresolvable(reason));
      }
      byResource.put(names[i].name(), name);
    }
    ExtendedRequests requests = ExtendedRequests.of(pod.pod(), byResource);
    ResourceClaim filled =
        new ResourceClaimBuilder(claim.claim())
            .editSpec()
            .editOrNewDevices()
            .withRequests(requests.requests())
            .endDevices()
            .endSpec()
            .build();
    return new OnNode.Devices(ClaimInfo.of(filled), requests.mappings());
  }

  /** The claim as it is sent to the cluster, which names it. */
  static ResourceClaim draft(ResourceClaim claim) {
    ObjectMeta meta = new ObjectMetaBuilder(claim.getMetadata()).withName(null).withUid(null).build();
    return new ResourceClaim(claim.getApiVersion(), claim.getKind(), meta, claim.getSpec(), null);
  }
}
