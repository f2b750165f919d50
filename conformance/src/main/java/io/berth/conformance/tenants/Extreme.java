package io.berth.conformance.tenants;

import io.berth.objects.internal.AnnotationKeys;
import io.berth.resize.kai.KaiPodGroup;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeResourceRequirements;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * One field of an object, set to an extreme value. The fields come from the model classes by reflection, so a new one is tried without
 * a change here.
 *
 * @param name the field's path and the value, for people
 * @param change edits the object
 */
record Extreme(String name, Consumer<ObjectNode> change) {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final Map<String, String> QUANTITIES = new TreeMap<>(Map.of(
      "1e99999999", "1e99999999", "1e2000000000", "1e2000000000", "1e-99999999", "1e-99999999", "9e99", "9e99",
      "300,000 digits", "7".repeat(300_000)));
  private static final Map<String, String> TEXTS = new TreeMap<>(Map.of(
      "200,000 digits", "1".repeat(200_000), "200,000 digits and a unit", "1".repeat(200_000) + "s", "1e99999999", "1e99999999",
      "999999999", "999999999", "292 years", "2562047h47m16s", "control characters", "a\u001b[2J\r\nb"));

  /** Some lists are refused above a limit, so the largest ones below are tried too. */
  private static final List<Integer> SIZES = List.of(90, 240, 990, 6_000);

  /** The API server takes at most this many elements in any list of a claim. */
  private static final int MOST_IN_A_CLAIM = 32;

  /** Fields that only the API server sets. */
  private static final Set<String> OF_THE_SERVER =
      Set.of("status", "managedFields", "generation", "deletionGracePeriodSeconds", "priority", "additionalProperties");

  /** A valid element for lists of each class, in which {@code #} is the index. Other classes need a name at most. */
  private static final Map<String, String> ELEMENTS = Map.ofEntries(
      Map.entry("Container", "{name: 'c#', image: 'x', resources: {requests: {'a.io/r#': '1'}, limits: {'a.io/r#': '1'}}}"),
      Map.entry("ContainerPort", "{containerPort: 1#, hostPort: 1#, protocol: 'TCP'}"),
      Map.entry("Toleration", "{key: 'k#', operator: 'Exists', effect: 'NoExecute'}"),
      Map.entry("DeviceToleration", "{key: 'k#', operator: 'Exists', effect: 'NoExecute'}"),
      Map.entry("TopologySpreadConstraint", "{maxSkew: 1, topologyKey: 'k#', whenUnsatisfiable: 'DoNotSchedule', labelSelector: {}}"),
      Map.entry("PodAffinityTerm", "{topologyKey: 'k#', labelSelector: {matchLabels: {'k#': 'v'}}}"),
      Map.entry("WeightedPodAffinityTerm", "{weight: 1, podAffinityTerm: {topologyKey: 'k#', labelSelector: {matchLabels: {'k#': 'v'}}}}"),
      Map.entry("NodeSelectorTerm", "{matchExpressions: [{key: 'k#', operator: 'DoesNotExist'}]}"),
      Map.entry("PreferredSchedulingTerm", "{weight: 1, preference: {matchExpressions: [{key: 'k#', operator: 'DoesNotExist'}]}}"),
      Map.entry("NodeSelectorRequirement", "{key: 'k#', operator: 'NotIn', values: ['v']}"),
      Map.entry("LabelSelectorRequirement", "{key: 'k#', operator: 'NotIn', values: ['v']}"),
      Map.entry("PodResourceClaim", "{name: 'c#', resourceClaimName: 'missing-#'}"),
      Map.entry("OwnerReference", "{apiVersion: 'example.com/v1', kind: 'Kind#', name: 'o', uid: 'o#'}"),
      Map.entry("DeviceRequest", "{name: 'r#', exactly: {deviceClassName: 'nic', allocationMode: 'ExactCount', count: 1}}"),
      Map.entry("DeviceSubRequest", "{name: 's#', deviceClassName: 'nic', allocationMode: 'ExactCount', count: 1}"),
      Map.entry("DeviceSelector", "{cel: {expression: '# >= 0'}}"),
      Map.entry("DeviceConstraint", "{matchAttribute: 'a.io/k#'}"),
      Map.entry("Map", "{name: 'g#', minMember: 1}"));

  /** A field or an element: how it is named, and how it is reached or created in an object. */
  private record Place(String path, UnaryOperator<ObjectNode> parent, List<Class<?>> above) {
    Place into(String field, Class<?> type, UnaryOperator<ObjectNode> step) {
      return new Place(path + field + ".", root -> step.apply(parent.apply(root)), Stream.concat(above.stream(), Stream.of(type)).toList());
    }

    Extreme edit(String field, String value, Consumer<ObjectNode> edit) {
      return new Extreme(path + field + " = " + value, root -> edit.accept(parent.apply(root)));
    }
  }

  /** Returns all extremes of a kind, in a fixed order. */
  static List<Extreme> allOf(Kind kind) {
    List<Extreme> all = new ArrayList<>();
    collect(kind.type, new Place("", root -> root, List.of(kind.type)), all);
    var metadata = new Place("metadata.", root -> root.withObjectProperty("metadata"), List.of());
    if (kind == Kind.POD || kind == Kind.POD_GROUP || kind.ownsThePod()) {
      annotationKeys().forEach(key -> TEXTS.forEach((name, text) -> all.add(
          metadata.edit("annotations[" + key + "]", name, meta -> meta.withObjectProperty("annotations").put(key, text)))));
    }
    return all;
  }

