package io.berth.conformance.cluster;

import io.berth.simulator.KubeletOptions;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The command behind {@code conformance/cluster --soak}: 20 minutes of arrivals, departures, node flaps and resizes, with all features. */
public final class SoakChecks {
  private static final double MAX_HEAP_GROWTH = 1.25;
  private static final int MAX_MORE_THREADS = 10;

  private final ControlledCluster stage;
  private final Load load;
  private int flaps;
  private int resizes;

  private record Sample(double heap, List<String> threads) {}

  private SoakChecks(ControlledCluster stage, Load load) {
    this.stage = stage;
    this.load = load;
  }

  /** Runs the checks and ends the process; the arguments are those of {@link Main}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    KubeletOptions kubelets =
        KubeletOptions.defaults().withTerminationDelay(Duration.ofSeconds(4)).withRunTime(KubeletOptions.ofJobs(Duration.ofSeconds(8)));
    ControlledCluster.runAndExit(args, kubelets, (stage, checks) -> {
      stage.grantLease();
      try (var load = new Load(stage);
          var scheduler = ControlledCluster.start(stage.berth(), "soak.log", ControlledCluster.PATIENT_ELECTION, true)) {
        new SoakChecks(stage, load).run(scheduler, checks);
      }
    });
  }

  private void run(BerthProcess scheduler, Checks checks) throws IOException, InterruptedException {
    stage.cluster().node(Load.RESIZED + "-1", 5);
    stage.cluster().workload("Deployment", "db", 1, "shop", "high", Load.RESIZED, 1);
    stage.cluster().workload("Deployment", "cache", 3, "shop", "low", Load.RESIZED, 1);
    scheduler.awaitLine("leading");
    load.startMixed(Duration.ofSeconds(3));
    load.every(Duration.ofSeconds(2), () -> load.replaceOneOf("batch", "render", "web"));
    load.every(Duration.ofSeconds(10), this::flap);
    load.every(Duration.ofSeconds(15), this::resize);

    TimeUnit.MINUTES.sleep(5);
    Sample early = sample(scheduler, "5");
    TimeUnit.MINUTES.sleep(14);
    Sample late = sample(scheduler, "20");

    checks.check("soak: the heap after a collection has grown by at most a quarter since minute 5",
        () -> Checks.expect(late.heap <= early.heap * MAX_HEAP_GROWTH, "see the histograms, which --keep leaves"));
    checks.check("soak: at most ten more threads stay", () -> Checks.expect(late.threads.size() <= early.threads.size() + MAX_MORE_THREADS,
        "minute 5 had " + early.threads + ", minute 20 " + late.threads));
    checks.check("soak: resizes have preempted",
        () -> Checks.expect(scheduler.metric("scheduler_resize_preemption_victims_count") > 0, "none did"));
    checks.check("soak: no node, device or limit was given twice", () -> load.expectNothingTwice(300));
  }

  /** In turn: a node is cordoned, another is added, the first is opened again, and the other is deleted. */
  private void flap() throws InterruptedException {
    String spare = "spare-" + flaps / 4;
    switch (flaps++ % 4) {
      case 1 -> stage.cluster().node(spare, 4);
      case 3 -> stage.world().client().nodes().withName(spare).delete();
      default -> stage.world().client().nodes().withName("cpu-2")
          .edit(node -> node.edit().editSpec().withUnschedulable(flaps % 4 == 1).endSpec().build());
    }
  }

  /** At 3 CPUs the pod's resize is deferred until a neighbour is preempted. */
  private void resize() {
    String cpu = resizes++ % 2 == 0 ? "3" : "1";
    load.anyRunning("db").ifPresent(running -> stage.world().client().pods().inNamespace("default")
        .withName(running.getMetadata().getName()).subresource("resize")
        .edit(pod -> pod.edit().editSpec().editFirstContainer().editResources()
            .addToRequests("cpu", new Quantity(cpu)).endResources().endContainer().endSpec().build()));
  }

  private Sample sample(BerthProcess scheduler, String minute) throws IOException, InterruptedException {
    List<String> threads = lastingThreads(scheduler);
    double heap = scheduler.liveMebibytes(stage.berth().folder().resolve("heap-" + minute + ".txt"));
    System.out.printf("        minute %s: %.1f MiB after a collection, %d lasting threads%n", minute, heap, threads.size());
    return new Sample(heap, threads);
  }

  /**
   * Returns the names of the threads that are there both now and 45 s later. Each watch has a thread only for 5 s after an event, so one
   * count is up to 25 higher when the API server has just sent its bookmarks. Idle workers end after 30 s.
   */
  private static List<String> lastingThreads(BerthProcess scheduler) throws IOException, InterruptedException {
    Map<Long, String> threads = scheduler.threads();
    TimeUnit.SECONDS.sleep(45);
    threads.keySet().retainAll(scheduler.threads().keySet());
    return threads.values().stream().sorted().toList();
  }
}
