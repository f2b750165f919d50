package io.berth.framework.disruption.internal;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.internal.Followers;
import io.berth.framework.internal.OwnerReferences;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The room that is kept for jobs without evictions. A plugin chooses it; Filter and the allocation of devices respect it.
 *
 * <p>A hold is a picture of its nodes at the job's start: with the job's pods, and without the pods that must have left by then. A pod
 * that the hold does not admit must fit into that picture too. For example, a node of eight GPUs runs a pod with six, and is held for a
 * member with four. The picture has four free GPUs, so a pod with two may start now; a second one may follow when the six are free.
 *
 * <p>A hold is the last in the order of precedence. A search for victims sees it like any cycle, but a pod that has won room on a node
 * keeps that room, also if a hold moves there later.
 */
public final class JobHolds {
  private final RoomTracker room;
  private final Set<Entry> entries = new LinkedHashSet<>();
  private final Map<String, List<Entry>> byNode = new HashMap<>();
  private Function<PodInfo, List<AllocationResult>> deviceReader = pod -> List.of();
  private Function<PodInfo, @Nullable Object> admissionKey = pod -> "";
  private @Nullable Runnable onTakeover;

  /** One hold with what Filter needs of it. Compared by identity. */
  public static final class Entry {
    private final String plugin;
    private final JobHold hold;
    private final Picture picture;
    private final Predicate<PodInfo> admits;
    private final Map<String, List<RoomRequest.Placement>> arriving;
    private final Set<String> vacating;
    private final boolean hasRules;
    private final Map<String, PodInfo> keptOut = new LinkedHashMap<>();

    /**
     * Creates an entry that is not in force yet.
     *
     * @param admits whether a pod may use the held room; it may change the holds, by noticing a lost member
     */
    public Entry(String plugin, JobHold hold, Picture picture, Predicate<PodInfo> admits) {
      this.plugin = plugin;
      this.hold = hold;
      this.picture = picture;
      this.admits = admits;
      arriving = hold.placements().stream().collect(Collectors.groupingBy(RoomRequest.Placement::node, TreeMap::new, Collectors.toList()));
      vacating = picture.vacating.stream().map(PodInfo::uid).collect(Collectors.toSet());
      hasRules = hold.placements().stream().map(RoomRequest.Placement::pod)
          .anyMatch(pod -> pod.hasRequiredAntiAffinity() || !pod.topologySpreadConstraints().isEmpty());
    }

    /** Returns the name of the plugin that has chosen the room. */
    public String plugin() {
      return plugin;
    }

    /** Returns the hold as listeners see it. */
    public JobHold hold() {
      return hold;
    }

    /** Returns whether the hold applies to the pod. Deferred resizes, DaemonSets and system-critical pods pass every hold. */
    public boolean isAgainst(PodInfo pod) {
      return !pod.resizeDeferred() && !pod.isSystemCritical() && !admits.test(pod)
          && !OwnerReferences.hasControllerOfKind(pod.pod(), "DaemonSet");
    }

    /** Returns the job's pods on a node. */
    public List<RoomRequest.Placement> arrivingOn(String node) {
      return arriving.getOrDefault(node, List.of());
    }

    /** Returns whether the pod is gone when the job starts. */
    public boolean isVacating(PodInfo pod) {
      return vacating.contains(pod.uid());
    }

    /** Returns the devices of the job's pods, by node. */
    public Map<String, List<AllocationResult>> devices() {
      return picture.devices;
    }

    /** Has the pod retried when this entry is replaced or removed. */
    public void retryLater(PodInfo pod) {
      keptOut.put(pod.uid(), pod);
    }
  }

  /**
   * The state of the held nodes at the job's start, apart from the job's pods.
   *
   * @param vacating the pods that are gone by then
   * @param devices the devices of the job's pods, by node
   */
  public record Picture(List<PodInfo> vacating, Map<String, List<AllocationResult>> devices) {}

  JobHolds(RoomTracker room) {
    this.room = room;
  }

  /** Returns the holds of the handle's scheduler. */
  public static JobHolds of(Handle handle) {
    return RoomTracker.of(handle).held().jobs();
  }

  /** Sets the function that returns the devices of a placed pod, in a trial or in the cluster. */
  public void readDevicesWith(Function<PodInfo, List<AllocationResult>> reader) {
    deviceReader = reader;
  }

