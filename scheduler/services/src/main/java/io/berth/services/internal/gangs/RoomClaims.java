package io.berth.services.internal.gangs;

import static java.util.Objects.requireNonNull;

import io.berth.framework.model.PodInfo;
import io.berth.services.internal.gangs.UnplacedJobs.LaterCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The waiting jobs that would start in the room of stalled jobs, and which of those each of them needs.
 *
 * <p>The jobs are served one by one, each in a cluster in which the earlier ones have started. So two jobs that need one node each claim
 * only one stalled gang of two nodes. A job gets the shortest prefix of the unclaimed stalled jobs that lets it start, less those that it
 * can spare. A claim lasts without further searches, and is {@linkplain #confirm confirmed} before an eviction. A review has a fixed
 * budget for its searches. Each review and each confirmation also places the jobs of all claims again, which has no budget.
 */
final class RoomClaims {
  /** The pods that the trials of one review try to place. The last job may exceed that. */
  private static final int REVIEW_BUDGET = 300;
  /** A trial that removes so many pods counts as one that places a further pod. */
  private static final int REMOVALS_FOR_A_POD = 100;
  /** Most jobs start without this many stalled jobs, which spares them a trial without all. */
  private static final int FIRST_PREFIX = 4;
  /** The trials, and the pods in them, for sparing stalled jobs that one job does not need. Beyond that, a needless one may be evicted. */
  private static final int MOST_SPARING_TRIALS = 32;
  private static final int MOST_SPARING_PODS = 4_000;
  /** The stalled jobs of one claim are evicted together. Two trials for each of them would cost the square of a large claimant's size. */
  private static final Duration CONFIRMATION_LASTS = Duration.ofSeconds(5);
  private static final int NO_START = Integer.MAX_VALUE;

  private final UnplacedJobs waiting;
  private final boolean leadsToEvictions;
  private final Rotation rotation = new Rotation(Duration.ZERO);
  /** By the key of the waiting job, in the order in which the jobs start. */
  private final Map<String, Claim> claims = new LinkedHashMap<>();
  private final Map<String, Claim> byStalledJob = new HashMap<>();
  /** By the key of the waiting job. */
  private final Map<String, Instant> confirmedAt = new HashMap<>();
  /** The keys of the waiting jobs that have lost their claims, and have not been tried since. */
  private final Set<String> dropped = new HashSet<>();
  /** The key of the job that had claimed each restarting gang, by the gang's ID. */
  private final Map<String, String> lastClaimants = new HashMap<>();
  private int spent;

  /**
   * A waiting job's pods with their nodes, and the stalled jobs that must go for them. There are none if it fits into the room that other
   * claims leave over, or that is coming free. Such a claim lasts until its pods would no longer start on their nodes.
   *
   * @param size the number of pods that had to start together
   */
  private record Claim(String key, PodInfo job, int size, List<PodInfo> placed, List<ClockedJob> needed) {}

  /** Claims that lead to no evictions are never confirmed. */
  RoomClaims(UnplacedJobs waiting, boolean leadsToEvictions) {
    this.waiting = waiting;
    this.leadsToEvictions = leadsToEvictions;
  }

  /** Returns the IDs of the stalled jobs whose room is claimed. */
  Set<String> claimed() {
    return Set.copyOf(byStalledJob.keySet());
  }

  /** Returns a pod of the job that waits for the stalled job's room. */
  Optional<PodInfo> claimantOf(String id) {
    return Optional.ofNullable(byStalledJob.get(id)).map(Claim::job);
  }

  /** Returns whether each job that has lost its claim has been tried again. Until then, a stalled job may only seem unclaimed. */
  boolean isSettled() {
    return dropped.isEmpty();
  }

  /**
   * Must be called before a review, with the IDs of the gangs that are not whole. The grace period of such a gang goes on only if it is
   * claimed as soon as it is whole again, so its last claimant is then among the first to be tried.
   */
  void noteRestarts(Set<String> restarting) {
    lastClaimants.forEach((id, key) -> {
      if (!restarting.contains(id) && !claims.containsKey(key)) {
        dropped.add(key);
      }
    });
    byStalledJob.forEach((id, claim) -> lastClaimants.put(id, claim.key));
    lastClaimants.keySet().retainAll(restarting);
  }

  /** Drops the claims whose jobs have changed, and tries the next waiting jobs. They prefer the first of the stalled jobs. */
  void review(List<ClockedJob> stalled, List<PodInfo> jobs, Instant now) {
    Map<String, List<String>> podsById = stalled.stream().collect(Collectors.toMap(ClockedJob::id, ClockedJob::uids));
    Set<String> keys = stalled.isEmpty() ? Set.of() : jobs.stream().map(waiting::keyOf).collect(Collectors.toSet());
    claims.values().stream().filter(claim -> !keys.contains(claim.key) || !stillWaits(claim) || claim.size != sizeOf(claim.job)
        || !claim.needed.stream().allMatch(job -> job.uids().equals(podsById.get(job.id())))).toList().forEach(this::drop);
    dropped.retainAll(keys);
    List<ClockedJob> unclaimed = new ArrayList<>(stalled.stream().filter(job -> !byStalledJob.containsKey(job.id())).toList());
    // Even if all stalled jobs are claimed, the room that they leave over must be given out, or a confirmation would count on it.
    if (keys.isEmpty() || (unclaimed.isEmpty() && !leadsToEvictions)) {
      return;
    }
    List<PodInfo> tried = waiting.afterDepartures(cluster -> {
      serve(claims.values(), cluster).stream().filter(displaced -> displaced.needed.isEmpty()).forEach(this::drop);
      List<PodInfo> next = nextToTry(jobs, now);
      return next.isEmpty() ? next : claimFor(next, unclaimed, cluster);
    });
    for (PodInfo job : tried) {
      rotation.tried(waiting.keyOf(job), now);
      dropped.remove(waiting.keyOf(job));
    }
  }

  /** The jobs that have lost their claims come first, since grace periods are running for them. */
  private List<PodInfo> nextToTry(List<PodInfo> jobs, Instant now) {
    List<PodInfo> open = jobs.stream().filter(job -> !claims.containsKey(waiting.keyOf(job))).toList();
    return waiting.firstWithin(REVIEW_BUDGET, Stream.concat(open.stream().filter(job -> dropped.contains(waiting.keyOf(job))),
        rotation.next(open, waiting::keyOf, now).stream()).distinct().toList());
  }

  /** Serves the jobs in their order, and returns those that it has tried. A job that all stalled ones cannot help costs only one trial. */
  private List<PodInfo> claimFor(List<PodInfo> jobs, List<ClockedJob> unclaimed, LaterCluster cluster) {
    Set<String> helped = cluster.placeEach(jobs, ClockedJob.podsOf(unclaimed)).keySet();
    spent = 0;
    int tried = 0;
    while (tried < jobs.size() && spent < REVIEW_BUDGET) {
      var search = new Search(jobs.get(tried++), cluster);
      boolean isHelped = helped.contains(waiting.keyOf(search.job));
      spent += isHelped ? 0 : search.size;
      Claim claim = isHelped ? search.claimAmong(unclaimed) : null;
      if (claim != null) {
        claims.put(claim.key, claim);
        claim.needed.forEach(job -> byStalledJob.put(job.id(), claim));
        unclaimed.removeIf(job -> byStalledJob.containsKey(job.id()));
        serve(List.of(claim), cluster);
      }
    }
    return jobs.subList(0, tried);
  }

  /** Returns the claims whose jobs would not start on their nodes. */
  private List<Claim> serve(Collection<Claim> served, LaterCluster cluster) {
    served.forEach(claim -> cluster.remove(ClockedJob.podsOf(claim.needed)));
    List<Claim> displaced = new ArrayList<>();
    for (Claim claim : served) {
      if (stillWaits(claim) && !cluster.start(claim.placed)) {
        displaced.add(claim);
      }
    }
    return displaced;
  }

  /** Drops the claim on a stalled job, unless its claimant would start with that job's room, and fewer jobs without it. */
  void confirm(String id, Instant now) {
    Claim claim = byStalledJob.get(id);
    if (claim == null) {
      return;
    }
    boolean isRecent = confirmedAt.getOrDefault(claim.key, Instant.MIN).plus(CONFIRMATION_LASTS).isAfter(now);
    if (!stillWaits(claim) || (!isRecent && !needs(claim, id))) {
      drop(claim);
    } else if (!isRecent) {
      confirmedAt.put(claim.key, now);
    }
  }

  private boolean needs(Claim claim, String id) {
    int stranded = strandedBeside(claim, claim.needed);
    return stranded != NO_START && stranded < strandedBeside(claim, claim.needed.stream().filter(job -> !job.id().equals(id)).toList());
  }

  /**
   * Returns how many other claimants find no room once this one has started, or {@link #NO_START}. A job that has its turn can displace
   * another claimant from the node that is held for it. The stalled jobs go before the other claimants start, since those may count on the
   * room that this one leaves over.
   */
  private int strandedBeside(Claim claim, List<ClockedJob> gone) {
    return waiting.afterDepartures(cluster -> {
      cluster.remove(ClockedJob.podsOf(gone));
      List<Claim> displaced = serve(claims.values().stream().filter(other -> !other.key.equals(claim.key)).toList(), cluster);
      if (!startsAnywhere(claim, cluster)) {
        return NO_START;
      }
      int stranded = 0;
      for (Claim other : displaced) {
        stranded += startsAnywhere(other, cluster) ? 0 : 1;
      }
      return stranded;
    });
  }

  private static boolean startsAnywhere(Claim claim, LaterCluster cluster) {
    Optional<List<PodInfo>> placed = cluster.place(claim.job, List.of());
    placed.ifPresent(cluster::start);
    return placed.isPresent();
  }

  private boolean stillWaits(Claim claim) {
    return waiting.isWaiting(claim.job) && claim.placed.stream().allMatch(waiting::isWaiting);
  }

  private int sizeOf(PodInfo job) {
    return Math.max(1, waiting.podsOf(job).size());
  }

  private void drop(Claim claim) {
    claims.remove(claim.key);
    confirmedAt.remove(claim.key);
    claim.needed.forEach(job -> byStalledJob.remove(job.id()));
    dropped.add(claim.key);
  }

  /** The trials of one waiting job, in a cluster in which other claims have been served. */
  private final class Search {
    private final PodInfo job;
    private final int size;
    private final LaterCluster cluster;
    /** The job's pods with their nodes in the last trial in which it has started. */
    private List<PodInfo> placed = List.of();
    private int sparingTrials;

    Search(PodInfo job, LaterCluster cluster) {
      this.job = job;
      this.cluster = cluster;
      size = sizeOf(job);
      sparingTrials = Math.clamp(MOST_SPARING_PODS / size, 2, MOST_SPARING_TRIALS);
    }

    boolean startsWithout(Collection<ClockedJob> stalled) {
      List<PodInfo> gone = ClockedJob.podsOf(stalled);
      spent += size + gone.size() / REMOVALS_FOR_A_POD;
      Optional<List<PodInfo>> fit = cluster.place(job, gone);
      placed = fit.orElse(placed);
      return fit.isPresent();
    }

    @Nullable Claim claimAmong(List<ClockedJob> unclaimed) {
      List<ClockedJob> enough = unclaimed.subList(0, Math.min(FIRST_PREFIX, unclaimed.size()));
      if (!startsWithout(enough)) {
        if (enough.size() == unclaimed.size() || !startsWithout(unclaimed)) {
          return null;
        }
        enough = unclaimed;
      }
      List<ClockedJob> needed = shortestPrefixOf(enough);
      if (needed.size() > 1) {
        needed = onlyNeeded(needed);
      }
      return new Claim(waiting.keyOf(job), job, size, placed, needed);
    }

    /** Most jobs need none or one, so the length doubles from there before it is bisected. */
    private List<ClockedJob> shortestPrefixOf(List<ClockedJob> enough) {
      int tooFew = -1;
      int suffices = enough.size();
      while (suffices - tooFew > 1) {
        int length = Math.min(Math.max(tooFew + 1, 2 * tooFew), (tooFew + suffices) / 2);
        if (startsWithout(enough.subList(0, length))) {
          suffices = length;
        } else {
          tooFew = length;
        }
      }
      return List.copyOf(enough.subList(0, suffices));
    }

    /** Jobs on other nodes matter only for a limit or a rule about neighbours. The last of the shortest prefix is always needed. */
    private List<ClockedJob> onlyNeeded(List<ClockedJob> prefix) {
      Set<String> nodes = placed.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
      List<ClockedJob> near = Stream.concat(
          prefix.subList(0, prefix.size() - 1).stream().filter(each -> each.isOnAnyOf(nodes)),
          Stream.of(prefix.getLast())).toList();
      List<ClockedJob> enough = near.size() < prefix.size() && startsWithout(near) ? near : prefix;
      Map<String, ClockedJob> needed = new LinkedHashMap<>();
      enough.forEach(each -> needed.put(each.id(), each));
      spare(enough.subList(0, enough.size() - 1), needed);
      return List.copyOf(needed.values());
    }

    /** Takes all the candidates out of the needed jobs if that is possible, and otherwise tries each half. */
    private void spare(List<ClockedJob> candidates, Map<String, ClockedJob> needed) {
      if (candidates.isEmpty() || sparingTrials == 0) {
        return;
      }
      sparingTrials--;
      Set<String> ids = new HashSet<>();
      candidates.forEach(each -> ids.add(each.id()));
      if (startsWithout(needed.keySet().stream().filter(id -> !ids.contains(id)).map(id -> requireNonNull(needed.get(id))).toList())) {
        ids.forEach(needed::remove);
      } else if (candidates.size() > 1) {
        spare(candidates.subList(0, candidates.size() / 2), needed);
        spare(candidates.subList(candidates.size() / 2, candidates.size()), needed);
      }
    }
  }
}
