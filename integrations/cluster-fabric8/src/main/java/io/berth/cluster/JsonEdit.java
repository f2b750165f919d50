package io.berth.cluster;

import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Applies a change of a bean to the stored JSON of its object, which may have fields that the bean's class lacks. */
final class JsonEdit {
  /** The members by which Kubernetes APIs commonly identify the elements of a list. */
  private static final List<String> KEYS = List.of("name", "type", "uid", "key", "driver", "pool", "device", "shareID");

  private JsonEdit() {}

  /**
   * Returns the stored value with the change applied. No argument is modified.
   *
   * @param before the stored value as the bean's class shows it
   * @param after the changed value as the bean's class shows it
   */
  static JsonNode apply(JsonNode stored, JsonNode before, JsonNode after) {
    if (before.equals(after)) {
      return stored;
    }
    if (stored instanceof ObjectNode object && after.isObject()) {
      return applyToObject(object, before, after);
    }
    if (stored instanceof ArrayNode array && after.isArray() && array.size() == before.size()) {
      int[] origins = origins(List.copyOf(before.values()), List.copyOf(after.values()));
      ArrayNode edited = array.arrayNode();
      for (int i = 0; i < origins.length; i++) {
        JsonNode element = after.get(i);
        edited.add(origins[i] < 0 || !element.isContainer() ? element : apply(array.get(origins[i]), before.get(origins[i]), element));
      }
      return edited;
    }
    return after;
  }

  private static JsonNode applyToObject(ObjectNode stored, JsonNode before, JsonNode after) {
    ObjectNode edited = stored.objectNode().setAll(stored);
    before.propertyNames().stream().filter(name -> !after.has(name)).forEach(edited::remove);
    for (String name : after.propertyNames()) {
      if (!before.path(name).equals(after.path(name))) {
        edited.set(name, apply(stored.path(name), before.path(name), after.path(name)));
      }
    }
    return edited;
  }

  /**
   * Returns for each element of a changed list the index that it had before, or -1 if it is new. Equal elements are paired first, then
   * those with equal keys; elements without keys are paired by position.
   */
  static int[] origins(List<JsonNode> before, List<JsonNode> after) {
    int[] origins = new int[after.size()];
    Arrays.fill(origins, -1);
    boolean[] taken = new boolean[before.size()];
    pair(origins, taken, (from, to) -> before.get(from).equals(after.get(to)));
    pair(origins, taken, (from, to) -> haveSameKeys(before.get(from), after.get(to), from.equals(to)));
    return origins;
  }

  private static void pair(int[] origins, boolean[] taken, BiPredicate<Integer, Integer> same) {
    for (int to = 0; to < origins.length; to++) {
      for (int from = 0; from < taken.length && origins[to] < 0; from++) {
        if (!taken[from] && same.test(from, to)) {
          taken[from] = true;
          origins[to] = from;
        }
      }
    }
  }

  private static boolean haveSameKeys(JsonNode a, JsonNode b, boolean samePosition) {
    return KEYS.stream().allMatch(key -> a.path(key).equals(b.path(key))) && (samePosition || KEYS.stream().anyMatch(a::has));
  }
}
