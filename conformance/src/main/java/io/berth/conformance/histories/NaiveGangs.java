package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.conformance.histories.NaiveGang.Disruption;
import io.berth.conformance.histories.NaiveGang.Leaf;
import io.berth.conformance.histories.NaiveGang.Member;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.CompositePodGroup;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.kai.KaiPodGroup;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroupSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads gangs from the objects of the four formats, as far as histories use them. */
final class NaiveGangs {
  static final List<ResourceKind<?>> KINDS = List.of(GangSpec.POD_GROUPS, CompositePodGroup.KIND, KaiPodGroup.KIND,
      SpecObject.VolcanoPodGroup.KIND, SpecObject.SchedulerPluginsPodGroup.KIND);

  private final Set<String> kaiProfiles;
  private final Seen seen;
  private final Collection<Pod> succeeded;

  NaiveGangs(Set<String> kaiProfiles, Seen seen, Collection<Pod> succeeded) {
    this.kaiProfiles = kaiProfiles;
    this.seen = seen;
    this.succeeded = succeeded;
  }

  /** The object that a pod names, and the subgroup in it. */
  private record Link(ResourceKind<?> kind, String namespace, String name, String subgroup) {}

  private @Nullable Link link(Pod pod) {
    ObjectMeta meta = pod.getMetadata();
    Map<String, String> labels = meta.getLabels();
    String volcano = meta.getAnnotations().get(GangSpec.VOLCANO_GROUP);
    String plugins = labels.get(GangSpec.PLUGINS_GROUP);
    String kai = NaiveQueues.groupName(pod);
    if (pod.getSpec().getSchedulingGroup() != null) {
      String name = pod.getSpec().getSchedulingGroup().getPodGroupName();
      return new Link(GangSpec.POD_GROUPS, meta.getNamespace(), name, name);
    } else if (volcano != null) {
      return new Link(SpecObject.VolcanoPodGroup.KIND, meta.getNamespace(), volcano, labels.getOrDefault(GangSpec.VOLCANO_TASK, ""));
    } else if (plugins != null) {
      return new Link(SpecObject.SchedulerPluginsPodGroup.KIND, meta.getNamespace(), plugins, "");
    }
    return kai != null && kaiProfiles.contains(pod.getSpec().getSchedulerName())
        ? new Link(KaiPodGroup.KIND, meta.getNamespace(), kai, labels.getOrDefault(GangSpec.KAI_SUBGROUP, "")) : null;
  }

  /** Returns whether the pod names a group that its profile reads. */
  boolean isLinked(Pod pod) {
    return link(pod) != null;
  }

  /** Returns whether the pod names a group that is missing. */
  boolean isBlocked(Pod pod) {
    Link link = link(pod);
    return link != null && root(link) == null;
  }

  private @Nullable HasMetadata root(Link link) {
    HasMetadata object = find(link.kind, link.namespace, link.name);
    String parent = object instanceof PodGroup group ? group.getSpec().getParentCompositePodGroupName() : null;
    return parent == null ? object : find(CompositePodGroup.KIND, link.namespace, parent);
  }

  private @Nullable HasMetadata find(ResourceKind<?> kind, String namespace, String name) {
    return seen.all(kind).stream()
        .filter(it -> it.getMetadata().getName().equals(name) && it.getMetadata().getNamespace().equals(namespace))
        .findFirst().orElse(null);
  }

  /** Returns the pod's gang, or {@code null} if it has none, or a group that asks for nothing. */
  @Nullable NaiveGang of(Pod pod) {
    Link link = link(pod);
    HasMetadata root = link == null ? null : root(link);
    return switch (root) {
      case PodGroup group -> {
        Leaf leaf = leaf(group.getSpec());
        yield gang(group, Map.of(group.getMetadata().getName(), leaf), 1, leaf.keys(), false,
            group.getSpec().getDisruptionMode() == null ? Disruption.SINGLE : Disruption.ALL);
      }
      case CompositePodGroup group -> composite(group);
      case KaiPodGroup group -> kai(group);
      case SpecObject group -> {
        Map<String, Leaf> tasks = new TreeMap<>();
        if (group.getSpec().get("minTaskMember") instanceof Map<?, ?> byTask) {
          byTask.forEach((task, pods) -> tasks.put(task.toString(), new Leaf(number(pods), List.of())));
        }
        yield tasks.isEmpty() ? flat(group, number(group.getSpec().get("minMember")), List.of(), false)
            : gang(group, tasks, tasks.size(), List.of(), false, Disruption.CORE);
      }
      case null, default -> null;
    };
  }

