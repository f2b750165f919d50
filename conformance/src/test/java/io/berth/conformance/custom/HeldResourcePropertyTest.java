package io.berth.conformance.custom;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.SeededCases;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random rounds on two racks, whose drives are wiped some time after their pods. In each round a pod may end, and one job arrives. Rivals
 * that evict nothing and crashes may follow. The checks read only the cluster's pods, leases and events.
 *
 * <ul>
 *   <li>No pool is ever overfilled.
 *   <li>If a round has evicted a pod, its job runs without further evictions. None is evicted for a lone pod that only awaits a wipe.
 *   <li>When all pods are gone, every drive can be had again.
 * </ul>
 */
final class HeldResourcePropertyTest {
  private static final int CASES = Integer.getInteger("counted.cases", 1);
  private static final int ROUNDS = 8;
  private static final int CPUS = 4;
  private static final List<String> NODES = List.of("a0", "a1", "b0", "b1");
  private static final List<Drives> SCOPES = List.of(Drives.values());
  private static final Duration TICK = ofSeconds(10);

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void nothingIsOverfilledEvictedInVainOrLeaked(Drives drives) {
    SeededCases.of(CASES).check(random -> {
      boolean withQueues = drives == SCOPES.get(random.nextInt(SCOPES.size())); // each seed has them in one scope
      NodeFixture[] nodes = NODES.stream()
          .map(name -> node(name).cpu(Integer.toString(CPUS)).hostname().label(Drives.RACK, name.substring(0, 1)))
          .toArray(NodeFixture[]::new);
      Scenario scenario = withQueues
          ? GpuCluster.withNodes(nodes).with(KaiQueue.of("owner", "").withQuota("cpu", 16_000),
              KaiQueue.of("guest", "").withQuota("cpu", 0))
          : Scenario.withNodes(nodes)
              .kubelets(kubelets -> kubelets.withTerminationDelay(ofMinutes(1)).withRunTime(pod -> Optional.empty()));
      drives.addTo(scenario.inThisOrderOnly().withPodGroups().withStoredState(), capacityOf(drives), ofSeconds(random.nextInt(1, 150)))
          .then(stage -> new History(stage, drives, random).play()).run();
    });
  }

  private static int capacityOf(Drives drives) {
    return switch (drives) {
      case IN_CLUSTER -> 8;
      case IN_RACKS -> 4;
      case ON_NODES -> 3;
    };
  }

  private record History(Stage stage, Drives drives, RandomGenerator random) {
    void play() {
      for (int round = 0; round < ROUNDS; round++) {
        playRound("r" + round, round);
      }
      pods().forEach(stage.cluster()::remove);
      pass(ofMinutes(3));
      assertThat(leases()).as("leases after the last wipe").isEmpty();
      NODES.stream().map(this::poolOf).distinct().forEach(pool -> stage.create(
          pod("whole-" + pool).label(GpuCluster.QUEUE, "owner").label(Drives.LABEL, Integer.toString(capacityOf(drives))).cpu("1").obj()));
      pass(ofMinutes(5));
      assertThat(pending()).as("pods that each need a whole pool of the empty cluster").isEmpty();
    }

    private void playRound(String name, int round) {
      List<Pod> singles = pods().stream().filter(pod -> !pod.getMetadata().getName().contains("-m")).toList();
      if (!singles.isEmpty() && random.nextInt(3) == 0) {
        stage.cluster().remove(singles.get(random.nextInt(singles.size())));
        stage.world().advance(Duration.ZERO);
      }
      int evictedBefore = Remedy.victims(stage).size();
      String queue = random.nextInt(ROUNDS) < round ? "owner" : "guest";
      List<Pod> job = createJob(name, queue, 1 + random.nextInt(round + 1));
      int rivals = random.nextInt(3);
      boolean needsNoVictim = job.size() == 1 && rivals == 0 && fitsAfterWipes(job.get(0));
      pass(TICK);
      List<String> firstVictims = victimsSince(evictedBefore);
      for (int i = 0; i < rivals; i++) {
        pass(TICK.multipliedBy(random.nextInt(4)));
        stage.create(randomPod(name + "-rival" + i, "guest", 0).obj());
      }
      if (random.nextInt(3) == 0) {
        pass(TICK.multipliedBy(random.nextInt(1, 8)));
        stage.crashScheduler().startScheduler();
      }
      pass(ofMinutes(8));

      List<String> victims = victimsSince(evictedBefore);
      if (!firstVictims.isEmpty()) {
        assertThat(victims).as("the victims of %s, whose first ones were enough", name).isEqualTo(firstVictims);
      }
      if (!victims.isEmpty()) {
        assertThat(needsNoVictim).as("%s only had to wait, but %s were evicted", name, victims).isFalse();
        assertThat(pending()).as("waiting after the eviction of %s", victims)
            .doesNotContainAnyElementsOf(job.stream().map(pod -> pod.getMetadata().getName()).toList());
      }
      pods().stream().filter(pod -> Drives.nodeOf(pod).isEmpty()).forEach(stage.cluster()::remove);
    }

