package io.berth.app.internal.dump;

import io.berth.app.config.PluginRegistry;
import io.berth.app.internal.Console;
import io.berth.app.internal.Output;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option by which {@code berth dump} and {@code berth record} keep text that no built-in part of Berth reads. */
public final class KeepOption {
  @Option(
      names = "--keep",
      paramLabel = "FIELD",
      description = "Keep the text of this field too, such as .data, containers.args or the key of an annotation; may be repeated.")
  private List<String> fields = new ArrayList<>();

  /** Creates the option, whose values are set by parsing. */
  public KeepOption() {}

  /** Returns the names of the fields. */
  public List<String> fields() {
    return List.copyOf(fields);
  }

  /**
   * Warns a program with plugins of its own that they may miss text, unless the option is given. A plugin that is disabled now counts too,
   * since it may read the file later.
   *
   * @param runsOwnCode whether a profile has a plugin or an eviction rule of the program, which may have replaced a built-in one
   */
  public void warnOfOwnPlugins(PluginRegistry plugins, boolean runsOwnCode, Console console) {
    if (fields.isEmpty() && (runsOwnCode || !PluginRegistry.builtIn().names().containsAll(plugins.names()))) {
      Output.warning("the file keeps only the text that Berth itself reads; pass --keep FIELD for each further field or annotation "
          + "that your plugins read", console);
    }
  }
}
