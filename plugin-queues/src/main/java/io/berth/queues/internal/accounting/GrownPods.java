package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Usage;
import io.berth.objects.internal.DeferredResizes;
import io.berth.objects.internal.SetMaps;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.room.PodControllers.Replica;
import io.fabric8.kubernetes.api.model.Node;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pods whose resizes may take the room of a {@link Vacancy}. The kubelet grants a resize as soon as it fits, and knows of no hold. So
 * each place notes the pods on its node that wait to grow when it begins, or that grow while it is open, with their
 * sizes until then.
 *
 * <p>For example, a pod has waited for six more CPUs since the morning. A replica with eight is rolled out on its node, and the kubelet
 * gives it six of those. The new replica may then evict that pod, or else its message names the resize.
 */
public final class GrownPods {
  private static final List<ResourceName> RESIZABLE = List.of(ResourceName.CPU, ResourceName.MEMORY);

  private final Handle handle;
  private final Vacancies vacancies;
  private final Lister<Node> nodes;
  /** The pods that have a node, by that node. */
  private final Usage<String> placed;
  /** The grown pods of each place, by UID. */
  private final Map<Vacancy, Map<String, Noted>> byPlace = new LinkedHashMap<>();
  /** The places that have grown pods, oldest first. A replica would otherwise read all places of its service. */
  private final Map<Replica, Set<Vacancy>> byPosition = new HashMap<>();
  /** A pod that has taken the place of a pending replica, by that replica's UID. It outlasts the place, for the replica's message. */
  private final Map<String, PodInfo> afterExpiry = new HashMap<>();

  /** A grown pod in the stored state, with the UID of its place's old pod. No field of a pod shows a resize that is complete. */
  public record Stored(String oldUid, String key, String uid, long milliCpus, long bytes) {}

  /** A pod with the amounts that the kubelet had granted it before. */
  private record Noted(PodInfo pod, long milliCpus, long bytes) {
    long before(ResourceName name) {
      return name.equals(ResourceName.CPU) ? milliCpus : bytes;
    }
  }

  GrownPods(Handle handle, Vacancies vacancies) {
    this.handle = handle;
    this.vacancies = vacancies;
    nodes = handle.lister(ResourceKind.NODES);
    placed = handle.usage(pod -> pod.nodeName().isEmpty() ? null : pod.nodeName());
  }

  /** Begins to follow resizes. The callback runs when a place has got a further pod. */
  public void follow(Runnable onChange) {
    placed.addListener((before, after) -> {
      if (before != null && after != null && !vacancies.on(after.key()).isEmpty() && exceeds(after.amount(), before.amount())
          && !handle.planning().isInTrial()) {
        vacancies.on(after.key()).forEach(place -> note(place, before.pod()));
        onChange.run();
      }
    });
  }

  private static boolean exceeds(Resources one, Resources other) {
    return RESIZABLE.stream().anyMatch(name -> one.get(name) > other.get(name));
  }

  void added(Vacancy place) {
    stayingOn(place.pod().nodeName()).filter(PodInfo::resizeDeferred).forEach(pod -> note(place, pod));
  }

  void removed(Vacancy place) {
    byPlace.remove(place);
    SetMaps.remove(byPosition, place.replica, place);
  }

  /** The grown pods stay with their nodes. */
  void swapped(Vacancy one, Vacancy other) {
    Map<String, Noted> ofOne = byPlace.getOrDefault(one, Map.of());
    Map<String, Noted> ofOther = byPlace.getOrDefault(other, Map.of());
    removed(one);
    removed(other);
    ofOther.values().forEach(noted -> note(one, noted));
    ofOne.values().forEach(noted -> note(other, noted));
  }

  private void note(Vacancy place, PodInfo pod) {
    Resources granted = DeferredResizes.grantedTo(pod, handle.effectiveRequests());
    note(place, new Noted(pod, granted.get(ResourceName.CPU), granted.get(ResourceName.MEMORY)));
  }

