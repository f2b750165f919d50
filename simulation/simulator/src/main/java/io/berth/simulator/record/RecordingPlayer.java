package io.berth.simulator.record;

import io.berth.framework.Timers;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.PodPhases;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.internal.PodClaims;
import io.berth.simulator.record.Recording.Change;
import io.berth.simulator.record.Recording.Type;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plays a recording on a cluster in virtual time: what came, changed and went does so when it did. What the recorded scheduler decided is
 * told to a listener, and done or left to another scheduler, as the mode says. Not thread-safe.
 */
public final class RecordingPlayer {

  /**
   * The seed of a {@link java.util.Random} with which {@code berth simulate} breaks ties: with it recordings of simulations are decided as
   * they were.
   */
  public static final long SEED = 1;

  private static final String SCHEDULED = "PodScheduled";
  /** A scheduler does not list these among its watches before it has seen a pod that needs them. */
  private static final List<ResourceKind<?>> WATCHED_ON_DEMAND = List.of(ResourceKind.of(Job.class));

  private final List<ResourceKind<?>> pluginKinds;
  private final InMemoryCluster cluster;
  private final Mode mode;
  private final Predicate<Pod> served;
  private final ClaimReplay claims;
  /** The pods that the scheduler places, each in its latest recorded version. */
  private final Map<String, Pod> ours = new LinkedHashMap<>();
  private final Set<String> boundThen = new LinkedHashSet<>();
  private Recording recording;
  /** Set from the first part to the end of a replay. */
  private @Nullable Instant start;
  private ClusterEvents.@Nullable Watch deletions;

  /** Who places the pods that the recorded scheduler placed. */
  public enum Mode {
    /**
     * The scheduler of the replay does. A pod keeps the node that this one gave it, and whatever the recorded scheduler wrote into its
     * status is left out; everything else about it follows the recording. A claim keeps the devices that this one gave it until the
     * recording's last pod gives it back.
     */
    DECIDE,
    /** The recorded scheduler did: the cluster is at every moment as it was. */
    FOLLOW
  }

  /** Hears of the pods that a scheduler had to place. */
  public interface Listener {
    /** A pod is there that waits for a node. */
    void waits(Pod pod);

    /** The recorded scheduler had bound the pod to the node by now; the cluster does not show that yet, and has nothing left to do. */
    void wasBound(Pod pod, String node);

    /** The pod, as it is in the cluster, is about to go or has come to its end. */
    void ends(Pod pod);
  }

  /**
   * A player that has done nothing yet.
   *
   * @param served whether the pod asks for a scheduler whose decisions are of interest; all others follow the recording
   */
  public RecordingPlayer(Recording recording, InMemoryCluster cluster, Mode mode, Predicate<Pod> served) {
    this(recording, cluster, mode, served, PluginInputs.NONE);
  }

  /**
   * Creates a player that also plays the recorded objects that these plugins read; those of other plugins are left out.
   *
   * @throws IllegalArgumentException if a recorded object does not fit the class of its kind
   */
  public RecordingPlayer(Recording recording, InMemoryCluster cluster, Mode mode, Predicate<Pod> served, PluginInputs inputs) {
    this.pluginKinds = Stream.of(inputs.kinds(), inputs.ownerKinds(), WATCHED_ON_DEMAND).flatMap(List::stream).distinct().toList();
    pluginKinds.forEach(cluster::register);
    this.cluster = cluster;
    this.mode = mode;
    this.served = served;
    this.claims = new ClaimReplay(cluster);
    this.recording = TypedObjects.of(recording, pluginKinds);
  }

  /**
   * Loads the next part of a recording that is {@linkplain RecordingReader#inParts read in parts}, in place of the current one. It plays
   * nothing: follow it with {@link #playPart}, or with {@link #play} if this is the last part.
   *
   * @throws IllegalArgumentException if a recorded object does not fit the class of its kind
   */
  public void continueWith(Recording part) {
    recording = TypedObjects.of(part, pluginKinds);
  }

  /**
   * Returns whether the current part has devices that the replay's scheduler allocates. The caller should then run
   * {@link io.berth.simulator.controllers.ResourceClaimController#allForDevices}, since the recording does not release those allocations.
   */
  public boolean allocatesDevices() {
    return mode == Mode.DECIDE
        && Stream.concat(recording.initial().stream(), recording.changes().stream().map(Change::object))
            .anyMatch(ResourceSlice.class::isInstance);
  }

  /** Creates what was there at the start. */
  public void prepare(Listener listener) {
    for (HasMetadata object : recording.initial()) {
      add(object, listener);
      if (object instanceof ResourceClaim claim) {
        claims.known(claim);
      }
    }
  }

  /** Plays the changes of the current part. Unlike {@link #play}, it does not report the remaining pods as ended. */
  public void playPart(VirtualTime time, Listener listener) {
    playChanges(time, time::runUntil, listener);
  }

