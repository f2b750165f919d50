package io.berth.conformance.cluster;

import io.berth.simulator.KubeletOptions;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The command behind {@code conformance/cluster --turns}: a gang needs two whole nodes, on which small pods come and go. Each node also has
 * a long pod, which the check ends after it has killed the leader.
 */
public final class TurnChecks {
  private static final Duration SOON = Duration.ofMinutes(2);
  private static final String HELD = "room is held for this job on ";

  private final ControlledCluster stage;
  private final SharedCluster cluster;

  private TurnChecks(ControlledCluster stage) {
    this.stage = stage;
    this.cluster = stage.cluster();
  }

  /** Runs the checks and ends the process; the arguments are those of {@link Main}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    ControlledCluster.runAndExit(args, KubeletOptions.defaults().withRunTime(TurnChecks::runTime),
        (stage, checks) -> new TurnChecks(stage).run(checks));
  }

  /** Small pods run for 4 to 9 s, so that they do not end together. */
  private static Optional<Duration> runTime(Pod pod) {
    return SharedCluster.workloadOf(pod).equals("small")
        ? Optional.of(Duration.ofSeconds(4 + Math.floorMod(pod.getMetadata().getName().hashCode(), 6)))
        : Optional.empty();
  }

  private void run(Checks checks) throws IOException, InterruptedException {
    stage.grantLease();
    cluster.node("cpu-1", 4);
    cluster.node("cpu-2", 4);
    try (BerthProcess leader = start("leader.log")) {
      leader.awaitLine("leading");
      try (BerthProcess standby = start("standby.log")) {
        standby.awaitReady();
        checks.check("turns: small pods pass the gang until room is held for it", this::holdRoom);
        checks.check("turns: the leader is killed, and the new one lets no small pod into the held room", () -> failOver(leader, standby));
        checks.check("turns: the gang starts when the long pods have ended, and no pod was evicted", this::startGang);
      }
    }
  }

  private BerthProcess start(String log) throws IOException {
    Path config = Files.writeString(stage.berth().folder().resolve(log + ".yaml"), """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        leaderElection: {leaderElect: true, leaseDuration: 30s, renewDeadline: 25s}
        profiles:
          - schedulerName: berth
            plugins:
              multiPoint:
                enabled: [{name: QueueCapacity}, {name: FairShare}, {name: Backfill}]
            pluginConfig: [{name: Backfill, args: {holdAfter: 20s}}]
        """);
    return stage.berth().launch(log, "run", "--config", config.toString(), "--port", "0");
  }

  private void holdRoom() throws InterruptedException {
    job("long-1", 1, 1, "kubernetes.io/hostname: cpu-1", 1, "");
    job("long-2", 1, 1, "kubernetes.io/hostname: cpu-2", 1, "");
    Checks.await(SOON, "the long pods", () -> bound("long-1").size() + bound("long-2").size() == 2);
    job("small", 9, 10_000, "", 1, "");
    Checks.await(SOON, "full nodes", () -> bound("small").size() >= 6);
    job("train", 2, 2, "", 4, "kai.scheduler/batch-min-member: '2'");
    int before = bound("small").size();
    Checks.await(SOON, "the gang's condition", () -> reports("train", HELD));
    Checks.expect(bound("small").size() > before, "no small pod has passed the gang");
    Checks.await(SOON, "the running small pods to end",
        () -> bound("small").stream().allMatch(pod -> "Succeeded".equals(pod.getStatus().getPhase())));
    Checks.await(SOON, "the small pods' condition", () -> reports("small", "held for gang default/train"));
  }

  private void failOver(BerthProcess leader, BerthProcess standby) throws IOException, InterruptedException {
    int before = bound("small").size();
    leader.close();
    standby.awaitLine("leading");
    job("probe", 1, 1, "", 0, "");
    Checks.await(SOON, "a binding by the new leader", () -> bound("probe").size() == 1);
    TimeUnit.SECONDS.sleep(10); // the longest backoff of a small pod
    Checks.expectEquals(before, bound("small").size(), "small pods that were ever bound");
    Checks.expect(reports("train", HELD), "the gang's condition no longer names the held room");
    String waiting = standby.get("/waiting/default/" + pods("train").get(0).getMetadata().getName());
    Checks.expect(waiting.contains("\"queue\":\"lab\"") && waiting.contains("\"gang\":\"Job default/train\"") && waiting.contains(HELD),
        waiting);
    Checks.expect(standby.metric("berth_oldest_waiting_job_age_seconds") > 30, "the age of the oldest job began again");
  }

  private void startGang() throws InterruptedException {
    int before = bound("small").size();
    for (String job : List.of("long-1", "long-2")) {
      stage.world().client().resource(bound(job).get(0))
          .editStatus(pod -> pod.edit().editStatus().withPhase("Succeeded").endStatus().build());
    }
    Checks.await(SOON, "the gang", () -> bound("train").size() == 2);
    Checks.expectEquals(before, bound("small").size(), "small pods that were ever bound");
    Checks.expectEquals(Map.of(), cluster.awaitRest(Map.of("train", 2L), Duration.ofSeconds(2)), "evictions");
  }

  private void job(String name, int parallelism, int completions, String selector, int cpus, String annotation) {
    stage.world().client().resourceList("""
        apiVersion: batch/v1
        kind: Job
        metadata: {name: %1$s, namespace: default, labels: {kai.scheduler/queue: lab}, annotations: {%6$s}}
        spec:
          parallelism: %2$d
          completions: %3$d
          template:
            metadata: {labels: {app: %1$s, kai.scheduler/queue: lab}}
            spec:
              schedulerName: berth
              restartPolicy: Never
              nodeSelector: {%4$s}
              containers: [{name: main, image: registry.example/pause, resources: {requests: {cpu: %5$d}}}]
        """.formatted(name, parallelism, completions, selector, cpus, annotation)).create();
  }

  private List<Pod> pods(String job) {
    return stage.world().client().pods().inNamespace("default").withLabel("app", job).list().getItems();
  }

  /** Includes the pods that have ended. */
  private List<Pod> bound(String job) {
    return pods(job).stream().filter(pod -> pod.getSpec().getNodeName() != null).toList();
  }

  private boolean reports(String job, String text) {
    return pods(job).stream().anyMatch(pod -> pod.getStatus().getConditions().toString().contains(text));
  }
}
