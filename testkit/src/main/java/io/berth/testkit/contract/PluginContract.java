package io.berth.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Handle;
import io.berth.framework.LifecycleExtensions;
import io.berth.framework.Plugin;
import io.berth.framework.SnapshotListener;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeCache;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.FakeTimers;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.RandomObjects;
import io.berth.testkit.SeededCases;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * What holds for every plugin, and the ground for the other contracts: random nodes and pods, the plugin made anew for each case.
 *
 * @param <P> the plugin's class
 */
public abstract class PluginContract<P extends Plugin> {
  /** The engine's limit on a wait in Permit. */
  static final Duration LONGEST_WAIT = Duration.ofMinutes(15);

  /** For the subclasses, which are test classes. */
  protected PluginContract() {}

  /** Makes the plugin under test. */
  protected abstract P create(Handle handle);

  /** How many cases each property is checked on; 50 unless this is overridden. */
  protected int cases() {
    return 50;
  }

  /**
   * Returns whether the strict checks run too, which they do by default. The informers then have the random nodes and pods in every
   * check, an exception in a periodic task fails the test, and the kits for Filter, nominations and victims look for more mistakes.
   */
  protected boolean usesStrictChecks() {
    return true;
  }

  /** Prepares a handle before the plugin is made, such as objects of other kinds; does nothing unless it is overridden. */
  protected void prepare(FakeHandle handle, RandomGenerator random) {
    // most plugins need nodes and pods only
  }

  /** Adds what the plugin reads, such as labels or requests, to a random pod. Called for waiting and for placed pods. */
  protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
    return pod;
  }

  /** Adds what the plugin reads, such as labels or resources, to a random node. Also called for each new version of a node. */
  protected NodeFixture shapeNode(NodeFixture node, RandomGenerator random) {
    return node;
  }

  /**
   * Returns random versions of the other objects that the plugin reads, such as a ConfigMap; none by default. They exist when the plugin
   * is created. Contracts about events call this again, and update, delete and create the objects of the same names.
   */
  protected List<? extends HasMetadata> otherObjects(RandomGenerator random) {
    return List.of();
  }

  /**
   * Returns the objects that describe these random nodes and their pods, such as a topology for each node that lists its pods; none by
   * default. They exist when the plugin is created. After a kit has changed a node or deleted a pod, it calls this again, and creates,
   * updates and deletes objects to match, as your exporter would. So return new objects each time, derive them only from the argument, and
   * let a pod keep its share when others leave. Their names must differ from those of {@link #otherObjects}.
   *
   * <p>With {@linkplain #usesStrictChecks strict checks}, the kits for Filter and PreFilter then also check the time between the end of a
   * pod and the update of its objects.
   */
  protected List<? extends HasMetadata> objectsFor(List<NodeInfo> nodes) {
    return List.of();
  }

  /** The plugin with what it sees. */
  protected record Bench<P extends Plugin>(P plugin, FakeHandle handle, FakeCache cache, RandomObjects objects, RandomGenerator random) {}

  /** Checks something on all cases. */
  protected final void onEachCase(Check<P> check) {
    onEachCase(unstarted -> {}, check);
  }

  /** As above, with a step between the plugin's creation and its start, where the first lists arrive. */
  final void onEachCase(Check<P> beforeStart, Check<P> check) {
    SeededCases.of(cases()).check(random -> {
      Bench<P> bench = bench(random, beforeStart);
      checkAndClose(bench, check);
    });
  }

  final void checkAndClose(Bench<P> bench, Check<P> check) {
    try {
      check.on(bench);
    } finally {
      if (bench.plugin() instanceof LifecycleExtensions lifecycle) {
        lifecycle.close();
      }
    }
    bench.handle().verify();
  }

  final void onEachStrictCase(Check<P> check) {
    if (usesStrictChecks()) {
      onEachCase(check);
    }
  }

  /** Checks all cases, and fails if the check applied to none, since it would then prove nothing. */
  final void onEachCaseExpectingSome(String what, Predicate<Bench<P>> check) {
    var applied = new ArrayList<Boolean>();
    onEachCase(bench -> applied.add(check.test(bench)));
    assertThat(applied.contains(true) || Long.getLong(SeededCases.SEED_PROPERTY) != null)
        .withFailMessage("no random pod %s; override shapePod, shapeNode or otherObjects to add what the plugin reads", what)
        .isTrue();
  }

  /** With strict checks, lets time pass until a timer of the plugin has fired, so that a value which it polls by itself can change. */
  final void awaitPeriodicTask(Bench<?> bench) {
    FakeTimers time = bench.handle().time();
    int fired = time.firedTimers();
    Duration step = Duration.ofSeconds(1);
    while (usesStrictChecks() && time.waitingTimers() > 0 && time.firedTimers() == fired && step.compareTo(LONGEST_WAIT) < 0) {
      time.advance(step);
      step = step.multipliedBy(2);
    }
  }

  static PodInfo randomPod(Bench<?> bench) {
    return bench.handle().lend(bench.objects().pod("p").info(bench.handle().effectiveRequests()));
  }

  /** Returns an equal pod with another name and UID. */
  static PodInfo twin(PodInfo pod, Bench<?> bench) {
    PodBuilder twin = new PodBuilder(pod.pod()).editMetadata().withName(pod.name() + "-twin").withUid(pod.uid() + "-twin").endMetadata();
    return PodInfo.of(twin.build(), bench.handle().effectiveRequests());
  }

  static void assertSuccessOrReason(String method, @Nullable Status status) {
    if (status == null || status.isSkip() || status.isWait()) {
      throw new AssertionError(method + " returned " + status + ", but only SUCCESS lets the pod go on");
    }
    assertThat(status.isSuccess() || !status.message().isBlank()).withFailMessage("%s must give a reason for users", method).isTrue();
  }

  /** What is checked on a case. */
  @FunctionalInterface
  protected interface Check<P extends Plugin> {
    /** Throws when it does not hold. */
    void on(Bench<P> bench);
  }

  /** A plugin in a random cluster that it has seen. */
  protected final Bench<P> bench(RandomGenerator random) {
    return bench(random, unstarted -> {});
  }

  private Bench<P> bench(RandomGenerator random, Check<P> beforeStart) {
    RandomObjects objects = new RandomObjects(random, pod -> shapePod(pod, random), node -> shapeNode(node, random));
    FakeCache cache = objects.cache(random.nextInt(1, 8), random.nextInt(20));
    FakeHandle handle = new FakeHandle(cache);
    if (!usesStrictChecks()) {
      handle.allowPluginExceptions();
    }
    prepare(handle, random);
    otherObjects(random).forEach(object -> handle.objects(Wakeups.kindOf(object)).add(object));
    ClusterObjects.of(handle).start(this::objectsFor);
    P plugin = create(handle);
    handle.running(plugin);
    if (plugin instanceof SnapshotListener listener) {
      cache.listen(listener);
    }
    cache.snapshot();
    var bench = new Bench<>(plugin, handle, cache, objects, random);
    if (usesStrictChecks()) {
      Wakeups.listCachedObjects(bench);
    }
    beforeStart.on(bench);
    if (plugin instanceof LifecycleExtensions lifecycle) {
      lifecycle.start();
    }
    if (usesStrictChecks()) {
      handle.time().run();
    }
    return bench;
  }

  @Test
  void hasANameAndKindsThatNeverChange() {
    P plugin = create(new FakeHandle());
    assertThat(plugin.name()).isNotBlank().isEqualTo(plugin.name()).isEqualTo(create(new FakeHandle()).name());
    assertThat(plugin.reads()).isEqualTo(plugin.reads());
  }
}
