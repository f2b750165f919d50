package io.berth.app.internal.simulate;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Checks the JSON of a command against the published schema. Unlike that, it refuses fields that the schema does not name. */
public final class OutputSchema {
  /** The reports by the word of the command line that asks for them. */
  private static final Map<String, String> BY_WORD = Map.of("--headroom", "headroom", "--nodes-needed", "nodesNeeded",
      "--lose-zone", "zoneLoss", "--drain", "drain", "--trace-format", "trace", "--replay", "replay",
      "plan", "plan", "queues", "shares", "resize", "resizeCheck");

  private static final Map<String, Schema> STRICT = new ConcurrentHashMap<>();

  private OutputSchema() {}

  public static ObjectNode published() {
    return (ObjectNode) JsonMapper.shared().readTree(OutputSchema.class.getResourceAsStream("/io/berth/whatif/output.schema.json"));
  }

  public static Schema compile(JsonNode schema) {
    return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12).getSchema(schema);
  }

  /** Returns the name of the report that these arguments ask for. */
  static String reportOf(String... args) {
    return Stream.of(args).map(arg -> BY_WORD.get(arg.replaceFirst("=.*", ""))).filter(Objects::nonNull).findFirst().orElse("simulation");
  }

  public static List<String> violations(String report, String json) {
    return STRICT.computeIfAbsent(report, OutputSchema::strict).validate(JsonMapper.shared().readTree(json)).stream()
        .map(Object::toString).distinct().limit(10).toList();
  }

  private static Schema strict(String report) {
    ObjectNode schema = published();
    schema.remove("anyOf");
    close(schema);
    return compile(schema.put("$ref", "#/$defs/" + report));
  }

  private static void close(JsonNode node) {
    node.forEach(OutputSchema::close);
    if (node instanceof ObjectNode object && object.has("properties")) {
      object.put("additionalProperties", false);
    }
  }
}
