package io.berth.objects.internal.workloads;

import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Kubeflow's training jobs and notebooks. Source for MPIJobs: pkg/controller/mpi_job_controller.go, MPI Operator v0.8.2. */
public final class KubeflowPods implements Operator {
  public static final String LAUNCHER_NOTE = "; with WaitForWorkersReady, an MPIJob creates its launcher only when the workers run: "
      + "set runPolicy.schedulingPolicy.minAvailable to their number";

  private static final String GROUP = "kubeflow.org";
  private static final String ROLE_LABEL = "training.kubeflow.org/job-role";

  KubeflowPods() {}

  @Override
  public List<Kind> kinds() {
    return List.of(
        Kind.of(GROUP, "PyTorchJob", KindTrait.MINIMUM_IN_SPEC, KindTrait.AWAITS_VOLCANO_PHASE),
        Kind.of(GROUP, "MPIJob", KindTrait.MINIMUM_IN_SPEC, KindTrait.SEVERAL_CONTROLLERS),
        Kind.of(GROUP, "Notebook", KindTrait.SESSION, KindTrait.BUILD),
        Kind.of("trainer.kubeflow.org", "TrainJob", KindTrait.MINIMUM_IN_SPEC, KindTrait.SEVERAL_CONTROLLERS, KindTrait.REPLICATED_JOBS,
            KindTrait.LAUNCHER));
  }

  @Override
  public Set<String> sessionLabels() {
    return Set.of("notebook-name", "notebooks.kubeflow.org/workspace-name");
  }

  @Override
  public String leaderLabel(UnaryOperator<String> valueOfLabel) {
    String role = valueOfLabel.apply(ROLE_LABEL);
    return role.equals("master") || role.equals("launcher") ? ROLE_LABEL : "";
  }

  @Override
  public boolean isAwaitedByWorkers(PodInfo pod) {
    return "master".equals(pod.labels().get(ROLE_LABEL));
  }

  /** Returns whether the pod is a launcher, which waits for its workers to start. */
  public static boolean isLauncher(PodInfo pod) {
    return "launcher".equals(pod.labels().get(ROLE_LABEL));
  }

  public static boolean isMpiWorker(PodInfo pod) {
    return "mpi-operator".equals(pod.labels().get("training.kubeflow.org/operator-name")) && "worker".equals(pod.labels().get(ROLE_LABEL));
  }
}
