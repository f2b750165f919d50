package io.berth.whatif.internal.rules;

import dev.cel.bundle.Cel;
import dev.cel.bundle.CelFactory;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelException;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.types.ListType;
import dev.cel.common.types.SimpleType;
import dev.cel.extensions.CelExtensions;
import dev.cel.extensions.CelListsExtensions;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelRuntime;
import io.berth.objects.internal.workloads.Operators;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A CEL expression of a rule. It is compiled at its first use, so an input without custom workloads does not load CEL. */
final class Expression {
  private static final Pattern NO_OVERLOAD = Pattern.compile("No matching overload for function ('[^']+')");

  private final String field;
  private final String text;
  private CelRuntime.@Nullable Program program;
  private Map<Long, Long> factors = Map.of();

  Expression(String field, String text) {
    this.field = field;
    this.text = text;
  }

  /** Compiles the expression, or throws an {@link IllegalArgumentException} that names its field. */
  CelRuntime.Program compile() {
    if (program == null) {
      try {
        CelAbstractSyntaxTree ast = Environment.CEL.compile(text).getAst();
        factors = CostBudget.factors(ast);
        program = Environment.CEL.createProgram(ast);
      } catch (CelException e) {
        throw failure(e);
      }
    }
    return program;
  }

  /** Returns the syntax tree; it throws as {@link #compile} does. */
  CelAbstractSyntaxTree syntax() {
    try {
      return Environment.CEL.parse(text).getAst();
    } catch (CelException e) {
      throw failure(e);
    }
  }

  /** Returns the value, or throws an {@link IllegalArgumentException} that names the field and the expected type. */
  <T> T evaluate(Map<String, Object> variables, CostBudget budget, Class<T> type, String typeName) {
    try {
      Object value = compile().trace(variables, budget.listener(factors));
      if (!type.isInstance(value)) {
        throw new IllegalArgumentException(field + ": must be " + typeName + ", but is " + value
            + (value instanceof String ? suspect(variables) : ""));
      }
      return type.cast(value);
    } catch (CelException e) {
      Matcher overload = NO_OVERLOAD.matcher(String.valueOf(e.getMessage()));
      if (overload.find()) {
        throw new IllegalArgumentException(field + ": a field has the wrong type for " + overload.group(1) + suspect(variables), e);
      }
      throw budget.isSpent() ? new IllegalArgumentException(field + ": " + CostBudget.EXCEEDED, e) : failure(e);
    }
  }

  /** Returns the value, which is an object or a list of objects, as a list. */
  List<Map<?, ?>> objects(Map<String, Object> variables, CostBudget budget) {
    Object value = evaluate(variables, budget, Object.class, "an object");
    List<Map<?, ?>> objects = new ArrayList<>();
    for (Object each : value instanceof List<?> list ? list : List.of(value)) {
      if (!(each instanceof Map<?, ?> object)) {
        throw new IllegalArgumentException(field + ": must be an object, but is " + each);
      }
      objects.add(object);
    }
    return objects;
  }

  /** Returns the value, which is a text or a list of texts, as a list without the empty ones. */
  List<String> texts(Map<String, Object> variables, CostBudget budget) {
    Object value = evaluate(variables, budget, Object.class, "text");
    List<?> items = value instanceof List<?> list ? list : List.of(value);
    if (!items.stream().allMatch(String.class::isInstance)) {
      throw new IllegalArgumentException(field + ": must be text or a list of texts, but is " + value);
    }
    return items.stream().map(String.class::cast).filter(each -> !each.isEmpty()).toList();
  }

  boolean isText(String other) {
    return text.equals(other);
  }

  /** Returns a hint at the cause of a type error, or the empty string. CEL does not say which value it was. */
  private String suspect(Map<String, Object> variables) {
    return quotedValues("spec", variables.get("spec")).findFirst().map(path -> "; it may be " + path + ", which is in quotes").orElse("");
  }

  /** Returns the paths of the numbers and truth values that are given as text, in fields whose names this expression has. */
  private Stream<String> quotedValues(String path, @Nullable Object value) {
    if (value instanceof Map<?, ?> fields) {
      return fields.entrySet().stream().flatMap(entry -> quotedValues(path + "." + entry.getKey(), entry.getValue()));
    } else if (value instanceof List<?> items) {
      return IntStream.range(0, items.size()).boxed().flatMap(i -> quotedValues(path + "[" + i + "]", items.get(i)));
    }
    boolean isSuspect = value instanceof String given && given.matches("-?\\d+|true|false")
        && List.of(text.split("\\W+")).contains(path.substring(path.lastIndexOf('.') + 1));
    return isSuspect ? Stream.of(path) : Stream.empty();
  }

