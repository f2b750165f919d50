package io.berth.queues.internal.search;

import static java.util.Objects.requireNonNull;

import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import io.berth.framework.selector.NodeTaint;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.room.SpreadWinners;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The limit that hard spread constraints put on the places of equal members. Immutable.
 *
 * <p>Members start in the domain that has the fewest pods. The poorest domain can rise only as far as its places reach, and no other may
 * end more than {@code maxSkew} above it. For example, three empty zones have five, two and two places, and the skew is 1. The poorest
 * reach two, so the first zone may use three of its five, and seven members fit.
 *
 * <p>Several constraints are applied one after the other, from the smallest domains to the largest. That is exact if they nest, as nodes
 * and zones do.
 */
final class SpreadLimit {
  private final List<Rule> rules;

  /**
   * One constraint.
   *
   * @param domains by node, for the nodes that the constraint counts
   * @param counts the pods that stay in each domain, or have won room there
   * @param poorestFirst all domains
   */
  private record Rule(SpreadConstraint constraint, String namespace, Map<String, String> domains, Map<String, Integer> counts,
      List<String> poorestFirst) {
    boolean selects(PodInfo pod) {
      return pod.namespace().equals(namespace) && !pod.terminating() && constraint.mergedSelector().matches(pod.labels());
    }
  }

  private SpreadLimit(List<Rule> rules) {
    this.rules = rules;
  }

  /** Returns the member's constraints that count the member itself. Any other is the same for all places, and is left to the trials. */
  static List<SpreadConstraint> constraintsOf(PodInfo member, Handle handle) {
    return member.resizeDeferred() || SchedulerServices.of(handle).rejectionKinds.spreadPluginOf(member).isEmpty() ? List.of()
        : SpreadWinners.hardConstraints(member).filter(constraint -> constraint.mergedSelector().matches(member.labels())).toList();
  }

