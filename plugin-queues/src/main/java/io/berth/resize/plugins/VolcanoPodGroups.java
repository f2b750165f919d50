package io.berth.resize.plugins;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PluginFactory;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Status;
import io.berth.framework.VictimEligibility;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.config.ArgsReader;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimRank;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.formats.GroupObjects;
import io.berth.queues.internal.formats.IgnoredSettings;
import io.berth.queues.internal.formats.MinResources;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.queues.internal.formats.SubGroupPolicy;
import io.berth.queues.internal.formats.VolcanoPhases;
import io.berth.resize.queues.QueueAccounting;
import io.berth.services.internal.base.FailureSigner;
import io.berth.services.internal.base.GroupWarnings;
import io.berth.services.internal.gangs.ReplicaSource;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Places Volcano's PodGroups as gangs, by {@code minMember}, {@code minTaskMember}, {@code subGroupPolicy}, {@code minResources} and
 * {@code priorityClassName}. A group with a hard {@code networkTopology} stays pending. Volcano's queues are ignored, with a warning.
 */
public final class VolcanoPodGroups extends SpecGroupSource<SpecObject.VolcanoPodGroup>
    implements
      PreemptionExtensions,
      FailureSigner,
      ReplicaSource {
  /** The plugin's name in a profile. */
  public static final String NAME = PluginNames.VOLCANO_POD_GROUPS;

  static final String ANNOTATION = AnnotationKeys.VOLCANO_POD_GROUP;
  private static final String OTHER_TASKS = "(other)";

  private static final String CLASS = "priorityClassName";
  /** The prefix of the groups that Volcano's controller creates for pods that name none. */
  private static final String GENERATED = "podgroup-";

  private final Handle handle;
  private final boolean writePhase;
  private final Usage<String> pods;
  private final Informer<PriorityClass> priorityClasses;
  /** The keys of the groups that name a priority class. */
  private final Set<String> ranked = new TreeSet<>();

  private VolcanoPodGroups(Handle handle, boolean writePhase, @Nullable Boolean autoscaled) {
    super(handle, NAME, SpecObject.VolcanoPodGroup.KIND, VolcanoPodGroups::build, autoscaled);
    this.handle = handle;
    this.writePhase = writePhase;
    pods = handle.usage(this::groupKeyOf, pod -> Resources.EMPTY);
    priorityClasses = handle.informer(QueueAccounting.PRIORITY_CLASSES);
    VolcanoPhases.follow(handle, groups, pods, writePhase);
    GroupObjects.onChange(groups.informer(), group -> GroupObjects.text(group.getSpec(), CLASS),
        group -> rerank(List.of(GroupObjects.keyOf(group))));
    GroupObjects.onChange(priorityClasses, each -> requireNonNullElse(each.getValue(), 0), each -> rerank(List.copyOf(ranked)));
  }

  /** Returns the plugin's factory with default arguments. */
  public static PluginFactory factory() {
    return factory(Map.of());
  }

  /**
   * Returns the plugin's factory. With the argument {@code writePhase} it sets the phase of all PodGroups, for which some operators wait
   * before they create pods. That is off by default, because Volcano's own scheduler writes the same field. With
   * {@code autoscaled}, one group at a time starts although the nodes lack its {@code minResources}. That is the default if
   * {@link QueueCapacity} has a {@code nodeProvisionTime}.
   *
   * @throws io.berth.framework.config.InvalidArgsException if an argument is unknown or invalid
   */
  public static PluginFactory factory(Map<String, ?> args) {
    ArgsReader reader = ArgsReader.of(NAME + "Args", args);
    boolean writePhase = reader.bool("writePhase", false);
    Boolean autoscaled = MinResources.readAutoscaled(reader);
    reader.finish();
    return (GangFactory) handle -> new VolcanoPodGroups(handle, writePhase, autoscaled);
  }

  /** Returns the argument {@code writePhase}. */
  public boolean writesPhase() {
    return writePhase;
  }

  @Override
  public @Nullable String groupKeyOf(PodInfo pod) {
    String group = GroupObjects.annotation(pod, ANNOTATION);
    return group.isEmpty() ? null : pod.namespace() + "/" + group;
  }

  @Override
  public Resolution resolve(PodInfo pod) {
    return groups.resolve(pod, GroupObjects.annotation(pod, ANNOTATION), "annotation " + ANNOTATION,
        leaves -> requireNonNull(leaves.getOrDefault(taskOf(pod), leaves.get(OTHER_TASKS))));
  }

  @Override
  public Optional<ReplicaSource.Replica> replicaOf(PodInfo pod) {
    return policyOf(pod).filter(policy -> policy.size() > 1).map(policy -> new Replica(policy.subgroupOf(pod), policy.size()));
  }

  private String taskOf(PodInfo pod) {
    return policyOf(pod).map(SubGroupPolicy::name)
        .orElse(pod.labels().getOrDefault(AnnotationKeys.VOLCANO_TASK, GroupObjects.annotation(pod, AnnotationKeys.VOLCANO_TASK)));
  }

  private Optional<SubGroupPolicy> policyOf(PodInfo pod) {
    SpecObject group = groups.get(groupKeyOf(pod));
    List<SubGroupPolicy> policies;
    try {
      policies = group == null ? List.of() : SubGroupPolicy.allOf(group.getSpec());
    } catch (IllegalArgumentException invalid) { // the group's pending pods are held with the reason, but it may have bound ones
      return Optional.empty();
    }
    return policies.stream().filter(policy -> policy.selects(pod)).findFirst();
  }

  @Override
  public Set<ResourceKind<?>> optionalKinds() {
    return Set.of(SpecObject.VolcanoPodGroup.KIND, ResourceKind.DEVICE_CLASSES, QueueAccounting.PRIORITY_CLASSES);
  }

  /** Holds no pod, but warns of the settings of the pod and its group that are ignored. */
  @Override
  public Status preEnqueue(PodInfo pod) {
    SpecObject.VolcanoPodGroup group = groups.get(groupKeyOf(pod));
    ObjectRef<?> subject = group == null ? null : ObjectRef.of(SpecObject.VolcanoPodGroup.KIND, group);
    Stream.concat(IgnoredSettings.ofVolcano(pod.pod().getMetadata()), group == null ? Stream.empty() : problems(pod, group))
        .forEach(problem -> warnings.warn(subject == null ? GroupWarnings.subjectOf(pod) : subject, problem));
    return Status.SUCCESS;
  }

  private Stream<String> problems(PodInfo pod, SpecObject group) {
    VictimRank own = rankOf(pod);
    if (own == null && !GroupObjects.text(group.getSpec(), CLASS).isEmpty()) {
      return Stream.concat(IgnoredSettings.ofVolcano(group), Stream.of("spec." + CLASS + " is ignored, because the class does not exist"));
    }
    return own == null || own.priority() == handle.room().victimRules(EvictionCause.PREEMPTION, pod).rankOf(pod).priority()
        ? IgnoredSettings.ofVolcano(group)
        : Stream.concat(IgnoredSettings.ofVolcano(group),
            Stream.of("spec." + CLASS + " is ignored for pods with a queue; set it in the pods"));
  }

  /** Volcano's controller gives a pod its group only after the pod exists, and the scheduler may have placed it by then. */
  @Override
  public void membersChanged(PodGroupState group) {
    ObjectRef<?> object = groups.ref(group.root().name());
    if (object != null && object.name().startsWith(GENERATED) && !group.hasMinimum() && !group.placed().isEmpty()) {
      warnings.warn(object,
          "its pods may be placed before Volcano's controller adds them; create a PodGroup, and name it in the pod template");
    }
  }

  @Override
  public @Nullable VictimRank rankOf(PodInfo pod) {
    SpecObject group = ranked.isEmpty() ? null : groups.get(groupKeyOf(pod));
    PriorityClass named = group == null || pod.isSystemCritical() ? null : priorityClasses.get(GroupObjects.text(group.getSpec(), CLASS));
    return named == null ? null : new VictimRank(requireNonNullElse(named.getValue(), 0), false);
  }

  /** Allows every victim. A rule other than {@link VictimEligibility#ALL} keeps dry runs from being cached across a change of ranks. */
  @Override
  public VictimEligibility victimsOf(PodInfo preemptor) {
    return ranked.isEmpty() ? VictimEligibility.ALL : (_, victim, node) -> PreemptionEligibility.ELIGIBLE;
  }

  /** The scheduling queue can restore its order only if one call names all pods whose rank has changed. */
  private void rerank(List<String> keys) {
    List<PodInfo> queued = new ArrayList<>();
    for (String key : keys) {
      SpecObject group = groups.get(key);
      boolean hasClass = group != null && !GroupObjects.text(group.getSpec(), CLASS).isEmpty();
      if (hasClass) {
        ranked.add(key);
      } else if (!ranked.remove(key)) {
        continue;
      }
      pods.charges(key).stream().filter(Charge::allocated).forEach(charge -> handle.nodeChanges().changed(charge.pod().nodeName()));
      pods.charges(key).stream().filter(charge -> !charge.allocated() || charge.pod().resizeDeferred()).map(Charge::pod)
          .forEach(queued::add);
    }
    if (!queued.isEmpty()) {
      handle.queueOrder().keysChanged(queued.stream().map(PodInfo::uid).toList());
      handle.activator().activate(queued);
    }
  }

  private static PodGroupInfo build(SpecObject group) {
    Map<String, Object> spec = group.getSpec();
    SubGroupPolicy.requireSoftTopology(spec, "spec.networkTopology");
    MinResources.read(group);
    int minimum = GroupObjects.number(spec, "minMember", 1);
    List<PodGroupInfo> tasks = new ArrayList<>();
    minimumsOfTasks(spec, minimum).forEach((task, pods) -> tasks.add(PodGroupInfo.builder("task", task).minPods(pods).build()));
    if (!tasks.isEmpty()) {
      tasks.add(PodGroupInfo.builder("task", OTHER_TASKS).build());
    }
    return GroupObjects.root(group).minPods(minimum).children(tasks, tasks.size()).build();
  }

  /**
   * As in Volcano, {@code minTaskMember} counts only if {@code minMember} covers its sum. An entry of {@code subGroupPolicy} is a task too.
   * A pod is in one task only, so with both fields each entry must be named after its task, as Volcano's controller names it.
   */
  private static Map<String, Integer> minimumsOfTasks(Map<String, Object> spec, int minimum) {
    Map<?, ?> byTask = GroupObjects.object(spec, "minTaskMember");
    Map<String, Integer> minimums = new TreeMap<>();
    byTask.keySet().stream().map(String::valueOf).forEach(task -> minimums.put(task, GroupObjects.number(byTask, task, 0)));
    if (minimums.values().stream().mapToLong(Integer::longValue).sum() > minimum) {
      minimums.clear();
    }
    List<SubGroupPolicy> policies = SubGroupPolicy.allOf(spec);
    if (!minimums.isEmpty() && !policies.stream().map(SubGroupPolicy::name).allMatch(minimums::containsKey)) {
      throw new IllegalArgumentException("an entry of spec.subGroupPolicy is not a task of spec.minTaskMember; name it after its task");
    }
    policies.forEach(policy -> minimums.merge(policy.name(), policy.minPods(), Math::max));
    return minimums;
  }

  @Override
  public Object failureSignature(CycleState state, PodInfo pod) {
    return Optional.ofNullable(rankOf(pod));
  }
}
