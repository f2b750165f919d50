package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Profile;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.Hold;
import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanState;
import io.berth.preemption.Candidate;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.preemption.PreemptionRules;
import io.berth.scenario.Component;
import io.berth.scenario.KnownCluster;
import io.berth.scenario.World;
import io.berth.scenario.WorldObserver;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One history with OPSche: its configuration, solver and controllers, and the checks that span restarts of the scheduler. */
final class OpscheRun implements ThemeRun, WorldObserver {
  /** Longer than the longest backoff and an idle window. */
  private static final Duration QUIET = Duration.ofSeconds(10);
  private static final Duration CONVERGENCE = Duration.ofMinutes(5);
  private static final int ENDLESS_PREEMPTIONS = 6;

  private final Map<String, Long> counts = new TreeMap<>();
  private final List<String> preemptors = new ArrayList<>();
  private final Set<String> removable = new HashSet<>();
  private final Set<String> nominatedByOthers = new HashSet<>();
  private final Set<String> planned = new HashSet<>();
  private OpscheArgs args = OpscheArgs.DEFAULT;
  private Preemption preemption = Preemption.OFF;
  private @Nullable World world;
  private @Nullable UnreliableSolver solver;
  private @Nullable PlanChecks checks;

  /** The place of DefaultPreemption in the PostFilter chain. */
  private enum Preemption { OFF, FIRST, LAST }

  /** Any 72 consecutive seeds have every configuration once. */
  @Override
  public void configure(long seed) {
    int variant = Math.floorMod(seed, 72);
    boolean papersTimeouts = variant >= 36;
    preemption = Preemption.values()[variant / 12 % 3];
    args = OpscheArgs.builder()
        .mode(List.of(Mode.SCHEDULING_FAILURE, Mode.PERIODIC, Mode.STABLE_QUEUE).get(variant % 3))
        .blocking(variant / 3 % 2 == 1)
        .hold(variant / 6 % 2 == 0 ? Hold.PLAN_NODES : Hold.ALL)
        .evictionTimeout(Duration.ofSeconds(papersTimeouts ? 4 : 0))
        .planTimeout(Duration.ofSeconds(papersTimeouts ? 4 : 12))
        .solverTimeout(Duration.ofSeconds(1))
        .periodicInterval(Duration.ofSeconds(3))
        .evictionPollInterval(Duration.ofMillis(700))
        .convergenceInterval(Duration.ofMillis(700))
        .stableIdleWindow(Duration.ofSeconds(2))
        .stablePollInterval(Duration.ofSeconds(2))
        .failureBackoff(Duration.ofMillis(100))
        .build();
  }

  @Override
  public boolean checks(String plugin) {
    return plugin.equals(DefaultPreemption.NAME) && preemption != Preemption.OFF;
  }

  @Override
  public void enable(Profile.Builder profile) {
    profile.enable(Opsche.NAME, handle -> {
      var own = new PlanChecks(requireNonNull(world), args, this::count);
      checks = own;
      world.observe(own);
      return Opsche.factory(args, solver(), event -> {
        event.plan().arrivals().forEach(step -> planned.add(Workloads.identity(step.pod().info().pod()) + " " + step.to()));
        own.changed(event);
      }).create(handle);
    });
    if (preemption != Preemption.OFF) {
      profile.replace(DefaultPreemption.NAME, DefaultPreemption.factory(new DefaultPreemptionArgs(10, 2), PreemptionRules.UPSTREAM,
          (preemptor, candidates, rejected, choice) -> preemptionChose(preemptor, choice)));
    }
  }

  private void preemptionChose(PodInfo preemptor, @Nullable Candidate choice) {
    if (choice != null) {
      count("preemptions");
      preemptors.add(preemptor.uid());
      choice.victims().forEach(victim -> removable.add(victim.name()));
      requireNonNull(checks).preempts(preemptor, choice.node());
      endUpstreamsPreemptionLoop(preemptor, choice);
    }
  }

