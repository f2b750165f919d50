package io.berth.conformance.compatibility;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds arguments that a record's constructor accepts, by a seeded search over literals, constants and factories. */
final class Samples {
  private static final int ATTEMPTS = 5_000;
  private static final Set<String> FACTORIES = Set.of("of", "empty", "defaults", "unschedulable");

  /** A value, and the Java expression that yields it. */
  private record Sample(String source, @Nullable Object value) {}

  private final List<Class<?>> types;
  private final Map<Class<?>, List<Sample>> known = new HashMap<>();
  private final Random random = new Random(1);

  /** Creates a search that takes implementations of interfaces from these types. */
  Samples(List<Class<?>> types) {
    this.types = types;
    known.put(boolean.class, literals(true, false));
    known.put(int.class, literals(1, 2, 100));
    known.put(long.class, literals(1L, 2L, 100L));
    known.put(double.class, literals(0.1, 1.0, 2.0));
    known.put(String.class, List.of(new Sample("\"a\"", "a"), new Sample("\"\"", "")));
    known.put(String[].class, List.of(new Sample("new String[] {\"a\"}", new String[] {"a"})));
    known.put(BigDecimal.class, List.of(new Sample("java.math.BigDecimal.ONE", BigDecimal.ONE)));
    known.put(Instant.class, List.of(new Sample("java.time.Instant.EPOCH", Instant.EPOCH)));
    known.put(Duration.class, List.of(new Sample("java.time.Duration.ofSeconds(1)", Duration.ofSeconds(1))));
    known.put(SortedMap.class, List.of(new Sample("new java.util.TreeMap()", new TreeMap<>())));
  }

  /** Returns a call of the record's canonical constructor that succeeds, if accepted arguments are found. */
  Optional<String> canonicalConstruction(Class<?> record) {
    return construct(record).map(Sample::source);
  }

  private Optional<Sample> construct(Class<?> record) {
    RecordComponent[] components = record.getRecordComponents();
    try {
      Constructor<?> constructor = record.getConstructor(Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
      for (Sample ready : readyMade(record)) {
        List<Sample> parts = new ArrayList<>();
        for (RecordComponent component : components) {
          parts.add(new Sample(ready.source() + "." + component.getName() + "()", component.getAccessor().invoke(ready.value())));
        }
        Optional<Sample> copy = call(constructor, parts);
        if (copy.isPresent()) {
          return copy;
        }
      }
      return search(constructor);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + record, e);
    }
  }

  private List<Sample> samplesOf(Class<?> type) {
    List<Sample> samples = known.get(type);
    if (samples == null) {
      List<Sample> none = List.of(new Sample("null", null));
      known.put(type, none); // ends the recursion of a type that contains itself
      List<Sample> found = new ArrayList<>();
      if (Build.isPublic(type)) {
        found.addAll(readyMade(type.getName().equals(HasMetadata.class.getName()) ? podClass(type.getClassLoader()) : type));
        types.stream().filter(Class::isRecord).filter(type::isAssignableFrom).limit(2).forEach(it -> construct(it).ifPresent(found::add));
        if (found.isEmpty() && type.isInterface() && !type.isSealed()) {
          found.add(proxy(type));
        }
      }
      samples = found.isEmpty() ? none : found;
      known.put(type, samples);
    }
    return samples;
  }

  /** Returns the type's constants, and the results of its factories and of its constructor without arguments. */
  private List<Sample> readyMade(Class<?> type) {
    Stream<Sample> constants =
        Arrays.stream(type.getFields()).filter(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == type)
            .map(Samples::read);
    Stream<Method> factories =
        Arrays.stream(type.getMethods())
            .filter(method -> Modifier.isStatic(method.getModifiers()) && method.getReturnType() == type)
            .filter(method -> FACTORIES.contains(method.getName()));
    Stream<Sample> made =
        Stream.<Executable>concat(factories, Arrays.stream(type.getConstructors()))
            .filter(maker -> maker.getParameterCount() == 0 || (maker instanceof Method && types.contains(type)))
            .sorted(Comparator.comparing(Executable::toString))
            .flatMap(maker -> search(maker).stream());
    return Stream.concat(constants, made).sorted(Comparator.comparing(Sample::source)).toList();
  }

  private Optional<Sample> search(Executable maker) {
    List<List<Sample>> choices = Arrays.stream(maker.getGenericParameterTypes()).map(this::choices).toList();
    return Stream.generate(() -> choices.stream().map(choice -> choice.get(random.nextInt(choice.size()))).toList())
        .limit(ATTEMPTS)
        .flatMap(arguments -> call(maker, arguments).stream())
        .findFirst();
  }

  /** Returns the samples of a parameter's type; a list is empty or has one element. */
  private List<Sample> choices(Type type) {
    if (!(type instanceof ParameterizedType generic)) {
      return samplesOf(type instanceof Class<?> plain ? plain : Void.class);
    }
    List<Sample> samples = new ArrayList<>(choices(generic.getRawType()));
    if (generic.getRawType().equals(List.class)) {
      for (Sample element : choices(generic.getActualTypeArguments()[0])) {
        if (element.value() != null) {
          samples.add(new Sample("java.util.List.of(" + element.source() + ")", List.of(element.value())));
        }
      }
    }
    return samples;
  }

  /** Returns nothing if the constructor or factory refuses the arguments. */
  private static Optional<Sample> call(Executable maker, List<Sample> arguments) {
    Object[] values = arguments.stream().map(Sample::value).toArray();
    String owner = maker.getDeclaringClass().getCanonicalName();
    List<String> sources = new ArrayList<>();
    for (Class<?> parameter : maker.getParameterTypes()) {
      sources.add((Build.isPublic(parameter) ? "(" + parameter.getCanonicalName() + ") " : "") + arguments.get(sources.size()).source());
    }
    String list = sources.stream().collect(Collectors.joining(", ", "(", ")"));
    try {
      return Optional.of(
          maker instanceof Method method
              ? new Sample(owner + "." + method.getName() + list, method.invoke(null, values))
              : new Sample("new " + owner + list, ((Constructor<?>) maker).newInstance(values)));
    } catch (ReflectiveOperationException refused) {
      return Optional.empty();
    }
  }

  private static Class<?> podClass(ClassLoader release) {
    return Class.forName(release.getUnnamedModule(), Pod.class.getName());
  }

  private static Sample proxy(Class<?> type) {
    String source = "java.lang.reflect.Proxy.newProxyInstance(%1$s.class.getClassLoader(), new Class<?>[] {%1$s.class}, (p, m, a) -> null)";
    Object value = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> null);
    return new Sample(source.formatted(type.getCanonicalName()), value);
  }

  private static Sample read(Field constant) {
    try {
      return new Sample(constant.getType().getCanonicalName() + "." + constant.getName(), constant.get(null));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("cannot read " + constant, e);
    }
  }

  private static List<Sample> literals(Object... values) {
    return Arrays.stream(values).map(value -> new Sample(value.toString(), value)).toList();
  }
}
