package io.berth.manifests.internal;

import io.berth.framework.internal.ExtraResources;
import io.berth.manifests.Manifest;
import io.berth.objects.internal.ObjectBounds;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns tokens into objects of the Kubernetes model. What is wrong is told to {@link Issues}, and reading goes on, so that the user sees
 * all of it. Not thread-safe; one serves a whole input.
 */
final class Binder {

  /** Hears of what is wrong with the object that is being read. */
  interface Issues {
    /** A value that cannot be used. */
    void wrong(int line, String field, String what, String advice);

    /** A questionable value that can be used. */
    void warning(int line, String field, String what, String advice);

    /** A field that is given again; issues of its earlier value no longer apply. */
    void duplicate(int line, String field);

    /** Runs the reading of a field that scheduling does not need, and reports its errors as warnings. */
    void leniently(Runnable reading);

    /** A field that the type does not have; {@code pattern} is the same for every element of a list. */
    void unknownField(int line, String field, String pattern);
  }

  private static final int SHOWN = 100;
  private static final Object NO_VALUE = new Object();
  private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

  private final Map<Class<?>, Schema> schemas = new HashMap<>();
  private final StringPool strings = new StringPool();
  private final QuantityReader quantities = new QuantityReader();
  private final FieldPath path = new FieldPath();
  private final Issues issues;
  private final List<Runnable> drops = new ArrayList<>();
  private final List<List<Object>> cleared = new ArrayList<>();
  private @Nullable HasMetadata root;
  private boolean v1beta1Devices;

  Binder(Issues issues) {
    this.issues = issues;
  }

  /** Starts an object that is written in the given API version. */
  void begin(HasMetadata object, String apiVersion) {
    root = object;
    v1beta1Devices = apiVersion.equals(V1beta1Devices.API_VERSION);
    drops.clear();
    cleared.clear();
  }

  /** Ends an object. A pod loses the fields that were read only to be checked. */
  void end() {
    drops.forEach(Runnable::run);
    if (root != null && !(root instanceof Pod) && !Manifest.isLive(root)) {
      ClearedFields.store(root, cleared);
    }
  }

  /** Forgets an object that could not be read to its end. */
  void clear() {
    path.clear();
  }

  Schema schema(Class<?> type) {
    Schema known = schemas.get(type);
    return known != null ? known : schemas.computeIfAbsent(type, Schema::new);
  }

  /**
   * Reads one field of an object into it.
   *
   * @param seen the object's fields that have been read
   * @param name the field's name; the stream stands on the key
   */
  void field(Object bean, Schema schema, BitSet seen, String name, Tokens tokens) {
    Schema.Property property = schema.property(name);
    path.enter(property == null ? name : property.name());
    if (property == null && NewerFields.includes(bean, name)) {
      untypedField(bean, name, tokens);
    } else if (property == null) {
      if (!Schema.markUnsupported(bean, name)) {
        issues.unknownField(tokens.line(), path.toString(), path.withoutIndexes());
      }
      tokens.skip(tokens.next());
    } else {
      if (seen.get(property.index())) {
        duplicate(tokens);
        property.reset(bean);
      }
      seen.set(property.index());
      if (property.runtimeOnly()) {
        runtimeProperty(bean, property, tokens);
      } else {
        property(bean, property, tokens);
      }
    }
    path.leave();
  }

  private void untypedField(Object bean, String name, Tokens tokens) {
    int line = tokens.line();
    Object value = new DocumentTree(tokens, issues::duplicate).value(tokens.next());
    if (value == null) {
      cleared.add(path.steps());
      return;
    }
    List<String> wrong = name.equals(ExtraResources.FIELD) ? ExtraResources.amountsIn(value).filter(this::isNoAmount).toList() : List.of();
    if (wrong.isEmpty()) {
      NewerFields.of(bean).put(name, value);
    } else {
      issues.wrong(line, path.toString(), "\"" + abridged(wrong.get(0)) + "\" is no amount", "write it like 2, 500m, 0.5, 128Mi or 1e3");
    }
  }

  private boolean isNoAmount(String text) {
    var result = quantities.read(text);
    return result.quantity() == null || result.negative() || result.capped();
  }

  private void duplicate(Tokens tokens) {
    issues.duplicate(tokens.line(), path.toString());
    List<Object> field = path.steps();
    ObjectIssues.recent(cleared).removeIf(steps -> Collections.indexOfSubList(steps, field) == 0);
  }

  private void runtimeProperty(Object bean, Schema.Property property, Tokens tokens) {
    if (root instanceof Pod) {
      if (Manifest.isLive(root)) {
        tokens.skip(tokens.next());
        return;
      }
      drops.add(() -> property.reset(bean));
    }
    issues.leniently(() -> property(bean, property, tokens));
  }