    /** Returns jobs, not pods, because the rest of a gang that has lost a member is evicted a little later. */
    private List<String> victimsSince(int earlier) {
      return Remedy.victims(stage).stream().skip(earlier).map(pod -> pod.replaceFirst("-m\\d$", "")).distinct().toList();
    }

    private List<Pod> createJob(String name, String queue, int priority) {
      List<Pod> pods = new ArrayList<>();
      if (random.nextInt(4) == 0) {
        stage.create(podGroup(name, 2).priority(priority).obj());
        List.of("-m0", "-m1").forEach(member -> pods.add(randomPod(name + member, queue, priority).podGroupName(name).obj()));
      } else {
        pods.add(randomPod(name, queue, priority).obj());
      }
      pods.forEach(stage::create);
      return pods;
    }

    private PodFixture randomPod(String name, String queue, int priority) {
      return pod(name).priority(priority).cpu(Integer.toString(random.nextInt(1, 3))).label(GpuCluster.QUEUE, queue).restartPolicy("Never")
          .label(Drives.LABEL, Integer.toString(random.nextInt(4))).terminationGracePeriodSeconds(random.nextInt(40));
    }

    /** Only the last tick is followed by the world's costly checks of a step. */
    private void pass(Duration time) {
      Instant start = stage.world().time().now();
      Instant end = start.plus(time);
      for (Instant tick = start.plus(TICK); !tick.isAfter(end); tick = tick.plus(TICK)) {
        while (stage.world().step(tick)) {
          // one event after the other
        }
        attachDrives();
      }
      stage.world().advance(Duration.between(stage.world().time().now(), end));
    }

    private void attachDrives() {
      Drives.attach(stage);
      Map<String, Long> byPool = new HashMap<>();
      leases().forEach(lease -> byPool.merge(poolOf(lease.getData().get("node")), Drives.amount(lease.getData()), Long::sum));
      byPool.forEach((pool, used) -> assertThat(used).as("drives of %s", pool).isLessThanOrEqualTo(capacityOf(drives)));
    }

    private boolean fitsAfterWipes(Pod pod) {
      List<Pod> placed = pods().stream().filter(other -> !Drives.nodeOf(other).isEmpty()).toList();
      return NODES.stream().anyMatch(node -> {
        long cpus = placed.stream().filter(other -> Drives.nodeOf(other).equals(node)).mapToLong(History::cpusOf).sum();
        long used = placed.stream().filter(other -> poolOf(Drives.nodeOf(other)).equals(poolOf(node))).mapToLong(History::drivesOf).sum();
        return cpus + cpusOf(pod) <= CPUS && used + drivesOf(pod) <= capacityOf(drives);
      });
    }

    private static long cpusOf(Pod pod) {
      return pod.getSpec().getContainers().get(0).getResources().getRequests().get("cpu").getNumericalAmount().longValueExact();
    }

    private static long drivesOf(Pod pod) {
      return Drives.amount(pod.getMetadata().getLabels());
    }

    private String poolOf(String node) {
      return switch (drives) {
        case IN_CLUSTER -> "cluster";
        case IN_RACKS -> node.substring(0, 1);
        case ON_NODES -> node;
      };
    }

    private List<Pod> pods() {
      return stage.cluster().list(ResourceKind.PODS);
    }

    private List<String> pending() {
      return pods().stream().filter(pod -> Drives.nodeOf(pod).isEmpty()).map(pod -> pod.getMetadata().getName()).toList();
    }

    private List<ConfigMap> leases() {
      return stage.cluster().list(Drives.LEASES.kind(), "drives");
    }
  }
}
