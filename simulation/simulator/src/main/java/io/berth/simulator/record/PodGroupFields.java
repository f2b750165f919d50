package io.berth.simulator.record;

import static io.berth.simulator.record.Field.amount;
import static io.berth.simulator.record.Field.list;
import static io.berth.simulator.record.Field.name;
import static io.berth.simulator.record.Field.object;
import static io.berth.simulator.record.Field.oneOf;
import static io.berth.simulator.record.Field.presence;
import static io.berth.simulator.record.Field.word;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Locale;

/** The fields of the PodGroups and CompositePodGroups of Kubernetes that an anonymised recording keeps. */
final class PodGroupFields {
  private static final Field SPEC = object(
      "schedulingPolicy", object("basic", presence(), "gang", object("minCount", amount(), "minGroupCount", amount())),
      "schedulingConstraints", object("topology", list(object("key", word(Names::labelKey)))),
      "disruptionMode", object("single", presence(), "all", presence()),
      "priority", amount(),
      "preemptionPolicy", oneOf("PreemptLowerPriority", "Never"),
      "parentCompositePodGroupName", name("compositepodgroup"),
      "workloadRef", object("workloadName", name("workload"), "templateName", name("template")));

  private PodGroupFields() {}

  static boolean describes(ResourceKind<?> kind) {
    return kind.group().equals("scheduling.k8s.io") && kind.kind().endsWith("PodGroup");
  }

  static <T extends HasMetadata> RecordedKind<T> of(ResourceKind<T> kind) {
    return RecordedKind.typed(kind, object("metadata", RecordedFields.metadata(kind.kind().toLowerCase(Locale.ROOT)), "spec", SPEC));
  }
}
