package io.berth.resize.plugins.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Code;
import io.berth.framework.Status;
import io.berth.framework.disruption.internal.Loss;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ReclaimCheck;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.reasons.ReclaimRefusals;
import io.berth.resize.queues.CapacityCheck;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The search for the node on which one pod reclaims at the lowest cost.
 *
 * <p>Under KAI's rules the cost is the rank of the queue that gives, so the nodes with the first few victims are compared. The least lost work
 * can be on any node. That search therefore guesses each node's victims by arithmetic, tries the nodes in the order of these guesses, and
 * stops when no guess is below the best result.
 */
final class PodReclaim {
  /** Nodes are tried in the order of their best victims, so few need to be compared. */
  private static final int COMPARED_NODES = 8;
  private static final int VICTIMS_ON_OTHER_NODES = 256;
  private static final Comparator<Option> CHEAPER = Comparator.comparingLong(Option::lastResorts).thenComparingInt(Option::lastDonor)
      .thenComparingInt(Option::highestPriority).thenComparing(Option::loss).thenComparingLong(Option::leaders)
      .thenComparing(option -> option.released(QueueResource.GPU))
      .thenComparingInt(option -> option.victims.uids().size()).thenComparing(option -> option.released(QueueResource.CPU));
  private static final Comparator<Option> LOSES_LESS =
      Comparator.comparingLong(Option::lastResorts).thenComparingInt(Option::highestPriority).thenComparing(Option::loss);

  private final SchedulerQueues queues;
  private final ReclaimRound round;
  private final Asker asker;
  private final ReclaimRules rules;
  private final ReclaimCheck check;
  private final SharedFairShare shared;
  /** Only with {@code leastLostWork}. */
  private final @Nullable VictimPrices prices;
  /** The queues that may give, numbered by their {@link GiverOrder}. */
  private final Map<QueueShare, Integer> donors;
  private @Nullable List<Candidate> underLimits;
  private boolean fitsAlready;

  record Option(String node, VictimSet victims, long lastResorts, int lastDonor, int highestPriority, long leaders, Loss loss) {
    BigDecimal released(QueueResource resource) {
      return VictimSet.charges(victims.stream()).get(resource);
    }
  }

  PodReclaim(SharedFairShare shared, ReclaimRound round, Asker asker) {
    this.queues = shared.queues;
    this.round = round;
    this.asker = asker;
    this.rules = new ReclaimRules(shared, round, asker);
    this.shared = shared;
    this.prices = shared.args.savesWork() ? new VictimPrices(queues, round, rules, asker) : null;
    check = round.checkOfJob(asker, asker.demand(queues, ""));
    donors = GiverOrder.ofQueues(round.candidates().giversBy(check), shared, check);
    round.spend(1 + shared.shares.byName().size() / 10);
  }

  boolean isFutile() {
    boolean futile = queues.planned().leaving().isEmpty() && allCandidates().findAny().isEmpty();
    round.spend(futile && prices != null ? prices.count() / 10 : 0);
    return futile;
  }

