package io.berth.whatif.internal.report;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.plugins.volumes.VolumePlugins;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.RecordedEvent;
import io.berth.whatif.internal.workload.Owner;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.PendingPod;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Tells where a real scheduler would do more than is simulated, so that nobody takes the result for the whole truth. */
public final class Caveats {

  private Caveats() {}

  /**
   * Removes the "not found" behind a rejection for volumes. As upstream, DynamicResources appends it whenever an earlier plugin rejects a
   * pod in PreFilter, but here it reads as if the volume were missing.
   */
  public static String withoutNotFound(String message) {
    return message.contains("volume") || message.contains("Volume") ? message.replace(". not found", ".") : message;
  }

  /** Pods that stay pending only because volumes are not simulated can be placed without them. */
  public static void tellVolumes(List<PendingPod> pending, Problems problems) {
    long held =
        pending.stream()
            .filter(pod -> pod.rejections().stream().anyMatch(rejection -> VolumePlugins.GUARD.equals(rejection.plugin())))
            .count();
    if (held > 0) {
      String what = held + (held == 1 ? " pod stays" : " pods stay") + " pending because the input has no claims, volumes or storage classes";
      problems.guess("volumes", new Problem(null, "", "", what, "--ignore-volumes places pods as if they had none"));
    }
  }

  /**
   * Adds a guess for each scheduler that these pods ask for and that is not simulated. Pass only pods that stand in the way of an answer,
   * since many clusters have pods of other schedulers.
   */
  public static void warnOfOtherSchedulers(List<Pod> pods, Set<String> simulated, Problems problems) {
    Map<String, List<String>> byScheduler = new TreeMap<>();
    for (Pod pod : pods) {
      String scheduler = pod.getSpec().getSchedulerName();
      if (scheduler != null && !simulated.contains(scheduler)) {
        byScheduler.computeIfAbsent(scheduler, _ -> new ArrayList<>()).add(Workloads.key(pod));
      }
    }
    byScheduler.forEach((scheduler, names) -> {
      String what = "the scheduler \"" + scheduler + "\" is not simulated, so no node is sought for " + TableReport.names(names);
      String advice = "see --scheduler-name, or give that scheduler's file with --config";
      problems.guess("scheduler " + scheduler, new Problem(null, "", "", what, advice));
    });
  }

  /** Claims that are held by pods nobody knows here are given back when the run begins, though those pods may well run. */
  public static void tellAbsentConsumers(Devices devices, Set<String> known, Problems problems) {
    for (Devices.Claim claim : devices.claims()) {
      for (String pod : claim.pods()) {
        if (!known.contains(claim.namespace() + "/" + pod)) {
          String subject = "ResourceClaim " + claim.namespace() + "/" + claim.name();
          String what = "is held by pod " + pod + ", which is not in the input";
          problems.guess("absent consumers", new Problem(null, subject, "status.reservedFor", what, "it is given back when the run begins; add the pod"));
        }
      }
    }
  }

  /** A pod that the input or a script puts on a node counts as running there, which it cannot do without its devices. */
  public static void warnOfPodsWithoutDevices(InMemoryCluster cluster, Problems problems) {
    for (Pod pod : cluster.list(ResourceKind.PODS)) {
      if (PodStates.isBound(pod) && PodStates.isActive(pod)) {
        PodStates.claimWithoutDevices(pod, cluster).ifPresent(claim -> problems.guess("claims without devices",
            new Problem(null, "Pod " + Workloads.key(pod), "spec.nodeName",
                "the pod takes room on its node, but cannot start: only a scheduler allocates its claim " + claim,
                "select the node with a nodeSelector instead, or give the claim its status.allocation")));
      }
    }
  }

  /** Repeats the events about devices that the pods' own reasons do not show, such as an ignored pool or a refused claim. */
  public static void tellIgnoredDevices(List<RecordedEvent> events, Problems problems) {
    for (RecordedEvent event : events) {
      if (event.reason().equals("ResourcePoolIgnored") || event.reason().equals("ResourceSliceIgnored")) {
        problems.guess(event.note(), new Problem(null, "ResourceSlice " + event.regarding(), "", event.note(), "none of its devices is given away"));
      } else if (event.reason().equals("NodeResourcesIgnored")) {
        problems.guess(event.note(),
            new Problem(null, "ResourceSlice " + event.regarding(), "", event.note(), "let the pods request them"));
      } else if (event.reason().matches("GpuReservationUnused|GpusOfferedTwice")) {
        problems.warning(event.reason(), new Problem(null, "", "", event.note(), ""));
      } else if (event.reason().matches("FailedResourceClaimCreation|FailedBinding") && event.note().contains("exceeded quota")) {
        problems.warning("claim quota", new Problem(null, "Pod " + event.regarding(), "", event.note(), "the pod waits for its claim"));
      }
    }
  }

  /** Warns of pods that run once and were not replaced, with one line for each owner. A pod may be given several times. */
  public static void warnOfRunOncePods(List<Pod> pods, Problems problems) {
    Map<String, Set<String>> byOwner = new TreeMap<>();
    pods.forEach(pod -> byOwner.computeIfAbsent(Owner.of(pod).orElseThrow().toString(), owner -> new TreeSet<>()).add(Workloads.key(pod)));
    byOwner.forEach((owner, names) -> {
      String what = "no replacement is assumed for " + TableReport.names(List.copyOf(names));
      String why = "its pods run once (restartPolicy Never or OnFailure), and its controller is not simulated";
      problems.guess("run-once pods of " + owner, new Problem(null, owner, "", what, why));
    });
  }

  /** Warns of the pods without a controller that drains have evicted. */
  public static void warnOfLostPods(List<Pod> pods, Problems problems) {
    List<String> names = pods.stream().filter(pod -> !Workloads.isNodeAgent(pod)).map(Workloads::key).distinct().toList();
    if (!names.isEmpty()) {
      String what = "a drain evicted " + TableReport.names(names) + ", which no controller replaces";
      problems.warning("lost pods", new Problem(null, "", "", what, "kubectl drain needs --force for that"));
    }
  }
}
