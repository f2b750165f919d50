package io.berth.services.internal.gangs;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.objects.internal.workloads.GangSpec;
import io.berth.objects.internal.workloads.KindTrait;
import io.berth.objects.internal.workloads.Operators;
import io.berth.objects.internal.workloads.RayPods;
import io.berth.services.internal.room.Evictor;
import io.berth.services.internal.room.LeavingPods;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes the scaling of one gang from a loss. Both can leave it below its declared minimum, but a gang that was scaled still works.
 *
 * <p>A node of the tree is <em>intact</em> once its minimum is bound, until a member below it leaves. So it stays intact if its minimum is
 * raised. A member that is merely deleted under a RayCluster or ReplicaSet leaves the question open, because those owners replace a pod at
 * once or not at all. If a replacement is created, the member is lost. Otherwise the gang was scaled down: its nodes are intact again, and
 * need no more members than exist.
 *
 * <p>For example, KubeRay writes a minimum of four for a head and three workers, and never lowers it. The autoscaler deletes two workers.
 * Five seconds after they have gone, the gang needs two pods. When a worker is added, it needs three, and so on up to four.
 *
 * <p>The inferred gang of a Ray cluster needs its whole minimum only to start. Afterwards it needs its head, the workers that run, and one
 * further replica at a time. Otherwise one worker that finds no node would keep all other replacements pending.
 */
final class Scaling {
  private static final Duration TIME_TO_REPLACE = Duration.ofSeconds(5);

  private final IndexedGroup group;
  /** The labels of the intact nodes. */
  private final Set<String> intact = new HashSet<>();
  /** The minimums that are below the declared ones, by label. */
  private final Map<String, Integer> lowered = new HashMap<>();
  /** For a gang that {@linkplain GangSpec.Loss#SHRINKS shrinks} and lacks members: the placed ones, by the label of each subgroup. */
  private Map<String, Integer> remaining = Map.of();
  private @Nullable Deletions deletions;
  private boolean hasLostAny;

  /** The deleted members that may still be replaced. */
  private static final class Deletions {
    final Set<String> intactBefore;
    final int sizeBefore;
    /** By Ray's worker group. A new pod of another one replaces nothing. */
    final Map<String, Long> sizesOfWorkerGroups = new HashMap<>();
    /** When the last of them is gone, or is expected to be. */
    final Map<String, Instant> goneByUid = new HashMap<>();

    Deletions(Set<String> intactBefore, int sizeBefore) {
      this.intactBefore = Set.copyOf(intactBefore);
      this.sizeBefore = sizeBefore;
    }
  }

  Scaling(IndexedGroup group) {
    this.group = group;
  }

  boolean isIntact(PodGroupInfo node) {
    return intact.contains(node.toString());
  }

  /** Returns whether the gang has deleted members, of which it is not known yet whether they are replaced. */
  boolean isUndecided() {
    return deletions != null;
  }

  /** Records that a bound member has begun to leave from this path of the tree. */
  void leaves(Member member, List<PodGroupInfo> path, boolean isVictim) {
    PodInfo pod = member.pod;
    if (isVictim || !pod.terminating() || Evictor.isDisrupted(pod) || RayPods.isHead(pod) || !hasScalingOwner(pod)) {
      deletions = null;
    } else if (deletions != null || isIntact(group.root())) {
      deletions = deletions == null ? new Deletions(intact, group.size() + 1) : deletions;
      deletions.goneByUid.put(pod.uid(), LeavingPods.overdueAt(pod));
      deletions.sizesOfWorkerGroups.computeIfAbsent(RayPods.workerGroupOf(pod), name -> sizeOfWorkerGroup(name) + 1);
    }
    hasLostAny = true;
    member.intactBefore = path.stream().map(PodGroupInfo::toString).filter(intact::contains).toList();
    member.intactBefore.forEach(intact::remove);
  }

  private long sizeOfWorkerGroup(String name) {
    return Stream.concat(group.placed().stream(), group.pending().stream()).filter(pod -> RayPods.workerGroupOf(pod).equals(name)).count();
  }

  /** Records that a victim stays after all. */
  void spared(Member member) {
    intact.addAll(member.intactBefore);
  }

  void gone(Member member, Instant now) {
    if (deletions != null) {
      deletions.goneByUid.replace(member.pod.uid(), now);
    }
  }

  private static boolean hasScalingOwner(PodInfo pod) {
    return Operators.controllerHas(pod, KindTrait.SCALES);
  }

  /** Declares the nodes with running members intact, because they have had their minimum before the group was known. */
  void restore() {
    group.root().tree().filter(node -> node.count(group::placedIn) > 0).forEach(node -> intact.add(node.toString()));
  }

  /** Records that a gang which works has got another tree. The members that run are no worse off under their new nodes. */
  void regrouped(PodGroupInfo before) {
    Set<String> known = before.tree().map(PodGroupInfo::toString).collect(Collectors.toSet());
    group.root().tree().filter(node -> !known.contains(node.toString()) && node.count(group::placedIn) > 0)
        .forEach(node -> intact.add(node.toString()));
  }

