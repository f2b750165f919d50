package io.berth.fit;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.defaults.ExtendedResourceToleration;
import io.berth.scheduler.internal.DryRunScheduler;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides for one question whether new pods get the tolerations of {@link ExtendedResourceToleration}. For the check's thread. */
final class ResourceTaints {
  private final DryRunScheduler dryRun;
  private final FitAdmission admission;
  private final @Nullable Boolean setting;
  private final Map<String, Boolean> taintedByKey = new HashMap<>();
  private boolean examined;
  private Optional<Boolean> shown = Optional.empty();

  /** Without a setting, the running pods are examined when the first pod needs such a toleration. */
  ResourceTaints(DryRunScheduler dryRun, FitAdmission admission, @Nullable Boolean setting) {
    this.dryRun = dryRun;
    this.admission = admission;
    this.setting = setting;
  }

  boolean areToleratedFor(PodSpec spec) {
    if (setting != null) {
      return setting;
    }
    if (!examined && ExtendedResourceToleration.missingFrom(spec).stream().map(Toleration::getKey).anyMatch(this::isOnANode)) {
      examined = true;
      Stream<Pod> running =
          dryRun.pods().stream().filter(pod -> !pod.nodeName().isEmpty()).map(PodInfo::pod).filter(pod -> !GivenObjects.isMadeUp(pod));
      shown = ExtendedResourceToleration.shownBy(running, admission::templateOf);
    }
    return shown.orElse(false);
  }

  private boolean isOnANode(String key) {
    return taintedByKey.computeIfAbsent(key,
        _ -> dryRun.nodes().flatMap(node -> node.taints().stream()).anyMatch(taint -> taint.key().equals(key)));
  }

  /** Returns whether a pod went without a toleration that the cluster might add. */
  boolean isUndecided() {
    return examined && shown.isEmpty();
  }
}
