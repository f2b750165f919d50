package io.berth.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.berth.cluster.ProtobufSchema.Field;
import java.io.UncheckedIOException;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Applies a change to an object in Kubernetes' protobuf encoding. Only fields that differ between the JSON before and after the change
 * are encoded; all others, known or not, keep their bytes. Not thread-safe.
 */
final class ProtobufEdit {
  static final String MEDIA_TYPE = "application/vnd.kubernetes.protobuf";

  private static final ByteString MAGIC = ByteString.copyFromUtf8("k8s\0");
  private static final int ENVELOPE_OBJECT = 2;
  private static final int METADATA = 1;
  private static final int RESOURCE_VERSION = 6;

  private final UnknownFieldSet envelope;
  private final ByteString object;

  /** The stored form of each opaque value, so that parameters copied from the spec into an allocation keep their bytes too. */
  private final Map<JsonNode, ByteString> opaque = new HashMap<>();

  ProtobufEdit(byte[] response) {
    envelope = parse(ByteString.copyFrom(response).substring(MAGIC.size()));
    object = value(envelope, ENVELOPE_OBJECT, 0);
  }

  static boolean isProtobuf(byte[] response) {
    return ByteString.copyFrom(response).startsWith(MAGIC);
  }

  String resourceVersion() {
    return value(parse(value(parse(object), METADATA, 0)), RESOURCE_VERSION, 0).toStringUtf8();
  }

  /**
   * Returns the body of the request that writes the changed object.
   *
   * @param before the JSON of the stored version
   * @throws IllegalArgumentException if the change sets a field that the schema does not have
   */
  byte[] apply(String kind, JsonNode before, JsonNode after) {
    collectOpaque(kind, object, before);
    ByteString changed = encode(kind, object, before, after);
    return MAGIC.concat(envelope.toBuilder().addField(ENVELOPE_OBJECT, delimited(changed)).build().toByteString()).toByteArray();
  }

  private void collectOpaque(String type, ByteString stored, JsonNode json) {
    if (type.equals(ProtobufSchema.OPAQUE)) {
      opaque.putIfAbsent(json, stored);
    } else if (!ProtobufSchema.fields(type).isEmpty()) {
      UnknownFieldSet message = parse(stored);
      for (Field field : ProtobufSchema.fields(type)) {
        List<JsonNode> values = field.valuesIn(json);
        for (int i = 0; i < values.size(); i++) {
          collectOpaque(field.type(), value(message, field.number(), i), values.get(i));
        }
      }
    }
  }

  private ByteString encode(String type, JsonNode value) {
    return encode(type, ByteString.EMPTY, MissingNode.getInstance(), value);
  }

  private ByteString encode(String type, ByteString stored, JsonNode before, JsonNode after) {
    if (before.equals(after)) {
      return stored;
    }
    return switch (type) {
      case "string" -> ByteString.copyFromUtf8(after.asString());
      case "Quantity" -> message(text(after.asString()));
      case "Time" -> message(varint(OffsetDateTime.parse(after.asString()).toEpochSecond()));
      case ProtobufSchema.OPAQUE, "FieldsV1" -> opaque.getOrDefault(after, message(text(escapedAsInGo(after))));
      default -> {
        requireKnownChanges(type, before, after);
        yield editMessage(type, parse(stored), before, after);
      }
    };
  }

  private ByteString editMessage(String type, UnknownFieldSet stored, JsonNode before, JsonNode after) {
    UnknownFieldSet.Builder edited = stored.toBuilder();
    for (Field field : ProtobufSchema.fields(type)) {
      if (!field.in(before).equals(field.in(after))) {
        edited.addField(field.number(), field.isMap() ? entries(field, after) : editField(field, stored, before, after));
      }
    }
    return edited.build().toByteString();
  }

  private UnknownFieldSet.Field editField(Field field, UnknownFieldSet stored, JsonNode before, JsonNode after) {
    if (field.isInline()) {
      return delimited(editMessage(field.type(), parse(value(stored, field.number(), 0)), before, after));
    }
    List<JsonNode> olds = field.valuesIn(before);
    List<JsonNode> news = field.valuesIn(after);
    int[] origins = field.isList() ? JsonEdit.origins(olds, news) : new int[] {olds.size() - 1};
    var values = UnknownFieldSet.Field.newBuilder();
    for (int i = 0; i < news.size(); i++) {
      JsonNode json = news.get(i);
      int from = origins[i];
      switch (field.type()) {
        case "bool" -> values.addVarint(json.asBoolean() ? 1 : 0);
        case "int32", "int64" -> values.addVarint(json.asLong());
        default ->
            values.addLengthDelimited(
                from < 0 ? encode(field.type(), json) : encode(field.type(), value(stored, field.number(), from), olds.get(from), json));
      }
    }
    return values.build();
  }

  private UnknownFieldSet.Field entries(Field map, JsonNode owner) {
    var entries = UnknownFieldSet.Field.newBuilder();
    for (Map.Entry<String, JsonNode> entry : map.in(owner).properties()) {
      entries.addLengthDelimited(message(text(entry.getKey()), delimited(encode(map.type(), entry.getValue()))));
    }
    return entries.build();
  }

  private static void requireKnownChanges(String type, JsonNode before, JsonNode after) {
    for (String name : ProtobufSchema.unknownMembers(type, after)) {
      if (!before.path(name).equals(after.path(name))) {
        throw new IllegalArgumentException("unknown field " + name + " in " + type + "; leave it unchanged, or upgrade Berth");
      }
    }
  }

  /** The server sends JSON with these escapes. Stored that way, a value stays equal when a Go client writes it back as JSON. */
  private static String escapedAsInGo(JsonNode value) {
    return value.toString().replace("<", "\\u003c").replace(">", "\\u003e").replace("&", "\\u0026");
  }

  /** Returns a message whose fields are numbered from 1. */
  private static ByteString message(UnknownFieldSet.Field... fields) {
    var message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < fields.length; i++) {
      message.addField(i + 1, fields[i]);
    }
    return message.build().toByteString();
  }

  private static UnknownFieldSet.Field text(String value) {
    return delimited(ByteString.copyFromUtf8(value));
  }

  private static UnknownFieldSet.Field delimited(ByteString value) {
    return UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build();
  }

  private static UnknownFieldSet.Field varint(long value) {
    return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
  }

  private static ByteString value(UnknownFieldSet message, int number, int index) {
    List<ByteString> values = message.getField(number).getLengthDelimitedList();
    return index < values.size() ? values.get(index) : ByteString.EMPTY;
  }

  private static UnknownFieldSet parse(ByteString message) {
    try {
      return UnknownFieldSet.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }
}
