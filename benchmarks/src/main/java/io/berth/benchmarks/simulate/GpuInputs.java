package io.berth.benchmarks.simulate;

import static java.util.stream.Collectors.joining;

import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The manifests and script steps of a GPU cluster, as YAML. Its size, the number of nodes, is a multiple of ten. */
record GpuInputs(int size) {
  static final int TEAMS = 10;
  static final int PODS_PER_JOB = 4;
  static final int NODES_PER_RACK = 5;
  private static final int GPUS_PER_NODE = 8;

  /** Returns the nodes; {@code labels} gives further ones for each. */
  private String nodes(IntFunction<String> labels) {
    return each(size, i -> """
        ---
        apiVersion: v1
        kind: Node
        metadata: {name: node-%d, labels: {rack: rack-%d, %s}}
        status: {allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: %d}}
        """.formatted(i, i / NODES_PER_RACK, labels.apply(i), GPUS_PER_NODE));
  }

  /** Returns the nodes, and teams with equal quotas. */
  String cluster() {
    return nodes(_ -> "") + each(TEAMS, team -> queue("name: team-" + team, "", size / TEAMS * GPUS_PER_NODE));
  }

  /** Returns two pools of equal size, and teams that have equal quotas in each, and take both. */
  String clusterOfTwoPools() {
    int quota = size / TEAMS * GPUS_PER_NODE;
    return nodes(i -> "kai.scheduler/node-pool: pool-" + i % 2)
        + each(TEAMS, team -> queue("name: team-%d, annotations: {berth.io/pool-order: 'pool-0,pool-1'}".formatted(team), "", quota)
            + each(2, pool -> queue("name: team-%d-%d, labels: {kai.scheduler/node-pool: pool-%2$d}".formatted(team, pool), "team-" + team,
                quota / 2)));
  }

  static String queue(String metadata, String parent, int quota) {
    return """
        ---
        apiVersion: scheduling.run.ai/v2
        kind: Queue
        metadata: {%s}
        spec:
          parentQueue: '%s'
          resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: %d, limit: -1, overQuotaWeight: 1}}
        """.formatted(metadata, parent, quota);
  }

  /** Returns a gang that needs as many GPUs as a node has. The annotations are those of its pods. */
  static String job(String name, int team, String annotations) {
    return """
        ---
        apiVersion: batch/v1
        kind: Job
        metadata: {name: %s, labels: {kai.scheduler/queue: team-%d}, annotations: {kai.scheduler/batch-min-member: '%3$d'}}
        spec:
          completions: %3$d
          parallelism: %3$d
          backoffLimit: 1000
          template:
            metadata: {annotations: {%4$s}}
            spec: {schedulerName: berth, restartPolicy: OnFailure, containers: [%5$s]}
        """.formatted(name, team, PODS_PER_JOB, annotations, container(GPUS_PER_NODE / PODS_PER_JOB));
  }

  /** Returns so many jobs, of all teams in turn. */
  static String jobs(int count) {
    return each(count, i -> job("job-" + i, i % TEAMS, ""));
  }

  /** Returns a job without a stated minimum. Each four of its workers need the GPUs of two nodes, in one rack. */
  static String pyTorchJob(String name, int workers) {
    return """
        ---
        apiVersion: kubeflow.org/v1
        kind: PyTorchJob
        metadata: {name: %s, labels: {kai.scheduler/queue: team-0}}
        spec:
          pytorchReplicaSpecs:
            Worker:
              replicas: %d
              template:
                metadata:
                  annotations:
                    kai.scheduler/topology: racks
                    kai.scheduler/segment-size: '4'
                    kai.scheduler/segment-topology-required-placement: rack
                spec: {schedulerName: berth, containers: [%s]}
        """.formatted(name, workers, container(GPUS_PER_NODE / 2));
  }

  static String topology() {
    return "---\n{apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: racks}, spec: {levels: [{nodeLabel: rack}]}}\n";
  }

  /** Returns a DaemonSet whose pods leave processors for two pods of a job. */
  static String daemonSet(int revision) {
    return """
        ---
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: agent}
        spec:
          selector: {matchLabels: {app: agent}}
          updateStrategy: {rollingUpdate: {maxUnavailable: 10%%}}
          template:
            metadata: {labels: {app: agent, revision: '%d'}}
            spec: {schedulerName: berth, containers: [{name: main, image: agent, resources: {requests: {cpu: 62}}}]}
        """.formatted(revision);
  }

  private static String container(int gpus) {
    return "{name: main, image: train, resources: {requests: {cpu: 1}, limits: {nvidia.com/gpu: %d}}}".formatted(gpus);
  }

  static String each(int count, IntFunction<String> text) {
    return IntStream.range(0, count).mapToObj(text).collect(joining());
  }
}
