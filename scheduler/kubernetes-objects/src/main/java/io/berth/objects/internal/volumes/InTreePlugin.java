package io.berth.objects.internal.volumes;

import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The in-tree volume plugins whose disks the scheduler counts and places as those of a CSI driver.
 *
 * <p>Source: csi-translation-lib/plugins, v1.38.0-rc.0; only driver names, handles and topology keys are ported.
 */
public enum InTreePlugin {
  AWS_EBS("kubernetes.io/aws-ebs", "ebs.csi.aws.com", "topology.ebs.csi.aws.com/zone"),
  GCE_PD("kubernetes.io/gce-pd", "pd.csi.storage.gke.io", "topology.gke.io/zone"),
  AZURE_DISK("kubernetes.io/azure-disk", "disk.csi.azure.com", ""),
  CINDER("kubernetes.io/cinder", "cinder.csi.openstack.org", "topology.cinder.csi.openstack.org/zone"),
  PORTWORX("kubernetes.io/portworx-volume", "pxd.portworx.com", "");

  private static final String UNSPECIFIED = "UNSPECIFIED";

  private final String pluginName;
  private final String driver;
  private final String zoneKey;

  InTreePlugin(String pluginName, String driver, String zoneKey) {
    this.pluginName = pluginName;
    this.driver = driver;
    this.zoneKey = zoneKey;
  }

  /** Returns the name under which classes and CSINodes list the plugin. */
  public String pluginName() {
    return pluginName;
  }

  /** Returns the CSI driver that serves a class's provisioner, or {@code null} for an in-tree provisioner whose volumes are not counted. */
  public static @Nullable String driverOf(String provisioner) {
    for (InTreePlugin plugin : values()) {
      if (plugin.pluginName.equals(provisioner)) {
        return plugin.driver;
      }
    }
    return List.of("", "kubernetes.io/azure-file", "kubernetes.io/vsphere-volume").contains(provisioner) ? null : provisioner;
  }

  /** Returns whether a CSI driver serves this inline volume, counted or not. */
  public static boolean isMigratable(Volume volume) {
    return disk(volume) != null || volume.getAzureFile() != null || volume.getVsphereVolume() != null;
  }

  /** Returns the disk of an inline volume, or {@code null} if it is not counted. */
  public static @Nullable Disk disk(Volume volume) {
    if (volume.getAwsElasticBlockStore() != null) {
      return ebs(volume.getAwsElasticBlockStore().getVolumeID());
    } else if (volume.getGcePersistentDisk() != null) {
      return gce(volume.getGcePersistentDisk().getPdName(), "");
    } else if (volume.getAzureDisk() != null) {
      return AZURE_DISK.withHandle(volume.getAzureDisk().getDiskURI());
    } else if (volume.getCinder() != null) {
      return CINDER.withHandle(volume.getCinder().getVolumeID());
    }
    return volume.getPortworxVolume() == null ? null : PORTWORX.withHandle(volume.getPortworxVolume().getVolumeID());
  }

  /** Returns the disk of an in-tree PersistentVolume, or {@code null}. */
  public static @Nullable Disk disk(PersistentVolumeSpec spec, Map<String, String> labels) {
    if (spec.getAwsElasticBlockStore() != null) {
      return ebs(spec.getAwsElasticBlockStore().getVolumeID());
    } else if (spec.getGcePersistentDisk() != null) {
      String zones = labels.getOrDefault(ZoneLabel.BETA_ZONE, labels.getOrDefault(ZoneLabel.ZONE, ""));
      return gce(spec.getGcePersistentDisk().getPdName(), zones);
    } else if (spec.getAzureDisk() != null) {
      return AZURE_DISK.withHandle(spec.getAzureDisk().getDiskURI());
    } else if (spec.getCinder() != null) {
      return CINDER.withHandle(spec.getCinder().getVolumeID());
    }
    return spec.getPortworxVolume() == null ? null : PORTWORX.withHandle(spec.getPortworxVolume().getVolumeID());
  }

  /** Returns the plugin that this driver replaces, if its volumes have a zone to translate. */
  static @Nullable InTreePlugin zonal(String driver) {
    return Arrays.stream(values()).filter(plugin -> plugin.driver.equals(driver) && !plugin.zoneKey.isEmpty()).findFirst().orElse(null);
  }

  private Disk withHandle(@Nullable String handle) {
    return new Disk(driver, String.valueOf(handle));
  }

  private static Disk ebs(@Nullable String id) {
    return AWS_EBS.withHandle(id != null && id.startsWith("aws://") ? id.replaceAll("^aws://[^/]*/+|/+$", "") : id);
  }

  private static Disk gce(@Nullable String name, String zones) {
    String first = zones.split(ZoneLabel.SEPARATOR, -1)[0];
    String place = zones.contains(ZoneLabel.SEPARATOR)
        ? "regions/" + first.substring(0, Math.max(0, first.lastIndexOf('-')))
        : "zones/" + (zones.isEmpty() ? UNSPECIFIED : zones);
    return GCE_PD.withHandle("projects/" + UNSPECIFIED + "/" + place + "/disks/" + name);
  }

  /** Returns a volume's node affinity in the driver's topology keys. The zone comes from the affinity, else from the volume's labels. */
  @Nullable NodeSelector translate(@Nullable NodeSelector affinity, Map<String, String> labels) {
    List<NodeSelectorTerm> terms = affinity == null ? List.of() : new NodeSelectorBuilder(affinity).build().getNodeSelectorTerms();
    List<NodeSelectorRequirement> all = terms.stream().flatMap(term -> term.getMatchExpressions().stream()).toList();
    Set<String> keys = all.stream().map(NodeSelectorRequirement::getKey).collect(Collectors.toSet());
    boolean beta = !keys.contains(ZoneLabel.ZONE)
        && (keys.contains(ZoneLabel.BETA_ZONE) || (!labels.containsKey(ZoneLabel.ZONE) && labels.containsKey(ZoneLabel.BETA_ZONE)));
    String zoneLabel = beta ? ZoneLabel.BETA_ZONE : ZoneLabel.ZONE;
    if (beta) {
      rename(all, ZoneLabel.BETA_REGION, ZoneLabel.REGION);
    }
    List<String> zones = Arrays.stream(labels.getOrDefault(zoneLabel, "").split(ZoneLabel.SEPARATOR, -1))
        .map(String::strip).filter(zone -> !zone.isEmpty()).toList();
    if (!rename(all, zoneLabel, zoneKey) && !zones.isEmpty()) {
      terms = terms.isEmpty() ? List.of(new NodeSelectorTerm()) : terms;
      terms.forEach(term -> term.getMatchExpressions().add(new NodeSelectorRequirement(zoneKey, "In", zones)));
    }
    return terms.isEmpty() ? affinity : new NodeSelector(terms);
  }

  private static boolean rename(List<NodeSelectorRequirement> requirements, String from, String to) {
    List<NodeSelectorRequirement> named = requirements.stream().filter(each -> from.equals(each.getKey())).toList();
    boolean hasValues = named.stream().anyMatch(each -> !each.getValues().isEmpty());
    if (hasValues) {
      named.forEach(each -> each.setKey(to));
    }
    return hasValues;
  }
}
