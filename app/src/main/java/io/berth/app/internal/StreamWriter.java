package io.berth.app.internal;

import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/** A writer of UTF-8 that also gives access to its stream, so that a recording can go to standard output. */
public final class StreamWriter extends PrintWriter {
  private final OutputStream stream;

  public StreamWriter(OutputStream stream) {
    super(new OutputStreamWriter(stream, StandardCharsets.UTF_8), false);
    this.stream = stream;
  }

  /** Returns the stream, after the text so far has been written to it. */
  public OutputStream stream() {
    flush();
    return stream;
  }
}
