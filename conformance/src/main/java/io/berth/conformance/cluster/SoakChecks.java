package io.berth.conformance.cluster;

import io.berth.simulator.KubeletOptions;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The command behind {@code conformance/cluster --soak}: 20 minutes of arrivals, departures, node flaps and resizes, with all features. */
public final class SoakChecks {
  private static final double MAX_HEAP_GROWTH = 1.25;
  private static final int MAX_MORE_THREADS = 10;

  private final ControlledCluster stage;
  private final Load load;
  private int flaps;
  private int resizes;

  private record Sample(double heap, double threads) {}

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
    TimeUnit.MINUTES.sleep(15);
    Sample late = sample(scheduler, "20");

    checks.check("soak: the heap after a collection has grown by at most a quarter since minute 5",
        () -> Checks.expect(late.heap <= early.heap * MAX_HEAP_GROWTH, "see the histograms, which --keep leaves"));
    checks.check("soak: there are at most ten more threads", () -> Checks.expect(late.threads <= early.threads + MAX_MORE_THREADS, "more"));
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
    double threads = scheduler.metric("jvm_threads_live_threads");
    double heap = scheduler.liveMebibytes(stage.berth().folder().resolve("heap-" + minute + ".txt"));
    System.out.printf("        minute %s: %.1f MiB after a collection, %.0f threads%n", minute, heap, threads);
    return new Sample(heap, threads);
  }
}
