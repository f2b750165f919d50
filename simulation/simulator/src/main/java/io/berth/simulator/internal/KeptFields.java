package io.berth.simulator.internal;

import static io.berth.simulator.internal.Shape.ALL;
import static io.berth.simulator.internal.Shape.NOTHING;
import static io.berth.simulator.internal.Shape.OPAQUE;
import static io.berth.simulator.internal.Shape.TEXT;
import static io.berth.simulator.internal.Shape.computed;
import static io.berth.simulator.internal.Shape.matching;
import static io.berth.simulator.internal.Shape.texts;

import io.berth.framework.internal.ExtraResources;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.volumes.NodeDrivers;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The fields whose text dumps and recordings keep, kind by kind: names, labels, selectors, amounts, the constants of the API, and the
 * little free text that Berth reads. A field that is missing here is omitted, so a new field of Kubernetes cannot leak a password.
 *
 * <p>Some names and constants of pod templates are listed although only {@code --apply} reads them, since a change starts a rollout.
 */
final class KeptFields {
  /** The annotations that plugins read of volumes and claims, and those that the simulated admission and controllers read. */
  private static final Set<String> OTHER_ANNOTATIONS = Set.of(
      VolumeClaimInfo.BIND_COMPLETED, VolumeClaimInfo.SELECTED_NODE, VolumeClaimInfo.BETA_CLASS, NodeDrivers.MIGRATED_PLUGINS,
      "storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class",
      "resource.kubernetes.io/extended-resource-claim", PodClaims.ANNOTATION,
      "deployment.kubernetes.io/max-replicas", "deprecated.daemonset.template.generation", "controller.kubernetes.io/pod-deletion-cost",
      "batch.kubernetes.io/job-index-ignored-failure-count", "scheduling.volcano.sh/group-min-member");

  /** Berth's own annotations, and those that exist to start a rollout. A restart by kubectl notes a time, which is kept anyway. */
  private static final Pattern ANNOTATION_FAMILIES = Pattern.compile("(?i)berth\\.io/.*|.*checksum.*|.*config-?hash|rollme");

  private static final Shape NAME = matching("[\\w.-]+");
  private static final Shape TEXT_MAP = computed((_, _) -> TEXT);
  private static final Shape ANNOTATIONS = computed((key, _) -> isKeptAnnotation(key) ? TEXT : NOTHING);
  private static final Shape REFERENCE = texts("apiVersion", "apiGroup", "kind", "namespace", "name", "uid", "resourceVersion");
  private static final Shape METADATA = texts("name", "generateName", "namespace", "uid", "resourceVersion", "finalizers")
      .with(TEXT_MAP, "labels")
      .with(ANNOTATIONS, "annotations")
      .with(REFERENCE, "ownerReferences");
  private static final Shape OBJECT = texts("apiVersion", "kind").with(METADATA, "metadata");
  private static final Shape CONDITION = texts("type", "status", "reason");
  private static final Shape CONDITION_WITH_MESSAGE =
      CONDITION.orElse((field, condition) -> field.equals("message") ? KeptMessages.of(condition) : NOTHING);
  private static final Shape STATUS = texts("phase").with(CONDITION, "conditions");
  private static final Shape RESOURCES = NOTHING.with(TEXT_MAP, "requests", "limits").with(texts("request"), "claims");

