package io.berth.testserver;

import io.berth.framework.selector.Selector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The namespace, the label selector and the field selector of a list or a watch. Any field with a single value can be selected. */
record Selection(String namespace, Selector labels, List<Predicate<JsonNode>> fields) {
  private static final Pattern COMMA = Pattern.compile("(?<!\\\\),(?![^(]*\\))");
  private static final Pattern COMPARISON = Pattern.compile("([\\w./-]+)\\s*(!=|==|=)\\s*(.*)");
  private static final Pattern SET = Pattern.compile("([\\w./-]+)\\s+(in|notin)\\s*\\((.*)\\)");
  private static final Pattern EXISTENCE = Pattern.compile("(!?)\\s*([\\w./-]+)");

  static Selection of(ApiRequest request) {
    var labels = new LabelSelectorBuilder();
    terms(request.parameter("labelSelector")).forEach(term -> labels.addToMatchExpressions(requirement(term)));
    return new Selection(request.namespace(), Selector.of(labels.build()),
        terms(request.parameter("fieldSelector")).map(Selection::field).toList());
  }

  private static Stream<String> terms(String selector) {
    return COMMA.splitAsStream(selector).map(String::strip).filter(term -> !term.isEmpty());
  }

  private static LabelSelectorRequirement requirement(String term) {
    Matcher comparison = COMPARISON.matcher(term);
    if (comparison.matches()) {
      return new LabelSelectorRequirement(comparison.group(1), comparison.group(2).equals("!=") ? "NotIn" : "In",
          List.of(comparison.group(3)));
    }
    Matcher set = SET.matcher(term);
    if (set.matches()) {
      return new LabelSelectorRequirement(set.group(1), set.group(2).equals("in") ? "In" : "NotIn", terms(set.group(3)).toList());
    }
    Matcher existence = EXISTENCE.matcher(term);
    if (existence.matches()) {
      return new LabelSelectorRequirement(existence.group(2), existence.group(1).isEmpty() ? "Exists" : "DoesNotExist", List.of());
    }
    throw ApiException.badRequest("invalid term in the label selector: " + term);
  }

  private static Predicate<JsonNode> field(String term) {
    Matcher comparison = COMPARISON.matcher(term);
    if (!comparison.matches()) {
      throw ApiException.badRequest("invalid term in the field selector: " + term);
    }
    String pointer = "/" + comparison.group(1).replace('.', '/');
    String value = comparison.group(3).replaceAll("\\\\(.)", "$1");
    Predicate<JsonNode> equal = object -> object.at(pointer).asString("").equals(value);
    return comparison.group(2).equals("!=") ? equal.negate() : equal;
  }

  boolean contains(JsonNode object) {
    Map<String, String> own = new HashMap<>();
    object.at("/metadata/labels").properties().forEach(label -> own.put(label.getKey(), label.getValue().asString("")));
    return (namespace.isEmpty() || namespace.equals(object.at("/metadata/namespace").asString("")))
        && labels.matches(own) && fields.stream().allMatch(field -> field.test(object));
  }
}
