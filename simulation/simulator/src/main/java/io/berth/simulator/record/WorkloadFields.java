package io.berth.simulator.record;

import static io.berth.simulator.record.Field.amount;
import static io.berth.simulator.record.Field.labels;
import static io.berth.simulator.record.Field.list;
import static io.berth.simulator.record.Field.name;
import static io.berth.simulator.record.Field.object;
import static io.berth.simulator.record.Field.oneOf;
import static io.berth.simulator.record.Field.word;
import static io.berth.simulator.record.RecordedFields.SELECTOR;
import static io.berth.simulator.record.RecordedFields.metadata;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.workloads.KindTrait;
import io.berth.objects.internal.workloads.Operators;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The recorded fields of the owners of pods. Gangs and backfill read a Job's progress, and plans the template of a pod's replacement. */
final class WorkloadFields {

  private static final Field TEMPLATE = object(
      "metadata", object("labels", labels(), "annotations", Field.unlessEmpty(object(AnnotationKeys.INFERRED, Field.text()))),
      "spec", RecordedFields.POD_SPEC);

  private static final Field NUMBER = word((names, text) -> text.replaceAll("[^0-9]", ""));
  private static final Field FAILURE_CONDITIONS =
      Field.unlessEmpty(Field.list(object("type", oneOf("ReplicaFailure"), "status", oneOf("True", "False", "Unknown"))));
  private static final Field REPLICA_FAILURE = Field.unlessEmpty(object("conditions", FAILURE_CONDITIONS));
  static final Field REPLICATION_CONTROLLER =
      object("metadata", metadata("replicationcontroller"), "spec",
          object("replicas", amount(), "selector", labels(), "template", TEMPLATE), "status", REPLICA_FAILURE);
  static final Field REPLICA_SET = object(
      "metadata", metadata("replicaset",
          "annotations", Field.unlessEmpty(object(AnnotationKeys.DESIRED_REPLICAS, NUMBER, AnnotationKeys.REVISION, NUMBER,
              AnnotationKeys.ARGO_DESIRED_REPLICAS, NUMBER, AnnotationKeys.ARGO_REVISION, NUMBER))),
      "spec", object("replicas", amount(), "selector", SELECTOR, "template", TEMPLATE),
      "status", Field.unlessEmpty(object("replicas", amount(), "readyReplicas", amount(), "conditions", FAILURE_CONDITIONS)));
  static final Field STATEFUL_SET = object(
      "metadata", metadata("statefulset"),
      "spec", object(
          "replicas", amount(), "selector", SELECTOR, "template", TEMPLATE, "ordinals", object("start", amount()),
          "podManagementPolicy", oneOf("OrderedReady", "Parallel"),
          "updateStrategy", object("type", oneOf("RollingUpdate", "OnDelete"), "rollingUpdate", object("partition", amount()))),
      "status", Field.unlessEmpty(object("replicas", amount(), "readyReplicas", amount(),
          "updateRevision", word((names, hash) -> names.labelValue("controller-revision-hash", hash)))));

  private static final Field DEPLOYMENT = object(
      "metadata", metadata("deployment"),
      "spec", object("replicas", amount(), "paused", amount(), "selector", SELECTOR, "template", TEMPLATE));
  private static final Field DAEMON_SET =
      object("metadata", metadata("daemonset"), "spec", object("selector", SELECTOR, "template", TEMPLATE));
  private static final Field FAILURE_RULE = object(
      "action", oneOf("Ignore", "Count", "FailJob", "FailIndex"), "onPodConditions", RecordedFields.conditions("DisruptionTarget"));
  private static final Field JOB = object(
      "metadata", metadata("job"),
      "spec", object(
          "parallelism", amount(), "completions", amount(), "suspend", amount(), "activeDeadlineSeconds", amount(),
          "backoffLimit", amount(), "backoffLimitPerIndex", amount(), "podFailurePolicy", object("rules", list(FAILURE_RULE)),
          "podReplacementPolicy", oneOf("Failed", "TerminatingOrFailed"), "template", TEMPLATE),
      "status", object(
          "startTime", amount(), "completionTime", amount(), "active", amount(), "terminating", amount(), "succeeded", amount(), "failed",
          amount(),
          "failedIndexes", word((names, indexes) -> indexes.replaceAll("[^0-9,-]", "")),
          "uncountedTerminatedPods", object("failed", list(name("uid"))),
          "conditions", RecordedFields.conditions("Complete", "Failed", "FailureTarget", "SuccessCriteriaMet")));

  private static final Field DELETION_RULE = object("policy", oneOf("DeleteCluster", "DeleteWorkers", "DeleteSelf", "DeleteNone"),
      "condition", object("jobStatus", oneOf("SUCCEEDED", "FAILED")));
  private static final Field RAY_JOB_SPEC = object(
      "shutdownAfterJobFinishes", amount(), "deletionStrategy", object("onSuccess", DELETION_RULE, "deletionRules", list(DELETION_RULE)));

  private static final Set<String> CONTAINER_LISTS = Set.of("containers", "initContainers", "ephemeralContainers");
  private static final Set<String> KEPT_IN_CONTAINER =
      Set.of("name", "image", "resources", "ports", "restartPolicy", "restartPolicyRules", "hostCgroupNamespace", "securityContext");
  private static final Set<String> KEPT_IN_VOLUME_SOURCE = Set.of("claimName", "medium", "sizeLimit", "reference", "readOnly", "driver");

  private WorkloadFields() {}

  /** Returns the fields of one of the {@linkplain PluginInputs#ownerKinds further kinds of owners}. */
  static Field ofOwner(ResourceKind<?> kind) {
    return switch (kind.kind()) {
      case "Job" -> JOB;
      case "Deployment" -> DEPLOYMENT;
      case "DaemonSet" -> DAEMON_SET;
      case "RayJob" -> object("metadata", metadata("owner"), "spec", RAY_JOB_SPEC);
      default -> Operators.kindHas(kind.kind(), KindTrait.SHAPES_GANG)
          ? object("metadata", metadata("owner"), "spec", (Field) WorkloadFields::withoutRuntimeFields)
          : object("metadata", metadata("owner"));
    };
  }

  private static Object withoutRuntimeFields(Object spec, Names names) {
    removeRuntimeFields(spec);
    return spec;
  }

  /** Reduces the containers and volumes of all pod specs, in an object that is otherwise recorded whole, to what scheduling reads. */
  static void removeRuntimeFields(@Nullable Object tree) {
    if (tree instanceof Map<?, ?> object) {
      CONTAINER_LISTS.stream().flatMap(key -> objectsIn(object.get(key)))
          .forEach(container -> container.keySet().retainAll(KEPT_IN_CONTAINER));
      if (object.containsKey("containers")) {
        objectsIn(object.get("volumes")).flatMap(volume -> objectsIn(volume.values()))
            .forEach(source -> source.keySet().removeIf(key -> !KEPT_IN_VOLUME_SOURCE.contains(key)));
      }
      object.values().forEach(WorkloadFields::removeRuntimeFields);
    } else if (tree instanceof List<?> items) {
      items.forEach(WorkloadFields::removeRuntimeFields);
    }
  }

  private static Stream<Map<String, Object>> objectsIn(@Nullable Object tree) {
    return tree instanceof Collection<?> items ? items.stream().filter(Map.class::isInstance).map(RecordedKind::fieldsOf) : Stream.empty();
  }
}