  /** Plays the whole recording from now on, or the last part after {@link #playPart}. */
  public void play(VirtualTime time, Listener listener) {
    play(time, time::runUntil, listener);
  }

  /**
   * Plays the whole recording from now on, for those who let time pass themselves.
   *
   * @param goTo lets time pass until then, and everything happen that is due; it may be then already
   */
  public void play(Timers timers, Consumer<Instant> goTo, Listener listener) {
    playChanges(timers, goTo, listener);
    goTo.accept(start(timers).plus(recording.length()));
    start = null;
    Objects.requireNonNull(deletions).close();
    deletions = null;
    for (String key : List.copyOf(ours.keySet())) {
      end(cluster.get(ResourceKind.PODS, key.substring(0, key.indexOf('/')), key.substring(key.indexOf('/') + 1)), listener);
    }
  }

  private Instant start(Timers timers) {
    if (start == null) {
      start = timers.now();
    }
    return start;
  }

  private void playChanges(Timers timers, Consumer<Instant> goTo, Listener listener) {
    if (deletions == null) {
      deletions = cluster.watch(ResourceKind.PODS, new Deletions(listener));
    }
    Deque<Change> changes = new ArrayDeque<>(recording.changes());
    while (!changes.isEmpty()) {
      Instant at = start(timers).plus(changes.element().at());
      if (at.isAfter(timers.now()) && mode == Mode.DECIDE && endsPod(changes.element())) {
        timers.schedule(Duration.between(timers.now(), at), () -> playEnds(changes, listener));
        goTo.accept(at);
      } else {
        if (at.isAfter(timers.now())) {
          goTo.accept(at);
        }
        play(changes.remove(), () -> goTo.accept(timers.now()), listener);
      }
    }
  }

  /**
   * Plays the ends of pods with which an instant begins. As in a simulation, the scheduler sees these before
   * its own timers of that instant run, and acts on them before the pods' owners do.
   */
  private void playEnds(Deque<Change> changes, Listener listener) {
    Duration at = changes.element().at();
    while (!changes.isEmpty() && changes.element().at().equals(at) && endsPod(changes.element())) {
      play(changes.remove(), () -> {}, listener);
    }
  }

  static boolean endsPod(Change change) {
    return change.object() instanceof Pod pod && (change.type() == Type.DELETE || PodPhases.isFinished(pod));
  }

  /** Ends the pods that leave before the recording removes them, as victims do whose grace period is over. */
  private final class Deletions implements EventSink<Pod> {
    private final Listener listener;

    Deletions(Listener listener) {
      this.listener = listener;
    }

    @Override
    public void added(Pod pod) {}

    @Override
    public void updated(Pod before, Pod pod) {}

    @Override
    public void synced() {}

    @Override
    public void stopped(@Nullable Throwable cause) {}

    @Override
    public void deleted(Pod last, boolean finalStateUnknown) {
      Pod recorded = ours.get(key(last));
      if (recorded != null && recorded.getMetadata().getUid().equals(last.getMetadata().getUid())) {
        end(last, listener);
      }
    }
  }

  /**
   * Returns whether a change begins an eviction. The replay's scheduler must have its turn before that, or it would find the victims of the
   * recorded one leaving already, and would hold no room for the preemptor.
   */
  private boolean beginsEviction(Change change) {
    Pod there = change.object() instanceof Pod pod && isDisrupted(pod) ? cluster.get(pod) : null;
    return there != null && !isDisrupted(there);
  }

  /** A scheduler sees a pod before the claims that a controller creates for it. */
  private static boolean createsClaimForPod(Change change) {
    return change.type() == Type.ADD && change.object() instanceof ResourceClaim claim && PodClaims.owningPod(claim) != null;
  }

  private static boolean isDisrupted(Pod pod) {
    return pod.getStatus() != null && pod.getStatus().getConditions().stream().anyMatch(each -> "DisruptionTarget".equals(each.getType()));
  }

  private void play(Change change, Runnable settle, Listener listener) {
    HasMetadata object = change.object();
    if (beginsEviction(change) || createsClaimForPod(change)) {
      settle.run();
    }
    if (mode == Mode.DECIDE && object instanceof ResourceClaim claim && change.type() != Type.DELETE) {
      if (change.type() == Type.ADD || cluster.get(claim) != null) {
        claims.play(claim);
      }
      return;
    }
    HasMetadata there = cluster.get(object);
    if (change.type() == Type.DELETE) {
      if (there != null) {
        remove(there, listener);
      }
    } else if (there == null) {
      if (change.type() == Type.ADD) { // what this replay has lost is not changed any more
        add(object, listener);
      }
    } else if (!there.getMetadata().getUid().equals(object.getMetadata().getUid())) {
      remove(there, listener);
      add(object, listener);
    } else if (object instanceof Pod pod && ours.containsKey(key(pod))) {
      updateOurs(pod, settle, listener);
    } else {
      update(object, there, listener);
    }
  }

