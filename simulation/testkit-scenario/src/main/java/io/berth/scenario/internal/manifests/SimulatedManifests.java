package io.berth.scenario.internal.manifests;

import static java.util.Objects.requireNonNull;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.Profile;
import io.berth.framework.model.PodInfo;
import io.berth.manifests.Problems;
import io.berth.scenario.World;
import io.berth.scenario.WorldSettings;
import io.berth.scenario.internal.ManifestCluster;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerBuilder;
import io.berth.scheduler.SchedulerOptions;
import io.berth.scheduler.SchedulingObserver;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.SimulatedKubelet;
import io.berth.simulator.VirtualTime;
import io.berth.whatif.internal.Session;
import io.berth.whatif.internal.Setup;
import io.berth.whatif.internal.engine.Assembly;
import io.berth.whatif.internal.engine.Pace;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.SimulationFeature;
import io.berth.whatif.internal.input.Input;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.input.StartTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The manifests from which a scenario starts, and their simulation in a scenario's world. */
final class SimulatedManifests implements ManifestCluster {
  private final SimulationInput input;
  private final SchedulerConfiguration configuration;
  private @Nullable Assembly assembly;
  private @Nullable SimulatedKubelet kubelets;

  /** Reads the files, and of custom objects those that the profile's plugins watch. */
  SimulatedManifests(List<Path> files, WorldSettings settings, List<Profile> furtherProfiles) {
    SchedulerOptions options = settings.options();
    configuration = new SchedulerConfiguration(Stream.concat(Stream.of(settings.profile()), furtherProfiles.stream()).toList(),
        options.percentageOfNodesToScore(), options.podInitialBackoff(), options.podMaxBackoff(), settings.gates());
    var setup = new Setup();
    setup.input = List.of(Input.ofPaths(files));
    setup.configuration = _ -> configuration;
    var problems = new Problems();
    input = new Session(setup, problems).read().orElseThrow(() -> invalid(problems));
  }

  @Override
  public Instant start() {
    return StartTime.of(input.manifests());
  }

  @Override
  public InMemoryCluster createCluster(VirtualTime time, Consumer<InMemoryCluster.Builder> settings, SchedulingObserver observer) {
    assembly = new Assembly(time, settings);
    assembly.join(new SimulationFeature() {
      @Override
      public void attemptFailed(PodInfo pod, boolean unschedulable, String message) {
        observer.attemptFailed(pod, unschedulable, message);
      }

      @Override
      public void pluginThrew(String plugin, Throwable exception) {
        observer.pluginThrew(plugin, exception);
      }
    });
    return assembly.cluster();
  }

  @Override
  public SimulatedKubelet kubelets() {
    return requireNonNull(kubelets, "the manifests have not been stored yet");
  }

  @Override
  public Scheduler buildScheduler(List<Profile> profiles, Consumer<SchedulerBuilder> settings) {
    return requireNonNull(assembly).buildScheduler(profiles, settings);
  }

  @Override
  public void simulate(World world, Runnable createScheduler, Runnable addObjects) {
    var simulated = io.berth.whatif.internal.engine.World.around(requireNonNull(assembly), configuration, new CheckedPace(world));
    createScheduler.run();
    simulated.kinds().forEach(world.cluster()::register);
    var problems = new Problems();
    Simulation simulation = Simulation.load(input, simulated, Progress.NONE, problems);
    if (simulation != null) {
      kubelets = simulation.kubelets();
      addObjects.run();
      simulated.runDevices(); // a later step may bring the first claim
      simulation.start();
      simulation.settle();
    }
    if (problems.hasErrors()) {
      throw invalid(problems);
    }
  }

  private static IllegalArgumentException invalid(Problems problems) {
    return new IllegalArgumentException("the manifests cannot be used:\n" + String.join("\n", problems.errors()));
  }

  private record CheckedPace(World world) implements Pace {
    @Override
    public void pass(VirtualTime time, Instant instant) {
      world.advance(Duration.between(time.now(), instant));
    }

    @Override
    public boolean step(VirtualTime time) {
      return world.step(time.now());
    }
  }
}
