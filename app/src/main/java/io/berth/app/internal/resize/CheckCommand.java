package io.berth.app.internal.resize;

import io.berth.app.Console;
import io.berth.app.ExitCodes;
import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.internal.Output;
import io.berth.app.internal.resize.ProposalOptions.Proposal;
import io.berth.app.manifest.IoReason;
import io.berth.app.manifest.Printable;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.page.HtmlPage;
import io.berth.app.resize.internal.CheckInput;
import io.berth.app.resize.internal.QueueReport;
import io.berth.app.resize.internal.ResizeValidation;
import io.berth.app.resize.internal.Verdict;
import io.berth.app.timeline.internal.Note;
import io.berth.app.webhook.ResizePolicyOptions;
import io.berth.framework.Profile;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.admission.ResizePolicy;
import io.berth.resize.kai.KaiConfig;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.JobRules;
import io.berth.resize.queues.QueueAccounting;
import io.berth.simulator.InMemoryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

  @Parameters(paramLabel = "FILE|DIR|-", arity = "1..*", description = "What to read.")
  private List<String> inputs = new ArrayList<>();

  @Mixin private ProposalOptions proposalOptions = new ProposalOptions();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The scheduler's configuration, for queueLabel, defaultQueue and effectiveRequests (perContainer without it).")
  private @Nullable Path config;

  @Mixin private ResizePolicyOptions policyOptions = new ResizePolicyOptions();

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
    CheckInput input = CheckInput.read(inputs, console.in(), problems);
    SchedulerConfiguration scheduler = config == null ? null : SchedulerConfiguration.read(config, plugins, problems);
    EffectiveRequests rule = scheduler == null ? EffectiveRequests.perContainer() : scheduler.effectiveRequests();
    JobRules jobRules = jobRules(scheduler);
    ResizePolicy policy = policy(input);
    if (problems.hasErrors()) {
      return ExitCodes.UNUSABLE;
    }
    QueueAccounting accounting = input.accounting(rule, jobRules, problems);
    Proposal proposal = proposal(input);
    if (problems.hasErrors()) {
      return ExitCodes.UNUSABLE;
    }
    Verdict verdict = null;
    if (proposal != null) {
      InMemoryCluster cluster = input.cluster();
      verdict = Verdict.of(proposal.old(), proposal.proposed(), cluster, accounting, rule, policy)
          .deferredBecause(ResizeValidation.deferral(proposal.old(), proposal.proposed(), cluster, rule));
      verdict.decision().warnings().forEach(warning -> problems.warning(warning, new Problem(null, "", "", warning, "")));
    }
    var queues = new QueueReport(accounting.tree(), verdict);
    print(queues, verdict);
    if (html != null) {
      writePage(html, queues, verdict);
    }
    return verdict == null || verdict.allowed() ? ExitCodes.OK : REFUSED;
  }

  private JobRules jobRules(@Nullable SchedulerConfiguration scheduler) {
    List<Profile> profiles = scheduler == null ? List.of() : scheduler.profiles();
    try {
      boolean configured = profiles.stream().flatMap(it -> it.plugins().stream()).anyMatch(it -> it.name().equals(QueueCapacity.NAME));
      return configured ? QueueCapacity.jobRules(profiles) : JobRules.defaults();
    } catch (IllegalArgumentException e) {
      problems.error(Problem.ofFile(String.valueOf(config), String.valueOf(e.getMessage()), ""));
      return JobRules.defaults();
    }
  }

  private ResizePolicy policy(CheckInput input) {
    ResizePolicy given = policyOptions.policy(problems);
    return policyOptions.hasFile() ? given : input.named(KaiConfig.class, KaiConfig.NAME).map(given::with).orElse(given);
  }

  private @Nullable Proposal proposal(CheckInput input) {
    try {
      return proposalOptions.read(input, console, problems).orElse(null);
    } catch (IllegalArgumentException e) {
      problems.error(new Problem(null, "", "", String.valueOf(e.getMessage()), ""));
      return null;
    }
  }

  private void print(QueueReport queues, @Nullable Verdict verdict) {
    String message = verdict == null ? "" : "\n" + Printable.line(verdict.message()) + "\n";
    output.print(() -> queues.table() + message, () -> tree(queues, verdict), console);
  }

  private Map<String, Object> tree(QueueReport queues, @Nullable Verdict verdict) {
    Map<String, Object> tree = new LinkedHashMap<>();
    if (verdict != null) {
      tree.put("resize", verdict.tree());
    }
    tree.put("queues", queues.entries());
    tree.put("warnings", problems.warnings());
    return tree;
  }

  private void writePage(Path file, QueueReport queues, @Nullable Verdict verdict) {
    List<Note> notes = new ArrayList<>(Stream.ofNullable(verdict).map(Verdict::note).toList());
    problems.warnings().forEach(warning -> notes.add(Note.of("", "warning", warning).tone(Note.Tone.HOLD)));
    notes.addAll(queues.notes());
    Stream<String> options = Stream.concat(proposalOptions.files(), Stream.ofNullable(config).map(Path::toString));
    String failure = IoReason.againstWriting(file, Stream.concat(inputs.stream(), options).toList());
    if (failure == null) {
      try {
        Files.writeString(file, HtmlPage.ofNotes("Queues of " + String.join(", ", inputs), notes));
        return;
      } catch (IOException e) {
        failure = IoReason.ofWriting(file, e);
      }
    }
    problems.error(Problem.ofFile(file.toString(), "cannot be written (" + failure + ")", "name a file that can be written"));
  }
}
