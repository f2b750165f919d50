package io.berth.services.internal.room;

import static java.util.Objects.requireNonNullElseGet;

import io.berth.framework.FeatureGates;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.selector.NodeTaint;
import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.framework.selector.TolerationSet;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The nodes on which a DaemonSet wants a pod. Without a template, as in an older recording, its pods' own nodes all count. */
record DaemonGoal(boolean isDeleted, RequiredNodeAffinity affinity, @Nullable TolerationSet tolerations) {
  /** The controller adds tolerations for most of these taints to each pod. The others keep all pods off the node anyway. */
  private static final String CONDITION_TAINTS = "node.kubernetes.io/";

  static DaemonGoal of(DaemonSet set) {
    if (set.getSpec() == null || set.getSpec().getTemplate() == null) {
      return new DaemonGoal(set.isMarkedForDeletion(), RequiredNodeAffinity.any(), null);
    }
    PodSpec spec = requireNonNullElseGet(set.getSpec().getTemplate().getSpec(), PodSpec::new);
    return new DaemonGoal(set.isMarkedForDeletion(), RequiredNodeAffinity.of(spec.getNodeSelector(), spec.getAffinity()),
        TolerationSet.of(spec.getTolerations()));
  }

  boolean wantsPodOn(NodeInfo node, FeatureGates gates) {
    boolean comparisons = gates.enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS);
    Predicate<NodeTaint> counts = taint -> taint.preventsScheduling() && !taint.key().startsWith(CONDITION_TAINTS);
    return !isDeleted && affinity.matches(node.name(), node.labels())
        && (tolerations == null || tolerations.firstUntolerated(node.taints(), counts, comparisons) == null);
  }
}
