package io.berth.testkit.internal.fakes;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A hash of an object's content, with one hash per field, so that a change can be located. Reads fields rather than calling {@code
 * hashCode}, which custom resources often do not define.
 */
final class Fingerprint {
  /** Deeper than any Kubernetes object; ends the walk through a bean that refers to its parent. */
  private static final int MAX_DEPTH = 16;

  private static final int LOCATED_LEVELS = 2;
  private static final Fingerprint ABSENT = new Fingerprint(0, List.of());
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          if (type.getClassLoader() == null || type.isEnum()) {
            return List.of();
          }
          return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
              .flatMap(level -> Stream.of(level.getDeclaredFields()))
              .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0 && !field.isSynthetic())
              .filter(Field::trySetAccessible)
              .toList();
        }
      };

  private final long hash;
  private final List<Fingerprint> fields;

  private Fingerprint(long hash, List<Fingerprint> fields) {
    this.hash = hash;
    this.fields = fields;
  }

  static Fingerprint of(Object object) {
    return of(object, 0);
  }

  private static Fingerprint of(@Nullable Object value, int depth) {
    if (value == null) {
      return ABSENT;
    }
    List<Field> members = FIELDS.get(value.getClass());
    if (depth == LOCATED_LEVELS || members.isEmpty() || value instanceof Map || value instanceof Collection) {
      return new Fingerprint(hash(value, depth), List.of());
    }
    List<Fingerprint> fields = new ArrayList<>(members.size());
    members.forEach(field -> fields.add(of(read(field, value), depth + 1)));
    return new Fingerprint(value.getClass().hashCode(), fields);
  }

  /** Returns the path of a field that has changed, such as {@code .metadata.labels}, or {@code null} if none has. */
  @Nullable String change(Object object) {
    return change(object, 0);
  }

  private @Nullable String change(@Nullable Object value, int depth) {
    if (fields.isEmpty()) {
      return hash == hash(value, depth) ? null : "";
    }
    if (value == null || value.getClass().hashCode() != hash) {
      return "";
    }
    List<Field> members = FIELDS.get(value.getClass());
    for (int i = 0; i < fields.size(); i++) {
      String below = fields.get(i).change(read(members.get(i), value), depth + 1);
      if (below != null) {
        return "." + members.get(i).getName() + below;
      }
    }
    return null;
  }

  private static long hash(@Nullable Object value, int depth) {
    if (value == null || depth > MAX_DEPTH) {
      return 0;
    }
    long hash = 1;
    return switch (value) {
      case String text -> mix(hash, text.hashCode());
      case Collection<?> elements -> {
        for (Object element : elements) {
          hash = mix(hash, hash(element, depth + 1));
        }
        yield hash;
      }
      case Map<?, ?> map -> {
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          hash += mix(hash(entry.getKey(), depth + 1), hash(entry.getValue(), depth + 1));
        }
        yield hash;
      }
      default -> {
        List<Field> members = FIELDS.get(value.getClass());
        for (Field field : members) {
          hash = mix(hash, hash(read(field, value), depth + 1));
        }
        yield members.isEmpty() ? mix(hash, value.hashCode()) : hash;
      }
    };
  }

  private static long mix(long hash, long next) {
    return (Long.rotateLeft(hash, 41) ^ next) * 0x9E3779B97F4A7C15L;
  }

  private static @Nullable Object read(Field field, Object bean) {
    try {
      return field.get(bean);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("cannot read " + field, e);
    }
  }
}
