package io.berth.scenario;

import io.berth.framework.model.PodInfo;
import io.berth.scheduler.PendingPod;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The last failed attempt of each pod, for assertions on held pods and for the message of a scenario that does not end. */
final class Retries {
  private static final int MAX_NAMED = 10;

  private final SchedulerProcess process;
  private final Map<String, Failure> failures = new LinkedHashMap<>();

  private record Failure(String pod, int attempts, Set<String> plugins, String message) {
    String line() {
      String by = plugins.isEmpty() ? "" : "; rejected by " + String.join(", ", new TreeSet<>(plugins));
      return "\npod " + pod + " was tried " + attempts + " times" + by + ": " + message;
    }
  }

  Retries(SchedulerProcess process) {
    this.process = process;
  }

  void attemptFailed(PodInfo pod, String message) {
    Failure last = failures.get(pod.uid());
    Set<String> plugins = process.scheduler.queue().pod(pod.key()).map(PendingPod::rejectedBy).orElse(Set.of());
    failures.put(pod.uid(), new Failure(pod.key(), last == null ? 1 : last.attempts + 1, plugins, message));
  }

  Optional<String> lastMessage(String uid) {
    return Optional.ofNullable(failures.get(uid)).map(Failure::message);
  }

  /** Returns a line for each of the pods that failed most often. */
  String describe() {
    return failures.values().stream()
        .filter(failure -> failure.attempts > 1)
        .sorted(Comparator.comparingInt(Failure::attempts).reversed())
        .limit(MAX_NAMED)
        .map(Failure::line)
        .collect(Collectors.joining());
  }
}
