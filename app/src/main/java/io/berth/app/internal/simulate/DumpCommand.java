package io.berth.app.internal.simulate;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.internal.Console;
import io.berth.app.internal.OptionChecks;
import io.berth.app.internal.Output;
import io.berth.app.internal.dump.ClusterDump;
import io.berth.app.internal.dump.KeepOption;
import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.internal.ControlCharacters;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.internal.IoReason;
import io.berth.manifests.internal.OutputFile;
import io.berth.resize.kai.KaiConfig;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.SchedulerPluginsPodGroups;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.whatif.internal.engine.PageOutput;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.questions.QueuesQuestion;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.TreeWriter;
import io.berth.whatif.internal.rules.WorkloadRules;
import io.berth.whatif.internal.workload.OmittedValues;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code berth dump}. */
@Command(
    name = "dump",
    header = "Saves the objects of a cluster to one file, for simulations and plans.",
    description = {
      "",
      "Lists nodes, pods, workloads, namespaces, services, classes, budgets, quotas, devices, volumes, queues, pod groups of "
          + "every format, and the kinds that your own plugins watch. Nothing is written to the cluster. "
          + "Secrets are never read. Text that Berth does not read, such as environment values and most annotations, is omitted.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  berth dump > cluster.yaml",
      "  berth dump --kubeconfig prod.conf --out cluster.json",
      "",
      "Exit status: 0 when the dump was written, also without kinds that may not be listed; 2 when the command line, the cluster or the "
          + "file cannot be used."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    usageHelpAutoWidth = true)
public final class DumpCommand implements Callable<Integer> {

  enum Format { YAML, JSON }

  @Option(names = "--kubeconfig", paramLabel = "FILE", description = "The cluster to read (default: the one that kubectl would use).")
  private @Nullable Path kubeconfig;

  @Option(names = "--out", paramLabel = "FILE", description = "The file to write (default: standard output).")
  private @Nullable Path out;

  @Option(names = {"-o", "--output"}, paramLabel = "FORMAT", description = "yaml or json (default: json for --out *.json, else yaml).")
  private @Nullable Format format;

  @Option(names = "--config", paramLabel = "FILE", description = "A KubeSchedulerConfiguration whose plugins watch further kinds.")
  private @Nullable Path config;

  @Option(names = "--workload-rules", paramLabel = "FILE", description = "Rules whose custom workloads are listed too; may be repeated.")
  private List<Path> ruleFiles = new ArrayList<>();

  @Mixin private KeepOption keep = new KeepOption();

  @Option(names = "--full", description = "Omit nothing, so that --apply sees every change. The file may then hold passwords.")
  private boolean full;

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Console console;
  private final PluginRegistry plugins;
  private boolean runsOwnCode;

  /** Creates the command with the plugins that profiles can use. */
  public DumpCommand(Console console, PluginRegistry plugins) {
    this.console = console;
    this.plugins = plugins;
  }

  @Override
  public Integer call() {
    OptionChecks.refuseEmpty(spec);
    var problems = new Problems();
    Stream<Path> read = Stream.concat(Stream.of(kubeconfig, config).filter(Objects::nonNull), ruleFiles.stream());
    String unwritable = out == null ? null : IoReason.againstWriting(out, read.map(Path::toString).toList());
    if (out != null && unwritable != null) {
      problems.error(PageOutput.unwritable(out, unwritable));
    }
    List<WatchScope<?>> scopes = scopes(problems);
    WorkloadRules rules = WorkloadRules.read(ruleFiles, problems);
    ClusterDump dump = problems.hasErrors() ? null : ClusterDump.read(kubeconfig, scopes, rules, problems);
    if (dump != null) {
      if (!full) {
        keep.warnOfOwnPlugins(plugins, runsOwnCode, console);
      }
      var omitted = new OmittedValues(keep.fields(), rules::fieldsReadOf);
      write(dump, dump.items(full ? object -> object : omitted::omitFrom), problems);
    }
    return Output.printProblems(problems, console);
  }

  private List<WatchScope<?>> scopes(Problems problems) {
    SchedulerConfiguration configuration = config == null
        ? SchedulerConfiguration.ofDefaults(List.of(Profile.DEFAULT_SCHEDULER_NAME), plugins)
        : SchedulerConfiguration.read(config, plugins, problems);
    List<WatchScope<?>> scopes = new ArrayList<>(ofBuiltInPlugins());
    try (World world = configuration == null ? null : World.watching(configuration)) {
      scopes.addAll(world == null ? List.of() : world.watches());
      runsOwnCode = world != null && world.runsOwnCode();
    } catch (IllegalArgumentException e) {
      problems.error(Problem.ofFile(Objects.toString(config, "the default profile"), String.valueOf(e.getMessage()), ""));
    }
    if (scopes.removeIf(scope -> scope.kind().group().isEmpty() && scope.kind().kind().equals("Secret"))) {
      problems.warning("secrets", new Problem(null, "", "", "a plugin watches Secrets, which are left out", "add them in another file"));
    }
    return scopes;
  }

  /** Returns what a simulation reads with all feature gates, queues and every format of gangs. */
  public static List<WatchScope<?>> ofBuiltInPlugins() {
    PluginRegistry all = QueuesQuestion.withQueues(PluginRegistry.builtIn())
        .enabled(VolcanoPodGroups.NAME).enabled(SchedulerPluginsPodGroups.NAME);
    FeatureGates gates = FeatureGates.defaults();
    for (var feature : FeatureGates.known()) {
      gates = gates.enabled(feature) ? gates : gates.with(feature, true);
    }
    try (World world = World.watching(SchedulerConfiguration.ofDefaults(List.of(Profile.DEFAULT_SCHEDULER_NAME), all).withGates(gates))) {
      return Stream.concat(Stream.of(KaiQueue.KIND.all(), KaiPodGroup.KIND.all(), KaiConfig.KIND.all()), world.watches().stream()).toList();
    }
  }

  private void write(ClusterDump dump, List<Map<?, ?>> items, Problems problems) {
    if (!dump.forbidden().isEmpty()) {
      String what = "the dump lacks " + String.join(", ", dump.forbidden()) + ", which this user may not list";
      problems.warning("forbidden", new Problem(null, "", "", what, "grant list on those that the cluster has"));
    }
    if (out == null || OutputFile.isStandardOutput(out)) {
      print(items, console.out());
      return;
    }
    try (OutputFile file = OutputFile.openPrivate(out)) { // a full dump may hold passwords
      var writer = new PrintWriter(file.stream(), false, StandardCharsets.UTF_8);
      print(items, writer);
      if (writer.checkError()) {
        throw new IOException("the write failed; the disk may be full");
      }
      file.publish();
      console.err().println(ControlCharacters.escapeLine("berth: wrote " + dump.summary() + " to " + out));
    } catch (IOException e) {
      problems.error(PageOutput.unwritable(out, IoReason.ofWriting(out, e)));
    }
  }

  private void print(List<Map<?, ?>> items, PrintWriter writer) {
    Map<String, Object> list = ReportTree.map("apiVersion", "v1", "kind", "List", "items", items);
    if (format == null ? String.valueOf(out).toLowerCase(Locale.ROOT).endsWith(".json") : format == Format.JSON) {
      TreeWriter.json(list, writer);
    } else {
      TreeWriter.yaml(list, writer);
    }
  }
}
