package io.berth.whatif.internal.workload;

import io.berth.simulator.internal.KeptText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The text that a dump omits because it may be secret: all that {@link KeptText} does not keep. Not thread-safe.
 *
 * <p>Each text becomes a numbered placeholder. Equal values get the same number, and other values another, because controllers compare
 * templates: without that, a Deployment would match an old ReplicaSet that differs only in a variable. A number reveals nothing of its
 * value, whereas a short password could be guessed from a hash.
 */
public final class OmittedValues {
  /** The annotation that stands in for the last applied manifest. It has the manifest's fields, and only those values that merges use. */
  static final String APPLIED_FIELDS = "berth.io/applied-fields";

  private static final Pattern PLACEHOLDER = Pattern.compile("<omitted \\d+>");

  private final Map<String, String> placeholders = new HashMap<>();
  private final KeptText kept;
  private final BiFunction<String, String, BiPredicate<String, String>> readByRules;

  /**
   * Creates the numbering of one dump.
   *
   * @param keptFields the further fields that the user has named
   * @param readByRules returns, for an API version and a kind, the test of whether a workload rule reads a field below a parent
   */
  public OmittedValues(Collection<String> keptFields, BiFunction<String, String, BiPredicate<String, String>> readByRules) {
    this.kept = new KeptText(keptFields);
    this.readByRules = readByRules;
  }

  /** Returns a copy of an object's tree with placeholders, and without the annotation of {@code kubectl apply}. */
  public Map<String, @Nullable Object> omitFrom(Map<?, ?> object) {
    String apiVersion = String.valueOf(object.get("apiVersion"));
    String kind = String.valueOf(object.get("kind"));
    BiPredicate<String, String> isRead = readByRules.apply(apiVersion, kind);
    Map<String, @Nullable Object> copy = kept.filter(apiVersion, kind, object, isRead, this::placeholder);
    Map<?, ?> lastApplied = kind.equals("Pod") ? null : lastApplied(object);
    if (lastApplied != null) {
      addAppliedFields(copy, kept.filter(apiVersion, kind, lastApplied, isRead, _ -> "<omitted>"));
    }
    return copy;
  }

  private String placeholder(String text) {
    return placeholders.computeIfAbsent(text, _ -> "<omitted " + (placeholders.size() + 1) + ">");
  }

  private static @Nullable Map<?, ?> lastApplied(Map<?, ?> object) {
    try {
      return ThreeWayMerge.asMap(Fields.get(object, "metadata.annotations")).get(KeptText.LAST_APPLIED) instanceof String manifest
          ? JsonMapper.shared().readValue(manifest, Map.class)
          : null;
    } catch (JacksonException unreadable) {
      return null; // the object then counts as never applied
    }
  }

  /** Without the fields of the last manifest, an applied manifest could not remove one. */
  private static void addAppliedFields(Map<String, @Nullable Object> object, Map<?, ?> manifest) {
    var annotations = new LinkedHashMap<Object, @Nullable Object>(ThreeWayMerge.asMap(Fields.get(object, "metadata.annotations")));
    annotations.put(APPLIED_FIELDS, JsonMapper.shared().writeValueAsString(fieldsOf(manifest, false)));
    object.put("metadata",
        copyOf(ThreeWayMerge.asMap(object.get("metadata")), (field, value) -> field.equals("annotations") ? annotations : value));
  }

  private static @Nullable Object fieldsOf(@Nullable Object tree, boolean isElement) {
    if (tree instanceof List<?> list) {
      return list.stream().map(element -> fieldsOf(element, true)).toList();
    } else if (tree instanceof Map<?, ?> map) {
      return copyOf(map, (key, value) -> isElement && ThreeWayMerge.isMergeKey(key) && isValue(value) ? value : fieldsOf(value, false));
    }
    return tree == null ? null : 0;
  }

  /** Returns a manifest's tree with the live object's placeholder wherever the manifest has a value in its position. */
  static Map<Object, @Nullable Object> takeAsUnchanged(Map<?, ?> manifest, Map<?, ?> live) {
    return copyOf(manifest, (field, value) -> unchanged(value, live.get(field)));
  }

  private static @Nullable Object unchanged(@Nullable Object given, @Nullable Object live) {
    if (given instanceof Map<?, ?> map && live instanceof Map<?, ?> liveMap) {
      return takeAsUnchanged(map, liveMap);
    } else if (given instanceof List<?> list && live instanceof List<?> liveList) {
      List<@Nullable Object> unmatched = new ArrayList<>(liveList);
      List<@Nullable Object> result = new ArrayList<>();
      list.forEach(element -> result.add(unchanged(element, removeNamesake(unmatched, element))));
      return result;
    }
    return isValue(given) && isPlaceholder(live) ? live : given;
  }

  private static boolean isPlaceholder(@Nullable Object value) {
    return value instanceof String text && PLACEHOLDER.matcher(text).matches();
  }

  /** Elements without a name, such as arguments, or with an omitted one, are matched in their order. */
  private static @Nullable Object removeNamesake(List<@Nullable Object> elements, @Nullable Object wanted) {
    for (int i = 0; i < elements.size(); i++) {
      Object name = ThreeWayMerge.asMap(elements.get(i)).get("name");
      if (isPlaceholder(name) || Objects.equals(name, ThreeWayMerge.asMap(wanted).get("name"))) {
        return elements.remove(i);
      }
    }
    return null;
  }

  private static Map<Object, @Nullable Object> copyOf(Map<?, ?> map, BiFunction<String, @Nullable Object, @Nullable Object> change) {
    Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
    map.forEach((key, value) -> copy.put(key, change.apply(String.valueOf(key), value)));
    return copy;
  }

  private static boolean isValue(@Nullable Object value) {
    return value != null && !"".equals(value) && !(value instanceof Map) && !(value instanceof List);
  }
}
