package io.berth.fit;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.fit.FitQuestion.Subject;
import io.berth.framework.Profile;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.internal.Beans;
import io.berth.framework.internal.volumes.VolumeKinds;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.scheduler.DryRunScheduler;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.internal.cycle.Rehearsal.Outcome;
import io.berth.scheduler.internal.events.Hypothesis;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The work on one question, in one task of the check's thread. The question's objects and pods enter the scheduler as if a watch had
 * reported them, a rehearsal schedules the pods in a trial, and everything is taken back.
 */
final class Evaluation {
  private static final List<String> NEVER_CHECKED = List.of(
      "ResourceQuotas, admission webhooks and policies, and the API server's validation",
      "Permit and PreBind plugins, and the kubelet's admission");

  /** The number of replicas with which the search for the headroom begins. */
  private static final int FIRST_BATCH = 16;

  private final Context context;
  private final DryRunScheduler dryRun;
  private final FitQuestion question;
  private final Runnable checkpoint;
  private final Hypothesis hypothesis;
  private final Set<String> notChecked = new LinkedHashSet<>(NEVER_CHECKED);
  /** The pods to take off their nodes, by {@code namespace/name}. */
  private final Map<String, PodInfo> absent = new TreeMap<>();
  private boolean lacksMembers;

  /**
   * The parts of a check that outlast a question.
   *
   * @param random the scheduler's; each question seeds it again, so that equal questions get equal answers
   * @param gaps what no answer of this check covers
   */
  record Context(Scheduler scheduler, DryRunScheduler dryRun, FitAdmission admission, GivenObjects given, List<String> schedulerNames,
      Random random, List<String> gaps) {}

  /** A pod of the question under its given {@code namespace/name}: as the scheduler knows it, or with the reason why it never will. */
  private record Candidate(String key, @Nullable PodInfo pod, String refusal) {}

  private Evaluation(Context context, FitQuestion question, Runnable checkpoint, Hypothesis hypothesis) {
    this.context = context;
    this.dryRun = context.dryRun;
    this.question = question;
    this.checkpoint = checkpoint;
    this.hypothesis = hypothesis;
  }

  /** Returns the answer. The checkpoint runs before each step, and throws when the answer is no longer wanted. */
  static FitAnswer answer(Context context, FitQuestion question, Runnable checkpoint) {
    context.scheduler.problem().ifPresent(problem -> {
      throw new FitCheckException(problem + "; build a new fit check", null);
    });
    if (question.subject instanceof Subject.Headroom headroom) {
      return headroom(context, question, checkpoint, headroom.model());
    }
    try (Hypothesis hypothesis = context.dryRun.suppose()) {
      return new Evaluation(context, question, checkpoint, hypothesis).run(question.subject instanceof Subject.Replicas replicas
          ? replicas(replicas.model(), replicas.count())
          : ((Subject.Pods) question.subject).pods());
    }
  }

  /** Asks about four times as many replicas until one does not fit, and until they are enough for their gang. */
  private static FitAnswer headroom(Context context, FitQuestion question, Runnable checkpoint, Pod model) {
    for (int count = FIRST_BATCH;; count = Math.min(4 * count, FitQuestion.MAX_PODS)) {
      try (Hypothesis hypothesis = context.dryRun.suppose()) {
        var evaluation = new Evaluation(context, question, checkpoint, hypothesis);
        FitAnswer answer = evaluation.run(replicas(model, count));
        if (count == FitQuestion.MAX_PODS || !(answer.allFit() || evaluation.lacksMembers)) {
          List<PodFit> pods = Stream.concat(answer.pods().stream().filter(PodFit::fits),
              answer.pods().stream().filter(pod -> !pod.fits()).limit(1)).toList();
          return new FitAnswer(pods, answer.notChecked(), answer.staleReason().orElse(null));
        }
      }
    }
  }

  private static List<Pod> replicas(Pod model, int count) {
    return IntStream.range(0, count).mapToObj(index -> {
      Pod pod = Beans.shallow(model);
      pod.setMetadata(Beans.shallow(model.getMetadata()));
      pod.getMetadata().setName(model.getMetadata().getName() + "-" + index);
      return pod;
    }).toList();
  }