  // Storage
  private static final Shape DISKS = NOTHING.with(texts("pdName", "volumeID", "diskURI", "iqn", "image", "pool", "monitors"),
      "gcePersistentDisk", "awsElasticBlockStore", "azureDisk", "cinder", "portworxVolume", "iscsi", "rbd");
  private static final Shape VOLUME_CLAIM = OBJECT
      .with(texts("accessModes", "volumeName", "storageClassName", "volumeMode", "volumeAttributesClassName")
          .with(ALL, "selector").with(RESOURCES, "resources").with(REFERENCE, "dataSource", "dataSourceRef"), "spec")
      .with(STATUS.with(TEXT, "accessModes", "currentVolumeAttributesClassName").with(ALL, "modifyVolumeStatus")
          .with(TEXT_MAP, "capacity", "allocatedResources", "allocatedResourceStatuses"), "status");
  private static final Shape PERSISTENT_VOLUME_SPEC = DISKS
      .with(TEXT, "accessModes", "storageClassName", "volumeMode", "volumeAttributesClassName", "persistentVolumeReclaimPolicy")
      .with(TEXT_MAP, "capacity")
      .with(ALL, "nodeAffinity")
      .with(REFERENCE, "claimRef")
      .with(texts("driver", "volumeHandle"), "csi");
  private static final Shape FILES = texts("name", "secretName").with(texts("key").with(ALL, "fieldRef", "resourceFieldRef"), "items");
  private static final Shape PROJECTION = NOTHING
      .with(FILES, "configMap", "secret", "downwardAPI")
      .with(texts("name", "signerName", "keyType").with(ALL, "labelSelector"), "podCertificate", "clusterTrustBundle");
  private static final Shape VOLUME = DISKS
      .with(texts("claimName"), "persistentVolumeClaim")
      .with(NOTHING.with(VOLUME_CLAIM, "volumeClaimTemplate"), "ephemeral")
      .with(texts("medium", "sizeLimit"), "emptyDir")
      .with(texts("type"), "hostPath")
      .with(texts("reference", "pullPolicy"), "image")
      .with(texts("driver"), "csi")
      .with(FILES, "configMap", "secret", "downwardAPI")
      .with(NOTHING.with(PROJECTION, "sources"), "projected");

  // Pods. A path that is the API server's default is kept, since --apply must see that it equals an absent one.
  private static final Shape HANDLER =
      NOTHING.with(texts("port", "scheme", "protocol").with(matching("/"), "path"), "httpGet", "tcpSocket");
  private static final Shape SECURITY_CONTEXT = texts("procMount", "fsGroupChangePolicy", "supplementalGroupsPolicy", "seLinuxChangePolicy")
      .with(texts("add", "drop"), "capabilities")
      .with(texts("type"), "seccompProfile", "appArmorProfile")
      .with(texts("mountMode"), "cgroupOptions");
  private static final Shape CONTAINER = texts("image", "imagePullPolicy", "restartPolicy", "terminationMessagePolicy")
      .with(matching("/dev/termination-log"), "terminationMessagePath")
      .with(ALL, "resizePolicy", "restartPolicyRules", "envFrom")
      .with(NOTHING.with(ALL, "valueFrom"), "env")
      .with(RESOURCES, "resources")
      .with(texts("protocol", "hostIP"), "ports")
      .with(texts("mountPath", "mountPropagation", "recursiveReadOnly", "bindMountOptions"), "volumeMounts")
      .with(texts("devicePath"), "volumeDevices")
      .with(HANDLER, "livenessProbe", "readinessProbe", "startupProbe")
      .with(texts("stopSignal").with(HANDLER, "postStart", "preStop"), "lifecycle")
      .with(SECURITY_CONTEXT, "securityContext");
  private static final Shape POD_SPEC = texts("schedulerName")
      .with(NAME, "nodeName", "priorityClassName", "runtimeClassName", "serviceAccountName", "serviceAccount", "hostname",
          "subdomain", "preemptionPolicy", "restartPolicy", "dnsPolicy", "podNetwork")
      .with(ALL, "affinity", "tolerations", "topologySpreadConstraints", "schedulingGroup", "resourceClaims", "readinessGates")
      .with(TEXT_MAP, "nodeSelector", "overhead")
      .with(RESOURCES, "resources")
      .with(CONTAINER, "containers", "initContainers", "ephemeralContainers")
      .with(VOLUME, "volumes")
      .with(texts("name"), "os")
      .with(texts("ip"), "hostAliases")
      .with(SECURITY_CONTEXT, "securityContext");
  private static final Shape CONTAINER_STATUS = NOTHING
      .with(TEXT_MAP, "allocatedResources")
      .with(RESOURCES, "resources")
      .with(NOTHING.with(texts("reason"), "waiting"), "state");
  private static final Shape POD_STATUS = texts("phase", "reason", "nominatedNodeName", "qosClass")
      .with(CONDITION_WITH_MESSAGE, "conditions")
      .with(TEXT_MAP, "allocatedResources")
      .with(RESOURCES, "resources")
      .with(ALL, "resourceClaimStatuses", "extendedResourceClaimStatus", "nodeAllocatableResourceClaimStatuses", ExtraResources.FIELD)
      .with(CONTAINER_STATUS, "containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses");

