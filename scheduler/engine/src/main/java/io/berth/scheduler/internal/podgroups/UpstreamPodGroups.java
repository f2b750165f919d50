package io.berth.scheduler.internal.podgroups;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.CompositePodGroup;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.objects.internal.SetMaps;
import io.berth.services.internal.base.GroupWarnings;
import io.berth.services.internal.gangs.BrokenGangs;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSchedulingGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The source for the PodGroups and CompositePodGroups of {@code scheduling.k8s.io}. The engine adds it to each profile if the gate
 * GenericWorkload is on. The policy {@code basic} is a minimum of 1.
 *
 * <p>Source: pkg/scheduler/backend/queue/workload_forest.go and pkg/scheduler/schedule_one_podgroup.go, v1.38.0-rc.0.
 */
public final class UpstreamPodGroups implements PodGroupSource, BuiltInPlugin {
  /** The plugin's name, which is that of its gate. */
  public static final String NAME = "GenericWorkload";

  static final ResourceKind<PodGroup> POD_GROUPS = ResourceKind.of(PodGroup.class);
  private static final int MAX_LEVELS = 5;

  private final Handle handle;
  private final Informer<PodGroup> leaves;
  private final @Nullable Informer<CompositePodGroup> composites;
  private final boolean topology;
  private final Map<Ref, Spec> specs = new HashMap<>();
  private final Map<Ref, Set<Ref>> children = new HashMap<>();
  private final Map<Ref, PodGroupInfo> built = new HashMap<>();
  /** By root, why its tree is invalid; empty if it is valid. */
  private final Map<Ref, String> faults = new HashMap<>();
  private final UpstreamConditions conditions;
  private final GroupWarnings warnings;

  /** The identity of an object of either kind. */
  record Ref(boolean composite, String namespace, String name) {
    String kind() {
      return composite ? "CompositePodGroup" : "PodGroup";
    }

    String key() {
      return namespace + "/" + name;
    }
  }

  /** The fields that both kinds have. The policy {@code basic} has no minimum. */
  private record Spec(@Nullable Ref parent, @Nullable Integer minimum, List<String> keys, boolean all, Shared shared, String created) {}

  /** The fields in which all objects of a tree must agree. Without admission, as in a simulation, they may be absent. */
  private record Shared(@Nullable Integer priority, @Nullable String preemptionPolicy, @Nullable String workload) {}

