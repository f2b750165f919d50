package io.berth.conformance.histories;

import io.berth.conformance.histories.History.Step;
import io.berth.dynamicresources.DynamicResources;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.preemption.DefaultPreemption;
import io.berth.profile.DefaultProfile;
import io.berth.scenario.InvariantViolation;
import io.berth.scenario.World;
import io.berth.scenario.WorldSettings;
import io.berth.scenario.internal.Component;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerOptions;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.simulator.KubeletOptions;
import io.berth.simulator.internal.BusyLoopCheck;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs a history from its start to its end, or to the first thing that does not hold. */
final class HistoryRun {
  /** The times that deleted pods take to stop, by the seed. A shorter grace period ends them sooner. */
  private static final List<Duration> STOP_TIMES = List.of(Duration.ZERO, Duration.ofSeconds(1), Duration.ofDays(1));
  private static final Duration NEVER = Duration.ofDays(10_000);
  private static final Duration SOON = Duration.ofSeconds(20);

  private HistoryRun() {}

  /**
   * What came of a history.
   *
   * @param rule the rule that was broken, or {@code null} when all held
   * @param message what was wrong
   * @param story what happened
   * @param events how many events were run
   * @param counts the cases that the themes counted
   */
  record Result(@Nullable String rule, String message, String story, long events, Map<String, Long> counts) {
    static Result of(@Nullable String rule, String message, World world, List<ThemeRun> themes) {
      Map<String, Long> counts = new TreeMap<>();
      themes.forEach(theme -> counts.putAll(theme.counts()));
      return new Result(rule, message, WorldAccess.get().story(world).toString(), world.time().eventsRun(), counts);
    }

    boolean passed() {
      return rule == null;
    }
  }

  static Result of(History history) {
    return of(history, comparison -> {});
  }

  /** Runs a history with an observer of its {@link ShortcutCheck}. */
  static Result of(History history, Consumer<Object> comparisons) {
    List<ThemeRun> themes = new ArrayList<>(history.themes().stream().map(Theme::run).toList());
    if (themes.stream().anyMatch(ThemeRun::evicts)) {
      themes.add(new EvictionChecks());
    }
    themes.forEach(theme -> theme.meet(themes.stream().filter(other -> other != theme).toList()));
    themes.forEach(theme -> theme.configure(history.seed()));
    NaiveFit fit = new NaiveFit(themes);
    WaitingChecks waiting = new WaitingChecks(fit, themes, history.flushes());
    NaiveChecks naive = new NaiveChecks(fit, waiting, asks(history), themes);
    AtomicReference<@Nullable World> self = new AtomicReference<>();
    UnrelatedRetries retries = new UnrelatedRetries(themes);
    Function<String, Profile.Builder> profiles = name -> profile(name, history, themes, naive, retries, self);
    World world = new World(settings(history, themes).withProfile(build(profiles.apply(PodSpec.OURS), themes)));
    themes.stream().flatMap(theme -> theme.moreProfiles(profiles).stream()).forEach(more -> world.addProfile(build(more, themes)));
    self.set(world);
    WorldAccess.get().leavePluginFaultsToObservers(world);
    WorldAccess.get().observe(world, ScriptedFailure.NO_OTHER);
    WorldAccess.get().observe(world, new StateKeeper());
    WorldAccess.get().observe(world, new BusyLoops(new BusyLoopCheck(world.time(), world.cluster())));
    WorldAccess.get().observe(world, new WorldObserver() {
      @Override
      public void schedulerStarted(World here, Scheduler scheduler) {
        ShortcutCheck.set(scheduler.room(), true);
        ShortcutCheck.observe(scheduler.room(), comparisons);
      }
    });
    WorldAccess.get().observe(world, naive);
    WorldAccess.get().observe(world, waiting);
    WorldAccess.get().observe(world, retries);
    if (themes.stream().noneMatch(ThemeRun::replacesQueueSort)) {
      WorldAccess.get().observe(world, new QueueOrder());
    }
    for (String namespace : List.of("default", HistoryGenerator.OTHER_NAMESPACE)) {
      world.cluster().create(
          new NamespaceBuilder().withNewMetadata().withName(namespace).addToLabels("team", "red").endMetadata().build());
    }
    themes.forEach(theme -> theme.begin(world));
    if (themes.stream().anyMatch(ThemeRun::needsControllers)) {
      WorldAccess.get().portsFor(world, Component.CONTROLLERS).watch(ResourceKind.PODS, new Workloads(world));
    }
    try {
      Actor actor = new Actor(new RunningHistory(world, themes), naive, retries);
      for (Step step : history.steps()) {
        world.steps(step.events());
        world.advance(step.after());
        actor.act(step.action());
      }
      world.close();
      return Result.of(null, "", world, themes);
    } catch (InvariantViolation violation) {
      return Result.of(violation.rule(), violation.what(), world, themes);
    } catch (RuntimeException failure) {
      return Result.of("exception", failure.toString(), world, themes);
    }
  }

  /** Whether a plugin asks whether a pod is rightly not placed, before others do something about it. */
  private static boolean asks(History history) {
    return history.slow() || !history.themes().isEmpty();
  }

  private static Profile.Builder profile(
      String name,
      History history,
      List<ThemeRun> themes,
      NaiveChecks naive,
      UnrelatedRetries retries,
      AtomicReference<@Nullable World> self) {
    Profile.Builder profile = DefaultProfile.builder(name).build().toBuilder();
    for (String plugin : List.of(DynamicResources.NAME, DefaultPreemption.NAME)) {
      if (themes.stream().noneMatch(theme -> theme.checks(plugin))) {
        profile.disable(plugin);
      }
    }
    if (asks(history)) {
      profile.enable(
          SlowPlugins.NAME,
          handle -> new SlowPlugins(
              handle,
              pod -> {
                World world = self.get();
                if (world != null) {
                  naive.unfit(world, pod);
                  themes.forEach(theme -> theme.unfit(world, pod));
                }
              },
              retries::activated));
    }
    themes.forEach(theme -> theme.enable(profile));
    return profile;
  }

  private static Profile build(Profile.Builder profile, List<ThemeRun> themes) {
    themes.forEach(theme -> theme.complete(profile));
    List<String> postFilters = ThemeRun.firstPostFiltersOf(themes);
    return profile.firstAt(ExtensionPoint.POST_FILTER, postFilters.stream().filter(profile::isEnabled).toList()).build();
  }

  private static WorldSettings settings(History history, List<ThemeRun> themes) {
    SchedulerOptions.Builder options = SchedulerOptions.builder().podMaxInUnschedulablePodsDuration(history.flushes() ? SOON : NEVER);
    FeatureGates gates = FeatureGates.defaults();
    for (ThemeRun theme : themes) {
      theme.choose(options);
      gates = theme.gates(gates);
    }
    return WorldSettings.defaults()
        .withSeed(history.seed())
        .withOptions(options.build())
        .withGates(gates)
        .withKubelets(KubeletOptions.defaults().withRunTime(HistoryRun::runTime)
            .withTerminationDelay(STOP_TIMES.get(Math.floorMod(history.seed(), STOP_TIMES.size()))));
  }

  private static Optional<Duration> runTime(Pod pod) {
    long seconds = Long.parseLong(pod.getMetadata().getAnnotations().getOrDefault(PodBeans.RUNS, "0"));
    return seconds == 0 ? Optional.empty() : Optional.of(Duration.ofSeconds(seconds));
  }
}
