package io.berth.simulator.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text that is kept at one place of an object, and below it. A list has the shape of its elements. Immutable. */
final class Shape {
  private static final Reduction KEEP = (text, _) -> text;
  private static final Reduction OMIT = (text, placeholder) -> placeholder.apply(text);

  /** Keeps nothing. */
  static final Shape NOTHING = new Shape(OMIT, (_, _) -> Shape.NOTHING);

  /** Keeps nothing, not even the names of a list's elements. It is for free JSON, in which a name may be anything. */
  static final Shape OPAQUE = new Shape(OMIT, (_, _) -> Shape.OPAQUE);

  /** Keeps a text, but nothing of an object in its place. */
  static final Shape TEXT = new Shape(KEEP, (_, _) -> NOTHING);

  /** Keeps all text at any depth. Only for parts that consist of names, constants, amounts and selectors. */
  static final Shape ALL = new Shape(KEEP, (_, _) -> Shape.ALL);

  private final Reduction kept;
  private final Map<String, Shape> fields;
  private final BiFunction<String, Map<?, ?>, Shape> otherFields;

  private interface Reduction {
    String apply(String text, UnaryOperator<String> placeholder);
  }

  private Shape(Reduction kept, BiFunction<String, Map<?, ?>, Shape> otherFields) {
    this(kept, Map.of(), otherFields);
  }

  private Shape(Reduction kept, Map<String, Shape> fields, BiFunction<String, Map<?, ?>, Shape> otherFields) {
    this.kept = kept;
    this.fields = fields;
    this.otherFields = otherFields;
  }

  /** Returns the shape of a text that is kept only if it matches. */
  static Shape matching(String regex) {
    Pattern whole = Pattern.compile(regex);
    return new Shape((text, placeholder) -> whole.matcher(text).matches() ? text : placeholder.apply(text), (_, _) -> NOTHING);
  }

  /** Returns the shape of a text that keeps the parts which match. Each stretch between them is omitted. */
  static Shape excerpts(String regex) {
    Pattern parts = Pattern.compile(regex);
    return new Shape((text, placeholder) -> omitAround(parts.matcher(text), text, placeholder), (_, _) -> NOTHING);
  }

  private static String omitAround(Matcher part, String text, UnaryOperator<String> placeholder) {
    var reduced = new StringBuilder();
    int end = 0;
    while (part.find()) {
      if (part.start() > end) {
        reduced.append(placeholder.apply(text.substring(end, part.start())));
      }
      reduced.append(part.group());
      end = part.end();
    }
    return end == text.length() ? reduced.toString() : reduced + placeholder.apply(text.substring(end));
  }

  /** Returns the shape of an object that keeps the text of these fields. */
  static Shape texts(String... names) {
    return NOTHING.with(TEXT, names);
  }

  /** Returns the shape of an object whose fields have the shape that the function returns for their name and that object. */
  static Shape computed(BiFunction<String, Map<?, ?>, Shape> fields) {
    return new Shape(OMIT, fields);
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

  /** Returns the text with a placeholder for all that this shape does not keep. */
  String reduce(String text, UnaryOperator<String> placeholder) {
    return kept.apply(text, placeholder);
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
