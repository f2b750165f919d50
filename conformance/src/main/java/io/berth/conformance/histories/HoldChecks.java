package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.conformance.histories.Promise.Excuse;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldAccess;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no placement takes room that is held against the placed pod. A placement takes a winner's room if, once the pods that are
 * leaving have gone, the winner would fit without the placed pod but not with it: on its node, in its topology domains, or by a theme.
 */
final class HoldChecks {
  private final World world;
  private final NaiveFit reader;
  private final List<ThemeRun> themes;
  private final Consumer<String> count;
  private final List<Runnable> due = new ArrayList<>();
  /** The pods of this event whose placement has yet to be checked. A gang's members are judged one after the other. */
  private final Set<String> unchecked = new HashSet<>();

  HoldChecks(World world, NaiveFit reader, List<ThemeRun> themes, Consumer<String> count) {
    this.world = world;
    this.reader = reader;
    this.themes = themes;
    this.count = count;
  }

  /** A job class lets a pod preempt pods whose own priority is higher. Their replacements must not take the room back. */
  static int heldUpTo(Room room, PodInfo winner) {
    return room.victims().stream().mapToInt(PodInfo::priority).reduce(winner.priority(), Math::max);
  }

  /** Returns whether the room of the winner is held against the pod. */
  boolean excludes(Room room, PodInfo winner, PodInfo pod) {
    boolean isClosed = room.holdsAgainstAll() || themes.stream()
        .anyMatch(theme -> theme.closes(room, pod.pod()) && !theme.mayBeOwnerAgainst(pod, room.winners()));
    return (isClosed && !PodStates.isSystemCritical(pod.pod())) || (!room.holdsAgainstAll() && pod.priority() <= heldUpTo(room, winner));
  }

  /** A profile without QueueCapacity has no bounds for a pod whose queue is missing, so its pods may pass room that is held above it. */
  static boolean passesBounds(World world, PodInfo pod, String lack) {
    return isOfQueue(lack) && !PodStates.isServedBy(world, pod.pod(), QueueCapacity.NAME);
  }

  /** Room in a queue is the same on every node. */
  private static boolean isOfQueue(String lack) {
    return lack.contains(" of queue ");
  }

  /**
   * Notes a placement, which is checked after the event, when the scheduler's knowledge includes it.
   *
   * @param wins whether the pod takes room that was held for itself
   */
  void placed(PodInfo pod, String node, boolean wins, List<Promise> held) {
    if (!held.isEmpty()) {
      unchecked.add(pod.uid());
      due.add(() -> check(pod, node, wins, held));
    }
  }

  void afterEvent() {
    due.forEach(Runnable::run);
    due.clear();
  }

  private void check(PodInfo pod, String node, boolean wins, List<Promise> held) {
    KnownCluster known = WorldAccess.get().known(world);
    unchecked.remove(pod.uid());
    if (known == null) {
      return;
    }
    Set<String> leaving = known.pods().stream().filter(Pod::isMarkedForDeletion).map(it -> it.getMetadata().getUid())
        .collect(Collectors.toCollection(HashSet::new));
    held.forEach(promise -> promise.room.victims().forEach(victim -> leaving.add(victim.uid())));
    held.forEach(promise -> promise.room.request().awaited().forEach(awaited -> leaving.add(awaited.uid())));
    leaving.addAll(departedConsumers(known));
    leaving.addAll(unchecked);
    leaving.remove(pod.uid());
    Set<String> withoutPod = new HashSet<>(leaving);
    withoutPod.add(pod.uid());
    for (Promise promise : held) {
      for (PodInfo winner : promise.waiting()) {
        Pod current = promise.room.isStandIn(winner) ? winner.pod() : known.pod(winner.key());
        if (current == null || !current.getMetadata().getUid().equals(winner.uid()) || current.isMarkedForDeletion()) {
          continue;
        }
        boolean usesDevices = usesDevices(current, known.node(winner.nodeName()));
        boolean competes = usesDevices && node.equals(winner.nodeName()) && usesDevices(pod.pod(), known.node(node));
        if (competes && !excludes(promise.room, winner, pod)) {
          promise.excuse(Excuse.OUTRANKED); // it may have taken the held devices and left others, which are not held
        }
        count.accept("placements compared with a hold");
        boolean excluded = excludes(promise.room, winner, pod);
        List<PodInfo> others = held.stream().filter(other -> !other.room.isForResize())
            .flatMap(other -> other.waiting().stream()
                .filter(it -> other.holdsFor(it) && !isDisplaced(other, it) && (!excluded || excludes(other.room, it, pod))))
            .filter(other -> !other.uid().equals(winner.uid())).toList();
        String lack = lack(promise.room, current, winner.nodeName(), others, leaving);
        if (lack == null || lack(promise.room, current, winner.nodeName(), others, withoutPod) != null) {
          continue;
        }
        boolean takesOwnRoom = wins || (isOfQueue(lack) && held.stream().anyMatch(own -> own.room.isFor(pod.uid())));
        if (!excluded || passesBounds(world, pod, lack) || (takesOwnRoom && promise.excuse() != null)) {
          promise.excuse(Excuse.OUTRANKED);
        } else if (promise.holdsFor(winner) && !(usesDevices && (promise.mayHaveLostDevices() || mayGiveUpDevices(promise, winner)))
            && themes.stream().noneMatch(theme -> theme.mayLoseHold(world, winner))) {
          world.violated("hold", promise + ", but after pod " + pod.key() + " is placed on node " + node + " there is no room for "
              + winner.key() + ": " + lack);
        }
      }
    }
  }

