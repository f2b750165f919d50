package io.berth.whatif.internal.questions;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.workload.internal.Workloads;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.opsche.Opsche;
import io.berth.preemption.DefaultPreemption;
import io.berth.resize.plugins.FairShare;
import io.berth.whatif.internal.engine.PendingReasons;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.input.WorkloadNames;
import io.berth.whatif.internal.report.Caveats;
import io.berth.whatif.internal.report.Loop;
import io.berth.whatif.internal.report.Report;
import io.berth.whatif.internal.report.TableReport;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.File;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The input of a {@link CapacityQuestion}, from which any number of independent simulations can be started.
 *
 * @param loops the loops of all these simulations by subject, each as the latest simulation that had it has seen it
 */
public record Inquiry(SimulationInput input, SchedulerConfiguration configuration, Progress progress, Problems problems, Map<String, Loop> loops) {

  public Inquiry(SimulationInput input, SchedulerConfiguration configuration, Progress progress, Problems problems) {
    this(input, configuration, progress, problems, new LinkedHashMap<>());
  }

  /** Ends a question whose errors have been reported. */
  private static final class UnanswerableException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** Returns the answer; empty after reporting errors. */
  public Optional<CapacityQuestion.Answer> ask(CapacityQuestion question) {
    try {
      return Optional.of(question.answer(this).with(List.copyOf(loops.values()))).filter(answer -> !problems.hasErrors());
    } catch (UnanswerableException reported) {
      return Optional.empty();
    }
  }

  /** Returns a simulation in which the input's changes are applied and its pending pods have been tried. That state is marked. */
  public Simulation start() {
    Simulation simulation = Simulation.load(input, World.of(configuration, input), progress, problems);
    if (simulation != null) {
      simulation.afterSettling(() -> simulation.world().loops().forEach(loop -> loops.put(loop.subject(), loop)));
      simulation.start();
      simulation.controlPlane().finishTerminations();
      simulation.settle();
      simulation.mark();
    }
    if (simulation == null || problems.hasErrors()) {
      throw new UnanswerableException();
    }
    return simulation;
  }

  /** Starts another simulation, without repeating the warnings of the first. */
  Simulation restart() {
    return new Inquiry(input, configuration, progress, new Problems(), loops).start();
  }

  /** Returns the same inquiry with a scheduler that neither preempts, reclaims nor moves pods. */
  Inquiry withoutEvictions() {
    SchedulerConfiguration base = configuration.without(DefaultPreemption.NAME).without(Opsche.NAME);
    List<Profile> profiles = base.profiles().stream().map(Profile::toBuilder)
        .map(each -> each.isEnabled(FairShare.NAME) ? each.replace(FairShare.NAME, FairShare.factory(Map.of("reclaim", false))) : each)
        .map(Profile.Builder::build)
        .toList();
    return new Inquiry(input, base.withProfiles(profiles), progress, problems, loops);
  }

  /** Warns if the applied manifests have left workloads short of pods, which an answer about running pods would hide. */
  void warnOfUnfinishedChanges(Simulation simulation) {
    if (input.changes().isEmpty()) {
      return;
    }
    List<String> pending = simulation.pending().stream().map(Workloads::key).toList();
    List<String> findings = new ArrayList<>(pending.isEmpty() ? List.of() : List.of("pending: " + TableReport.names(pending)));
    simulation.controlPlane().shortfalls().forEach(shortfall -> findings.add(shortfall.sentence()));
    if (!findings.isEmpty()) {
      String what = "the answer covers only running pods, and not all run after --apply (" + String.join("; ", findings) + ")";
      problems.warning("unfinished changes", new Problem(null, "", "", what, "run --apply alone to see why"));
    }
  }

  /** Returns the manifests of the file that an option's value names; empty if the value is not a file's name. */
  public List<Manifest> read(String value, List<ResourceKind<?>> kinds) {
    var file = new File(value);
    List<Manifest> manifests = file.exists() && !file.isDirectory() ? InputReader.readFile(value, kinds, progress, problems) : List.of();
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
  List<Report.PendingPod> reasons(Simulation simulation, List<Pod> pods) {
    List<Report.PendingPod> reasons = new PendingReasons(simulation.world(), progress).of(pods, false);
    progress.clear();
    Caveats.tellVolumes(reasons, problems);
    return reasons;
  }
}
