package io.berth.webhook;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamReadException;

/**
 * Reads chosen members of a JSON object into a bean, and skips the others. It is cheaper than data binding, and coerces
 * nothing: the number 5 is not the scheduler name "5". Thread-safe once all members are declared.
 */
final class BeanReader<T> {
  private final Supplier<T> constructor;
  private final Map<String, Member<T, ?>> members = new HashMap<>();
  private final Set<String> names = new HashSet<>();

  private record Member<T, V>(Function<JsonParser, V> reader, BiConsumer<T, V> setter) {
    void read(JsonParser parser, T bean) {
      setter.accept(bean, parser.currentToken() == JsonToken.VALUE_NULL ? null : reader.apply(parser));
    }
  }

  BeanReader(Supplier<T> constructor) {
    this.constructor = constructor;
  }

  /** Declares a member. Its reader starts at the first token of the value, and must stop at the last. */
  <V> BeanReader<T> member(String name, Function<JsonParser, V> reader, BiConsumer<T, V> setter) {
    members.put(name, new Member<>(reader, setter));
    names.add(name);
    return this;
  }

  BeanReader<T> string(String name, BiConsumer<T, String> setter) {
    return member(name, BeanReader::readString, setter);
  }

  <V> BeanReader<T> object(String name, BeanReader<V> reader, BiConsumer<T, V> setter) {
    names.addAll(reader.names);
    return member(name, reader::read, setter);
  }

  <V> BeanReader<T> list(String name, BeanReader<V> reader, BiConsumer<T, List<V>> setter) {
    names.addAll(reader.names);
    return member(name, reader::readList, setter);
  }

  /** Returns the names of the declared members, at any depth. */
  Set<String> names() {
    return Set.copyOf(names);
  }

  T read(JsonParser parser) {
    expect(parser, JsonToken.START_OBJECT, "an object");
    T bean = constructor.get();
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      parser.nextToken();
      Member<T, ?> member = members.get(name);
      if (member == null) {
        parser.skipChildren();
      } else {
        member.read(parser, bean);
      }
    }
    return bean;
  }

  private List<T> readList(JsonParser parser) {
    expect(parser, JsonToken.START_ARRAY, "a list");
    List<T> beans = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      beans.add(read(parser));
    }
    return beans;
  }

  static String readString(JsonParser parser) {
    expect(parser, JsonToken.VALUE_STRING, "a string");
    return parser.getString();
  }

  static void expect(JsonParser parser, JsonToken token, String what) {
    if (parser.currentToken() != token) {
      String path = parser.streamReadContext().pathAsPointer().toString();
      throw new StreamReadException(parser, (path.isEmpty() ? "the document" : path) + " must be " + what);
    }
  }
}
