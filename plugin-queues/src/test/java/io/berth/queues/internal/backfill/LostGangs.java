package io.berth.queues.internal.backfill;

import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.ModelJson;
import io.berth.objects.internal.state.StatePart;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;

/** Stored losses whose pods have the random names, addresses and IDs of a real cluster. */
public final class LostGangs {
  private LostGangs() {}

  public static StatePart.Content<?> withMembers(int members, Instant time, Random random) {
    List<PodInfo> pods = IntStream.range(0, members).mapToObj(index -> member(index, time, random)).toList();
    return StatePart.of("lostMembers", StoredLoss.class, StatePart.Rank.ROOM)
        .with(List.of(StoredLoss.snapshot("research/llm", pods, Map.of(), time, time).get()));
  }

  private static PodInfo member(int index, Instant time, Random random) {
    byte[] container = new byte[32];
    random.nextBytes(container);
    String json = """
        {"metadata": {"name": "llm-workers-0-%1$d-%2$05x", "namespace": "research", "uid": "%3$s", "resourceVersion": "%4$d",
          "creationTimestamp": "%5$s", "labels": {"batch.kubernetes.io/job-completion-index": "%1$d", "kai.scheduler/queue": "research"},
          "ownerReferences": [{"apiVersion": "batch/v1", "kind": "Job", "name": "llm-workers-0", "uid": "job", "controller": true}]},
         "spec": {"nodeName": "gpu-%6$08x", "hostname": "llm-workers-0-%1$d", "schedulerName": "berth", "restartPolicy": "Never",
          "containers": [{"name": "main", "resources": {"requests": {"cpu": "64", "memory": "512Gi", "nvidia.com/gpu": "8"}}}],
          "volumes": [{"name": "kube-api-access-%7$05x", "projected": {"sources": [{"serviceAccountToken": {"path": "token"}}]}}]},
         "status": {"phase": "Running", "podIP": "10.1.%8$d.%9$d", "hostIP": "10.0.%9$d.%8$d", "startTime": "%5$s",
          "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "%5$s"},
            {"type": "PodScheduled", "status": "True", "lastTransitionTime": "%5$s"}],
          "containerStatuses": [{"name": "main", "containerID": "containerd://%10$s"}]}}"""
        .formatted(index, random.nextInt(1 << 20), new UUID(random.nextLong(), random.nextLong()), random.nextInt(1 << 30),
            time.minusSeconds(random.nextInt(50)), random.nextInt(), random.nextInt(1 << 20), random.nextInt(256), random.nextInt(256),
            HexFormat.of().formatHex(container));
    return PodInfo.of(ModelJson.shared().readValue(json, Pod.class), EffectiveRequests.upstream());
  }
}
