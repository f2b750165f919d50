package io.berth.simulator.record;

import io.fabric8.kubernetes.api.model.AnyType;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.KubernetesResource;
import io.fabric8.kubernetes.api.model.Quantity;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads model objects in the plain form that Berth records. It looks only at the fields that occur, whereas an object mapper first
 * inspects every class that a pod could contain, which delays the start of a replay. Repeated values are shared. Not thread-safe.
 */
final class ModelReader {
  private static final int REMEMBERED_STRINGS = 4096;

  private final JsonFactory json = JsonFactory.builder().disable(JsonFactory.Feature.CHARSET_DETECTION).build();
  private final Map<Type, ValueReader> readers = new HashMap<>();
  private final Map<String, String> strings = new HashMap<>();
  private byte[] line = new byte[0];

  private interface ValueReader {
    Object read(JsonParser parser) throws ReflectiveOperationException;
  }

  private record Property(Field field, ValueReader reader) {}

  /** Returns the previous object or list for the same text. A line mostly repeats an earlier version of its object, or a sibling. */
  private final class Repeating implements ValueReader {
    private final ValueReader reader;
    private byte[] source = new byte[0];
    private int from;
    private int to;
    private @Nullable Object previous;

    Repeating(ValueReader reader) {
      this.reader = reader;
    }

    @Override
    public Object read(JsonParser parser) throws ReflectiveOperationException {
      if (!parser.currentToken().isStructStart()) {
        return reader.read(parser);
      }
      int start = offset(parser);
      if (previous != null && Arrays.equals(source, from, to, line, start, Math.min(line.length, start + to - from))) {
        parser.skipChildren();
        return previous;
      }
      Object value = reader.read(parser);
      previous = value;
      source = line;
      from = start;
      to = offset(parser) + 1;
      return value;
    }

    private static int offset(JsonParser parser) {
      return (int) parser.currentTokenLocation().getByteOffset();
    }
  }

  /** Returns a parser of the next line, for {@link #read}. */
  JsonParser open(byte[] text) {
    line = text;
    return json.createParser(ObjectReadContext.empty(), text);
  }

  /**
   * Reads the value at the parser's current token.
   *
   * @throws IllegalArgumentException for what needs a mapper: null, an unknown field, a conversion, or a field of free form
   */
  Object read(JsonParser parser, Type type) {
    try {
      return readerOf(type).read(parser);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private ValueReader readerOf(Type type) throws ReflectiveOperationException {
    ValueReader reader = readers.get(type);
    if (reader == null) {
      reader = type instanceof ParameterizedType generic ? collection(generic) : plain((Class<?>) type);
      readers.put(type, reader);
    }
    return reader;
  }

  private ValueReader plain(Class<?> type) throws ReflectiveOperationException {
    if (type == String.class) {
      return this::text;
    } else if (type == Integer.class) {
      return parser -> at(JsonToken.VALUE_NUMBER_INT, parser).getIntValue();
    } else if (type == Long.class) {
      return parser -> at(JsonToken.VALUE_NUMBER_INT, parser).getLongValue();
    } else if (type == Boolean.class) {
      return JsonParser::getBooleanValue;
    } else if (type == Quantity.class) {
      return parser -> new Quantity(text(parser));
    } else if (type == IntOrString.class) {
      return parser -> parser.hasToken(JsonToken.VALUE_NUMBER_INT) ? new IntOrString(parser.getIntValue()) : new IntOrString(text(parser));
    } else if (!KubernetesResource.class.isAssignableFrom(type) || AnyType.class.isAssignableFrom(type)) {
      throw new IllegalArgumentException(type + " has no plain form");
    }
    return bean(type);
  }

  private ValueReader collection(ParameterizedType type) throws ReflectiveOperationException {
    Type[] arguments = type.getActualTypeArguments();
    ValueReader element = readerOf(arguments[arguments.length - 1]);
    if (type.getRawType() == List.class) {
      return parser -> {
        List<Object> list = new ArrayList<>(2);
        for (at(JsonToken.START_ARRAY, parser); parser.nextToken() != JsonToken.END_ARRAY; ) {
          list.add(element.read(parser));
        }
        return list;
      };
    }
    return parser -> {
      Map<String, Object> map = new LinkedHashMap<>(4);
      for (String key = at(JsonToken.START_OBJECT, parser).nextName(); key != null; key = parser.nextName()) {
        parser.nextToken();
        map.put(key, element.read(parser));
      }
      return map;
    };
  }

  private ValueReader bean(Class<?> type) throws ReflectiveOperationException {
    Constructor<?> constructor = type.getConstructor();
    constructor.setAccessible(true); // saves a check of the caller at each call
    Map<String, Property> properties = new HashMap<>();
    return parser -> {
      Object bean = constructor.newInstance();
      for (String name = at(JsonToken.START_OBJECT, parser).nextName(); name != null; name = parser.nextName()) {
        Property property = properties.get(name);
        if (property == null) {
          property = property(type, name);
          properties.put(name, property);
        }
        parser.nextToken();
        property.field.set(bean, property.reader.read(parser));
      }
      return bean;
    };
  }

  /** Each field of the model has its name in JSON, except those that Java reserves. */
  private Property property(Class<?> type, String name) throws ReflectiveOperationException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return new Property(field, new Repeating(readerOf(field.getGenericType())));
  }

  private String text(JsonParser parser) {
    if (strings.size() == REMEMBERED_STRINGS) {
      strings.clear();
    }
    return strings.computeIfAbsent(at(JsonToken.VALUE_STRING, parser).getString(), String::intern);
  }

  private static JsonParser at(JsonToken expected, JsonParser parser) {
    if (!parser.hasToken(expected)) {
      throw new IllegalArgumentException("expected " + expected + ", found " + parser.currentToken());
    }
    return parser;
  }
}