  /** Returns the limit for members like this one, or {@code null} if they have no such constraint. */
  static @Nullable SpreadLimit of(PodInfo member, Inventory inventory, List<PodInfo> leaving, SpreadWinners winners, StepBudget steps) {
    List<SpreadConstraint> constraints = constraintsOf(member, inventory.handle);
    if (constraints.isEmpty()) {
      return null;
    }
    Set<String> gone = Stream.concat(leaving.stream(), winners.victims().stream()).map(PodInfo::uid).collect(Collectors.toSet());
    List<String> keys = SpreadWinners.hardConstraints(member).map(SpreadConstraint::topologyKey).toList();
    List<NodeInfo> labelled = inventory.snapshot.nodes().stream().filter(node -> node.labels().keySet().containsAll(keys)).toList();
    List<PodInfo> pods = Stream.concat(labelled.stream().flatMap(node -> node.pods().stream()).filter(pod -> !gone.contains(pod.uid())),
        winners.placed().stream().filter(winner -> !inventory.isOnItsNode(winner))).toList();
    steps.read(pods.size() * constraints.size());
    boolean comparisons = inventory.handle.featureGates().enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS);
    return new SpreadLimit(constraints.stream().map(constraint -> count(constraint, member, labelled, pods, comparisons))
        .sorted(Comparator.comparingInt(rule -> -rule.poorestFirst.size())).toList());
  }

  private static Rule count(SpreadConstraint constraint, PodInfo member, List<NodeInfo> nodes, List<PodInfo> pods, boolean comparisons) {
    var rule = new Rule(constraint, member.namespace(), new HashMap<>(), new TreeMap<>(), new ArrayList<>());
    for (NodeInfo node : nodes) {
      if (isIncluded(node, constraint, member, comparisons)) {
        String domain = requireNonNull(node.labels().get(constraint.topologyKey()));
        rule.domains.put(node.name(), domain);
        rule.counts.put(domain, 0);
      }
    }
    pods.stream().filter(rule::selects).flatMap(pod -> Stream.ofNullable(rule.domains.get(pod.nodeName())))
        .forEach(domain -> rule.counts.merge(domain, 1, Integer::sum));
    rule.counts.entrySet().stream().sorted(Map.Entry.comparingByValue()).forEach(domain -> rule.poorestFirst.add(domain.getKey()));
    return rule;
  }

  private static boolean isIncluded(NodeInfo node, SpreadConstraint constraint, PodInfo member, boolean comparisons) {
    return (!constraint.honorNodeAffinity() || member.requiredNodeAffinity().matches(node.name(), node.labels()))
        && (!constraint.honorNodeTaints()
            || member.tolerations().firstUntolerated(node.taints(), NodeTaint::preventsScheduling, comparisons) == null);
  }

  /** Returns whether evicting the pod lowers a count. */
  boolean counts(PodInfo pod) {
    return rules.stream().anyMatch(rule -> rule.selects(pod));
  }

  /**
   * Applies the limit.
   *
   * @param places by node, in the order in which members take them
   * @param victims the victims that the limit {@linkplain #counts counts}
   */
  Seats seats(Map<String, Integer> places, Collection<PodInfo> victims) {
    return new Seats(places, victims);
  }

  /** The places that members can really use. */
  final class Seats {
    private final Map<String, Integer> usable;
    private final List<Tally> tallies = new ArrayList<>();

    private Seats(Map<String, Integer> places, Collection<PodInfo> victims) {
      usable = new LinkedHashMap<>(places);
      usable.keySet().removeIf(node -> rules.stream().anyMatch(rule -> !rule.domains.containsKey(node)));
      for (Rule rule : rules) {
        var tally = new Tally(rule, victims);
        tally.trim(usable);
        tallies.add(tally);
      }
    }

    int count() {
      return usable.values().stream().mapToInt(places -> places).sum();
    }

    /** Returns whether a further place on the node is of no use until a poorer domain has got one. */
    boolean isFull(String node) {
      return tallies.stream().anyMatch(tally -> tally.isFull(node));
    }

    /** Returns the nodes of up to so many members, in an order in which each of them passes the constraints. Call it once. */
    List<String> take(int members) {
      List<String> taken = new ArrayList<>();
      while (taken.size() < members) {
        String node = poorestOpenNode();
        if (node == null) {
          break;
        }
        taken.add(node);
        usable.merge(node, -1, Integer::sum);
        tallies.forEach(tally -> tally.add(node, 1));
      }
      return taken;
    }

    private @Nullable String poorestOpenNode() {
      Stream<String> open = usable.entrySet().stream().filter(node -> node.getValue() > 0).map(Map.Entry::getKey);
      Comparator<String> poorestFirst = Comparator.comparingInt(node -> 0);
      for (Tally tally : tallies) {
        int ceiling = tally.ceilingWith(Map.of());
        open = open.filter(node -> tally.countAround(node) < ceiling);
        poorestFirst = Comparator.<String>comparingInt(tally::countAround).thenComparing(poorestFirst);
      }
      return open.min(poorestFirst).orElse(null);
    }
  }

  /** The counts of one constraint, as victims and members change them. */
  private static final class Tally {
    private final Rule rule;
    private final Map<String, Integer> changes = new HashMap<>();

    /** The places of each domain, after the earlier constraints. */
    private final Map<String, Integer> places = new HashMap<>();

    private int highest;

    Tally(Rule rule, Collection<PodInfo> victims) {
      this.rule = rule;
      victims.stream().filter(victim -> rule.selects(victim) && rule.domains.containsKey(victim.nodeName()))
          .forEach(victim -> add(victim.nodeName(), -1));
    }

    private String domainOf(String node) {
      return requireNonNull(rule.domains.get(node));
    }

    void add(String node, int pods) {
      changes.merge(domainOf(node), pods, Integer::sum);
    }

    private int countIn(String domain) {
      return rule.counts.getOrDefault(domain, 0) + changes.getOrDefault(domain, 0);
    }

    int countAround(String node) {
      return countIn(domainOf(node));
    }

    /** Returns the most pods that a domain may have once these further ones run. Too few domains count as an empty one. */
    int ceilingWith(Map<String, Integer> further) {
      Stream<String> poorestOfRest =
          rule.poorestFirst.stream().filter(domain -> !changes.containsKey(domain) && !further.containsKey(domain)).limit(1);
      int least = Stream.of(changes.keySet().stream(), further.keySet().stream(), poorestOfRest).flatMap(domains -> domains)
          .mapToInt(domain -> countIn(domain) + further.getOrDefault(domain, 0)).min().orElse(0);
      return (rule.poorestFirst.size() < rule.constraint.minDomains() ? 0 : least) + rule.constraint.maxSkew();
    }

    /** Takes away the places that would lift their domain above the ceiling. */
    void trim(Map<String, Integer> byNode) {
      byNode.forEach((node, count) -> places.merge(domainOf(node), count, Integer::sum));
      highest = ceilingWith(places);
      Map<String, Integer> kept = new HashMap<>();
      byNode.replaceAll((node, count) -> {
        String domain = domainOf(node);
        int allowed = Math.max(0, Math.min(count, highest - countIn(domain) - kept.getOrDefault(domain, 0)));
        kept.merge(domain, allowed, Integer::sum);
        return allowed;
      });
    }

    boolean isFull(String node) {
      String domain = rule.domains.get(node);
      return domain == null || countIn(domain) + places.getOrDefault(domain, 0) >= highest;
    }
  }
}
