package io.berth.app.internal;

import io.berth.app.Console;
import io.berth.app.ProgressLine;
import io.berth.whatif.internal.input.Progress;
import java.util.function.Supplier;

/** Shows the progress of each phase of a simulation on a {@link ProgressLine}. */
public final class TerminalProgress implements Progress {
  private final Console console;
  private ProgressLine line;

  /** Creates a display on the console's standard error. */
  public TerminalProgress(Console console) {
    this.console = console;
    line = new ProgressLine(console);
  }

  @Override
  public void show(Supplier<String> text) {
    line.show(text::get);
  }

  @Override
  public void clear() {
    line.clear();
    line = new ProgressLine(console);
  }
}
