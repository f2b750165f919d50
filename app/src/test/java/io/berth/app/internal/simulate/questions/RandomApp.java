package io.berth.app.internal.simulate.questions;

import io.berth.app.internal.simulate.Sample;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * A workload of a {@link LivingCluster}.
 *
 * @param gpus the number of GPUs that each pod requests as an extended resource
 */
@NullMarked
record RandomApp(String name, String kind, String metadata, String fields, int replicas, int cpu, int gpus, String spec) {

  /** Returns a Deployment or StatefulSet that needs only CPUs. */
  static RandomApp service(String name, Random random) {
    boolean stateful = random.nextInt(3) == 0;
    String fields = anyOf(random, stateful ? List.of("", "", "podManagementPolicy: Parallel")
        : List.of("", "minReadySeconds: 20", "strategy: {type: Recreate}", "strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}"));
    String spec = "terminationGracePeriodSeconds: " + anyOf(random, List.of(10, 30, 60, 90))
        + (random.nextInt(6) == 0 ? ", nodeSelector: {topology.kubernetes.io/zone: z" + random.nextInt(3) + "}" : "");
    return new RandomApp(name, stateful ? "StatefulSet" : "Deployment", "", fields, 1 + random.nextInt(3), 1 + random.nextInt(4), 0, spec);
  }

  /** Returns the Deployment whose headroom is asked for. */
  static RandomApp extra(int cpu) {
    return new RandomApp("extra", "Deployment", "", "", 0, cpu, 0, "restartPolicy: Always");
  }

  /** Returns the app as a Job that does not end. Half of the Jobs are gangs. */
  RandomApp asJob(Random random) {
    boolean gang = random.nextBoolean();
    int pods = gang ? Math.max(2, replicas) : replicas;
    String marks = gang ? "labels: {kai.scheduler/queue: q}, annotations: {kai.scheduler/batch-min-member: '" + pods + "'}" : "";
    String policy = anyOf(random, List.of("Failed", "TerminatingOrFailed"));
    return new RandomApp(name, "Job", marks, "manualSelector: true, backoffLimit: 100, podReplacementPolicy: " + policy, pods, cpu, gpus,
        spec + ", restartPolicy: Never");
  }

  /** Returns the app with a priority. A third of the apps also get GPUs, through a claim or as an extended resource. */
  RandomApp withPriorityAndGpus(boolean byClaim, Random random) {
    int wanted = random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0;
    String more = anyOf(random, List.of("", "", ", priorityClassName: low", ", priorityClassName: high"))
        + (byClaim && wanted > 0 ? ", " + Sample.claiming() : "");
    return new RandomApp(name, kind, metadata, fields, replicas, cpu, byClaim ? 0 : wanted, spec + more);
  }

  /** Returns the manifest with more replicas. A Job keeps its first revision, since its template cannot change. */
  Sample manifest(int more, int revision) {
    boolean job = kind.equals("Job");
    return new Sample().add("""
        {apiVersion: %s/v1, kind: %s, metadata: {name: %s, %s}, spec: {%s: %d, selector: {matchLabels: {app: %3$s}},
         template: {metadata: {labels: {app: %3$s}}, spec: {containers: [{name: c, image: x,
           resources: {requests: {cpu: %d}, limits: {%s}}}], %s, subdomain: v%d}}, %s}}"""
        .formatted(job ? "batch" : "apps", kind, name, metadata, job ? "parallelism" : "replicas", replicas + more, cpu,
            gpus == 0 ? "" : "nvidia.com/gpu: " + gpus, spec, job ? 0 : revision, fields));
  }

  private static <T> T anyOf(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
