package io.berth.conformance.cluster;

import static java.util.Objects.requireNonNull;

import io.berth.simulator.KubeletOptions;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The command behind {@code conformance/cluster --failover}: two replicas, with more demand than the GPUs and a queue's limit allow. Each
 * leader is disturbed while the victims of a preemption for GPUs terminate, and a new replica then stands by.
 */
public final class FailoverChecks {
  private static final Duration SOON = Duration.ofMinutes(2);
  private static final Duration AFTER_RELEASE = Duration.ofSeconds(12);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(40);
  private static final Duration PAUSE = Duration.ofSeconds(30);
  /** Victims still terminate when a released Lease is taken, and are gone when an expired one is. */
  private static final Duration TERMINATION = Duration.ofSeconds(12);

  private final ControlledCluster stage;
  private final SharedCluster cluster;
  private final Checks checks;
  private final Deque<Replica> replicas = new ArrayDeque<>();
  private int started;
  private int rounds;

  /** A process, and its proxy if it has one. */
  private record Replica(BerthProcess process, @Nullable FaultProxy proxy) {}

  /** Disturbs the leader. The standby's time runs from the return. */
  private interface Disturbance {
    void apply(Replica leader) throws IOException, InterruptedException;
  }

  private FailoverChecks(ControlledCluster stage, Checks checks) {
    this.stage = stage;
    this.cluster = stage.cluster();
    this.checks = checks;
  }

  /** Runs the checks and ends the process; the arguments are those of {@link Main}. {@code SHORT} leaves out the pause and the cut. */
  public static void main(String[] args) throws IOException, InterruptedException {
    ControlledCluster.runAndExit(args, KubeletOptions.defaults().withTerminationDelay(TERMINATION),
        (stage, checks) -> new FailoverChecks(stage, checks).run(System.getenv("SHORT") == null));
  }

  private void run(boolean all) throws IOException, InterruptedException {
    if (all) {
      checks.check("failover: without rights on its Lease a replica exits with 2 and names them", this::lacksRights);
    }
    stage.grantLease();
    try (var load = new Load(stage)) {
      cluster.workload("Deployment", "batch", 14, "a", "medium", "cpu", 1);
      cluster.workload("Deployment", "render", 6, "b", "medium", "gpu", 1);
      load.every(Duration.ofSeconds(1), () -> load.replaceOneOf("batch", "render"));
      replicas.add(start(false));
      replicas.element().process.awaitLine("leading");
      BerthProcess stopped = round("stopped", false, AFTER_RELEASE, leader -> {
        leader.process.signal("TERM");
        leader.process.awaitLine("has been given back");
      }).process;
      checks.check("failover: the stopped leader exits with 0", () -> Checks.expectEquals(0, stopped.awaitEnd(), "exit status"));
      round("killed", all, AFTER_FAILURE, leader -> leader.process.close());
      if (all) {
        pause();
        BerthProcess cutOff = round("cut off", false, AFTER_FAILURE, leader -> requireNonNull(leader.proxy).cutOff()).process;
        checks.check("failover: the leader that was cut off exits with 1", () -> expectLoss(cutOff));
      }
      checks.check("failover: no node, device or limit was given twice", () -> load.expectNothingTwice(30));
    }
  }

  private void lacksRights() throws IOException, InterruptedException {
    try (var process = ControlledCluster.start(stage.berth(), "denied.log", "{resourceNamespace: default}", false)) {
      Checks.expectEquals(2, process.awaitEnd(), "exit status");
      Checks.expect(process.said().contains("grant get, create and update on leases"), process.said());
    }
  }

  private Replica start(boolean proxied) throws IOException {
    FaultProxy proxy = proxied ? new FaultProxy(stage.berth().kubeconfig()) : null;
    BerthProcess.Command command = proxy == null ? stage.berth() : proxy.reachedBy(stage.berth());
    return new Replica(ControlledCluster.start(command, "replica-" + ++started + ".log", "{}", false), proxy);
  }

