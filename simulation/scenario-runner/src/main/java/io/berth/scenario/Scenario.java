package io.berth.scenario;

import io.berth.framework.Feature;
import io.berth.framework.FeatureGates;
import io.berth.framework.Plugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.framework.cluster.WatchScope;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.ManifestCluster;
import io.berth.scenario.internal.ManifestSupport;
import io.berth.scheduler.SchedulerOptions;
import io.berth.scheduler.SchedulerSettings;
import io.berth.simulator.KubeletOptions;
import io.berth.simulator.internal.DelayedRelease;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.PodGroupFixture;
import io.berth.testkit.SeededCases;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A test of a complete scheduler in virtual time: a cluster, what happens to it, and the expected outcome.
 *
 * <pre>{@code
 * var outcome = Scenario.withNodes(node("n1").cpu("2"), node("n2").cpu("4"))
 *     .running(pod("low").cpu("3").on("n2"))
 *     .schedule(pod("high").cpu("2"));
 * assertThat(outcome).isOn("n1");
 *
 * Scenario.withNodes(node("n1").cpu("2"))
 *     .running(pod("low").cpu("2").on("n1"))
 *     .arrives(pod("next").cpu("2"))
 *     .when("low is deleted", stage -> stage.delete("low"))
 *     .after(Duration.ofSeconds(3))
 *     .then(stage -> assertThat(stage.pod("next")).isOn("n1"))
 *     .run();
 * }</pre>
 *
 * <p>Pods that do not say how long they may take to end get the usual 30 seconds; kubelets need one. The pod of a Job succeeds after one
 * minute, and other pods run for ever; {@link #kubelets} changes that.
 *
 * <p>The scheduler is complete and has the default profile's plugins, to which {@code using} adds. The cluster is in memory, with kubelets,
 * on a clock that only {@link #after} moves. The invariants of cache, queue, nominator, bindings and kubelets are looked at after each
 * event; a scenario that breaks one fails with an {@link InvariantViolation}. So does a scenario in which a plugin throws, answers
 * {@code null} or has a wrong signature; see {@link #allowPluginExceptions}. Each run closes its plugins when it ends. With over 250 nodes
 * and pods, cache and queue are checked less often, and at the end of each step.
 *
 * <p>A scenario is run several times, each time in a world of its own: with nodes and running pods in the given order, in the reverse
 * order, and shuffled, since their order must not matter; {@link #inThisOrderOnly} says that it does. Assertions are made on each run.
 *
 * <p>Mutable; each method returns the same object. Not thread-safe.
 *
 * <p>{@link Stage} has the actions of a step, and {@link OutcomeAssert} the assertions.
 * {@link #withConfiguration} runs the file that you deploy.
 */
public final class Scenario {
  private static final int SHUFFLES = 2;

  private final List<HasMetadata> objects = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();
  private final List<Pod> running = new ArrayList<>();
  private final List<Consumer<Stage>> steps = new ArrayList<>();
  private final Set<PluginFactory> givenFactories = new HashSet<>();
  private final Map<Feature, Boolean> givenGates = new LinkedHashMap<>();
  private final Map<String, Object> polled = new LinkedHashMap<>();
  private final PluginFaults faults = new PluginFaults();
  private WorldSettings settings = WorldSettings.defaults().withSeed(Long.getLong(SeededCases.SEED_PROPERTY, 1));
  private boolean shuffled = true;
  private List<Path> manifests = List.of();
  private List<Profile> furtherProfiles = List.of();
  private boolean played;
  private boolean storesState;

  private Scenario() {
    ScenarioExtension.built(this);
  }

  /** A cluster with these nodes; none for an empty one. */
  public static Scenario withNodes(NodeFixture... nodes) {
    Scenario scenario = new Scenario();
    for (NodeFixture node : nodes) {
      scenario.nodes.add(node.obj());
    }
    return scenario;
  }

  /**
   * Returns a scenario that begins where {@code berth simulate} ends for these files and directories. Objects get the defaults and the
   * admission of an API server, workloads have their controllers, and time has passed until nothing changed any more.
   *
   * <p>It is run once, in the order of the manifests, and breaks ties between nodes as the command does. Pods are ready as soon as they are
   * bound, and take their whole grace period to end. The files are read when the scenario runs, which throws an
   * {@link IllegalArgumentException} if they cannot be used. Plugin factories are called once more, to learn which kinds to read.
   *
   * <p>A pod that has a UID, as each fixture does, counts as admitted already. It gets no defaults, and no priority from its class.
   */
  public static Scenario fromManifests(Path first, Path... more) {
    Scenario scenario = new Scenario().inThisOrderOnly();
    scenario.manifests = Stream.concat(Stream.of(first), Stream.of(more)).toList();
    return scenario;
  }

  /**
   * Adds other objects that are there from the start, such as namespaces. Workloads get pods only in a scenario {@link #fromManifests}. A
   * {@code GenericKubernetesResource} is converted to the class that a plugin reads its kind as.
   */
  public Scenario with(HasMetadata... more) {
    objects.addAll(List.of(more));
    return this;
  }

  /** Adds Kubernetes PodGroups, and turns on the gates for them and their topology. */
  public Scenario withPodGroups(PodGroupFixture... groups) {
    Stream.of(groups).map(PodGroupFixture::obj).forEach(objects::add);
    return gate(FeatureGates.GENERIC_WORKLOAD, true).gate(FeatureGates.TOPOLOGY_AWARE_WORKLOAD_SCHEDULING, true);
  }

  /** Releases the claims of ended pods at once, from this step on; see {@link Stage#startClaimController()}. */
  public Scenario withClaimController() {
    return when("the claim controller starts", Stage::startClaimController);
  }

  /**
   * Deletes each of these objects this long after its pod has ended, from this step on, as your controller would. That frees what it
   * {@linkplain io.berth.framework.usage.CountedResource#heldBy holds}. The scenario must create the objects itself.
   *
   * @param podUid returns the UID of an object's pod, or {@code null} if the object stays
   */
  public <T extends HasMetadata> Scenario releasing(WatchScope<T> held, Function<T, @Nullable String> podUid, Duration delay) {
    var release = new DelayedRelease<>(held, podUid, delay);
    return when("a controller starts to release " + held, stage -> release.start(stage.cluster(), stage.world().time()));
  }

  /**
   * Adds pods that run already; each must name its node. Their claims are allocated on that node. A claim that stays
   * without devices gets a warning.
   */
  public Scenario running(PodFixture... pods) {
    for (PodFixture fixture : pods) {
      Pod pod = Stage.defaulted(fixture);
      if (RestInvariants.nodeName(pod).isEmpty()) {
        throw new IllegalArgumentException("pod " + pod.getMetadata().getName() + " runs nowhere; say on(\"a node\")");
      }
      pod.getStatus().setPhase("Running");
      running.add(pod);
    }
    return this;
  }

  /** Adds a plugin to the profile, or replaces the one of its name. All runs share it; one that keeps state needs a factory. */
  public Scenario using(Plugin plugin) {
    return using(plugin.name(), handle -> plugin);
  }

  /** Adds a plugin that is created anew for each run, or replaces the one of that name. */
  public Scenario using(String name, PluginFactory factory) {
    return profile(profile -> profile.enable(name, factory));
  }

  /** Adds a plugin with its factory and weight, or replaces the one of its name. */
  public Scenario using(Profile.EnabledPlugin plugin) {
    return profile(profile -> profile.enable(plugin.name(), plugin.factory(), plugin.weight()));
  }

  /** Takes a plugin out of the profile. */
  public Scenario without(String plugin) {
    return profile(profile -> profile.disable(plugin));
  }

  /**
   * Replaces the profile with those of a {@code KubeSchedulerConfiguration}, and takes its options. Pods choose a profile by their
   * {@code schedulerName}. Later calls of {@code using}, {@code without} and {@code profile} change the file's first profile. Plugins of
   * earlier calls are dropped, with a warning.
   *
   * @throws IllegalArgumentException if the file is missing or invalid
   */
  public Scenario withConfiguration(Path file) {
    return withConfiguration(file, Map.of());
  }

  /**
   * As {@link #withConfiguration(Path)}, for a file that names your own plugins. Prefer {@link #withConfiguration(SchedulerSettings)} with
   * your program's {@code PluginRegistry}. Each plugin is enabled in every profile unless the file disables it, and replaces a built-in
   * plugin of its name. New plugins follow the others in the order of their names.
   *
   * @param plugins for each name, a function from the plugin's {@code args} in the file to its factory
   */
  public Scenario withConfiguration(Path file, Map<String, Function<Map<String, ?>, PluginFactory>> plugins) {
    return withConfiguration(ManifestSupport.load().readConfiguration(file, new TreeMap<>(plugins), PluginFaults::warn));
  }

  /**
   * As {@link #withConfiguration(Path)}, for a configuration that is loaded already, such as
   * {@code SchedulerConfiguration.load(file, plugins)} with the {@code PluginRegistry} of your program. Its feature gates apply too,
   * except those that the scenario sets with {@link #gate}.
   */
  public Scenario withConfiguration(SchedulerSettings configuration) {
    List<Profile> profiles = List.copyOf(configuration.profiles());
    if (profiles.isEmpty()) {
      throw new IllegalArgumentException("the configuration has no profile");
    }
    replaceProfiles(profiles, "withConfiguration", "register it with the configuration's plugins");
    settings = settings.withOptions(withEarlierTestOptions(configuration.options())).withGates(configuration.gates());
    givenGates.forEach((feature, enabled) -> settings = settings.withGates(settings.gates().with(feature, enabled)));
    return this;
  }

  /**
   * Replaces all profiles with this one, such as the profile of your application. It serves the pods that have its {@code schedulerName}.
   * Later calls of {@code using}, {@code without} and {@code profile} change it. Plugins of earlier calls are dropped, with a warning.
   */
  public Scenario withProfile(Profile profile) {
    replaceProfiles(List.of(profile), "withProfile", "enable it in the profile");
    return this;
  }

  private void replaceProfiles(List<Profile> profiles, String method, String remedy) {
    settings.profile().plugins().stream().filter(plugin -> givenFactories.contains(plugin.factory()))
        .forEach(plugin -> PluginFaults.warn(
            method + " drops plugin " + plugin.name() + " as it was given before. Give it after that call, or " + remedy + "."));
    settings = settings.withProfile(profiles.get(0));
    furtherProfiles = profiles.subList(1, profiles.size());
  }

  /** A file has no field for these two options, so its defaults must not replace what the test has set. */
  private SchedulerOptions withEarlierTestOptions(SchedulerOptions configured) {
    SchedulerOptions.Builder options = configured.toBuilder().manualCycles(configured.manualCycles() || settings.options().manualCycles());
    if (configured.podMaxInUnschedulablePodsDuration().equals(SchedulerOptions.defaults().podMaxInUnschedulablePodsDuration())) {
      options.podMaxInUnschedulablePodsDuration(settings.options().podMaxInUnschedulablePodsDuration());
    }
    return options.build();
  }

  /**
   * Gives the scenario's schedulers the {@linkplain io.berth.scheduler.SchedulerBuilder#storedState stored state} of {@code berth run}, in
   * the ConfigMap {@code kube-system/berth-state}. Without this call a restarted scheduler knows only the cluster's other objects.
   *
   * <p>After {@link Stage#crashScheduler} and {@link Stage#startScheduler}, the changes since the last write are lost.
   * {@link World#replaceScheduler} is an orderly restart, which loses none.
   */
  public Scenario withStoredState() {
    storesState = true;
    return this;
  }

  /**
   * Gives a value from the start, in place of the source that a plugin {@linkplain io.berth.framework.Handle#poll polls}.
   * {@link Stage#setPolled} changes it. Without it, the source is polled in virtual time. The run fails if no plugin polls this name.
   */
  public Scenario withPolled(String name, Object value) {
    polled.put(name, Objects.requireNonNull(value, "value"));
    return this;
  }

  /** Changes the profile, which starts as the default one. */
  public Scenario profile(UnaryOperator<Profile.Builder> change) {
    List<PluginFactory> before = factories();
    settings = settings.withProfile(change.apply(settings.profile().toBuilder()).build());
    factories().stream().filter(factory -> !before.contains(factory)).forEach(givenFactories::add);
    return this;
  }

  /** Changes the scheduler's options. */
  public Scenario options(UnaryOperator<SchedulerOptions.Builder> change) {
    settings = settings.withOptions(change.apply(settings.options().toBuilder()).build());
    return this;
  }

  /** Switches a feature of the scheduler on or off. */
  public Scenario gate(Feature feature, boolean enabled) {
    givenGates.put(feature, enabled);
    settings = settings.withGates(settings.gates().with(feature, enabled));
    return this;
  }

  /** Changes how kubelets behave; not in a scenario {@link #fromManifests}. */
  public Scenario kubelets(UnaryOperator<KubeletOptions> change) {
    if (!manifests.isEmpty()) {
      throw new IllegalStateException("a scenario from manifests has the kubelets of berth simulate, which have no options");
    }
    settings = settings.withKubelets(change.apply(settings.kubelets()));
    return this;
  }

  /** Makes the scenario fail if a plugin throws an exception or answers {@code null}, which is the default. */
  public Scenario strict() {
    faults.allowExceptions(false);
    return this;
  }

  /**
   * Lets the scenario go on after a plugin has thrown an exception or answered {@code null}, as a scheduler does. Call it in a test of what
   * such an exception leads to. The exception is still printed, and all other checks stay on.
   */
  public Scenario allowPluginExceptions() {
    faults.allowExceptions(true);
    return this;
  }

  /** The scenario depends on the order in which nodes and running pods are there, and is run in this order only. */
  public Scenario inThisOrderOnly() {
    shuffled = false;
    return this;
  }

  /** Pods come, one after the other, and everything happens that follows at once. */
  public Scenario arrives(PodFixture... pods) {
    List<Pod> arriving = new ArrayList<>();
    for (PodFixture pod : pods) {
      arriving.add(Stage.defaulted(pod));
    }
    return step(stage -> arriving.forEach(stage::create));
  }

  /**
   * Something happens, and everything that follows at once.
   *
   * @param what told by a scenario that fails
   */
  public Scenario when(String what, Consumer<Stage> action) {
    return step(
        stage -> {
          stage.world().story().tell("when " + what);
          action.accept(stage);
        });
  }

  /** One pod is tried, and everything happens that follows at once; for a scheduler whose options say {@code manualCycles}. */
  public Scenario cycle() {
    steps.add(
        stage -> {
          if (!stage.cycle()) {
            throw new IllegalStateException("no pod is ready to be tried");
          }
        });
    return this;
  }

  /** Time passes. */
  public Scenario after(Duration time) {
    steps.add(stage -> stage.world().advance(time));
    return this;
  }

  /** This must hold now. */
  public Scenario then(Consumer<Stage> check) {
    steps.add(check);
    return this;
  }

  private Scenario step(Consumer<Stage> action) {
    steps.add(
        stage -> {
          action.accept(stage);
          stage.world().advance(Duration.ZERO);
        });
    return this;
  }

  /** The story from its start to its end, in each order. */
  public void run() {
    playInEachOrder((order, stage) -> {});
  }

  /**
   * The pod comes, and everything happens that follows at once; then the story ends. If an assertion on the outcome fails, its run is
   * played once more, to ask the plugins for their scores.
   */
  public Outcome schedule(PodFixture pod) {
    Pod object = Stage.defaulted(pod);
    String key = KnownCluster.key(object);
    List<Sight> sights = new ArrayList<>();
    playInEachOrder((order, stage) -> {
      Sight sight = sightAfterArrival(object, order, stage);
      sights.add(sight.withDetails(() -> detailsOfRepetition(object, order, sight.story())));
    });
    return new Outcome(key, sights);
  }

  private static Sight sightAfterArrival(Pod pod, Order order, Stage stage) {
    stage.create(pod);
    stage.world().advance(Duration.ZERO);
    return Sight.of(stage.world(), order, KnownCluster.key(pod));
  }

  /** An assertion comes after its world has closed. Asking the plugins before that would cost each passing test further calls. */
  private List<String> detailsOfRepetition(Pod pod, Order order, String story) {
    List<String> details = new ArrayList<>();
    try {
      play(order, (_, stage) -> {
        Sight again = sightAfterArrival(pod, order, stage);
        details.addAll(again.story().equals(story) ? again.details().get() : List.of("no scores, since a second run went differently"));
      });
    } catch (AssertionError | RuntimeException failure) { // it must not hide the failure that the details are for
      details.add("a second run, for the scores, has failed: " + failure);
    }
    return details;
  }

  private List<PluginFactory> factories() {
    return settings.profile().plugins().stream().map(Profile.EnabledPlugin::factory).toList();
  }

  void checkThatItRan() {
    if (!played && !steps.isEmpty()) {
      throw new AssertionError("a scenario was not run, so it has checked nothing; end it with run() or schedule(pod)");
    }
  }

  private void playInEachOrder(BiConsumer<Order, Stage> end) {
    List<Order> orders = Order.all(shuffled ? SHUFFLES : 0);
    play(orders.get(0), end);
    for (int i = 1; i < orders.size(); i++) {
      try {
        play(orders.get(i), end);
      } catch (AssertionError | RuntimeException failure) {
        String note = "This is run " + (i + 1) + " of " + orders.size() + ", with nodes and running pods in " + orders.get(i)
            + "; the first run has passed. If a plugin or a fake keeps state from run to run, create it in a factory or reset it in the "
            + "first step. If the order may matter, call inThisOrderOnly().";
        if (failure instanceof AssertionError && !(failure instanceof InvariantViolation)) {
          throw new AssertionError(failure.getMessage() + "\n" + note, failure);
        }
        failure.addSuppressed(new AssertionError(note)); // callers may depend on the type and the message
        throw failure;
      }
    }
  }

  private void play(Order order, BiConsumer<Order, Stage> end) {
    played = true;
    ManifestCluster input = manifests.isEmpty() ? null : ManifestSupport.load().read(manifests, settings, furtherProfiles);
    try (World world = input == null ? new World(settings) : World.forManifests(settings, input)) {
      ScenarioExtension.opened(world, order.toString());
      world.reportTo(faults);
      if (storesState) {
        world.storeState();
      }
      furtherProfiles.forEach(world::addProfile);
      polled.forEach(world::setPolled);
      if (input == null) {
        createObjects(order, world);
        world.startScheduler();
        world.advance(Duration.ZERO);
      } else {
        input.simulate(world, world::createScheduler, () -> createObjects(order, world));
        world.checkAtEndOfStep();
      }
      Stage stage = new Stage(world, order);
      steps.forEach(step -> step.accept(stage));
      end.accept(order, stage);
    }
  }

  private void createObjects(Order order, World world) {
    objects.forEach(world::create);
    order.of(nodes, settings.seed()).forEach(world.cluster()::create);
    List<Pod> withDevices = new RunningClaims(world.cluster(), settings, faults).allocate(running);
    order.of(withDevices, settings.seed()).forEach(world.cluster()::create);
  }
}
