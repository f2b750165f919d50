package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.gpus.ClaimCeilings;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.internal.AccountingAccess;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.ports.QueueRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the claims of a replacement to the alternatives that its {@link Predecessor} had. It gets no later alternative while that pod is
 * awaited, and no earlier one while its siblings have places too. Its queues charge it accordingly, so it waits and reclaims like a pod
 * that asks for just that size.
 *
 * <p>For example, a replica asks for "eight GPUs, or else two", and has eight. Its replacement could start at once with two free GPUs of
 * another node. Instead, it waits 30 s for the eight. If their node is lost, it takes the two, and gets a warning.
 */
public final class ReplacementSizes {
  private static final Duration REVIEW_DELAY = Duration.ofSeconds(1);

  private final Handle handle;
  private final Supplier<QueueRules> queueRules;
  private final SchedulerQueues queues;
  private final ClaimCeilings ceilings;
  private final List<Function<PodInfo, @Nullable Predecessor>> finders = new ArrayList<>();
  /** The pending pods that have or had a predecessor, by key. */
  private final Map<String, Replacement> replacements = new LinkedHashMap<>();
  private final Batch review;

  private record Replacement(PodInfo pod, List<String> claims, Predecessor predecessor) {}

  ReplacementSizes(Handle handle, Supplier<QueueRules> queueRules, SchedulerQueues queues) {
    this.handle = handle;
    this.queueRules = queueRules;
    this.queues = queues;
    ceilings = AccountingAccess.get().ceilings(queues.accounting());
    review = new Batch(handle, REVIEW_DELAY, () -> List.copyOf(replacements.keySet()), keys -> keys.forEach(this::review));
  }

  /** Adds a function that returns a pending pod's predecessor, if it knows one. The first that does counts. */
  public void findWith(Function<PodInfo, @Nullable Predecessor> finder) {
    finders.add(finder);
  }

  /** Must be called before an attempt to schedule the pod. */
  public void prepare(PodInfo pod) {
    if (!finders.isEmpty() && ceilings.mayBeNeeded() && !handle.planning().isInTrial()) {
      PendingJob job = queues.pending().of(pod);
      (job == null ? List.of(pod) : job.members()).forEach(this::update);
    }
  }

  void podChanged(String key) {
    if (!replacements.isEmpty() && (replacements.containsKey(key) || Stream.ofNullable(handle.pod(key)).allMatch(PodInfo::terminating))) {
      reviewLater();
    }
  }

  /** Must be called when a node or a hold has changed, since a predecessor may have lost its place. */
  void reviewLater() {
    if (!replacements.isEmpty() && !handle.planning().isInTrial()) {
      review.addAll();
    }
  }

  private void review(String key) {
    Replacement known = requireNonNull(replacements.get(key));
    PodInfo pod = LivePods.latest(handle, known.pod);
    if (pod == null || !LivePods.isPending(handle, pod)) {
      replacements.remove(key);
      known.claims.forEach(claim -> keepTo(claim, null));
    } else if (update(pod)) {
      queues.podChanged(key);
      queueRules.get().startOver(pod);
      handle.activate(pod);
    }
  }

  /** Returns whether the pod has another choice now. One that has got or won room keeps its size, although it has filled its place. */
  private boolean update(PodInfo pod) {
    QueuePod counted = queues.counted(pod);
    if (counted == null || counted.placed() || queues.planned().isReserved(counted) || !queues.alternatives().areListedBy(counted)) {
      return false;
    }
    Predecessor found = finders.stream().flatMap(finder -> Stream.ofNullable(finder.apply(pod))).findFirst().orElse(null);
    if (found != null) {
      replacements.put(pod.key(), new Replacement(pod, counted.claims(), found));
    }
    boolean isChanged = false;
    for (int i = 0; i < counted.claims().size(); i++) {
      boolean isKept = found != null && found.isAwaited() && found.devices().size() >= counted.claims().size();
      isChanged |= keepTo(counted.claims().get(i),
          found != null && isKept ? new ClaimCeilings.Size(found.alternativesAt(i), !found.hasSiblings()) : null);
    }
    return isChanged;
  }

  /**
   * Returns false if the pod is kept to one size, and the place is that of a sibling with another. A small pod would leave the rest of a
   * large place useless, and the large pod would have to evict.
   */
  boolean suits(Vacancy place, PodInfo pod) {
    Replacement known = replacements.get(pod.key());
    if (known == null || !Predecessor.haveSameClaims(pod, place.pod()) || place.devices().size() < known.claims.size()) {
      return true;
    }
    return IntStream.range(0, known.claims.size()).allMatch(i -> {
      ClaimCeilings.Size size = ceilings.sizeOf(known.claims.get(i));
      return size == null || size.mayGrow() || size.alternatives().equals(Predecessor.alternativesAt(i, place.devices()));
    });
  }

  private boolean keepTo(String claim, ClaimCeilings.@Nullable Size size) {
    boolean isChanged = ceilings.keepTo(claim, size);
    if (isChanged) {
      queues.claimChanged(claim);
    }
    return isChanged;
  }

  /** Warns if a cycle has given a replacement a later alternative than its predecessor had. */
  void decided(PodInfo pod, String claim, Set<String> alternatives) {
    Replacement known = replacements.get(pod.key());
    if (known == null || !known.pod.uid().equals(pod.uid()) || !known.claims.contains(claim)) {
      return;
    }
    Set<String> before = known.predecessor.alternativesAt(known.claims.indexOf(claim));
    if (ceilings.isLater(claim, alternatives, before)) {
      String note = "The pod gets the alternative %s instead of its predecessor's %s, whose place is no longer held"
          .formatted(String.join(", ", alternatives), String.join(", ", before));
      handle.eventRecorder().event(pod, null, EventNote.warning("SmallerAlternative", "Scheduling", note, pod.schedulerName()));
    }
  }
}
