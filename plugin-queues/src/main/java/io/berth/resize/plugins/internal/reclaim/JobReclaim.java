package io.berth.resize.plugins.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.fairshare.ReclaimCheck;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.reasons.ReclaimRefusals;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The search for the reclaims of one job. The members of a group search one after the other in a dry run, each beside the earlier ones, and
 * the job reclaims only if all of them find room.
 *
 * <p>A gang has such a dry run in each placement of its root, and takes the cheapest one that the gang's own search
 * confirms. The members do not know the topologies of subgroups. If no placement is confirmed, the gang's search therefore chooses the
 * nodes first, as if all possible victims had left, and each member reclaims on its node.
 */
final class JobReclaim {
  private static final int COMPARED_PLACEMENTS = 8;

  private final SchedulerQueues queues;
  private final SharedFairShare shared;
  private final int comparedPlacements;
  private final ReclaimRound round;
  private final AskingJob job;
  private final List<Refusal> reasons = new ArrayList<>();
  /** The last dry run that has found room for only some members. */
  private List<ReclaimChoice> partial = List.of();

  JobReclaim(SharedFairShare shared, ReclaimRound round, AskingJob job) {
    this.queues = shared.queues;
    this.shared = shared;
    this.comparedPlacements = shared.args.savesWork() ? Integer.MAX_VALUE : COMPARED_PLACEMENTS;
    this.round = round;
    this.job = job;
  }

  /** As {@link #find}, but the victims of a group are compared with their {@link Alternatives}. */
  List<ReclaimChoice> findBest() {
    return job.isSingle() && !round.jobs.ignoresSiblings() ? find() : Alternatives.best(queues, round, this::attempt);
  }

  Alternatives.Attempt attempt() {
    partial = List.of();
    List<ReclaimChoice> found = find();
    PodGroupState gang = job.gang();
    if (!found.isEmpty()) {
      return new Alternatives.Attempt(found, true);
    }
    return victims(partial).findAny().isEmpty() || (gang != null && placeWithoutPossibleVictims(gang).isEmpty())
        ? Alternatives.Attempt.HOPELESS
        : new Alternatives.Attempt(partial, false);
  }

  /** Returns a reclaim for each missing member, or none. */
  List<ReclaimChoice> find() {
    if (job.isSingle()) {
      return Stream.ofNullable(round.search(job.core().get(0), reasons::add)).toList();
    }
    PodGroupState gang = job.gang();
    if (!job.isComplete()) {
      return refuse(ReclaimRefusals.TOO_FEW_MEMBERS);
    }
    if (gang == null) {
      return plan(member -> null);
    }
    return round.mayGain(job.core().get(0)) && fitsAlready(gang) ? refuse(Refusal.NOT_NEEDED) : findFor(gang);
  }

  /** Returns why {@link #find} found nothing: the first refusal that ends by time alone, or else the one that it met first. */
  Refusal refusal() {
    return reasons.stream().filter(reason -> reason.kind().isTimed()).min(Refusal.DECIDING_FIRST).or(() -> reasons.stream().findFirst())
        .orElse(ReclaimRefusals.NO_GIVER);
  }

  private List<ReclaimChoice> refuse(Refusal reason) {
    reasons.add(reason);
    return List.of();
  }

  private boolean fitsAlready(PodGroupState gang) {
    Asker first = job.core().get(0);
    return shared.limits.gangs().hold(first.pod(), first.counted()) == null
        && searchWithout(gang, Stream.empty(), node -> 0).status().isSuccess();
  }

  private List<ReclaimChoice> findFor(PodGroupState gang) {
    List<List<ReclaimChoice>> options = new ArrayList<>();
    for (Placement placement : queues.nodeTrial(gang::placements)) {
      if (options.isEmpty() || (options.size() < comparedPlacements && !round.isExhausted())) {
        Optional.of(confirmed(gang, plan(member -> placement.nodes()))).filter(option -> !option.isEmpty()).ifPresent(options::add);
      }
    }
    reasons.add(ReclaimRefusals.NO_PLACEMENT);
    return options.stream().min(Alternatives.cheapestFirst(queues, round))
        .orElseGet(() -> gang.root().tree().skip(1).anyMatch(PodGroupInfo::hasTopology) ? onChosenNodes(gang) : List.of());
  }

  /** Returns the members' nodes by UID as if all possible victims had left, or none. */
  private Map<String, String> placeWithoutPossibleVictims(PodGroupState gang) {
    ReclaimCheck check = round.check(job.core().get(0), job.demand(queues));
    var rules = new ReclaimRules(shared, round, job.core().get(0));
    List<PodInfo> possible = check.excess() != null ? List.of() : round.candidates().giversBy(check).stream()
        .flatMap(queue -> rules.affordableIn(queue, check).stream()).map(Candidate::pod).toList();
    Map<String, Long> victimsByNode = possible.stream().collect(Collectors.groupingBy(PodInfo::nodeName, Collectors.counting()));
    round.spend(possible.size() / 10);
    return nodesByUid(searchWithout(gang, Stream.concat(queues.planned().leaving().stream(), possible.stream()),
        node -> victimsByNode.getOrDefault(node, 0L)));
  }

