package io.berth.solver.cpsat;

import com.google.ortools.sat.CpModel;
import com.google.ortools.sat.IntVar;
import com.google.ortools.sat.LinearExpr;
import com.google.ortools.sat.LinearExprBuilder;
import com.google.ortools.sat.Literal;
import io.berth.opsche.snapshot.TopologyRule;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One topology rule as conditions on the final placement. Every valid plan meets them, so bounds and proofs hold. Affinity and spread also
 * depend on the order of arrival, which the local search finds afterwards.
 */
final class TopologyConstraints {
  private final CpModel model;
  private final TopologyRule rule;
  private final List<PodVariables> pods;
  /** The final number of members in each domain. */
  private final IntVar[] members;

  private TopologyConstraints(CpModel model, Variables variables, TopologyRule rule) {
    this.model = model;
    this.rule = rule;
    pods = variables.pods();
    members = count(pod -> true);
  }

  static void add(CpModel model, Variables variables, TopologyRule rule) {
    if (rule.subjects().allMatch(pod -> variables.pods().get(pod).arrivals().isEmpty())) {
      return;
    }
    var constraints = new TopologyConstraints(model, variables, rule);
    switch (rule.kind()) {
      case APART -> constraints.addApart();
      case TOGETHER -> constraints.addTogether();
      case SPREAD -> constraints.addSpread();
    }
  }

  private void addApart() {
    forEachArrival((self, domain, chosen) -> model.addLessOrEqual(members[domain], self).onlyEnforceIf(chosen));
  }

  /** A subject joins a member that stays or that is free to go anywhere. If no member stays, one domain can be founded. */
  private void addTogether() {
    Set<Integer> subjects = rule.subjects().boxed().collect(Collectors.toSet());
    IntVar[] anchors = count(pod -> !subjects.contains(pod));
    LinearExpr staying = LinearExpr.sum(count(pod -> false));
    Literal[] founded = Stream.generate(() -> model.newBoolVar("")).limit(members.length).toArray(Literal[]::new);
    model.addAtMostOne(founded);
    for (int domain = 0; domain < founded.length; domain++) {
      model.addEquality(staying, 0).onlyEnforceIf(founded[domain]);
      model.addGreaterOrEqual(members[domain], founded[domain]);
    }
    forEachArrival(
        (self, domain, chosen) -> model.addGreaterOrEqual(LinearExpr.newBuilder().add(anchors[domain]).add(founded[domain]), chosen));
  }

  /** The last subject to arrive in a domain finds at least the staying members and the other subjects, and the minimum only grows. */
  private void addSpread() {
    Set<Integer> subjects = rule.subjects().boxed().collect(Collectors.toSet());
    IntVar[] checked = count(subjects::contains);
    IntVar smallest = model.newIntVar(0, members.length < rule.minDomains() ? 0 : pods.size(), "");
    Stream.of(members).forEach(count -> model.addLessOrEqual(smallest, count));
    LinearExpr limit = LinearExpr.affine(smallest, 1, rule.maxSkew());
    forEachArrival((self, domain, chosen) -> model.addLessOrEqual(checked[domain], limit).onlyEnforceIf(chosen));
  }

  /** Counts in each domain the members that stay, and those of the selected members that arrive. */
  private IntVar[] count(IntPredicate arriving) {
    List<LinearExprBuilder> sums = Stream.generate(LinearExpr::newBuilder).limit(rule.domainCount()).toList();
    rule.members().forEach(pod -> pods.get(pod).forEachPosition((node, chosen) -> {
      if (rule.domain(node) != TopologyRule.NO_DOMAIN && (node == pods.get(pod).home() || arriving.test(pod))) {
        sums.get(rule.domain(node)).add(chosen);
      }
    }));
    return sums.stream().map(sum -> {
      IntVar count = model.newIntVar(0, pods.size(), "");
      model.addEquality(count, sum);
      return count;
    }).toArray(IntVar[]::new);
  }

  private void forEachArrival(Condition condition) {
    rule.subjects().forEach(pod -> pods.get(pod).arrivals().forEach((node, chosen) -> {
      if (rule.domain(node) != TopologyRule.NO_DOMAIN) {
        condition.add(rule.isMember(pod) ? 1 : 0, rule.domain(node), chosen);
      } else if (rule.kind() != TopologyRule.Kind.APART) {
        model.addEquality(chosen, 0);
      }
    }));
  }

  private interface Condition {
    /** Adds the condition for a subject's arrival; {@code self} is 1 if the subject is a member, and 0 otherwise. */
    void add(int self, int domain, Literal chosen);
  }
}
