package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.timeline.Changes;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pods of a run, each linked to the pods that replaced it. */
public final class PodHistory {
  /** A pod and its successive replacements. Compared by identity. */
  public static final class Replica {
    private final boolean loaded;
    private Pod pod;
    private boolean deleted;
    private boolean vacant;
    private boolean countsAsPlaced;
    private @Nullable String runsOn;
    private @Nullable Instant lostAt;

    private Replica(Pod pod, boolean loaded) {
      this.pod = pod;
      this.loaded = loaded;
    }

    /** Returns the latest pod in its last known state. */
    public Pod pod() {
      return pod;
    }

    /** Returns whether the first pod was in the input. */
    public boolean isLoaded() {
      return loaded;
    }

    /** Returns the node of the latest pod, unless that pod is gone, has finished or is a node agent. */
    public @Nullable String runsOn() {
      return runsOn;
    }

    /** Returns when the latest pod failed or its deletion began, if that happened during the run. */
    public @Nullable Instant lostAt() {
      return lostAt;
    }

    /** Returns whether the latest pod is deleted or is leaving its node. */
    public boolean isGone() {
      return deleted || (pod.isMarkedForDeletion() && PodStates.isBound(pod));
    }
  }

  private final InMemoryCluster cluster;
  private final Supplier<Instant> clock;
  private final List<Replica> all = new ArrayList<>();
  private final Set<Replica> toPlace = new LinkedHashSet<>();
  private final Set<Replica> pending = new LinkedHashSet<>();
  private final Map<String, Replica> byUid = new HashMap<>();
  private final Map<String, Replica> byFormerKey = new HashMap<>();
  private final Map<String, ArrayDeque<Replica>> vacancies = new HashMap<>();
  private int placed;
  private boolean loading = true;

  PodHistory(InMemoryCluster cluster, Supplier<Instant> clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  public void start(SharedInformers informers) {
    Consumer<Pod> added = pod -> {
      if (!informers.isOmitted(pod)) {
        added(pod);
      }
    };
    informers.watch(ResourceKind.PODS, new Changes<Pod>(added, (before, after) -> changed(after, false), pod -> changed(pod, true)));
    loading = false;
  }

  public List<Replica> all() {
    return Collections.unmodifiableList(all);
  }

  /** Returns the replicas that have had a pod other than a loaded, bound one, in the order in which those pods appeared. */
  public List<Replica> toPlace() {
    return List.copyOf(toPlace);
  }

  /** Returns the pods of {@link #toPlace} that exist and have no node. */
  public Stream<Pod> pending() {
    return pending.stream().map(Replica::pod);
  }

  /** Returns how many replicas of {@link #toPlace} have got a node, also if they are gone again. Node agents do not count. */
  public int placed() {
    return placed;
  }

  /** Returns the replica whose pod of this {@code namespace/name} was deleted or failed. */
  public @Nullable Replica formerly(String key) {
    return byFormerKey.get(key);
  }

  /** Returns the replica whose latest pod has this UID. */
  public @Nullable Replica replica(String uid) {
    return byUid.get(uid);
  }

  /** Keeps a pod in its present state, whatever happens to it later. */
  void freeze(Pod pod) {
    byUid.remove(pod.getMetadata().getUid());
  }

  private void added(Pod pod) {
    ArrayDeque<Replica> vacant = loading ? null : vacancies.get(slot(pod));
    Replica replica = vacant == null ? null : vacant.pollLast();
    if (replica == null) {
      replica = new Replica(pod, loading);
      all.add(replica);
    }
    byUid.remove(replica.pod.getMetadata().getUid());
    byUid.put(pod.getMetadata().getUid(), replica);
    replica.pod = pod;
    replica.deleted = false;
    replica.lostAt = null;
    replica.vacant = pod.isMarkedForDeletion();
    if (!loading || !PodStates.isBound(pod)) {
      toPlace.add(replica);
    }
    recount(replica);
  }

  private void recount(Replica replica) {
    boolean isBound = PodStates.isBound(replica.pod);
    boolean isPlaced = isBound && !Workloads.isNodeAgent(replica.pod);
    replica.runsOn = isPlaced && !replica.deleted && PodStates.isActive(replica.pod) ? PodStates.node(replica.pod) : null;
    if (!toPlace.contains(replica)) {
      return;
    }
    if (isBound || replica.deleted) {
      pending.remove(replica);
    } else {
      pending.add(replica);
    }
    if (isPlaced != replica.countsAsPlaced) {
      replica.countsAsPlaced = isPlaced;
      placed += isPlaced ? 1 : -1;
    }
  }

  private void changed(Pod pod, boolean deleted) {
    Replica replica = byUid.get(pod.getMetadata().getUid());
    if (replica == null) {
      return;
    }
    replica.pod = pod;
    replica.deleted = deleted;
    recount(replica);
    if (!replica.vacant && (deleted || pod.isMarkedForDeletion() || PodPhases.of(pod).equals("Failed"))) {
      replica.vacant = true;
      replica.lostAt = clock.get();
      byFormerKey.put(Workloads.key(pod), replica);
      vacancies.computeIfAbsent(slot(pod), _ -> new ArrayDeque<>(1)).add(replica);
    }
  }

  /** Returns what a pod shares with its replacement: the name, or the controller, with the node or index if those are fixed. */
  private String slot(Pod pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod);
    if (owner == null || PodStates.keepsName(pod)) {
      return Workloads.key(pod);
    }
    String index = PodStates.completionIndex(pod);
    if (!index.isEmpty() && Workloads.owner(pod, cluster) instanceof Job job && "Indexed".equals(job.getSpec().getCompletionMode())) {
      return owner.getUid() + " " + index;
    }
    if (!owner.getKind().equals("DaemonSet")) {
      return owner.getUid();
    }
    Set<String> pinned = RequiredNodeAffinity.of(null, pod.getSpec().getAffinity()).nodeNames();
    return owner.getUid() + " " + (PodStates.isBound(pod) ? Set.of(PodStates.node(pod)) : pinned);
  }
}
