package io.berth.resize.plugins;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.PluginFactory;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.config.ArgsReader;
import io.berth.framework.config.GoDurations;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.queues.OwnerRef;
import io.berth.resize.queues.PodJob;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Places KAI's PodGroups as gangs, with their subgroups and topology constraints. The pods of an owner with the annotation
 * {@value KaiPodGroup#MIN_MEMBER} are a gang too. Enable it after {@link QueueCapacity}, which reads the owners.
 */
public final class KaiPodGroups implements PodGroupSource {
  /** The plugin's name in a profile. */
  public static final String NAME = "KaiPodGroups";

  private static final String SUBGROUP = "kai.scheduler/subgroup-name";
  private static final int MAX_DEPTH = 32;

  private final SchedulerQueues queues;
  private final Informer<SpecObject.KaiTopology> topologies;
  private final GroupObjects<KaiPodGroup> groups;
  /** The links of the owners that name a Topology. */
  private final Set<String> ownersWithTopology = new TreeSet<>();
  private final @Nullable StaleGangs stale;

  private KaiPodGroups(Handle handle, Duration gracePeriod) {
    stale = gracePeriod.isNegative() ? null : new StaleGangs(handle, gracePeriod);
    queues = SchedulerQueues.of(handle);
    if (!queues.checkedProfiles().contains(handle.profileName())) {
      throw new IllegalArgumentException("profile " + handle.profileName() + ": enable " + QueueCapacity.NAME + " before " + NAME);
    }
    queues.accounting().placeGangsWhole();
    topologies = handle.informer(SpecObject.KaiTopology.KIND);
    groups = new GroupObjects<>(handle, NAME, KaiPodGroup.KIND, KaiPodGroup::getSpec, this::build);
    queues.onJobChange(pod -> Optional.ofNullable(groupKeyOf(pod)).ifPresent(link -> handle.podGroups().changed(NAME, link)));
    GroupObjects.onChange(topologies, SpecObject::getSpec, topology -> {
      groups.rebuildAll();
      ownersWithTopology.forEach(link -> handle.podGroups().changed(NAME, link));
      ownersWithTopology.clear();
    });
  }

  /** Returns the plugin's factory with default arguments. */
  public static PluginFactory factory() {
    return factory(Map.of());
  }

  /**
   * Returns the plugin's factory. The argument {@code stalenessGracePeriod} is the time after which the running members of a gang or
   * subgroup below its minimum are evicted. By default, or if it is negative, they never are.
   *
   * @throws io.berth.framework.config.InvalidArgsException if an argument is unknown or invalid
   */
  public static PluginFactory factory(Map<String, ?> args) {
    ArgsReader reader = ArgsReader.of(NAME + "Args", args);
    String text = requireNonNullElse(reader.string("stalenessGracePeriod"), "-1s");
    Duration gracePeriod = GoDurations.parse(text);
    if (gracePeriod == null) {
      reader.problems().add(reader.path("stalenessGracePeriod"), "is \"" + text + "\"; use a duration such as 60s");
    }
    reader.finish();
    return handle -> new KaiPodGroups(handle, requireNonNull(gracePeriod));
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Set<ResourceKind<?>> optionalKinds() {
    return Set.of(
        SpecObject.KaiTopology.KIND, ResourceKind.POD_DISRUPTION_BUDGETS, ResourceKind.RESOURCE_CLAIMS, ResourceKind.RESOURCE_SLICES);
  }

  @Override
  public @Nullable String groupKeyOf(PodInfo pod) {
    String group = GroupObjects.annotation(pod, KaiPodGroup.ANNOTATION);
    List<OwnerReference> owners = requireNonNullElse(pod.pod().getMetadata().getOwnerReferences(), List.of());
    if (group.isEmpty()) {
      return owners.isEmpty() ? null : "owner " + pod.namespace() + "/" + owners.get(0).getName();
    }
    return pod.namespace() + "/" + group;
  }

  @Override
  public Resolution resolve(PodInfo pod) {
    String group = GroupObjects.annotation(pod, KaiPodGroup.ANNOTATION);
    return group.isEmpty() ? ofOwner(pod) : groups.resolve(pod, group, "annotation " + KaiPodGroup.ANNOTATION, leaves -> {
      PodGroupInfo leaf = leaves.get(pod.labels().getOrDefault(SUBGROUP, ""));
      if (leaf == null) {
        throw new IllegalArgumentException(
            "the pod is in none of its subgroups; set the label " + SUBGROUP + " to one of " + leaves.keySet());
      }
      return leaf;
    });
  }

  @Override
  public void membersChanged(PodGroupState group) {
    if (stale != null) {
      stale.changed(group);
    }
  }

  private Resolution ofOwner(PodInfo pod) {
    PodJob job = queues.job(pod);
    OwnerRef owner = job.gangOwner();
    if (owner == null) {
      return Resolution.NONE;
    }
    Map<String, String> annotations = job.gangAnnotations();
    String topology = annotations.getOrDefault("kai.scheduler/topology", "");
    if (!topology.isEmpty()) {
      ownersWithTopology.add(requireNonNull(groupKeyOf(pod)));
    }
    try {
      PodGroupInfo.Builder root = PodGroupInfo.builder(owner.kind(), pod.namespace() + "/" + owner.name())
          .minPods(GroupObjects.number(annotations, KaiPodGroup.MIN_MEMBER, 1));
      constrain(root, topology, annotations.getOrDefault("kai.scheduler/topology-required-placement", ""),
          annotations.getOrDefault("kai.scheduler/topology-preferred-placement", ""));
      return GroupObjects.flat(root.build());
    } catch (IllegalArgumentException e) {
      return new Resolution.Blocked(owner + ": " + e.getMessage());
    }
  }

  private PodGroupInfo build(KaiPodGroup group) {
    KaiPodGroup.Spec spec = group.getSpec();
    List<Map<String, Object>> subGroups = requireNonNullElse(spec.subGroups(), List.of());
    Map<String, List<Map<String, Object>>> byParent =
        subGroups.stream().collect(Collectors.groupingBy(subGroup -> GroupObjects.text(subGroup, "parent")));
    if (subGroups.stream().map(subGroup -> GroupObjects.text(subGroup, "name")).filter(name -> !name.isEmpty()).distinct().count()
        < subGroups.size()) {
      throw new IllegalArgumentException("give each entry of spec.subGroups a name of its own");
    }
    Map<String, @Nullable Object> fields = new HashMap<>();
    fields.put("minMember", spec.minMember());
    fields.put("minSubGroup", spec.minSubGroup());
    fields.put("topologyConstraint", spec.topologyConstraint());
    PodGroupInfo root = node(GroupObjects.root(group), fields, byParent, 0);
    if (root.tree().count() <= subGroups.size()) {
      throw new IllegalArgumentException("a subgroup's parent is missing, or parents form a circle; correct spec.subGroups[].parent");
    }
    return root;
  }

  private PodGroupInfo node(PodGroupInfo.Builder node, Map<?, ?> fields, Map<String, List<Map<String, Object>>> byParent, int depth) {
    if (depth > MAX_DEPTH) {
      throw new IllegalArgumentException("spec.subGroups has more than " + MAX_DEPTH + " levels");
    }
    List<PodGroupInfo> children = byParent.getOrDefault(GroupObjects.text(fields, "name"), List.of()).stream()
        .map(child -> node(PodGroupInfo.builder("subgroup", GroupObjects.text(child, "name")), child, byParent, depth + 1)).toList();
    Map<?, ?> constraint = GroupObjects.object(fields, "topologyConstraint");
    constrain(node, GroupObjects.text(constraint, "topology"), GroupObjects.text(constraint, "requiredTopologyLevel"),
        GroupObjects.text(constraint, "preferredTopologyLevel"));
    return children.isEmpty()
        ? node.minPods(GroupObjects.number(fields, "minMember", 1)).build()
        : node.children(children, GroupObjects.number(fields, "minSubGroup", children.size())).build();
  }

  /** A domain is identified by the values of its level and of all wider ones. */
  private void constrain(PodGroupInfo.Builder node, String name, String required, String preferred) {
    if (name.isEmpty()) {
      return;
    }
    SpecObject topology = topologies.get(name);
    if (topology == null) {
      throw new IllegalArgumentException("Topology " + name + " does not exist; create it or correct the topology constraint");
    }
    List<String> levels = topology.getSpec().get("levels") instanceof List<?> all
        ? all.stream().map(level -> level instanceof Map<?, ?> fields ? GroupObjects.text(fields, "nodeLabel") : "").toList()
        : List.of();
    for (String level : List.of(required, preferred)) {
      if (!level.isEmpty() && !levels.contains(level)) {
        throw new IllegalArgumentException("Topology " + name + " has no level " + level + "; use one of " + levels);
      }
    }
    int end = required.isEmpty() ? 0 : levels.indexOf(required) + 1;
    node.topology(levels.subList(0, end), levels.subList(end, preferred.isEmpty() ? end : Math.max(end, levels.indexOf(preferred) + 1)));
  }
}
