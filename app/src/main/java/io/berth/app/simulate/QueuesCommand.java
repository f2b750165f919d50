package io.berth.app.simulate;

import io.berth.app.Console;
import io.berth.app.ExitCodes;
import io.berth.app.OptionChecks;
import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.config.internal.ProfileOptions;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.resize.internal.ShareReport;
import io.berth.framework.Profile;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code berth queues}. For Berth's own command line. */
@Command(
    name = "queues",
    header = "Shows each queue's quota, fair share and use, and who would give to whom. Changes nothing.",
    description = {
      "",
      "Reads manifests or a dump as berth simulate does, and simulates a scheduler with QueueCapacity and FairShare until it rests. "
          + "Without --config it also schedules the pods of kai-scheduler.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  berth queues examples/manifests/fair-share",
      "  kubectl get nodes,pods,priorityclasses,queues,podgroups.scheduling.run.ai -A -o yaml | berth queues -",
      "",
      "Exit status: 0, or 2 when the command line or the input cannot be used."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    usageHelpAutoWidth = true)
public final class QueuesCommand implements Callable<Integer> {
  private static final String KAI_SCHEDULER = "kai-scheduler";

  enum Format { TABLE, JSON, YAML }

  @Parameters(paramLabel = "FILE|DIR|-", arity = "1..*", description = "What to read.")
  private List<String> inputs = new ArrayList<>();

  @Option(names = {"-o", "--output"}, paramLabel = "FORMAT", description = "table, json or yaml.")
  private Format format = Format.TABLE;

  @Mixin private ProfileOptions profiles = new ProfileOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  private final Console console;
  private final PluginRegistry plugins;

  /** Creates the command with the plugins that profiles can use. */
  public QueuesCommand(Console console, PluginRegistry plugins) {
    this.console = console;
    this.plugins = plugins;
  }

  @Override
  public Integer call() {
    OptionChecks.refuseEmpty(spec);
    var problems = new Problems();
    World world = world(problems);
    var request = new InputReader.Request(null, inputs, profiles.ruleFiles());
    SimulationInput input = world == null ? null : InputReader.read(request, List.of(), world, console, problems);
    Report result = world == null || input == null ? null : simulate(input, world, problems);
    if (world != null && result != null) {
      print(world.resizes().shares().report(), result.pending());
    }
    console.out().flush();
    problems.warnings().forEach(warning -> console.err().println("warning: " + warning));
    problems.errors().forEach(error -> console.err().println("error: " + error));
    return problems.hasErrors() ? ExitCodes.UNUSABLE : ExitCodes.OK;
  }

  /** Prints the report, and the pending pods that it does not explain, such as those with a misspelled queue. */
  private void print(ShareReport report, List<Report.PendingPod> pending) {
    var others = pending.stream().filter(pod -> !report.refusals().containsKey(pod.namespace() + "/" + pod.pod())).toList();
    Map<String, Object> tree = report.tree();
    tree.put("pending", ReportTree.pending(others));
    switch (format) {
      case TABLE -> console.out().print((report.text() + "\n" + TableReport.pending(others)).stripTrailing() + "\n");
      case JSON -> OutputWriter.json(tree, console.out());
      case YAML -> OutputWriter.yaml(tree, console.out());
    }
  }

  private @Nullable World world(Problems problems) {
    SchedulerConfiguration read =
        profiles.read(plugins.enabled(QueueCapacity.NAME).enabled(FairShare.NAME).offByDefault(PrioritySort.NAME), problems);
    if (read == null) {
      return null;
    }
    String file = Objects.toString(profiles.file(), "the default profile");
    try {
      World world = World.of(profiles.file() == null ? withKaiProfile(read) : read);
      if (world.resizes().shares().isEnabled()) {
        return world;
      }
      problems.error(Problem.ofFile(file, "disables FairShare", "enable it, or leave out --config"));
    } catch (IllegalArgumentException e) {
      problems.error(Problem.ofFile(file, String.valueOf(e.getMessage()), ""));
    }
    return null;
  }

  private static SchedulerConfiguration withKaiProfile(SchedulerConfiguration read) {
    Profile.Builder kai = Profile.builder(KAI_SCHEDULER);
    read.profiles().get(0).plugins().forEach(kai::enable);
    Stream<Profile> others = read.profiles().stream().filter(profile -> !profile.schedulerName().equals(KAI_SCHEDULER));
    return read.withProfiles(Stream.concat(others, Stream.of(kai.build())).toList());
  }

  private @Nullable Report simulate(SimulationInput input, World world, Problems problems) {
    if (input.manifests().stream().noneMatch(manifest -> manifest.object() instanceof KaiQueue)) {
      problems.error(new Problem(null, "", "", "the input has no Queue", "add the output of kubectl get queues.scheduling.run.ai -o yaml"));
      return null;
    }
    // Minimum run times are measured against the time of the dump.
    world.goTo(StartTime.of(input.manifests()));
    return Simulation.run(input, world, new Simulation.Wishes(List.of(), false, Plan.simple(), false), console, problems);
  }
}
