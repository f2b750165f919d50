package io.berth.resize.queues;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The choice of the one pod that is charged a claim, among the placed pods of a queue that share it. A non-preemptible pod is preferred,
 * so that the claim counts against the quota for as long as such a pod uses it. Among equal pods the first by name pays, so a trial that
 * removes the payer and puts it back changes nothing.
 */
final class ClaimPayers {
  private final Map<Use, Set<String>> pods = new HashMap<>();

  /** A placed pod's use of a claim. */
  record Use(String claim, String queue, boolean preemptible) {}

  /** Returns the key of the pod that is charged the claim in a queue, or {@code null}. */
  @Nullable String payer(String claim, String queue) {
    String payer = first(new Use(claim, queue, false));
    return payer != null ? payer : first(new Use(claim, queue, true));
  }

  boolean countsAgainstQuota(String claim, String queue) {
    return pods.containsKey(new Use(claim, queue, false));
  }

  private @Nullable String first(Use use) {
    Set<String> users = pods.get(use);
    return users == null ? null : users.iterator().next();
  }

  /** Replaces a pod's uses, and returns the claims that another pod is charged now. */
  List<String> move(String pod, List<Use> before, List<Use> after) {
    if (before.equals(after)) {
      return List.of();
    }
    Map<Use, @Nullable String> payers = new LinkedHashMap<>();
    Stream.concat(before.stream(), after.stream()).forEach(use -> payers.put(use, payer(use.claim, use.queue)));
    before.stream().filter(use -> !after.contains(use))
        .forEach(use -> pods.computeIfPresent(use, (_, users) -> users.remove(pod) && users.isEmpty() ? null : users));
    after.forEach(use -> pods.computeIfAbsent(use, _ -> new TreeSet<>()).add(pod));
    return payers.keySet().stream().filter(use -> !Objects.equals(payers.get(use), payer(use.claim, use.queue))).map(Use::claim).toList();
  }
}
