package io.berth.scenario;

import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.watches.ForwardingCluster;
import io.berth.scenario.internal.Component;
import io.fabric8.kubernetes.api.model.HasMetadata;

/** The cluster as one of those see it who work on it: their watches are announced to the faults. */
final class ComponentCluster extends ForwardingCluster {
  private final FaultLog log;
  private final Component component;

  ComponentCluster(Cluster cluster, FaultLog log, Component component) {
    super(cluster);
    this.log = log;
    this.component = component;
  }

  @Override
  public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
    log.watchOpens(component);
    return super.watch(kind, sink);
  }
}