  /** Returns the devices of these placed pods by node, in a trial or in the cluster. A claim that they share counts once. */
  public Map<String, List<AllocationResult>> devicesOf(List<PodInfo> placed) {
    Map<String, List<AllocationResult>> devices = new TreeMap<>();
    Set<AllocationResult> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    placed.forEach(pod -> deviceReader.apply(pod).stream().filter(seen::add)
        .forEach(allocation -> devices.computeIfAbsent(pod.nodeName(), node -> new ArrayList<>()).add(allocation)));
    return devices;
  }

  /** Sets the task that chooses the holds before the first cycle of a scheduler. */
  public void onTakeover(Runnable task) {
    onTakeover = task;
  }

  /** Reports that the scheduler is about to run its first cycle. */
  public void takeOver() {
    if (onTakeover != null) {
      onTakeover.run();
    }
  }

  /** Returns whether a plugin chooses holds. */
  public boolean isInUse() {
    return onTakeover != null;
  }

  /** Puts an entry in force, in the place of the job's earlier one if there is any. */
  public void put(@Nullable Entry earlier, Entry entry) {
    if (earlier != null) {
      drop(earlier);
    }
    entries.add(entry);
    entry.arriving.keySet().forEach(node -> byNode.computeIfAbsent(node, unused -> new ArrayList<>()).add(entry));
    room.notify(listener -> listener.holdChosen(entry.hold));
  }

  /** Ends a hold. */
  public void remove(Entry entry, String reason) {
    drop(entry);
    room.notify(listener -> listener.holdEnded(entry.hold, reason));
  }

  private void drop(Entry entry) {
    entries.remove(entry);
    entry.arriving.keySet().forEach(node -> byNode.computeIfPresent(node, (key, all) -> all.remove(entry) && all.isEmpty() ? null : all));
    Handle handle = room.handle();
    handle.schedulingExecutor().execute(() -> handle.activator().activate(Followers.of(handle).orTheirLeaders(entry.keptOut.values())));
  }

  /** Returns the holds that apply to the pod, on any node but its {@linkplain #ownNode own}. */
  public List<Entry> against(PodInfo pod) {
    return entries.isEmpty() ? List.of() : List.copyOf(entries).stream().filter(entry -> entry.isAgainst(pod)).toList();
  }

  /** Returns the node on which the pod has won room, or the empty string. */
  public String ownNode(PodInfo pod) {
    OpenReservation.Slot slot = room.slotOf(pod);
    return slot != null ? slot.placement.node() : requireNonNullElse(room.handle().nominator().nominatedNode(pod.uid()), "");
  }

  /** Returns the holds on a node that apply to the pod. */
  public List<Entry> on(String node, PodInfo pod) {
    List<Entry> held = byNode.get(node);
    return held == null || node.equals(ownNode(pod)) ? List.of()
        : List.copyOf(held).stream().filter(entry -> entry.isAgainst(pod)).toList();
  }

  /** Returns a hold whose job the pod could keep off its nodes by entering a topology domain of this node, or {@code null}. */
  public @Nullable Entry onDomainOf(NodeInfo node, PodInfo pod, Snapshot snapshot) {
    for (Entry entry : List.copyOf(entries)) {
      if ((entry.hasRules || pod.hasRequiredAntiAffinity()) && entry.isAgainst(pod) && !node.name().equals(ownNode(pod))
          && entry.hold.placements().stream().anyMatch(member -> conflicts(member, pod, node, snapshot.node(member.node())))) {
        return entry;
      }
    }
    return null;
  }

  private static boolean conflicts(RoomRequest.Placement member, PodInfo pod, NodeInfo node, @Nullable NodeInfo held) {
    return held != null && HeldRoom.conflictingKeys(member.pod(), pod)
        .anyMatch(key -> node.labels().containsKey(key) && Objects.equals(node.labels().get(key), held.labels().get(key)));
  }

  /** Returns whether no room is kept. */
  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Sets the function for everything of a pod that decides whether a present or future hold admits it. It may return {@code null}. */
  public void signAdmissionsWith(Function<PodInfo, @Nullable Object> key) {
    admissionKey = key;
  }

  @Nullable Object signatureOf(PodInfo pod) {
    return entries.stream().anyMatch(entry -> entry.hasRules) ? null : admissionOf(pod);
  }

  /** Returns a value that is equal for pending pods of one priority which all holds admit alike, or {@code null}. */
  public @Nullable Object admissionOf(PodInfo pod) {
    Object key = admissionKey.apply(pod);
    return key == null ? null : List.of(key, OwnerReferences.hasControllerOfKind(pod.pod(), "DaemonSet"));
  }
}
