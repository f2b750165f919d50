package io.berth.manifests.internal;

import io.berth.manifests.Origin;
import io.berth.manifests.Problem;
import io.berth.manifests.internal.ObjectReading.ItemKind;
import io.berth.objects.internal.KindCatalogue;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The reading of another tool's snapshot: a document without a kind, with one array for each kind of object. KAI-Scheduler has the arrays
 * under {@code rawObjects}; kube-scheduler-simulator has them at the top.
 */
final class SnapshotReading {
  private static final String KAI_OBJECTS = "rawObjects";

  /** The arrays that are not named after the plural of a built-in kind. */
  private static final Map<String, ItemKind> OTHER_ARRAYS = Map.of(
      "pvs", new ItemKind("v1", "PersistentVolume"),
      "pvcs", new ItemKind("v1", "PersistentVolumeClaim"),
      "configMaps", new ItemKind("v1", "ConfigMap"),
      "queues", new ItemKind(KaiQueue.KIND.apiVersion(), KaiQueue.KIND.kind()),
      "podGroups", new ItemKind(KaiPodGroup.KIND.apiVersion(), KaiPodGroup.KIND.kind()));

  private final DocumentReader reader;
  private final Origin origin;
  private int items;

  private SnapshotReading(DocumentReader reader, Origin origin) {
    this.reader = reader;
    this.origin = origin;
  }

  /**
   * Reads a top-level field of a document that has shown no sign of a manifest. Values files of Helm have fields such as {@code nodes}
   * too, so the first element of an array decides.
   *
   * @param earlier the fields before this one, which gets this one too if the document is no snapshot
   * @return whether the document is a snapshot; it has then been read to its end
   */
  static boolean read(DocumentReader reader, Origin origin, Tokens tokens, RecordedTokens earlier) {
    String name = tokens.text();
    int line = tokens.line();
    Token first = tokens.next();
    if (name.equals(KAI_OBJECTS) && first == Token.BEGIN_MAP) {
      var snapshot = started(reader, origin, earlier);
      snapshot.fields(tokens); // the arrays
      snapshot.fields(tokens); // the rest of the document
      return true;
    }
    earlier.add(Token.KEY, name, line);
    if (first != Token.BEGIN_LIST || !(name.equals("pods") || name.equals("nodes"))) {
      earlier.record(tokens, first);
      return false;
    }
    earlier.add(tokens, first);
    Token token = tokens.next();
    if (token == Token.BEGIN_MAP) {
      var element = RecordedTokens.beforeKind();
      element.record(tokens, token);
      Tokens fields = element.again();
      fields.next();
      boolean isObject = RecordedField.readAll(fields).stream().anyMatch(field -> field.name().equals("metadata"));
      if (isObject) {
        earlier.add(Token.END_LIST, "", line);
        var snapshot = started(reader, origin, earlier);
        snapshot.item(name, element, element.next());
        snapshot.items(name, tokens);
        snapshot.fields(tokens);
        return true;
      }
      earlier.record(element, element.next());
      token = tokens.next();
    }
    for (; token != Token.END_LIST && token != Token.END; token = tokens.next()) {
      earlier.record(tokens, token);
    }
    earlier.add(tokens, Token.END_LIST);
    return false;
  }

  private static SnapshotReading started(DocumentReader reader, Origin origin, Tokens earlier) {
    reader.recognize();
    var snapshot = new SnapshotReading(reader, origin);
    snapshot.fields(earlier);
    return snapshot;
  }

  /** Reads the remaining fields of an object. */
  private void fields(Tokens tokens) {
    while (tokens.next() == Token.KEY) {
      String name = tokens.text();
      Token first = tokens.next();
      if (first == Token.BEGIN_LIST) {
        items(name, tokens);
        continue;
      }
      if (first == Token.BEGIN_MAP && (name.equals("config") || name.equals("schedulerConfig"))) {
        warn(tokens, name, "the snapshot's scheduler configuration is not applied", "choose the plugins with --config");
      }
      tokens.skip(first);
    }
  }

  private void items(String array, Tokens tokens) {
    for (Token token = tokens.next(); token != Token.END_LIST && token != Token.END; token = tokens.next()) {
      item(array, tokens, token);
    }
  }

  private void item(String array, Tokens tokens, Token first) {
    ItemKind kind = kindOf(array);
    if (kind == null) {
      warn(tokens, array, "these objects of the snapshot are not used by the simulation, and are left out", "");
      tokens.skip(first);
      return;
    }
    // An object that names its own version keeps it.
    BiConsumer<Origin, Tokens> untyped = (at, fields) -> new ObjectReading(reader, fields, at, kind, null).read(Token.BEGIN_MAP);
    new ObjectReading(reader, tokens, new Origin(origin.file(), origin.document(), ++items, tokens.line()), null, untyped).read(first);
  }

  private static @Nullable ItemKind kindOf(String array) {
    ItemKind other = OTHER_ARRAYS.get(array);
    String plural = array.toLowerCase(Locale.ROOT);
    return other != null ? other : KindCatalogue.entries().stream().map(KindCatalogue.Entry::kind)
        .filter(kind -> kind.plural().equals(plural)).map(kind -> new ItemKind(kind.apiVersion(), kind.kind())).findFirst().orElse(null);
  }

  private void warn(Tokens tokens, String field, String what, String advice) {
    reader.problems().guess("snapshot " + field, new Problem(origin.atLine(tokens.line()), "", field, what, advice));
  }
}
