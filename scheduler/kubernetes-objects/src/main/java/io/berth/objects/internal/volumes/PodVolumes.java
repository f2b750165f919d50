package io.berth.objects.internal.volumes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The volumes of a pod that matter to scheduling, and the claims that they name.
 *
 * <p>Source: component-helpers/storage/ephemeral/ephemeral.go, v1.38.0-rc.0.
 */
public final class PodVolumes {
  private PodVolumes() {}

  /** Returns the pod's volumes. */
  public static List<Volume> of(Pod pod) {
    return pod.getSpec() == null || pod.getSpec().getVolumes() == null ? List.of() : pod.getSpec().getVolumes();
  }

  /** Returns the name of the volume's claim, or {@code null} if it is an inline volume. */
  public static @Nullable String claimName(Pod pod, Volume volume) {
    if (volume.getPersistentVolumeClaim() != null) {
      return Objects.requireNonNullElse(volume.getPersistentVolumeClaim().getClaimName(), "");
    }
    return volume.getEphemeral() == null ? null : pod.getMetadata().getName() + "-" + volume.getName();
  }

  /** Returns the names of the pod's claims, those of ephemeral volumes included, each once. */
  public static List<String> claimNames(Pod pod) {
    return names(pod, true);
  }

  /** Returns the names of the claims that outlive the pod, each once. */
  public static List<String> persistentClaimNames(Pod pod) {
    return names(pod, false);
  }

  /** Returns whether a volume decides where the pod can run. */
  public static boolean hasScheduledVolume(Pod pod) {
    for (Volume volume : of(pod)) {
      if (scheduledKind(volume) != null) {
        return true;
      }
    }
    return false;
  }

  /** Returns the field name of a volume's source if the volume decides where a pod can run, else {@code null}. */
  public static @Nullable String scheduledKind(Volume volume) {
    if (volume.getPersistentVolumeClaim() != null) {
      return "persistentVolumeClaim";
    }
    if (volume.getEphemeral() != null) {
      return "ephemeral";
    }
    if (volume.getIscsi() != null) {
      return "iscsi";
    }
    if (volume.getRbd() != null) {
      return "rbd";
    }
    return migratedKind(volume);
  }

  /** Inline disks that CSI drivers serve today, and that upstream counts against the drivers' limits. */
  private static @Nullable String migratedKind(Volume volume) {
    if (volume.getGcePersistentDisk() != null) {
      return "gcePersistentDisk";
    }
    if (volume.getAwsElasticBlockStore() != null) {
      return "awsElasticBlockStore";
    }
    if (volume.getAzureDisk() != null) {
      return "azureDisk";
    }
    if (volume.getAzureFile() != null) {
      return "azureFile";
    }
    if (volume.getCinder() != null) {
      return "cinder";
    }
    if (volume.getVsphereVolume() != null) {
      return "vsphereVolume";
    }
    return volume.getPortworxVolume() != null ? "portworxVolume" : null;
  }

  private static List<String> names(Pod pod, boolean withEphemeral) {
    List<String> names = List.of();
    for (Volume volume : of(pod)) {
      String name = withEphemeral || volume.getPersistentVolumeClaim() != null ? claimName(pod, volume) : null;
      if (name != null && !names.contains(name)) {
        names = names.isEmpty() ? new ArrayList<>(2) : names;
        names.add(name);
      }
    }
    return names;
  }
}
