package io.berth.manifests.internal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Replaces YAML merge keys ({@code <<}) by the fields that they merge. Precedence is kubectl's, not the YAML specification's: a merge
 * overrides the fields written above it. Those reach the reader twice, which warns about them.
 *
 * <p>Source: go.yaml.in/yaml/v2 decode.go.
 */
final class MergeKeys implements Tokens {
  private static final String KEY = "<<";

  private final Tokens source;
  /** The source, or the resolved remainder of a mapping while that is replayed. */
  private Tokens current;

  MergeKeys(Tokens source) {
    this.source = source;
    current = source;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // asks which of the two streams is being read
  public Token next() {
    Token token = current.next();
    if (token == Token.END && current != source) {
      current = source;
      token = source.next();
    }
    if (token == Token.KEY && current.text().equals(KEY)) {
      current = resolveRestOfMapping();
      token = current.next();
    }
    return token;
  }

  private Tokens resolveRestOfMapping() {
    var merged = new LinkedHashMap<String, RecordedField>();
    var explicit = new ArrayList<RecordedField>();
    do {
      RecordedField field = RecordedField.read(source.text(), source.line(), new MergeKeys(source));
      if (field.name().equals(KEY)) {
        merged.putAll(mergedBy(field));
      } else {
        merged.remove(field.name());
        explicit.add(field);
      }
    } while (source.next() == Token.KEY);
    return RecordedField.writeAll(Stream.concat(explicit.stream(), merged.values().stream()).toList(), source.line(), new RecordedTokens());
  }

  /** Returns the fields of one mapping, or of a list of mappings in which the first has precedence. */
  private static Map<String, RecordedField> mergedBy(RecordedField merge) {
    Tokens value = merge.value();
    Token first = value.next();
    var fields = new LinkedHashMap<String, RecordedField>();
    Token token = first == Token.BEGIN_LIST ? value.next() : first;
    for (; token == Token.BEGIN_MAP; token = value.next()) {
      var own = new LinkedHashMap<String, RecordedField>();
      RecordedField.readAll(value).forEach(field -> own.put(field.name(), field));
      own.forEach(fields::putIfAbsent);
    }
    if (token != Token.END && token != Token.END_LIST) {
      throw new MalformedException(merge.line(), "malformed YAML: what << merges is " + token.noun(), "merge a mapping, as in <<: *base");
    }
    return fields;
  }

  @Override
  public String text() {
    return current.text();
  }

  @Override
  public String written() {
    return current.written();
  }

  @Override
  public int line() {
    return current.line();
  }
}
