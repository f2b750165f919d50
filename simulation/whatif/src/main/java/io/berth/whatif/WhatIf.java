package io.berth.whatif;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.manifest.Problems;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.whatif.internal.Session;
import io.berth.whatif.internal.Setup;
import io.berth.whatif.internal.input.Input;
import io.berth.whatif.internal.questions.CapacityQuestion;
import io.berth.whatif.internal.questions.DrainQuestion;
import io.berth.whatif.internal.questions.HeadroomQuestion;
import io.berth.whatif.internal.questions.NodesNeededQuestion;
import io.berth.whatif.internal.questions.Subject;
import io.berth.whatif.internal.questions.ZoneLossQuestion;
import io.berth.whatif.internal.report.Report;
import io.berth.whatif.result.Answer;
import io.berth.whatif.result.DrainResult;
import io.berth.whatif.result.Headroom;
import io.berth.whatif.result.NodesNeeded;
import io.berth.whatif.result.PlanResult;
import io.berth.whatif.result.PodExplanation;
import io.berth.whatif.result.SimulationResult;
import io.berth.whatif.result.ZoneLoss;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A cluster, given as manifests or a dump, of which questions can be asked. The answers are those of {@code berth simulate} and
 * {@code berth plan}: they come from a real scheduler and simulated controllers, in virtual time.
 *
 * <pre>{@code
 * WhatIf shop = WhatIf.of(Path.of("cluster.yaml")).apply(Path.of("deploy"));
 * SimulationResult result = shop.run();
 * ZoneLoss loss = shop.loseZone("eu-west-1a");
 * int replicas = shop.headroom("deployment/shop/web").replicas();
 * }</pre>
 *
 * <p>Instances are immutable and can be shared between threads. Each question reads the files again and runs on the calling thread; it
 * creates its own plugins and closes them before it returns. The same input gives the same answer.
 *
 * <p>Each question throws {@link InvalidInputException} if the input cannot be used. Pods that stay pending are an answer, not an error.
 * Errors and warnings are the commands' own, and may name their options.
 */
public final class WhatIf {
  private final Setup setup;

  private WhatIf(Setup setup) {
    this.setup = setup;
  }

  /** Returns the cluster in these files and directories, which hold Kubernetes objects in YAML or JSON as kubectl prints them. */
  public static WhatIf of(Path... manifests) {
    return of(Input.ofPaths(List.of(manifests)));
  }

  /** Returns the cluster of these objects. They are copied, and get the defaults and checks of an API server. */
  public static WhatIf of(List<? extends HasMetadata> objects) {
    return of(Input.ofObjects(objects));
  }

  private static WhatIf of(Input input) {
    return new WhatIf(new Setup()).with(copy -> copy.input = List.of(input));
  }

  /**
   * Returns the cluster that a command line describes.
   *
   * @hidden not API
   */
  @SuppressWarnings("InvalidBlockTag") // Javadoc does allow @hidden on a method
  public static WhatIf forCommand(Setup setup) {
    return new WhatIf(setup.copy());
  }

  /**
   * Returns a copy in which these manifests are applied, as by {@code kubectl apply}. That happens after the controllers have created the
   * cluster's missing pods and the scheduler has tried its pending ones. The manifests of several calls are applied together; no pod is
   * scheduled in between.
   */
  public WhatIf apply(Path... manifests) {
    return with(copy -> copy.apply = plus(copy.apply, List.of(Input.ofPaths(List.of(manifests)))));
  }

  /** Returns a copy in which these objects are applied, in the same way as by {@link #apply(Path...)}. */
  public WhatIf apply(List<? extends HasMetadata> objects) {
    return with(copy -> copy.apply = plus(copy.apply, List.of(Input.ofObjects(objects))));
  }

  /**
   * Returns a copy in which the objects given to {@code apply} get this namespace if they name none. It does not cover the objects given to
   * {@code of}, which get {@code default}.
   */
  public WhatIf inNamespace(String namespace) {
    if (namespace.isBlank()) {
      throw new IllegalArgumentException("the namespace is empty");
    }
    return with(copy -> copy.namespace = namespace);
  }

  /** Returns a copy that also uses these rules, which describe the pods of custom workloads. */
  public WhatIf withWorkloadRules(Path rules) {
    return with(copy -> copy.ruleFiles = plus(copy.ruleFiles, List.of(rules)));
  }

  /** Returns a copy whose scheduler has this {@code KubeSchedulerConfiguration} instead of the default profile. */
  public WhatIf withConfiguration(Path file) {
    return withConfiguration(file, PluginRegistry.builtIn());
  }

  /** Returns a copy whose scheduler has this {@code KubeSchedulerConfiguration}, which may name any plugin of the registry. */
  public WhatIf withConfiguration(Path file, PluginRegistry plugins) {
    return with(copy -> {
      copy.configuration = problems -> SchedulerConfiguration.read(file, plugins, problems);
      copy.configurationName = file.toString();
    });
  }

  /** Returns a copy whose scheduler has these profiles and feature gates. */
  public WhatIf withConfiguration(SchedulerConfiguration configuration) {
    return with(copy -> {
      copy.configuration = unused -> configuration;
      copy.configurationName = "the scheduler configuration";
    });
  }

