package io.berth.app.simulate;

import io.berth.app.Console;
import io.berth.app.OptionChecks;
import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.config.internal.ProfileOptions;
import io.berth.app.internal.Output;
import io.berth.app.internal.TerminalProgress;
import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.resize.internal.ShareReport;
import io.berth.app.workload.internal.Workloads;
import io.berth.framework.Profile;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.plugins.volumes.UnsupportedVolumes;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.JobRules;
import io.berth.whatif.internal.engine.Pace;
import io.berth.whatif.internal.engine.Plan;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.input.StartTime;
import io.berth.whatif.internal.report.Report;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.result.PendingPod;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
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
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code berth queues}. For Berth's own command line.
 *
 * @hidden not API
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the standard tag @hidden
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
      "  berth dump --config examples/config/fair-share.yaml | berth queues -",
      "",
      "Exit status: 0, or 2 when the command line or the input cannot be used."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    usageHelpAutoWidth = true)
public final class QueuesCommand implements Callable<Integer> {
  private static final String KAI_SCHEDULER = "kai-scheduler";

  @Parameters(paramLabel = "FILE|DIR|-", arity = "1..*", description = "What to read.")
  private List<String> inputs = new ArrayList<>();

  @Mixin private Output output = new Output();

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
    var request = new InputReader.Request(null, inputs, profiles.ruleFiles(), console.in());
    var progress = new TerminalProgress(console);
    SimulationInput input = world == null ? null : InputReader.read(request, List.of(), world.watches(), progress, problems);
    if (world != null && input != null && profiles.file() == null) {
      world = besideKubeScheduler(world, input);
    }
    try (World open = world) {
      Report result = open == null || input == null ? null : simulate(input, open, problems);
      if (open != null && result != null) {
        print(open.resizes().shares().report(), result.pending());
        open.resizes().workloadsWithoutQueue().forEach(text -> problems.warning("no queue", new Problem(null, "", "", text, "")));
      }
    }
    return Output.printProblems(problems, console);
  }

  /** Prints the report, and the pending pods that it does not explain, such as those with a misspelled queue. */
  private void print(ShareReport report, List<PendingPod> pending) {
    var others = pending.stream().filter(pod -> !report.refusals().containsKey(pod.namespace() + "/" + pod.pod())).toList();
    Map<String, Object> tree = report.tree();
    tree.put("pending", ReportTree.pending(others));
    output.print(() -> (report.text() + "\n" + TableReport.pending(others)).stripTrailing() + "\n", () -> tree, console);
  }

  private @Nullable World world(Problems problems) {
    SchedulerConfiguration read =
        profiles.read(plugins.enabled(QueueCapacity.NAME).enabled(FairShare.NAME).offByDefault(PrioritySort.NAME), problems);
    if (read == null) {
      return null;
    }
    String file = Objects.toString(profiles.file(), "the default profile");
    try {
      World world = World.of(profiles.file() == null ? withKaiProfile(read) : read, Pace.FLAT_OUT);
      if (world.resizes().shares().isEnabled()) {
        return world;
      }
      world.close();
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

  /** Unless its own workloads name queues, default-scheduler is kube-scheduler, which knows none. */
  private World besideKubeScheduler(World world, SimulationInput input) {
    String name = Profile.DEFAULT_SCHEDULER_NAME;
    List<Profile> all = world.configuration().profiles();
    List<Profile> others = all.stream().filter(profile -> !profile.schedulerName().equals(name)).toList();
    boolean usesQueues = input.manifests().stream().map(Manifest::object).anyMatch(QueuesCommand::asksDefaultSchedulerForQueue);
    if (usesQueues || others.size() == all.size()) {
      return world;
    }
    Profile plain = SchedulerConfiguration.ofDefaults(List.of(name), plugins).profiles().get(0);
    SchedulerConfiguration both =
        world.configuration().withProfiles(Stream.concat(others.stream(), Stream.of(ProfileOptions.beside(others.get(0), plain))).toList());
    world.close();
    return World.of(profiles.ignoresVolumes() ? both.without(UnsupportedVolumes.NAME) : both, Pace.FLAT_OUT);
  }

  private static boolean asksDefaultSchedulerForQueue(HasMetadata object) {
    PodTemplateSpec pod = object instanceof Pod own ? new PodTemplateSpec(own.getMetadata(), own.getSpec())
        : Workloads.isWorkload(object) ? Workloads.template(object) : null;
    String scheduler = pod == null || pod.getSpec() == null ? "none" : Objects.requireNonNullElse(pod.getSpec().getSchedulerName(), "");
    return pod != null && (scheduler.isEmpty() || scheduler.equals(Profile.DEFAULT_SCHEDULER_NAME))
        && Stream.of(object.getMetadata(), pod.getMetadata()).filter(Objects::nonNull)
            .anyMatch(meta -> meta.getLabels().containsKey(JobRules.DEFAULT_QUEUE_LABEL)
                || meta.getAnnotations().containsKey(KaiPodGroup.ANNOTATION));
  }

  private @Nullable Report simulate(SimulationInput input, World world, Problems problems) {
    if (input.manifests().stream().noneMatch(manifest -> manifest.object() instanceof KaiQueue)) {
      problems.error(new Problem(null, "", "", "the input has no Queue", "add the output of kubectl get queues.scheduling.run.ai -o yaml"));
      return null;
    }
    // Minimum run times are measured against the time of the dump.
    world.goTo(StartTime.of(input.manifests()));
    var wishes = new Simulation.Wishes(List.of(), false, Plan.simple(), false);
    return Simulation.run(input, world, wishes, new TerminalProgress(console), problems);
  }
}