  private FitAnswer run(List<Pod> pods) {
    context.random.setSeed(0);
    notChecked.addAll(context.gaps);
    removeNodesAndPods();
    addObjects();
    List<Candidate> candidates = addPods(pods);
    List<PodInfo> admitted = candidates.stream().flatMap(candidate -> Stream.ofNullable(candidate.pod)).toList();
    noteGaps(admitted);
    boolean equal = !(question.subject instanceof Subject.Pods);
    Iterator<Outcome> outcomes =
        dryRun.rehearse(question.preempts, checkpoint, rehearsal -> rehearsal.run(List.copyOf(absent.values()), admitted, equal))
            .iterator();
    List<PodFit> fits = new ArrayList<>();
    for (Candidate candidate : candidates) {
      fits.add(candidate.pod == null ? PodFit.nowhere(candidate.key, candidate.refusal) : fitOf(candidate.key, outcomes.next()));
    }
    return new FitAnswer(fits, notChecked, context.scheduler.notReadyReason().orElse(null));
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
      notChecked.add("the room that the pods of the removed nodes would take elsewhere");
    }
  }

  private void remove(PodInfo pod) {
    if (pod.nodeName().isEmpty()) {
      hypothesis.removePendingPod(pod.pod());
    } else {
      absent.put(pod.key(), pod);
    }
  }

  /** Volume claims come last, because their admission reads the StorageClasses. */
  private void addObjects() {
    for (HasMetadata object : question.objects.stream().sorted(Comparator.comparing(VolumeKinds.CLAIMS::describes)).toList()) {
      if (add(object) == 0) {
        throw new IllegalArgumentException("with: no plugin of the profiles reads " + GivenObjects.describe(object) + " ("
            + object.getApiVersion() + "); leave it out, or enable the plugin or the feature gate for its kind");
      }
    }
  }

  /** Adds the object, and returns in how many classes plugins read it. */
  private int add(HasMetadata object) {
    List<HasMetadata> watched = context.given.asWatched(object);
    for (HasMetadata each : watched) {
      GivenObjects.checkReadable(each);
      if (each instanceof Node) {
        notChecked.add("the pods that DaemonSets would add to the further nodes");
      }
      (each instanceof PersistentVolumeClaim claim ? context.admission.admit(claim, notChecked::add) : List.of(each))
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
    List<Candidate> candidates = new ArrayList<>();
    byKey.forEach((key, pod) -> candidates.add(addPod(key, pod)));
    return candidates;
  }

  private static Pod pendingCopy(Pod given, int index) {
    Pod pod = Beans.shallow(given);
    ObjectMeta meta = Beans.shallow(given.getMetadata());
    if (Beans.isEmpty(meta.getName())) {
      meta.setName(requireNonNullElse(meta.getGenerateName(), "") + "unnamed-" + index);
    }
    meta.setNamespace(Beans.isEmpty(meta.getNamespace()) ? "default" : meta.getNamespace());
    meta.setCreationTimestamp(null);
    meta.setDeletionTimestamp(null);
    pod.setMetadata(meta);
    pod.setSpec(Beans.shallow(given.getSpec()));
    pod.getSpec().setNodeName(null);
    pod.setStatus(new PodStatus());
    pod.getStatus().setPhase("Pending");
    return pod;
  }

  private static String keyOf(Pod pod) {
    return pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
  }

  private Candidate addPod(String key, Pod copy) {
    checkpoint.run();
    ObjectMeta meta = copy.getMetadata();
    boolean stored = !Beans.isEmpty(meta.getUid());
    while (dryRun.pod(keyOf(copy)) != null) { // the pod of this name stays known, even if the trial takes it off its node
      meta.setName(meta.getName() + "-new");
    }
    context.given.identify(meta);
    FitAdmission.Result result = context.admission.admit(copy, stored);
    if (!(result instanceof FitAdmission.Result.Admitted admitted)) {
      return new Candidate(key, null, ((FitAdmission.Result.Refused) result).reason());
    }
    admitted.claims().forEach(this::add);
    Pod pod = admitted.pod();
    String scheduler = requireNonNullElse(pod.getSpec().getSchedulerName(), Profile.DEFAULT_SCHEDULER_NAME);
    if (!context.schedulerNames.contains(scheduler)) {
      throw new IllegalArgumentException("pod " + key + " asks for the scheduler " + scheduler + ", but the profiles are "
          + context.schedulerNames + "; set its schedulerName, or add that scheduler's profile to the fit check");
    }
    GivenObjects.checkReadable(pod);
    hypothesis.addPod(pod);
    return new Candidate(key, requireNonNull(dryRun.pod(keyOf(pod))), "");
  }

  private void noteGaps(List<PodInfo> admitted) {
    int pending = dryRun.pendingPods() - admitted.size();
    if (pending > 0) {
      notChecked.add("the room that pending pods without a nomination may take first (" + pending + " pods are pending)");
    }
    context.scheduler.watchFailures().stream().filter(failure -> failure.reason() == WatchFailure.Reason.FORBIDDEN)
        .forEach(failure -> notChecked.add(failure.kind() + ", which cannot be listed; grant list and watch"));
    PodGroupState group = admitted.isEmpty() ? null : dryRun.groupOf(admitted.get(0));
    lacksMembers = group != null && group.root().children().isEmpty() && group.root().minPods() > admitted.size();
  }

  private PodFit fitOf(String key, Outcome outcome) {
    if (outcome instanceof Outcome.Placed placed) {
      return PodFit.on(key, placed.node(), placed.victims().stream().map(PodInfo::key).toList());
    }
    if (question.preempts) {
      notChecked.add("plans that move pods, and evictions for an elastic member or for a pod that a queue's limit holds");
    }
    return PodFit.nowhere(key, ((Outcome.Unfit) outcome).reason());
  }
}
