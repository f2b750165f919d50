package io.berth.app.record;

import io.berth.app.Console;
import io.berth.app.config.PluginRegistry;
import io.berth.app.simulate.SimulateCommand;
import java.util.Map;
import java.util.Stack;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code berth record} as a subclass of {@link SimulateCommand}.
 *
 * @deprecated use {@link RecordingCommand}, to which this class delegates its options and its work
 * @hidden not API
 */
@Deprecated
@Command(name = "record", header = RecordingCommand.HEADER, preprocessor = RecordCommand.Delegation.class)
public final class RecordCommand extends SimulateCommand {

  /** Keeps the arguments for the delegate, so that the inherited options do not parse them. */
  static final class Delegation implements CommandLine.IParameterPreprocessor {
    @Override
    public boolean preprocess(Stack<String> args, CommandSpec spec, CommandLine.Model.ArgSpec unused, Map<String, Object> info) {
      ((RecordCommand) spec.userObject()).arguments = Stream.generate(args::pop).limit(args.size()).toArray(String[]::new);
      return true;
    }
  }

  @Spec private CommandSpec spec;

  private String[] arguments = {};
  private final RecordingCommand delegate;

  /** Creates the command with the built-in plugins. */
  public RecordCommand(Console console) {
    this(console, PluginRegistry.builtIn());
  }

  /** Creates the command with these plugins. */
  public RecordCommand(Console console, PluginRegistry plugins) {
    super(console, plugins);
    delegate = new RecordingCommand(console, plugins);
  }

  @Override
  public Integer call() {
    CommandLine own = spec.commandLine();
    var command = new CommandLine(delegate).setOut(own.getOut()).setErr(own.getErr());
    return new CommandLine.RunLast().execute(command.parseArgs(arguments));
  }
}
