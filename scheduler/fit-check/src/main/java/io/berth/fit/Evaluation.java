package io.berth.fit;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.fit.FitQuestion.Subject;
import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.KindConversion;
import io.berth.objects.internal.ObjectBounds;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.defaults.PodAdmission;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.internal.DryRunScheduler;
import io.berth.scheduler.internal.cycle.Rehearsal.Outcome;
import io.berth.scheduler.internal.events.Hypothesis;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The work on one question, in one task of the check's thread. The question's objects and pods enter the scheduler as if a watch had
 * reported them, a rehearsal schedules the pods in a trial, and everything is taken back.
 */
final class Evaluation {

  /** The number of replicas with which the search for the headroom begins. */
  private static final int FIRST_BATCH = 16;
  /** These apply to a pod that does not name them. Without them, a pod would seem to fit that the API server refuses or enlarges. */
  private static final Set<ResourceKind<?>> LIMITS_OF_EVERY_POD =
      Set.of(ResourceKind.of(ResourceQuota.class), ResourceKind.of(LimitRange.class));

  private final Context context;
  private final DryRunScheduler dryRun;
  private final FitQuestion question;
  private final Runnable checkpoint;
  private final Hypothesis hypothesis;
  private final QuestionObjects objects;
  private final ResourceTaints taints;
  private final Gaps gaps = new Gaps();
  /** The pods that are supposed to be gone, by {@code namespace/name}. */
  private final Map<String, PodInfo> absent = new TreeMap<>();
  private List<PodFit> fits = new ArrayList<>();
  private boolean lacksMembers;

  /**
   * The parts of a check that outlast a question.
   *
   * @param random the scheduler's; each question seeds it again, so that equal questions get equal answers
   * @param toleratesExtendedResources the builder's setting, if it has one
   * @param unseen returns what the check's source of objects lacks
   */
  record Context(Scheduler scheduler, DryRunScheduler dryRun, FitAdmission admission, FitQuotas quotas, GivenObjects given,
      Map<String, Profile> profiles, FeatureGates gates, @Nullable Boolean toleratesExtendedResources, Random random,
      Supplier<List<String>> unseen) {}

  /** A pod of the question under its given {@code namespace/name}: as the scheduler knows it, or with the reason why it never will. */
  private record Candidate(String key, @Nullable PodInfo pod, String refusal) {}

  private Evaluation(Context context, FitQuestion question, Runnable checkpoint, Hypothesis hypothesis, ResourceTaints taints) {
    this.context = context;
    this.dryRun = context.dryRun;
    this.question = question;
    this.checkpoint = checkpoint;
    this.hypothesis = hypothesis;
    this.taints = taints;
    this.objects = new QuestionObjects(question, context.given);
  }

  /** Returns the answer. The checkpoint runs before each step, and throws when the answer is no longer wanted. */
  static FitAnswer answer(Context context, FitQuestion question, Runnable checkpoint) {
    context.scheduler.problem().ifPresent(problem -> {
      throw new FitCheckException(problem + "; build a new fit check", null);
    });
    var taints = new ResourceTaints(context.dryRun, context.admission, context.toleratesExtendedResources);
    Evaluation result = of(context, question, checkpoint, taints);
    if (taints.isUndecided() && result.fitting() < result.fits.size()) {
      long tolerating = of(context, question, checkpoint, new ResourceTaints(context.dryRun, context.admission, true)).fitting();
      if (tolerating > result.fitting()) {
        result.gaps.doubt("whether the cluster runs the admission plugin ExtendedResourceToleration, with which " + tolerating
            + " would fit; set extendedResourceToleration() of the builder");
      }
    }
    return result.gaps.answer(result.fits, context.scheduler.notReadyReason().orElse(null));
  }

  /** For the headroom, asks about four times as many replicas until one does not fit, and until they are enough for their gang. */
  private static Evaluation of(Context context, FitQuestion question, Runnable checkpoint, ResourceTaints taints) {
    int count = question.subject instanceof Subject.Replicas replicas ? replicas.count() : FIRST_BATCH;
    while (true) {
      try (Hypothesis hypothesis = context.dryRun.suppose()) {
        var evaluation = new Evaluation(context, question, checkpoint, hypothesis, taints);
        evaluation.run(count);
        if (!(question.subject instanceof Subject.Headroom)) {
          return evaluation;
        }
        if (count == FitQuestion.MAX_PODS || (evaluation.fitting() < count && !evaluation.lacksMembers)) {
          evaluation.keepOneMisfit();
          return evaluation;
        }
      }
      count = Math.min(4 * count, FitQuestion.MAX_PODS);
    }
  }

