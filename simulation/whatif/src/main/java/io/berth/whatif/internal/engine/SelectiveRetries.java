package io.berth.whatif.internal.engine;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Profile;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.PodPhases;
import io.berth.scheduler.PendingPod;
import io.berth.scheduler.SchedulerOptions;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.SchedulingRules;
import io.berth.services.internal.victims.CustomPluginsView;
import io.berth.whatif.internal.workload.NodeOperations;
import io.berth.whatif.internal.workload.PodStates;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Spares pending pods the cycles that cannot succeed while a question adds one node after the other. Each new node wakes all of them, and
 * takes only a few. The others would fail on every node, try to preempt, and get a new message.
 *
 * <p>A woken pod is held at a gate instead, and joins a line in the {@link RetryOrder}. Whenever the scheduler has no active pod, the next
 * pod that passes its {@link RoomCheck} is released for a real cycle. The pods before it count as failed, and rejoin the line when a node
 * opens or a pod leaves one. So pods are placed in the same order as if all had been tried.
 *
 * <p>There are three exceptions. A skipped attempt takes no event, so a binding that wakes other pods may arrive some attempts later. The
 * end of a pod wakes all held pods, also one that waits only for a host port. And each skipped attempt counts as a search for victims, also
 * where none would have begun, so later ties may break differently.
 */
final class SelectiveRetries implements SimulationFeature {
  private static final String NAME = "SelectiveRetries";
  private static final Status HELD = Status.unschedulable("waits for a node with room");

  private final Assembly assembly;
  private final SchedulerOptions options;
  private final List<Profile.EnabledPlugin> plugins = new ArrayList<>();
  private final Map<String, Waiting> byUid = new HashMap<>();
  private final Map<Object, RoomCheck> checksBySignature = new HashMap<>();
  private final Queue<Waiting> line = new PriorityQueue<>((a, b) -> a.order.compareTo(b.order));
  private final List<Waiting> withoutRoom = new ArrayList<>();

  /** The checks that have failed since room has last grown. */
  private final Set<RoomCheck> failedChecks = new HashSet<>();

  private @Nullable Handle handle;
  private long failures;
  private long events;
  private boolean on;

  /** True while the scheduler handles an event that has woken the pods without room. It wakes the others afterwards. */
  private boolean roomIsGrowing;

  private boolean releasePosted;

  private enum State { RESTING, HELD, RELEASED, GONE }

  /** A pod that has failed before. */
  private static final class Waiting {
    final RetryOrder order;
    PodInfo pod;
    State state = State.RESTING;
    @Nullable RoomCheck check;

    Waiting(PodInfo pod) {
      this.pod = pod;
      order = new RetryOrder(pod.priority());
    }
  }

  SelectiveRetries(Assembly assembly, SchedulerOptions options) {
    this.assembly = assembly;
    this.options = options;
  }

  @Override
  public Profile adapt(Profile profile) {
    plugins.addAll(profile.plugins());
    return profile.toBuilder().enable(NAME, created -> {
      if (handle == null) {
        handle = created;
        created.informer(ResourceKind.NODES).addHandler(new NodeEvents());
        created.informer(ResourceKind.PODS).addHandler(new PodEvents());
      }
      return new Gate();
    }).build();
  }

  /** Begins to hold pods, unless so few wait that their attempts are cheap. */
  void begin() {
    on = assembly.scheduler().queue().size() >= SchedulingRules.LONG_QUEUE && retriesAsUpstream()
        && byUid.values().stream().noneMatch(waiting -> isMember(waiting.pod));
  }

  /** Queues have another order, and a user's plugin or rule may find room that the check cannot see. */
  private boolean retriesAsUpstream() {
    SchedulerServices services = SchedulerServices.of(handle());
    boolean hasCustomParts = plugins.stream().filter(plugin -> !plugin.name().equals(LoopGuard.NAME))
        .anyMatch(new CustomPluginsView(assembly.scheduler().room())::runsOwnCode);
    return !hasCustomParts && services.rules.get().equals(SchedulingRules.UPSTREAM)
        && handle().featureGates().enabled(FeatureGates.SCHEDULER_POP_FROM_BACKOFF_Q);
  }

  /** Releases all pods, so that their messages become those of the present cluster. The caller lets the scheduler try them. */
  void end() {
    roomMayHaveGrown();
    on = false;
  }

  private Handle handle() {
    return Objects.requireNonNull(handle, "no scheduler has been built");
  }

  private boolean isMember(PodInfo pod) {
    return assembly.scheduler().podGroupOf(pod.key()).isPresent();
  }

