package io.berth.simulator;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.internal.ClusterKinds;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The disruption controller from one start to the next stop. Lives on its serial executor. */
final class DisruptionSession {
  /** How long an evicted pod may still be there before it counts again. */
  private static final Duration DELETION_TIMEOUT = Duration.ofMinutes(2);

  private static final Set<String> WITHOUT_SCALE = Set.of("DaemonSet", "Job");

  private final Cluster cluster;
  private final Timers timers;
  private final Mirror<PodDisruptionBudget> budgets;
  private final Mirror<Pod> pods;
  private final Mirror<ReplicaSet> replicaSets;
  private final Mirror<StatefulSet> statefulSets;
  private final Mirror<ReplicationController> replicationControllers;
  private final WorkQueue<ObjectKey> queue;
  private final Mirror<Deployment> deployments;
  private final BudgetCoverage coverage = new BudgetCoverage();
  private final boolean snapshot;

  /** Budgets of a snapshot whose loaded status is still valid. */
  private final Set<ObjectKey> trusted = new HashSet<>();

  /** The most pods seen of each controller whose scale a snapshot lacks, by UID. */
  private final Map<String, Integer> assumedScales = new HashMap<>();

  /** The reasons why the cluster's controller could not compute budgets of a snapshot, such as an owner without a scale subresource. */
  private final Map<ObjectKey, String> syncFailures = new HashMap<>();
  private boolean synced;

  /** The number of replicas that the object with this UID asks for. */
  private record Scale(String uid, int replicas) {
    static Scale of(HasMetadata workload) {
      Object spec = Beans.get(workload, "spec");
      return new Scale(workload.getMetadata().getUid(), spec != null && Beans.get(spec, "replicas") instanceof Integer count ? count : 1);
    }
  }

  DisruptionSession(Session session, boolean snapshot) {
    this.snapshot = snapshot;
    this.cluster = session.cluster();
    this.timers = session.timers();
    this.queue = session.queue(this::reconcile);
    this.deployments = session.mirror(ClusterKinds.DEPLOYMENTS, this::ownerChanged);
    this.replicaSets = session.mirror(ResourceKind.REPLICA_SETS, this::ownerChanged);
    this.statefulSets = session.mirror(ResourceKind.STATEFUL_SETS, this::ownerChanged);
    this.replicationControllers = session.mirror(ResourceKind.REPLICATION_CONTROLLERS, this::ownerChanged);
    this.budgets = session.mirror(ResourceKind.POD_DISRUPTION_BUDGETS, this::budgetChanged);
    this.pods = session.mirror(ResourceKind.PODS, this::podChanged);
    session.whenSynced(() -> synced = true);
  }

  private void budgetChanged(ObjectKey key, @Nullable PodDisruptionBudget before, @Nullable PodDisruptionBudget after) {
    if (before == null || after == null || !Objects.equals(before.getSpec(), after.getSpec())) {
      coverage.remove(key);
      trusted.remove(key);
      if (after != null && after.getSpec() != null) {
        coverage.add(after, pods.list(key.namespace()));
      }
    }
    if (snapshot && before == null && after != null && isCounted(after.getStatus())) {
      trusted.add(key);
    }
    if (after == null) {
      syncFailures.remove(key);
    } else if (snapshot && before == null && after.getStatus() != null) {
      after.getStatus().getConditions().stream().filter(condition -> "SyncFailed".equals(condition.getReason()))
          .forEach(condition -> syncFailures.put(key, Objects.requireNonNullElse(condition.getMessage(), "")));
    }
    queue.add(key);
  }

  /** {@code kubectl create pdb --dry-run} writes a status of zeros. */
  private static boolean isCounted(@Nullable PodDisruptionBudgetStatus status) {
    return status != null && status.getDisruptionsAllowed() != null && !Objects.equals(status.getExpectedPods(), 0);
  }

  private void podChanged(ObjectKey key, @Nullable Pod before, @Nullable Pod after) {
    Set<ObjectKey> concerned = coverage.podChanged(key, before, after);
    if (synced && (before == null || after == null || isHealthy(before, Map.of()) != isHealthy(after, Map.of()))) {
      trusted.removeAll(concerned);
    }
    concerned.forEach(queue::add);
  }

  private void ownerChanged(ObjectKey key, @Nullable HasMetadata before, @Nullable HasMetadata after) {
    if (before == null || after == null || !Scale.of(before).equals(Scale.of(after))) {
      budgets.list(key.namespace()).forEach(budget -> queue.add(ObjectKey.of(budget)));
    }
  }

  private Next reconcile(ObjectKey key) {
    PodDisruptionBudget budget = budgets.get(key);
    if (budget == null || budget.getSpec() == null) {
      return Next.DONE;
    }
    List<Pod> covered = coverage.podsOf(key);
    if (snapshot) {
      assumeScales(covered);
    }
    if (trusted.contains(key)) {
      return Next.DONE;
    }
    PodDisruptionBudgetStatus status = Budgets.status(budget);
    Map<String, String> disrupted = stillGoing(covered, status.getDisruptedPods());
    try {
      count(budget, covered, disrupted, status);
    } catch (UnknownScaleException unknown) {
      status.setDisruptionsAllowed(0);
      status.setConditions(Budgets.conditions(status, now(), "SyncFailed", unknown.getMessage()));
    }
    if (status.equals(Budgets.status(budget)) && budget.getStatus() != null) {
      return recheck(disrupted);
    }
    PodDisruptionBudget next = Beans.shallow(budget);
    next.setStatus(status);
    return new Next.Answered(cluster.updateStatus(ResourceKind.POD_DISRUPTION_BUDGETS, next));
  }