  /** Starts a standby, begins a preemption, disturbs the leader, and returns that leader. */
  private Replica round(String what, boolean proxiedStandby, Duration limit, Disturbance disturbance)
      throws IOException, InterruptedException {
    String pool = "gpu" + ++rounds;
    Replica standby = start(proxiedStandby);
    replicas.add(standby);
    Replica leader = replicas.remove();
    cluster.node(pool + "-a", 0);
    cluster.node(pool + "-b", 0);
    cluster.workload("Deployment", pool + "-low", 4, "shop", "low", pool, 1);
    checks.check("failover: a standby is ready, and does not lead" + (proxiedStandby ? " or write" : ""), () -> standsBy(standby));
    checks.check("failover: the leader is " + what + " in a preemption, and the standby binds within " + limit.toSeconds() + " s", () -> {
      Checks.await(SOON, "the victims to run", () -> cluster.running().getOrDefault(pool + "-low", 0L) == 4);
      cluster.workload("Deployment", pool + "-high", 1, "shop", "high", pool, 2);
      Checks.await(SOON, "two evictions", () -> cluster.evictions().getOrDefault(pool + "-low", 0L) >= 2);
      disturbance.apply(leader);
      long start = System.nanoTime();
      awaitBinding(pool + "-probe");
      Duration took = Duration.ofNanos(System.nanoTime() - start);
      System.out.printf("        %.1f s until the first binding%n", took.toMillis() / 1000.0);
      Checks.expect(took.compareTo(limit) <= 0 && standby.process.said().contains("leading"), "the standby was late, or does not lead");
    });
    checks.check("failover: the preemptor gets its GPUs without further victims", () -> {
      Checks.await(SOON, "the preemptor", () -> cluster.running().containsKey(pool + "-high"));
      Checks.expectEquals(2L, cluster.evictions().getOrDefault(pool + "-low", 0L), "victims");
    });
    return leader;
  }

  private void standsBy(Replica standby) throws IOException, InterruptedException {
    standby.process.awaitReady();
    Checks.expectEquals(0.0, standby.process.metric("leader_election_master_status"), "the gauge");
    Checks.expectEquals(List.of(), standby.proxy == null ? List.of() : standby.proxy.writes(), "writes");
  }

  private void awaitBinding(String name) throws InterruptedException {
    Pod probe = stage.world().create(World.pod("default", name, SharedCluster.SCHEDULER, "0"));
    Checks.await(SOON, "a binding", () -> cluster.running().containsKey(SharedCluster.workloadOf(probe)));
  }

  private void pause() throws IOException, InterruptedException {
    var wakeAt = new AtomicLong();
    Set<String> older = new HashSet<>();
    Replica paused = round("paused", true, AFTER_FAILURE, leader -> {
      leader.process.signal("STOP");
      stage.world().pods("default").forEach(pod -> older.add(pod.getMetadata().getName()));
      wakeAt.set(System.nanoTime() + PAUSE.toNanos());
    });
    checks.check("failover: after 30 s the paused leader wakes, starts no write, and exits with 1", () -> {
      TimeUnit.NANOSECONDS.sleep(wakeAt.get() - System.nanoTime());
      FaultProxy proxy = requireNonNull(paused.proxy);
      int before = proxy.writes().size();
      paused.process.signal("CONT");
      expectLoss(paused.process);
      // A request that had passed the check may still leave. It cannot concern a pod that was created during the pause.
      List<String> late = proxy.writes().stream().skip(before).toList();
      System.out.printf("        %d writes after the pause%n", late.size());
      Checks.expect(late.stream().allMatch(write -> write.endsWith("/events") || older.stream().anyMatch(write::contains)), "" + late);
    });
  }

  private static void expectLoss(BerthProcess process) throws IOException, InterruptedException {
    Checks.expectEquals(1, process.awaitEnd(), "exit status");
    Checks.expect(process.said().contains("no longer the leader"), "it does not say why it ends");
  }
}
