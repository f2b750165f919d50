package io.berth.testkit.contract;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.ReservePlugin;
import io.berth.framework.Status;
import io.berth.framework.WaitingPod;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Usage;
import io.fabric8.kubernetes.api.model.Namespace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** At most three labelled pods run, and not on nodes of the pool "free". Correct except for the given mistake. */
final class LicencePlugin implements PreEnqueuePlugin, FilterPlugin, ReservePlugin, PermitPlugin, PreBindPlugin, EnqueueExtensions {
  static final String LABEL = "licensed";

  enum Mistake {
    NONE, PODS_NOT_SHAPED, NO_REASON, RETURNS_SKIP, KEEPS_BOUND_PODS, CHANGES_THE_POD,
    NO_NODE_LABEL_EVENT, NO_NAMESPACE_EVENT, NO_POD_DELETE_EVENT, NO_OWN_LABEL_EVENT, COUNTS_IN_PRE_ENQUEUE, READS_THE_SNAPSHOT,
    ALLOWS_TOO_EARLY, ALLOWS_AS_ANOTHER, ASSUMES_THE_POD_WAITS, WAITS_AN_HOUR,
    WRITES_IN_PRE_FLIGHT, NEVER_COMPLETES, IGNORES_CANCELLATION, DOES_NOT_AWAIT_WRITE, NOT_IDEMPOTENT
  }

  final Set<String> reserved = new HashSet<>();
  private final Set<String> prepared = new HashSet<>();
  private final Handle handle;
  private final Mistake mistake;
  private final Usage<String> usage;
  private final Lister<Namespace> namespaces;
  private int admitted;

  LicencePlugin(Handle handle, Mistake mistake) {
    this.handle = handle;
    this.mistake = mistake;
    this.namespaces = handle.lister(ResourceKind.NAMESPACES);
    this.usage = handle.usage(pod -> pod.labels().get(LABEL));
    usage.addListener((before, after) -> {
      if (after == null && mistake != Mistake.KEEPS_BOUND_PODS) {
        reserved.remove(before.pod().uid());
      }
    });
  }

  @Override
  public String name() {
    return "Licence";
  }

  private boolean needsLicence(PodInfo pod) {
    Namespace namespace = namespaces.get(pod.namespace());
    return pod.labels().containsKey(LABEL) && (namespace == null || !namespace.getMetadata().getLabels().containsKey("exempt"));
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    var events = new TreeMap<Mistake, ClusterEventWithHint<?>>();
    events.put(Mistake.NO_NODE_LABEL_EVENT, ClusterEventWithHint.on(EventResource.NODE, ActionType.UPDATE_NODE_LABEL));
    events.put(Mistake.NO_NAMESPACE_EVENT, ResourceKind.NAMESPACES.on(ActionType.UPDATE));
    events.put(Mistake.NO_POD_DELETE_EVENT, ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.DELETE));
    events.put(Mistake.NO_OWN_LABEL_EVENT, ClusterEventWithHint.on(EventResource.TARGET_POD, ActionType.UPDATE_POD_LABEL));
    events.remove(mistake);
    var all = new ArrayList<>(events.values());
    all.add(ResourceKind.NAMESPACES.on(ActionType.ADD));
    all.add(ClusterEventWithHint.on(EventResource.NODE, ActionType.ADD, ActionType.UPDATE_NODE_ALLOCATABLE));
    return all;
  }

  @Override
  public Status preEnqueue(PodInfo pod) {
    if (mistake == Mistake.CHANGES_THE_POD) {
      pod.pod().getSpec().setHostname("changed");
    }
    long used = switch (mistake) {
      case COUNTS_IN_PRE_ENQUEUE -> admitted++;
      case READS_THE_SNAPSHOT -> handle.snapshot().podCount();
      default -> usage.allocatedPods("yes");
    };
    return !needsLicence(pod) || used < 3 ? success() : Status.unschedulable(mistake == Mistake.NO_REASON ? "" : "no licence is free");
  }

  private Status success() {
    return mistake == Mistake.RETURNS_SKIP ? Status.SKIP : Status.SUCCESS;
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    return needsLicence(pod) && "free".equals(node.labels().get("pool")) ? Status.unresolvable("free software only") : Status.SUCCESS;
  }

  @Override
  public Status reserve(CycleState state, PodInfo pod, String nodeName) {
    if (needsLicence(pod)) {
      reserved.add(pod.uid());
    }
    return Status.SUCCESS;
  }

  @Override
  public void unreserve(CycleState state, PodInfo pod, String nodeName) {
    reserved.remove(pod.uid());
  }

  @Override
  public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
    if (!needsLicence(pod)) {
      return PermitDecision.allow();
    }
    Executor executor = mistake == Mistake.ALLOWS_TOO_EARLY ? Runnable::run : handle.schedulingExecutor();
    executor.execute(() -> {
      WaitingPod waiting = handle.waitingPod(pod.uid());
      if (waiting != null || mistake == Mistake.ASSUMES_THE_POD_WAITS) {
        waiting.allow(mistake == Mistake.ALLOWS_AS_ANOTHER ? pod.name() : name());
      }
    });
    return PermitDecision.waitAtMost(Duration.ofMinutes(mistake == Mistake.WAITS_AN_HOUR ? 60 : 1));
  }

  @Override
  public PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName) {
    if (mistake == Mistake.WRITES_IN_PRE_FLIGHT) {
      handle.writes().update(ResourceKind.PODS, pod.pod());
    }
    return needsLicence(pod) ? PreFlightDecision.run() : PreFlightDecision.skip();
  }

  @Override
  public CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation) {
    if (!prepared.add(pod.uid()) && mistake == Mistake.NOT_IDEMPOTENT) {
      return completedFuture(Status.error("the licence already exists"));
    }
    if (!handle.podInPreBind(pod.uid()).markPrebound()) { // an activation cannot be undone
      return completedFuture(Status.error("cancelled"));
    }
    var activated = new CompletableFuture<Status>();
    if (mistake != Mistake.NEVER_COMPLETES) {
      handle.timers().schedule(Duration.ofSeconds(30), () -> activated.complete(success()));
    }
    if (mistake != Mistake.IGNORES_CANCELLATION) {
      cancellation.onCancel(() -> activated.cancel(false));
    }
    var write = handle.writes().update(ResourceKind.PODS, pod.pod());
    return mistake == Mistake.DOES_NOT_AWAIT_WRITE ? completedFuture(Status.SUCCESS) : write.thenCompose(outcome -> activated);
  }
}