  /** Creates the source of one profile. */
  public UpstreamPodGroups(Handle handle) {
    this.handle = handle;
    topology = handle.featureGates().enabled(FeatureGates.TOPOLOGY_AWARE_WORKLOAD_SCHEDULING);
    leaves = handle.informer(POD_GROUPS);
    composites = handle.featureGates().enabled(FeatureGates.COMPOSITE_POD_GROUP) ? handle.informer(CompositePodGroup.KIND) : null;
    conditions = new UpstreamConditions(handle, leaves, composites);
    warnings = new GroupWarnings(handle);
    follow(leaves, false, this::read);
    if (composites != null) {
      follow(composites, true, this::read);
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  /** An API server has these kinds only if it is told to. Pods without a group do not need them. */
  @Override
  public Set<ResourceKind<?>> optionalKinds() {
    return Set.of(POD_GROUPS, CompositePodGroup.KIND);
  }

  private <T extends HasMetadata> void follow(Informer<T> informer, boolean composite, Function<T, Spec> read) {
    informer.addHandler(new ResourceEventHandler<>() {
      @Override
      public void onAdd(T object) {
        set(ref(object), read.apply(object));
      }

      @Override
      public void onUpdate(T oldObject, T newObject) {
        onAdd(newObject);
      }

      @Override
      public void onDelete(T object, boolean finalStateUnknown) {
        set(ref(object), null);
      }

      private Ref ref(T object) {
        return new Ref(composite, object.getMetadata().getNamespace(), object.getMetadata().getName());
      }
    });
  }

  private Spec read(PodGroup group) {
    var spec = Optional.ofNullable(group.getSpec());
    return spec(group, spec.map(it -> it.getParentCompositePodGroupName()),
        spec.map(it -> it.getSchedulingPolicy()).map(policy -> policy.getGang()).map(gang -> gang.getMinCount()),
        spec.map(it -> it.getSchedulingConstraints()).map(it -> it.getTopology()).stream().flatMap(List::stream).map(it -> it.getKey()),
        spec.map(it -> it.getDisruptionMode()).map(mode -> mode.getAll()).isPresent(),
        spec.map(it -> new Shared(it.getPriority(), it.getPreemptionPolicy(),
            it.getWorkloadRef() == null ? null : it.getWorkloadRef().getWorkloadName())));
  }

  private Spec read(CompositePodGroup group) {
    var spec = Optional.ofNullable(group.getSpec());
    return spec(group, spec.map(it -> it.getParentCompositePodGroupName()),
        spec.map(it -> it.getSchedulingPolicy()).map(policy -> policy.getGang()).map(gang -> gang.getMinGroupCount()),
        spec.map(it -> it.getSchedulingConstraints()).map(it -> it.getTopology()).stream().flatMap(List::stream).map(it -> it.getKey()),
        spec.map(it -> it.getDisruptionMode()).map(mode -> mode.getAll()).isPresent(),
        spec.map(it -> new Shared(it.getPriority(), it.getPreemptionPolicy(),
            it.getWorkloadRef() == null ? null : it.getWorkloadRef().getWorkloadName())));
  }

  private Spec spec(HasMetadata object, Optional<String> parent, Optional<Integer> minimum, Stream<String> keys, boolean all,
      Optional<Shared> shared) {
    ObjectMeta meta = object.getMetadata();
    return new Spec(parent.filter(name -> composites != null).map(name -> new Ref(true, meta.getNamespace(), name)).orElse(null),
        minimum.orElse(null), keys.filter(key -> topology && key != null).toList(), all, shared.orElse(new Shared(null, null, null)),
        requireNonNullElse(meta.getCreationTimestamp(), ""));
  }

  private void set(Ref ref, @Nullable Spec spec) {
    Spec old = specs.get(ref);
    if (!Objects.equals(old, spec)) {
      invalidate(ref);
      if (old != null && old.parent != null) {
        SetMaps.remove(children, old.parent, ref);
      }
      specs.compute(ref, (key, before) -> spec);
      if (spec != null && spec.parent != null) {
        SetMaps.add(children, spec.parent, ref);
      }
      invalidate(ref);
    }
    conditions.objectChanged(ref, spec != null);
  }

  /** Reports all leaves of the object's tree as changed. */
  private void invalidate(Ref ref) {
    List<Ref> path = pathUp(ref);
    Set<Ref> seen = new HashSet<>();
    Deque<Ref> next = new ArrayDeque<>(List.of(path.get(path.size() - 1)));
    while (!next.isEmpty()) {
      Ref node = next.remove();
      if (seen.add(node)) {
        built.remove(node);
        faults.remove(node);
        next.addAll(children.getOrDefault(node, Set.of()));
        if (!node.composite) {
          handle.podGroups().changed(NAME, node.key());
        }
      }
    }
  }

  /** Returns the object and its ancestors, up to a root, a missing object, or the end of a circle. */
  private List<Ref> pathUp(Ref ref) {
    List<Ref> path = new ArrayList<>();
    for (Ref node = ref; node != null && !path.contains(node);) {
      path.add(node);
      Spec spec = specs.get(node);
      node = spec == null ? null : spec.parent;
    }
    return path;
  }

  @Override
  public @Nullable String groupKeyOf(PodInfo pod) {
    String name = groupName(pod);
    return name == null ? null : pod.namespace() + "/" + name;
  }

  private static @Nullable String groupName(PodInfo pod) {
    PodSchedulingGroup group = pod.pod().getSpec() == null ? null : pod.pod().getSpec().getSchedulingGroup();
    return group == null ? null : group.getPodGroupName();
  }

  @Override
  public Resolution resolve(PodInfo pod) {
    List<Ref> path = pathUp(new Ref(false, pod.namespace(), requireNonNull(groupName(pod))));
    Ref top = path.get(path.size() - 1);
    Spec root = specs.get(top);
    if (root == null) {
      return new Resolution.Blocked("pod group \"" + path.get(0).name + "\" or one of its composite pod group ancestors has not been "
          + "created yet; create " + top.kind() + " " + top.key());
    }
    if (root.parent != null || path.size() > MAX_LEVELS) {
      return new Resolution.Blocked("the ancestors of PodGroup " + path.get(0).key() + " form a circle or more than " + MAX_LEVELS
          + " levels; correct spec.parentCompositePodGroupName");
    }
    String fault = faults.get(top);
    if (fault == null) {
      fault = validate(top);
    }
    if (!fault.isEmpty()) {
      return new Resolution.Blocked(fault);
    }
    if (differ(root.shared.priority, pod.priority())) {
      return new Resolution.Blocked("the pod's priority " + pod.priority() + " differs from the priority " + root.shared.priority + " of "
          + top.kind() + " " + top.key() + "; give both the same priorityClassName");
    }
    if (differ(root.shared.preemptionPolicy, pod.neverPreempts() ? "Never" : "PreemptLowerPriority")) {
      return new Resolution.Blocked("the pod's preemptionPolicy differs from " + root.shared.preemptionPolicy + ", that of " + top.kind()
          + " " + top.key() + "; give both the same priorityClassName");
    }
    return new Resolution.Member(build(top), build(path.get(0)));
  }

  private static boolean differ(@Nullable Object a, @Nullable Object b) {
    return a != null && b != null && !a.equals(b);
  }

  private Stream<Ref> tree(Ref ref) {
    return Stream.concat(Stream.of(ref), children.getOrDefault(ref, Set.of()).stream().flatMap(this::tree));
  }

  /** Returns the first fault of the tree, and writes it to the conditions of all its objects. */
  private String validate(Ref root) {
    String fault = tree(root).skip(1).map(this::faultOf).filter(text -> !text.isEmpty()).findFirst().orElse("");
    faults.put(root, fault);
    if (!fault.isEmpty()) {
      tree(root).toList().forEach(ref -> conditions.set(ref, Status.unresolvable(fault).withPlugin(NAME)));
    }
    return fault;
  }

  private String faultOf(Ref ref) {
    Spec child = requireNonNull(specs.get(ref));
    Ref above = requireNonNull(child.parent);
    Spec parent = requireNonNull(specs.get(above));
    String fault;
    if (differ(child.shared.workload, parent.shared.workload)) {
      fault = "must have the same workloadRef.workloadName as";
    } else if (differ(child.shared.priority, parent.shared.priority)
        || differ(child.shared.preemptionPolicy, parent.shared.preemptionPolicy)) {
      fault = "must have the same priority and preemptionPolicy as";
    } else if (parent.minimum != null && child.minimum == null) {
      fault = "must have the schedulingPolicy gang, like";
    } else if (parent.all && !child.all) {
      fault = "must have the disruptionMode all, like";
    } else {
      return "";
    }
    return ref.kind() + " " + ref.key() + " " + fault + " its parent " + above.name;
  }

  private PodGroupInfo build(Ref ref) {
    PodGroupInfo known = built.get(ref);
    if (known == null) {
      Spec spec = requireNonNull(specs.get(ref));
      PodGroupInfo.Builder node = PodGroupInfo.builder(ref.kind(), ref.key()).topology(spec.keys, List.of())
          .disruptionMode(spec.all ? PodGroupInfo.DisruptionMode.ALL : PodGroupInfo.DisruptionMode.SINGLE);
      var order = Comparator.comparing((Ref child) -> requireNonNull(specs.get(child)).created).thenComparing(Ref::name)
          .thenComparing(Ref::kind);
      int minimum = Math.max(1, requireNonNullElse(spec.minimum, 1));
      known = ref.composite
          ? node.children(children.getOrDefault(ref, Set.of()).stream().sorted(order).map(this::build).toList(), minimum).build()
          : node.minPods(minimum).build();
      built.put(ref, known);
    }
    return known;
  }

  @Override
  public @Nullable ObjectRef<?> objectOf(PodInfo pod) {
    PodGroup group = leaves.get(pod.namespace(), requireNonNull(groupName(pod)));
    return group == null ? null : ObjectRef.of(POD_GROUPS, group);
  }

  /** The annotation that is nearest to the pod decides. */
  @Override
  public String stalenessGracePeriodOf(PodInfo member) {
    return pathUp(new Ref(false, member.namespace(), requireNonNull(groupName(member)))).stream()
        .map(ref -> BrokenGangs.annotationOf(
            ref.composite ? requireNonNull(composites).get(ref.namespace, ref.name) : leaves.get(ref.namespace, ref.name)))
        .filter(period -> !period.isEmpty()).findFirst().orElse("");
  }

  @Override
  public void statusChanged(PodGroupInfo group, Status status) {
    String[] key = group.name().split("/", 2);
    PodGroup leaf = group.kind().equals(POD_GROUPS.kind()) ? leaves.get(key[0], key[1]) : null;
    if (leaf != null && leaf.getSpec() != null && !leaf.getSpec().getResourceClaims().isEmpty()) {
      warnings.warn(ObjectRef.of(POD_GROUPS, leaf), "spec.resourceClaims is ignored; name a ResourceClaim in the pods");
    }
    conditions.set(new Ref(!group.kind().equals(POD_GROUPS.kind()), key[0], key[1]), status);
  }
}
