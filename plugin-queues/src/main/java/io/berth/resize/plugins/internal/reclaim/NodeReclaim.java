package io.berth.resize.plugins.internal.reclaim;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.plugins.internal.accounting.PlannedUsage;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.Breach;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The search for victims that let one pod run on one node, within the limits of its queues.
 *
 * <p>It takes the preferred victims first and backtracks when the rules stop it, since a large victim may be allowed only after a small
 * one. Arithmetic on requests guides the search, and a trial with the profile's filters confirms the result. Once the round
 * has used up its work, there is no backtracking. It examines at most {@value #MAX_SETS} sets of victims.
 */
final class NodeReclaim {
  private static final int MAX_SETS = 1000;
  private static final int TRIAL_COST = 10;

  private final SchedulerQueues queues;
  private final ReclaimRound round;
  private final Asker asker;
  private final ReclaimRules rules;
  private final NodeInfo node;
  private final VictimSet none;
  private final List<PodInfo> leaving;
  private final Resources requested;
  private final List<Breach> breaches = new ArrayList<>();
  private final Set<Set<String>> visited = new HashSet<>();
  private List<Candidate> candidates = List.of();
  private @Nullable Boolean fitsWithoutCandidates;

  NodeReclaim(SchedulerQueues queues, ReclaimRound round, Asker asker, ReclaimRules rules, NodeInfo node) {
    this.queues = queues;
    this.round = round;
    this.asker = asker;
    this.rules = rules;
    this.node = node;
    this.leaving = node.pods().stream().filter(queues.planned()::isLeaving).toList();
    this.requested = queues.planned().requestedOn(node, asker.pod()).plus(PlannedUsage.requests(round.assumedOn(node)));
    QueueAmounts demand = asker.demand(queues, node.name());
    this.none = VictimSet.empty(round.checkOfJob(asker, demand));
    for (QueueShare level : asker.queue().path()) {
      QueueUsage taken = queues.planned().of(level.name()).plus(queues.jobRoom().keptFrom(asker.counted(), level.name()));
      breaches.addAll(Breach.ofPlacement(level.queue(), taken, demand, true));
    }
  }

  /** Returns whether a limit is in the way, so that pods on other nodes can help. */
  boolean isOverLimit() {
    return !breaches.isEmpty();
  }

  /** Returns whether the pod may be taken, and would release room under a limit that is in the way. */
  boolean easesLimit(Candidate pod) {
    return eases(pod, breaches) && rules.take(none, pod) != null;
  }

  /** Returns allowed victims of which none can be spared, or {@code null}. The pods are given in the order of preference. */
  @Nullable VictimSet find(List<Candidate> preferred) {
    candidates = preferred;
    return none.check().excess() == null && hasRoomWithout(preferred.stream()) ? extend(none) : null;
  }

  /**
   * Returns the first of these pods that make room by arithmetic alone, or {@code null}. It does not backtrack, and runs no trial.
   *
   * @param lackingGpus the GPUs to release on this node, which the arithmetic on requests does not see if they are devices
   */
  @Nullable VictimSet guess(List<Candidate> preferred, BigDecimal lackingGpus) {
    Predicate<VictimSet> isEnough = victims -> hasRoomWithout(victims.stream()) && openBreaches(victims).isEmpty()
        && VictimSet.charges(victims.stream().filter(this::isHere)).get(QueueResource.GPU).compareTo(lackingGpus) >= 0;
    VictimSet victims = none;
    for (Candidate next : preferred) {
      if (!isEnough.test(victims) && !victims.contains(next.pod()) && (isHere(next) || eases(next, openBreaches(victims)))) {
        victims = requireNonNullElse(rules.take(victims, next), victims);
      }
    }
    return isEnough.test(victims) ? spare(victims, isEnough) : null;
  }

  private @Nullable VictimSet extend(VictimSet victims) {
    round.spend(1);
    if (suffices(victims)) {
      VictimSet needed = spare(victims, this::suffices);
      return needed.check().isBalanced() ? needed : null;
    }
    List<Breach> open = openBreaches(victims);
    Set<Object> tried = new HashSet<>();
    for (Candidate next : candidates) {
      if (visited.size() >= MAX_SETS || Boolean.FALSE.equals(fitsWithoutCandidates)) {
        return null;
      }
      boolean helps = !victims.contains(next.pod()) && (isHere(next) || eases(next, open));
      VictimSet more = helps && !tried.contains(effect(next)) ? rules.take(victims, next) : null;
      if (more != null) {
        tried.add(effect(next));
        VictimSet found = visited.add(more.uids()) ? extend(more) : null;
        if (found != null || round.isExhausted()) {
          return found;
        }
      }
    }
    return null;
  }

  private static boolean eases(Candidate pod, List<Breach> open) {
    return open.stream().anyMatch(breach -> isBelow(pod, breach) && pod.charge().get(breach.resource()).signum() > 0);
  }

  /** Returns a value that is equal for interchangeable victims, so that only one of them is tried. */
  private Object effect(Candidate candidate) {
    PodInfo pod = candidate.pod();
    List<?> claims = pod.pod().getSpec().getResourceClaims();
    if (isHere(candidate) && (pod.hasRequiredAntiAffinity() || (claims != null && !claims.isEmpty()))) {
      return pod.uid();
    }
    boolean labelsMatter = asker.pod().hasAffinity() || !asker.pod().topologySpreadConstraints().isEmpty();
    return List.of(candidate.queue(), candidate.charge(), isHere(candidate), rules.jobKey(candidate), pod.hostPorts(),
        labelsMatter ? List.of(pod.namespace(), pod.labels()) : List.of());
  }

  /** Puts back each pick that is not needed, the most important first. */
  private VictimSet spare(VictimSet victims, Predicate<VictimSet> isEnough) {
    VictimSet needed = victims;
    for (int i = victims.picks().size() - 2; i >= 0; i--) {
      VictimSet fewer = without(needed, victims.picks().get(i).chosen());
      if (fewer != null && isEnough.test(fewer)) {
        needed = fewer;
      }
    }
    return needed;
  }

  private @Nullable VictimSet without(VictimSet victims, Candidate spared) {
    VictimSet rest = none;
    for (VictimSet.Pick pick : victims.picks()) {
      if (rest != null && !pick.chosen().equals(spared)) {
        rest = rules.take(rest, pick.chosen());
      }
    }
    return rest;
  }

  private boolean suffices(VictimSet victims) {
    if (!hasRoomWithout(victims.stream()) || !openBreaches(victims).isEmpty()) {
      return false;
    }
    if (passesFilters(victims.stream())) {
      return true;
    }
    if (fitsWithoutCandidates == null && asker.pod().requiredAffinityTerms().isEmpty()) {
      fitsWithoutCandidates = passesFiltersWithout(candidates.stream().filter(this::isHere).toList());
    }
    return false;
  }

  /** The rest of a victim's gang may leave other nodes, which ends an anti-affinity in the zone but can raise a skew. So both are tried. */
  private boolean passesFiltersWithout(List<Candidate> here) {
    if (passesFilters(here.stream())) {
      return true;
    }
    Set<String> groups = new HashSet<>();
    List<Candidate> elsewhere = here.stream().map(rules::groupOf).filter(group -> groups.add(group.name()))
        .flatMap(group -> group.members().stream()).flatMap(pod -> Stream.ofNullable(round.candidates().get(pod)))
        .filter(member -> !isHere(member)).toList();
    return !elsewhere.isEmpty() && passesFilters(Stream.concat(here.stream(), elsewhere.stream()));
  }

  /** A resize is left to the filters. */
  private boolean hasRoomWithout(Stream<Candidate> gone) {
    Resources rest = requested.minus(PlannedUsage.requests(gone.filter(this::isHere).map(Candidate::pod)));
    return asker.isResize() || PlannedUsage.mayFit(asker.pod(), node, rest);
  }

  private List<Breach> openBreaches(VictimSet victims) {
    return breaches.stream().filter(breach -> {
      BigDecimal released = VictimSet.charges(victims.stream().filter(pod -> isBelow(pod, breach))).get(breach.resource());
      return breach.used().add(breach.added()).subtract(released).compareTo(breach.max()) > 0;
    }).toList();
  }

  private boolean passesFilters(Stream<Candidate> gone) {
    round.spend(TRIAL_COST);
    List<PodInfo> removed = Stream.concat(leaving.stream(), gone.map(Candidate::pod)).toList();
    return queues.nodeTrialOn(node.name(), trial -> {
      removed.forEach(trial::remove);
      Status earlier = round.placeAssumed(trial, asker.pod(), node.name());
      return earlier.isSuccess() ? trial.fits(asker.pod(), node.name()) : earlier;
    }).isSuccess();
  }

  private boolean isHere(Candidate candidate) {
    return candidate.pod().nodeName().equals(node.name());
  }

  private static boolean isBelow(Candidate candidate, Breach breach) {
    return candidate.queue().path().stream().anyMatch(level -> level.name().equals(breach.queue().name()));
  }
}
