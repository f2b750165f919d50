package io.berth.manifests;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.internal.DocumentReader;
import io.berth.manifests.internal.DocumentSplitter;
import io.berth.manifests.internal.Kinds;
import io.berth.manifests.internal.MalformedException;
import io.berth.manifests.internal.Syntax;
import io.berth.manifests.internal.Token;
import io.berth.manifests.internal.Tokens;
import io.berth.manifests.internal.Unpacker;
import io.berth.objects.internal.IoErrors;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * Reads manifests as a stream, also out of gzip, tar and zip files.
 *
 * <p>Objects go to a consumer as soon as they are read. Of a list one item is held at a time, unless its kind follows its items, and what
 * scheduling never reads (managed fields, a pod's environment ...) is dropped on the way. Everything that is wrong goes to a {@link
 * Problems}; if it has errors at the end, what the consumer got is not the whole input and must not be used.
 */
public final class ManifestReader {

  /** Hears how far the reading has come. */
  @FunctionalInterface
  public interface Progress {
    /**
     * Called now and then, on the reading thread.
     *
     * @param source what is being read
     * @param bytes how much of it was read
     * @param objects how many objects were read of all sources
     */
    void read(Source source, long bytes, long objects);
  }

  private final Problems problems;
  private final Progress progress;
  private final DocumentReader documents;

  /** Creates a reader of the built-in kinds that reports no progress. */
  public ManifestReader(ManifestSink sink, Problems problems) {
    this(sink, problems, (source, bytes, objects) -> {});
  }

  /**
   * A reader for one input.
   *
   * @param sink gets every usable object, in the order of the input
   * @param problems gets what is wrong
   */
  public ManifestReader(ManifestSink sink, Problems problems, Progress progress) {
    this(sink, problems, progress, List.of());
  }

  /** Creates a reader that also reads these kinds, such as ConfigMaps and custom resources, into their classes. */
  public ManifestReader(ManifestSink sink, Problems problems, Progress progress, Collection<ResourceKind<?>> moreKinds) {
    this.problems = problems;
    this.progress = progress;
    documents = new DocumentReader(problems, sink, moreKinds);
  }

  /** Returns the kinds that every reader reads, once for each API version, the newest version first. */
  public static List<ResourceKind<?>> builtInKinds() {
    return Kinds.builtIn();
  }

  /** Reads the sources one after another. */
  public void read(List<Source> sources) {
    read(sources, "default");
  }

  /** Reads the sources one after another, and puts namespaced objects that name no namespace into the given one. */
  public void read(List<Source> sources, String defaultNamespace) {
    documents.setDefaultNamespace(defaultNamespace);
    sources.forEach(this::read);
    documents.reportOtherFiles();
  }

  private void read(Source source) {
    long before = documents.objects();
    long errors = problems.errorCount();
    try (InputStream in = source.opener().open()) {
      new Unpacker(problems, this::read, bytes -> progress.read(source, bytes, documents.objects())).read(source, in);
    } catch (IOException e) {
      unreadable(source, e);
    } catch (UncheckedIOException e) {
      unreadable(source, Objects.requireNonNull(e.getCause()));
    }
    if (documents.objects() == before && problems.errorCount() == errors) {
      empty(source);
    }
  }

  private void read(Source file, InputStream text) throws IOException {
    var splitter = new DocumentSplitter(text);
    int document = 0;
    while (splitter.next()) {
      document = read(file, splitter, document);
    }
  }

  private void unreadable(Source source, IOException cause) {
    documents.forget();
    String reason = cause instanceof EOFException ? "it is cut off" : IoErrors.describe(cause);
    problems.error(cause instanceof Unpacker.RefusedException refused
        ? Problem.ofFile(source.name(), reason, refused.advice)
        : Problem.ofFile(source.name(), "cannot be read (" + reason + ")", "check the file"));
  }

  /** Reads what stands between two markers; gives the number of the last document. */
  private int read(Source source, DocumentSplitter splitter, int lastDocument) throws IOException {
    int document = lastDocument;
    documents.begin(source, splitter::hasHelmLine);
    try {
      Tokens tokens = Syntax.tokens(source, splitter);
      for (Token token = tokens.next(); token != Token.END; token = tokens.next()) {
        document++;
        documents.document(tokens, token, new Origin(source.name(), document, 0, tokens.line()));
      }
    } catch (MalformedException e) {
      int broken = Math.max(document, lastDocument + 1);
      documents.abandon(new Origin(source.name(), broken, 0, e.line()), e);
      return broken;
    }
    return document;
  }

  private void empty(Source source) {
    if (source.named()) {
      problems.error(Problem.ofFile(source.name(), "has no manifests in it", "name a file that has some"));
    } else {
      problems.warning("empty file", Problem.ofFile(source.name(), "has no manifests in it", ""));
    }
  }
}