  /** A nomination counts on one node only, so a victim's replacement can block the preemptor from a neighbouring node, for ever. */
  private void endUpstreamsPreemptionLoop(PodInfo preemptor, Candidate choice) {
    boolean spansNodes = preemptor.hasRequiredAntiAffinity() || !preemptor.topologySpreadConstraints().isEmpty()
        || choice.victims().stream().anyMatch(PodInfo::hasRequiredAntiAffinity);
    if (spansNodes && Collections.frequency(preemptors, preemptor.uid()) >= ENDLESS_PREEMPTIONS) {
      count("preemptors deleted to end a loop");
      InMemoryCluster cluster = requireNonNull(world).cluster();
      world.time().executor().execute(() -> Optional.ofNullable(cluster.get(preemptor.pod())).ifPresent(cluster::remove));
    }
  }

  @Override
  public List<String> firstPostFilters(List<String> plugins) {
    return preemption == Preemption.LAST ? List.of(SlowPlugins.NAME, Opsche.NAME) : plugins;
  }

  @Override
  public void begin(World begun) {
    world = begun;
    solver = new UnreliableSolver(begun, this::count);
    begun.observe(this);
    begun.portsFor(Component.CONTROLLERS).watch(ResourceKind.PODS, new Workloads(begun));
    begun.story().tell("OPSche: %s, blocking %s, hold %s, preemption %s, plan timeout %d s"
        .formatted(args.mode(), args.blocking(), args.hold(), preemption, args.planTimeout().toSeconds()));
  }

  UnreliableSolver solver() {
    return requireNonNull(solver);
  }

  PlanState state() {
    return checks == null ? PlanState.IDLE : checks.state();
  }

  @Override
  public @Nullable String objection(Question question) {
    return question.surely() && checks != null && checks.mayRestrict(question.pod(), question.node().getMetadata().getName())
        ? "a plan may keep the pod off the node"
        : null;
  }

  /** The plugin activates pods in tasks of its own, whichever plugin rejected them. */
  @Override
  public boolean mayWake(String plugin, PodInfo pod, KnownCluster.@Nullable Told told) {
    return plugin.equals(Opsche.NAME) || told == null || preemptors.contains(pod.uid());
  }

  @Override
  public void before(Action action) {
    if (action instanceof Action.NominatePod nomination) {
      nominatedByOthers.add(nomination.name());
    }
  }

  @Override
  public void evicting(World here, ObjectRef<Pod> pod, KnownCluster known) {
    removable.add(pod.name());
  }

  /** Without faults, runs must cease. */
  @Override
  public void rest(World here) {
    solver().recover();
    here.faults().clear();
    here.kubelets().start();
    here.startScheduler();
    Instant limit = here.time().now().plus(CONVERGENCE);
    do {
      here.advance(QUIET);
    } while (!isQuiet() && here.time().now().isBefore(limit));
    if (!isQuiet()) {
      here.violated("convergence", "runs still start after " + CONVERGENCE.toMinutes() + " minutes without a fault");
    }
  }

  private boolean isQuiet() {
    return state() == PlanState.IDLE && requireNonNull(checks).timeInState().compareTo(QUIET) >= 0;
  }

  @Override
  public void atRest(World here) {
    here.removed().stream().filter(name -> !removable.contains(name))
        .forEach(name -> here.violated("deletion", "pod " + name + " was deleted, but is no victim of a preemption"));
    for (PodInfo pod : here.nominations()) {
      boolean byOthers = nominatedByOthers.contains(pod.name()) || preemptors.contains(pod.uid())
          || !pod.pod().getMetadata().getAnnotations().getOrDefault(PodBeans.HELD, "").isEmpty();
      if (!byOthers && state() == PlanState.IDLE && planned.contains(Workloads.identity(pod.pod()) + " " + pod.nodeName())) {
        here.violated("I6", "at rest, pod " + pod.key() + " still has a plan's nomination to node " + pod.nodeName());
      }
    }
  }

  private void count(String name) {
    counts.merge(name, 1L, Long::sum);
  }

  @Override
  public Map<String, Long> counts() {
    return counts;
  }
}
