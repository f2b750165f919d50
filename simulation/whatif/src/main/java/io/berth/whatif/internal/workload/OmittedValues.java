package io.berth.whatif.internal.workload;

import io.berth.simulator.internal.PrivateValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The values that a dump omits because they may be secrets, such as environment values and arguments. Not thread-safe.
 *
 * <p>Each is replaced by a numbered placeholder. Equal values get the same number, and other values another, because controllers compare
 * templates: without that, a Deployment would match an old ReplicaSet that differs only in a variable. A number reveals nothing of its
 * value, whereas a short password could be guessed from a hash.
 */
public final class OmittedValues {
  /** The annotation that stands in for the last applied manifest. It has the manifest's fields, and only those values that merges use. */
  static final String APPLIED_FIELDS = "berth.io/applied-fields";

  private static final Pattern PLACEHOLDER = Pattern.compile("<omitted \\d+>");

  private final Map<Object, String> placeholders = new HashMap<>();

  /** Creates the numbering of one dump. */
  public OmittedValues() {}

  /** Returns a copy of an object's tree with placeholders, and without the annotation of {@code kubectl apply}. */
  public Map<Object, @Nullable Object> omitFrom(Map<?, ?> object) {
    Map<Object, @Nullable Object> copy = PrivateValues.replace(object, value -> omitAll(value, false));
    if (!"Pod".equals(object.get("kind"))
        && ThreeWayMerge.asMap(Fields.get(object, "metadata.annotations")).get(ManifestMerger.LAST_APPLIED) instanceof String manifest) {
      addAppliedFields(copy, manifest);
    }
    return copy;
  }

  /** The elements of a list keep their names, by which they are merged, and their references to Secrets and fields. */
  private @Nullable Object omitAll(@Nullable Object value, boolean isElement) {
    if (value instanceof List<?> list) {
      return list.stream().map(element -> omitAll(element, true)).toList();
    } else if (value instanceof Map<?, ?> map) {
      return PrivateValues.copyOf(map,
          (key, inner) -> isElement && (key.equals("name") || key.equals("valueFrom")) ? inner : omitAll(inner, false));
    }
    return isValue(value) ? placeholders.computeIfAbsent(value, _ -> "<omitted " + (placeholders.size() + 1) + ">") : value;
  }

  /** Without the fields of the last manifest, an applied manifest could not remove one. */
  private static void addAppliedFields(Map<Object, @Nullable Object> object, String manifest) {
    JsonMapper json = JsonMapper.shared();
    try {
      String fields = json.writeValueAsString(fieldsOf(json.readValue(manifest, Object.class), false));
      if (Fields.get(object, "metadata.annotations") instanceof Map<?, ?> annotations) {
        var more = new LinkedHashMap<Object, @Nullable Object>(annotations);
        more.put(APPLIED_FIELDS, fields);
        object.put("metadata",
            PrivateValues.copyOf(ThreeWayMerge.asMap(object.get("metadata")),
                (field, value) -> field.equals("annotations") ? more : value));
      }
    } catch (JacksonException unreadable) {
      // the object then counts as never applied
    }
  }

  private static @Nullable Object fieldsOf(@Nullable Object tree, boolean isElement) {
    if (tree instanceof List<?> list) {
      return list.stream().map(element -> fieldsOf(element, true)).toList();
    } else if (tree instanceof Map<?, ?> map) {
      return PrivateValues.copyOf(map,
          (key, value) -> isElement && ThreeWayMerge.isMergeKey(key) && isValue(value) ? value : fieldsOf(value, false));
    }
    return tree == null ? null : 0;
  }

  /** Returns a manifest's tree with the live object's placeholder wherever the manifest has a value in its position. */
  static Map<Object, @Nullable Object> takeAsUnchanged(Map<?, ?> manifest, Map<?, ?> live) {
    return PrivateValues.copyOf(manifest, (field, value) -> unchanged(value, live.get(field)));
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
    return isValue(given) && live instanceof String text && PLACEHOLDER.matcher(text).matches() ? live : given;
  }

  /** Elements without a name, such as arguments, are matched in their order. */
  private static @Nullable Object removeNamesake(List<@Nullable Object> elements, @Nullable Object wanted) {
    for (int i = 0; i < elements.size(); i++) {
      if (Objects.equals(ThreeWayMerge.asMap(elements.get(i)).get("name"), ThreeWayMerge.asMap(wanted).get("name"))) {
        return elements.remove(i);
      }
    }
    return null;
  }

  private static boolean isValue(@Nullable Object value) {
    return value != null && !"".equals(value) && !(value instanceof Map) && !(value instanceof List);
  }
}
