package io.berth.whatif.internal.rules;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The merge of trees of maps and lists. Objects merge by key; list items with the same {@code name} merge, and others are appended. */
final class Overlays {
  private Overlays() {}

  static Map<Object, Object> merge(Map<?, ?> base, Map<?, ?> overlay) {
    Map<Object, Object> merged = new LinkedHashMap<>(base);
    overlay.forEach((key, value) -> merged.merge(key, value, Overlays::mergeValues));
    return merged;
  }

  private static Object mergeValues(Object base, Object overlay) {
    if (base instanceof Map<?, ?> first && overlay instanceof Map<?, ?> second) {
      return merge(first, second);
    }
    if (base instanceof List<?> first && overlay instanceof List<?> second) {
      Map<Object, Object> byName = new LinkedHashMap<>();
      Stream.concat(first.stream(), second.stream()).filter(Objects::nonNull).forEach(item -> byName.merge(
          item instanceof Map<?, ?> map && map.get("name") instanceof String name ? name : new Object(), item, Overlays::mergeValues));
      return List.copyOf(byName.values());
    }
    return overlay;
  }
}