  private static List<String> annotationKeys() {
    return Stream.of(AnnotationKeys.class.getFields()).filter(field -> field.getType() == String.class).map(field -> {
      try {
        return (String) field.get(null);
      } catch (IllegalAccessException e) {
        throw new IllegalStateException(e);
      }
    }).sorted().toList();
  }

  private static void collect(Class<?> bean, Place place, List<Extreme> all) {
    for (Field field : Stream.of(bean.getDeclaredFields()).sorted(Comparator.comparing(Field::getName)).toList()) {
      String name = field.getName().replace("_", ""); // the model puts it before a keyword of Java
      boolean isOfPodGroup = bean == KaiPodGroup.class;
      boolean isWritten = !isOfPodGroup || name.equals("metadata") || name.equals("spec");
      if (!Modifier.isStatic(field.getModifiers()) && !OF_THE_SERVER.contains(name) && isWritten) {
        collect(name, field.getGenericType(), bean, place, all);
      }
    }
  }

  private static void collect(String field, Type type, Class<?> owner, Place place, List<Extreme> all) {
    if (type == Quantity.class) {
      QUANTITIES.forEach((name, text) -> all.add(place.edit(field, name, parent -> parent.put(field, text))));
    } else if (type == Long.class) {
      Stream.of(Long.MAX_VALUE, Long.MIN_VALUE, 9_223_372_036L)
          .forEach(number -> all.add(place.edit(field, number.toString(), parent -> parent.put(field, number))));
    } else if (type == Integer.class || type == IntOrString.class) {
      all.add(place.edit(field, "2147483647", parent -> parent.put(field, Integer.MAX_VALUE)));
    } else if (type == String.class && owner.isRecord()) { // a custom resource, whose texts no server checks
      TEXTS.forEach((name, text) -> all.add(place.edit(field, name, parent -> parent.put(field, text))));
    } else if (type instanceof ParameterizedType generic && generic.getRawType() == Map.class) {
      collectMap(field, generic.getActualTypeArguments()[1], place, all);
    } else if (type instanceof ParameterizedType generic && generic.getRawType() == List.class) {
      Type element = generic.getActualTypeArguments()[0];
      collectList(field, (Class<?>) (element instanceof ParameterizedType map ? map.getRawType() : element), owner, place, all);
    } else if (type instanceof Class<?> bean && isBean(bean, place)) {
      collect(bean, place.into(field, bean, parent -> parent.withObjectProperty(field)), all);
    }
  }

  private static boolean isBean(Class<?> type, Place place) {
    return type.getName().startsWith("io.") && !place.above.contains(type);
  }

  private static void collectMap(String field, Type values, Place place, List<Extreme> all) {
    String prefix = values == Quantity.class ? "a.io/r" : "kai.scheduler/k";
    SIZES.forEach(size -> all.add(place.edit(field, size + " entries",
        parent -> IntStream.range(0, size).forEach(i -> parent.withObjectProperty(field).put(prefix + i, "1")))));
    if (values == Quantity.class) {
      boolean isOfVolume = place.above.contains(VolumeResourceRequirements.class);
      for (String key : isOfVolume ? List.of("storage") : List.of("memory", "nvidia.com/gpu")) {
        QUANTITIES.forEach((name, text) -> all.add(
            place.edit(field + "[" + key + "]", name, parent -> parent.withObjectProperty(field).put(key, text))));
      }
    }
  }

  private static void collectList(String field, Class<?> element, Class<?> owner, Place place, List<Extreme> all) {
    if (element == String.class || element == Long.class || element == Integer.class || element == Map.class || isBean(element, place)) {
      for (int size : owner.getPackageName().contains(".resource.") ? List.of(MOST_IN_A_CLAIM) : SIZES) {
        all.add(place.edit(field, size + " elements", parent -> {
          ArrayNode list = listOf(parent, field);
          IntStream.range(list.size(), size).forEach(i -> list.add(element(element, field, i, true)));
        }));
      }
    }
    if (isBean(element, place)) {
      collect(element, place.into(field + "[]", element, parent -> {
        ArrayNode list = listOf(parent, field);
        return (ObjectNode) (list.isEmpty() ? list.add(element(element, field, 0, false)) : list).get(0);
      }), all);
    }
  }

  private static ArrayNode listOf(ObjectNode parent, String field) {
    if (field.equals("firstAvailable")) { // a request has one of the two
      parent.remove("exactly");
    }
    return parent.withArrayProperty(field);
  }

  /** One of many elements costs as much as it can. A single one leaves the pod able to run, so that its field has all its effects. */
  private static JsonNode element(Class<?> type, String field, int index, boolean oneOfMany) {
    if (type == String.class || type == Long.class || type == Integer.class) {
      return type == String.class ? JSON.stringNode("x" + index) : JSON.numberNode(index);
    }
    boolean hasName = Stream.of(type.getDeclaredFields()).anyMatch(each -> each.getName().equals("name"));
    ObjectNode element =
        Trees.of(ELEMENTS.getOrDefault(type.getSimpleName(), hasName ? "{name: 'x#'}" : "{}").replace("#", Integer.toString(index)));
    if (field.equals("initContainers") && index % 2 == 0) {
      element.put("restartPolicy", "Always");
    }
    if (field.equals("volumes") && oneOfMany) {
      element.withObjectProperty("persistentVolumeClaim").put("claimName", "missing-" + index);
    }
    return oneOfMany ? element : element.without("resources");
  }
}