  private static boolean mayBelongTo(HasMetadata root, Link link) {
    return root instanceof CompositePodGroup || link.name.equals(root.getMetadata().getName());
  }

  private static boolean isSame(HasMetadata one, @Nullable HasMetadata other) {
    return other != null && one.getMetadata().getUid().equals(other.getMetadata().getUid());
  }

  private static Leaf leaf(PodGroupSpec spec) {
    return new Leaf(spec.getSchedulingPolicy().getGang().getMinCount(),
        spec.getSchedulingConstraints() == null ? List.of() : List.of(spec.getSchedulingConstraints().getTopology().get(0).getKey()));
  }

  private NaiveGang composite(CompositePodGroup group) {
    Map<String, Leaf> leaves = new TreeMap<>();
    seen.all(GangSpec.POD_GROUPS).stream().filter(it -> group.getMetadata().getName().equals(it.getSpec().getParentCompositePodGroupName()))
        .forEach(child -> leaves.put(child.getMetadata().getName(), leaf(child.getSpec())));
    var spec = requireNonNull(group.getSpec());
    return gang(group, leaves, spec.getSchedulingPolicy().getGang().getMinGroupCount(),
        spec.getSchedulingConstraints() == null ? List.of() : List.of(spec.getSchedulingConstraints().getTopology().get(0).getKey()), false,
        spec.getDisruptionMode() == null ? Disruption.SINGLE : Disruption.ALL);
  }

  private @Nullable NaiveGang kai(KaiPodGroup group) {
    KaiPodGroup.Spec spec = group.getSpec();
    List<String> keys = levels(spec.topologyConstraint(), "requiredTopologyLevel");
    if (spec.subGroups() == null) {
      return flat(group, number(spec.minMember()), keys, !levels(spec.topologyConstraint(), "preferredTopologyLevel").isEmpty());
    }
    Map<String, Leaf> leaves = new TreeMap<>();
    spec.subGroups().forEach(leaf -> leaves.put(String.valueOf(leaf.get("name")),
        new Leaf(number(leaf.get("minMember")), levels(leaf.get("topologyConstraint"), "requiredTopologyLevel"))));
    return gang(group, leaves, number(spec.minSubGroup()), keys, false, Disruption.CORE);
  }

  private static List<String> levels(@Nullable Object constraint, String field) {
    return constraint instanceof Map<?, ?> fields
        ? GangSpec.LEVELS.subList(0, GangSpec.LEVELS.indexOf(String.valueOf(fields.get(field))) + 1) : List.of();
  }

  private static int number(@Nullable Object value) {
    return value instanceof Number number ? number.intValue() : 1;
  }

  private @Nullable NaiveGang flat(HasMetadata root, int minimum, List<String> keys, boolean prefers) {
    return minimum <= 1 && keys.isEmpty() && !prefers
        ? null : gang(root, Map.of("", new Leaf(minimum, keys)), 1, keys, prefers, Disruption.CORE);
  }

  private NaiveGang gang(HasMetadata root, Map<String, Leaf> leaves, int minLeaves, List<String> keys, boolean prefers, Disruption rule) {
    Map<String, String> chosen = seen.chosen().stream().collect(Collectors.toMap(PodInfo::uid, PodInfo::nodeName));
    List<Member> members = new ArrayList<>();
    for (Pod pod : Stream.concat(seen.all(ResourceKind.PODS).stream().filter(it -> !it.isMarkedForDeletion()), succeeded.stream())
        .toList()) {
      Link link = link(pod);
      if (link != null && leaves.containsKey(link.subgroup) && mayBelongTo(root, link) && isSame(root, root(link))) {
        members.add(new Member(pod, link.subgroup,
            PodStates.hasNode(pod) ? pod.getSpec().getNodeName() : chosen.getOrDefault(pod.getMetadata().getUid(), "")));
      }
    }
    boolean hasTopology = prefers || !keys.isEmpty() || leaves.values().stream().anyMatch(leaf -> !leaf.keys().isEmpty());
    return new NaiveGang(root.getMetadata().getNamespace() + "/" + root.getMetadata().getName(), leaves, minLeaves, keys, hasTopology, rule,
        members);
  }
}
