package io.berth.whatif.internal.rules;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.runtime.CelEvaluationListener;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The work that the expressions of one entry of a rule may do for one object. Each step costs, and so does each character and element
 * that it creates, since a few steps can double a value until memory is full. CEL's own limit counts only iterations.
 */
final class CostBudget {
  static final String EXCEEDED = "takes more than 5 million steps, or creates more than 50 MB; simplify the expression";

  private static final long LIMIT = 50_000_000;
  private static final int STEP = 10;

  private long cost;

  /** Returns the operands whose sizes multiply in the result of {@code replace} and {@code join}: the earlier one by the later one. */
  static Map<Long, Long> factors(CelAbstractSyntaxTree ast) {
    Map<Long, Long> factors = new HashMap<>();
    CelNavigableAst.fromAst(ast).getRoot().allNodes().map(CelNavigableExpr::expr).filter(node -> node.getKind() == Kind.CALL)
        .map(CelExpr::call).forEach(call -> {
          int inserted = call.function().equals("replace") ? 1 : call.function().equals("join") ? 0 : -1;
          if (inserted >= 0 && inserted < call.args().size()) {
            call.target().ifPresent(target -> factors.put(call.args().get(inserted).id(), target.id()));
          }
        });
    return factors;
  }

  /** Returns the listener for one evaluation, which it ends with an exception when the budget is spent. */
  CelEvaluationListener listener(Map<Long, Long> factors) {
    Map<Long, Long> sizes = new HashMap<>();
    factors.values().forEach(operand -> sizes.put(operand, 0L));
    return (step, value) -> {
      spend(STEP);
      sizes.replace(step.id(), size(value));
      Long other = factors.get(step.id());
      if (other != null) {
        spend(sizes.getOrDefault(other, 0L) * size(value));
      }
      if (step.getKind() == Kind.LIST || step.getKind() == Kind.MAP) {
        spendOnAllOf(value);
      } else if (step.getKind() == Kind.CALL && isNewValue(step.call())) {
        spend(value instanceof Collection<?> ? STEP * size(value) : size(value));
      }
    };
  }

  boolean isSpent() {
    return cost > LIMIT;
  }

  /** A macro appends to its accumulator in place, and a condition passes an operand on. */
  private static boolean isNewValue(CelExpr.CelCall call) {
    return !call.function().equals("_?_:_") && (call.args().isEmpty() || !call.args().get(0).identOrDefault().name().startsWith("@"));
  }

  private void spendOnAllOf(Object value) {
    spend(STEP);
    if (value instanceof Map<?, ?> map) {
      map.values().forEach(this::spendOnAllOf);
    } else if (value instanceof Collection<?> elements) {
      elements.forEach(this::spendOnAllOf);
    } else {
      spend(size(value));
    }
  }

  private static long size(Object value) {
    return value instanceof String text ? text.length() : value instanceof Collection<?> elements ? elements.size() : 0;
  }

  private void spend(long amount) {
    cost += amount;
    if (isSpent()) {
      throw new IllegalArgumentException(EXCEEDED);
    }
  }
}
