package io.berth.whatif.internal.rules;

import io.berth.framework.config.ArgsReader;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.ModelJson;
import io.berth.whatif.internal.rules.PodRule.Group;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.DeserializationFeature;

/**
 * The rule for a custom kind.
 *
 * @param file the name of the file that has the rule
 * @param ref the kind and name of another object that the rule reads
 * @param vars values that several expressions share
 * @param inactive the reason why an object has no pods now, or an empty text
 * @param guesses the settings of an object that change its pods, but are not simulated
 */
record Rule(String file, Expression ref, Expression vars, Expression inactive, List<Expression> guesses, List<PodRule> pods,
    Expression minimum, Expression requiredKey, Expression preferredKey) {
  /**
   * The minimum of all pods of an object together, and the node labels whose values they must or should share.
   *
   * @param annotatedMinimum the object's annotation {@value AnnotationKeys#MIN_MEMBER}, or an empty text
   */
  record Gang(long minimum, String requiredKey, String preferredKey, String annotatedMinimum) {}

  /**
   * The pods that an object asks for.
   *
   * @param inactive the reason why all groups are empty; empty if the rule gives none
   */
  record Pods(List<Group> groups, String inactive, Gang gang) {}

  static Rule read(String file, ArgsReader entry) {
    return new Rule(file, PodRule.field(entry, "ref", "{}"), PodRule.field(entry, "vars", "{}"), PodRule.field(entry, "inactive", "''"),
        entry.strings("guesses").stream().map(text -> new Expression(entry.path("guesses"), text)).toList(),
        entry.objects("pods").stream().map(PodRule::read).toList(), PodRule.field(entry, "minimum", "0"),
        PodRule.field(entry, "requiredTopologyKey", kaiLevel("required")),
        PodRule.field(entry, "preferredTopologyKey", kaiLevel("preferred")));
  }

  /** KAI's pod-grouper reads these annotations on an owner of any kind. A level is named by its node label. */
  private static String kaiLevel(String strength) {
    return "metadata.?annotations['kai.scheduler/topology-" + strength + "-placement'].orValue('')";
  }

  boolean hasReference() {
    return !ref.isText("{}");
  }

  Stream<Expression> expressions() {
    return Stream.of(Stream.of(ref, vars, inactive, minimum, requiredKey, preferredKey), guesses.stream(),
        pods.stream().flatMap(PodRule::expressions)).flatMap(Function.identity());
  }

  /**
   * Evaluates the expressions on an object; throws an {@link IllegalArgumentException} if one fails.
   *
   * @param objects returns the object of a kind and name, or an empty map
   */
  Pods podsOf(Object object, BiFunction<String, String, Object> objects) {
    Map<?, ?> tree = tree(object);
    var budget = new CostBudget();
    Map<String, Object> variables = variables(tree, objects, budget);
    String reason = inactive.evaluate(variables, budget, String.class, "text");
    Stream<Group> groups = pods.stream().flatMap(entry -> entry.groups(variables).stream());
    var gang = new Gang(minimum.evaluate(variables, budget, Long.class, "a whole number"),
        requiredKey.evaluate(variables, budget, String.class, "text"), preferredKey.evaluate(variables, budget, String.class, "text"),
        annotatedMinimum(tree));
    return new Pods((reason.isEmpty() ? groups : groups.map(Group::withoutPods)).toList(), reason, gang);
  }

  /** Returns the guesses of an object, which has none while it is inactive. It takes and throws the same as {@link #podsOf}. */
  List<String> guessesOf(Object object, BiFunction<String, String, Object> objects) {
    if (guesses.isEmpty()) {
      return List.of();
    }
    var budget = new CostBudget();
    Map<String, Object> variables = variables(tree(object), objects, budget);
    return inactive.evaluate(variables, budget, String.class, "text").isEmpty()
        ? guesses.stream().flatMap(each -> each.texts(variables, budget).stream()).distinct().toList()
        : List.of();
  }

  private Map<String, Object> variables(Map<?, ?> tree, BiFunction<String, String, Object> objects, CostBudget budget) {
    Map<String, Object> variables = new HashMap<>(Map.of("item", Map.of(), "index", 0L, "ref", Map.of(), "vars", Map.of()));
    List.of("metadata", "spec", "status").forEach(part -> variables.put(part, Objects.requireNonNullElse(tree.get(part), Map.of())));
    Map<?, ?> reference = ref.evaluate(variables, budget, Map.class, "an object");
    if (reference.get("kind") instanceof String otherKind && reference.get("name") instanceof String name) {
      variables.put("ref", tree(objects.apply(otherKind, name)));
    }
    variables.put("vars", vars.evaluate(variables, budget, Map.class, "an object"));
    return variables;
  }

  private static String annotatedMinimum(Map<?, ?> object) {
    return object.get("metadata") instanceof Map<?, ?> metadata && metadata.get("annotations") instanceof Map<?, ?> annotations
        ? Objects.toString(annotations.get(AnnotationKeys.MIN_MEMBER), "")
        : "";
  }

  /** Returns the object as maps and lists whose whole numbers are longs, as CEL needs them. */
  private static Map<?, ?> tree(Object object) {
    return ModelJson.shared().readerFor(Map.class).with(DeserializationFeature.USE_LONG_FOR_INTS)
        .readValue(ModelJson.shared().writeValueAsBytes(object));
  }
}
