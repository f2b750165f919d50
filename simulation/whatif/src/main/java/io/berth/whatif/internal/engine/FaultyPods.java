package io.berth.whatif.internal.engine;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.Plurals;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.StartError;
import io.berth.simulator.internal.kubelet.ContainerFaults;
import io.berth.simulator.internal.kubelet.Incident;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The warnings about pods that a simulated fault leaves stuck, crash-looping or hanging at the end of a run. */
final class FaultyPods {
  private static final String ADVICE = "a job that cannot run gives way only later, so let more time pass with --until";

  private FaultyPods() {}

  /** The pods with the same symptom share a warning. */
  private record Symptom(String noun, String cause) {}

  /**
   * Adds a warning for each cause.
   *
   * @param mayEndTooEarly whether pods are pending in a run that has ended by itself
   */
  static void warn(ControlPlane plane, boolean mayEndTooEarly, Problems problems) {
    Map<Symptom, List<String>> names = new TreeMap<>(Comparator.comparing(Symptom::cause));
    for (Pod pod : plane.cluster().list(ResourceKind.PODS)) {
      plane.kubelets().lastFault(pod).flatMap(fault -> symptom(pod, fault)).ifPresent(
          symptom -> names.computeIfAbsent(symptom, _ -> new ArrayList<>()).add(Workloads.key(pod) + " on " + PodStates.node(pod)));
    }
    names.forEach((symptom, pods) -> {
      String what = "the run ends with " + Plurals.count(pods.size(), symptom.noun()) + " (" + symptom.cause() + "): "
          + TableReport.names(pods.stream().sorted().toList());
      problems.warning(symptom.cause(), new Problem(null, "", "", what, mayEndTooEarly ? ADVICE : ""));
    });
  }

  /** Returns empty if the pod has recovered or ended. A pod that runs between two crashes has not recovered. */
  private static Optional<Symptom> symptom(Pod pod, Incident fault) {
    return switch (fault) {
      case STUCK -> StartError.of(pod).map(error -> new Symptom("stuck pod", error.reason()));
      case CRASHED -> ContainerFaults.crashAfter(pod).filter(_ -> PodStates.isActive(pod))
          .map(_ -> new Symptom("crash-looping pod", "annotation " + ContainerFaults.CRASH_AFTER));
      case HANGING -> PodPhases.isFinished(pod) ? Optional.empty() : Optional.of(new Symptom("hanging pod", "node fault neverEndsPods"));
      case REFUSED, STARTED -> Optional.empty();
    };
  }
}
