package io.berth.cluster;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Makes the objects of a watch share their equal strings, which are a third of a pod's memory. It remembers one recent string for each
 * hash slot, so its own size is fixed. Not thread-safe.
 */
final class SharedStrings {
  private static final int SLOTS = 4096;
  private static final int MAX_LENGTH = 512;

  private final @Nullable JsonNode[] recent = new JsonNode[SLOTS];

  /** Returns the tree with each string replaced by an equal one that was seen recently, if there is one. Modifies the tree. */
  JsonNode share(JsonNode tree) {
    if (tree instanceof ObjectNode object) {
      object.properties().forEach(field -> field.setValue(share(field.getValue())));
    } else if (tree instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        array.set(i, share(array.get(i)));
      }
    } else if (tree.isString() && tree.stringValue().length() <= MAX_LENGTH) {
      int slot = tree.hashCode() & (SLOTS - 1);
      JsonNode known = recent[slot];
      if (known != null && known.equals(tree)) {
        return known;
      }
      recent[slot] = tree;
    }
    return tree;
  }
}
