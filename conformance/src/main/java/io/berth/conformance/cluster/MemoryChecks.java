package io.berth.conformance.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The command behind {@code conformance/memory}: the memory of {@code berth run} and of kube-scheduler on a {@link PlayedCluster}. */
public final class MemoryChecks {
  private static final int PENDING = 1000;
  private static final Duration PATIENCE = Duration.ofMinutes(15);

  private MemoryChecks() {}

  /** Measures and ends the process. The arguments are the {@code berth} script, a folder, nodes, pods, and optionally kube-scheduler. */
  public static void main(String[] args) throws InterruptedException {
    var checks = new Checks(System.out);
    Path folder = Path.of(args[1]);
    int nodes = Integer.parseInt(args[2]);
    int pods = Integer.parseInt(args[3]);
    String task = " places " + PENDING + " pods beside " + pods + " on " + nodes + " nodes";
    checks.check("Berth" + task, () -> {
      try (var cluster = new PlayedCluster(nodes, pods);
          var berth = new BerthProcess.Command(Path.of(args[0]), kubeconfig(folder, cluster), folder)
              .start("default-scheduler", "berth.log")) {
        String resident = place(cluster, berth.handle());
        System.out.printf("        %s, %.0f MiB of heap after a collection%n", resident, berth.liveMebibytes(folder.resolve("heap.txt")));
      }
    });
    if (args.length > 4) {
      checks.check("kube-scheduler" + task, () -> upstream(args[4], folder, nodes, pods));
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  private static void upstream(String program, Path folder, int nodes, int pods) throws IOException, InterruptedException {
    try (var cluster = new PlayedCluster(nodes, pods)) {
      Process process = new ProcessBuilder(program, "--kubeconfig=" + kubeconfig(folder, cluster), "--leader-elect=false",
          "--secure-port=0", "--kube-api-qps=5000", "--kube-api-burst=5000", "--kube-api-content-type=application/json")
          .redirectErrorStream(true).redirectOutput(folder.resolve("kube-scheduler.log").toFile()).start();
      try {
        System.out.println("        " + place(cluster, process.toHandle()));
      } finally {
        process.destroyForcibly();
      }
    }
  }

  private static Path kubeconfig(Path folder, PlayedCluster cluster) throws IOException {
    return Files.writeString(folder.resolve("kubeconfig"), FaultProxy.kubeconfig(cluster.port()));
  }

  /** Returns the process's peak of resident memory, as Linux reports it. */
  private static String place(PlayedCluster cluster, ProcessHandle scheduler) throws IOException, InterruptedException {
    cluster.addPendingPods(PENDING);
    Checks.await(PATIENCE, "the bindings", () -> cluster.bound() == PENDING || !scheduler.isAlive());
    Checks.expect(scheduler.isAlive(), "it has ended after " + cluster.bound() + " bindings");
    String peak = Files.readString(Path.of("/proc/" + scheduler.pid() + "/status")).replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1");
    long seconds = scheduler.info().totalCpuDuration().orElseThrow().toSeconds();
    return seconds + " processor seconds, at most " + Long.parseLong(peak) / 1024 + " MiB resident";
  }
}
