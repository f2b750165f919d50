package io.berth.conformance.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The command behind {@code conformance/memory}: the memory of {@code berth run} and of kube-scheduler on a {@link PlayedCluster}. */
public final class MemoryChecks {
  private static final int PENDING = 1000;
  private static final int RETRIED_AT_A_TIME = 100;
  private static final Duration PATIENCE = Duration.ofMinutes(30);

  private MemoryChecks() {}

  /** Measures and ends the process. The arguments are the {@code berth} script, a folder, nodes, pods, and optionally kube-scheduler. */
  public static void main(String[] args) throws InterruptedException {
    var checks = new Checks(System.out);
    Path folder = Path.of(args[1]);
    int nodes = Integer.parseInt(args[2]);
    int pods = Integer.parseInt(args[3]);
    String task = " places " + PENDING + " pods beside " + pods + " on " + nodes + " nodes";
    PlayedQueues queues = System.getenv("QUEUES") == null ? null : new PlayedQueues(nodes, pods);
    String backlog = queues == null ? "" : ", and " + queues.waiting() + " jobs wait in " + queues.queues() + " queues";
    checks.check("Berth" + task + backlog, () -> {
      try (var cluster = new PlayedCluster(nodes, pods, queues);
          var berth = start(new BerthProcess.Command(Path.of(args[0]), kubeconfig(folder, cluster), folder), queues != null)) {
        place(cluster, berth.handle());
        awaitFirstAttempts(berth, queues == null ? 0 : queues.waiting());
        String resident = costOf(berth.handle());
        System.out.printf("        %s, %.0f MiB of heap after a collection%n", resident, berth.liveMebibytes(folder.resolve("heap.txt")));
      }
    });
    if (args.length > 4) {
      checks.check("kube-scheduler" + task, () -> upstream(args[4], folder, nodes, pods));
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  private static BerthProcess start(BerthProcess.Command berth, boolean withQueues) throws IOException {
    if (!withQueues) {
      return berth.start("default-scheduler", "berth.log");
    }
    Path config = Files.writeString(berth.folder().resolve("config.yaml"), """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles: [{schedulerName: default-scheduler, plugins: {multiPoint: {enabled: [{name: GpuCluster}]}}}]
        """);
    return berth.runAlone("berth.log", "--config", config.toString());
  }

  /** A job that its queue blocks before any cycle counts as gated. On a slow machine, some periodic retries are always under way. */
  private static void awaitFirstAttempts(BerthProcess berth, int waiting) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (waiting > 0 && pendingIn("unschedulable", berth) + pendingIn("gated", berth) < waiting - RETRIED_AT_A_TIME) {
      Checks.expect(System.nanoTime() < deadline, "not all waiting jobs were tried");
      TimeUnit.SECONDS.sleep(2);
    }
  }

  private static double pendingIn(String queue, BerthProcess berth) throws IOException, InterruptedException {
    return berth.metric("scheduler_pending_pods{queue=\"" + queue + "\"");
  }

  private static void upstream(String program, Path folder, int nodes, int pods) throws IOException, InterruptedException {
    try (var cluster = new PlayedCluster(nodes, pods)) {
      Process process = new ProcessBuilder(program, "--kubeconfig=" + kubeconfig(folder, cluster), "--leader-elect=false",
          "--secure-port=0", "--kube-api-qps=5000", "--kube-api-burst=5000", "--kube-api-content-type=application/json")
          .redirectErrorStream(true).redirectOutput(folder.resolve("kube-scheduler.log").toFile()).start();
      try {
        place(cluster, process.toHandle());
        System.out.println("        " + costOf(process.toHandle()));
      } finally {
        process.destroyForcibly();
      }
    }
  }

  private static Path kubeconfig(Path folder, PlayedCluster cluster) throws IOException {
    return Files.writeString(folder.resolve("kubeconfig"), FaultProxy.kubeconfig(cluster.port()));
  }

  private static void place(PlayedCluster cluster, ProcessHandle scheduler) throws InterruptedException {
    cluster.addPendingPods(PENDING);
    Checks.await(PATIENCE, "the bindings", () -> cluster.bound() == PENDING || !scheduler.isAlive());
    Checks.expect(scheduler.isAlive(), "it has ended after " + cluster.bound() + " bindings");
  }

  /** Returns the process's time, and its peak of resident memory as Linux reports it. */
  private static String costOf(ProcessHandle scheduler) throws IOException {
    String peak = Files.readString(Path.of("/proc/" + scheduler.pid() + "/status")).replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1");
    long seconds = scheduler.info().totalCpuDuration().orElseThrow().toSeconds();
    return seconds + " processor seconds, at most " + Long.parseLong(peak) / 1024 + " MiB resident";
  }
}
