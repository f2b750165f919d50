package io.berth.benchmarks;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplateBuilder;
import java.util.ArrayList;
import java.util.List;

/** Devices as in {@link Devices}, and for each of them a pod of low priority that holds it by a claim made from a template. */
final class DeviceHolders {
  private static final String PROTECTION = "resource.kubernetes.io/delete-protection";

  private DeviceHolders() {}

  static List<HasMetadata> of(int nodes) {
    List<HasMetadata> all = new ArrayList<>(Devices.of(nodes, 0));
    for (int i = 0; i < Devices.MODELS.size(); i++) {
      all.add(template(i));
    }
    for (int i = 0; i < nodes; i++) {
      for (int d = 0; d < Devices.PER_NODE; d++) {
        Pod holder = holder(i, d);
        all.add(holder);
        all.add(claim(i, d, holder));
      }
    }
    return all;
  }

  private static ResourceClaimTemplate template(int model) {
    return new ResourceClaimTemplateBuilder()
        .withNewMetadata()
        .withName(Devices.model(model))
        .withNamespace("default")
        .endMetadata()
        .withNewSpec()
        .withSpec(Devices.claim("", model).getSpec())
        .endSpec()
        .build();
  }

  private static Pod holder(int node, int device) {
    return Victims.victim(node, device)
        .editSpec()
        .addNewResourceClaim()
        .withName("gpu")
        .withResourceClaimTemplateName(Devices.model(node))
        .endResourceClaim()
        .endSpec()
        .editStatus()
        .addNewResourceClaimStatus("gpu", claimName(node, device))
        .endStatus()
        .build();
  }

  private static String claimName(int node, int device) {
    return Nodes.name(node) + "-" + Devices.deviceName(device);
  }

  private static ResourceClaim claim(int node, int device, Pod holder) {
    return new ResourceClaimBuilder(Devices.claim(claimName(node, device), node))
        .editMetadata()
        .addToFinalizers(PROTECTION)
        .addToAnnotations("resource.kubernetes.io/pod-claim-name", "gpu")
        .addToOwnerReferences(new OwnerReference("v1", null, true, "Pod", holder.getMetadata().getName(), holder.getMetadata().getUid()))
        .endMetadata()
        .withNewStatus()
        .withAllocation(Devices.allocation(Nodes.name(node), device))
        .addNewReservedFor()
        .withResource("pods")
        .withName(holder.getMetadata().getName())
        .withUid(holder.getMetadata().getUid())
        .endReservedFor()
        .endStatus()
        .build();
  }
}
