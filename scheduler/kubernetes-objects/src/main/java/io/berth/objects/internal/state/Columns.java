package io.berth.objects.internal.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Stores a list of JSON values by column, without loss. What all values share, such as the template of a gang's pods, is stored once. What
 * differs lies beside its like, where gzip compresses it best. This is a stored format. A column has one of these forms:
 *
 * <ul>
 * <li>{@code {"all": VALUE}} for equal values.
 * <li>{@code {"fields": {NAME: COLUMN}}} for objects. If some lack the field, its column lists the others under {@code "rows"}.
 * <li>{@code {"positions": [COLUMN]}} for short arrays of one length.
 * <li>{@code {"lengths": COLUMN, "items": COLUMN}} for other arrays.
 * <li>{@code {"values": [VALUE]}} for anything else.
 * </ul>
 *
 * <p>The outermost column also has the number of values, as {@code "count"}.
 */
final class Columns {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final int MAX_POSITIONS = 16;
  /** A wrong count must not exhaust the memory. */
  private static final int MAX_COUNT = 2_000_000;

  private Columns() {}

  private record Field(List<Integer> rows, List<JsonNode> values) {}

  /** Returns the columns of an array. */
  static JsonNode of(JsonNode array) {
    return columnOf(array.valueStream().toList()).put("count", array.size());
  }

  private static ObjectNode columnOf(List<JsonNode> values) {
    ObjectNode column = NODES.objectNode();
    if (!values.isEmpty() && values.stream().allMatch(values.getFirst()::equals) && !isSingleWithLongArray(values)) {
      column.set("all", values.getFirst());
    } else if (values.stream().allMatch(JsonNode::isObject)) {
      addFields(values, column.putObject("fields"));
    } else if (values.stream().allMatch(JsonNode::isArray)) {
      addArrays(values, column);
    } else {
      column.putArray("values").addAll(values);
    }
    return column;
  }

  /** The items of such an array may have much in common, as the pods of a gang have. */
  private static boolean isSingleWithLongArray(List<JsonNode> values) {
    return values.size() == 1 && hasLongArray(values.getFirst());
  }

  private static boolean hasLongArray(JsonNode value) {
    return (value.isArray() && value.size() > MAX_POSITIONS) || value.valueStream().anyMatch(Columns::hasLongArray);
  }

  private static void addFields(List<JsonNode> objects, ObjectNode columns) {
    Map<String, Field> fields = new TreeMap<>();
    for (int row = 0; row < objects.size(); row++) {
      for (Map.Entry<String, JsonNode> property : objects.get(row).properties()) {
        Field field = fields.computeIfAbsent(property.getKey(), _ -> new Field(new ArrayList<>(), new ArrayList<>()));
        field.rows.add(row);
        field.values.add(property.getValue());
      }
    }
    fields.forEach((name, field) -> {
      ObjectNode column = columnOf(field.values);
      if (field.rows.size() < objects.size()) {
        ArrayNode rows = column.putArray("rows");
        field.rows.forEach(rows::add);
      }
      columns.set(name, column);
    });
  }

  private static void addArrays(List<JsonNode> arrays, ObjectNode column) {
    int length = arrays.getFirst().size();
    if (length <= MAX_POSITIONS && arrays.stream().allMatch(array -> array.size() == length)) {
      ArrayNode positions = column.putArray("positions");
      IntStream.range(0, length).forEach(position -> positions.add(columnOf(arrays.stream().map(array -> array.get(position)).toList())));
    } else {
      column.set("lengths", columnOf(arrays.stream().<JsonNode>map(array -> NODES.numberNode(array.size())).toList()));
      column.set("items", columnOf(arrays.stream().flatMap(JsonNode::valueStream).toList()));
    }
  }

  /** Returns the array that has these columns, or throws IllegalArgumentException. */
  static JsonNode toArray(JsonNode columns) {
    return NODES.arrayNode().addAll(valuesOf(columns, number(columns.path("count"), MAX_COUNT)));
  }

  private static List<JsonNode> valuesOf(JsonNode column, int count) {
    if (column.has("all")) {
      return Collections.nCopies(count, column.get("all"));
    }
    if (column.path("fields").isObject()) {
      return objectsOf(column.get("fields"), count);
    }
    if (column.path("positions").isArray()) {
      List<List<JsonNode>> positions = column.get("positions").valueStream().map(position -> valuesOf(position, count)).toList();
      return IntStream.range(0, count)
          .<JsonNode>mapToObj(row -> NODES.arrayNode().addAll(positions.stream().map(position -> position.get(row)).toList())).toList();
    }
    if (column.has("lengths")) {
      return arraysOf(valuesOf(column.get("lengths"), count), column.path("items"));
    }
    require(column.path("values").isArray() && column.get("values").size() == count);
    return column.get("values").valueStream().toList();
  }

  private static List<JsonNode> objectsOf(JsonNode fields, int count) {
    List<ObjectNode> objects = Stream.generate(NODES::objectNode).limit(count).toList();
    for (Map.Entry<String, JsonNode> field : fields.properties()) {
      JsonNode column = field.getValue();
      List<ObjectNode> holders =
          column.has("rows") ? column.get("rows").valueStream().map(row -> objects.get(number(row, count - 1))).toList() : objects;
      List<JsonNode> values = valuesOf(column, holders.size());
      for (int i = 0; i < holders.size(); i++) {
        holders.get(i).set(field.getKey(), values.get(i));
      }
    }
    return List.copyOf(objects);
  }

  private static List<JsonNode> arraysOf(List<JsonNode> lengths, JsonNode column) {
    long count = lengths.stream().mapToLong(length -> number(length, MAX_COUNT)).sum();
    require(count <= MAX_COUNT);
    List<JsonNode> items = valuesOf(column, (int) count);
    List<JsonNode> arrays = new ArrayList<>();
    int start = 0;
    for (JsonNode length : lengths) {
      arrays.add(NODES.arrayNode().addAll(items.subList(start, start + length.intValue())));
      start += length.intValue();
    }
    return arrays;
  }

  private static int number(JsonNode node, int max) {
    require(node.isInt() && node.intValue() >= 0 && node.intValue() <= max);
    return node.intValue();
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new IllegalArgumentException("invalid column");
    }
  }
}