  private void note(Vacancy place, Noted noted) {
    byPlace.computeIfAbsent(place, _ -> new LinkedHashMap<>()).putIfAbsent(noted.pod.uid(), noted);
    byPosition.computeIfAbsent(place.replica, _ -> new TreeSet<>(Vacancy.OLDEST_FIRST)).add(place);
  }

  private Stream<PodInfo> stayingOn(String node) {
    return placed.charges(node).stream().flatMap(charge -> Stream.ofNullable(LivePods.latest(handle, charge.pod())))
        .filter(pod -> !pod.terminating());
  }

  /**
   * Returns the pods that stay on the node of a place, and whose growth has left too little of its room. A resize that the kubelet cannot
   * grant has taken nothing. If the room would be too small without the growth too, no resize is to blame.
   */
  public List<PodInfo> takersOf(Vacancy place) {
    Map<String, Noted> grown = byPlace.get(place);
    Node node = grown == null || !place.holdsNode() ? null : nodes.get("", place.pod().nodeName());
    if (grown == null || node == null) {
      return List.of();
    }
    List<PodInfo> staying = stayingOn(place.pod().nodeName()).filter(pod -> !handle.room().isLeaving(pod)).toList();
    Resources allocatable = NodeInfo.of(node).allocatable();
    Map<String, Resources> sizes = DeferredResizes.expectedSizes(staying, allocatable, handle.effectiveRequests());
    Resources needed = sizes.values().stream().reduce(place.standIn().resources().onNode(), Resources::plus);
    Set<String> takers = new HashSet<>();
    for (ResourceName name : RESIZABLE.stream().filter(each -> needed.get(each) > allocatable.get(each)).toList()) {
      long lacking = needed.get(name) - allocatable.get(name);
      for (Noted each : grown.values()) {
        long growth = sizes.getOrDefault(each.pod.uid(), Resources.EMPTY).get(name) - each.before(name);
        if (growth > 0) {
          takers.add(each.pod.uid());
          lacking -= growth;
        }
      }
      if (lacking > 0) {
        return List.of();
      }
    }
    return staying.stream().filter(pod -> takers.contains(pod.uid())).toList();
  }

  /** Returns the {@linkplain #takersOf takers} of the places that a pending pod may fill. {@link RoomTakers} shares the answer. */
  List<PodInfo> takersFrom(PodInfo replacement) {
    return placesOf(replacement).flatMap(place -> takersOf(place).stream()).distinct().toList();
  }

  /** Returns the nodes that are held for a pending pod, and on which a pod has asked to grow. */
  public Set<String> nodesHeldFor(PodInfo replacement) {
    return byPlace.isEmpty() ? Set.of()
        : Stream.concat(placesOf(replacement), vacancies.filledBy(replacement).stream()).filter(place -> isHeldFor(replacement, place))
            .map(place -> place.pod().nodeName()).collect(Collectors.toSet());
  }

  /**
   * Returns the amounts that pods on a node have asked for, but that may not count against any of these pending pods, by UID. On the
   * {@linkplain #nodesHeldFor nodes of a replica}, a resize counts only if the kubelet can grant it. That depends on the pods that leave,
   * so arithmetic must leave out every deferred resize there, or it would rule out room that the filter accepts.
   */
  public Map<String, Resources> ungrantedOn(NodeInfo node, List<PodInfo> pending) {
    if (byPlace.isEmpty() || vacancies.on(node.name()).stream().noneMatch(place -> isHeldForAny(pending, place))) {
      return Map.of();
    }
    return node.pods().stream().filter(PodInfo::resizeDeferred)
        .collect(Collectors.toMap(PodInfo::uid, pod -> DeferredResizes.ungrantedOf(pod, handle.effectiveRequests())));
  }