  private void property(Object bean, Schema.Property property, Tokens tokens) {
    Token first = tokens.next();
    if (property.required() && isEmpty(tokens, first)) {
      issues.wrong(tokens.line(), path.toString(), "is empty", "give it a value");
    }
    Object value = value(tokens, first, property.type());
    if (value != null) {
      property.set(bean, value);
    }
  }

  private @Nullable Object value(Tokens tokens, Token token, FieldType type) {
    if (type == FieldType.Skipped.SKIPPED) {
      tokens.skip(token);
      return null;
    }
    if (token == Token.NULL) {
      if (type != FieldType.Scalar.TIME) { // generated manifests have creationTimestamp: null, which clears nothing
        cleared.add(path.steps());
      }
      return null;
    }
    if (type instanceof FieldType.Scalar scalar) {
      return scalar(tokens, token, scalar);
    } else if (type instanceof FieldType.Bean bean) {
      return token == Token.BEGIN_MAP ? bean(tokens, bean.type()) : mismatch(tokens, token, "an object");
    } else if (type instanceof FieldType.ListOf list) {
      return token == Token.BEGIN_LIST ? list(tokens, list.element()) : mismatch(tokens, token, "a list");
    } else if (type instanceof FieldType.MapOf map) {
      return token == Token.BEGIN_MAP ? map(tokens, map.value()) : mismatch(tokens, token, "an object");
    }
    throw new IllegalStateException("no reader for " + type);
  }

  private Object bean(Tokens written, Class<?> type) {
    Tokens tokens = v1beta1Devices ? V1beta1Devices.convert(type, written) : written;
    Schema schema = schema(type);
    Object bean = schema.newBean();
    var seen = new BitSet(schema.properties().size());
    for (Token token = tokens.next(); token == Token.KEY; token = tokens.next()) {
      field(bean, schema, seen, tokens.text(), tokens);
    }
    for (String name : schema.required()) {
      Schema.Property property = schema.property(name);
      if (property != null && !seen.get(property.index())) {
        path.enter(name);
        issues.wrong(tokens.line(), path.toString(), "is missing", "give it a value");
        path.leave();
      }
    }
    return bean;
  }

  private static boolean isEmpty(Tokens tokens, Token token) {
    return token == Token.NULL || token == Token.TEXT && tokens.text().isEmpty();
  }

  private List<Object> list(Tokens tokens, FieldType type) {
    var list = new ArrayList<Object>(4);
    path.enterList();
    for (Token token = tokens.next(); token != Token.END_LIST && token != Token.END; token = tokens.next()) {
      path.nextElement();
      if (token == Token.NULL && type != FieldType.Scalar.TEXT) {
        issues.wrong(tokens.line(), path.toString(), "is empty", "remove it or give it a value");
        continue;
      }
      Object value = token == Token.NULL ? "" : value(tokens, token, type);
      if (value != null) {
        list.add(value);
      }
    }
    path.leave();
    if (list.isEmpty()) {
      cleared.add(path.steps());
    }
    list.trimToSize();
    return list;
  }

  private Map<String, Object> map(Tokens tokens, FieldType type) {
    var map = new LinkedHashMap<String, Object>(8);
    boolean incomplete = false;
    for (Token token = tokens.next(); token == Token.KEY; token = tokens.next()) {
      String key = strings.pooled(tokens.text());
      path.enter(key);
      if (map.containsKey(key)) {
        duplicate(tokens);
      }
      Token first = tokens.next();
      if (key.equals(LAST_APPLIED) && root instanceof Pod) {
        tokens.skip(first);
      } else {
        Object value = mapValue(tokens, first, type);
        map.put(key, value == null ? NO_VALUE : value);
        incomplete |= value == null;
      }
      path.leave();
    }
    if (incomplete) {
      map.values().removeIf(NO_VALUE::equals);
    }
    return map;
  }

  private @Nullable Object mapValue(Tokens tokens, Token token, FieldType type) {
    if (token == Token.NULL) {
      String advice = type == FieldType.Scalar.TEXT ? "write \"\" for an empty value" : "remove it or give it a value";
      issues.warning(tokens.line(), path.toString(), "has no value and is dropped, as by kubectl apply", advice);
    }
    Object value = value(tokens, token, type);
    if (type == FieldType.Scalar.QUANTITY && value != null && quantities.read(tokens.text()).negative()) {
      issues.wrong(tokens.line(), path.toString(), "\"" + tokens.text() + "\" is negative", "give an amount of 0 or more");
      return null;
    }
    return value;
  }