  /** Follows the group's changes, and returns when it must be called again at the latest, or {@link Instant#MAX}. */
  Instant review(Instant now) {
    remaining = group.loss == GangSpec.Loss.SHRINKS && group.count(Member.Phase.BOUND) > 0 ? remainingIfShort() : Map.of();
    if (group.count(Member.Phase.BOUND) + group.count(Member.Phase.ASSUMED) == 0) { // the next start needs the whole declared minimum
      intact.clear();
      lowered.clear();
      deletions = null;
      return Instant.MAX;
    }
    Set<String> labels = group.root().tree().map(PodGroupInfo::toString).collect(Collectors.toSet());
    intact.retainAll(labels); // a later replica may get the name of a deleted one
    lowered.keySet().retainAll(labels);
    group.root().tree().filter(group::hasBoundMinimum).forEach(node -> intact.add(node.toString()));
    if (group.loss == GangSpec.Loss.SHRINKS) { // its minimum follows the spec, so no deletion needs to be explained
      deletions = null;
      return Instant.MAX;
    }
    Set<String> shrunk = deletions == null ? shrunkWithoutLoss() : Set.of();
    if (!shrunk.isEmpty()) {
      deletions = new Deletions(shrunk, group.size() + 1);
      deletions.goneByUid.put("", now);
    }
    return deletions == null ? Instant.MAX : decide(deletions, now);
  }

  private Map<String, Integer> remainingIfShort() {
    List<PodGroupInfo> subgroups = group.root().children();
    boolean isShort = subgroups.stream()
        .anyMatch(node -> node.count(group::placedIn) < requireNonNullElse(group.asDeclared(node), node).minPods());
    return isShort ? subgroups.stream().collect(Collectors.toMap(PodGroupInfo::toString, node -> node.count(group::placedIn))) : Map.of();
  }

  /** Returns the tree that needs the head, the {@link #remaining} members of the others, and the smallest missing replica. */
  private PodGroupInfo shrink(PodGroupInfo root) {
    ToIntFunction<PodGroupInfo> kept = node -> Math.min(node.minPods(), remaining.getOrDefault(node.toString(), 0));
    int replica = root.children().stream().filter(node -> kept.applyAsInt(node) < node.minPods())
        .mapToInt(node -> node.children().stream().mapToInt(PodGroupInfo::minPods).max().orElse(1)).min().orElse(0);
    List<PodGroupInfo> subgroups = root.children().stream()
        .map(node -> node.kind().equals(RayPods.HEAD) ? node : Waves.copyOf(node, kept.applyAsInt(node), node.children())).toList();
    return Waves.copyOf(root, root.children().stream().mapToInt(kept).sum() + replica, subgroups);
  }

  /**
   * Returns the labels of the running nodes that have too few pods, although no loss is known. The owner has deleted pending pods, or has
   * scaled the gang before this scheduler started.
   */
  private Set<String> shrunkWithoutLoss() {
    List<PodGroupInfo> running =
        group.root().tree().filter(node -> (!hasLostAny || isIntact(node)) && node.count(group::placedIn) > 0).toList();
    boolean hasShrunk = running.stream().anyMatch(this::lacksPods) && group.leaving().isEmpty()
        && group.placed().stream().allMatch(Scaling::hasScalingOwner) && !RayPods.lackHead(group.placed());
    return hasShrunk ? running.stream().map(PodGroupInfo::toString).collect(Collectors.toSet()) : Set.of();
  }

  private boolean lacksPods(PodGroupInfo node) {
    return node.count(group::existingIn) < node.minPods();
  }

  private Instant decide(Deletions open, Instant now) {
    boolean isWhole = group.hasMinimum() && group.stranded().isEmpty();
    if (isWhole || areReplaced(open)) {
      deletions = null;
      return Instant.MAX;
    }
    Instant gone = Collections.max(open.goneByUid.values());
    if (now.minus(TIME_TO_REPLACE).isBefore(gone)) {
      return gone.equals(Instant.MAX) ? gone : gone.plus(TIME_TO_REPLACE);
    }
    deletions = null;
    intact.addAll(open.intactBefore);
    group.root().tree().filter(node -> isIntact(node) && lacksPods(node))
        .forEach(node -> lowered.put(node.toString(), node.count(group::existingIn)));
    return Instant.MAX;
  }

  private boolean areReplaced(Deletions open) {
    return group.size() >= open.sizeBefore
        && open.sizesOfWorkerGroups.entrySet().stream().allMatch(before -> sizeOfWorkerGroup(before.getKey()) >= before.getValue());
  }

  boolean hasLowered() {
    return !lowered.isEmpty() || !remaining.isEmpty();
  }

  /** Returns the tree with the lowered minimums. They grow with the members, until they are the declared ones again. */
  PodGroupInfo lower(PodGroupInfo node) {
    if (!remaining.isEmpty()) {
      return shrink(node);
    }
    if (lowered.isEmpty()) {
      return node;
    }
    Integer minimum = lowered.computeIfPresent(node.toString(), (label, before) -> {
      int after = Math.max(before, node.count(group::existingIn));
      return after < node.minPods() ? after : null;
    });
    return Waves.copyOf(node, minimum == null ? node.minPods() : minimum, node.children().stream().map(this::lower).toList());
  }
}