  @Nullable ReclaimChoice find() {
    if (isFutile()) {
      return null;
    }
    List<PodInfo> leaving = queues.planned().leaving();
    List<String> ofGang = round.allowedNodes(asker); // the member of a gang also needs a node if it fits, since it waits for the others
    List<String> names = ofGang != null
        ? ofGang
        : asker.isResize() ? List.of(asker.pod().nodeName()) : round.snapshot().nodes().stream().map(NodeInfo::name).toList();
    Map<String, Status> statuses = queues.nodeTrial(trial -> trial.fits(asker.pod(), names));
    round.spend(names.size() / 10);
    List<String> withRoom = names.stream().filter(name -> requireNonNull(statuses.get(name)).isSuccess()).toList();
    CapacityCheck capacity = queues.planned().newCapacityCheck();
    fitsAlready = ofGang == null
        && withRoom.stream().anyMatch(name -> asker.isResize() || capacity.hold(asker.counted(), name) == null);
    if (fitsAlready) {
      return null;
    }
    Set<String> nodes = new LinkedHashSet<>(List.of(asker.pod().nominatedNodeName()));
    leaving.forEach(pod -> nodes.add(pod.nodeName()));
    withRoom.stream().limit(ofGang == null ? COMPARED_NODES : withRoom.size()).forEach(nodes::add);
    Predicate<String> usable = name -> statuses.containsKey(name) && statuses.get(name).code() != Code.UNSCHEDULABLE_AND_UNRESOLVABLE;
    for (String name : nodes) {
      if (usable.test(name) && on(name).find(List.of()) != null) {
        return new ReclaimChoice(asker.pod(), asker.queue().name(), name, List.of());
      }
    }
    Iterator<String> inOrder =
        Stream.concat(allCandidates().map(pod -> pod.pod().nodeName()), nodes.stream()).distinct().filter(usable).iterator();
    Option best = prices == null ? cheapest(inOrder) : leastLostWork(nodes, usable, inOrder);
    return best == null ? null : new ReclaimChoice(asker.pod(), asker.queue().name(), best.node, best.victims.explained());
  }

  private @Nullable Option cheapest(Iterator<String> nodes) {
    Option best = null;
    int compared = 0;
    while (nodes.hasNext() && compared < COMPARED_NODES && !(best != null && round.isExhausted())) {
      Option option = option(nodes.next());
      if (option != null) {
        best = best == null || CHEAPER.compare(option, best) < 0 ? option : best;
        compared += option.lastResorts == 0 ? 1 : 0;
      }
    }
    return best;
  }

  /**
   * Returns the option that loses least.
   *
   * @param changed the nodes whose guesses may be too high, because pods leave them
   * @param all the nodes to try if no guess leads to a result
   */
  private @Nullable Option leastLostWork(Set<String> changed, Predicate<String> usable, Iterator<String> all) {
    Set<String> tried = new HashSet<>();
    Option best = null;
    for (List<Option> guesses : List.of(guesses(changed.stream().filter(usable)), round.guessesFor(asker, this::guessAllNodes))) {
      for (Option guess : guesses) {
        if (best != null && (round.isExhausted() || LOSES_LESS.compare(best, guess) <= 0)) {
          break;
        }
        Option option = usable.test(guess.node) && tried.add(guess.node) ? option(guess.node) : null;
        best = option != null && (best == null || LOSES_LESS.compare(option, best) < 0) ? option : best;
      }
    }
    while (best == null && all.hasNext()) {
      String name = all.next();
      best = tried.add(name) ? option(name) : null;
    }
    return best;
  }

  private List<Option> guessAllNodes() {
    return guesses(allCandidates().map(pod -> pod.pod().nodeName()).distinct());
  }

  private List<Option> guesses(Stream<String> nodes) {
    List<Option> guesses = nodes.flatMap(name -> {
      BigDecimal lackingGpus = lackingGpus(node(name));
      var search = new NodeReclaim(queues, round, asker, rules, node(name));
      return Stream.ofNullable(bestOfOrders(name, search, pods -> search.guess(pods, lackingGpus)));
    }).sorted(LOSES_LESS.thenComparing(CHEAPER)).toList();
    round.spend(guesses.size() / 10);
    return guesses;
  }

  private BigDecimal lackingGpus(NodeInfo node) {
    QueueAmounts staying = node.pods().stream().filter(pod -> !queues.planned().isLeaving(pod))
        .flatMap(pod -> Stream.ofNullable(queues.counted(pod))).map(pod -> queues.accounting().demand(pod, node.name()))
        .reduce(QueueAmounts.ZERO, QueueAmounts::plus);
    BigDecimal free = shared.total.offeredBy(node.name()).minus(staying).get(QueueResource.GPU).max(BigDecimal.ZERO);
    return asker.demand(queues, node.name()).get(QueueResource.GPU).subtract(free);
  }

  private @Nullable Option option(String name) {
    return bestOfOrders(name, on(name), pods -> on(name).find(pods));
  }

