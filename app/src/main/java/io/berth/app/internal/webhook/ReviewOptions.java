package io.berth.app.internal.webhook;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.internal.Console;
import io.berth.app.internal.OptionChecks;
import io.berth.app.internal.Output;
import io.berth.app.internal.webhook.WebhookSettings.StateName;
import io.berth.config.internal.FeatureGatesOption;
import io.berth.config.internal.LeaderElectionSettings;
import io.berth.config.internal.ProcessSettings;
import io.berth.framework.Profile;
import io.berth.framework.internal.ControlCharacters;
import io.berth.framework.resource.RequestRule;
import io.berth.manifests.Problems;
import io.berth.resize.admission.ResizePolicy;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.JobRules;
import io.berth.webhook.FailurePolicy;
import io.berth.webhook.WebhookScope;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that affect the webhook's answers. {@code berth webhook manifests} passes them on to the Deployment. */
final class ReviewOptions {
  private static final Pattern STATE_NAME = Pattern.compile("([-a-z0-9]+)/([-a-z0-9.]+)");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The KubeSchedulerConfiguration of berth run. It gives the scheduler names, queueLabel, defaultQueue and the rule for "
          + "effective requests; without it the rule is perContainer.")
  private @Nullable Path config;

  @Option(
      names = "--scheduler-name",
      paramLabel = "NAME",
      description = "Check the pods of this scheduler; repeatable (default: the profiles of --config, else all schedulers).")
  private List<String> schedulerNames = new ArrayList<>();

  @Option(names = "--only-namespace", paramLabel = "NAME", description = "Check pods in this namespace only; repeatable (default: all).")
  private List<String> namespaces = new ArrayList<>();

  @Option(
      names = "--exclude-namespace",
      paramLabel = "NAME",
      description = "Do not check pods in this namespace; repeatable. kube-system is excluded unless --only-namespace names it.")
  private List<String> excludedNamespaces = new ArrayList<>();

  @Mixin private ResizePolicyOptions policyOptions = new ResizePolicyOptions();

  @Option(
      names = "--failure-policy",
      paramLabel = "Ignore|Fail",
      description = "Whether a resize is allowed (Ignore, the default) or denied (Fail) when the webhook cannot decide.")
  private FailurePolicy failurePolicy = FailurePolicy.IGNORE;

  @Option(
      names = "--ledger",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOLEAN",
      description = "Reserve admitted growth until it is observed, so that concurrent resizes cannot exceed a bound (default: true).")
  private boolean ledger = true;

  @Option(names = "--ledger-timeout", paramLabel = "SECONDS", description = "When a reservation expires (default: ${DEFAULT-VALUE}).")
  private int ledgerSeconds = 60;

  @Option(
      names = "--scheduler-metrics",
      paramLabel = "URL",
      description = "The /metrics URL of a berth run; repeatable. The webhook warns if that scheduler counts requests by another rule.")
  private List<URI> schedulerMetrics = new ArrayList<>();

  @Option(
      names = "--stored-state",
      paramLabel = "NAMESPACE/NAME",
      description = "The scheduler's ConfigMap, which has the queues of pods that have lost their owners (default: as for berth run with "
          + "--config, else none).")
  private @Nullable String storedState;

  @Mixin private FeatureGatesOption featureGates = new FeatureGatesOption();

  /** Reads the files and prints their problems. Returns {@code null} if there are errors. */
  @Nullable WebhookSettings settings(CommandSpec command, PluginRegistry plugins, Console console) {
    check(command);
    var problems = new Problems();
    ResizePolicy policy = policyOptions.policy(problems);
    SchedulerConfiguration scheduler = config == null ? null : SchedulerConfiguration.read(config, plugins, problems);
    Output.printProblems(problems, console);
    if (problems.hasErrors()) {
      return null;
    }
    RequestRule rule = scheduler == null ? RequestRule.PER_CONTAINER : scheduler.requestRule();
    WebhookScope scope = scope(command, scheduler);
    return new WebhookSettings(scope, rule.requests(featureGates.gates()), jobRules(command, scope, scheduler), policy,
        !policyOptions.hasFile(), failurePolicy, ledger ? Duration.ofSeconds(ledgerSeconds) : null, schedulerMetrics,
        stateName(command, scheduler, (scheduler == null ? ProcessSettings.DEFAULT : ProcessSettings.of(scheduler)).leaderElection()));
  }

  /** The state is named after the Lease. */
  private @Nullable StateName stateName(CommandSpec command, @Nullable SchedulerConfiguration scheduler, LeaderElectionSettings lease) {
    if (storedState != null) {
      Matcher parts = STATE_NAME.matcher(storedState);
      if (!parts.matches()) {
        throw new ParameterException(command.commandLine(),
            ControlCharacters
                .escapeLine("--stored-state " + storedState + " is invalid; write NAMESPACE/NAME, such as kube-system/berth-state."));
      }
      return new StateName(parts.group(1), parts.group(2));
    }
    return scheduler == null ? null : new StateName(lease.resourceNamespace().orElse("kube-system"),
        lease.resourceName().orElse(scheduler.profiles().get(0).schedulerName()) + "-state");
  }

  /** Returns the rules of the configuration's profiles. A checked scheduler that is not among them has the default rules. */
  private static JobRules jobRules(CommandSpec command, WebhookScope scope, @Nullable SchedulerConfiguration scheduler) {
    if (scope.schedulerNames().isEmpty()) {
      return JobRules.defaults();
    }
    List<Profile> profiles = scheduler == null ? List.of() : scheduler.profiles();
    List<String> others = new ArrayList<>(scope.schedulerNames());
    profiles.forEach(profile -> others.remove(profile.schedulerName()));
    try {
      return QueueCapacity.jobRules(profiles).withDefaultsFor(others);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command.commandLine(), "--config: " + ControlCharacters.escapeLine(e.getMessage() + "."), e);
    }
  }

  private void check(CommandSpec command) {
    OptionChecks.refuseEmpty(command);
    OptionChecks.refuseUnless(ledger, "--ledger=true", command, List.of("--ledger-timeout"));
    if (ledgerSeconds < 1) {
      throw new ParameterException(command.commandLine(), "--ledger-timeout is " + ledgerSeconds + "; it must be at least 1.");
    }
    for (URI url : schedulerMetrics) {
      if (url.getHost() == null || !("http".equals(url.getScheme()) || "https".equals(url.getScheme()))) {
        throw new ParameterException(command.commandLine(), "--scheduler-metrics " + url + " is invalid; use http://HOST:PORT/metrics.");
      }
    }
  }

  private WebhookScope scope(CommandSpec command, @Nullable SchedulerConfiguration scheduler) {
    List<String> names = scheduler == null || !schedulerNames.isEmpty()
        ? schedulerNames
        : scheduler.profiles().stream().map(Profile::schedulerName).toList();
    try {
      return (names.isEmpty() ? WebhookScope.ofAllSchedulers() : WebhookScope.ofSchedulers(names))
          .onlyIn(namespaces)
          .excluding(namespaces.isEmpty() ? List.of("kube-system") : List.of())
          .excluding(excludedNamespaces);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command.commandLine(), ControlCharacters.escapeLine(e.getMessage() + "."), e);
    }
  }
}
