package io.berth.manifests.internal;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Manifest;
import io.berth.manifests.Origin;
import io.berth.manifests.Problem;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.BitSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The reading of one object, or of one list, whose items are read one by one and never held together. The kind may stand behind the fields
 * that it explains; what comes before it is kept for so long.
 */
final class ObjectReading {

  /** What the items of a typed list are. */
  record ItemKind(String apiVersion, String kind) {}

  private enum Mode {
    UNDECIDED,
    OBJECT,
    LIST,
    IGNORED
  }

  private final DocumentReader reader;
  private final Tokens tokens;
  private final Origin origin;
  private final boolean inherited;
  private @Nullable String apiVersion;
  private @Nullable String kind;
  private Mode mode = Mode.UNDECIDED;
  private boolean hasMetadata;
  private @Nullable RecordedTokens before;
  private @Nullable HasMetadata bean;
  private @Nullable Schema schema;
  /** Set for a kind that only plugins read; {@link #bean} then collects just the metadata. */
  private @Nullable CustomFields custom;
  private final BitSet seen = new BitSet();
  private final @Nullable BiConsumer<Origin, Tokens> ifUntyped;
  private @Nullable UntypedItems untypedItems;
  private @Nullable IgnoredObject ignored;

  /** Creates a reading; {@code ifUntyped} takes the fields of an object that names no kind, which is otherwise an error. */
  ObjectReading(
      DocumentReader reader, Tokens tokens, Origin origin, @Nullable ItemKind itemKind, @Nullable BiConsumer<Origin, Tokens> ifUntyped) {
    this.ifUntyped = ifUntyped;
    this.reader = reader;
    this.tokens = tokens;
    this.origin = origin;
    inherited = itemKind != null;
    if (itemKind != null) {
      apiVersion = itemKind.apiVersion();
      kind = itemKind.kind();
    }
  }

  /** Reads it, from the given token, the current one. */
  void read(Token first) {
    reader.counted();
    if (first != Token.BEGIN_MAP) {
      if (reader.isOptional()) {
        reader.leaveOut(origin);
      } else if (!reader.refuseAsHelmOutput(origin)) {
        String advice = ObjectIssues.looksLikeJobLog(tokens.text())
            ? "if it is a job log, give it with --job-log"
            : ObjectIssues.adviceOnSpaces(tokens.text(), "begin it with apiVersion and kind");
        reader.problems().error(new Problem(origin, "", "", "is " + first.noun() + ", but must be an object", advice));
      }
      tokens.skip(first);
      return;
    }
    decide();
    for (Token token = tokens.next(); token == Token.KEY; token = tokens.next()) {
      if (!field(tokens.text())) {
        return;
      }
    }
    if (ifUntyped != null && before != null && mode == Mode.UNDECIDED && kind == null && apiVersion == null) {
      reader.issues().tell(origin, "", "");
      before.add(Token.END_MAP, "", tokens.line());
      ifUntyped.accept(origin, before);
    } else {
      finish();
    }
  }

  /** Reads a field. Returns false if it showed the document to be a snapshot, which has then been read to its end. */
  private boolean field(String name) {
    hasMetadata |= name.equals("metadata");
    if (name.equals("kind") || name.equals("apiVersion")) {
      head(name);
      decide();
    } else if (name.equals("items") && (mode == Mode.UNDECIDED || mode == Mode.LIST)) {
      items();
    } else if (bean != null && schema != null) {
      bind(bean, schema, name, tokens);
    } else if (mode == Mode.UNDECIDED) {
      if (before == null) {
        before = RecordedTokens.beforeKind();
      }
      if (origin.item() == 0 && kind == null && apiVersion == null && !hasMetadata) {
        return !SnapshotReading.read(reader, origin, tokens, before);
      }
      before.add(tokens, Token.KEY);
      before.record(tokens, tokens.next());
    } else if (ignored != null) {
      ignored.read(name, tokens);
    } else {
      tokens.skip(tokens.next());
    }
    return true;
  }

  private void head(String name) {
    int line = tokens.line();
    Token token = tokens.next();
    String known = name.equals("kind") ? kind : apiVersion;
    if (token != Token.TEXT) {
      reader.issues().wrong(line, name, "is " + token.noun() + ", but must be text", "correct its value");
      tokens.skip(token);
    } else if (known != null && !(inherited && known.equals(tokens.text()))) {
      reader.issues().wrong(
          line,
          name,
          inherited ? "is " + tokens.text() + ", but this is a list of " + apiVersion + " " + kind : "is given twice",
          inherited ? "use kind List for a mixed list" : "put a line --- between two objects, or remove one of them");
    } else if (name.equals("kind")) {
      kind = tokens.text();
    } else {
      apiVersion = tokens.text();
    }
  }

  private void decide() {
    if (mode != Mode.UNDECIDED || apiVersion == null || kind == null) {
      return;
    }
    Class<? extends HasMetadata> type = Kinds.type(apiVersion, kind);
    ResourceKind<?> watched = reader.kinds().watched(apiVersion, kind);
    if (watched != null && type == null) {
      custom = new CustomFields(watched, reader.issues());
      type = GenericKubernetesResource.class;
    } else if (watched != null && watched.type() != type) {
      String what = "a plugin reads this kind as " + watched.type().getName();
      reader.issues().wrong(origin.line(), "", what, "in a simulation it must use " + type.getName());
    }
    if (type != null) {
      mode = Mode.OBJECT;
      schema = reader.binder().schema(type);
      bean = type.cast(schema.newBean());
      reader.recognize();
      reader.binder().begin(bean, apiVersion);
      replay(bean, schema);
    } else if (Kinds.isList(kind)) {
      mode = Mode.LIST;
    } else {
      mode = Mode.IGNORED;
      ignored = new IgnoredObject();
      while (before != null && !before.isOverfull() && before.next() == Token.KEY) {
        ignored.read(before.text(), before);
      }
    }
    before = null;
  }

