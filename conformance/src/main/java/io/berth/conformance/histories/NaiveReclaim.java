package io.berth.conformance.histories;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The reclaims of one pod by brute force: every order of victims that the rules allow. */
final class NaiveReclaim {
  private final NaiveShares shares;
  private final List<Pod> running;
  private final Pod asker;
  private final Instant now;

  NaiveReclaim(NaiveShares shares, List<Pod> running, Pod asker, Instant now) {
    this.shares = shares;
    this.running = running;
    this.asker = asker;
    this.now = now;
  }

  static String job(Pod pod) {
    String group = NaiveQueues.groupName(pod);
    return group == null ? pod.getMetadata().getUid() : pod.getMetadata().getNamespace() + "/" + group;
  }

  static Set<String> uids(List<Pod> pods) {
    return pods.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
  }

  /** Returns whether exactly these victims can be taken in the given order. */
  boolean allows(List<Pod> victims) {
    List<Pod> taken = take(victims);
    return taken != null && uids(taken).equals(uids(victims)) && shares.isBalanced(asker, taken);
  }

  /** Returns allowed victims that make room and of which no pick is superfluous, or {@code null}. */
  @Nullable List<Pod> find(List<Pod> candidates, Predicate<List<Pod>> makesRoom) {
    Deque<List<Pod>> open = new ArrayDeque<>(List.of(List.of()));
    Set<Set<String>> seen = new HashSet<>();
    while (!open.isEmpty()) {
      List<Pod> picks = open.pop();
      List<Pod> taken = take(picks);
      if (taken == null || !seen.add(uids(taken))) {
        continue;
      }
      if (!makesRoom.test(taken)) {
        candidates.forEach(next -> open.add(Stream.concat(picks.stream(), Stream.of(next)).toList()));
      } else if (!taken.isEmpty() && shares.isBalanced(asker, taken) && picks.stream().noneMatch(
          spared -> makesRoom.test(requireNonNullElse(take(picks.stream().filter(pod -> !pod.equals(spared)).toList()), List.of())))) {
        return taken;
      }
    }
    return null;
  }

  private @Nullable List<Pod> take(List<Pod> picks) {
    List<Pod> taken = new ArrayList<>();
    for (Pod pick : picks) {
      Set<String> gone = uids(taken);
      if (gone.contains(pick.getMetadata().getUid())) {
        continue;
      }
      List<Pod> members = running.stream().filter(pod -> job(pod).equals(job(pick))).toList();
      List<Pod> rest = members.stream().filter(pod -> !gone.contains(pod.getMetadata().getUid())).toList();
      boolean whole = rest.size() <= shares.minMember(pick);
      List<Pod> unit = whole ? rest : List.of(pick);
      if (!unit.stream().allMatch(pod -> shares.mayTake(asker, pod, taken)) || (whole && isTooYoung(members, pick))) {
        return null;
      }
      taken.addAll(unit);
    }
    return taken;
  }

  private boolean isTooYoung(List<Pod> members, Pod pick) {
    Instant latestStart = now.minus(shares.minRuntime(asker, pick));
    long oldEnough = members.stream()
        .map(pod -> Instant.parse(requireNonNullElse(pod.getStatus().getStartTime(), pod.getMetadata().getCreationTimestamp())))
        .filter(start -> !start.isAfter(latestStart)).count();
    return oldEnough < Math.min(members.size(), shares.minMember(pick));
  }
}
