package io.berth.app.config;

import io.berth.framework.config.ArgsReader;
import io.berth.framework.config.InvalidArgsException;
import io.berth.framework.config.Problems;
import io.berth.framework.internal.GoDurations;
import io.berth.manifests.internal.TreeBinder;
import io.berth.objects.internal.ModelJson;
import io.fabric8.kubernetes.api.model.FieldsV1;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.LogicalType;

/** Reads plugin arguments into a class of the plugin's author, as strictly as {@link ArgsReader} reads those of built-in plugins. */
final class TypedArgs {
  private static final Set<String> TYPE_FIELDS = Set.of("apiVersion", "kind");

  private static final TreeBinder BINDER =
      new TreeBinder(
          ModelJson.builder()
              .annotationIntrospector(TreeBinder.withoutAdditionalProperties(TypedArgs::isKubernetesTypeWithFixedFields))
              .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
              .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
              .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
              .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
              .withCoercionConfig(
                  LogicalType.Textual,
                  text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
              .addModule(new SimpleModule().addDeserializer(Duration.class, new DurationReader())));

  private TypedArgs() {}

  /**
   * Reads the arguments.
   *
   * @param kind the kind that the arguments may name, such as {@code GpuReserveArgs}
   * @throws InvalidArgsException with all problems and their paths
   */
  static <A> A read(String kind, Map<String, ?> tree, Class<A> type) {
    Problems problems = ArgsReader.of(kind, tree).problems();
    var fields = new LinkedHashMap<String, Object>(tree);
    fields.keySet().removeAll(TYPE_FIELDS);
    A args = BINDER.bind(fields, type, issue -> problems.add(issue.path(), issue.text()));
    problems.throwIfAny(kind);
    return Objects.requireNonNull(args);
  }

  /** The additional properties of the two exceptions are their content. An author's own class may collect fields too. */
  private static boolean isKubernetesTypeWithFixedFields(Class<?> type) {
    return type.getPackageName().startsWith(ObjectMeta.class.getPackageName())
        && type != GenericKubernetesResource.class && type != FieldsV1.class;
  }

  private static final class DurationReader extends ValueDeserializer<Duration> {
    @Override
    public Duration deserialize(JsonParser parser, DeserializationContext context) {
      Duration duration = GoDurations.parseWithDays(parser.getString());
      return duration != null ? duration : context.reportInputMismatch(Duration.class, "invalid duration");
    }
  }
}