  private IllegalArgumentException failure(CelException cause) {
    String message = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
    return new IllegalArgumentException(field + ": " + message.replaceFirst("^.*<input>[:\\d]* ", ""), cause);
  }

  private static final class Environment {
    private static final String MEBIBYTES = "jvmMebibytes";
    private static final String EXCLUSIVE = "exclusiveTopology";
    private static final String INDEXES = "indexes";
    private static final String MERGED = "merged";
    private static final String MINIMUM = "gangMinimum";
    private static final int MAX_INDEXES = 10_000;
    private static final Pattern JVM_SIZE = Pattern.compile("(\\d{1,9})(?:([kmgt])b?)?");

    static final Cel CEL = CelFactory.plannerCelBuilder()
        .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
        .addVar("metadata", SimpleType.DYN)
        .addVar("spec", SimpleType.DYN)
        .addVar("status", SimpleType.DYN)
        .addVar("ref", SimpleType.DYN)
        .addVar("vars", SimpleType.DYN)
        .addVar("item", SimpleType.DYN)
        .addVar("index", SimpleType.INT)
        .addVar("format", SimpleType.STRING)
        .addCompilerLibraries(CelExtensions.optional(), CelExtensions.bindings(), CelExtensions.math(), CelExtensions.strings(),
            CelExtensions.comprehensions(), CelExtensions.lists(CelListsExtensions.Function.FLATTEN))
        .addRuntimeLibraries(CelExtensions.optional(), CelExtensions.math(), CelExtensions.strings(), CelExtensions.comprehensions(),
            CelExtensions.lists(CelListsExtensions.Function.FLATTEN))
        .addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
            MEBIBYTES, CelOverloadDecl.newGlobalOverload(MEBIBYTES, SimpleType.INT, SimpleType.STRING)))
        .addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(EXCLUSIVE,
            CelOverloadDecl.newGlobalOverload(EXCLUSIVE, SimpleType.DYN, SimpleType.STRING, SimpleType.STRING, SimpleType.STRING)))
        .addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
            INDEXES, CelOverloadDecl.newGlobalOverload(INDEXES, ListType.create(SimpleType.INT), SimpleType.INT)))
        .addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
            MERGED, CelOverloadDecl.newGlobalOverload(MERGED, SimpleType.DYN, ListType.create(SimpleType.DYN))))
        .addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
            MINIMUM, CelOverloadDecl.newGlobalOverload(MINIMUM, SimpleType.INT, SimpleType.STRING, SimpleType.DYN, SimpleType.STRING)))
        .addFunctionBindings(CelFunctionBinding.from(MINIMUM, List.of(String.class, Map.class, String.class),
            args -> gangMinimum((String) args[0], args[1], (String) args[2])))
        .addFunctionBindings(CelFunctionBinding.from(MERGED, List.class, Environment::merged))
        .addFunctionBindings(CelFunctionBinding.from(INDEXES, Long.class, Environment::indexes))
        .addFunctionBindings(CelFunctionBinding.from(EXCLUSIVE, List.of(String.class, String.class, String.class),
            args -> Overlays.exclusiveTopology((String) args[0], (String) args[1], (String) args[2])))
        .addFunctionBindings(CelFunctionBinding.from(MEBIBYTES, String.class, Environment::mebibytes))
        .build();

    /** Returns the number of a role's pods that the scheduler would require of a workload with this spec. */
    private static long gangMinimum(String kind, Object spec, String role) {
      return Optional.ofNullable(Operators.gangSpecOf(kind, Map.of("spec", spec))).flatMap(gang -> gang.role(role))
          .map(found -> (long) found.copies() * found.minimum()).orElse(0L);
    }

    private static Map<?, ?> merged(List<?> objects) throws CelEvaluationException {
      Map<?, ?> merged = Map.of();
      for (Object each : objects) {
        if (!(each instanceof Map<?, ?> object)) {
          throw new CelEvaluationException("only objects can be merged, and not " + each);
        }
        merged = Overlays.patch(merged, object);
      }
      return merged;
    }

    /** Unlike CEL's {@code lists.range}, it refuses a size before it has filled the memory. */
    private static List<Long> indexes(long size) throws CelEvaluationException {
      if (size > MAX_INDEXES) {
        throw new CelEvaluationException(size + " groups are more than the " + MAX_INDEXES + " that are simulated");
      }
      return LongStream.range(0, size).boxed().toList();
    }

    private static long mebibytes(String text) throws CelEvaluationException {
      Matcher size = JVM_SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
      if (!size.matches()) {
        throw new CelEvaluationException("invalid memory size " + text + "; write it like 512m or 4g");
      }
      int power = "kmgt".indexOf(Objects.requireNonNullElse(size.group(2), "m"));
      return (Long.parseLong(size.group(1)) << (10 * power)) / 1024;
    }
  }
}
