package io.berth.queues.internal.backfill;

import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.ModelJson;
import io.berth.objects.internal.state.StatePart;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Stored losses of JobSets, whose pods have the random names, claims, addresses and IDs of a real cluster. */
public final class LostGangs {
  private LostGangs() {}

  public static StatePart.Content<?> withMembers(int members, Instant time, Random random) {
    return lossOf(members(members, time, random), time);
  }

  static StatePart.Content<StoredLoss> lossOf(List<PodInfo> pods, Instant time) {
    Map<String, List<AllocationResult>> devices = pods.stream().collect(Collectors.toMap(PodInfo::nodeName, LostGangs::devicesOf));
    return StoredLoss.part("lostMembers").with(List.of(StoredLoss.snapshot("research/llm", pods, devices, time, time).get()));
  }

  static List<PodInfo> members(int members, Instant time, Random random) {
    List<PodInfo> pods = new ArrayList<>(IntStream.range(0, members).mapToObj(index -> member(index, time, random)).toList());
    Collections.shuffle(pods, random);
    return pods;
  }

  private static List<AllocationResult> devicesOf(PodInfo pod) {
    String results = IntStream.range(0, 8).mapToObj(gpu -> """
        {"request": "gpus", "driver": "gpu.nvidia.com", "pool": "%s", "device": "gpu-%d"}""".formatted(pod.nodeName(), gpu))
        .collect(Collectors.joining(", "));
    String json = """
        {"devices": {"results": [%s]},
         "nodeSelector": {"nodeSelectorTerms": [{"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["%s"]}]}]}}"""
        .formatted(results, pod.nodeName());
    return List.of(ModelJson.shared().readValue(json, AllocationResult.class));
  }

  private static PodInfo member(int index, Instant time, Random random) {
    byte[] container = new byte[32];
    random.nextBytes(container);
    String json = """
        {"metadata": {"name": "llm-workers-0-%1$d-%2$05x", "namespace": "research", "uid": "%3$s", "resourceVersion": "%4$d",
          "creationTimestamp": "%5$s", "labels": {"batch.kubernetes.io/job-completion-index": "%1$d", "kai.scheduler/queue": "research"},
          "annotations": {"batch.kubernetes.io/job-completion-index": "%1$d", "example.com/licenses": "1",
            "cni.projectcalico.org/containerID": "%10$s", "cni.projectcalico.org/podIP": "10.1.%8$d.%9$d/32"},
          "ownerReferences": [{"apiVersion": "batch/v1", "kind": "Job", "name": "llm-workers-0", "uid": "job", "controller": true}]},
         "spec": {"nodeName": "gpu-%6$08x", "hostname": "llm-workers-0-%1$d", "schedulerName": "berth", "restartPolicy": "Never",
          "containers": [{"name": "main", "resources": {"requests": {"cpu": "64", "memory": "512Gi"}, "claims": [{"name": "gpus"}]}}],
          "resourceClaims": [{"name": "gpus", "resourceClaimTemplateName": "eight-gpus"}],
          "volumes": [{"name": "kube-api-access-%7$05x", "projected": {"sources": [{"serviceAccountToken": {"path": "token"}}]}}]},
         "status": {"phase": "Running", "podIP": "10.1.%8$d.%9$d", "hostIP": "10.0.%9$d.%8$d", "startTime": "%5$s",
          "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "%5$s"},
            {"type": "PodScheduled", "status": "True", "lastTransitionTime": "%5$s"}],
          "resourceClaimStatuses": [{"name": "gpus", "resourceClaimName": "llm-workers-0-%1$d-%2$05x-gpus-%11$05x"}],
          "containerStatuses": [{"name": "main", "containerID": "containerd://%10$s"}]}}"""
        .formatted(index, random.nextInt(1 << 20), new UUID(random.nextLong(), random.nextLong()), random.nextInt(1 << 30),
            time.minusSeconds(random.nextInt(50)), random.nextInt(), random.nextInt(1 << 20), random.nextInt(256), random.nextInt(256),
            HexFormat.of().formatHex(container), random.nextInt(1 << 20));
    return PodInfo.of(ModelJson.shared().readValue(json, Pod.class), EffectiveRequests.upstream());
  }
}