  /** Returns the least that a node's pods count against a pending pod once some of them have gone. */
  public Resources leastRequestedOn(NodeInfo node, PodInfo pending, List<PodInfo> gone) {
    Resources requested = gone.isEmpty() ? node.requested() : node.requested().minus(PlannedUsage.requests(gone.stream()));
    for (Map.Entry<String, Resources> deferred : ungrantedOn(node, List.of(pending)).entrySet()) {
      if (gone.stream().noneMatch(pod -> pod.uid().equals(deferred.getKey()))) {
        requested = requested.minus(deferred.getValue());
      }
    }
    return requested;
  }

  private boolean isHeldForAny(List<PodInfo> pending, Vacancy place) {
    return byPlace.containsKey(place) && pending.stream().anyMatch(pod -> isHeldFor(pod, place));
  }

  /** A winner has filled its place, whose room its own request holds from then on. */
  private boolean isHeldFor(PodInfo replacement, Vacancy place) {
    if (!replacement.nodeName().isEmpty() || !byPlace.containsKey(place)) {
      return false;
    }
    PodInfo heir = place.heir();
    return heir == null ? place.holdsNode() && vacancies.mayFill(replacement, place)
        : place.hasHeir(replacement) && heir.nodeName().equals(place.pod().nodeName());
  }

  private Stream<Vacancy> placesOf(PodInfo replacement) {
    Replica position = positionWithGrownPods(replacement);
    return position == null ? Stream.empty()
        : byPosition.getOrDefault(position, Set.of()).stream().filter(place -> vacancies.mayFill(replacement, place));
  }

  /** Returns the position of a pending replica if any of its places has grown pods, or else {@code null}. */
  @Nullable Replica positionWithGrownPods(PodInfo replacement) {
    Replica position = byPosition.isEmpty() || !replacement.nodeName().isEmpty() ? null : vacancies.positionOf(replacement);
    return byPosition.containsKey(position) ? position : null;
  }

  /**
   * Returns a running pod that has taken the room of this pending replica, also after the hold has ended. If the replica waits for one
   * predecessor, only that place concerns it.
   */
  public Optional<PodInfo> blamedBy(PodInfo replacement) {
    Vacancy claimed = vacancies.claimedBy(replacement);
    Stream<Vacancy> places = claimed == null ? placesOf(replacement) : Stream.of(claimed);
    return places.flatMap(place -> takersOf(place).stream()).findFirst()
        .or(() -> Optional.ofNullable(afterExpiry.get(replacement.uid())).filter(pod -> !LivePods.isGoing(handle, pod)));
  }

  /** Must be called before a place's time is up, with the pods that still wait in its position. */
  public void expires(Vacancy place, Supplier<List<PodInfo>> waiting) {
    takersOf(place).stream().findFirst().ifPresent(taker -> waiting.get().forEach(pod -> afterExpiry.put(pod.uid(), taker)));
  }

  /** Must be called when a replica gets a node, or is deleted. */
  public void noLongerWaits(PodInfo replacement) {
    afterExpiry.remove(replacement.uid());
  }

  public List<Stored> save() {
    return byPlace.entrySet().stream().filter(entry -> entry.getKey().isHeld())
        .flatMap(entry -> entry.getValue().values().stream()
            .map(each -> new Stored(entry.getKey().pod().uid(), each.pod.key(), each.pod.uid(), each.milliCpus, each.bytes)))
        .toList();
  }

  /** Needs the vacancies first. */
  public void restore(List<Stored> entries) {
    Map<String, Vacancy> byOldUid = vacancies.all().collect(Collectors.toMap(place -> place.pod().uid(), place -> place));
    for (Stored entry : entries) {
      Vacancy place = byOldUid.get(entry.oldUid);
      PodInfo pod = handle.pod(entry.key);
      if (place != null && pod != null && pod.uid().equals(entry.uid)) {
        note(place, new Noted(pod, entry.milliCpus, entry.bytes));
      }
    }
  }
}
