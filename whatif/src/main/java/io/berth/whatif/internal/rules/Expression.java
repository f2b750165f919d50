package io.berth.whatif.internal.rules;

import dev.cel.bundle.Cel;
import dev.cel.bundle.CelFactory;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelException;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.types.SimpleType;
import dev.cel.extensions.CelExtensions;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelRuntime;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A CEL expression of a rule. It is compiled at its first use, so an input without custom workloads does not load CEL. */
final class Expression {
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

  /** Returns the value, or throws an {@link IllegalArgumentException} that names the field and the expected type. */
  <T> T evaluate(Map<String, Object> variables, CostBudget budget, Class<T> type, String typeName) {
    try {
      Object value = compile().trace(variables, budget.listener(factors));
      if (!type.isInstance(value)) {
        throw new IllegalArgumentException(field + ": must be " + typeName + ", but is " + value);
      }
      return type.cast(value);
    } catch (CelException e) {
      throw budget.isSpent() ? new IllegalArgumentException(field + ": " + CostBudget.EXCEEDED, e) : failure(e);
    }
  }

  private IllegalArgumentException failure(CelException cause) {
    String message = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
    return new IllegalArgumentException(field + ": " + message.replaceFirst("^.*<input>[:\\d]* ", ""), cause);
  }

  private static final class Environment {
    private static final String MEBIBYTES = "jvmMebibytes";
    private static final Pattern JVM_SIZE = Pattern.compile("(\\d{1,9})(?:([kmgt])b?)?");

    static final Cel CEL = CelFactory.plannerCelBuilder()
        .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
        .addVar("metadata", SimpleType.DYN)
        .addVar("spec", SimpleType.DYN)
        .addVar("status", SimpleType.DYN)
        .addVar("item", SimpleType.DYN)
        .addVar("index", SimpleType.INT)
        .addCompilerLibraries(CelExtensions.optional(), CelExtensions.bindings(), CelExtensions.math(), CelExtensions.strings(),
            CelExtensions.comprehensions())
        .addRuntimeLibraries(CelExtensions.optional(), CelExtensions.math(), CelExtensions.strings(), CelExtensions.comprehensions())
        .addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
            MEBIBYTES, CelOverloadDecl.newGlobalOverload(MEBIBYTES, SimpleType.INT, SimpleType.STRING)))
        .addFunctionBindings(CelFunctionBinding.from(MEBIBYTES, String.class, Environment::mebibytes))
        .build();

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
