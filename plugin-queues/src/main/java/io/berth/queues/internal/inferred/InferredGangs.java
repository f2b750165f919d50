package io.berth.queues.internal.inferred;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource.Resolution;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.objects.internal.workloads.GangSpec;
import io.berth.objects.internal.workloads.GangSpec.Loss;
import io.berth.objects.internal.workloads.GangSpec.Seat;
import io.berth.objects.internal.workloads.JobSetPods;
import io.berth.objects.internal.workloads.KindTrait;
import io.berth.objects.internal.workloads.Operators;
import io.berth.objects.internal.workloads.RayPods;
import io.berth.queues.internal.accounting.Batch;
import io.berth.queues.internal.accounting.ClaimedGpus;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.formats.JobSets;
import io.berth.queues.internal.formats.MinResources;
import io.berth.resize.queues.OwnerRef;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.internal.AccountingAccess;
import io.berth.resize.queues.internal.WorkloadSpecs;
import io.berth.services.internal.base.FitCheckLink;
import io.berth.services.internal.base.GroupWarnings;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.gangs.InferringSource.Inference;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The gangs that follow from the specs of distributed jobs in queues, for one profile. A pod's {@link Workload} is its nearest owner that
 * {@linkplain KindTrait#SHAPES_GANG shapes a gang}: for a TrainJob the JobSet, and for a RayJob or RayService each RayCluster.
 *
 * <p>Pods and specs come by different watches. So a pod waits while its workload's spec is unknown, is suspended, or has no such pod.
 * Otherwise the first pods of a job, or of a larger version of it, would be bound one by one.
 *
 * <p>A role is left out of the gang once one of its pods has another scheduler, a PodGroup or no queue. A finished PyTorchJob or MPIJob is
 * no gang.
 */
public final class InferredGangs {
  private static final Answer NONE = new Answer.None();

  private final Handle handle;
  private final SchedulerQueues queues;
  private final JobSets jobSets;
  private final BiPredicate<PodInfo, PodJob> mayInfer;
  private final InferredTree.Topologies topologies;
  private final Consumer<PodInfo> regroup;
  private final WorkloadSpecs specs;
  private final MinResources minResources;
  private final ClaimedGpus claimedGpus;
  private final JobSetSplits splits;
  private final GroupWarnings warnings;
  private final FitCheckLink fitCheck;
  /** The pods of each {@code namespace/name} of a workload. The next maps have the same keys, and last as long as the pods. */
  private final Usage<String> pods;
  private final Map<String, Map<OwnerRef, Workload>> workloads = new HashMap<>();
  private final Map<String, Set<OwnerRef>> split = new HashMap<>();
  /** The roles with {@linkplain #isOutsider outsiders}. A gang that counted them would wait for ever. */
  private final Map<String, Map<OwnerRef, Set<String>>> foreignRoles = new HashMap<>();
  private final Batch emptied;
  /** The workloads whose foreign roles may have changed. The accounting changes pod by pod, so they are found in a later task. */
  private final Batch toSurvey;

  private sealed interface Answer {
    record None() implements Answer {}

    record Waits(OwnerRef workload, String reason) implements Answer {}

    record Member(Workload workload, InferredTree tree, PodGroupInfo leaf, Loss loss) implements Answer {}
  }

  /**
   * Creates the gangs of the handle's profile.
   *
   * @param mayInfer whether no declaration of a gang comes first
   * @param regroup is called with each pod that may have another answer now
   */
  public InferredGangs(Handle handle, SchedulerQueues queues, JobSets jobSets, BiPredicate<PodInfo, PodJob> mayInfer,
      InferredTree.Topologies topologies, Consumer<PodInfo> regroup) {
    this.handle = handle;
    this.queues = queues;
    this.jobSets = jobSets;
    this.mayInfer = mayInfer;
    this.topologies = topologies;
    this.regroup = regroup;
    warnings = new GroupWarnings(handle);
    fitCheck = FitCheckLink.of(handle);
    splits = new JobSetSplits(handle, this::split);
    emptied = new Batch(handle, Duration.ZERO, keys -> keys.forEach(this::forgetIfEmpty));
    toSurvey = new Batch(handle, Duration.ZERO, keys -> keys.forEach(this::findForeignRoles));
    pods = handle.usage(InferredGangs::keyOf);
    pods.addListener(this::podChanged);
    specs = AccountingAccess.get().specs(queues.accounting());
    specs.onChange(workload -> rebuild(keyOf(workload)));
    specs.onKindChange(this::rebuildAll);
    minResources = MinResources.of(handle);
    minResources.follow("inferred/" + handle.profileName(),
        pod -> answer(pod) instanceof Answer.Member member ? member.tree.root().toString() : null,
        pod -> answer(pod) instanceof Answer.Member member ? member.tree.minResources() : Resources.EMPTY);
    minResources.findWavesWith(pod -> answer(pod) instanceof Answer.Member member ? member.tree.waves() : List.of());
    claimedGpus = ClaimedGpus.of(handle);
    claimedGpus.countWith(handle, queues);
    claimedGpus.onChange(this::rebuildIn);
    queues.onJobChange(pod -> {
      if (keyOf(pod) != null) {
        minResources.readAgain(pod);
      }
    });
  }

  private static @Nullable String keyOf(PodInfo pod) {
    String name = Operators.workloadNameOf(pod);
    return name.isEmpty() ? null : pod.namespace() + "/" + name;
  }

  private static String keyOf(OwnerRef workload) {
    return workload.namespace() + "/" + workload.name();
  }

  /** Must be called when the scheduler starts. */
  public void start() {
    splits.reviewAll();
  }

  /** Returns the pod's place in an inferred gang, or why it must wait for one. */
  public Resolution resolve(PodInfo pod) {
    surveyIfUnexpected(pod);
    return switch (answer(pod)) {
      case Answer.None _ -> Resolution.NONE;
      case Answer.Waits waits -> new Resolution.Blocked(waits.reason);
      case Answer.Member member -> new Resolution.Member(member.tree.root(), member.leaf);
    };
  }

  public @Nullable Inference inferenceOf(PodInfo pod) {
    return answer(pod) instanceof Answer.Member member ? new Inference(member.tree.rolesNeededWith(member.leaf), member.loss) : null;
  }

  /** Returns the workload whose inferred gang the pod is in, or waits for. */
  public Optional<OwnerRef> workloadOf(PodInfo pod) {
    return switch (answer(pod)) {
      case Answer.None _ -> Optional.empty();
      case Answer.Waits waits -> Optional.of(waits.workload);
      case Answer.Member member -> Optional.of(member.workload.ref);
    };
  }

  /** Returns whether the pod's workload needs only a queue to be a gang. */
  public boolean knowsKindOf(PodInfo pod, PodJob job) {
    return RayPods.isSubmitter(pod) || (keyOf(pod) != null && shaperOf(job) != null);
  }

  private static @Nullable OwnerRef shaperOf(PodJob job) {
    return AccountingAccess.get().readOwners(job).stream().filter(owner -> has(owner, KindTrait.SHAPES_GANG)).findFirst().orElse(null);
  }

  private static boolean has(OwnerRef owner, KindTrait trait) {
    return Operators.groupKindHas(owner.apiVersion().substring(0, owner.apiVersion().indexOf('/') + 1) + owner.kind(), trait);
  }

  private Answer answer(PodInfo pod) {
    String key = keyOf(pod);
    if (key == null || !isOfProfile(pod)) {
      return NONE;
    }
    PodJob job = queues.job(pod);
    OwnerRef owner = job.membership().queue().isEmpty() || job.awaitsOwner() ? null : shaperOf(job);
    if (owner == null || !key.equals(keyOf(owner)) || !mayInfer.test(pod, job)) {
      return NONE;
    }
    GangSpec spec = specs.get(owner);
    Answer answer = spec == null ? withoutSpec(pod, owner) : bySpec(pod, job, key, owner, spec);
    return answer instanceof Answer.Waits && specs.isRefused(owner) ? NONE : answer; // no other spec will arrive
  }

  private Answer bySpec(PodInfo pod, PodJob job, String key, OwnerRef owner, GangSpec spec) {
    Seat seat = spec.roles().isEmpty() ? null : Operators.seatOf(pod, owner.kind(), spec);
    if (seat == null) {
      return NONE;
    }
    try {
      return bySeat(pod, job, workload(key, owner, spec, job), seat);
    } catch (IllegalArgumentException e) {
      return new Answer.Waits(owner, owner + ": " + e.getMessage());
    }
  }

  private Answer withoutSpec(PodInfo pod, OwnerRef owner) {
    if (fitCheck.isStarted()) {
      fitCheck.doubt("the gang of " + owner);
      return NONE;
    }
    return specs.isListed(owner) && isBound(pod) ? NONE
        : new Answer.Waits(owner, "waiting for the spec of " + owner + ", which has not arrived yet or is deleted");
  }

  private Answer bySeat(PodInfo pod, PodJob job, Workload workload, Seat seat) {
    if (workload.inputs.spec().isSuspended() && !isBound(pod)) {
      return new Answer.Waits(workload.ref, workload.ref + " is suspended");
    }
    InferredTree tree = workload.has(seat) ? workload.treeOf(seat) : null;
    if (tree == null && workload.has(seat)) {
      return NONE;
    }
    PodGroupInfo leaf = tree == null ? null : tree.leafOf(seat);
    if (tree == null || leaf == null) {
      return isBound(pod) ? NONE : new Answer.Waits(workload.ref, "waiting for a spec of " + workload.ref + " that has this pod");
    }
    return tree.isSinglePod() ? NONE : new Answer.Member(workload, tree, leaf, lossOf(workload, job));
  }

  private static boolean isBound(PodInfo pod) {
    return !pod.nodeName().isEmpty();
  }

  private static Loss lossOf(Workload workload, PodJob job) {
    if (AccountingAccess.get().readOwners(job).stream().anyMatch(owner -> has(owner, KindTrait.NEEDS_ALL_PODS))) {
      return Loss.STOPS_WORK;
    }
    return workload.isByJob() ? Loss.CONCERNS_ONE_JOB : workload.inputs.spec().loss();
  }

  private Workload workload(String key, OwnerRef owner, GangSpec spec, PodJob job) {
    String label = queues.accounting().rules().queueLabel();
    Map<String, String> annotations = new HashMap<>(spec.annotations());
    job.topOwnerAnnotations().forEach((name, value) -> {
      if (GangSpec.GANG_ANNOTATIONS.contains(name)) {
        annotations.put(name, value);
      }
    });
    var inputs = new Workload.Inputs(spec, annotations, job.topOwnerLabels().containsKey(label) ? "" : label);
    Workload known = workloads.getOrDefault(key, Map.of()).get(owner);
    if (known != null && known.inputs.equals(inputs)) {
      return known;
    }
    boolean isSplit = split.getOrDefault(key, Set.of()).contains(owner);
    var workload = new Workload(owner, inputs, foreignRolesOf(owner), isSplit, topologies, claimedGpus);
    workloads.computeIfAbsent(key, _ -> new HashMap<>()).put(owner, workload);
    emptied.add(key); // the pod may be one that is gone
    toSurvey.add(key);
    if (known == null) {
      jobSets.invalidate(key); // the succeeded pods of other Jobs may have been read before their owners
    }
    return workload;
  }

  private void podChanged(@Nullable Charge<String> before, @Nullable Charge<String> after) {
    if (handle.planning().isInTrial()) {
      return;
    }
    if (before != null && after == null) {
      emptied.add(before.key());
    } else if (before == null && after != null && !isOfProfile(after.pod())) { // the others are resolved
      surveyIfUnexpected(after.pod());
    }
  }

  private boolean isOfProfile(PodInfo pod) {
    return pod.schedulerName().equals(handle.profileName());
  }

  private Set<String> foreignRolesOf(OwnerRef workload) {
    return foreignRoles.getOrDefault(keyOf(workload), Map.of()).getOrDefault(workload, Set.of());
  }

  private void surveyIfUnexpected(PodInfo pod) {
    String key = keyOf(pod);
    if (key == null) {
      return;
    }
    for (Workload workload : workloads.getOrDefault(key, Map.of()).values()) {
      if (roleOf(pod, workload).filter(role -> workload.isForeign(role) != isOutsider(pod)).isPresent()) {
        toSurvey.add(key);
      }
    }
  }

  /** Returns the role of a pod that is known to belong to the workload. The owners of another scheduler's pods are not looked up. */
  private Optional<String> roleOf(PodInfo pod, Workload workload) {
    boolean belongs = !pod.terminating() && (!isOfProfile(pod) || workload.ref.equals(shaperOf(queues.job(pod))));
    return Optional.ofNullable(belongs ? Operators.seatOf(pod, workload.ref.kind(), workload.inputs.spec()) : null).map(Seat::role);
  }

  /** Returns whether the pod has another scheduler, no queue, or a declared gang. Its template need not show that, because of webhooks. */
  private boolean isOutsider(PodInfo pod) {
    if (!isOfProfile(pod)) {
      return true;
    }
    PodJob job = queues.job(pod);
    return !job.awaitsOwner() && (job.membership().queue().isEmpty() || !mayInfer.test(pod, job));
  }

  /** A role that has no pods just now stays as it was. */
  private void findForeignRoles(String key) {
    boolean hasChanged = false;
    for (Workload workload : List.copyOf(workloads.getOrDefault(key, Map.of()).values())) {
      Map<String, Boolean> hasOutsider = new HashMap<>();
      pods.charges(key).stream().map(Charge::pod)
          .forEach(pod -> roleOf(pod, workload).ifPresent(role -> hasOutsider.merge(role, isOutsider(pod), Boolean::logicalOr)));
      Set<String> before = foreignRolesOf(workload.ref);
      Set<String> after = Stream.concat(before.stream(), hasOutsider.keySet().stream()).filter(role -> hasOutsider.getOrDefault(role, true))
          .collect(Collectors.toUnmodifiableSet());
      if (!after.equals(before)) {
        foreignRoles.computeIfAbsent(key, _ -> new HashMap<>()).put(workload.ref, after);
        hasChanged = true;
      }
    }
    if (hasChanged) {
      rebuild(key);
    }
  }

  private void forgetIfEmpty(String key) {
    if (pods.charges(key).isEmpty()) {
      workloads.remove(key);
      split.remove(key);
      foreignRoles.remove(key);
    }
  }

  /** Builds all trees again, because a Topology or the access to a kind has changed. */
  public void rebuildAll() {
    pods.keys().stream().sorted().toList().forEach(this::rebuild);
  }

  private void rebuildIn(String namespace) {
    pods.keys().stream().filter(key -> key.startsWith(namespace + "/")).sorted().toList().forEach(this::rebuild);
    splits.reviewAll();
  }

  private void rebuild(String key) {
    workloads.remove(key);
    forgetIfEmpty(key);
    List<PodInfo> members = pods.charges(key).stream().map(Charge::pod).toList();
    members.forEach(minResources::readAgain);
    members.stream().collect(Collectors.toMap(ControllerRef::keyOrPod, pod -> pod, (first, _) -> first, TreeMap::new)).values()
        .forEach(regroup);
  }

  /** Must be called after each change of a group of the profile. */
  public void membersChanged(PodGroupState group) {
    if (group instanceof IndexedGroup gang && gang.root().kind().equals(JobSetPods.KIND)) {
      if (gang.anyMember().map(this::answer).orElse(NONE) instanceof Answer.Member member && member.loss == Loss.DEPENDS_ON_JOB
          && member.workload.hasSeveralJobs()) {
        splits.follow(gang);
      } else {
        splits.forget(gang);
      }
    }
  }

  private void split(PodInfo pod, String warning) {
    workloadOf(pod).ifPresent(owner -> {
      String key = keyOf(owner);
      if (split.computeIfAbsent(key, _ -> new HashSet<>()).add(owner)) {
        warnings.warn(
            new ObjectRef<>(ResourceKind.metadataOf(owner.apiVersion(), owner.kind()), owner.namespace(), owner.name(), owner.uid()),
            warning);
        rebuild(key);
      }
    });
  }
}