  private void add(HasMetadata object, Listener listener) {
    if (!(object instanceof Pod pod) || !nodeName(pod).isEmpty() || PodPhases.isFinished(pod) || !served.test(pod)) {
      cluster.create(object);
      return;
    }
    ours.put(key(pod), pod);
    Pod created = cluster.create(mode == Mode.DECIDE ? ours(pod, null) : pod);
    if (pod.getMetadata().getDeletionTimestamp() == null) {
      listener.waits(created);
    }
  }

  private void remove(HasMetadata there, Listener listener) {
    if (there instanceof Pod pod) {
      end(pod, listener);
    }
    cluster.remove(there);
  }

  private void end(@Nullable Pod pod, Listener listener) {
    if (pod != null && ours.remove(key(pod)) != null) {
      boundThen.remove(key(pod));
      listener.ends(pod);
    }
  }

  private void updateOurs(Pod recorded, Runnable settle, Listener listener) {
    String key = key(recorded);
    Pod previous = Objects.requireNonNull(ours.put(key, recorded));
    if (!nodeName(recorded).isEmpty() && boundThen.add(key)) {
      settle.run();
      Optional.ofNullable(cluster.get(recorded)).ifPresent(pod -> listener.wasBound(pod, nodeName(recorded)));
    }
    Pod there = cluster.get(recorded);
    if (there == null) {
      return; // this replay has just evicted it
    }
    if (PodPhases.isFinished(recorded)) {
      end(there, listener);
    }
    if (mode == Mode.FOLLOW) {
      update(recorded, there, listener);
    } else if (!isSameExceptNodeAndStatus(previous, recorded) || !status(recorded, there).equals(there.getStatus())) {
      update(ours(recorded, there), there, listener); // most updates were the recorded scheduler's, and leave nothing to do
    }
  }

  private static boolean isSameExceptNodeAndStatus(Pod previous, Pod pod) {
    PodSpec spec = pod.getSpec();
    if (!nodeName(pod).equals(nodeName(previous))) {
      spec = Beans.shallow(spec);
      spec.setNodeName(previous.getSpec().getNodeName());
    }
    return pod.getMetadata().equals(previous.getMetadata()) && spec.equals(previous.getSpec());
  }

  private void update(HasMetadata object, HasMetadata there, Listener listener) {
    HasMetadata updated = cluster.update(object);
    boolean goes = object.getMetadata().getDeletionTimestamp() != null && there.getMetadata().getDeletionTimestamp() == null;
    if (goes) {
      if (updated instanceof Pod pod && nodeName(pod).isEmpty()) {
        end(pod, listener); // an API server takes it away at once
      }
      cluster.delete(updated);
    }
  }

  /** The recorded pod with what this replay's scheduler has made of it. */
  private static Pod ours(Pod recorded, @Nullable Pod there) {
    Pod pod = Beans.shallow(recorded);
    pod.setSpec(Beans.shallow(recorded.getSpec()));
    String node = there == null ? "" : nodeName(there);
    pod.getSpec().setNodeName(node.isEmpty() ? null : node);
    pod.setStatus(status(recorded, there));
    return pod;
  }

  private static PodStatus status(Pod recorded, @Nullable Pod there) {
    PodStatus status = recorded.getStatus() == null ? new PodStatus() : Beans.shallow(recorded.getStatus());
    List<PodCondition> conditions = new ArrayList<>(status.getConditions());
    conditions.removeIf(condition -> SCHEDULED.equals(condition.getType()));
    PodStatus known = there == null ? null : there.getStatus();
    if (known != null) {
      known.getConditions().stream().filter(condition -> SCHEDULED.equals(condition.getType())).forEach(conditions::add);
    }
    status.setConditions(conditions);
    status.setExtendedResourceClaimStatus(known == null ? null : known.getExtendedResourceClaimStatus());
    status.setNominatedNodeName(known == null ? null : known.getNominatedNodeName());
    if (there != null && !nodeName(there).equals(nodeName(recorded))) {
      status.setReason(null); // it was another node's kubelet that rejected the pod
    }
    if (!PodPhases.isFinished(recorded) && (there == null || nodeName(there).isEmpty() || nodeName(recorded).isEmpty())) {
      status.setPhase("Pending"); // nothing can have started it
      status.setStartTime(null);
      conditions.removeIf(condition -> "Ready".equals(condition.getType()));
    }
    return status;
  }

  private static String key(Pod pod) {
    return pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
  }

  private static String nodeName(Pod pod) {
    String name = pod.getSpec() == null ? null : pod.getSpec().getNodeName();
    return name == null ? "" : name;
  }
}