  /** Returns a copy with this plugin in each profile. The factory is called for each scheduler; one question may create several. */
  public WhatIf withPlugin(String name, PluginFactory factory) {
    return withProfiles(profile -> profile.enable(name, factory));
  }

  /** Returns a copy in which each profile is changed, whichever configuration it comes from. */
  public WhatIf withProfiles(Consumer<Profile.Builder> change) {
    return with(copy -> copy.profileChanges = plus(copy.profileChanges, List.of(change)));
  }

  /** Returns a copy that places pods as if they had no volumes, for an input without claims, volumes and storage classes. */
  public WhatIf ignoringVolumes() {
    return with(copy -> copy.ignoreVolumes = true);
  }

  /** Returns a copy whose runs follow the timed steps of this script. Only {@link #run} and {@link #explain} can be asked of it. */
  public WhatIf withScript(Path script) {
    return with(copy -> copy.script = script);
  }

  /** Returns a copy whose runs end after this virtual time. Only {@link #run} and {@link #explain} can be asked of it. */
  public WhatIf until(Duration end) {
    if (end.isNegative()) {
      throw new IllegalArgumentException("the end " + end + " is before the start");
    }
    return with(copy -> copy.until = end);
  }

  /** Schedules the pending pods, applies the changes, and lets time pass until nothing changes any more. */
  public SimulationResult run() {
    return answer(Session::run);
  }

  /**
   * Explains a pod at the end of a {@link #run}. For a workload, its pending pods are grouped by the reason why they are pending, and one
   * pod of each group is explained. If none is pending, its first pod is explained.
   *
   * @param podOrWorkload {@code [KIND/][NAMESPACE/]NAME}, with the kind written as for kubectl
   * @throws InvalidInputException also if there is no pod to explain, such as for a workload without replicas
   */
  public List<PodExplanation> explain(String podOrWorkload) {
    Report report = with(copy -> copy.explain = List.of(podOrWorkload)).answer(Session::run).report();
    if (report.explanations().isEmpty()) {
      throw new InvalidInputException(plus(List.of(podOrWorkload + " has no pod to explain"), report.warnings()));
    }
    return List.copyOf(report.explanations());
  }

  /**
   * Returns how many more replicas of a pod or workload of the cluster fit.
   *
   * @param podOrWorkload {@code [KIND/][NAMESPACE/]NAME}, with the kind written as for kubectl
   */
  public Headroom headroom(String podOrWorkload) {
    return ask(new HeadroomQuestion(new Subject(podOrWorkload, false)));
  }

  /** Returns how many replicas of the one pod or workload in this file fit. */
  public Headroom headroom(Path manifest) {
    return ask(new HeadroomQuestion(new Subject(Input.nameOf(manifest), true)));
  }

  /** Returns how many more nodes like this one of the cluster the pending pods need. */
  public NodesNeeded nodesNeeded(String likeNode) {
    return ask(new NodesNeededQuestion(new Subject(likeNode, false)));
  }

  /** Returns how many nodes like the one in this file the pending pods need. */
  public NodesNeeded nodesNeeded(Path nodeManifest) {
    return ask(new NodesNeededQuestion(new Subject(Input.nameOf(nodeManifest), true)));
  }

  /** Returns which of these nodes can be drained, and in which order. */
  public DrainResult drain(String... nodes) {
    return ask(new DrainQuestion(atLeastOne(nodes, "node")));
  }

  /**
   * Returns what happens when all nodes of these zones fail at once.
   *
   * @param zones values of {@code topology.kubernetes.io/zone}, or {@code LABEL=VALUE} for the nodes with another label
   */
  public ZoneLoss loseZone(String... zones) {
    return ask(new ZoneLossQuestion(atLeastOne(zones, "zone")));
  }

  /** Seeks the pod moves that place pending pods or empty nodes. */
  public PlanResult plan(PlanRequest request) {
    requireUntimed();
    return answer(session -> session.plan(request.question(setup.ignoreVolumes)));
  }

  private <A extends Answer> A ask(CapacityQuestion<A> question) {
    requireUntimed();
    return answer(session -> session.ask(question));
  }

  private void requireUntimed() {
    if (setup.script != null || setup.until != null) {
      throw new IllegalStateException("only run and explain follow a script or end at a given time; ask before withScript and until");
    }
  }

  private <A> A answer(Function<Session, Optional<A>> question) {
    Problems problems = setup.problems.get();
    return question.apply(new Session(setup, problems)).orElseThrow(() -> new InvalidInputException(problems.errors()));
  }

  private WhatIf with(Consumer<Setup> change) {
    Setup copy = setup.copy();
    change.accept(copy);
    return new WhatIf(copy);
  }

  private static <T> List<T> plus(List<T> first, List<T> more) {
    return Stream.concat(first.stream(), more.stream()).toList();
  }

  private static List<String> atLeastOne(String[] names, String noun) {
    if (names.length == 0) {
      throw new IllegalArgumentException("no " + noun + " is named");
    }
    return List.of(names);
  }
}
