package io.berth.cluster;

import io.berth.objects.internal.ModelJson;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Reads beans whose classes may lack some of the server's fields. fabric8's default mapper rejects such fields, so a plugin would stop
 * seeing its custom resources when their definition gains one.
 *
 * <p>Berth's trees are those of Jackson 3, while the client's mapper is Jackson 2 on fabric8 7. No tree may be passed to it elsewhere.
 */
final class Beans {
  private Beans() {}

  static <T> T read(KubernetesSerialization json, String text, Class<T> type) {
    return read(json, mapper -> mapper.unmarshal(text, type));
  }

  static <T> T read(KubernetesSerialization json, JsonNode tree, Class<T> type) {
    Object source = ModelJson.ON_JACKSON_2 ? ModelJson.shared().treeToValue(tree, Object.class) : tree;
    return read(json, mapper -> mapper.convertValue(source, type));
  }

  /** Reads with the client's mapper, which may be customized, and with a lenient one if that rejects a field as unknown. */
  private static <T> T read(KubernetesSerialization json, Function<KubernetesSerialization, T> reading) {
    try {
      return reading.apply(json);
    } catch (RuntimeException e) {
      if (Stream.of(e, e.getCause()).anyMatch(t -> t != null && t.getClass().getSimpleName().equals("UnrecognizedPropertyException"))) {
        return reading.apply(ModelJson.ON_JACKSON_2 ? LenientOn7.INSTANCE : LenientOn8.INSTANCE);
      }
      throw e;
    }
  }

  private static final class LenientOn8 extends KubernetesSerialization {
    static final KubernetesSerialization INSTANCE = new LenientOn8();

    @Override
    protected ObjectMapper configureMapper(ObjectMapper mapper) {
      return super.configureMapper(mapper).rebuild().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
    }
  }

  private static final class LenientOn7 {
    static final KubernetesSerialization INSTANCE = create();

    /** Berth is compiled against fabric8 8, which lacks this constructor. */
    private static KubernetesSerialization create() {
      var mapper = new com.fasterxml.jackson.databind.ObjectMapper()
          .disable(com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
      try {
        return KubernetesSerialization.class.getConstructor(mapper.getClass(), boolean.class).newInstance(mapper, true);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("the client is not that of fabric8 7.9, although the model is", e);
      }
    }
  }
}
