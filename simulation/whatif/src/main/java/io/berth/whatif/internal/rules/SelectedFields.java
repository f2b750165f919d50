package io.berth.whatif.internal.rules;

import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The fields that the expressions of workload rules may read. A dump keeps their text, so that a rule needs no list of its own.
 *
 * <p>The names come from the syntax, and so hold for every branch that an object may take after {@code --apply}. {@code gpu.name} selects
 * the field {@code name} below {@code gpu}. After a variable or a computed step the parent is unknown, so the name counts below any. A text
 * constant may become a key, and {@code conf['spark.' + role + '.memory']} selects all keys of that pattern. A field is kept for its own
 * text and not for its entries: a rule that reads one Spark setting must not keep the others. The exception is a map that the rule copies
 * whole to a place whose entries a pod would keep too, as in {@code 'nodeSelector': spec.placement}.
 */
final class SelectedFields {
  private static final String ANY_PARENT = "";
  private static final String ANY_TEXT = ".*";
  private static final Set<String> PARTS = Set.of("metadata", "spec", "status");
  private static final Set<String> SELECTIONS = Set.of("_?._", "_[_]", "_[?_]");

  /** The fields of a pod template that consist of labels, amounts or constants. */
  private static final Set<String> KEPT_MAPS =
      Set.of("labels", "matchLabels", "nodeSelector", "requests", "limits", "overhead", "tolerations");

  /** The functions whose result consists of their operands. */
  private static final Set<String> PASSING = Set.of("orValue", "or", "dyn", "merged", "_+_");

  private final Map<String, Set<String>> parentsByField = new HashMap<>();
  private final List<Pattern> computedKeys = new ArrayList<>();
  private final Set<String> copiedMaps = new HashSet<>();

  /** The values in the maps that the expressions create, by key. Such a key is an alias, and need not be the name of a field. */
  private final Map<String, List<CelExpr>> aliases = new HashMap<>();

  /** The step from an operand to one of its fields. */
  private record Selection(CelExpr operand, String field) {}

  SelectedFields(Collection<Rule> rules) {
    List<CelNavigableExpr> nodes = rules.stream().flatMap(Rule::expressions)
        .flatMap(expression -> CelNavigableAst.fromAst(expression.syntax()).getRoot().allNodes()).toList();
    for (CelNavigableExpr node : nodes) {
      for (CelExpr.CelMap.Entry entry : node.expr().mapOrDefault().entries()) {
        Optional.ofNullable(text(entry.key())).ifPresent(key -> aliases.computeIfAbsent(key, _ -> new ArrayList<>()).add(entry.value()));
      }
    }
    nodes.forEach(this::read);
    KEPT_MAPS.forEach(key -> aliases.getOrDefault(key, List.of()).forEach(this::readWhole));
    rules.stream().flatMap(rule -> rule.pods().stream()).forEach(pods -> readWhole(pods.labels().syntax().getExpr()));
  }

  /** Returns whether an expression may read the text of this field. */
  boolean includes(String parent, String field) {
    Set<String> parents = parentsByField.getOrDefault(field, Set.of());
    // A rule reads the value of one variable of an environment, but all of them would be kept.
    boolean belowAny = parents.contains(ANY_PARENT) && !field.equals("value");
    return belowAny || parents.contains(parent) || copiedMaps.contains(parent)
        || computedKeys.stream().anyMatch(key -> key.matcher(field).matches());
  }

  /** Notes the fields that may become the value of this expression, or a part of it, with all their entries. */
  private void readWhole(CelExpr expr) {
    Selection selection = selection(expr);
    CelExpr.CelCall call = expr.callOrDefault();
    if (selection != null) {
      if (copiedMaps.add(selection.field)) {
        aliases.getOrDefault(selection.field, List.of()).forEach(this::readWhole);
      }
    } else if (call.function().equals("_?_:_")) {
      call.args().stream().skip(1).forEach(this::readWhole);
    } else if (PASSING.contains(call.function())) {
      call.target().ifPresent(this::readWhole);
      call.args().forEach(this::readWhole);
    } else {
      expr.listOrDefault().elements().forEach(this::readWhole);
    }
  }

  private void read(CelNavigableExpr node) {
    CelExpr expr = node.expr();
    Selection selection = selection(expr);
    String constant = text(expr);
    String function = expr.callOrDefault().function();
    if (selection != null) {
      add(parentName(selection.operand), selection.field);
    } else if (constant != null && !node.parent().map(parent -> isKeyOf(parent.expr(), constant)).orElse(false)) {
      add(ANY_PARENT, constant);
    } else if (SELECTIONS.contains(function)) {
      addComputed(pattern(expr.call().args().getLast()));
    } else if (function.equals("startsWith")) {
      addComputed(pattern(expr.call().args().getLast()) + ANY_TEXT);
    }
  }

  private void add(String parent, String field) {
    parentsByField.computeIfAbsent(field, _ -> new HashSet<>()).add(parent);
  }

  /** A pattern without a constant part would keep everything. */
  private void addComputed(String pattern) {
    if (!pattern.replace(ANY_TEXT, "").isEmpty()) {
      computedKeys.add(Pattern.compile(pattern));
    }
  }

  private String parentName(CelExpr operand) {
    Selection selection = selection(operand);
    if (selection != null) {
      return aliases.containsKey(selection.field) ? ANY_PARENT : selection.field;
    }
    String variable = operand.identOrDefault().name();
    return PARTS.contains(variable) ? variable : ANY_PARENT;
  }

  private static boolean isKeyOf(CelExpr parent, String constant) {
    return selection(parent) != null || parent.mapOrDefault().entries().stream().anyMatch(entry -> constant.equals(text(entry.key())));
  }

  /** Recognises {@code a.b}, {@code a.?b}, {@code a['b']} and {@code a[?'b']}. */
  private static @Nullable Selection selection(CelExpr expr) {
    if (expr.getKind() == Kind.SELECT) {
      return new Selection(expr.select().operand(), expr.select().field());
    }
    CelExpr.CelCall call = expr.callOrDefault();
    String field = SELECTIONS.contains(call.function()) ? text(call.args().getLast()) : null;
    return field == null ? null : new Selection(call.args().getFirst(), field);
  }

  /** Returns the regular expression for the texts that a concatenation can give. */
  private static String pattern(CelExpr expr) {
    String constant = text(expr);
    if (constant != null) {
      return constant.isEmpty() ? "" : Pattern.quote(constant);
    }
    CelExpr.CelCall call = expr.callOrDefault();
    return call.function().equals("_+_") ? pattern(call.args().getFirst()) + pattern(call.args().getLast()) : ANY_TEXT;
  }

  private static @Nullable String text(CelExpr expr) {
    CelConstant constant = expr.constantOrDefault();
    return constant.getKind() == CelConstant.Kind.STRING_VALUE ? constant.stringValue() : null;
  }
}
