package io.berth.examples.alone;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.admission.ResizeAdmission;
import io.berth.resize.admission.ResizeDecision;
import io.berth.resize.admission.ResizePolicy;
import io.berth.resize.queues.JobRules;
import io.berth.resize.queues.QueueAccounting;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;

/** One decision on saved objects, with {@code berth-resize-accounting} alone. */
final class Resizes {
  private Resizes() {}

  /** Decides on one resize, given the cluster's queues, PodGroups, priority classes, pods, and all owners of those pods. */
  static ResizeDecision decide(List<HasMetadata> cluster, JobRules rules, Pod old, Pod proposed) {
    var rule = EffectiveRequests.perContainer();
    var accounting = new QueueAccounting();
    accounting.setRules(rules);
    cluster.forEach(object -> accounting.put(object, rule));
    return new ResizeAdmission(accounting, rule, ResizePolicy.defaults()).review(old, proposed);
  }
}