  /** An extended resource that the node does not offer comes from devices. */
  private static boolean usesDevices(Pod pod, @Nullable Node node) {
    Stream<String> extended = pod.getSpec().getContainers().stream().flatMap(container -> Stream.ofNullable(container.getResources()))
        .flatMap(resources -> resources.getRequests().keySet().stream()).filter(name -> name.contains("/"));
    return !pod.getSpec().getResourceClaims().isEmpty()
        || (node != null && extended.anyMatch(name -> !node.getStatus().getAllocatable().containsKey(name)));
  }

  /** As upstream, a preemptor loses its nomination to one of higher priority on its node, also while its own evictions go on. */
  private boolean isDisplaced(Promise promise, PodInfo winner) {
    return !promise.room.holdsAgainstAll() && promise.has(Excuse.OUTRANKED)
        && world.nominations().stream().noneMatch(nominee -> nominee.uid().equals(winner.uid()));
  }

  /** A resumed winner may have the devices of an interrupted binding. As upstream, it gives them up if they do not get ready. */
  private boolean mayGiveUpDevices(Promise promise, PodInfo winner) {
    return promise.room.request().isResumed() && themes.stream().anyMatch(theme -> theme.mayFail(world, winner));
  }

  /** Returns what the winner would lack beside the other winners and without the pods that are gone, or {@code null}. */
  private @Nullable String lack(Room room, Pod winner, String nodeName, List<PodInfo> others, Set<String> gone) {
    KnownCluster known = requireNonNull(WorldAccess.get().known(world));
    Node node = known.node(nodeName);
    if (node == null) {
      return "its node is gone";
    }
    NaiveWorld seen = reader.see(known);
    for (String uid : gone) {
      seen = seen.without(uid);
    }
    var fit = new NaiveFit(themes);
    NaiveWorld crowded = seen.with(nodeName, others.stream().filter(other -> other.nodeName().equals(nodeName))
        .map(other -> fit.asking(Seen.by(known), reader.read(other.pod()), node)).toList());
    if (room.isForResize()) {
      return crowded.objectionToResize(reader.read(winner), reader.read(node));
    }
    NaivePod pod = fit.asking(Seen.by(known), reader.read(winner), node);
    String lack = crowded.lacks(pod, reader.read(node));
    if (lack == null && room.holdsAgainstAll() && seen.objection(pod, reader.read(node)) != null) {
      lack = withWinnersOf(room, others, seen).objection(pod, reader.read(node));
    }
    var question = new ThemeRun.Question(Seen.by(known), winner, node, others, gone, false);
    return lack != null ? lack : themes.stream().flatMap(theme -> Stream.ofNullable(theme.lack(question))).findFirst().orElse(null);
  }

  /** A winner's spread constraint may hold only once the other winners of its request are on their nodes. */
  private NaiveWorld withWinnersOf(Room room, List<PodInfo> waiting, NaiveWorld seen) {
    NaiveWorld later = seen;
    for (PodInfo other : waiting) {
      later = room.isFor(other.uid()) ? later.with(other.nodeName(), List.of(reader.read(other.pod()))) : later;
    }
    return later;
  }

  /** Returns the UIDs of the pods that are gone, and whose claims are still to be released. A winner may wait for their devices. */
  static List<String> departedConsumers(KnownCluster known) {
    Set<String> present = known.pods().stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
    return Seen.by(known).all(ResourceKind.RESOURCE_CLAIMS).stream().flatMap(claim -> Stream.ofNullable(claim.getStatus()))
        .flatMap(status -> status.getReservedFor().stream()).filter(consumer -> "pods".equals(consumer.getResource()))
        .map(ResourceClaimConsumerReference::getUid).filter(uid -> !present.contains(uid)).toList();
  }
}
