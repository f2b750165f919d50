package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.queues.internal.fairshare.ReclaimCheck;
import io.berth.queues.internal.reasons.Obstacle;
import io.berth.queues.internal.search.Choice;
import io.berth.queues.internal.search.PricedUnit;
import io.berth.queues.internal.search.RefusingPlugins;
import io.berth.queues.internal.search.RunningPod;
import io.berth.queues.internal.search.StepBudget;
import io.berth.queues.internal.search.VictimRule;
import io.berth.queues.internal.search.VictimSet;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.victims.EvictionHarm;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rule for which sets of units may go for one job's reclaim, own and foreign together. A set may go if:
 *
 * <ol>
 *   <li>the profile's {@link VictimRules} allow each of its pods;
 *   <li>the job stays within its share, without the victims that {@linkplain Entitlement free quota};
 *   <li>each other queue {@linkplain ReclaimCheck#mayTakeFrom may still give} when only its largest unit is left to take;
 *   <li>with {@code leastLostWork}, a loan takes only pods that lose little, breaks no disruption budget, and leaves their queue its share;
 *   <li>the result {@linkplain ReclaimCheck#isBalanced is balanced}.
 * </ol>
 *
 * <p>For example, a queue is three GPUs above its quota. It may give jobs of two and eight GPUs, because it is still above its quota without
 * the first. It may not give jobs of four and eight.
 */
final class ReclaimRule implements VictimRule {
  private static final Comparator<PricedUnit> SMALLEST_FIRST =
      Comparator.comparingDouble((PricedUnit unit) -> unit.size(QueueResource.GPU))
          .thenComparingDouble(unit -> unit.size(QueueResource.CPU));

  private final SharedFairShare shared;
  private final ReclaimableUnits givers;
  private final Entitlement entitlement;
  private final QueueShare own;
  private final ReclaimCheck atBest;
  private final ReclaimOffer offer;
  private final VictimRules plugins;
  private final GiverOrder order;
  private final Map<String, Boolean> freesQuota = new HashMap<>();
  private final RefusingPlugins refusers;
  private final StepBudget steps;
  private @Nullable VictimSet evictableSiblings;

  /**
   * Creates the rule.
   *
   * @param atBest the check by which parts of a set are judged, since later victims may yet free quota
   */
  ReclaimRule(SharedFairShare shared, ReclaimableUnits givers, Entitlement entitlement, ReclaimCheck atBest, ReclaimOffer offer,
      RefusingPlugins refusers,
      StepBudget steps) {
    this.shared = shared;
    this.givers = givers;
    this.entitlement = entitlement;
    this.own = entitlement.job.queue();
    this.atBest = atBest;
    this.offer = offer;
    this.refusers = refusers;
    this.steps = steps;
    plugins = entitlement.job.rulesOf(entitlement.job.head());
    order = new GiverOrder(shared, givers, own.name(), atBest);
  }

  boolean isPreempted(PricedUnit unit) {
    return unit.queue().equals(own.name());
  }

  /** The units of the job's own queue have passed the rules for a preemption already. */
  @Override
  public boolean mayEvict(PricedUnit unit) {
    for (RunningPod pod : isPreempted(unit) ? List.<RunningPod>of() : unit.pods()) {
      Obstacle obstacle = obstacleTo(pod);
      if (obstacle != null) {
        return refuse(obstacle);
      }
    }
    return true;
  }

  private @Nullable Obstacle obstacleTo(RunningPod victim) {
    PodInfo pod = victim.info();
    NodeInfo node = givers.inventory.snapshot().node(pod.nodeName());
    if (node == null || node.pod(pod.uid()) == null || !givers.isReclaimable(victim)) {
      return Obstacle.PART_OF_GROUP;
    }
    if (shared.replaced.isProtected(pod)) {
      return Obstacle.RECLAIMED_BEFORE;
    }
    if (pod.resizeDeferred() && shared.reclaims.of(pod) != null) { // its victims would have gone for nothing
      return Obstacle.RESIZING;
    }
    if (plugins.mayEvict(pod, node) instanceof PreemptionEligibility.NotEligible not) {
      refusers.addRules(plugins);
      return Obstacle.of(not);
    }
    return shared.args.respectBudgets() && victim.overBudget() ? Obstacle.BUDGET : null;
  }

  private boolean refuse(Obstacle obstacle) {
    offer.obstacles().add(obstacle);
    return false;
  }

  @Override
  public boolean mayGive(VictimSet victims, PricedUnit added) {
    for (String queue : isPreempted(added) ? List.<String>of() : added.queues()) {
      if (!queueMayGive(atBest, queue, victims)) {
        return false;
      }
    }
    return !shared.args.respectBudgets() || victims.podsOverBudget() == 0 || refuse(Obstacle.BUDGET);
  }

  private boolean queueMayGive(ReclaimCheck check, String name, VictimSet victims) {
    QueueShare queue = givers.shareOf(name);
    ReclaimCheck beforeLargest = check.withTaken(queue.path(), level -> allButLargest(victims, level.name()));
    if (!beforeLargest.mayTakeFrom(queue)) {
      return false;
    }
    if (!shared.args.savesWork()) {
      return true;
    }
    if (beforeLargest.isGuaranteed(queue, largest(victims, name))) {
      return false;
    }
    if (!beforeLargest.isLoanFrom(queue)) {
      return true;
    }
    steps.read(victims.podsIn(name).size());
    if (!victims.podsIn(name).stream().allMatch(givers::losesLittle)) {
      return refuse(Obstacle.TOO_MUCH_WORK);
    }
    if (victims.breaksBudgetIn(name)) {
      return refuse(Obstacle.BUDGET_AGAINST_LOAN);
    }
    return beforeLargest.keepsShareWithout(queue, largest(victims, queue.branchApartFrom(own).name()))
        || refuse(Obstacle.GIVER_BELOW_SHARE);
  }

  private static ShareAmounts largest(VictimSet victims, String queue) {
    return ShareAmounts.of(resource -> victims.largestIn(queue, resource));
  }

  private static ShareAmounts allButLargest(VictimSet victims, String queue) {
    return ShareAmounts.of(resource -> victims.takenFrom(queue).get(resource).subtract(victims.largestIn(queue, resource)));
  }

  @Override
  public boolean allows(VictimSet victims) {
    return allows(victims, QueueAmounts.ZERO, entitlement.demand);
  }

  private boolean allows(VictimSet victims, QueueAmounts restarting, QueueAmounts demand) {
    List<String> foreign = victims.queues().stream().filter(queue -> !queue.equals(own.name())).toList();
    if (foreign.isEmpty() && entitlement.preempts()) {
      return true;
    }
    ReclaimCheck check = checkWithout(victims, restarting, demand);
    if (check.excess() != null || !foreign.stream().allMatch(queue -> queueMayGive(check, queue, victims))) {
      return false;
    }
    List<QueueShare> levels = foreign.stream().flatMap(queue -> givers.shareOf(queue).path().stream()).distinct().toList();
    return check.withTaken(levels, level -> ShareAmounts.of(victims.releasedIn(level.name()).minus(freedIn(level, victims)))).isBalanced();
  }

  /**
   * Returns the rules once these victims have gone, and some of the job's own queue have started again.
   *
   * <p>If a queue stays within its quota, the jobs that it could evict from its siblings do not count against their parent's. Evicting one
   * only for that quota would gain nothing: its room is not needed, so it would start again there.
   */
  private ReclaimCheck checkWithout(VictimSet victims, QueueAmounts restarting, QueueAmounts demand) {
    Map<QueueShare, QueueAmounts> freed = new HashMap<>();
    QueueShare child = own;
    QueueAmounts sum = freedIn(own, victims).minus(restarting);
    freed.put(own, sum);
    for (QueueShare parent : own.path().subList(1, own.path().size())) {
      QueueAmounts ofSiblings = freedIn(parent, victims).minus(freedIn(child, victims));
      if (entitlement.countsOnSiblings() && entitlement.fitsQuotaOf(child, sum, demand)) {
        QueueAmounts evictable = evictableSiblings().releasedIn(parent.name()).minus(evictableSiblings().releasedIn(child.name()));
        ofSiblings = ShareAmounts.of(ofSiblings).isWithin(ShareAmounts.of(evictable)) ? evictable : ofSiblings;
      }
      sum = sum.plus(ofSiblings);
      freed.put(parent, sum);
      child = parent;
    }
    return entitlement.checkWithout(level -> requireNonNull(freed.get(level)), demand);
  }

  /** Returns jobs that the siblings may give together. Those within a sibling's own quota could never go, so they free nothing. */
  private VictimSet evictableSiblings() {
    if (evictableSiblings == null) {
      var evictable = new VictimSet(givers.inventory);
      List<PricedUnit> units = offer.unprotected().filter(this::freesQuota).filter(this::mayEvict).sorted(SMALLEST_FIRST).toList();
      for (PricedUnit unit : units) {
        evictable.add(unit);
        if (!mayGive(evictable, unit)) {
          evictable.remove(unit);
        }
      }
      steps.spend(units.size());
      evictableSiblings = evictable;
    }
    return evictableSiblings;
  }

  /** Returns the quota that the victims free in a queue of the job's path. */
  private QueueAmounts freedIn(QueueShare level, VictimSet victims) {
    return !own.path().contains(level) ? QueueAmounts.ZERO
        : victims.queues().stream().filter(queue -> freesQuota(queue) && givers.shareOf(queue).path().contains(level))
            .map(victims::releasedIn).reduce(QueueAmounts.ZERO, QueueAmounts::plus);
  }

  @Override
  public boolean freesQuota(PricedUnit unit) {
    return freesQuota(unit.queue());
  }

  private boolean freesQuota(String queue) {
    return freesQuota.computeIfAbsent(queue, name -> entitlement.isFreedBy(givers.shareOf(name)));
  }

  @Override
  public EvictionHarm furtherLoss(VictimSet victims) {
    return offer.furtherLoss(victims);
  }

  /**
   * An own victim that can simply start again frees no quota, and the other queue would reclaim in turn. So the set must also be allowed
   * with such victims running, and with the demand that the job has on its nodes.
   */
  @Override
  public boolean holdsAfterRestarts(Choice choice) {
    List<PricedUnit> preempted = choice.units().stream().filter(this::isPreempted).toList();
    QueueAmounts onNodes = choice.placed().size() == 1 ? entitlement.job.demandOfHead(shared.queues, choice.placed().get(0).nodeName())
        : shared.queues.demandOf(choice.placed());
    if (entitlement.preempts() && preempted.size() == choice.units().size()) {
      return isPreemptionEnough(preempted, onNodes);
    }
    QueueAmounts restarting = new RestartingVictims(entitlement.job.handle(), steps).chargesOf(preempted, choice);
    if (restarting.isZero() && onNodes.equals(entitlement.demand)) {
      return true;
    }
    VictimSet victims = setOf(choice.units());
    return allows(victims, restarting, isCoveredByQuotas(victims, restarting, onNodes) ? entitlement.demand : onNodes);
  }

  /**
   * A share counts a waiting job with its least demand, and grows when the job starts with more. So with {@code leastLostWork}, the
   * difference does not count unless it makes the job a borrower. For example, a team with a quota of four and a share of two may reclaim for
   * four A100s in place of two H100s.
   */
  private boolean isCoveredByQuotas(VictimSet victims, QueueAmounts restarting, QueueAmounts onNodes) {
    if (!shared.args.savesWork() || !entitlement.fitsQuotaOf(own, freedIn(own, victims).minus(restarting), onNodes)) {
      return false;
    }
    ReclaimCheck check = checkWithout(victims, restarting, onNodes);
    return victims.queues().stream().filter(queue -> !queue.equals(own.name())).map(givers::shareOf).noneMatch(check::isLoanFrom);
  }

  /**
   * With {@code leastLostWork}, a mixed choice comes before a preemption that leaves the job a borrower, or that leaves enough quota for one
   * of its victims to reclaim in turn.
   */
  private boolean isPreemptionEnough(List<PricedUnit> preempted, QueueAmounts onNodes) {
    QueueAmounts after = shared.queues.planned().of(own.name()).allocated().plus(onNodes).minus(setOf(preempted).releasedIn(own.name()));
    Predicate<QueueAmounts> isWithinQuota =
        used -> QuotaStanding.borrowedBy(own.queue(), ShareAmounts.of(used), ShareAmounts.of(onNodes)) == null;
    return !shared.args.savesWork() || (isWithinQuota.test(after)
        && preempted.stream().filter(PricedUnit::isReplaced).noneMatch(unit -> isWithinQuota.test(after.plus(unit.charge()))));
  }

  private VictimSet setOf(List<PricedUnit> units) {
    var victims = new VictimSet(givers.inventory);
    units.forEach(victims::add);
    steps.spend(units.size());
    return victims;
  }

  @Override
  public Comparator<String> giverOrder(VictimSet victims) {
    return order.after(victims);
  }

  @Override
  public boolean putsGiversFirst() {
    return !shared.args.savesWork();
  }

  /** Returns the pods of an allowed choice with their reasons: the preempted ones first, and then from the smallest unit to the largest. */
  Map<PricedUnit, List<ReclaimChoice.Victim>> explain(Choice choice) {
    VictimSet all = setOf(choice.units());
    ReclaimCheck first = checkWithout(all, QueueAmounts.ZERO, entitlement.demand);
    var earlier = new VictimSet(givers.inventory);
    Map<PricedUnit, List<ReclaimChoice.Victim>> explained = new LinkedHashMap<>();
    Comparator<PricedUnit> inOrder = Comparator.comparing((PricedUnit unit) -> !isPreempted(unit)).thenComparing(SMALLEST_FIRST);
    for (PricedUnit unit : choice.units().stream().sorted(inOrder).toList()) {
      Map<String, String> reasons = new HashMap<>();
      unit.queues().forEach(queue -> reasons.put(queue, reasonFor(unit, givers.shareOf(queue), first, earlier)));
      explained.put(unit, earlier.add(unit).stream().map(pod -> new ReclaimChoice.Victim(
          pod.info(), givers.shareOf(pod.queue()).name(), requireNonNull(reasons.get(pod.queue())), isPreempted(unit))).toList());
    }
    return explained;
  }

  private String reasonFor(PricedUnit unit, QueueShare queue, ReclaimCheck first, VictimSet earlier) {
    if (isPreempted(unit)) {
      return "it has a lower priority in queue " + own.name();
    }
    // If a queue is above its share of memory alone, the order by GPUs is not the one that allows its victims.
    ReclaimCheck inTurn = first.withTaken(queue.path(), level -> ShareAmounts.of(earlier.takenFrom(level.name())));
    String ground = (inTurn.mayTakeFrom(queue) ? inTurn : first).explainTakingFrom(queue);
    String whole = unit.unit().endsJob() ? "PodGroup" : "subgroup";
    return unit.pods().size() == 1 ? ground : ground + "; the whole " + whole + " is evicted, because it would fall below minMember";
  }
}
