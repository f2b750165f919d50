package io.berth.whatif.internal.workload;

import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.berth.manifests.internal.NewerFields;
import io.berth.objects.internal.ModelJson;
import io.fabric8.kubernetes.api.model.AnyType;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesResource;
import io.fabric8.kubernetes.api.model.Quantity;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Access to the fields of Kubernetes objects by their JSON names, without the start-up cost of builders and object mappers. */
public final class Fields {
  private static final ClassValue<Map<String, Field>> BY_NAME =
      new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
          Map<String, Field> fields = new LinkedHashMap<>();
          for (Field field : type.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && !field.getName().equals("additionalProperties")) {
              field.setAccessible(true);
              fields.put(field.getName().replace("_", ""), field);
            }
          }
          return fields;
        }
      };

  /** Loaded only for custom resources and for objects that a program passes in. */
  private static final class Jackson {
    static final JsonMapper MAPPER =
        ModelJson.builder().changeDefaultPropertyInclusion(inclusion -> inclusion.withValueInclusion(Include.NON_NULL)).build();
  }

  private Fields() {}

  /** Returns the value at a path such as {@code spec.replicas} in a model object or a tree, or null if there is none. */
  static @Nullable Object get(@Nullable Object root, String path) {
    Object value = root;
    for (String name : path.split("\\.", -1)) {
      if (value instanceof Map<?, ?> map) {
        value = map.get(name);
      } else if (value != null) {
        Field field = BY_NAME.get(value.getClass()).get(name);
        value = field == null ? null : read(field, value);
      }
    }
    return value;
  }

  public static int number(Object root, String path, int otherwise) {
    return get(root, path) instanceof Integer number ? number : otherwise;
  }

  /** Returns a copy of a model object with another value at the path. Everything off the path is shared. */
  @SuppressWarnings("unchecked") // a copy has its original's class
  public static <T> T with(T bean, String path, @Nullable Object value) {
    String[] steps = path.split("\\.", 2);
    Map<String, Field> fields = BY_NAME.get(bean.getClass());
    Field changed = Objects.requireNonNull(fields.get(steps[0]), path);
    try {
      T copy = (T) bean.getClass().getConstructor().newInstance();
      for (Field field : fields.values()) {
        field.set(copy, field.get(bean));
      }
      NewerFields.of(bean).forEach(NewerFields.of(copy)::put);
      if (steps.length == 1) {
        changed.set(copy, value);
      } else {
        Object inner = changed.get(bean);
        changed.set(copy, with(inner == null ? changed.getType().getConstructor().newInstance() : inner, steps[1], value));
      }
      return copy;
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot copy " + bean.getClass().getName(), e);
    }
  }

  /** Returns whether the object is of one of Kubernetes' own kinds. */
  static boolean isBuiltIn(HasMetadata object) {
    return !(object instanceof GenericKubernetesResource) && object.getClass().getName().startsWith(HasMetadata.class.getPackageName());
  }

  /** Returns the object as mutable maps and lists. Empty fields of built-in kinds are left out, and their quantities remain objects. */
  public static Map<Object, @Nullable Object> tree(HasMetadata object) {
    Map<Object, @Nullable Object> tree = new LinkedHashMap<>();
    tree.put("apiVersion", object.getApiVersion());
    tree.put("kind", object.getKind());
    tree.putAll(isBuiltIn(object) ? fieldsOf(object) : (Map<?, ?>) Jackson.MAPPER.convertValue(object, Map.class));
    return tree;
  }

  /** Returns a value with model objects in it as JSON. */
  public static byte[] json(Object value) {
    return Jackson.MAPPER.writeValueAsBytes(value);
  }

  private static Map<Object, Object> fieldsOf(Object bean) {
    Map<Object, Object> tree = new LinkedHashMap<>();
    BY_NAME.get(bean.getClass()).forEach((name, field) -> {
      Object value = read(field, bean);
      if (value != null && !isEmpty(value)) {
        tree.put(name, branch(value));
      }
    });
    NewerFields.of(bean).forEach((name, value) -> tree.put(name, branch(value)));
    return tree;
  }

  private static Object branch(Object value) {
    return switch (value) {
      case List<?> list -> list.stream().map(Fields::branch).toList();
      case Map<?, ?> map -> {
        Map<Object, Object> tree = new LinkedHashMap<>();
        map.forEach((key, inner) -> tree.put(key, inner == null ? "" : branch(inner)));
        yield tree;
      }
      case AnyType any -> any.getValue();
      case KubernetesResource _ when !(value instanceof Quantity) -> fieldsOf(value);
      case null, default -> value;
    };
  }

  static boolean isEmpty(@Nullable Object value) {
    return value == null || (value instanceof Map<?, ?> map && map.isEmpty()) || (value instanceof List<?> list && list.isEmpty());
  }

  private static @Nullable Object read(Field field, Object bean) {
    try {
      return field.get(bean);
    } catch (IllegalAccessException e) {
      throw new IllegalArgumentException("cannot read " + field, e);
    }
  }
}
