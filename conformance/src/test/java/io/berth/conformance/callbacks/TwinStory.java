package io.berth.conformance.callbacks;

import static io.berth.conformance.GpuCluster.GPU;
import static io.berth.conformance.GpuCluster.QUEUE;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.replicaSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.conformance.opsche.PaperSettings;
import io.berth.dynamicresources.DeviceHolds;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.FeatureGates;
import io.berth.framework.GroupSortPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.PreemptorEligibility;
import io.berth.framework.Profile;
import io.berth.framework.QueueSortPlugin;
import io.berth.framework.VictimEligibility;
import io.berth.framework.VictimOrder;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.EvictionLimits;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.usage.Usage;
import io.berth.opsche.Opsche;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.solver.Solver;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.preemption.PreemptionRules;
import io.berth.preemption.internal.PreemptionAccess;
import io.berth.preemption.internal.PreemptionObserver;
import io.berth.profile.DefaultProfile;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.FairShareObserver;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.StaleGangEviction;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerBuilder;
import io.berth.scheduler.SchedulerInvariants;
import io.berth.scheduler.SchedulingObserver;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.RefusalKind;
import io.berth.services.internal.waiting.Remedy;
import io.berth.services.internal.waiting.WaitText;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.KubeletOptions;
import io.berth.simulator.SimulatedKubelet;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.WriteInterceptor;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.simulator.controllers.ResourceClaimController;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.DeviceFixtures;
import io.berth.testkit.Fixtures;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One scheduler with {@link BrokenCode}, in which the same things happen to two sets of pods, {@code odd} and {@code good}. Each set has its
 * own nodes and queues. The odd pods come first, so that they are in the way.
 */
final class TwinStory {
  /** The pods of each set that run in the end, by a preemption for a device, a reclaim, a plan, and as gangs. */
  static final List<String> WINNERS = List.of("urgent", "owner", "large", "member-1", "member-2", "late-1", "late-2");
  /** More events than this within one second are a busy loop. */
  private static final int BUSY_LOOP = 1500;
  private static final List<String> SETS = List.of("odd", "good");
  private static final ResourceKind<ConfigMap> CONFIG_MAPS = ResourceKind.of(ConfigMap.class);

