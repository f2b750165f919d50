package io.berth.services.internal.room;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.VictimExtensions;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.ResourceCounter;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.Alarm;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The one record of the pods that are gone, but have not released all that they had. A device plugin's GPUs are free with their pod, for
 * example, but those of a claim only when a controller has deallocated it. The {@link VictimExtensions} feed the record: {@code unreleased}
 * when a pod ends, and {@code departedPods} when a scheduler starts.
 *
 * <p>For four minutes, searches count these resources as <em>coming free</em>, and evict no pod in their place. A winner that has evicted
 * waits for them {@linkplain WinnerWait without a limit}.
 */
public final class UnreleasedPods {
  public static final Duration COMING_FREE = Duration.ofMinutes(4);
  private static final Duration PAUSE_PER_HUNDRED_PODS = Duration.ofMillis(20);

  private final RoomTracker room;
  private final Map<String, Entry> byUid = new LinkedHashMap<>();
  private final Map<String, PodInfo> comingFree = new LinkedHashMap<>();
  private final Map<String, PodInfo> waiting = new LinkedHashMap<>();
  private final List<Runnable> listeners = new ArrayList<>();
  /** Those of all profiles, since a pod of one profile may hold what the pods of another need. */
  private final List<VictimExtensions> customPlugins = new ArrayList<>();
  private @Nullable Alarm alarm;

  /** A pod, the profile whose plugins know its resources, and the time until which they count as coming free. */
  private record Entry(PodInfo pod, Handle profile, Instant until, boolean wasVictim) {}

  UnreleasedPods(RoomTracker room) {
    this.room = room;
  }

  /** Must be called by the engine with the plugins of each profile. */
  public void addPlugins(List<VictimExtensions> plugins) {
    plugins.stream().filter(BuiltInPlugin::isCustom).forEach(customPlugins::add);
  }

  /** Returns whether any profile has a custom plugin whose resources outlast their pods. */
  public boolean hasCustomPlugins() {
    return !customPlugins.isEmpty();
  }

  /** Returns the pods whose resources count as coming free. {@link StartCheck#vacate} frees them in a trial. */
  public List<PodInfo> all() {
    return List.copyOf(comingFree.values());
  }

  /** Returns those of them that have left the nodes which these pods name. */
  public List<PodInfo> onNodesOf(List<PodInfo> placed) {
    Set<String> nodes = placed.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    return comingFree.values().stream().filter(pod -> nodes.contains(pod.nodeName())).toList();
  }

  /** Returns those of them that have not left for a request. */
  public List<PodInfo> exceptVictims() {
    return comingFree.values().stream().filter(pod -> !requireNonNull(byUid.get(pod.uid())).wasVictim).toList();
  }

  /** Returns those of them for which a custom plugin of the handle's profile still has resources. */
  public List<PodInfo> ofCustomPlugins(Handle profile) {
    return of(profile, BuiltInPlugin::isCustom);
  }

  /** Returns those of them whose objects still hold an amount of a counted resource of the handle's profile. */
  public List<PodInfo> ofCountedResources(Handle profile) {
    return of(profile, ResourceCounter.class::isInstance);
  }

  private List<PodInfo> of(Handle profile, Predicate<VictimExtensions> selected) {
    List<VictimExtensions> plugins = profile.runner().victimExtensions().stream().filter(selected).toList();
    return plugins.isEmpty() ? List.of()
        : comingFree.values().stream().filter(pod -> !CustomReleases.unreleased(plugins, List.of(pod)).isEmpty()).toList();
  }

  /** Returns all pods of the record, however long ago they have left. */
  public List<PodInfo> includingOverdue() {
    return byUid.values().stream().map(Entry::pod).toList();
  }

  /** Returns whether the pod has yet to release something that no longer counts as coming free. */
  public boolean isOverdue(PodInfo pod) {
    return byUid.containsKey(pod.uid()) && !comingFree.containsKey(pod.uid());
  }

  /** Returns when the first of the pods ceases to count as coming free. */
  public Instant firstDeadline() {
    return comingFree.keySet().stream().findFirst().map(byUid::get).map(Entry::until).orElse(Instant.MAX);
  }

  /** Returns when this pod ceases to count as coming free, or {@link Instant#MIN} if it does not count. */
  public Instant deadlineOf(PodInfo pod) {
    return comingFree.containsKey(pod.uid()) ? requireNonNull(byUid.get(pod.uid())).until : Instant.MIN;
  }