  private long fitting() {
    return fits.stream().filter(PodFit::fits).count();
  }

  private void keepOneMisfit() {
    fits = Stream.concat(fits.stream().filter(PodFit::fits), fits.stream().filter(pod -> !pod.fits()).limit(1)).toList();
  }

  /** Places the question's pods, or so many replicas of its template. */
  private void run(int replicas) {
    context.random.setSeed(0);
    removeNodesAndPods();
    checkQuotasOfObjects();
    addObjects();
    List<Candidate> candidates = addPods(question.subject instanceof Subject.OfTemplate template
        ? objects.replicas(template.model(), replicas, context.admission)
        : ((Subject.Pods) question.subject).pods());
    List<PodInfo> admitted = candidates.stream().flatMap(candidate -> Stream.ofNullable(candidate.pod)).toList();
    noteGaps(admitted);
    lacksMembers = admitted.size() == candidates.size() && isBelowMinimum(admitted);
    Iterator<Outcome> outcomes = dryRun.plugins().answering(gaps::doubt, () -> rehearse(admitted)).iterator();
    for (Candidate candidate : candidates) {
      fits.add(candidate.pod == null ? PodFit.nowhere(candidate.key, candidate.refusal) : fitOf(candidate.key, outcomes.next()));
    }
  }

  private List<Outcome> rehearse(List<PodInfo> admitted) {
    List<PodInfo> leaving = absent.values().stream().filter(pod -> !pod.nodeName().isEmpty()).toList();
    boolean equal = question.subject instanceof Subject.OfTemplate;
    return dryRun.rehearse(question.preempts, checkpoint, rehearsal -> {
      List<Outcome> outcomes = rehearsal.run(leaving, admitted, equal);
      if (rehearsal.gaveUp()) {
        gaps.doubt("some placements of the gang, since their search has given up at its limit of steps or time");
      }
      return outcomes;
    });
  }

  private void removeNodesAndPods() {
    Set<String> nodes = Set.copyOf(question.absentNodes);
    Predicate<Pod> matches = requireNonNullElse(question.absentPods, pod -> false);
    if (question.absentPods != null || !nodes.isEmpty()) {
      dryRun.pods().stream().filter(pod -> nodes.contains(pod.nodeName()) || matches.test(pod.pod()))
          .sorted(Comparator.comparing(PodInfo::key)).toList().forEach(this::remove);
    }
    for (String name : question.absentNodes) {
      if (!hypothesis.removeNode(name)) {
        throw new IllegalArgumentException("withoutNodes: there is no node " + name);
      }
      gaps.note("the room that the pods of the removed nodes would take elsewhere");
    }
  }

  private void remove(PodInfo pod) {
    if (pod.nodeName().isEmpty()) {
      hypothesis.removePendingPod(pod.pod());
    }
    absent.put(pod.key(), pod);
  }

  /** The question supposes that its objects exist, so a quota that would refuse one is only a doubt. */
  private void checkQuotasOfObjects() {
    FitQuotas.Accounts quotas = context.quotas.without(absent.values());
    Stream.concat(objects.owners.stream(), objects.others.stream().flatMap(object -> context.given.asWatched(object).stream()))
        .filter(GivenObjects::isMadeUp).toList().forEach(object -> quotas.admit(List.of(object))
            .ifPresent(refusal -> gaps.doubt("whether " + KindConversion.describe(object) + " can be created: " + refusal)));
  }

  /** Volume claims come last, because their admission reads the StorageClasses. */
  private void addObjects() {
    objects.owners.forEach(owner -> context.given.ownerAsWatched(owner, dryRun.lateScopes()).forEach(hypothesis::put));
    for (HasMetadata object : objects.others.stream().sorted(Comparator.comparing(VolumeKinds.CLAIMS::describes)).toList()) {
      if (add(object) == 0) {
        throw new IllegalArgumentException("with: no plugin of the profiles reads " + KindConversion.describe(object) + " ("
            + object.getApiVersion() + "), and it owns no pod of the question; name it in the pods' ownerReferences, or enable the "
            + "plugin or the feature gate for its kind");
      }
    }
  }

