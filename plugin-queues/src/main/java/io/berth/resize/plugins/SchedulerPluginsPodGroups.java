package io.berth.resize.plugins;

import io.berth.framework.Handle;
import io.berth.framework.PluginFactory;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupSource;
import org.jspecify.annotations.Nullable;

/**
 * Places the PodGroups of kubernetes-sigs/scheduler-plugins as gangs, by {@code minMember}. No member waits in Permit, so
 * {@code minResources} and {@code scheduleTimeoutSeconds} are not needed. The status is left to that project's controller.
 */
public final class SchedulerPluginsPodGroups implements PodGroupSource {
  /** The plugin's name in a profile. */
  public static final String NAME = "SchedulerPluginsPodGroups";

  private static final String LABEL = "scheduling.x-k8s.io/pod-group";

  private final GroupObjects<SpecObject.SchedulerPluginsPodGroup> groups;

  private SchedulerPluginsPodGroups(Handle handle) {
    groups = new GroupObjects<>(handle, NAME, SpecObject.SchedulerPluginsPodGroup.KIND, SpecObject::getSpec,
        group -> GroupObjects.root(group).minPods(GroupObjects.number(group.getSpec(), "minMember", 1)).build());
  }

  /** Returns the plugin's factory. */
  public static PluginFactory factory() {
    return SchedulerPluginsPodGroups::new;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public @Nullable String groupKeyOf(PodInfo pod) {
    String group = pod.labels().getOrDefault(LABEL, "");
    return group.isEmpty() ? null : pod.namespace() + "/" + group;
  }

  @Override
  public Resolution resolve(PodInfo pod) {
    return groups.resolve(pod, pod.labels().getOrDefault(LABEL, ""), "label " + LABEL, leaves -> leaves.values().iterator().next());
  }
}