  /** Adds a callback for the moment at which pods have released everything, or cease to count as coming free. */
  public void onRelease(Runnable callback) {
    listeners.add(callback);
  }

  /** Has a pending pod retried at the next such moment. It skips its backoff, so that the queue's order decides who gets the room. */
  public void retryAtRelease(PodInfo pod) {
    if (!comingFree.isEmpty()) {
      waiting.put(pod.uid(), pod);
    }
  }

  /** As {@link #retryAtRelease}, for a preemptor that waits for these victims also when they have ceased to count as coming free. */
  void retryAtReleaseBy(List<PodInfo> victims, Handle profile, PodInfo preemptor) {
    victims.forEach(victim -> add(victim, profile, true));
    waiting.put(preemptor.uid(), preemptor);
    reviewBy(profile.timers().now().plus(OpenReservation.PATIENCE));
  }

  /** Records a pod that has left its node, if the profile's plugins or any custom ones still have resources for it. */
  void add(PodInfo pod, Handle profile, boolean wasVictim) {
    if (!byUid.containsKey(pod.uid()) && !isReleased(pod, profile)) {
      Instant now = profile.timers().now();
      byUid.put(pod.uid(), new Entry(pod, profile, now.plus(COMING_FREE), wasVictim));
      comingFree.put(pod.uid(), pod);
      reviewBy(now.plus(OpenReservation.PATIENCE));
    }
  }

  private boolean isReleased(PodInfo pod, Handle profile) {
    return profile.runner().unreleased(pod).isEmpty() && CustomReleases.unreleased(customPlugins, List.of(pod)).isEmpty();
  }

  /**
   * Reports a new object, or the change of a pod or a node. These release no claim, but may release the resource of a custom plugin. The
   * review asks about every recorded pod, so a large record waits a little, and the events of a mass deletion share a review.
   */
  public void otherObjectChanged() {
    if (hasCustomPlugins() && !byUid.isEmpty()) {
      reviewBy(room.handle().timers().now().plus(PAUSE_PER_HUNDRED_PODS.multipliedBy(byUid.size() / 100)));
    }
  }

  /** Reports the update or deletion of another watched object. A release that no watch shows is noticed within 30 s. */
  public void objectChanged() {
    if (!byUid.isEmpty()) {
      reviewBy(room.handle().timers().now());
    }
  }

  private void reviewBy(Instant time) {
    if (alarm == null) {
      alarm = new Alarm(room.handle(), this::review);
    }
    alarm.ringBy(time);
  }

  private void review() {
    Handle handle = room.handle();
    if (handle.planning().isClosed()) {
      return;
    }
    Instant now = handle.timers().now();
    boolean changed = false;
    for (Entry entry : List.copyOf(byUid.values())) {
      boolean released = isReleased(entry.pod, entry.profile);
      if (released) {
        byUid.remove(entry.pod.uid());
      }
      boolean ceases = (released || !now.isBefore(entry.until)) && comingFree.remove(entry.pod.uid()) != null;
      if (released || ceases) {
        changed = true;
        room.slotsOn(entry.pod.nodeName()).forEach(slot -> slot.reservation.reviewLater());
      }
      if (released && hasCustomPlugins()) { // a winner that no event of the plugin wakes would lose its room after 30 s
        room.slotsOn(entry.pod.nodeName()).stream().flatMap(slot -> slot.reservation.waitingWinners().stream())
            .forEach(winner -> waiting.put(winner.uid(), winner));
      }
    }
    if (changed) {
      List<PodInfo> pods = room.parts().engine().orTheirLeaders(waiting.values());
      waiting.clear();
      handle.activator().activate(pods);
      listeners.forEach(Runnable::run);
    }
    waiting.values().removeIf(pod -> comingFree.isEmpty() && room.slotOf(pod) == null);
    if (!comingFree.isEmpty() || !waiting.isEmpty()) {
      reviewBy(Collections.min(List.of(firstDeadline(), now.plus(OpenReservation.PATIENCE))));
    }
  }

  /** Returns up to three of the names that {@link VictimExtensions#unreleased} gives, for a message. */
  public static String inWords(List<String> resources) {
    int named = Math.min(resources.size(), 3);
    return String.join(", ", resources.subList(0, named))
        + (named < resources.size() ? " and " + (resources.size() - named) + " more" : "");
  }
}