  private @Nullable Object scalar(Tokens tokens, Token token, FieldType.Scalar type) {
    return switch (type) {
      case TEXT -> token == Token.TEXT ? strings.pooled(tokens.text()) : mismatch(tokens, token, "text");
      case TIME -> token == Token.TEXT ? time(tokens) : mismatch(tokens, token, "text");
      case BOOLEAN -> token == Token.BOOLEAN ? Boolean.valueOf(tokens.text()) : mismatch(tokens, token, "true or false");
      case INT -> {
        Long number = whole(tokens, token, Integer.MIN_VALUE, Integer.MAX_VALUE);
        yield number == null ? null : number.intValue();
      }
      case LONG -> whole(tokens, token, Long.MIN_VALUE, Long.MAX_VALUE);
      case DOUBLE -> token == Token.INTEGER || token == Token.FLOAT ? decimal(tokens) : mismatch(tokens, token, "a number");
      case QUANTITY -> quantity(tokens, token);
      case INT_OR_TEXT -> {
        if (token == Token.TEXT) {
          yield new IntOrString(strings.pooled(tokens.text()));
        }
        Long number = whole(tokens, token, Integer.MIN_VALUE, Integer.MAX_VALUE);
        yield number == null ? null : new IntOrString(number.intValue());
      }
    };
  }

  private @Nullable String time(Tokens tokens) {
    if (TimeSyntax.isTime(tokens.text())) {
      return tokens.text();
    }
    String what = "\"" + abridged(tokens.text()) + "\" is no time";
    issues.wrong(tokens.line(), path.toString(), what, "write it like 2026-01-31T12:00:00Z, or leave it out");
    return null;
  }

  private @Nullable Object quantity(Tokens tokens, Token token) {
    if (token != Token.TEXT && token != Token.INTEGER && token != Token.FLOAT) {
      return mismatch(tokens, token, "a quantity such as 500m or 2Gi");
    }
    boolean isLongButAccepted = tokens.text().length() > QuantityReader.LONGEST && root != null && Manifest.isLive(root);
    var result = quantities.read(isLongButAccepted ? ObjectBounds.boundRequest(tokens.text()) : tokens.text());
    if (result.quantity() == null) {
      issues.wrong(
          tokens.line(), path.toString(), "\"" + abridged(tokens.text()) + "\" is no quantity", "write it like 2, 500m, 0.5, 128Mi or 1e3");
    } else if (result.capped()) {
      issues.wrong(
          tokens.line(),
          path.toString(),
          "\"" + abridged(tokens.text()) + "\" is more than an API server keeps of an amount with such a suffix, 2^63-1",
          "give a smaller amount, or write it with a decimal suffix such as E");
    }
    return result.quantity();
  }

  private @Nullable Long whole(Tokens tokens, Token token, long least, long most) {
    BigInteger integral = token == Token.FLOAT ? YamlScalars.wholeValue(tokens.text()) : null;
    if (token != Token.INTEGER && integral == null) {
      mismatch(tokens, token, "a whole number");
      return null;
    }
    try {
      long number = Long.parseLong(integral == null ? tokens.text() : integral.toString());
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException e) {
      // More digits than 64 bits hold: told below, as any other number out of range.
    }
    issues.wrong(tokens.line(), path.toString(), abridged(tokens.text()) + " is out of range", "the limits are " + least + " and " + most);
    return null;
  }

  private @Nullable Double decimal(Tokens tokens) {
    try {
      return Double.valueOf(tokens.text());
    } catch (NumberFormatException e) {
      issues.wrong(tokens.line(), path.toString(), abridged(tokens.text()) + " is no number", "write it like 0.5");
      return null;
    }
  }

  /** A value as it is shown to the user: of a long one, the beginning. */
  private static String abridged(String text) {
    return text.length() <= SHOWN ? text : text.substring(0, SHOWN) + "... (" + text.length() + " characters)";
  }

  private @Nullable Object mismatch(Tokens tokens, Token token, String wanted) {
    int line = tokens.line();
    boolean quoteIt = wanted.equals("text") && token.isScalar();
    boolean unquoteIt = token == Token.TEXT && !wanted.startsWith("an ") && !wanted.startsWith("a list");
    String advice = quoteIt ? "put it in quotes" : unquoteIt ? "write it without quotes, if that is what it is" : "correct its value";
    String shown = token.isScalar() ? "\"" + abridged(tokens.written()) + "\" is " + token.noun() : "is " + token.noun();
    issues.wrong(line, path.toString(), shown + ", but must be " + wanted, advice);
    tokens.skip(token);
    return null;
  }
}
