package io.berth.app.internal.record;

import io.berth.app.config.PluginRegistry;
import io.berth.app.internal.Console;
import io.berth.app.internal.ExitCodes;
import io.berth.app.internal.OptionChecks;
import io.berth.app.internal.Output;
import io.berth.app.internal.StreamWriter;
import io.berth.app.internal.run.LogTimes;
import io.berth.app.internal.dump.KeepOption;
import io.berth.app.internal.simulate.SimulationOptions;
import io.berth.app.internal.simulate.SimulationRun;
import io.berth.cluster.UnusableException;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.ControlCharacters;
import io.berth.manifests.internal.IoReason;
import io.berth.manifests.internal.OutputFile;
import io.berth.objects.internal.Plurals;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.record.ClusterRecorder;
import io.berth.simulator.record.PluginInputs;
import io.berth.whatif.internal.timeline.TimeText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code berth record}: writes the events of a simulated or real cluster to a file. */
@Command(
    name = "record",
    header = RecordingCommand.HEADER,
    description = {
      "",
      "Simulates what berth simulate would, with the same options, and writes the cluster's events to a file: what is there at the start, "
          + "and each change with its time. Only fields that scheduling reads are recorded. With --kubeconfig a real cluster is recorded; "
          + "nothing is written to it.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  berth record examples/manifests/shop --out shop.berth",
      "  berth record cluster.yaml --anonymise --out report.berth",
      "  berth record --kubeconfig ~/.kube/config --for 10m --anonymise --out report.berth",
      "  berth simulate --replay report.berth",
      "",
      "Exit status: 0 when it was recorded; 2 when the command line or the input cannot be used; 1 when something else failed."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    usageHelpAutoWidth = true)
public final class RecordingCommand implements Callable<Integer> {

  static final String HEADER = "Records what happens in a cluster, for berth simulate --replay.";

  @Mixin private SimulationOptions simulation = new SimulationOptions();

  @Option(names = "--out", paramLabel = "FILE", required = true,
      description = "The file to write; an existing one is replaced, and - is standard output.")
  private Path out = Path.of("");

  @Option(
      names = "--anonymise",
      description = "Replace names, labels and images by numbers. Label selectors still match, and amounts are kept.")
  private boolean anonymise;

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description = "Record the cluster of this kubeconfig instead of a simulation, until --for is over or the process is interrupted.")
  private @Nullable Path kubeconfig;

  @Option(
      names = "--without-devices",
      description = "Leave out resource claims, slices and device classes.")
  private boolean withoutDevices;

  @Option(names = "--annotation", paramLabel = "KEY", description = "Record this annotation for a plugin; may be given several times.")
  private List<String> annotations = new ArrayList<>();

  @Mixin private KeepOption keep = new KeepOption();

  @Option(names = "--for", paramLabel = "TIME", description = "How long to record the cluster of --kubeconfig, such as 90s or 2h.")
  private @Nullable String length;

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Console console;
  private final PluginRegistry plugins;
  private @Nullable ClusterRecorder recorder;

  /** Creates the command with these plugins. */
  public RecordingCommand(Console console, PluginRegistry plugins) {
    this.console = console;
    this.plugins = plugins;
  }

  private void startRecorder(SimulationRun run, InMemoryCluster cluster, VirtualTime time, OutputFile file) {
    PluginInputs inputs = toRecord(run, run.pluginInputs().orElseThrow());
    try {
      recorder = ClusterRecorder.start(cluster, time::now, Runnable::run, file.stream(), options(), inputs);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Integer call() {
    OptionChecks.refuseEmpty(spec);
    if (anonymise && !annotations.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--annotation can't be combined with --anonymise: its values cannot be anonymised.");
    }
    if (anonymise && !keep.fields().isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--keep can't be combined with --anonymise: its text cannot be anonymised.");
    }
    if (OutputFile.isStandardOutput(out) && "-".equals(String.valueOf(spec.findOption("--html").<Path>getValue()))) {
      throw new ParameterException(spec.commandLine(), "Standard output can take only one of --out and --html; name a file for the other.");
    }
    var run = new SimulationRun(simulation, Output.beside(out, console), plugins);
    String reason = IoReason.againstReplacingInput(out, read());
    if (reason != null) {
      return unwritable(reason);
    }
    try {
      if (kubeconfig != null) {
        return live(run, kubeconfig);
      }
      if (length != null) {
        throw new ParameterException(spec.commandLine(), "--for goes with --kubeconfig; a simulation ends by itself, or with --until.");
      }
      return simulated(run);
    } catch (IOException | UncheckedIOException e) {
      return unwritable(IoReason.ofWriting(out, e));
    }
  }

  private List<String> read() {
    return Stream.concat(simulation.files().stream(), Stream.ofNullable(kubeconfig).map(Path::toString)).toList();
  }

  private int unwritable(String reason) {
    Output.error(out + ": cannot be written (" + reason + ")", console);
    return ExitCodes.UNUSABLE;
  }

  private int live(SimulationRun run, Path kubeconfig) {
    LogTimes.show();
    if (!spec.commandLine().getParseResult().matchedPositionals().isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--kubeconfig records a cluster, and files do not go with it.");
    }
    Duration atMost = null;
    if (length != null) {
      String invalid = "--for " + length + " is no length of time; write it like 90s, 10m or 2h.";
      atMost = TimeText.parse(length, Instant.EPOCH).orElseThrow(() -> new ParameterException(spec.commandLine(), invalid));
    }
    Optional<PluginInputs> inputs = run.pluginInputs();
    if (inputs.isEmpty()) {
      return ExitCodes.UNUSABLE;
    }
    try {
      return new LiveRecording(console, out, options(), atMost).record(kubeconfig, toRecord(run, inputs.get()), this::open, this::report);
    } catch (UnusableException e) {
      Output.error(String.valueOf(e.getMessage()), console);
      return ExitCodes.UNUSABLE;
    }
  }

  /** Adds the annotations and fields to record, and warns of inputs that will be missing from the recording. */
  private PluginInputs toRecord(SimulationRun run, PluginInputs inputs) {
    String why = anonymise ? "they cannot be anonymised" : "they are secret";
    for (ResourceKind<?> kind : inputs.withheld(options())) {
      console.err().println("warning: a plugin reads " + kind + ", which are left out because " + why + "; a replay may decide otherwise");
    }
    if (!anonymise) {
      keep.warnOfOwnPlugins(plugins, run.runsOwnCode(), console);
    }
    return inputs.withAnnotations(annotations).withFields(keep.fields());
  }

  private ClusterRecorder.Options options() {
    return new ClusterRecorder.Options(anonymise, !withoutDevices);
  }

  private OutputFile open() throws IOException {
    if (!OutputFile.isStandardOutput(out)) {
      return OutputFile.open(out);
    }
    if (console.out() instanceof StreamWriter writer) {
      return OutputFile.of(writer.stream());
    }
    throw new IOException("this program's output takes only text");
  }

  /** A run that is refused after it has begun leaves the older file as it was. */
  private int simulated(SimulationRun run) throws IOException {
    try (OutputFile file = open()) {
      int status = run.execute(read(), (cluster, time) -> startRecorder(run, cluster, time, file));
      if (recorder == null || status != ExitCodes.OK) {
        return status;
      }
      recorder.end();
      if (recorder.problem().isEmpty()) {
        file.publish();
      }
      return report(recorder);
    }
  }

  private int report(ClusterRecorder recorder) {
    recorder.problem().ifPresent(problem -> Output.error(out + ": " + problem, console));
    if (recorder.problem().isPresent()) {
      return ExitCodes.FAILED;
    }
    if (!recorder.withheldAnnotations().isEmpty()) {
      Output.warning("these annotations cannot be anonymised, and are left out: " + String.join(", ", recorder.withheldAnnotations())
          + "; a replay with queues, gangs, backfill or plans may decide otherwise", console);
    }
    console.err().println(ControlCharacters.escapeLine("berth: recorded " + Plurals.count(recorder.changes(), "change") + " in " + out));
    return ExitCodes.OK;
  }
}
