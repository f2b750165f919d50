package io.berth.objects.internal;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.resource.QuantityFormatException;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bounds of an object that enters a scheduler. Code behind them may hash, compare, add and print any value of the object.
 *
 * <p>An API server accepts values that are short to write and ruinous to use. To hash {@code 1e99999999}, fabric8 computes all its digits,
 * and a grace period of 2^63-1 seconds overflows each {@code Instant}. So {@link #apply} visits each quantity and each number of seconds,
 * which it finds through the fields of the model classes. Nearly always it returns the object itself. Otherwise it returns a copy with
 * bounded values and an annotation. A pending pod above the {@link PodSizeLimits} also loses its large parts, and its annotation says why.
 *
 * <p>Nodes and other supplies have a lower ceiling than requests, so a bounded request fits nowhere. Before a copy is written, {@link
 * #restore} puts the stored values back. Thread-safe.
 */
public final class ObjectBounds {
  /** The longest period, 68 years. Its sum with any timestamp is an {@code Instant}, and its nanoseconds fit into 64 bits. */
  public static final long MAX_SECONDS = Integer.MAX_VALUE;

  /** The name under which a pod above the limits is held. */
  public static final String GATE = "SizeLimits";

  /** Marks a bounded copy. The value is the reason if the pod is refused, and otherwise empty. */
  private static final String MARK = "berth.io/bounded";

  /** Above each limit of a queue, which is a {@code double}. */
  private static final ExactQuantity LARGEST_REQUEST = ExactQuantity.parse("1e399");

  private static final ExactQuantity LARGEST_SUPPLY = ExactQuantity.parse("1e396");
  private static final Set<String> SUPPLIES =
      Set.of("Node", "ResourceSlice", "PersistentVolume", "CSIStorageCapacity", "ResourceQuota", "LimitRange");

  private static final int SHORT_AMOUNT = 40;
  private static final int SHORT_SUFFIX = 3;
  private static final int LONGEST_TEXT = 420;
  private static final Pattern LONG_EXPONENT = Pattern.compile("[eE][+-]?\\d{4}");

  /** For each class, the fields through which a quantity or a number of seconds can be reached. */
  private static final ClassValue<Field[]> FIELDS = new ClassValue<>() {
    @Override
    protected Field[] computeValue(Class<?> type) {
      return Beans.fields(type).stream().filter(field -> leadsToValue(field, new HashSet<>())).toArray(Field[]::new);
    }
  };

  private ObjectBounds() {}

  /** Returns the object if it is within all bounds, or else a marked copy that is. Takes linear time, and changes nothing. */
  @SuppressWarnings("ReferenceEquality") // only what is beyond a bound is copied
  public static <T extends HasMetadata> T apply(T object) {
    String refusal = object instanceof Pod pod ? PodSizeLimits.excessOf(pod) : null;
    T bounded = boundValues(refusal == null ? object : withoutLargeParts(object));
    return bounded == object ? object : marked(bounded, requireNonNullElse(refusal, ""));
  }

  /** Bounds only quantities and seconds, and marks nothing. For the input of a simulation, which is never written to a real cluster. */
  @SuppressWarnings("unchecked") // a copy has its original's class
  public static <T extends HasMetadata> T boundValues(T object) {
    ExactQuantity ceiling = SUPPLIES.contains(requireNonNullElse(object.getKind(), "")) ? LARGEST_SUPPLY : LARGEST_REQUEST;
    return (T) bound(object, quantity -> boundQuantity(quantity, ceiling));
  }

  /** Returns whether a quantity or a number of seconds is beyond its bound, so that the object must not be hashed or compared. */
  @SuppressWarnings("ReferenceEquality") // only what is beyond a bound is copied
  public static <T extends HasMetadata> boolean hasExtremeValue(T object) {
    return boundValues(object) != object;
  }

  /** Returns whether a period may have been bounded. Its true length is then unknown: it never ends, and its start cannot be computed. */
  public static boolean isEndless(long seconds) {
    return seconds >= MAX_SECONDS;
  }

  /** Returns the text that a request has behind the bounds. A text that is no quantity is returned as it is. */
  public static String boundRequest(String text) {
    return boundQuantity(new Quantity(text, ""), LARGEST_REQUEST).toString();
  }

  /**
   * Reads each quantity of an object that no API server has checked.
   *
   * @throws QuantityFormatException for the first that is invalid
   */
  public static void checkQuantities(HasMetadata object) {
    bound(object, quantity -> {
      ExactQuantity.of(quantity);
      return quantity;
    });
  }

  /** Returns whether the object may be a bounded copy, or be made from one. */
  public static boolean isMarked(HasMetadata object) {
    return markOf(object) != null;
  }

  /** Returns success, or the rejection of a pending pod that was too large for {@link #apply}. It comes before all PreEnqueue plugins. */
  public static Status admit(PodInfo pod) {
    String mark = markOf(pod.pod());
    return mark == null || mark.isEmpty() || !PodSizeLimits.isPending(pod.pod())
        ? Status.SUCCESS
        : Status.unresolvable(mark).withPlugin(GATE);
  }

  /**
   * Returns what must be written for a changed copy: the caller's changes, and the stored values wherever the caller has left the bounded
   * ones.
   *
   * @param stored the object as the cluster has it
   */
  @SuppressWarnings("unchecked") // the result has the class of the changed object
  public static <T extends HasMetadata> T restore(T changed, T stored) {
    T merged = (T) Objects.requireNonNull(merge(changed, apply(stored), stored));
    return isMarked(stored) || !isMarked(merged) ? merged : marked(merged, null);
  }

  private static @Nullable String markOf(HasMetadata object) {
    ObjectMeta meta = object.getMetadata();
    return meta == null || meta.getAnnotations() == null ? null : meta.getAnnotations().get(MARK);
  }

  private static <T extends HasMetadata> T marked(T object, @Nullable String mark) {
    ObjectMeta meta = object.getMetadata() == null ? new ObjectMeta() : Beans.shallow(object.getMetadata());
    Map<String, String> annotations = new LinkedHashMap<>(requireNonNullElse(meta.getAnnotations(), Map.of()));
    annotations.compute(MARK, (key, earlier) -> mark);
    meta.setAnnotations(annotations);
    T copy = Beans.shallow(object);
    copy.setMetadata(meta);
    return copy;
  }

  @SuppressWarnings("unchecked") // only pods are refused
  private static <T extends HasMetadata> T withoutLargeParts(T pod) {
    return (T) PodSizeLimits.withoutLargeParts((Pod) pod);
  }

  private static boolean leadsToValue(Field field, Set<Class<?>> visited) {
    boolean isSeconds = field.getType() == Long.class && field.getName().toLowerCase(Locale.ROOT).endsWith("seconds")
        && field.getDeclaringClass().getPackageName().startsWith(HasMetadata.class.getPackageName());
    return isSeconds || leadsToValue(field.getGenericType(), visited);
  }

  /** A type variable, such as the spec of a {@code CustomResource}, may be anything. Untyped JSON has no {@code Quantity}. */
  private static boolean leadsToValue(Type type, Set<Class<?>> visited) {
    if (type instanceof ParameterizedType generic) {
      return Stream.of(generic.getActualTypeArguments()).anyMatch(argument -> leadsToValue(argument, visited));
    }
    return type instanceof TypeVariable<?> || type == Quantity.class || (type instanceof Class<?> bean && visited.add(bean)
        && Beans.fields(bean).stream().anyMatch(field -> leadsToValue(field, visited)));
  }

  /** Returns the value itself if nothing in it changes, and otherwise copies only the path to each change. */
  @SuppressWarnings("ReferenceEquality") // only what is beyond a bound is copied
  private static Object bound(Object value, UnaryOperator<Quantity> rule) {
    if (value instanceof Quantity quantity) {
      return rule.apply(quantity);
    }
    if (value instanceof List<?> list) {
      return list.isEmpty() ? list : boundList(list, rule);
    }
    if (value instanceof Map<?, ?> map) {
      return map.isEmpty() ? map : boundMap(map, rule);
    }
    Object result = value;
    for (Field field : FIELDS.get(value.getClass())) {
      Object part = Beans.read(field, value);
      Object bounded = part == null ? null : part instanceof Long seconds ? boundSeconds(seconds) : bound(part, rule);
      if (bounded != part) {
        result = result == value ? Beans.shallow(value) : result;
        Beans.set(result, field.getName(), bounded);
      }
    }
    return result;
  }

  @SuppressWarnings("ReferenceEquality") // only what is beyond a bound is copied
  private static Object boundList(List<?> list, UnaryOperator<Quantity> rule) {
    List<Object> copy = null;
    int index = 0;
    for (Object element : list) {
      Object bounded = element == null ? null : bound(element, rule);
      if (bounded != element) {
        copy = copy == null ? new ArrayList<>(list) : copy;
        copy.set(index, bounded);
      }
      index++;
    }
    return copy == null ? list : copy;
  }

  @SuppressWarnings("ReferenceEquality") // only what is beyond a bound is copied
  private static Object boundMap(Map<?, ?> map, UnaryOperator<Quantity> rule) {
    Map<Object, Object> copy = null;
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      Object value = entry.getValue();
      Object bounded = value == null ? null : bound(value, rule);
      if (bounded != value) {
        copy = copy == null ? new LinkedHashMap<>(map) : copy;
        copy.put(entry.getKey(), bounded);
      }
    }
    return copy == null ? map : copy;
  }

  private static Object boundSeconds(Long seconds) {
    if (seconds >= -MAX_SECONDS && seconds <= MAX_SECONDS) {
      return seconds;
    }
    return Long.signum(seconds) * MAX_SECONDS;
  }

  /** A text that is no quantity stays, and is refused by the code that reads it. */
  private static Quantity boundQuantity(Quantity quantity, ExactQuantity ceiling) {
    String amount = requireNonNullElse(quantity.getAmount(), "");
    String suffix = requireNonNullElse(quantity.getFormat(), "");
    if (amount.length() <= SHORT_AMOUNT && suffix.length() <= SHORT_SUFFIX && amount.indexOf('e') < 0 && amount.indexOf('E') < 0) {
      return quantity;
    }
    ExactQuantity exact;
    try {
      exact = ExactQuantity.of(quantity);
    } catch (QuantityFormatException e) {
      return quantity;
    }
    if (exact.times(exact.signum()).compareTo(ceiling) > 0) {
      return new Quantity(ceiling.times(exact.signum()).toString());
    }
    String text = amount + suffix;
    return text.length() <= LONGEST_TEXT && !LONG_EXPONENT.matcher(text).find() ? quantity : new Quantity(exact.times(1).toString());
  }

  /** A three-way merge. It never compares a stored value, which would expand it. */
  @SuppressWarnings("ReferenceEquality") // equals would expand the stored value
  private static @Nullable Object merge(@Nullable Object changed, @Nullable Object bounded, @Nullable Object stored) {
    if (bounded == stored) {
      return changed;
    }
    if (Objects.equals(changed, bounded)) {
      return stored;
    }
    if (changed == null || bounded == null || stored == null || changed instanceof Quantity || changed instanceof Long) {
      return changed;
    }
    if (changed instanceof Map<?, ?> map && bounded instanceof Map<?, ?> before && stored instanceof Map<?, ?> original) {
      Map<Object, @Nullable Object> merged = new LinkedHashMap<>(map);
      original.forEach((key, value) -> merged.computeIfPresent(key, (same, now) -> merge(now, before.get(key), value)));
      return merged;
    }
    if (changed instanceof List<?> list && bounded instanceof List<?> before && stored instanceof List<?> original) {
      return before.size() == original.size() ? mergeLists(list, before, original) : list;
    }
    if (Beans.fields(changed.getClass()).isEmpty()) {
      return changed;
    }
    Object merged = Beans.shallow(changed);
    for (Field field : Beans.fields(changed.getClass())) {
      Beans.set(merged, field.getName(), merge(Beans.read(field, changed), Beans.read(field, bounded), Beans.read(field, stored)));
    }
    return merged;
  }

  /** Elements are paired by position, unless the caller has added or removed some. */
  private static List<@Nullable Object> mergeLists(List<?> changed, List<?> bounded, List<?> stored) {
    List<@Nullable Object> merged = new ArrayList<>();
    for (int i = 0; i < changed.size(); i++) {
      int origin = changed.size() == bounded.size() ? i : bounded.indexOf(changed.get(i));
      merged.add(origin < 0 ? changed.get(i) : merge(changed.get(i), bounded.get(origin), stored.get(origin)));
    }
    return merged;
  }
}
