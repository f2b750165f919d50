package io.berth.objects.internal.workloads;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the names that Deployments and StatefulSets give to their dependents. */
public final class ReplicaNames {
  public static final int NO_ORDINAL = -1;
  public static final String ARGO_HASH = "rollouts-pod-template-hash";

  private static final Pattern ORDINAL = Pattern.compile(".*-(\\d{1,9})");

  private ReplicaNames() {}

  /** Returns the name of the pod's Deployment or Argo Rollout, which its ReplicaSet has before the hash of the template. */
  public static Optional<String> deploymentOf(Pod pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod);
    Map<String, String> labels = requireNonNullElse(pod.getMetadata().getLabels(), Map.of());
    String suffix = "-" + labels.getOrDefault(ARGO_HASH, labels.get("pod-template-hash"));
    return owner != null && "ReplicaSet".equals(owner.getKind()) && owner.getName().endsWith(suffix)
        ? Optional.of(owner.getName().substring(0, owner.getName().length() - suffix.length()))
        : Optional.empty();
  }

  public static int ordinalOf(String podName) {
    Matcher name = ORDINAL.matcher(podName);
    return name.matches() ? Integer.parseInt(name.group(1)) : NO_ORDINAL;
  }

  public static int firstOrdinalOf(@Nullable StatefulSetSpec set) {
    return set == null || set.getOrdinals() == null ? 0 : requireNonNullElse(set.getOrdinals().getStart(), 0);
  }

  /** Returns whether the StatefulSet would create a pod of this name again. */
  public static boolean isWantedBy(StatefulSetSpec set, String podName) {
    int position = ordinalOf(podName) - firstOrdinalOf(set);
    return position >= 0 && position < requireNonNullElse(set.getReplicas(), 1);
  }
}
