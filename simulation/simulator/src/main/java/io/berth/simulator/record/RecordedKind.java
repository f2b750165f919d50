package io.berth.simulator.record;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.ModelJson;
import io.berth.simulator.internal.KeptText;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** A kind that is recorded. */
record RecordedKind<T extends HasMetadata>(ResourceKind<T> kind, Field fields) {

  private static final String OMITTED = "<omitted>";

  /** Devices and claims. */
  static final List<RecordedKind<?>> DEVICES =
      List.of(
          new RecordedKind<>(ResourceKind.DEVICE_CLASSES, DeviceFields.CLASS),
          new RecordedKind<>(ResourceKind.DEVICE_TAINT_RULES, DeviceFields.TAINT_RULE),
          new RecordedKind<>(ResourceKind.RESOURCE_SLICES, DeviceFields.SLICE),
          new RecordedKind<>(ResourceKind.RESOURCE_CLAIMS, DeviceFields.CLAIM));

  private static final List<RecordedKind<?>> OTHERS =
      Stream.concat(VolumeFields.KINDS.stream(), Stream.<RecordedKind<?>>of(
          new RecordedKind<>(ResourceKind.NAMESPACES, RecordedFields.NAMESPACE),
          new RecordedKind<>(ResourceKind.NODES, RecordedFields.NODE),
          new RecordedKind<>(ResourceKind.SERVICES, RecordedFields.SERVICE),
          new RecordedKind<>(ResourceKind.REPLICATION_CONTROLLERS, WorkloadFields.REPLICATION_CONTROLLER),
          new RecordedKind<>(ResourceKind.REPLICA_SETS, WorkloadFields.REPLICA_SET),
          new RecordedKind<>(ResourceKind.STATEFUL_SETS, WorkloadFields.STATEFUL_SET),
          new RecordedKind<>(ResourceKind.POD_DISRUPTION_BUDGETS, RecordedFields.POD_DISRUPTION_BUDGET),
          new RecordedKind<>(ResourceKind.PODS, RecordedFields.POD))).toList();

  /** What each kind needs from others is before it: the order in which they are created. */
  static final List<RecordedKind<?>> ALL = Stream.concat(DEVICES.stream(), OTHERS.stream()).toList();

  private static final Map<String, RecordedKind<?>> BY_NAME =
      ALL.stream().collect(Collectors.toMap(each -> each.kind.toString(), each -> each));

  /** Loaded on first use: every simulation asks for the kinds, and few need the mapper. */
  static final class Json {
    static final JsonMapper MAPPER = ModelJson.builder().disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES).build();

    private Json() {}
  }

  /** Those that are recorded. */
  static List<RecordedKind<?>> of(boolean devices) {
    return devices ? ALL : OTHERS;
  }

  /** The kind that is written so. */
  static Optional<RecordedKind<?>> of(String text) {
    return Optional.ofNullable(BY_NAME.get(text));
  }

  /** Returns a kind whose objects are recorded with their type and all fields, except bookkeeping and what only a kubelet reads. */
  static <T extends HasMetadata> RecordedKind<T> whole(ResourceKind<T> kind) {
    return new RecordedKind<>(kind, (value, names) -> {
      Map<String, Object> tree = fieldsOf(value);
      tree.put("apiVersion", kind.apiVersion());
      tree.put("kind", kind.kind());
      Map<String, Object> metadata = fieldsOf(tree.get("metadata"));
      metadata.keySet().removeAll(Set.of("resourceVersion", "managedFields"));
      WorkloadFields.removeRuntimeFields(tree);
      return tree;
    });
  }

  /** Returns a kind whose objects are recorded with their type and these fields. */
  static <T extends HasMetadata> RecordedKind<T> typed(ResourceKind<T> kind, Field fields) {
    return new RecordedKind<>(kind, (value, names) -> {
      Map<String, Object> tree = new LinkedHashMap<>();
      tree.put("apiVersion", kind.apiVersion());
      tree.put("kind", kind.kind());
      tree.putAll(fieldsOf(fields.copy(value, names)));
      return tree;
    });
  }

  /** Returns this kind with the annotations that built-in plugins read added to its recorded fields. */
  RecordedKind<T> withReadAnnotations() {
    return new RecordedKind<>(kind, (value, names) -> {
      Map<String, Object> tree = fieldsOf(fields.copy(value, names));
      Map<String, Object> kept = new TreeMap<>(fieldsOf(fieldsOf(fieldsOf(value).get("metadata")).get("annotations")));
      kept.keySet().removeIf(key -> !AnnotationKeys.isRead(key));
      if (!kept.isEmpty()) {
        Map<String, Object> metadata = fieldsOf(tree.get("metadata"));
        kept.putAll(fieldsOf(metadata.get("annotations")));
        metadata.put("annotations", kept);
      }
      return tree;
    });
  }

  /** Returns this kind with a placeholder for all text that a dump would omit, and with the fields that the user has named. */
  RecordedKind<T> withOnly(KeptText kept) {
    return new RecordedKind<>(kind, (value, names) -> {
      if (!kept.hasNamedFields()) {
        return filtered(fields.copy(value, names), kept);
      }
      Map<String, @Nullable Object> whole = filtered(value, kept); // first, since the fields may reduce the value in place
      Map<String, @Nullable Object> tree = filtered(fields.copy(value, names), kept);
      kept.restoreNamedFields(whole, tree);
      return tree;
    });
  }

  private Map<String, @Nullable Object> filtered(@Nullable Object tree, KeptText kept) {
    return kept.filter(kind.apiVersion(), kind.kind(), fieldsOf(tree), (_, _) -> false, _ -> OMITTED);
  }

  /** Returns the mutable fields of an object in a tree; none if it is absent. */
  @SuppressWarnings("unchecked") // JSON objects have text as keys
  static Map<String, Object> fieldsOf(@Nullable Object tree) {
    return tree == null ? new LinkedHashMap<>() : (Map<String, Object>) tree;
  }

  /** What is recorded of an object. */
  @SuppressWarnings("unchecked") // every kind is an object with fields
  Map<String, Object> reduced(T object, Names names) {
    Map<?, ?> whole = Json.MAPPER.convertValue(object, Map.class);
    return (Map<String, Object>) Objects.requireNonNull(fields.copy(whole, names));
  }
}
