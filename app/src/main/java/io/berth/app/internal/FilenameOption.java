package io.berth.app.internal;

import java.util.List;
import java.util.Stack;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** kubectl's {@code -f} as a picocli mixin. It takes no value itself, so the file becomes an argument, in order with the others. */
public final class FilenameOption {
  static final class LeaveValue implements IParameterConsumer {
    @Override
    public void consumeParameters(@SuppressWarnings("JdkObsolete") Stack<String> args, ArgSpec option, CommandSpec command) {}
  }

  @Option(
      names = {"-f", "--filename"},
      paramLabel = "FILE",
      parameterConsumer = LeaveValue.class,
      description = "Another way to name an input file, as with kubectl.")
  List<String> unused = List.of();

  /** Creates the option. */
  public FilenameOption() {}
}
