package io.berth.objects.internal;

import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Lets Jackson 3 read and write the classes that name a serializer or deserializer of Jackson 2, such as {@code Quantity} and
 * {@code IntOrString} of fabric8 7. Jackson 2 converts such a value to or from plain maps, lists and scalars. Both versions share all other
 * annotations. Loaded only on fabric8 7, which brings Jackson 2.
 */
@SuppressWarnings("serial") // never serialised
final class Jackson2Bridge extends NopAnnotationIntrospector {
  private static final ObjectMapper JACKSON_2 = new ObjectMapper();

  static JsonMapper.Builder addTo(JsonMapper.Builder builder) {
    return builder.addModule(new SimpleModule("Jackson2Bridge") {
      @Override
      public void setupModule(SetupContext context) {
        context.appendAnnotationIntrospector(new Jackson2Bridge());
      }
    });
  }

  @Override
  public @Nullable Object findSerializer(MapperConfig<?> config, Annotated type) {
    JsonSerialize named = type instanceof AnnotatedClass ? type.getAnnotation(JsonSerialize.class) : null;
    return named == null || named.using() == JsonSerializer.None.class ? null : new Writer();
  }

  /** Every resource inherits fabric8's deserializer, unless it overrides that with an annotation of either version. */
  @Override
  public @Nullable Object findDeserializer(MapperConfig<?> config, Annotated type) {
    boolean bridged = type instanceof AnnotatedClass && !type.hasAnnotation(tools.jackson.databind.annotation.JsonDeserialize.class);
    JsonDeserialize named = bridged ? type.getAnnotation(JsonDeserialize.class) : null;
    return named == null || named.using() == JsonDeserializer.None.class ? null : new Reader(type.getRawType());
  }

  private static final class Writer extends ValueSerializer<Object> {
    @Override
    public void serialize(Object value, JsonGenerator out, SerializationContext context) {
      context.writeValue(out, JACKSON_2.convertValue(value, Object.class));
    }
  }

  private static final class Reader extends ValueDeserializer<Object> {
    private final Class<?> type;

    Reader(Class<?> type) {
      this.type = type;
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) {
      Object plain = context.readValue(in, Object.class);
      try {
        return JACKSON_2.convertValue(plain, type);
      } catch (IllegalArgumentException e) {
        return context.reportInputMismatch(type, "%s", e.getMessage());
      }
    }
  }
}