  final List<String> evicted = new ArrayList<>();
  /** The plugins in whose names the broken code's exception was reported. */
  final Set<String> blamed = new TreeSet<>();
  final List<String> violations = new ArrayList<>();
  private final VirtualTime time = VirtualTime.startingAt(Instant.parse("2026-01-01T00:00:00Z"), BUSY_LOOP);
  /** The first deletion of each preemption's victim fails, so that the victim is spared once. */
  private final WriteInterceptor faults = WriteFault.firstOf(SETS.stream().map(set -> WriteFault.failing().on(Verb.DELETE)
      .ofKind(ResourceKind.PODS).when(request -> request.name().equals(set + "-low")).atMost(1)).toList());
  final InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).writeInterceptor(faults).build();
  private final BrokenCode code;
  private Scheduler scheduler;
  private Handle handle;
  private EventSink<?> ownWatch;

  TwinStory(BrokenCode code) {
    this.code = code;
    KubeletOptions kubelets = KubeletOptions.defaults().withTerminationDelay(Duration.ofSeconds(10)).withRunTime(pod -> Optional.empty());
    new SimulatedKubelet(cluster, time, time.executor(), kubelets).start();
    ResourceClaimController.on(time, cluster).start();
    ReplicaSetController.on(time, cluster).start();
    cluster.register(CONFIG_MAPS);
    cluster.register(KaiQueue.KIND);
    cluster.create(DeviceFixtures.deviceClass("gpu"));
  }

  Scheduler startScheduler() {
    var rules = new PreemptionRules(code.as(PreemptorEligibility.class), VictimEligibility.ALL, code.as(VictimOrder.class));
    Profile.Builder profile = DefaultProfile.profile().toBuilder()
        .enableBefore(PrioritySort.NAME, new Profile.EnabledPlugin(BrokenCode.PLUGIN, code.factory(this::listen), 1))
        .disable(PrioritySort.NAME)
        .replace(DefaultPreemption.NAME,
            PreemptionAccess.get().factory(DefaultPreemptionArgs.DEFAULT, rules, code.as(PreemptionObserver.class)))
        .enable(QueueCapacity.NAME, QueueCapacity.factory())
        .enable(FairShare.NAME,
            given -> ((FairShare) FairShare.factory(Map.of("defaultReclaimMinRuntime", "0s")).create(given))
                .observedBy(code.as(FairShareObserver.class)))
        .enable(Backfill.NAME, Backfill.factory(Map.of("holdAfter", "10s")))
        .enable(StaleGangEviction.NAME, StaleGangEviction.factory(Map.of("stalenessGracePeriod", "10s")))
        .enable(Opsche.NAME, Opsche.factory(PaperSettings.args().build(), code.as(Solver.class), code.as(PlanObserver.class)));
    if (code.breaks(QueueSortPlugin.class) || code.breaks(GroupSortPlugin.class)) {
      profile.disableAt(ExtensionPoint.QUEUE_SORT, FairShare.NAME);
    }
    FeatureGates gates = FeatureGates.defaults().with(FeatureGates.DRA_PREEMPTION, true);
    SchedulerBuilder builder = Scheduler.builder().cluster(cluster).watches(this::watch).profile(profile.build()).featureGates(gates)
        .random(new Random(1)).observer(observer()).singleThreaded(time, time.executor());
    scheduler = (code.breaks(EffectiveRequests.class) ? builder.effectiveRequests(code.as(EffectiveRequests.class)) : builder).build();
    scheduler.room().addListener(new RoomListener() {
      @Override
      public void evicted(Reservation reservation, RoomRequest.Victim victim) {
        evicted.add(victim.pod().name());
      }
    });
    scheduler.start();
    time.advance(Duration.ZERO);
    return scheduler;
  }

  private <T extends HasMetadata> ClusterEvents.Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
    ownWatch = kind.equals(CONFIG_MAPS) ? sink : ownWatch;
    return cluster.watch(kind, sink);
  }

  private SchedulingObserver observer() {
    return code.breaks(SchedulingObserver.class) ? code.as(SchedulingObserver.class) : new SchedulingObserver() {
      @Override
      public void pluginThrew(String plugin, Throwable exception) {
        if (exception.equals(code.exception)) {
          blamed.add(plugin);
        }
      }
    };
  }

  private void listen(Handle given) {
    handle = given;
    given.informer(ResourceKind.PODS).addHandler(code.as(ResourceEventHandler.class));
    given.informer(ResourceKind.NODES).addHandler(code.as(ResourceEventHandler.class));
    given.<String>usage(code.as(Function.class)).addListener(code.as(Usage.Listener.class));
    given.nodeChanges().addListener(code.as(NodeChanges.Listener.class));
    given.room().addListener(code.as(RoomListener.class));
    DeviceHolds.of(given).addListener(code.as(DeviceHolds.Listener.class));
    given.every(Duration.ofMinutes(1), code.as(Runnable.class));
    given.timers().schedule(Duration.ofSeconds(1), code.as(Runnable.class));
    given.workExecutor().execute(code.as(Runnable.class));
    given.schedulingExecutor().execute(code.as(Runnable.class));
  }

  void play() {
    startScheduler();
    watchAnotherKind();
    forBoth(this::fillNodes, 5);
    forBoth(this::demandRoom, 5);
    scheduler.close();
    startScheduler();
    pass(60);
    forBoth(this::demandMore, 60);
    forBoth(this::withdraw, 60);
    if (code.breaks(RoomListener.class)) {
      evictInVain();
    }
    if (code.breaks(SchedulingObserver.class)) {
      inTask(() -> SchedulerServices.of(handle).refusals.record(handle.pod("default/odd-refused"), Remedy.RECLAIM,
          Refusal.of(RefusalKind.INVALID_QUEUE, "", WaitText.of("A reason that changes between two cycles."))));
      pass(60);
      inTask(() -> handle.podGroups().changed("a source that does not exist", "")); // reaches pluginThrew
      cluster.remove(cluster.pod("odd-refused"));
      pass(1);
    }
    scheduler.close();
    time.advance(Duration.ZERO);
  }

  private void watchAnotherKind() {
    inTask(() -> handle.watch(CONFIG_MAPS.all(), code.as(EventSink.class)));
    ConfigMap map = cluster.create(new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName("map").endMetadata().build());
    cluster.remove(cluster.update(map.edit().addToData("key", "value").build()));
    ownWatch.interrupted(new WatchFailure(CONFIG_MAPS, WatchFailure.Reason.UNREACHABLE, "no route"));
    ownWatch.resumed();
    inTask(() -> handle.nodeChanges().allChanged());
  }

  private void fillNodes(String set) {
    for (String name : List.of("device", "shared", "held", "plan-1", "plan-2", "gang-1", "gang-2")) {
      NodeFixture node = node(set + "-" + name).label("pool", set + "-" + name.replaceAll("-.", "")).cpu("8").pods(20);
      cluster.create((name.equals("shared") ? node.resource(GPU, "8") : node).obj());
    }
    cluster.createAll(List.of(GpuCluster.queue(set + "-owners", 8), GpuCluster.queue(set + "-guests", 0),
        DeviceFixtures.slice(set + "-device", "gpu-0"), DeviceFixtures.claim(set + "-low", "gpu", 1),
        DeviceFixtures.claim(set + "-urgent", "gpu", 1)));
    create(pod(set, "low", "device").claims(set + "-low"),
        pod(set, "bystander", "device").on(set + "-device"),
        pod(set, "guest", "shared").res(GPU, "8").label(QUEUE, set + "-guests").on(set + "-shared"),
        pod(set, "blocker", "held").cpu("6").on(set + "-held"),
        pod(set, "scored", "gang"), member(set, "broken-1", "gang"), member(set, "broken-2", "gang"));
    String web = set + "-web";
    Pod replica =
        pod(set, "web", "plan").cpu("4").label("app", web).restartPolicy("Always").ownerReference("apps/v1", "ReplicaSet", web).obj();
    for (String number : List.of("-1", "-2")) {
      cluster.create(replica.edit().editMetadata().withName(web + number).withUid(null).endMetadata()
          .editSpec().withNodeName(set + "-plan" + number).endSpec().build());
    }
    cluster.create(replicaSet(web, 2, "app", web).edit().editSpec().withNewTemplate()
        .withNewMetadata().addToLabels("app", web).endMetadata().withSpec(replica.getSpec()).endTemplate().endSpec().build());
  }

  private void demandRoom(String set) {
    create(pod(set, "urgent", "device").priority(10).cpu("8").claims(set + "-urgent"),
        pod(set, "owner", "shared").res(GPU, "8").label(QUEUE, set + "-owners"));
  }

  private void demandMore(String set) {
    create(pod(set, "large", "plan").cpu("8"), member(set, "member-1", "gang"), member(set, "member-2", "gang"),
        member(set, "late-1", "held").cpu("4"), member(set, "late-2", "held").cpu("4"),
        pod(set, "refused", "gang").label(QUEUE, set + "-guests"), pod(set, "slow", "gang"));
  }

  private void withdraw(String set) {
    String refused = "default/" + set + "-refused";
    inTask(() -> scheduler.explainRejections(refused));
    inTask(() -> handle.room().victimRules(EvictionCause.PREEMPTION, handle.pod(refused)).signature());
    Stream.of("blocker", "slow", "broken-1").forEach(name -> cluster.remove(cluster.pod(set + "-" + name)));
  }

  /** Makes a request that is only reported, and three that are given up after their evictions, which applies the brake. */
  private void evictInVain() {
    for (int round = 0; round < 4; round++) {
      var limits = new EvictionLimits(0, round == 0);
      inTask(() -> {
        PodInfo victim = scheduler.updateSnapshot().nodes().stream().flatMap(node -> node.pods().stream())
            .filter(pod -> pod.name().startsWith("odd-web")).findFirst().orElseThrow();
        handle.room().open(RoomRequest.builder(BrokenCode.PLUGIN, EvictionCause.RECLAIM).limits(limits)
            .place(handle.pod("default/odd-refused"), victim.nodeName()).evict(victim, "").build(), code.as(RoomListener.class));
      });
      pass(60);
    }
    pass(600);
  }

  private static PodFixture pod(String set, String name, String pool) {
    return Fixtures.pod(set + "-" + name).nodeSelector("pool", set + "-" + pool).restartPolicy("Never").terminationGracePeriodSeconds(30);
  }

  private static PodFixture member(String set, String name, String pool) {
    return pod(set, name, pool).label(BrokenCode.GANG_LABEL, set + "-" + name.replaceAll("-.", ""));
  }

  private void create(PodFixture... pods) {
    Stream.of(pods).map(PodFixture::obj).forEach(cluster::create);
  }

  private void forBoth(Consumer<String> step, int seconds) {
    SETS.forEach(step);
    pass(seconds);
  }

  private void inTask(Runnable task) {
    scheduler.schedulingExecutor().execute(task);
    time.advance(Duration.ZERO);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      long before = time.eventsRun();
      time.advance(Duration.ofSeconds(1));
      assertThat(time.eventsRun() - before).as("events in one second").isLessThan(BUSY_LOOP);
    }
    violations.addAll(SchedulerInvariants.violations(scheduler));
  }
}
