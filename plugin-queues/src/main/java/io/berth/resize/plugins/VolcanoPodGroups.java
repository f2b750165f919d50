package io.berth.resize.plugins;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.PluginFactory;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Places Volcano's PodGroups as gangs, by {@code minMember} and {@code minTaskMember}. A group with a hard {@code networkTopology} or a
 * {@code subGroupPolicy} stays pending. Volcano's queues and {@code minResources} are ignored, and no status is written.
 */
public final class VolcanoPodGroups implements PodGroupSource {
  /** The plugin's name in a profile. */
  public static final String NAME = "VolcanoPodGroups";

  private static final String ANNOTATION = "scheduling.k8s.io/group-name";
  private static final String TASK = "volcano.sh/task-spec";
  private static final String OTHER_TASKS = "(other)";

  private final GroupObjects<SpecObject.VolcanoPodGroup> groups;

  private VolcanoPodGroups(Handle handle) {
    groups = new GroupObjects<>(handle, NAME, SpecObject.VolcanoPodGroup.KIND, SpecObject::getSpec, VolcanoPodGroups::build);
  }

  /** Returns the plugin's factory. */
  public static PluginFactory factory() {
    return VolcanoPodGroups::new;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public @Nullable String groupKeyOf(PodInfo pod) {
    String group = GroupObjects.annotation(pod, ANNOTATION);
    return group.isEmpty() ? null : pod.namespace() + "/" + group;
  }

  @Override
  public Resolution resolve(PodInfo pod) {
    String task = pod.labels().getOrDefault(TASK, GroupObjects.annotation(pod, TASK));
    return groups.resolve(pod, GroupObjects.annotation(pod, ANNOTATION), "annotation " + ANNOTATION,
        leaves -> requireNonNull(leaves.getOrDefault(task, leaves.get(OTHER_TASKS))));
  }

  /** As in Volcano, the minimums of the tasks count only if {@code minMember} covers their sum. */
  private static PodGroupInfo build(SpecObject group) {
    Map<String, Object> spec = group.getSpec();
    Map<?, ?> network = GroupObjects.object(spec, "networkTopology");
    if (!network.isEmpty() && !GroupObjects.text(network, "mode").equals("soft")) {
      throw new IllegalArgumentException("a hard spec.networkTopology is not supported; set its mode to soft or remove it");
    }
    if (spec.get("subGroupPolicy") instanceof List<?> policies && !policies.isEmpty()) {
      throw new IllegalArgumentException("spec.subGroupPolicy is not supported; remove it");
    }
    int minimum = GroupObjects.number(spec, "minMember", 1);
    Map<?, ?> byTask = GroupObjects.object(spec, "minTaskMember");
    List<PodGroupInfo> tasks = new ArrayList<>(byTask.keySet().stream().map(String::valueOf).sorted()
        .map(task -> PodGroupInfo.builder("task", task).minPods(GroupObjects.number(byTask, task, 0)).build()).toList());
    PodGroupInfo.Builder root = GroupObjects.root(group).minPods(minimum);
    if (tasks.isEmpty() || tasks.stream().mapToLong(PodGroupInfo::minPods).sum() > minimum) {
      return root.build();
    }
    tasks.add(PodGroupInfo.builder("task", OTHER_TASKS).build());
    return root.children(tasks, tasks.size()).build();
  }
}
