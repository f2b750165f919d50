package io.berth.objects.internal.workloads;

import io.berth.framework.model.PodInfo;

/** The labels that the MPI Operator gives its pods. Source: pkg/controller/mpi_job_controller.go, MPI Operator v0.8.2. */
public final class MpiPods {
  public static final String LAUNCHER_NOTE = "; with WaitForWorkersReady, an MPIJob creates its launcher only when the workers run: "
      + "set runPolicy.schedulingPolicy.minAvailable to their number";

  private MpiPods() {}

  public static boolean isWorker(PodInfo pod) {
    return "mpi-operator".equals(pod.labels().get("training.kubeflow.org/operator-name"))
        && "worker".equals(pod.labels().get("training.kubeflow.org/job-role"));
  }
}
