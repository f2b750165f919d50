package io.berth.cluster;

import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.function.Function;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/**
 * Reads beans whose classes may lack some of the server's fields. fabric8's default mapper rejects such fields, so a plugin would stop
 * seeing its custom resources when their definition gains one.
 */
final class Beans {
  private Beans() {}

  /** Reads with the client's mapper, which may be customized, and with a lenient one if that rejects a field as unknown. */
  static <T> T read(KubernetesSerialization json, Function<KubernetesSerialization, T> reading) {
    try {
      return reading.apply(json);
    } catch (RuntimeException e) {
      if (e instanceof UnrecognizedPropertyException || e.getCause() instanceof UnrecognizedPropertyException) {
        return reading.apply(Lenient.INSTANCE);
      }
      throw e;
    }
  }

  static <T> T read(KubernetesSerialization json, String text, Class<T> type) {
    return read(json, mapper -> mapper.unmarshal(text, type));
  }

  private static final class Lenient extends KubernetesSerialization {
    static final Lenient INSTANCE = new Lenient();

    @Override
    protected ObjectMapper configureMapper(ObjectMapper mapper) {
      return super.configureMapper(mapper).rebuild().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
    }
  }
}
