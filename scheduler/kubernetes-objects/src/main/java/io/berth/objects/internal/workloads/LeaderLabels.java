package io.berth.objects.internal.workloads;

import java.util.function.UnaryOperator;

/** The labels by which operators mark the pod that the other pods of a job cannot work without. */
public final class LeaderLabels {
  private static final String KUBEFLOW = "training.kubeflow.org/job-role";
  private static final String RAY = "ray.io/node-type";

  private LeaderLabels() {}

  /** Returns the label that marks a master, launcher or head, or the empty string. The function returns that for a missing label too. */
  public static String find(UnaryOperator<String> valueOfLabel) {
    String role = valueOfLabel.apply(KUBEFLOW);
    if (role.equals("master") || role.equals("launcher")) {
      return KUBEFLOW;
    }
    return valueOfLabel.apply(RAY).equals("head") ? RAY : "";
  }
}
