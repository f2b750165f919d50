package io.berth.simulator.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The text that is kept at one place of an object, and below it. A list has the shape of its elements. Immutable. */
final class Shape {
  /** Keeps nothing. */
  static final Shape NOTHING = new Shape(_ -> false, (_, _) -> Shape.NOTHING);

  /** Keeps nothing, not even the names of a list's elements. It is for free JSON, in which a name may be anything. */
  static final Shape OPAQUE = new Shape(_ -> false, (_, _) -> Shape.OPAQUE);

  /** Keeps a text, but nothing of an object in its place. */
  static final Shape TEXT = new Shape(_ -> true, (_, _) -> NOTHING);

  /** Keeps all text at any depth. Only for parts that consist of names, constants, amounts and selectors. */
  static final Shape ALL = new Shape(_ -> true, (_, _) -> Shape.ALL);

  private final Predicate<String> kept;
  private final Map<String, Shape> fields;
  private final BiFunction<String, Map<?, ?>, Shape> otherFields;

  private Shape(Predicate<String> kept, BiFunction<String, Map<?, ?>, Shape> otherFields) {
    this(kept, Map.of(), otherFields);
  }

  private Shape(Predicate<String> kept, Map<String, Shape> fields, BiFunction<String, Map<?, ?>, Shape> otherFields) {
    this.kept = kept;
    this.fields = fields;
    this.otherFields = otherFields;
  }

  /** Returns the shape of a text that is kept only if it matches. */
  static Shape matching(String regex) {
    return new Shape(Pattern.compile(regex).asMatchPredicate(), (_, _) -> NOTHING);
  }

  /** Returns the shape of an object that keeps the text of these fields. */
  static Shape texts(String... names) {
    return NOTHING.with(TEXT, names);
  }

  /** Returns the shape of an object whose fields have the shape that the function returns for their name and that object. */
  static Shape computed(BiFunction<String, Map<?, ?>, Shape> fields) {
    return new Shape(_ -> false, fields);
  }

  /** Returns a copy in which these fields have the given shape. */
  Shape with(Shape shape, String... names) {
    Map<String, Shape> more = new HashMap<>(fields);
    for (String name : names) {
      more.put(name, shape);
    }
    return new Shape(kept, Map.copyOf(more), otherFields);
  }

  /** Returns a copy in which the function gives the shape of each field that has none yet. */
  Shape orElse(BiFunction<String, Map<?, ?>, Shape> others) {
    return new Shape(kept, fields, others);
  }

  boolean keeps(String text) {
    return kept.test(text);
  }

  /** Returns whether an element of a list keeps its name. */
  boolean keepsName() {
    return !equals(OPAQUE);
  }

  /** Returns the shape of a field of the given object. */
  Shape field(String name, Map<?, ?> object) {
    Shape listed = fields.get(name);
    return listed != null ? listed : otherFields.apply(name, object);
  }
}
