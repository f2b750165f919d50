package io.berth.resize.plugins;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.LifecycleExtensions;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.queues.internal.formats.GroupObjects;
import io.berth.queues.internal.formats.MinResources;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.services.internal.base.GroupWarnings;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The common part of the sources of Volcano and scheduler-plugins: a pod names a PodGroup, which may have {@link MinResources}. */
abstract class SpecGroupSource<T extends SpecObject>
    implements
      PodGroupSource,
      PreEnqueuePlugin,
      PreFilterPlugin,
      EnqueueExtensions,
      LifecycleExtensions,
      BuiltInPlugin {
  final GroupObjects<T> groups;
  final GroupWarnings warnings;
  private final String name;
  private final MinResources minResources;
  private final Lister<DeviceClass> deviceClasses;

  /** Follows the kind. {@code build} throws IllegalArgumentException for an invalid spec. */
  SpecGroupSource(Handle handle, String name, ResourceKind<T> kind, Function<T, PodGroupInfo> build, @Nullable Boolean autoscaled) {
    this.name = name;
    groups = new GroupObjects<>(handle, name, kind, SpecObject::getSpec, build);
    warnings = new GroupWarnings(handle);
    minResources = MinResources.of(handle);
    minResources.follow(name, groups.informer(), this::groupKeyOf, autoscaled);
    deviceClasses = handle.lister(ResourceKind.DEVICE_CLASSES);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void start() {
    groups.start();
  }

  @Override
  public @Nullable ObjectRef<?> objectOf(PodInfo pod) {
    return groups.ref(groupKeyOf(pod));
  }

  @Override
  public String stalenessGracePeriodOf(PodInfo member) {
    return groups.stalenessGracePeriod(groupKeyOf(member));
  }

  /** Rejects the first pod of a group while the cluster lacks room for its {@code minResources}. */
  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    return groupKeyOf(pod) == null ? PreFilterDecision.SKIP : minResources.check(pod, snapshot, deviceClasses);
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return MinResources.events();
  }
}
