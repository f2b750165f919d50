package io.berth.scenario;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.manifest.Problems;
import io.berth.scheduler.SchedulerOptions;
import io.berth.simulator.VirtualTime;
import io.berth.whatif.internal.Session;
import io.berth.whatif.internal.Setup;
import io.berth.whatif.internal.engine.Pace;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.input.Input;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.input.StartTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The manifests from which a scenario starts, and their simulation in a scenario's world. */
record ManifestCluster(SimulationInput input, SchedulerConfiguration configuration) {
  /** Reads the files, and of custom objects those that the profile's plugins watch. */
  static ManifestCluster read(List<Path> files, WorldSettings settings) {
    SchedulerOptions options = settings.options();
    var configuration = new SchedulerConfiguration(List.of(settings.profile()),
        options.percentageOfNodesToScore(), options.podInitialBackoff(), options.podMaxBackoff(), settings.gates());
    var setup = new Setup();
    setup.input = List.of(Input.ofPaths(files));
    setup.configuration = unused -> configuration;
    var problems = new Problems();
    return new ManifestCluster(new Session(setup, problems).read().orElseThrow(() -> invalid(problems)), configuration);
  }

  Instant start() {
    return StartTime.of(input.manifests());
  }

  /**
   * Does what {@code berth simulate} does, while the world checks its invariants after each event.
   *
   * @param addObjects called when the manifests are stored and the scheduler has not started
   */
  void simulate(World world, Runnable addObjects) {
    var simulated = io.berth.whatif.internal.engine.World.around(world.assembly(), configuration, new CheckedPace(world));
    world.createScheduler();
    simulated.kinds().forEach(world.cluster()::register);
    var problems = new Problems();
    Simulation simulation = Simulation.load(input, simulated, Progress.NONE, problems);
    if (simulation != null) {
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
