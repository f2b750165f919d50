package io.berth.app.workload.internal;

import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.Origin;
import io.berth.app.manifest.Problems;
import io.berth.app.timeline.internal.Changes;
import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A control plane for a cluster that the caller fills and whose time the caller runs. It has a clock of its own and acts only within {@link
 * #converge}, so it cannot wait for the scheduler: StatefulSets create their pods in parallel.
 */
public final class DetachedControlPlane {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster;
  private final ControlPlane plane;
  private final List<HasMetadata> workloads;
  private final List<Pod> created = new ArrayList<>();
  private boolean started;

  /** Creates the control plane. The workloads among the known objects are added to the cluster before the first change. */
  public DetachedControlPlane(InMemoryCluster cluster, List<? extends HasMetadata> known, List<ResourceKind<?>> kinds, Problems problems) {
    this.cluster = cluster;
    plane = new ControlPlane(cluster, time, kinds, problems, true);
    workloads = known.stream().filter(Workloads::isWorkload).map(HasMetadata.class::cast).toList();
  }

  public ControlPlane plane() {
    return plane;
  }

  /** Makes a change, runs the controllers until nothing changes any more, and returns the pods that were created. */
  public List<Pod> converge(Runnable change) {
    if (!started) {
      start();
    }
    plane.runDue();
    created.clear();
    change.run();
    plane.runDue();
    while (plane.isWaiting() || plane.kubelets().areStoppingExcept(uid -> false)) {
      time.runUntil(time.nextEvent().orElseThrow());
      plane.runDue();
    }
    return List.copyOf(created);
  }

  private void start() {
    started = true;
    List<HasMetadata> present = new ArrayList<>(cluster.list(ResourceKind.PODS));
    Workloads.KINDS.forEach(kind -> present.addAll(cluster.list(kind)));
    var ownership = new Ownership();
    ownership.learn(Stream.concat(workloads.stream(), present.stream()).toList());
    present.forEach(object -> cluster.update(ownership.link(prepared(object))));
    workloads.stream().filter(each -> cluster.get(each) == null).forEach(each -> cluster.create(ownership.link(prepared(each))));
    plane.informers().watch(ResourceKind.PODS, new Changes<Pod>(created::add, (before, after) -> {}, pod -> {}));
    plane.load(List.of(), List.of());
  }

  private static HasMetadata prepared(HasMetadata object) {
    if (object instanceof Pod pod && PodStates.isBound(pod) && PodStates.isActive(pod) && PodStates.condition(pod, "Ready").isEmpty()) {
      return PodStates.running(pod, null);
    }
    return Workloads.unordered(new Manifest(object, Origin.of(""))).object();
  }
}