  // Controllers
  private static final Shape WORKLOAD_SPEC =
      texts("serviceName", "podManagementPolicy", "completionMode", "podReplacementPolicy", "managedBy")
          .with(ALL, "selector", "strategy", "updateStrategy", "persistentVolumeClaimRetentionPolicy", "podFailurePolicy", "successPolicy",
              "scheduling")
          .with(OBJECT.with(POD_SPEC, "spec"), "template")
          .with(VOLUME_CLAIM, "volumeClaimTemplates");
  private static final Shape WORKLOAD_STATUS = texts("currentRevision", "updateRevision", "completedIndexes", "failedIndexes")
      .with(ALL, "uncountedTerminatedPods")
      .with(CONDITION_WITH_MESSAGE, "conditions");
  private static final Shape CRON_JOB_SPEC =
      texts("schedule", "timeZone", "concurrencyPolicy").with(OBJECT.with(WORKLOAD_SPEC, "spec"), "jobTemplate");

  // Devices. The parameters of a configuration are only for the driver.
  private static final Shape FOR_DRIVER = texts("driver").with(OPAQUE, "parameters");
  private static final Shape CONFIGURATION = texts("requests", "source").with(FOR_DRIVER, "opaque");
  private static final Shape DEVICES = NOTHING.with(ALL, "requests", "constraints", "results").with(CONFIGURATION, "config");
  private static final Shape CLAIM_SPEC = NOTHING.with(DEVICES, "devices");
  private static final Shape CLAIM_STATUS = NOTHING
      .with(CLAIM_SPEC.with(ALL, "nodeSelector"), "allocation")
      .with(ALL, "reservedFor")
      .with(texts("driver", "pool", "device", "shareID").with(CONDITION, "conditions").with(OPAQUE, "data"), "devices");
  private static final Shape DEVICE_CLASS_SPEC =
      texts("extendedResourceName").with(ALL, "selectors", "extendedResourceRequest").with(CONFIGURATION, "config");

  // Others
  private static final Shape NODE_STATUS =
      STATUS.with(TEXT, "declaredFeatures").with(TEXT_MAP, "capacity", "allocatable").with(texts("names"), "images");
  private static final Shape SERVICE_SPEC = texts("type", "sessionAffinity", "internalTrafficPolicy", "externalTrafficPolicy")
      .with(matching("None"), "clusterIP")
      .with(TEXT_MAP, "selector")
      .with(texts("protocol", "targetPort"), "ports");
  private static final Shape QUEUE_SPEC =
      texts("parentQueue", "displayName", "preemptMinRuntime", "reclaimMinRuntime", "consolidationMinRuntime");
  private static final Shape QUEUE_STATUS =
      STATUS.with(TEXT, "childQueues").with(TEXT_MAP, "allocated", "allocatedNonPreemptible", "requested", "fairShare", "summary");

  /**
   * Any object within a custom kind. Operators put a pod's fields at any depth, so these are recognised by their names. Backfill reads
   * the {@code deletionStrategy} of a RayJob, and inferred gangs the order of a workload's pods.
   */
  private static final Shape CUSTOM = POD_SPEC
      .with(METADATA, "metadata")
      .with(TEXT_MAP, "requests", "limits")
      .with(CONTAINER, "sidecars")
      .with(VOLUME_CLAIM, "volumeClaimTemplates")
      .with(NAME, "resourceClaimName", "resourceClaimTemplateName")
      .with(TEXT, "maxSurge", "maxUnavailable")
      .with(texts("type").orElse((name, _) -> inCustomKind(name)), "strategy", "updateStrategy")
      .with(ALL, "deletionStrategy", "dependsOn", "startupPolicy", "subGroupPolicy")
      .with(NAME, "launcherCreationPolicy", "completionMode", "groupName")
      .with(FOR_DRIVER, "opaque")
      .orElse((name, _) -> inCustomKind(name));

  private KeptFields() {}

