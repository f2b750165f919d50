package io.berth.examples.points;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.VictimExtensions;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reports scratch disks, which are wiped some time after their pod. Until then, a ConfigMap has the pod's UID as its name. */
public final class ScratchDisks implements VictimExtensions {
  private final Handle handle;
  private final Lister<ConfigMap> disks; // Each has the UID of its pod as its name, and is deleted when the disk is wiped.

  public ScratchDisks(Handle handle) {
    this.handle = handle;
    disks = handle.lister(ResourceKind.of(ConfigMap.class).inNamespace("scratch"));
  }

  @Override
  public String name() {
    return "ScratchDisks";
  }

  @Override
  public List<String> unreleased(PodInfo victim) {
    return disks.get("scratch", victim.uid()) == null ? List.of() : List.of("scratch disk of " + victim.key());
  }

  @Override
  public List<PodInfo> departedPods(Set<String> nodeNames) {
    return disks.list().stream().map(this::standIn).filter(pod -> nodeNames.contains(pod.nodeName()) && isGone(pod)).toList();
  }

  private PodInfo standIn(ConfigMap disk) {
    Map<String, String> data = disk.getData();
    return PodInfo.of(new PodBuilder()
        .withNewMetadata().withNamespace(data.get("namespace")).withName(data.get("pod")).withUid(disk.getMetadata().getName())
        .endMetadata().withNewSpec().withNodeName(data.get("node")).endSpec().build(), handle.effectiveRequests());
  }

  private boolean isGone(PodInfo pod) {
    PodInfo current = handle.pod(pod.key());
    return current == null || !current.uid().equals(pod.uid());
  }

  @Override
  public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
    return PreemptionEligibility.ELIGIBLE;
  }
}
