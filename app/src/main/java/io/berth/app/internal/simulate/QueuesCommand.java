package io.berth.app.internal.simulate;

import io.berth.app.config.PluginRegistry;
import io.berth.app.internal.Console;
import io.berth.app.internal.FilenameOption;
import io.berth.app.internal.OptionChecks;
import io.berth.app.internal.Output;
import io.berth.app.internal.ProfileOptions;
import io.berth.app.internal.dump.ClusterOption;
import io.berth.manifests.Problems;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.whatif.internal.Session;
import io.berth.whatif.internal.Setup;
import io.berth.whatif.internal.questions.QueuesQuestion;
import io.berth.whatif.result.QueueShares;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code berth queues}. For Berth's own command line. */
@Command(
    name = "queues",
    header = "Shows each queue's quota, fair share and use, and the pods that would be reclaimed. Changes nothing.",
    description = {
      "",
      "Reads manifests or a dump as berth simulate does, and simulates a scheduler with QueueCapacity and FairShare until it is idle. "
          + "Without --config it also schedules the pods of berth and kai-scheduler, and treats KAI's PodGroups as gangs.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  berth queues examples/manifests/fair-share",
      "  berth queues --kubeconfig ~/.kube/config",
      "",
      "Exit status: 0, or 2 when the command line or the input cannot be used."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    usageHelpAutoWidth = true)
public final class QueuesCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE|DIR|-", arity = "0..*", description = "The files or folders to read; - is standard input.")
  private List<String> inputs = new ArrayList<>();

  @Mixin FilenameOption filename = new FilenameOption();

  @Mixin private ClusterOption cluster = new ClusterOption();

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
    if (cluster.and(inputs).isEmpty()) {
      throw new ParameterException(spec.commandLine(), "Missing required parameter: 'FILE|DIR|-'");
    }
    var problems = new Problems();
    PluginRegistry defaults = QueuesQuestion.withQueues(plugins);
    Setup setup = profiles.setup(cluster.kubeconfig(), inputs, defaults, console, problems);
    setup.plugins = plugins;
    Optional<QueueShares> shares = new Session(setup, problems).queues();
    Runnable print = () -> shares.ifPresent(answer -> output.print(answer::toString, answer::toMap, console));
    return Output.printWithProblems(print, output.isTable(), problems, console);
  }
}
