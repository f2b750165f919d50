package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.preemption.DefaultPreemption;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.scenario.KnownCluster;
import io.berth.scenario.World;
import io.berth.scenario.WorldObserver;
import io.berth.scheduler.PendingPod;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The checks of histories with queues. Through {@link #objection}, no placement exceeds a bound, no pod is rejected that fits, and no
 * victim is protected. At rest, no pod with room in its queue is held, and the status of each queue shows its usage.
 *
 * <p>Without other themes, seven of eight histories also enable fair share, and two of those preemption within queues.
 */
final class QueuesRun implements ThemeRun, WorldObserver {
  private final NaiveFit reader = new NaiveFit(List.of());
  private @Nullable World world;
  private final Map<String, Long> counts = new HashMap<>();
  private @Nullable ReclaimChecks reclaims;
  private boolean fairShare;
  private boolean preempts;

  @Override
  public void meet(List<ThemeRun> others) {
    fairShare = others.isEmpty();
  }

  @Override
  public void configure(long seed) {
    fairShare &= seed % 8 != 0;
    preempts = fairShare && seed % 4 == 3;
  }

  @Override
  public boolean checks(String plugin) {
    return preempts && plugin.equals(DefaultPreemption.NAME);
  }

  @Override
  public boolean replacesQueueSort() {
    return fairShare;
  }

  @Override
  public void before(Action action) {
    requireNonNull(reclaims).before(action);
  }

  /** Preemption need not come to rest, as upstream: the replacement of a victim can take the room of an anti-affine preemptor. */
  @Override
  public boolean needsLongerRest() {
    return isBusy() && (!preempts || requireNonNull(reclaims).hasReclaimOlderThan(Duration.ofSeconds(15)));
  }

  private boolean isBusy() {
    return fairShare && requireNonNull(reclaims).isBusy();
  }

  @Override
  public Map<String, Long> counts() {
    return counts;
  }

  @Override
  public void enable(Profile.Builder profile) {
    profile.enable(QueueCapacity.NAME, QueueCapacity.factory(Map.of("writeQueueStatus", true)));
    if (fairShare) {
      profile.disable(PrioritySort.NAME)
          .enable(FairShare.NAME, handle -> ((FairShare) FairShare.factory().create(handle)).observedBy(requireNonNull(reclaims)));
    }
  }

  @Override
  public void begin(World begun) {
    world = begun;
    begun.observe(this);
    reclaims = new ReclaimChecks(begun, reader, counts);
    if (fairShare) {
      begun.observe(reclaims);
      begun.cluster().watch(ResourceKind.PODS, new Workloads(begun));
    }
  }

  @Override
  public @Nullable String objection(Question question) {
    if (question.surely() && isRoomReserved(question.pod())) {
      return "room may be reserved for a reclaim";
    }
    NaiveQueues queues = queuesOf(question);
    return queues.mayEvict(question.pod(), question.gone()) ? queues.objection(question.pod()) : "a victim is protected by its queue";
  }

  @Override
  public boolean protectsVictim(Question question) {
    return !queuesOf(question).mayEvict(question.pod(), question.gone());
  }

  private NaiveQueues queuesOf(Question question) {
    List<PodInfo> reserved = new ArrayList<>(question.seen().chosen());
    KnownCluster known = world == null ? null : world.known();
    if (known != null && question.surely() && question.seen().isSchedulers()) {
      reserved.addAll(known.leaving()); // the scheduler may still count them
    }
    return new NaiveQueues(question.seen(), reserved, reader);
  }

  private boolean isRoomReserved(Pod pod) {
    return requireNonNull(reclaims).reservesForOthers(pod);
  }

  /** Fair share retries a pod whenever its answer from reclaim changes. */
  @Override
  public boolean mayWake(String plugin, PodInfo pod, KnownCluster.@Nullable Told told) {
    return fairShare || plugin.equals(QueueCapacity.NAME);
  }

  @Override
  public void atRest(World here) {
    var queues = new NaiveQueues(Seen.in(here), List.of(), reader);
    for (PendingPod pod : requireNonNull(here.scheduler()).queue().pods()) {
      if (QueueCapacity.NAME.equals(pod.gatedBy()) && !isRoomReserved(pod.pod().pod()) && queues.objection(pod.pod().pod()) == null) {
        here.violated("held in vain", "pod " + pod.key() + " has room in its queue, but is held");
      }
    }
    if (!isBusy()) { // the status is written a second after a change
      checkStatus(here, queues);
    }
  }

  private static void checkStatus(World here, NaiveQueues queues) {
    for (KaiQueue queue : here.cluster().list(KaiQueue.KIND)) {
      String name = queue.getMetadata().getName();
      long shown = QueueInfo.of(queue).reportedUsage().allocated().get(QueueResource.CPU).longValueExact();
      long used = queues.used(name, "cpu", false);
      if (!queues.path(name).isEmpty() && shown != used) {
        here.violated("queue status", "queue " + name + " shows " + shown + "m of CPU, but its pods take " + used + "m");
      }
    }
  }
}
