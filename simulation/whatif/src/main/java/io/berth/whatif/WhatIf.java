package io.berth.whatif;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.framework.cluster.WatchScope;
import io.berth.manifests.Problems;
import io.berth.resize.admission.ResizePolicy;
import io.berth.simulator.internal.DelayedRelease;
import io.berth.whatif.internal.Session;
import io.berth.whatif.internal.Setup;
import io.berth.whatif.internal.input.Input;
import io.berth.whatif.internal.plan.Question;
import io.berth.whatif.internal.questions.CapacityQuestion;
import io.berth.whatif.internal.questions.DrainQuestion;
import io.berth.whatif.internal.questions.HeadroomQuestion;
import io.berth.whatif.internal.questions.NodesNeededQuestion;
import io.berth.whatif.internal.questions.QueuesQuestion;
import io.berth.whatif.internal.questions.ResizeQuestion;
import io.berth.whatif.internal.questions.Subject;
import io.berth.whatif.internal.questions.ZoneLossQuestion;
import io.berth.whatif.internal.report.Report;
import io.berth.whatif.internal.report.Wording;
import io.berth.whatif.result.Answer;
import io.berth.whatif.result.DrainResult;
import io.berth.whatif.result.Headroom;
import io.berth.whatif.result.NodesNeeded;
import io.berth.whatif.result.PlanResult;
import io.berth.whatif.result.PodExplanation;
import io.berth.whatif.result.QueueShares;
import io.berth.whatif.result.ResizeCheck;
import io.berth.whatif.result.SimulationResult;
import io.berth.whatif.result.ZoneLoss;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster, given as manifests or a dump, of which questions can be asked. The answers are those of {@code berth simulate} and
 * {@code berth plan}: they come from a real scheduler and simulated controllers, in virtual time.
 *
 * <p>Use it to test manifests in your build, before they reach a cluster:
 *
 * <pre>{@code
 * WhatIf shop = WhatIf.of(Path.of("manifests/two-zones"));
 * SimulationResult today = shop.run();
 * SimulationResult scaled = shop.apply(Path.of("changes/ten-web.yaml")).run();
 * }</pre>
 *
 * <p>Instances are immutable and can be shared between threads. Each question loads the whole cluster again, from files or objects, and
 * runs on the calling thread; it creates its own plugins and closes them before it returns. The same input gives the same answer. For a
 * reconcile loop, {@code berth-fit-check} keeps a cluster loaded.
 *
 * <p>Each question throws {@link InvalidInputException} if the input cannot be used. Pods that stay pending are an answer, not an error.
 * A question throws a {@link CancellationException} soon after its thread is interrupted, and leaves the thread's flag set. An exception of
 * a plugin does not end a question; see {@link Answer#pluginExceptions}.
 *
 * <p>{@link SimulationResult} has the placed and pending pods. {@link #headroom}, {@link #nodesNeeded}, {@link #loseZone},
 * {@link #drain} and {@link #plan} answer questions of capacity. {@link Answer#guesses} lists what an answer had to assume.
 */
public final class WhatIf {
  static {
    Setup.BRIDGE.set(setup -> new WhatIf(setup.copy()));
  }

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

  /**
   * Returns the cluster in this stream, which holds what a file may hold, such as a resource of the class path. The stream is read to its
   * end at once, and is not closed.
   *
   * @throws UncheckedIOException if it cannot be read
   */
  public static WhatIf of(InputStream manifests) {
    return of(read(manifests));
  }

  /** Returns the cluster in this YAML or JSON. */
  public static WhatIf ofText(String manifests) {
    return of(text(manifests));
  }

  private static WhatIf of(Input input) {
    var setup = new Setup();
    setup.input = List.of(input);
    setup.wording = Wording.JAVA;
    setup.progress = text -> obeyInterrupt();
    return new WhatIf(setup);
  }

  private static Input read(InputStream manifests) {
    try {
      return Input.ofBytes("stream", Objects.requireNonNull(manifests, "the stream is null; is the resource missing?").readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Input text(String manifests) {
    return Input.ofBytes("text", manifests.getBytes(StandardCharsets.UTF_8));
  }

  private static void obeyInterrupt() {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("the question was interrupted");
    }
  }

  /**
   * Returns a copy in which these manifests are applied, as by {@code kubectl apply}. That happens after the controllers have created the
   * cluster's missing pods and the scheduler has tried its pending ones. The manifests of several calls are applied together; no pod is
   * scheduled in between.
   */
  public WhatIf apply(Path... manifests) {
    return apply(Input.ofPaths(List.of(manifests)));
  }

  /** Returns a copy in which these objects are applied, in the same way as by {@link #apply(Path...)}. */
  public WhatIf apply(List<? extends HasMetadata> objects) {
    return apply(Input.ofObjects(objects));
  }

  /** Returns a copy in which the manifests of this stream are applied. It is read as by {@link #of(InputStream)}. */
  public WhatIf apply(InputStream manifests) {
    return apply(read(manifests));
  }

  private WhatIf apply(Input input) {
    return with(copy -> copy.apply = plus(copy.apply, List.of(input)));
  }

  /** Returns a copy in which the manifests of this YAML or JSON are applied. */
  public WhatIf applyText(String manifests) {
    return apply(text(manifests));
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
      copy.configured = true;
      copy.configurationName = file.toString();
    });
  }

  /**
   * Returns a copy whose scheduler has these profiles and feature gates. {@code SchedulerConfiguration.ofDefaults(names)} gives the default
   * profile to pods with other scheduler names.
   */
  public WhatIf withConfiguration(SchedulerConfiguration configuration) {
    return with(copy -> {
      copy.configuration = _ -> configuration;
      copy.configured = true;
      copy.configurationName = "the scheduler configuration";
    });
  }

  /** Returns a copy whose scheduler has only this profile. It serves the pods that have the profile's {@code schedulerName}. */
  public WhatIf withProfile(Profile profile) {
    return withConfiguration(SchedulerConfiguration.of(profile));
  }

  /** Returns a copy with this plugin in each profile. The factory is called for each scheduler; one question may create several. */
  public WhatIf withPlugin(String name, PluginFactory factory) {
    return withProfiles(profile -> profile.enable(name, factory));
  }

  /** Returns a copy in which each profile is changed, whichever configuration it comes from. */
  public WhatIf withProfiles(Consumer<Profile.Builder> change) {
    return with(copy -> copy.profileChanges = plus(copy.profileChanges, List.of(change)));
  }

  /**
   * Returns a copy that has this value in place of the source that a plugin {@linkplain io.berth.framework.Handle#poll polls}. Otherwise
   * each question asks the source once, and a failure is among its {@linkplain Answer#pluginExceptions exceptions}. A name that no plugin
   * polls is invalid input.
   */
  public WhatIf withPolled(String name, Object value) {
    Map<String, Object> values = new TreeMap<>(setup.polled);
    values.put(name, Objects.requireNonNull(value, "value"));
    return with(copy -> copy.polled = values);
  }

  /** Returns a copy that places pods as if they had no volumes, for an input without claims, volumes and storage classes. */
  public WhatIf ignoringVolumes() {
    return with(copy -> copy.ignoreVolumes = true);
  }

  /**
   * Returns a copy whose cluster does or does not run the admission plugin {@code ExtendedResourceToleration}, by which a pod that requests
   * a GPU tolerates the taint of that name. By default it counts as on if the pods of the input show that.
   */
  public WhatIf withExtendedResourceToleration(boolean on) {
    return with(copy -> copy.toleratesExtendedResources = on);
  }

  /**
   * Returns a copy whose runs and capacity questions draw anew among equally good nodes, as a real scheduler does each time. The default
   * seed is 1.
   */
  public WhatIf withSeed(long seed) {
    return with(copy -> copy.seed = seed);
  }

  /** Returns a copy whose runs follow the timed steps of this script. Only {@link #run} and {@link #explain} can be asked of it. */
  public WhatIf withScript(Path script) {
    return with(copy -> copy.script = script);
  }

  /**
   * Returns a copy whose runs create a Job for each row of this CSV file, which has the columns {@code submit}, {@code team}, {@code gpus}
   * and {@code run_time}. Only {@link #run} and {@link #explain} can be asked of it.
   */
  public WhatIf withJobLog(Path log) {
    return with(copy -> copy.jobLog = log);
  }

  /**
   * Returns a copy that finds some columns of the job log by these titles, as with {@code Map.of("team", "vc")}. The keys are
   * {@code submit}, {@code team}, {@code gpus}, {@code run_time}, {@code time_limit}, {@code checkpoint_interval} and {@code job_id}. The
   * last three are not read if their title is empty. The key {@code workers} names a column with the number of a job's pods; {@code gpus}
   * then counts for each of them.
   */
  public WhatIf withJobLogColumns(Map<String, String> titles) {
    return with(copy -> copy.jobLogColumns = Map.copyOf(titles));
  }

  /**
   * Returns a copy in which a ResourceClaim is released this long after its pod has ended, as by a slow or stopped controller. Only
   * {@link #run} and {@link #explain} can be asked of it.
   */
  public WhatIf withClaimReleaseDelay(Duration delay) {
    if (delay.isNegative()) {
      throw new IllegalArgumentException("the delay " + delay + " is negative");
    }
    return with(copy -> copy.claimReleaseDelay = delay);
  }

  /**
   * Returns a copy in which each of these objects is deleted this long after its pod has ended, as your controller would delete it. That
   * frees what it {@linkplain io.berth.framework.usage.CountedResource#heldBy holds}. Nothing creates such objects for new pods,
   * so an answer has a guess if a pod may have got the amount of one that the simulation has placed.
   *
   * @param podUid returns the UID of an object's pod, or {@code null} if the object stays
   */
  public <T extends HasMetadata> WhatIf releasing(WatchScope<T> objects, Function<T, @Nullable String> podUid, Duration delay) {
    var release = new DelayedRelease<>(objects, podUid, delay);
    return with(copy -> copy.releases = plus(copy.releases, List.of(release)));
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
      throw new InvalidInputException(plus(List.of(podOrWorkload + " has no pod to explain"), setup.wording.of(report.warnings())));
    }
    return List.copyOf(report.explanations());
  }

  /**
   * Returns how many more replicas of a pod or workload of the cluster fit.
   *
   * @param podOrWorkload {@code [KIND/][NAMESPACE/]NAME}, with the kind written as for kubectl
   */
  public Headroom headroom(String podOrWorkload) {
    return ask(new HeadroomQuestion(new Subject(podOrWorkload, null)));
  }

  /** Returns how many replicas of the one pod or workload in this file fit. */
  public Headroom headroom(Path manifest) {
    return ask(new HeadroomQuestion(subject(manifest)));
  }

  /** Returns how many replicas of this pod or workload fit. It need not be one of the cluster. */
  public Headroom headroom(HasMetadata podOrWorkload) {
    return ask(new HeadroomQuestion(subject(podOrWorkload)));
  }

  /** Returns how many more nodes like this one of the cluster the pending pods need. */
  public NodesNeeded nodesNeeded(String likeNode) {
    return ask(new NodesNeededQuestion(new Subject(likeNode, null)));
  }

  /** Returns how many nodes like the one in this file the pending pods need. */
  public NodesNeeded nodesNeeded(Path nodeManifest) {
    return ask(new NodesNeededQuestion(subject(nodeManifest)));
  }

  /** Returns how many nodes like this one the pending pods need. The cluster may have no node at all. */
  public NodesNeeded nodesNeeded(Node node) {
    return ask(new NodesNeededQuestion(subject(node)));
  }

  private static Subject subject(Path file) {
    return new Subject(Input.nameOf(file), Input.ofPaths(List.of(file)));
  }

  private static Subject subject(HasMetadata object) {
    return new Subject(object.getKind(), Input.ofObjects(List.of(object)));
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

  /**
   * Seeks the pod moves that place pending pods or empty nodes. Unlike the other questions, a plan does not run the scheduler first. The
   * pods of a workload that has none in the input are pending, occupy no node, and give a warning. For such manifests, ask with {@link
   * PlanRequest#afterScheduling}.
   */
  public PlanResult plan(PlanRequest request) {
    requireUntimed();
    Question question = request.question(setup.ignoreVolumes);
    return answer(session -> request.afterScheduling ? session.planAfterRun(question) : session.plan(question));
  }

  /**
   * Returns each queue's share and the reclaims that follow, as {@code berth queues} does. Without {@code withConfiguration}, the scheduler
   * has queues and fair share, and also serves the pods of {@code berth} and {@code kai-scheduler}.
   */
  public QueueShares queues() {
    requireUntimed();
    List<String> names = List.of(Profile.DEFAULT_SCHEDULER_NAME);
    WhatIf asked = setup.configured
        ? this
        : with(copy -> copy.configuration = _ -> SchedulerConfiguration.ofDefaults(names, QueuesQuestion.withQueues(setup.plugins)));
    return asked.answer(Session::queues);
  }

  /**
   * Returns whether the API server and the webhook would allow an in-place resize, as {@code berth resize check} does. The webhook has the
   * settings of the input's {@code kai-config}, or else its defaults. No scheduler runs, so the pods count as the input has them.
   *
   * @param resized a pod of the cluster as it is to be; only its resources may differ
   * @throws IllegalStateException if manifests are applied
   */
  public ResizeCheck checkResize(Pod resized) {
    return checkResize(new ResizeQuestion(Input.ofObjects(List.of(resized)), null));
  }

  /** Does the same as {@link #checkResize(Pod)} for a webhook with these settings. */
  public ResizeCheck checkResize(Pod resized, ResizePolicy policy) {
    return checkResize(new ResizeQuestion(Input.ofObjects(List.of(resized)), policy));
  }

  private ResizeCheck checkResize(ResizeQuestion question) {
    requireUntimed();
    if (!setup.apply.isEmpty()) {
      throw new IllegalStateException("checkResize runs no simulation, so it cannot apply manifests; give them to of() instead");
    }
    return answer(session -> session.checkResize(question));
  }

  private <A extends Answer> A ask(CapacityQuestion<A> question) {
    requireUntimed();
    return answer(session -> session.ask(question));
  }

  private void requireUntimed() {
    if (!setup.claimReleaseDelay.isZero()) {
      throw new IllegalStateException("only run and explain delay the release of claims; ask before withClaimReleaseDelay");
    }
    if (setup.script != null || setup.jobLog != null || setup.until != null) {
      throw new IllegalStateException(
          "only run and explain follow a script or job log, or end at a given time; ask before withJobLog, withScript and until");
    }
  }

  private <A> A answer(Function<Session, Optional<A>> question) {
    obeyInterrupt();
    Problems problems = setup.problems.get();
    return question.apply(new Session(setup, problems)).orElseThrow(() -> new InvalidInputException(setup.wording.of(problems.errors())));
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
