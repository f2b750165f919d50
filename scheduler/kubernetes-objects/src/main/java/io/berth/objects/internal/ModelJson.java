package io.berth.objects.internal;

import io.fabric8.kubernetes.api.model.Quantity;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.json.JsonMapper;

/**
 * Jackson 3 mappers for fabric8's model classes, on fabric8 7.9 and on 8. Every mapper that meets a model object starts here: a plain one
 * does not see the Jackson 2 annotations of fabric8 7, and writes a quantity as an object. A module that uses this class declares Jackson.
 */
public final class ModelJson {
  /** True on fabric8 7, whose model and client are built on Jackson 2. */
  public static final boolean ON_JACKSON_2 = !Quantity.class.isAnnotationPresent(JsonSerialize.class);

  private static final JsonMapper SHARED = builder().build();

  private ModelJson() {}

  /** Returns a builder with Jackson's default settings. */
  public static JsonMapper.Builder builder() {
    return ON_JACKSON_2 ? Jackson2Bridge.addTo(JsonMapper.builder()) : JsonMapper.builder();
  }

  /** Returns a mapper with Jackson's default settings. */
  public static JsonMapper shared() {
    return SHARED;
  }
}
