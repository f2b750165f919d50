package io.berth.app;

import io.berth.app.config.PluginRegistry;
import io.berth.app.internal.BerthCommand;
import io.berth.app.internal.Console;
import io.berth.app.internal.StreamWriter;
import io.berth.app.internal.server.LogDefaults;
import io.berth.framework.internal.LibraryVersions;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.util.Objects;

/**
 * The {@code berth} command with plugins of your own. Given a {@link PluginRegistry}, it is a program with every subcommand and option of
 * {@code berth}.
 *
 * <p>This is the shortest way to a scheduler of your own. The program simulates manifests with your plugin, and runs it on a cluster
 * with leader election, probes and metrics:
 *
 * <pre>{@code
 * public static void main(String[] args) {
 *   Berth.command(PluginRegistry.builtIn().plugin("Maintenance", handle -> new MyScheduler())).main(args);
 * }
 * }</pre>
 *
 * <p>Registered plugins are enabled in every profile, after the default plugins and in the order of registration. A file given with
 * {@code --config} can disable, reorder, weight and configure them like any default plugin.
 *
 * <p>To write the plugin, start with {@link io.berth.framework.FilterPlugin}. To run a scheduler inside another application, use
 * {@code Scheduler} instead.
 *
 * <p>Source: cmd/kube-scheduler/app/server.go (NewSchedulerCommand, WithPlugin), v1.38.0-rc.0.
 */
public final class Berth {
  private final PluginRegistry plugins;

  private Berth(PluginRegistry plugins) {
    this.plugins = plugins;
  }

  /** Returns the command with the built-in plugins. */
  public static Berth command() {
    LibraryVersions.check();
    return new Berth(PluginRegistry.builtIn());
  }

  /** Returns the command with the plugins of a registry, which your tests and embedded schedulers can use too. */
  public static Berth command(PluginRegistry plugins) {
    LibraryVersions.check();
    return new Berth(Objects.requireNonNull(plugins, "plugins"));
  }

  /** Runs a command line on the standard streams, with the command's log settings, and ends the process with its exit status. */
  @SuppressWarnings("IncorrectMainMethod") // called by a program's main method, and named after it
  public void main(String... args) {
    boolean terminal = Boolean.getBoolean("berth.terminal");
    System.setErr(new EscapingLog(System.err));
    LogDefaults.apply(args.length == 0 ? "" : args[0]);
    var console = new Console(System.in, writer(FileDescriptor.out), writer(FileDescriptor.err), terminal, System::nanoTime);
    System.exit(BerthCommand.execute(console, plugins, args));
  }

  /** Runs a command line and returns its exit status: 0 if done, 2 for an invalid command line or input, 1 for other failures. */
  public int execute(PrintWriter out, PrintWriter err, String... args) {
    return BerthCommand.execute(new Console(System.in, out, err, false, System::nanoTime), plugins, args);
  }

  private static PrintWriter writer(FileDescriptor to) {
    return new StreamWriter(new ReaderGone(new FileOutputStream(to)));
  }
}
