package io.berth.whatif.internal.engine;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.PodPhases;
import io.berth.scheduler.Explanation;
import io.berth.services.internal.waiting.WaitReason;
import io.berth.whatif.internal.input.ExplainTargets;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.input.WorkloadNames;
import io.berth.whatif.internal.report.Explained;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.PodHistory.Replica;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Answers {@code --explain} at the end of a run. */
record ExplainRequests(SimulationInput input, World world, ControlPlane plane, Problems problems) {

  private static final int PODS_OF_A_WORKLOAD = 3;
  private static final String END_EARLIER = "end the run earlier with --until";
  private static final String NOT_IN_A_DUMP =
      "A dump does not show earlier evictions and the protections that they give, past usage, brakes,"
          + " or the room held for lost members. Where the answers differ, trust the cluster's.";

  /** Returns the explanations. A name that matches no pod and no workload is reported as an error. */
  List<Explained> answer(List<String> names) {
    return explained(names).stream().distinct().flatMap(this::explain).toList();
  }

  private List<String> explained(List<String> names) {
    if (names.isEmpty()) {
      return List.of();
    }
    List<Pod> pods = plane.history().all().stream().map(Replica::pod).toList();
    List<String> namespaces = pods.stream().map(pod -> pod.getMetadata().getNamespace()).distinct().toList();
    return ExplainTargets.find(names.stream().flatMap(name -> presentNames(name, namespaces)).toList(), input.withPods(pods), problems);
  }

  /** The name of a replaced pod stands for its replacement. A pod that its StatefulSet has not created yet is skipped. */
  private Stream<String> presentNames(String given, List<String> allNamespaces) {
    int slash = given.indexOf('/');
    String name = given.substring(slash + 1);
    List<String> namespaces = slash < 0 ? allNamespaces : List.of(given.substring(0, slash));
    List<String> keys = namespaces.stream().flatMap(each -> Stream.ofNullable(plane.resolve(each, name))).map(Workloads::key).toList();
    if (keys.isEmpty() && namespaces.stream().anyMatch(namespace -> Workloads.isOrdinal(namespace, name, world.cluster()))) {
      String what = "the pod does not exist yet, since its StatefulSet waits for an earlier one";
      problems.warning("explain " + given, new Problem(null, "--explain " + given, "", what, "explain that one"));
      return Stream.empty();
    }
    return keys.isEmpty() ? ofWorkload(given) : keys.stream();
  }

  /** A workload or a gang is explained by one pending pod for each reason, or else by its first pod. */
  private Stream<String> ofWorkload(String name) {
    List<Pod> pods = WorkloadNames.pods(name, world.cluster());
    if (pods.isEmpty()) {
      pods = world.cluster().list(ResourceKind.PODS).stream()
          .filter(pod -> PodStates.isActive(pod) && world.gangs().isMember(pod, name)).toList();
    }
    if (pods.isEmpty()) {
      if (WorkloadNames.find(name, world.cluster()).isEmpty()) {
        return Stream.of(name);
      }
      warnOfNoPods(name);
    }
    Map<String, Pod> byReason = new LinkedHashMap<>();
    pods.stream().filter(pod -> !PodStates.isBound(pod)).forEach(pod -> byReason.putIfAbsent(PendingReasons.conditionMessage(pod), pod));
    return (byReason.isEmpty() ? pods.stream().limit(1) : byReason.values().stream().limit(PODS_OF_A_WORKLOAD)).map(Workloads::key);
  }

  private void warnOfNoPods(String workload) {
    boolean ended = plane.history().all().stream().map(Replica::pod)
        .anyMatch(pod -> PodPhases.isFinished(pod) && WorkloadNames.means(workload, pod, world.cluster()));
    String what = "the workload has no running or pending pod" + (ended ? ", since its pods finished during the run" : "");
    problems.warning("explain " + workload, new Problem(null, "--explain " + workload, "", what, ended ? END_EARLIER : ""));
  }

  private Stream<Explained> explain(String key) {
    Optional<Explanation> explanation = world.explanations().explain(key);
    if (explanation.isEmpty() && hasEnded(key)) {
      String advice = END_EARLIER + ", or see the verdicts of its cycles on the run's page";
      problems.warning("explain " + key, new Problem(null, "--explain " + key, "", "the pod has ended before the run did", advice));
    } else if (explanation.isEmpty()) {
      String served = String.join(", ", world.schedulerNames());
      String what = "the pod asks for a scheduler that is not simulated";
      String advice = "only " + served + " is; see --scheduler-name, or give that scheduler's file with --config";
      problems.warning("explain " + key, new Problem(null, "--explain " + key, "", what, advice));
    }
    String real = ClusterReasons.of(input).messages().getOrDefault(key, "");
    Optional<WaitReason> reason = world.explanations().reasonOf(key);
    String caveat = reason.isPresent() && !real.isEmpty() ? NOT_IN_A_DUMP : "";
    return explanation.stream()
        .map(verdicts -> new Explained(verdicts, world.explanations().explainRejections(key), real, job(verdicts.pod().pod()),
            VolumeTies.sentences(verdicts.pod().pod(), world.cluster()), reason.orElse(WaitReason.NONE), caveat,
            world.explanations().explainPlacements(key)));
  }

  private boolean hasEnded(String key) {
    int slash = key.indexOf('/');
    Pod pod = world.cluster().get(ResourceKind.PODS, key.substring(0, slash), key.substring(slash + 1));
    return pod == null || PodPhases.isFinished(pod);
  }

  private Map<String, String> job(Pod pod) {
    Map<String, String> job = new LinkedHashMap<>(world.resizes().jobOf(pod));
    world.gangs().describe(pod).ifPresent(gang -> {
      job.remove("group", "none"); // the queues know only KAI's groups
      job.put("gang", gang);
    });
    return job;
  }
}