  @Override
  public void attemptFailed(PodInfo pod, boolean unschedulable, String message) {
    Waiting waiting = byUid.computeIfAbsent(pod.uid(), uid -> new Waiting(pod));
    waiting.state = State.RESTING;
    waiting.order.failed(assembly.time().now(), failures++, options);
  }

  /** Called for each pod that is new or woken. The first attempt is never delayed, nor that of a nominated pod or a gang's member. */
  private boolean holds(PodInfo pod) {
    Waiting waiting = on ? byUid.get(pod.uid()) : null;
    if (waiting == null || waiting.state == State.RELEASED || handle().nominator().nominatedNode(pod.uid()) != null || isMember(pod)) {
      return false;
    }
    if (waiting.state == State.RESTING) {
      waiting.state = State.HELD;
      waiting.pod = pod; // it may have gained a toleration
      waiting.check = null;
      events += roomIsGrowing ? 0 : 1;
      joinLine(waiting, assembly.time().now());
      postRelease();
    }
    return true;
  }

  private void joinLine(Waiting waiting, Instant now) {
    waiting.order.woken(now, events);
    line.add(waiting);
  }

  private void roomMayHaveGrown() {
    if (!on) {
      return;
    }
    failedChecks.clear();
    events++;
    roomIsGrowing = true;
    handle().schedulingExecutor().execute(() -> roomIsGrowing = false);
    Instant now = assembly.time().now();
    withoutRoom.forEach(waiting -> joinLine(waiting, now));
    withoutRoom.clear();
    postRelease();
  }

  @Override
  public void cycleBegins(PodInfo pod, int attempt) {
    postRelease();
  }

  /** The task is an ordinary event, so controllers wait for the end of the line as they would for that of the scheduling queue. */
  private void postRelease() {
    if (!releasePosted && !line.isEmpty()) {
      releasePosted = true;
      handle().schedulingExecutor().execute(this::releaseNext);
    }
  }

  private void releaseNext() {
    releasePosted = false;
    Instant now = assembly.time().now();
    while (!line.isEmpty() && assembly.scheduler().queue().count(PendingPod.Place.ACTIVE) == 0) {
      Waiting next = line.remove();
      if (next.state == State.GONE) {
        continue;
      }
      if (!on || mayHaveRoom(next)) {
        next.state = State.RELEASED;
        handle().activate(next.pod);
      } else {
        skip(next, now);
      }
    }
  }

  /** A search for victims would have drawn its first node, and the later draws break ties between equally good nodes. */
  private void skip(Waiting waiting, Instant now) {
    waiting.order.failed(now, failures++, options);
    withoutRoom.add(waiting);
    if (!waiting.pod.neverPreempts()) {
      handle().random().nextInt();
    }
  }

  private boolean mayHaveRoom(Waiting waiting) {
    if (waiting.check == null) {
      var own = new RoomCheck(waiting.pod, SchedulerServices.of(handle()).rejectionKinds.nodeFiltersOf(waiting.pod), handle().snapshot());
      waiting.check = checksBySignature.computeIfAbsent(own.signature(), _ -> own);
    }
    if (failedChecks.contains(waiting.check)) {
      return false;
    }
    boolean passes = waiting.check.passes(handle().planning().currentSnapshot(), this::isMember);
    if (!passes) {
      failedChecks.add(waiting.check);
    }
    return passes;
  }

  private final class NodeEvents implements ResourceEventHandler<Node> {
    @Override
    public void onAdd(Node node) {
      roomMayHaveGrown();
    }

    @Override
    public void onUpdate(Node before, Node after) {
      if (!NodeOperations.isCordoned(after) && !Objects.equals(before.getSpec(), after.getSpec())) {
        roomMayHaveGrown();
      }
    }

    @Override
    public void onDelete(Node node, boolean finalStateUnknown) {}
  }

  private final class PodEvents implements ResourceEventHandler<Pod> {
    @Override
    public void onAdd(Pod pod) {}

    @Override
    public void onUpdate(Pod before, Pod after) {
      if (PodPhases.isFinished(after) && !PodPhases.isFinished(before)) {
        onDelete(after, false);
      }
    }

    @Override
    public void onDelete(Pod pod, boolean finalStateUnknown) {
      Waiting gone = byUid.remove(pod.getMetadata().getUid());
      if (gone != null) {
        gone.state = State.GONE; // it leaves the line when its turn comes
      }
      if (PodStates.isBound(pod)) {
        roomMayHaveGrown();
      }
    }
  }

  private final class Gate implements PreEnqueuePlugin, EnqueueExtensions, BuiltInPlugin {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      return holds(pod) ? HELD : Status.SUCCESS;
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of();
    }
  }
}