  /** Runs a search with each order of preference that the policy has. If the first fails, so would the others. */
  private @Nullable Option bestOfOrders(String name, NodeReclaim onNode, Function<List<Candidate>, @Nullable VictimSet> search) {
    List<Candidate> pods = possibleVictims(name, onNode);
    Stream<List<Candidate>> orders =
        prices == null ? Stream.of(pods) : prices.orders().stream().map(order -> pods.stream().sorted(order).toList());
    Option best = null;
    for (List<Candidate> preferred : orders.distinct().map(this::lastResortsLast).toList()) {
      VictimSet victims = search.apply(preferred);
      if (victims == null) {
        break;
      }
      Option option = describe(name, victims);
      best = best == null || LOSES_LESS.compare(option, best) < 0 ? option : best;
    }
    return best;
  }

  /** Returns the pods of a node in the order of their givers, and then those of other nodes that would ease a limit. */
  private List<Candidate> possibleVictims(String name, NodeReclaim search) {
    List<Candidate> here = node(name).pods().stream().flatMap(pod -> Stream.ofNullable(round.candidates().get(pod)))
        .filter(pod -> donors.containsKey(pod.queue()) && !queues.planned().isLeaving(pod.pod()))
        .filter(pod -> prices == null || prices.isAllowed(pod)).sorted(round.candidates().leastImportantFirst()).toList();
    Stream<Candidate> elsewhere =
        search.isOverLimit() ? underLimits(search).stream().filter(pod -> !pod.pod().nodeName().equals(name)) : Stream.empty();
    return Stream.concat(GiverOrder.ofPods(here, shared, check).stream(), elsewhere).toList();
  }

  private List<Candidate> lastResortsLast(List<Candidate> pods) {
    Map<Boolean, List<Candidate>> byLastResort = pods.stream().collect(Collectors.partitioningBy(round.newLastResortTest()));
    return Stream.of(false, true).flatMap(last -> requireNonNull(byLastResort.get(last)).stream()).toList();
  }

  private Option describe(String name, VictimSet victims) {
    return new Option(name, victims,
        victims.stream().filter(round.newLastResortTest()).count(),
        victims.stream().mapToInt(pod -> requireNonNull(donors.get(pod.queue()))).max().orElse(0),
        victims.stream().mapToInt(pod -> queues.priority(pod.pod())).max().orElse(Integer.MIN_VALUE),
        victims.stream().filter(pod -> queues.rank(pod.pod()).leader()).count(),
        prices == null ? round.losses().of(victims.stream().map(Candidate::pod).toList()) : prices.of(victims));
  }

  private List<Candidate> underLimits(NodeReclaim search) {
    if (underLimits == null) {
      Stream<Candidate> pods = prices == null ? allCandidates() : allCandidates().sorted(prices.orders().get(0));
      underLimits = pods.filter(search::easesLimit).limit(VICTIMS_ON_OTHER_NODES).toList();
    }
    return underLimits;
  }

  private Stream<Candidate> allCandidates() {
    return donors.keySet().stream().filter(queue -> prices == null || !rules.isProtectedLonger(queue))
        .flatMap(queue -> rules.affordableIn(queue, check).stream())
        .filter(pod -> !queues.planned().isLeaving(pod.pod()) && (prices == null || prices.isAllowed(pod)));
  }

  private NodeInfo node(String name) {
    return requireNonNull(round.snapshot().node(name));
  }

  private NodeReclaim on(String name) {
    round.spend(1);
    return new NodeReclaim(queues, round, asker, rules, node(name));
  }

  /** Returns why {@link #find} found nothing. */
  Refusal refusal() {
    if (fitsAlready) {
      return Refusal.NOT_NEEDED;
    }
    return donors.isEmpty()
        ? ReclaimRefusals.NO_GIVER
        : ReclaimRefusals.noRoom(asker.queue().name(), round.demandOfJob(asker), rules.obstacles());
  }
}