  private void replay(HasMetadata target, Schema targetSchema) {
    if (before != null) {
      while (before.next() == Token.KEY) {
        bind(target, targetSchema, before.text(), before);
      }
    }
  }

  private void bind(HasMetadata target, Schema targetSchema, String name, Tokens from) {
    if (custom == null || name.equals("metadata")) {
      reader.binder().field(target, targetSchema, seen, name, from);
    } else {
      custom.read(name, from);
    }
  }

  private void items() {
    mode = Mode.LIST;
    if (apiVersion != null) {
      reader.recognize();
    }
    int line = tokens.line();
    Token first = tokens.next();
    if (first == Token.NULL) {
      return;
    }
    if (first != Token.BEGIN_LIST) {
      reader.issues().wrong(line, "items", "is " + first.noun() + ", but must be a list", "correct its value");
      tokens.skip(first);
      return;
    }
    reader.issues().tell(origin, "", kind == null ? "" : kind);
    ItemKind itemKind = itemKind();
    if (untypedItems == null && (kind == null || apiVersion == null)) {
      untypedItems = new UntypedItems(reader, origin);
    }
    int item = 0;
    for (Token token = tokens.next(); token != Token.END_LIST && token != Token.END; token = tokens.next()) {
      var itemOrigin = new Origin(origin.file(), origin.document(), ++item, tokens.line());
      new ObjectReading(reader, tokens, itemOrigin, itemKind, untypedItems == null ? null : untypedItems::add).read(token);
    }
  }

  /** A {@code List} names the kind at each item, a {@code PodList} only once. */
  private @Nullable ItemKind itemKind() {
    if (kind == null || apiVersion == null || kind.equals("List") || !Kinds.isList(kind)) {
      return null;
    }
    return new ItemKind(apiVersion, kind.substring(0, kind.length() - "List".length()));
  }

  private void finish() {
    if (untypedItems != null) {
      reader.issues().tell(origin, "", kind == null ? "" : kind);
      untypedItems.readAs(itemKind());
    }
    if (kind == null || apiVersion == null) {
      boolean incompleteManifest = hasMetadata && (kind != null || apiVersion != null);
      if (reader.isOptional() && !incompleteManifest) {
        reader.leaveOut(origin);
        return;
      }
      if (reader.refuseAsHelmOutput(origin)) {
        return;
      }
      String missing = kind != null ? "apiVersion is missing" : apiVersion != null ? "kind is missing" : "kind and apiVersion are missing";
      reader.issues().wrong(origin.line(), "", missing, advice());
    } else if (mode == Mode.LIST && !Kinds.isList(kind)) {
      String what = "a " + kind + " has items before its kind, so that it was taken for a list";
      reader.issues().wrong(origin.line(), "items", what, "put kind first");
    }
    String subject = kind == null ? "" : kind;
    if (bean != null && kind != null) {
      boolean namespaced = custom == null ? Kinds.isNamespaced(bean.getClass()) : custom.namespaced();
      ObjectChecks.check(bean, namespaced, reader.defaultNamespace(), origin, reader.issues());
      if (apiVersion != null && !Manifest.isLive(bean) && !reader.issues().hasErrors()) {
        ObjectWarnings.check(bean, apiVersion, (field, text) -> reader.issues().warning(origin.line(), field, text, ""));
      }
      reader.binder().end();
      var meta = bean.getMetadata();
      subject = meta == null ? kind : Manifest.subject(kind, meta.getNamespace(), meta.getName());
      bean = custom == null ? bean : custom.bind(meta, origin.line());
    }
    boolean usable = bean != null && !reader.issues().hasErrors();
    reader.issues().tell(origin, kind == null ? "" : kind, subject, bean != null && reader.isHandWritten(bean));
    if (ignored != null && kind != null && apiVersion != null) {
      ignored.report(apiVersion, kind, origin, reader.kinds(), reader.problems());
      if (ignored.isWorkload(kind)) {
        reader.sink().unknownWorkload(ignored.subject(kind, reader.defaultNamespace()));
      }
    } else if (bean != null && usable && HelmHooks.whyLeftOut(bean).isPresent()) {
      String what = "is left out, since " + HelmHooks.whyLeftOut(bean).orElseThrow();
      reader.problems().warning(what, new Problem(origin, subject, "", what, ""));
    } else if (bean != null && usable) {
      reader.sink().accept(new Manifest(bean, origin));
    } else if (bean != null && bean.getMetadata() != null && bean.getMetadata().getName() != null) {
      reader.sink().broken(new Manifest(bean, origin));
    }
  }

  private String advice() {
    if (mode == Mode.LIST) {
      return "a list needs both";
    }
    return origin.item() > 0 ? "name them at the item, or give the list a kind such as PodList" : "a manifest needs both";
  }
}