  private List<ReclaimChoice> onChosenNodes(PodGroupState gang) {
    Map<String, String> nodes = placeWithoutPossibleVictims(gang);
    return nodes.size() < job.missing()
        ? List.of()
        : confirmed(gang, plan(member -> List.of(requireNonNull(nodes.get(member.pod().uid())))));
  }

  /** Returns the reclaims with the nodes that the gang's own search finds without their victims; none if that search fails. */
  private List<ReclaimChoice> confirmed(PodGroupState gang, List<ReclaimChoice> planned) {
    if (planned.isEmpty()) {
      return planned;
    }
    Set<String> nodes = planned.stream().map(ReclaimChoice::node).collect(Collectors.toSet());
    round.spend(planned.size());
    Map<String, String> found = nodesByUid(
        searchWithout(gang, Stream.concat(queues.planned().leaving().stream(), victims(planned)), node -> nodes.contains(node) ? 0 : 1));
    return found.size() < planned.size()
        ? refuse(ReclaimRefusals.NOT_FOR_ALL_MEMBERS)
        : planned.stream().map(it -> new ReclaimChoice(it.pod(), it.queue(), requireNonNull(found.get(it.pod().uid())), it.victims()))
            .toList();
  }

  private PodGroupFit searchWithout(PodGroupState gang, Stream<PodInfo> gone, ToLongFunction<String> nodeCost) {
    List<PodInfo> removed = gone.toList();
    return queues.nodeTrial(trial -> {
      removed.forEach(trial::remove);
      return gang.search(trial, job.core().stream().map(Asker::pod).toList(), nodeCost);
    });
  }

  private static Map<String, String> nodesByUid(PodGroupFit fit) {
    return fit.status().isSuccess() ? fit.placed().stream().collect(Collectors.toMap(PodInfo::uid, PodInfo::nodeName)) : Map.of();
  }

  /** Returns reclaims for all missing members, each on one of its nodes if it has a list; or none. */
  private List<ReclaimChoice> plan(Function<Asker, @Nullable List<String>> nodes) {
    List<ReclaimChoice> planned = round.dryRun(job, nodes, true, reasons::add);
    if (planned.size() < job.missing()) {
      partial = planned;
      planned = retryOnOtherVictimNodes(partial, nodes);
    }
    if (planned.size() < job.missing()) {
      return List.of();
    }
    // The last victims may be a large job whose room is enough for all earlier members, or for some of them.
    List<ReclaimChoice> evicting = planned.stream().filter(reclaim -> !reclaim.victims().isEmpty()).toList();
    if (evicting.size() < 2) {
      return planned;
    }
    List<PodInfo> earlier = victims(evicting.subList(0, evicting.size() - 1)).toList();
    planned = spare(earlier, planned, nodes);
    for (List<PodInfo> victimJob : round.losses().byJob(earlier)) {
      planned = victimJob.size() < earlier.size() && round.mayRefine() ? spare(victimJob, planned, nodes) : planned;
    }
    return planned;
  }

  /**
   * Repeats a failed dry run, with the first member on another node of its victims.
   *
   * <p>For example, a large borrower runs alone on n1, and beside a small one on n2. If the first member takes n1, the borrowers' queue is
   * within its quota, and the second member may not evict the small job. If it takes n2, it evicts both jobs, the small one first.
   */
  private List<ReclaimChoice> retryOnOtherVictimNodes(List<ReclaimChoice> failed, Function<Asker, @Nullable List<String>> nodes) {
    Asker first = job.core().get(0);
    List<String> allowed = nodes.apply(first);
    Set<String> tried = failed.stream().map(ReclaimChoice::node).collect(Collectors.toSet());
    List<String> others = victims(failed).map(PodInfo::nodeName).distinct()
        .filter(node -> !tried.contains(node) && (allowed == null || allowed.contains(node))).toList();
    if (others.isEmpty() || !shared.args.savesWork() || !round.mayRefine()) {
      return List.of();
    }
    return round.dryRun(job, member -> member.equals(first) ? others : nodes.apply(member), true, refusal -> {});
  }

  /** Returns reclaims that need only the other victims, or else the planned ones. */
  private List<ReclaimChoice> spare(List<PodInfo> pods, List<ReclaimChoice> planned, Function<Asker, @Nullable List<String>> nodes) {
    Set<String> others = new HashSet<>(victimUids(planned));
    if (!others.removeAll(pods.stream().map(PodInfo::uid).collect(Collectors.toSet()))) {
      return planned;
    }
    List<ReclaimChoice> fewer = round.avoiding(pod -> !others.contains(pod.uid()), () -> round.dryRun(job, nodes, false, refusal -> {}));
    return fewer.size() == job.missing() && others.containsAll(victimUids(fewer)) ? fewer : planned;
  }

  static Stream<PodInfo> victims(List<ReclaimChoice> reclaims) {
    return reclaims.stream().flatMap(reclaim -> reclaim.victims().stream()).map(ReclaimChoice.Victim::pod);
  }

  static List<PodInfo> placed(List<ReclaimChoice> reclaims) {
    return reclaims.stream().map(reclaim -> reclaim.pod().withNodeName(reclaim.node())).toList();
  }

  private static Set<String> victimUids(List<ReclaimChoice> reclaims) {
    return victims(reclaims).map(PodInfo::uid).collect(Collectors.toSet());
  }
}
