package io.berth.app;

import io.berth.app.config.PluginRegistry;
import io.berth.app.internal.Output;
import io.berth.framework.Handle;
import io.berth.framework.Plugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.config.ArgsReader;
import io.berth.framework.config.LibraryVersions;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The {@code berth} command with plugins of your own. {@code Berth.command().plugin("GpuReserve", GpuReserve::new).main(args)} is a
 * program with every subcommand and option of {@code berth}.
 *
 * <p>This is the shortest way to a scheduler of your own. The program simulates manifests with your plugin, and runs it on a cluster
 * with leader election, probes and metrics:
 *
 * <pre>{@code
 * public static void main(String[] args) {
 *   Berth.command().plugin("Maintenance", handle -> new MyScheduler()).main(args);
 * }
 * }</pre>
 *
 * <p>Registered plugins are enabled in every profile, after the default plugins and in the order of registration. A file given with
 * {@code --config} can disable, reorder, weight and configure them like any default plugin. Not thread-safe.
 *
 * <p>To write the plugin, start with {@link io.berth.framework.FilterPlugin}. To run a scheduler inside another application, use
 * {@code Scheduler} instead.
 *
 * <p>Source: cmd/kube-scheduler/app/server.go (NewSchedulerCommand, WithPlugin), v1.38.0-rc.0.
 */
public final class Berth {
  private final List<String> warnings = new ArrayList<>();
  private PluginRegistry plugins = PluginRegistry.builtIn();

  private Berth() {}

  /** Returns the command with the built-in plugins. */
  public static Berth command() {
    LibraryVersions.check();
    return new Berth();
  }

  /**
   * Registers a plugin without arguments. A plugin of the same name is replaced, with a warning; see {@link #replace}.
   *
   * @param name the name that the plugin's {@code name()} returns
   * @param factory called once for each profile
   */
  public Berth plugin(String name, PluginFactory factory) {
    return register(name, withoutArgs(name, factory));
  }

  /**
   * Registers a plugin whose {@code args} in {@code pluginConfig} are read into a record or bean.
   *
   * <p>Fields may be text, numbers, booleans, enums, {@code URI}, {@code Duration} ({@code 1m30s}), {@code Quantity} ({@code 500m}),
   * {@code Optional}, lists, maps and nested classes; Jackson's annotations apply. Absent record components are {@code null}, zero, false
   * or an empty {@code Optional}. The constructor can set defaults, and reject values by throwing. Unknown fields, wrong types and the
   * constructor's message are reported with their path.
   */
  public <A> Berth plugin(String name, Class<A> argsType, BiFunction<Handle, A, ? extends Plugin> factory) {
    return register(name, withArgs(name, argsType, factory));
  }

  /**
   * Replaces a built-in or registered plugin. The new plugin takes over its position and weight, and is enabled by default.
   *
   * @throws IllegalArgumentException if there is no plugin of this name
   */
  public Berth replace(String name, PluginFactory factory) {
    plugins = plugins.enabled(name).with(name, withoutArgs(name, factory));
    return this;
  }

  /** As {@link #replace(String, PluginFactory)}, for a plugin with arguments. */
  public <A> Berth replace(String name, Class<A> argsType, BiFunction<Handle, A, ? extends Plugin> factory) {
    plugins = plugins.enabled(name).with(name, withArgs(name, argsType, factory));
    return this;
  }

  /**
   * Sets the weight of a plugin's scores, for profiles that do not list the plugin themselves.
   *
   * @throws IllegalArgumentException if there is no plugin of this name, or the weight is below 1
   */
  public Berth weight(String name, int weight) {
    plugins = plugins.withWeight(name, weight);
    return this;
  }

  /**
   * Runs a plugin only in profiles that enable it. A QueueSort plugin of your own needs this for {@code PrioritySort}, and a Bind plugin
   * for {@code DefaultBinder}.
   *
   * @throws IllegalArgumentException if there is no plugin of this name
   */
  public Berth offByDefault(String name) {
    plugins = plugins.offByDefault(name);
    return this;
  }

  /** Runs a command line on the standard streams and ends the process with its exit status. */
  @SuppressWarnings("IncorrectMainMethod") // called by a program's main method, and named after it
  public void main(String... args) {
    boolean terminal = Boolean.getBoolean("berth.terminal");
    System.setErr(new EscapingLog(System.err));
    if (args.length > 0 && List.of("simulate", "plan", "queues", "resize").contains(args[0])) {
      logAsWarnings();
    }
    System.exit(execute(new Console(System.in, writer(FileDescriptor.out), writer(FileDescriptor.err), terminal, System::nanoTime), args));
  }

  /** Runs a command line and returns its exit status: 0 if done, 2 for an invalid command line or input, 1 for other failures. */
  public int execute(PrintWriter out, PrintWriter err, String... args) {
    return execute(new Console(System.in, out, err, false, System::nanoTime), args);
  }

  private int execute(Console console, String[] args) {
    warnings.forEach(warning -> Output.warning(warning, console));
    return BerthCommand.execute(console, plugins, args);
  }

  private Berth register(String name, Function<Map<String, ?>, PluginFactory> factory) {
    if (plugins.names().contains(name)) {
      warnings.add("a plugin named " + name + " already exists and is replaced; choose another name, or call replace if this is intended");
    }
    plugins = plugins.with(name, factory);
    return this;
  }

  private static Function<Map<String, ?>, PluginFactory> withoutArgs(String name, PluginFactory factory) {
    Objects.requireNonNull(factory, () -> "factory of plugin " + name);
    return args -> {
      ArgsReader.of(name + "Args", args).finish();
      return new NamedFactory(name, factory);
    };
  }

  private static <A> Function<Map<String, ?>, PluginFactory> withArgs(
      String name, Class<A> type, BiFunction<Handle, A, ? extends Plugin> factory) {
    Objects.requireNonNull(type, () -> "argument class of plugin " + name);
    Objects.requireNonNull(factory, () -> "factory of plugin " + name);
    return tree -> {
      A args = TypedArgs.read(name + "Args", tree, type);
      return new NamedFactory(name, handle -> factory.apply(handle, args));
    };
  }

  /** Beside a report, what the scheduler logs should read as the command's own warnings do. Virtual time makes a time stamp useless. */
  private static void logAsWarnings() {
    Map.of("showDateTime", "false", "showShortLogName", "false", "showLogName", "false", "warnLevelString", "warning:")
        .forEach((name, value) -> System.getProperties().putIfAbsent("org.slf4j.simpleLogger." + name, value));
  }

  private static PrintWriter writer(FileDescriptor to) {
    return new PrintWriter(new OutputStreamWriter(new ReaderGone(new FileOutputStream(to)), StandardCharsets.UTF_8), false);
  }
}
