package io.berth.whatif.internal.questions;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.ControlCharacters;
import io.berth.framework.internal.FactoryWithRules;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.opsche.Opsche;
import io.berth.preemption.DefaultPreemption;
import io.berth.resize.plugins.FairShare;
import io.berth.whatif.internal.engine.PendingReasons;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.TolerationGaps;
import io.berth.whatif.internal.engine.Transition;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.input.UnderWay;
import io.berth.whatif.internal.input.WorkloadNames;
import io.berth.whatif.internal.report.Caveats;
import io.berth.whatif.internal.report.Loop;
import io.berth.whatif.internal.report.Renderer;
import io.berth.whatif.internal.report.Rendering;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.PendingPod;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The input of a {@link CapacityQuestion}, from which any number of independent simulations can be started.
 *
 * @param loops the loops of all these simulations by subject, each as the latest simulation that had it has seen it
 * @param worlds the worlds that are still to be closed
 */
public record Inquiry(
    SimulationInput input,
    UnderWay underWay,
    SchedulerConfiguration configuration,
    boolean evictsBrokenGangs,
    long seed,
    Progress progress,
    Problems problems,
    Renderer renderer,
    Map<String, Loop> loops,
    List<World> worlds) {
  /** Ends a question whose errors have been reported. */
  private static final class UnanswerableException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** Returns the answer to a question about this input; empty after reporting errors. */
  public static <A> Optional<A> ask(
      CapacityQuestion<A> question, SimulationInput input, SchedulerConfiguration configuration, long seed, Progress progress,
      Problems problems, Renderer renderer) {
    var underWay = new UnderWay(input);
    renderer.countOn(underWay.description());
    underWay.warnOfDoubts(problems);
    var inquiry =
        new Inquiry(input, underWay, configuration, true, seed, progress, problems, renderer, new LinkedHashMap<>(), new ArrayList<>());
    try {
      return Optional.of(question.answer(inquiry)).filter(answer -> !problems.hasErrors());
    } catch (UnanswerableException reported) {
      return Optional.empty();
    } finally {
      inquiry.closeWorlds();
    }
  }

  private void closeWorlds() {
    worlds.forEach(World::close);
    worlds.clear();
  }

  /**
   * Returns the forms of the answer, with the loops and warnings so far.
   *
   * @param headline one sentence that answers the question
   * @param details the sections that follow it, each ending with an empty line
   * @param fields the same facts for programs
   */
  Rendering render(String headline, String details, Map<String, Object> fields) {
    Section ofLoops = Loop.section(List.copyOf(loops.values()));
    String premises = renderer.premises().stream().map(line -> "\n" + line).collect(Collectors.joining());
    String text = (ControlCharacters.escapeLine(headline) + premises + "\n\n" + ofLoops.text() + details).stripTrailing() + "\n";
    Map<String, Object> tree = ReportTree.map("answer", headline);
    tree.putAll(fields);
    tree.putAll(ofLoops.fields());
    tree.put("warnings", problems.warnings());
    return renderer.answer(() -> text, () -> tree);
  }

  /**
   * Returns a simulation in which the changes under way have finished, the input's changes are applied, and its pending pods have been
   * tried. That state is marked.
   *
   * @param spared the nodes that the question takes away; they still exist even if they are leaving
   */
  Simulation start(Set<String> spared) {
    return settled(load(true, Set.of()), spared);
  }

  /** As above for a plan, which holds for the present: no minimum run time is waited for. The nodes are cordoned first. */
  public Simulation startForPlan(Set<String> cordoned, Set<String> spared) {
    return settled(load(false, cordoned), spared);
  }

  /** Starts a simulation for a plan, in which the changes stay under way until the caller finishes them. */
  public Simulation startUnsettled(Set<String> cordoned) {
    Simulation simulation = load(false, cordoned);
    simulation.start();
    return simulation;
  }

  /** Returns a simulation that has not started, in which these nodes and the leaving ones are cordoned. */
  Simulation load(boolean awaitsTimedRefusals, Set<String> cordoned) {
    World world = World.of(configuration, input, seed);
    worlds.add(world.reportingTo(renderer));
    if (awaitsTimedRefusals) {
      world.awaitTimedRefusals();
    }
    if (!evictsBrokenGangs) {
      world.spareBrokenGangs();
    } else if (awaitsTimedRefusals) {
      world.awaitGangEvictions();
    }
    world.refusePodsOf(underWay.workloads().unexplainedRefusals());
    Simulation simulation = Simulation.load(input, world, progress, problems);
    if (simulation == null) {
      throw new UnanswerableException();
    }
    simulation.afterSettling(() -> world.loops().forEach(loop -> loops.put(loop.subject(), loop)));
    Stream.concat(cordoned.stream(), underWay.leavingNodes().stream()).filter(node -> world.cluster().node(node) != null)
        .forEach(node -> simulation.controlPlane().nodes().cordon(node, true));
    underWay.failedNodes().forEach(simulation.controlPlane().nodes()::evictFromFailed);
    return simulation;
  }

  private Simulation settled(Simulation simulation, Set<String> spared) {
    simulation.start(() -> {
      if (!underWay.isEmpty()) {
        var transition = new Transition(underWay, simulation);
        transition.finish(spared);
        transition.warnOfBlockedDrains(problems);
      }
    });
    simulation.controlPlane().finishTerminations();
    simulation.settle();
    simulation.mark();
    simulation.controlPlane().warnOfRefusals(underWay.workloads().refused());
    if (problems.hasErrors()) {
      throw new UnanswerableException();
    }
    return simulation;
  }

  /** Closes the earlier simulations, and returns an inquiry whose simulations add only new guesses to the answer. */
  Inquiry again() {
    closeWorlds();
    return new Inquiry(input, underWay, configuration, evictsBrokenGangs, seed, progress, problems.forRepetition(), renderer, loops,
        worlds);
  }

  /** Like {@link #again}, but keeps the oldest open simulation, from which the answer is read. */
  Inquiry besideFirst(long otherSeed) {
    while (worlds.size() > 1) {
      worlds.remove(worlds.size() - 1).close();
    }
    return new Inquiry(
        input, underWay, configuration, evictsBrokenGangs, otherSeed, progress, problems.forRepetition(), renderer, new LinkedHashMap<>(),
        worlds);
  }

  /** A plugin that carries a user's eviction rules cannot leave its profile. */
  private static Profile.Builder withoutPreemption(Profile profile) {
    Profile.Builder builder = profile.toBuilder();
    if (profile.plugins().stream().anyMatch(plugin -> plugin.factory() instanceof FactoryWithRules)) {
      return builder.disableAt(ExtensionPoint.POST_FILTER, DefaultPreemption.NAME);
    }
    return builder.isEnabled(DefaultPreemption.NAME) ? builder.disable(DefaultPreemption.NAME) : builder;
  }

  Inquiry sparingBrokenGangs() {
    return new Inquiry(input, underWay, configuration, false, seed, progress, problems, renderer, loops, worlds);
  }

  /** Returns the same inquiry with a scheduler that neither preempts, reclaims nor moves pods. */
  Inquiry withoutEvictions() {
    SchedulerConfiguration base = configuration.without(Opsche.NAME);
    List<Profile> profiles = base.profiles().stream().map(Inquiry::withoutPreemption)
        .map(each -> each.isEnabled(FairShare.NAME) ? each.replace(FairShare.NAME, FairShare.factory(Map.of("reclaim", false))) : each)
        .map(Profile.Builder::build)
        .toList();
    return new Inquiry(input, underWay, base.withProfiles(profiles), evictsBrokenGangs, seed, progress, problems, renderer, loops, worlds);
  }

  /** Warns if the applied manifests have left workloads short of pods, which an answer about running pods would hide. */
  void warnOfUnfinishedChanges(Simulation simulation) {
    if (input.changes().isEmpty() && input.leftOut().isEmpty()) {
      return;
    }
    List<String> pending = simulation.pending().stream().map(Workloads::key).toList();
    List<String> findings = new ArrayList<>(pending.isEmpty() ? List.of() : List.of("pending: " + TableReport.names(pending)));
    simulation.controlPlane().shortfalls().forEach(shortfall -> findings.add(shortfall.sentence()));
    if (!findings.isEmpty()) {
      String what = "the answer covers only running pods, and not all run after --apply (" + String.join("; ", findings) + ")";
      problems.guess("unfinished changes", new Problem(null, "", "", what, "run --apply alone to see why"));
    }
  }

  /** Returns the manifests of the subject's file; empty if it is an object of the input. */
  List<Manifest> read(Subject subject, List<ResourceKind<?>> kinds) {
    List<Manifest> manifests =
        subject.manifests() == null ? List.of() : InputReader.readSubject(subject.manifests(), kinds, progress, problems);
    if (problems.hasErrors()) {
      throw new UnanswerableException();
    }
    return manifests;
  }

  /** Returns the one object that an option names, or ends the question. */
  <T extends HasMetadata> T single(List<T> found, String option, String noun) {
    if (found.isEmpty()) {
      throw invalid(option, "there is no such " + noun, "name one of the input, or a file with one");
    }
    if (found.size() > 1) {
      throw invalid(option, "it matches " + TableReport.names(found.stream().map(WorkloadNames::of).toList()), "give only one");
    }
    return found.get(0);
  }

  /** Reports an error, and returns the exception that ends the question. */
  public RuntimeException invalid(String option, String what, String advice) {
    problems.error(new Problem(null, option, "", what, advice));
    return new UnanswerableException();
  }

  /** Returns why these pods are pending. */
  List<PendingPod> reasons(Simulation simulation, List<Pod> pods) {
    List<PendingPod> reasons = pods.isEmpty() ? List.of() : new PendingReasons(simulation.world(), progress).of(pods, false);
    progress.clear();
    Caveats.tellVolumes(reasons, problems);
    TolerationGaps.warn(input, simulation.world(), pods, problems);
    return renderer.wording().ofPending(reasons);
  }
}