  /** Adds the object, and returns in how many classes plugins read it. */
  private int add(HasMetadata object) {
    List<HasMetadata> watched = context.given.asWatched(object);
    for (HasMetadata each : watched) {
      GivenObjects.checkReadable(each);
      if (each instanceof Node) {
        gaps.doubt("the pods that DaemonSets would add to the further nodes");
      }
      (each instanceof PersistentVolumeClaim claim ? context.admission.admit(claim, gaps) : List.of(each))
          .forEach(hypothesis::put);
    }
    return watched.size();
  }

  private List<Candidate> addPods(List<Pod> pods) {
    Map<String, Pod> byKey = new LinkedHashMap<>();
    for (Pod given : pods) {
      checkpoint.run();
      Pod pod = pendingCopy(given, byKey.size());
      if (byKey.put(keyOf(pod), pod) != null) {
        throw new IllegalArgumentException("the question has pod " + keyOf(pod) + " twice; give each pod its own name, or none");
      }
    }
    if (question.subject instanceof Subject.Pods) {
      byKey.keySet().stream().map(dryRun::pod).filter(Objects::nonNull).toList().forEach(this::remove);
    }
    releaseClaimsOfPendingPods(byKey.values().stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet()));
    List<Candidate> candidates = new ArrayList<>();
    FitQuotas.Accounts quotas = context.quotas.without(absent.values());
    byKey.forEach((key, pod) -> candidates.add(addPod(key, pod, quotas)));
    return candidates;
  }

  /**
   * An interrupted binding leaves claims reserved for a pending pod. They lose their devices with their last pod, except a claim that a pod
   * of the question names. That one stays as an unused claim, which the rehearsal frees if it keeps the pod off a node.
   */
  private void releaseClaimsOfPendingPods(Set<String> askedUids) {
    List<PodInfo> pending = absent.values().stream().filter(pod -> pod.nodeName().isEmpty()).toList();
    Set<String> uids = pending.stream().map(PodInfo::uid).collect(Collectors.toSet());
    Predicate<ResourceClaimConsumerReference> isGone = consumer -> uids.contains(consumer.getUid());
    List<ResourceClaim> reserved = pending.stream().map(PodInfo::namespace).distinct().flatMap(context.admission::resourceClaims)
        .filter(claim -> claim.getStatus() != null && claim.getStatus().getReservedFor().stream().anyMatch(isGone)).toList();
    for (ResourceClaim claim : reserved) {
      List<ResourceClaimConsumerReference> consumers = claim.getStatus().getReservedFor();
      boolean isNamedAgain = consumers.stream().map(ResourceClaimConsumerReference::getUid)
          .anyMatch(uid -> askedUids.contains(uid) && !claim.hasOwnerReferenceFor(uid));
      ResourceClaimStatus status = Beans.shallow(claim.getStatus());
      status.setReservedFor(consumers.stream().filter(isGone.negate()).toList());
      ResourceClaim released = Beans.shallow(claim);
      released.setStatus(isNamedAgain || !status.getReservedFor().isEmpty() ? status : new ResourceClaimStatus());
      hypothesis.put(released);
    }
  }

  private static Pod pendingCopy(Pod given, int index) {
    Pod pod = Beans.shallow(ObjectBounds.boundValues(given)); // admission reads it before the scheduler does
    ObjectMeta meta = Beans.shallow(pod.getMetadata());
    if (Beans.isEmpty(meta.getName())) {
      meta.setName(requireNonNullElse(meta.getGenerateName(), "") + "unnamed-" + index);
    }
    meta.setNamespace(Beans.isEmpty(meta.getNamespace()) ? "default" : meta.getNamespace());
    meta.setCreationTimestamp(null);
    meta.setDeletionTimestamp(null);
    pod.setMetadata(meta);
    pod.setSpec(Beans.shallow(pod.getSpec()));
    pod.getSpec().setNodeName(null);
    PodAdmission.setDefaults(pod.getSpec()); // also for a pod with a UID, which may be a fixture
    pod.setStatus(new PodStatus());
    pod.getStatus().setPhase("Pending");
    return pod;
  }

  private static String keyOf(Pod pod) {
    return pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
  }

  private Candidate addPod(String key, Pod copy, FitQuotas.Accounts quotas) {
    checkpoint.run();
    ObjectMeta meta = copy.getMetadata();
    boolean stored = !Beans.isEmpty(meta.getUid());
    PodInfo replaced = absent.get(key);
    boolean passedQuotas = replaced != null && replaced.uid().equals(meta.getUid());
    while (dryRun.pod(keyOf(copy)) != null) { // the pod of this name stays known, even if the trial takes it off its node
      meta.setName(meta.getName() + "-new");
    }
    context.given.identify(meta);
    FitAdmission.Result result = context.admission.admit(copy, stored, taints::areToleratedFor);
    if (!(result instanceof FitAdmission.Result.Admitted admitted)) {
      return new Candidate(key, null, ((FitAdmission.Result.Refused) result).reason());
    }
    Pod pod = admitted.pod();
    String scheduler = requireNonNullElse(pod.getSpec().getSchedulerName(), Profile.DEFAULT_SCHEDULER_NAME);
    if (!context.profiles.containsKey(scheduler)) {
      throw new IllegalArgumentException("pod " + key + " asks for the scheduler " + scheduler + ", but the profiles are "
          + context.profiles.keySet() + "; set its schedulerName, or add that scheduler's profile to the fit check");
    }
    GivenObjects.checkReadable(pod);
    List<HasMetadata> created = Stream.concat(Stream.of(pod), admitted.claims().stream()).toList();
    if (passedQuotas) {
      created.forEach(object -> quotas.charge(object, 1));
    } else {
      Optional<String> refusal = quotas.admit(created);
      if (refusal.isPresent()) {
        return new Candidate(key, null,
            "the API server would refuse the pod" + (created.size() > 1 ? " or its claim: " : ": ") + refusal.get());
      }
    }
    admitted.claims().forEach(this::add);
    hypothesis.addPod(pod);
    return new Candidate(key, requireNonNull(dryRun.pod(keyOf(pod))), "");
  }

  private void noteGaps(List<PodInfo> admitted) {
    int pending = dryRun.pendingPods() - admitted.size();
    if (pending > 0) {
      gaps.note("the room that pending pods without a nomination may take first (" + pending + (pending == 1 ? " pod is" : " pods are")
          + " pending)");
    }
    context.unseen.get().forEach(gaps::doubt);
    for (WatchFailure failure : dryRun.watchFailures()) {
      switch (failure.reason()) {
        case FORBIDDEN -> {
          if (LIMITS_OF_EVERY_POD.contains(failure.kind())) {
            throw FitCheckException.needing(failure.kind());
          }
          gaps.doubt(failure.kind() + ", which cannot be listed; grant list and watch");
        }
        case ERROR -> gaps.doubt(failure.kind() + ", whose watch fails: " + failure.detail());
        case UNREACHABLE -> gaps.doubt("the changes since the API server became unreachable");
        case NOT_SERVED -> { // no such object exists
        }
      }
    }
    for (PodInfo pod : admitted) {
      if (dryRun.groupOf(pod) == null) {
        UnreadGangs.remedy(pod.pod(), objects.owners, requireNonNull(context.profiles.get(pod.schedulerName())), context.gates)
            .ifPresent(remedy -> gaps.doubt("the gang of the pods, which are placed one by one; " + remedy));
      }
    }
  }

  private boolean isBelowMinimum(List<PodInfo> admitted) {
    PodGroupState group = admitted.isEmpty() ? null : dryRun.groupOf(admitted.get(0));
    return group != null && group.root().children().isEmpty() && group.root().minPods() > admitted.size();
  }

  private PodFit fitOf(String key, Outcome outcome) {
    if (outcome instanceof Outcome.Placed placed) {
      return PodFit.on(key, placed.node(), placed.victims().stream().map(PodInfo::key).toList());
    }
    if (question.preempts) {
      gaps.note("plans that move pods, and evictions for an elastic member or for a pod that a queue's limit holds");
    }
    return PodFit.nowhere(key, ((Outcome.Unfit) outcome).reason());
  }
}
