package io.berth.app.manifest;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The tokens of a source, document by document. While the caller binds one batch of them, another thread parses the next. A source that
 * fits into one batch needs no other thread. A failure is thrown where the parser met it, an I/O error as {@link UncheckedIOException}.
 */
final class ReadAhead implements Tokens {
  static final int BATCH_TOKENS = 1 << 14;
  private static final int BATCH_BYTES = 1 << 20;

  private final Parser parser;
  private final LongConsumer progress;
  private Batch batch = new Batch();
  private @Nullable ForkJoinTask<Batch> following;
  private int unread;
  private boolean inDocument;

  /** Tokens in which {@link Token#END} ends each document, unless the batch's failure does. */
  private static final class Batch {
    final RecordedTokens tokens = new RecordedTokens();
    @Nullable RuntimeException failure;
    boolean last;
    long bytesRead;
  }

  /** Reports the bytes that were read on the caller's thread. */
  ReadAhead(Source source, InputStream in, LongConsumer progress) {
    this.parser = new Parser(source, in);
    this.progress = progress;
  }

  /** Skips the rest of the current document, and returns whether there is another. */
  boolean nextDocument() {
    try {
      while (inDocument) {
        next();
      }
    } catch (MalformedException ignored) {
      // the caller has given this document up already
    }
    inDocument = hasMore();
    return inDocument;
  }

  private boolean hasMore() {
    while (unread == 0 && batch.failure == null && !batch.last) {
      batch = following == null ? parser.nextBatch() : following.join();
      following = batch.last ? null : ForkJoinPool.commonPool().submit(parser::nextBatch);
      unread = batch.tokens.size();
      progress.accept(batch.bytesRead);
    }
    return unread > 0 || batch.failure != null;
  }

  @Override
  public Token next() {
    if (!inDocument || (unread == 0 && !hasMore())) {
      return Token.END;
    }
    RuntimeException failure = batch.failure;
    if (unread == 0 && failure != null) {
      batch.failure = null;
      inDocument = false;
      throw failure;
    }
    unread--;
    Token token = batch.tokens.next();
    inDocument = token != Token.END;
    return token;
  }

  @Override
  public String text() {
    return batch.tokens.text();
  }

  @Override
  public String written() {
    return batch.tokens.written();
  }

  @Override
  public int line() {
    return batch.tokens.line();
  }

  /** Used by one thread at a time. */
  private static final class Parser {
    private final Source source;
    private final DocumentSplitter splitter;
    private @Nullable Tokens document;
    private long bytesRead;

    Parser(Source source, InputStream in) {
      this.source = source;
      this.splitter = new DocumentSplitter(in, total -> bytesRead = total);
    }

    Batch nextBatch() {
      var batch = new Batch();
      try {
        batch.last = !fill(batch.tokens);
      } catch (MalformedException e) {
        batch.failure = e;
        document = null;
      } catch (IOException e) {
        batch.failure = new UncheckedIOException(e);
        batch.last = true;
      }
      batch.bytesRead = bytesRead;
      return batch;
    }

    /** Returns false at the end of the source. */
    private boolean fill(RecordedTokens tokens) throws IOException {
      long end = bytesRead + BATCH_BYTES;
      for (int count = 0; count < BATCH_TOKENS && bytesRead < end; count++) {
        if (document == null) {
          if (!splitter.next()) {
            return false;
          }
          document = Syntax.tokens(source, splitter);
        }
        Token token = document.next();
        tokens.add(document, token);
        if (token == Token.END) {
          document = null;
        }
      }
      return true;
    }
  }
}
