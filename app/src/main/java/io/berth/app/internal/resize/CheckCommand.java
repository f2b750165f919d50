package io.berth.app.internal.resize;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.internal.Console;
import io.berth.app.internal.ExitCodes;
import io.berth.app.internal.FilenameOption;
import io.berth.app.internal.Output;
import io.berth.app.internal.webhook.ResizePolicyOptions;
import io.berth.config.internal.FeatureGatesOption;
import io.berth.manifests.Problems;
import io.berth.manifests.Sources;
import io.berth.resize.admission.ResizePolicy;
import io.berth.resize.kai.KaiConfig;
import io.berth.whatif.internal.engine.PageOutput;
import io.berth.whatif.internal.page.HtmlPage;
import io.berth.whatif.internal.report.Guesses;
import io.berth.whatif.internal.resize.CheckInput;
import io.berth.whatif.internal.resize.QueueReport;
import io.berth.whatif.internal.resize.ResizeReview;
import io.berth.whatif.internal.resize.Verdict;
import io.berth.whatif.internal.rules.WorkloadRules;
import io.berth.whatif.internal.timeline.Note;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth resize check}. */
@Command(
    name = "check",
    header = "Shows the queue tree, and whether the webhook would allow a resize. Needs no cluster.",
    description = {"", "Reads queues, PodGroups, pods with their owners, priority classes and, if given, nodes, LimitRanges, "
        + "ResourceQuotas and KAI's object kai-config.",
      ""},
    footer = {
      "",
      "Examples:",
      "  berth resize check examples/manifests/queues --pod train --requests cpu=5",
      "  berth resize check dump.yaml --html queues.html",
      "",
      "Exit status: 0 when the resize is allowed or none was given; 4 when it is refused; 2 when the command line or the input cannot "
          + "be used."
    },
    sortOptions = false,
    usageHelpAutoWidth = true)
final class CheckCommand implements Callable<Integer> {
  private static final int REFUSED = 4;

  @Parameters(paramLabel = "FILE|DIR|-", arity = "1..*", description = "The files or folders to read; - is standard input.")
  private List<String> inputs = new ArrayList<>();

  @Mixin FilenameOption filename = new FilenameOption();

  @Mixin private ProposalOptions proposalOptions = new ProposalOptions();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The scheduler's configuration, for queueLabel, defaultQueue and effectiveRequests (perContainer without it).")
  private @Nullable Path config;

  @Mixin private ResizePolicyOptions policyOptions = new ResizePolicyOptions();

  @Mixin private FeatureGatesOption featureGates = new FeatureGatesOption();

  @Mixin private Output output = new Output();

  @Option(names = "--html", paramLabel = "FILE", description = "Write a page that draws quota, use and limit of each queue.")
  private @Nullable Path html;

  @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help message and exit.")
  boolean help;

  private final Console console;
  private final PluginRegistry plugins;
  private final Problems problems = new Problems();

  CheckCommand(Console console, PluginRegistry plugins) {
    this.console = console;
    this.plugins = plugins;
  }

  @Override
  public Integer call() {
    int status = check();
    Output.printProblems(problems, console);
    return problems.hasErrors() ? ExitCodes.UNUSABLE : status;
  }

  private int check() {
    CheckInput input = CheckInput.read(Sources.of(inputs, console.in(), problems), WorkloadRules.bundledKinds(), problems);
    SchedulerConfiguration scheduler = config == null ? null : SchedulerConfiguration.read(config, plugins, problems);
    var rules = ResizeReview.Rules.of(scheduler, featureGates.gates(), String.valueOf(config), problems);
    ResizePolicy policy = policy(input);
    ResizeReview review = problems.hasErrors()
        ? null
        : ResizeReview.of(input, rules, policy, () -> proposalOptions.read(input, console, problems), problems).orElse(null);
    if (review == null) {
      return ExitCodes.UNUSABLE;
    }
    var guesses = new Guesses(problems.guesses());
    output.print(() -> review.text() + guesses.text(), () -> guesses.addTo(review.tree(problems.warnings())), Output.beside(html, console));
    Verdict verdict = review.verdict();
    if (html != null) {
      writePage(html, review.queues(), verdict);
    }
    return verdict == null || verdict.allowed() ? ExitCodes.OK : REFUSED;
  }

  private ResizePolicy policy(CheckInput input) {
    ResizePolicy given = policyOptions.policy(problems);
    return policyOptions.hasFile() ? given : input.named(KaiConfig.class, KaiConfig.NAME).map(given::with).orElse(given);
  }

  private void writePage(Path file, QueueReport queues, @Nullable Verdict verdict) {
    List<Note> notes = new ArrayList<>(Stream.ofNullable(verdict).map(Verdict::note).toList());
    List<String> guesses = problems.guesses();
    problems.warnings().stream().skip(guesses.size()).forEach(warning -> notes.add(Note.of("", "warning", warning).tone(Note.Tone.HOLD)));
    notes.addAll(queues.notes());
    Stream<String> options = Stream.concat(proposalOptions.files(), Stream.ofNullable(config).map(Path::toString));
    if (PageOutput.canBeWritten(file, Stream.concat(inputs.stream(), options).toList(), problems)) {
      String page = HtmlPage.ofNotes("Queues of " + String.join(", ", inputs), notes, new Guesses(guesses).html());
      PageOutput.write(file, page, console.out(), problems);
    }
  }
}
