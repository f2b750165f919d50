package io.berth.simulator.internal;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The filter through which dumps and recordings pass each object. Any text may be a password, so it is replaced unless it is known to be
 * needed. Immutable.
 *
 * <p>The filter keeps the text of the {@link KeptFields}, of the fields that the user names, and of those that the caller reads. It also
 * keeps times, and the names of a list's elements, by which {@code --apply} matches them. Keys, numbers and truth values always stay, so
 * the object keeps its structure.
 */
public final class KeptText {
  /** The annotation in which {@code kubectl apply} keeps a whole manifest. It is always removed. */
  public static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?(Z|[+-]\\d\\d:\\d\\d)");

  private final List<String> named;

  /** The keys from an object's root to a value. Lists add no step. */
  private record Path(@Nullable Path parent, String key) {
    static final Path ROOT = new Path(null, "");

    /** A key may have dots itself, so the name is not split at them. */
    boolean endsWith(String name) {
      return name.equals(key)
          || (parent != null && name.endsWith("." + key) && parent.endsWith(name.substring(0, name.length() - key.length() - 1)));
    }
  }

  /**
   * Creates a filter that also keeps all text in these fields.
   *
   * @param named the ends of paths, such as {@code containers.args} or the key of an annotation. A leading dot, as in {@code .data},
   *     stands for the object's root
   */
  public KeptText(Collection<String> named) {
    this.named = List.copyOf(named);
  }

  /**
   * Returns a copy of an object's tree with a placeholder for each text that is not kept.
   *
   * @param isRead is called with the name of a field's parent and its own name, and returns whether the caller needs its text
   * @param placeholder returns the replacement of a text
   */
  public Map<String, @Nullable Object> filter(
      String apiVersion, String kind, Map<?, ?> object, BiPredicate<String, String> isRead, UnaryOperator<String> placeholder) {
    String group = apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
    return new Pass(isRead, placeholder).copyObject(object, KeptFields.of(group, kind), Path.ROOT, false);
  }

  /** Returns whether the user has named any field. */
  public boolean hasNamedFields() {
    return !named.isEmpty();
  }

  /** Copies the named fields from an object into a reduced tree of it. A list that has one is copied whole, as it may have lost items. */
  public void restoreNamedFields(Map<?, ?> object, Map<String, @Nullable Object> reduced) {
    restore(object, reduced, Path.ROOT);
  }

  private void restore(Map<?, ?> object, Map<String, @Nullable Object> reduced, Path parent) {
    object.forEach((given, value) -> {
      String key = given.toString();
      var path = new Path(parent, key);
      if (!hasNamedField(value, path)) {
        return;
      }
      if (value instanceof Map<?, ?> fields && !isNamed(path)) {
        Map<String, @Nullable Object> inner = new LinkedHashMap<>();
        if (reduced.get(key) instanceof Map<?, ?> present) {
          present.forEach((name, field) -> inner.put(name.toString(), field));
        }
        restore(fields, inner, path);
        reduced.put(key, inner);
      } else {
        reduced.put(key, value);
      }
    });
  }

  private boolean hasNamedField(@Nullable Object value, Path path) {
    return isNamed(path) || switch (value) {
      case List<?> list -> list.stream().anyMatch(element -> hasNamedField(element, path));
      case Map<?, ?> map -> map.keySet().stream().anyMatch(key -> hasNamedField(map.get(key), new Path(path, key.toString())));
      case null, default -> false;
    };
  }

  private boolean isNamed(Path path) {
    return !named.isEmpty() && named.stream().anyMatch(path::endsWith);
  }

  /** The walk through one object. */
  private final class Pass {
    private final BiPredicate<String, String> isRead;
    private final UnaryOperator<String> placeholder;

    Pass(BiPredicate<String, String> isRead, UnaryOperator<String> placeholder) {
      this.isRead = isRead;
      this.placeholder = placeholder;
    }

    Map<String, @Nullable Object> copyObject(Map<?, ?> object, Shape shape, Path parent, boolean isElement) {
      Map<String, @Nullable Object> copy = new LinkedHashMap<>();
      object.forEach((key, value) -> {
        var path = new Path(parent, key.toString());
        if (isElement && shape.keepsName() && path.key.equals("name") && value instanceof String) {
          copy.put(path.key, value);
        } else if (!path.key.equals(LAST_APPLIED)) {
          copy.put(path.key, copy(value, isNamed(path) ? Shape.ALL : shape.field(path.key, object), path, false));
        }
      });
      return copy;
    }

    private @Nullable Object copy(@Nullable Object value, Shape shape, Path path, boolean isElement) {
      return switch (value) {
        case Map<?, ?> object -> copyObject(object, shape, path, isElement);
        case List<?> list -> list.stream().map(element -> copy(element, shape, path, true)).toList();
        case String text -> isKeptAnywhere(text) || isReadByCaller(path) ? text : shape.reduce(text, placeholder);
        case null, default -> value;
      };
    }

    private static boolean isKeptAnywhere(String text) {
      return text.isEmpty() || TIME.matcher(text).matches();
    }

    private boolean isReadByCaller(Path path) {
      return path.parent != null && isRead.test(path.parent.key, path.key);
    }
  }
}