  /** Returns the shape of a kind. All versions of a kind have the same. */
  static Shape of(String group, String kind) {
    return switch (group + "/" + kind) {
      case "/Pod" -> object(POD_SPEC, POD_STATUS);
      case "/Node" -> object(NOTHING.with(ALL, "taints", "podPreemptionPolicy"), NODE_STATUS);
      case "/Namespace" -> object(texts("finalizers"), STATUS);
      case "/Service" -> object(SERVICE_SPEC, NOTHING);
      case "/LimitRange", "/ResourceQuota" -> object(ALL, NOTHING.with(TEXT_MAP, "hard", "used"));
      case "/ReplicationController", "apps/ReplicaSet", "apps/Deployment", "apps/StatefulSet", "apps/DaemonSet", "batch/Job" ->
          object(WORKLOAD_SPEC, WORKLOAD_STATUS);
      case "batch/CronJob" -> object(CRON_JOB_SPEC, NOTHING.with(REFERENCE, "active"));
      case "policy/PodDisruptionBudget" -> object(ALL, NOTHING.with(CONDITION, "conditions"));
      case "scheduling.k8s.io/PriorityClass" -> OBJECT.with(TEXT, "preemptionPolicy");
      case "node.k8s.io/RuntimeClass" -> OBJECT.with(TEXT, "handler").with(ALL, "overhead", "scheduling");
      case "/PersistentVolumeClaim" -> VOLUME_CLAIM;
      case "/PersistentVolume" -> object(PERSISTENT_VOLUME_SPEC, STATUS);
      case "storage.k8s.io/StorageClass" ->
          OBJECT.with(TEXT, "provisioner", "reclaimPolicy", "volumeBindingMode").with(ALL, "allowedTopologies");
      case "storage.k8s.io/CSIDriver" -> object(texts("volumeLifecycleModes", "fsGroupPolicy"), NOTHING);
      case "storage.k8s.io/CSINode" -> object(NOTHING.with(texts("topologyKeys"), "drivers"), NOTHING);
      case "storage.k8s.io/CSIStorageCapacity" ->
          OBJECT.with(TEXT, "storageClassName", "capacity", "maximumVolumeSize").with(ALL, "nodeTopology");
      case "storage.k8s.io/VolumeAttachment" -> object(
          texts("attacher", "nodeName").with(texts("persistentVolumeName").with(PERSISTENT_VOLUME_SPEC, "inlineVolumeSpec"), "source"),
          NOTHING);
      case "resource.k8s.io/ResourceClaim" -> object(CLAIM_SPEC, CLAIM_STATUS);
      case "resource.k8s.io/ResourceClaimTemplate" -> object(OBJECT.with(CLAIM_SPEC, "spec"), NOTHING);
      case "resource.k8s.io/DeviceClass" -> object(DEVICE_CLASS_SPEC, NOTHING);
      case "resource.k8s.io/ResourceSlice", "resource.k8s.io/DeviceTaintRule", "kai.scheduler/Topology" -> object(ALL, STATUS);
      case "scheduling.run.ai/Queue" -> object(QUEUE_SPEC, QUEUE_STATUS);
      case "kai.scheduler/Config" -> OBJECT;
      case "scheduling.k8s.io/PodGroup", "scheduling.k8s.io/CompositePodGroup", "scheduling.run.ai/PodGroup",
          "scheduling.volcano.sh/PodGroup", "scheduling.x-k8s.io/PodGroup" ->
          object(ALL, STATUS.with(ALL, "schedulingState", "resourceClaimStatuses"));
      case "resource.nvidia.com/ComputeDomain" -> object(NOTHING.with(ALL, "channel"), NOTHING);
      default -> object(CUSTOM, CUSTOM);
    };
  }

  private static Shape object(Shape spec, Shape status) {
    return OBJECT.with(spec, "spec").with(status, "status");
  }

  /** Operators have names such as {@code podLabels} and {@code clusterSelector}. */
  private static Shape inCustomKind(String name) {
    if (name.equals("labels") || name.endsWith("Labels")) {
      return TEXT_MAP;
    } else if (name.equals("annotations") || name.endsWith("Annotations")) {
      return ANNOTATIONS;
    }
    return name.equals("selector") || name.endsWith("Selector") ? ALL : CUSTOM;
  }

  private static boolean isKeptAnnotation(String key) {
    return AnnotationKeys.isRead(key) || OTHER_ANNOTATIONS.contains(key) || ANNOTATION_FAMILIES.matcher(key).matches();
  }
}
