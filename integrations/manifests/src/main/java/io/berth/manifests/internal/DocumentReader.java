package io.berth.manifests.internal;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Manifest;
import io.berth.manifests.ManifestSink;
import io.berth.manifests.Origin;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.Source;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * What the readings of one input share: where objects go, and what is wrong with them.
 *
 * <p>A document may have Windows line ends, and comments in another encoding. A tab is an error only in indentation. An invisible
 * character, such as a no-break space, is named where it matters. JSON with trailing commas or {@code #} comments is read as YAML, up to
 * 256 KiB a document. The items of a list whose {@code kind} follows them need no kind.
 *
 * <p>A document past these limits is refused:
 *
 * <ul>
 *   <li>512 levels; 100 million characters in a text, but no more than an eighth of the heap; 1 million keys and values before an object's
 *       {@code kind}; 1,000 characters in a quantity.
 *   <li>In YAML: 10 million characters in a word or in a line of a block; 1 million values from aliases, and 2 million in nested anchors.
 *   <li>In JSON: 50,000 characters in a key; 1,000 digits in a number.
 * </ul>
 */
public final class DocumentReader {

  private final Problems problems;
  private final ObjectIssues issues;
  private final Binder binder;
  private final ManifestSink sink;
  private final Kinds kinds;
  private String defaultNamespace = "default";
  private long objects;
  private boolean inFolder;
  private boolean recognized;
  private boolean patched;
  private BooleanSupplier hasHelmLine = () -> false;
  private final Set<String> helmOutputs = new HashSet<>();
  private final Set<String> otherFiles = new LinkedHashSet<>();

  public DocumentReader(Problems problems, ManifestSink sink, Collection<ResourceKind<?>> watched) {
    this.kinds = new Kinds(watched);
    this.problems = problems;
    this.sink = sink;
    issues = new ObjectIssues(problems);
    binder = new Binder(issues);
  }

  /** How many objects and lists were met, those that are left out included. */
  public long objects() {
    return objects;
  }

  /** Starts a document of the source. The supplier is {@link DocumentSplitter#hasHelmLine}. */
  public void begin(Source source, BooleanSupplier hasHelmLine) {
    this.hasHelmLine = hasHelmLine;
    inFolder = !source.named();
    recognized = false;
  }

  /** Sets whether the next documents are objects with a user's patch. */
  void setPatched(boolean patched) {
    this.patched = patched;
  }

  /** Returns whether no API server has seen the object in this form. A patched object keeps its UID, but the patch is a user's. */
  boolean isHandWritten(HasMetadata object) {
    return patched || !Manifest.isLive(object);
  }

  /** Marks the current document as a manifest that a simulation needs. */
  void recognize() {
    recognized = true;
  }

  /** Returns whether the current document may be left out if it is invalid: folders also hold Helm values, dashboards and the like. */
  boolean isOptional() {
    return inFolder && !recognized;
  }

  /**
   * Returns whether Helm's own text explains why the current document is invalid. If so, one error for the whole file takes the place of
   * the document's errors, which would ask for corrections of that text.
   */
  boolean refuseAsHelmOutput(Origin origin) {
    if (!hasHelmLine.getAsBoolean()) {
      return false;
    }
    issues.discard();
    if (helmOutputs.add(origin.file())) {
      problems.error(Problem.ofFile(origin.file(), "is Helm's output, which has a header or notes beside the manifests",
          "give the output of helm template, without any lines Pulled: and Digest:"));
    }
    return true;
  }

  /** Leaves out a document that is not a manifest. */
  void leaveOut(Origin origin) {
    issues.discard();
    otherFiles.add(origin.document() > 1 && origin.item() == 0 ? origin.file() + ":" + origin.line() : origin.file());
  }

  /** Names all documents that were left out in one warning. */
  public void reportOtherFiles() {
    if (!otherFiles.isEmpty()) {
      String names = otherFiles.stream().limit(Problems.CAP).collect(Collectors.joining(", "));
      String more = otherFiles.size() > Problems.CAP ? " and " + (otherFiles.size() - Problems.CAP) + " more" : "";
      problems.warning(names, new Problem(null, "", "", "left out, not manifests (no apiVersion or kind): " + names + more, ""));
      otherFiles.clear();
    }
  }

  /** Reads the document that begins with the given token, the current one. */
  public void document(Tokens tokens, Token first, Origin origin) {
    if (first == Token.BEGIN_LIST) { // as jq .items and Sonobuoy write them
      counted();
      int item = 0;
      for (Token token = tokens.next(); token != Token.END_LIST && token != Token.END; token = tokens.next()) {
        new ObjectReading(this, tokens, new Origin(origin.file(), origin.document(), ++item, tokens.line()), null, null).read(token);
      }
    } else if (first != Token.NULL) {
      new ObjectReading(this, tokens, origin, null, null).read(first);
    }
  }

  /** Reports that the current document cannot be read to its end. */
  public void abandon(Origin origin, MalformedException cause) {
    counted();
    binder.clear();
    if (isOptional()) {
      issues.discard();
      problems.guess("malformed " + origin.file(), new Problem(origin, "", "", "is left out: " + cause.getMessage(), cause.advice()));
    } else if (!refuseAsHelmOutput(origin)) {
      issues.tell(origin, "", "");
      problems.error(new Problem(origin, "", "", String.valueOf(cause.getMessage()), cause.advice()));
    }
  }

  /** Forgets the object that was being read when its file became unreadable. */
  public void forget() {
    binder.clear();
    issues.discard();
  }

  void counted() {
    objects++;
  }

  Problems problems() {
    return problems;
  }

  ObjectIssues issues() {
    return issues;
  }

  Binder binder() {
    return binder;
  }

  ManifestSink sink() {
    return sink;
  }

  String defaultNamespace() {
    return defaultNamespace;
  }

  public void setDefaultNamespace(String namespace) {
    defaultNamespace = namespace;
  }

  Kinds kinds() {
    return kinds;
  }
}
