package io.berth.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.berth.cluster.ProtobufSchema.Field;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A target of {@code conformance/fuzz}. The input chooses a claim and a change of it. The edited bytes must decode to the changed claim,
 * and keep the spelling of its parameters and a field of a newer server. Taken as a damaged response, the input fails only as unreadable.
 */
public class ProtobufFuzzTest {
  private static final String KIND = "ResourceClaim";
  private static final int NEWER = 99;
  private static final ByteString MAGIC = ByteString.copyFromUtf8("k8s\0");
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final JsonMapper JSON = JsonMapper.shared();

  static File[] seeds() {
    return new File("src/test/resources/fuzz/protobuf").listFiles();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void seedsAndFindingsPass(File input) throws IOException {
    fuzzerTestOneInput(Files.readAllBytes(input.toPath()));
  }

  /** Checks one input. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    var choices = new Choices(ByteBuffer.wrap(input));
    ObjectNode before = choices.message(KIND, NODES.objectNode());
    ObjectNode after = choices.message(KIND, before);
    ByteString stored = encode(KIND, before);

    byte[] written = new ProtobufEdit(response(stored)).apply(KIND, before, after);

    ByteString object = first(ByteString.copyFrom(written).substring(MAGIC.size()), 2);
    List<String> parameters = new ArrayList<>();
    assertThat(decode(KIND, object, parameters)).isEqualTo(after);
    assertThat(first(object, NEWER).toStringUtf8()).isEqualTo("newer");
    List<String> storedParameters = new ArrayList<>();
    assertThat(decode(KIND, stored, storedParameters)).isEqualTo(before);
    assertThat(parameters).as("parameters that lost their spelling").noneMatch(text -> storedParameters.contains(" " + text));
    assertThat(new ProtobufEdit(response(stored)).apply(KIND, before, before)).isEqualTo(response(stored));
    try {
      assertThat(new ProtobufEdit(response(ByteString.copyFrom(input))).apply(KIND, before, after)).startsWith(MAGIC.toByteArray());
    } catch (UncheckedIOException e) {
      assertThat(e).hasMessageContaining("InvalidProtocolBufferException");
    }
  }

  private static byte[] response(ByteString object) {
    return MAGIC.concat(field(2, object)).toByteArray();
  }

  private static ByteString encode(String type, JsonNode json) {
    ByteString bytes = ByteString.EMPTY;
    for (Field field : ProtobufSchema.fields(type)) {
      if (field.isMap()) {
        for (var entry : json.path(field.name()).properties()) {
          bytes = bytes.concat(field(field.number(), text(entry.getKey()).concat(encodeValue(2, field.type(), entry.getValue()))));
        }
      } else {
        for (JsonNode value : field.valuesIn(json)) {
          bytes = bytes.concat(encodeValue(field.number(), field.type(), value));
        }
      }
    }
    return bytes.concat(field(NEWER, ByteString.copyFromUtf8("newer")));
  }

  private static ByteString encodeValue(int number, String type, JsonNode value) {
    return switch (type) {
      case "bool" -> field(number, value.asBoolean() ? 1 : 0);
      case "int32", "int64" -> field(number, value.asLong());
      case "string" -> field(number, ByteString.copyFromUtf8(value.asString()));
      case "Quantity" -> field(number, text(value.asString()));
      case "Time" -> field(number, field(1, Instant.parse(value.asString()).getEpochSecond()));
      case ProtobufSchema.OPAQUE -> field(number, text(" " + value)); // the blank marks the stored spelling
      case "FieldsV1" -> field(number, text(value.toString()));
      default -> field(number, encode(type, value));
    };
  }

  private static ObjectNode decode(String type, ByteString bytes, List<String> parameters) throws IOException {
    ObjectNode json = NODES.objectNode();
    UnknownFieldSet message = UnknownFieldSet.parseFrom(bytes);
    for (Field field : ProtobufSchema.fields(type)) {
      for (long number : message.getField(field.number()).getVarintList()) {
        put(json, field, field.type().equals("bool") ? NODES.booleanNode(number != 0) : NODES.numberNode(number));
      }
      for (ByteString value : message.getField(field.number()).getLengthDelimitedList()) {
        if (field.isMap()) {
          json.withObjectProperty(field.name()).set(first(value, 1).toStringUtf8(), decodeValue(field.type(), first(value, 2), parameters));
        } else {
          put(json, field, decodeValue(field.type(), value, parameters));
        }
      }
    }
    return json;
  }

  private static JsonNode decodeValue(String type, ByteString value, List<String> parameters) throws IOException {
    if (type.equals(ProtobufSchema.OPAQUE)) {
      parameters.add(first(value, 1).toStringUtf8());
    }
    return switch (type) {
      case "string" -> NODES.stringNode(value.toStringUtf8());
      case "Quantity" -> NODES.stringNode(first(value, 1).toStringUtf8());
      case "Time" -> time(UnknownFieldSet.parseFrom(value).getField(1).getVarintList().get(0));
      case ProtobufSchema.OPAQUE, "FieldsV1" -> JSON.readTree(first(value, 1).toStringUtf8());
      default -> decode(type, value, parameters);
    };
  }

  private static void put(ObjectNode json, Field field, JsonNode value) {
    if (field.isInline()) {
      json.setAll((ObjectNode) value);
    } else if (field.isList()) {
      json.withArrayProperty(field.name()).add(value);
    } else {
      json.set(field.name(), value);
    }
  }

  private static JsonNode time(long seconds) {
    return NODES.stringNode(Instant.ofEpochSecond(seconds).toString());
  }

  private static ByteString first(ByteString message, int number) throws IOException {
    return UnknownFieldSet.parseFrom(message).getField(number).getLengthDelimitedList().get(0);
  }

  private static ByteString text(String value) {
    return field(1, ByteString.copyFromUtf8(value));
  }

  private static ByteString field(int number, ByteString value) {
    return UnknownFieldSet.newBuilder().addField(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build()).build()
        .toByteString();
  }

  private static ByteString field(int number, long value) {
    return UnknownFieldSet.newBuilder().addField(number, UnknownFieldSet.Field.newBuilder().addVarint(value).build())
        .build().toByteString();
  }

  /** Draws objects of the schema from the fuzzer's bytes. When those have run out, nothing changes any more. */
  private record Choices(ByteBuffer bytes) {
    private static final List<String> TEXTS = List.of("", "a", "b", "a < b & c", "\\u003c\\", "é\n\"");

    int below(int bound) {
      return bytes.hasRemaining() ? Byte.toUnsignedInt(bytes.get()) % bound : 0;
    }

    /** Returns a changed copy of a message. */
    ObjectNode message(String type, ObjectNode old) {
      ObjectNode json = old.deepCopy();
      for (Field field : ProtobufSchema.fields(type)) {
        int choice = below(4);
        if (field.isInline()) {
          json = message(field.type(), json);
        } else if (choice == 1) {
          json.remove(field.name());
        } else if (choice > 1) {
          change(json, field);
        }
      }
      return json;
    }

    private void change(ObjectNode json, Field field) {
      if (field.isMap()) {
        json.withObjectProperty(field.name()).set(TEXTS.get(below(TEXTS.size())), value(field.type(), null));
      } else if (field.isList()) {
        JsonNode old = json.path(field.name());
        ArrayNode list = json.putArray(field.name());
        for (int left = 1 + below(3); left > 0; left--) {
          JsonNode from = old.get(below(old.size() + 1));
          list.add(from != null && below(2) == 0 ? from : value(field.type(), from));
        }
      } else {
        json.set(field.name(), value(field.type(), json.get(field.name())));
      }
    }

    private JsonNode value(String type, @Nullable JsonNode old) {
      return switch (type) {
        case "bool" -> NODES.booleanNode(below(2) == 0);
        case "int32", "int64" -> NODES.numberNode(below(256) - 100L);
        case "string", "Quantity" -> NODES.stringNode(TEXTS.get(below(TEXTS.size())));
        case "Time" -> time(below(256) * 10_000_000L);
        case ProtobufSchema.OPAQUE, "FieldsV1" -> NODES.objectNode().put("p", TEXTS.get(below(TEXTS.size())));
        default -> message(type, old instanceof ObjectNode object ? object : NODES.objectNode());
      };
    }
  }
}