  private void count(
      PodDisruptionBudget budget, List<Pod> covered, Map<String, String> disrupted, PodDisruptionBudgetStatus status)
      throws UnknownScaleException {
    int healthy = (int) covered.stream().filter(pod -> isHealthy(pod, disrupted)).count();
    IntOrString most = budget.getSpec().getMaxUnavailable();
    IntOrString least = budget.getSpec().getMinAvailable();
    int expected = 0;
    int desired = 0;
    if (most != null) {
      expected = expectedScale(budget, covered);
      desired = Math.max(0, expected - scaled(most, expected));
    } else if (least != null && least.getStrVal() == null) {
      expected = covered.size();
      desired = scaled(least, expected);
    } else if (least != null) {
      expected = expectedScale(budget, covered);
      desired = scaled(least, expected);
    }
    status.setCurrentHealthy(healthy);
    status.setDesiredHealthy(desired);
    status.setExpectedPods(expected);
    status.setDisruptionsAllowed(expected <= 0 ? 0 : Math.max(0, healthy - desired));
    status.setDisruptedPods(disrupted);
    Long generation = budget.getMetadata().getGeneration();
    status.setObservedGeneration(generation == null ? 0 : generation);
    status.setConditions(Budgets.conditions(status, now()));
  }

  /** Whether the pod counts; one that is expected to go soon does not. */
  private static boolean isHealthy(Pod pod, Map<String, String> disrupted) {
    return !PodRules.isTerminating(pod) && PodRules.isReady(pod) && !disrupted.containsKey(pod.getMetadata().getName());
  }

  private Map<String, String> stillGoing(List<Pod> covered, Map<String, String> disrupted) {
    Map<String, String> still = new LinkedHashMap<>();
    for (Pod pod : covered) {
      String since = disrupted.get(pod.getMetadata().getName());
      if (since != null && !PodRules.isTerminating(pod) && !Instant.parse(since).plus(DELETION_TIMEOUT).isBefore(timers.now())) {
        still.put(pod.getMetadata().getName(), since);
      }
    }
    return still;
  }

  private Next recheck(Map<String, String> disrupted) {
    return disrupted.values().stream()
        .map(since -> Duration.between(timers.now(), Instant.parse(since).plus(DELETION_TIMEOUT).plusMillis(1)))
        .min(Duration::compareTo)
        .<Next>map(Next.After::new)
        .orElse(Next.DONE);
  }

  private void assumeScales(List<Pod> covered) {
    Map<String, Integer> counts = new HashMap<>();
    for (Pod pod : covered) {
      OwnerReference owner = OwnerReferences.controllerOf(pod);
      if (owner != null && !WITHOUT_SCALE.contains(owner.getKind()) && !PodRules.isTerminating(pod) && !PodPhases.isFinished(pod)) {
        counts.merge(owner.getUid(), 1, Integer::sum);
      }
    }
    counts.forEach((uid, count) -> assumedScales.merge(uid, count, Math::max));
  }

  private int expectedScale(PodDisruptionBudget budget, List<Pod> covered) throws UnknownScaleException {
    String failure = syncFailures.get(ObjectKey.of(budget));
    if (failure != null) {
      throw new UnknownScaleException(failure);
    }
    Set<Scale> scales = new HashSet<>();
    Set<String> owners = new HashSet<>();
    for (Pod pod : covered) {
      OwnerReference owner = OwnerReferences.controllerOf(pod);
      if (owner != null && owners.add(owner.getUid())) {
        scales.add(scale(owner, pod));
      }
    }
    return scales.stream().mapToInt(Scale::replicas).sum();
  }

  /** The ReplicaSets of a Deployment share its scale, so the surge of a rollout is not expected. */
  private Scale scale(OwnerReference owner, Pod pod) throws UnknownScaleException {
    HasMetadata found = find(owner, pod);
    if (found != null) {
      return Scale.of(Optional.ofNullable(OwnerReferences.controllerOf(found)).map(parent -> find(parent, pod)).orElse(found));
    }
    Integer assumed = assumedScales.get(owner.getUid());
    if (assumed == null) {
      throw new UnknownScaleException("found no controllers for pod \"" + pod.getMetadata().getName() + "\"");
    }
    return new Scale(owner.getUid(), assumed);
  }

  private @Nullable HasMetadata find(OwnerReference owner, Pod pod) {
    ObjectKey key = new ObjectKey(pod.getMetadata().getNamespace(), owner.getName());
    HasMetadata found =
        switch (owner.getKind()) {
          case "Deployment" -> deployments.get(key);
          case "ReplicaSet" -> replicaSets.get(key);
          case "StatefulSet" -> statefulSets.get(key);
          case "ReplicationController" -> replicationControllers.get(key);
          default -> null;
        };
    return found != null && found.getMetadata().getUid().equals(owner.getUid()) ? found : null;
  }

  /** A number, or a share of the whole rounded up. */
  private static int scaled(IntOrString value, int whole) throws UnknownScaleException {
    String text = value.getStrVal();
    if (text == null) {
      return value.getIntVal() == null ? 0 : value.getIntVal();
    }
    try {
      if (text.endsWith("%")) {
        int percent = Integer.parseInt(text.substring(0, text.length() - 1));
        return (int) (((long) percent * whole + 99) / 100);
      }
    } catch (NumberFormatException notANumber) {
      throw new UnknownScaleException("invalid value for IntOrString: " + text);
    }
    throw new UnknownScaleException("invalid value for IntOrString: " + text);
  }

  private String now() {
    return timers.now().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static final class UnknownScaleException extends Exception {
    private static final long serialVersionUID = 1L;

    UnknownScaleException(String message) {
      super(message);
    }

    @Override
    public String getMessage() {
      return String.valueOf(super.getMessage());
    }
  }
}
