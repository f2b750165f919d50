package io.berth.framework.internal.refusals;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The last answer of each {@link Remedy} to each waiting pod. The members of a job get the same answers. For the scheduler's thread.
 *
 * <p>A remedy that answers in a later task is <em>asked</em> until then. Decisions see no answer meanwhile, while users still see the last
 * one. For example, a pod is retried after five minutes, and its preemption awaits a check. Its message does not change for that second.
 *
 * <p>Recording an answer wakes no pod. The engine listens, and publishes a changed reason without a cycle.
 */
public final class Refusals {
  private final Predicate<PodInfo> isWaiting;
  private final Map<String, Answers> byUid = new HashMap<>();
  private final Set<String> profiles = new HashSet<>();
  private final List<Listener> listeners = new ArrayList<>();

  /** A receiver of changed causes. It may be called inside a cycle or a trial. */
  public interface Listener {
    /** Is called with a remedy's new answer, or with {@code null} if it was withdrawn. */
    void changed(PodInfo pod, @Nullable Refusal refusal);
  }

  private static final class Answers {
    final Map<Remedy, Refusal> last = new EnumMap<>(Remedy.class);
    final Set<Remedy> asked = EnumSet.noneOf(Remedy.class);
  }

  /** Creates the record of an engine, which keeps answers only for the pods that pass this test. */
  public Refusals(Predicate<PodInfo> isWaiting) {
    this.isWaiting = isWaiting;
  }

  /** Returns the record of the handle's scheduler. */
  public static Refusals of(Handle handle) {
    return handle.shared(Refusals.class, () -> new Refusals(pod -> true));
  }

  /** Has the messages of a profile's pods composed from this record. Other profiles keep upstream's messages. */
  public void enableFor(String profile) {
    profiles.add(profile);
  }

  public boolean isEnabledFor(PodInfo pod) {
    return profiles.contains(pod.schedulerName());
  }

  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  /** Notes that the remedy will answer in a later task. */
  public void ask(PodInfo pod, Remedy remedy) {
    if (isWaiting.test(pod)) {
      answersOf(pod).asked.add(remedy);
    }
  }

  public boolean isAsked(PodInfo pod, Remedy remedy) {
    Answers answers = byUid.get(pod.uid());
    return answers != null && answers.asked.contains(remedy);
  }

  /** Returns whether any remedy is asked. */
  public boolean awaitsAnswer(PodInfo pod) {
    Answers answers = byUid.get(pod.uid());
    return answers != null && !answers.asked.isEmpty();
  }

  /** Returns the remedy's answer, or {@code null} if it has given none or is asked again. */
  public @Nullable Refusal answer(PodInfo pod, Remedy remedy) {
    Answers answers = byUid.get(pod.uid());
    return answers == null || answers.asked.contains(remedy) ? null : answers.last.get(remedy);
  }

  /** Replaces the remedy's answer. */
  public void record(PodInfo pod, Remedy remedy, Refusal refusal) {
    if (!isWaiting.test(pod)) {
      return;
    }
    Answers answers = answersOf(pod);
    answers.asked.remove(remedy);
    if (!refusal.hasSameCause(answers.last.put(remedy, refusal))) {
      listeners.forEach(listener -> listener.changed(pod, refusal));
    }
  }

  /** Drops the remedy's answer, and the question to it. */
  public void withdraw(PodInfo pod, Remedy remedy) {
    Answers answers = byUid.get(pod.uid());
    if (answers == null) {
      return;
    }
    answers.asked.remove(remedy);
    if (answers.last.remove(remedy) != null) {
      listeners.forEach(listener -> listener.changed(pod, null));
    }
  }

  /** Must be called after each change of a pod. */
  public void podChanged(PodInfo pod) {
    if (!byUid.isEmpty() && !isWaiting.test(pod)) {
      byUid.remove(pod.uid());
    }
  }

  /** Returns the pod's last answers as users see them. */
  public WaitReason reasonOf(PodInfo pod) {
    Answers answers = byUid.get(pod.uid());
    return WaitReason.of(answers == null ? Map.of() : answers.last);
  }

  private Answers answersOf(PodInfo pod) {
    return byUid.computeIfAbsent(pod.uid(), uid -> new Answers());
  }
}
