package io.berth.simulator.record;

import static io.berth.simulator.record.Field.amount;
import static io.berth.simulator.record.Field.keyed;
import static io.berth.simulator.record.Field.list;
import static io.berth.simulator.record.Field.name;
import static io.berth.simulator.record.Field.object;
import static io.berth.simulator.record.Field.oneOf;
import static io.berth.simulator.record.Field.resources;
import static io.berth.simulator.record.Field.word;

import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.InTreePlugin;
import io.berth.objects.internal.volumes.NodeDrivers;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** The fields of the storage kinds that scheduling reads. Secret references, parameters and paths are never recorded. */
final class VolumeFields {
  private static final Field CLASS_NAME = name("storageclass");
  private static final Field DRIVER_NAME = word(VolumeFields::driver);
  private static final Field MODES = list(oneOf("ReadWriteOnce", "ReadOnlyMany", "ReadWriteMany", "ReadWriteOncePod"));
  private static final Field VOLUME_MODE = oneOf("Block", "Filesystem");
  private static final Field STATUS = object("phase", oneOf("Pending", "Available", "Bound", "Released", "Failed", "Lost"));
  private static final Field CLAIM_SPEC = object(
      "accessModes", MODES, "selector", RecordedFields.SELECTOR, "resources", object("requests", resources()), "volumeName", name("pv"),
      "storageClassName", CLASS_NAME, "volumeMode", VOLUME_MODE, "volumeAttributesClassName", name("attributes"));
  private static final Field CLAIM_FIELDS = object(
      "metadata", RecordedFields.metadata("claim", "annotations", object(
          VolumeClaimInfo.BIND_COMPLETED, oneOf("yes"), VolumeClaimInfo.SELECTED_NODE, name("node"), VolumeClaimInfo.BETA_CLASS,
          CLASS_NAME)),
      "spec", CLAIM_SPEC, "status", STATUS);
  private static final Field VOLUME_FIELDS = object(
      "metadata", RecordedFields.metadata("pv", "annotations", object(VolumeClaimInfo.BETA_CLASS, CLASS_NAME)),
      "spec", object(
          "capacity", resources(), "accessModes", MODES, "storageClassName", CLASS_NAME, "volumeMode", VOLUME_MODE,
          "volumeAttributesClassName", name("attributes"),
          "claimRef", object("namespace", name("namespace"), "name", name("claim"), "uid", name("uid")),
          "nodeAffinity", object("required", object("nodeSelectorTerms", list(RecordedFields.NODE_TERM))),
          "csi", object("driver", DRIVER_NAME, "volumeHandle", name("disk")),
          "gcePersistentDisk", RecordedFields.DISK, "awsElasticBlockStore", RecordedFields.DISK, "azureDisk", RecordedFields.DISK,
          "cinder", RecordedFields.DISK, "portworxVolume", RecordedFields.DISK),
      "status", STATUS);

  /** The seven kinds, each after those that it names. */
  static final List<RecordedKind<?>> KINDS = List.of(
      new RecordedKind<>(VolumeKinds.DRIVERS, (value, names) -> renamed(
          object("metadata", RecordedFields.metadata("csidriver"),
              "spec", object("attachRequired", amount(), "storageCapacity", amount(), "preventPodSchedulingIfMissing", amount())),
          value, names, driver(names, nameOf(value)))),
      new RecordedKind<>(VolumeKinds.CLASSES, object(
          "metadata", RecordedFields.metadata("storageclass"), "provisioner", DRIVER_NAME,
          "volumeBindingMode", oneOf("Immediate", "WaitForFirstConsumer"),
          "allowedTopologies", list(object("matchLabelExpressions", list(keyed(object())))))),
      new RecordedKind<>(VolumeKinds.CSI_NODES, object(
          "metadata",
          RecordedFields.metadata("node", "annotations",
              object(NodeDrivers.MIGRATED_PLUGINS,
                  word((names, plugins) -> Arrays.stream(plugins.split(",", -1)).map(plugin -> driver(names, plugin))
                      .collect(Collectors.joining(","))))),
          "spec", object("drivers", list(object(
              "name", DRIVER_NAME, "topologyKeys", list(word(Names::labelKey)), "allocatable", object("count", amount())))))),
      new RecordedKind<>(VolumeKinds.CAPACITIES, object(
          "metadata", RecordedFields.metadata("capacity"), "storageClassName", CLASS_NAME, "nodeTopology", RecordedFields.SELECTOR,
          "capacity", amount(), "maximumVolumeSize", amount())),
      new RecordedKind<>(VolumeKinds.VOLUMES, VOLUME_FIELDS),
      new RecordedKind<>(VolumeKinds.CLAIMS, (value, names) -> renamed(CLAIM_FIELDS, value, names, claimName(value, names))),
      new RecordedKind<>(VolumeKinds.ATTACHMENTS, object(
          "metadata", RecordedFields.metadata("attachment"),
          "spec", object("attacher", DRIVER_NAME, "nodeName", name("node"), "source", object("persistentVolumeName", name("pv"))))));

  private VolumeFields() {}

  /** The names that Kubernetes itself gives a meaning stay: the in-tree plugins, their drivers, and the absence of a provisioner. */
  private static String driver(Names names, String name) {
    boolean known = List.of("kubernetes.io/no-provisioner", "kubernetes.io/azure-file", "kubernetes.io/vsphere-volume").contains(name)
        || Arrays.stream(InTreePlugin.values()).map(InTreePlugin::pluginName)
            .anyMatch(plugin -> plugin.equals(name) || name.equals(InTreePlugin.driverOf(plugin)));
    return known ? name : names.name("csidriver", name);
  }

  /** The claim of an ephemeral volume keeps the name {@code POD-VOLUME}. */
  private static String claimName(Object claim, Names names) {
    String name = nameOf(claim);
    if (metadata(claim).get("ownerReferences") instanceof List<?> owners) {
      for (Object each : owners) {
        if (each instanceof Map<?, ?> owner && "Pod".equals(owner.get("kind")) && owner.get("name") instanceof String pod
            && name.startsWith(pod + "-")) {
          return names.name("pod", pod) + "-" + names.name("volume", name.substring(pod.length() + 1));
        }
      }
    }
    return names.name("claim", name);
  }

  private static Object renamed(Field fields, Object value, Names names, String name) {
    Object copy = Objects.requireNonNull(fields.copy(value, names));
    metadata(copy).put("name", name);
    return copy;
  }

  private static String nameOf(Object object) {
    return String.valueOf(metadata(object).get("name"));
  }

  private static Map<String, Object> metadata(Object object) {
    return RecordedKind.fieldsOf(RecordedKind.fieldsOf(object).get("metadata"));
  }
}
