package io.berth.plugins.volumes;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.services.internal.volumes.Storage;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Keeps pods pending whose volumes decide where they can run, where the {@linkplain VolumePlugins volume plugins} cannot place them: in a
 * profile without those plugins, and on a cluster or input without any storage object. Such volumes are claims, and inline volumes that are
 * attached to nodes or must not be mounted twice. Disabling this plugin also disables the volume plugins, so that volumes are ignored.
 */
final class UnsupportedVolumes implements PreFilterPlugin, EnqueueExtensions, BuiltInPlugin {
  /** The plugin's name. */
  public static final String NAME = VolumePlugins.GUARD;

  private static final String ADVICE = "; --ignore-volumes places the pod as if it had none";
  private static final String NO_PLUGINS = "; the profile has no volume plugins";
  private static final String NO_OBJECTS = "; there are no PersistentVolumeClaims, PersistentVolumes, StorageClasses, CSINodes, CSIDrivers,"
      + " CSIStorageCapacities or VolumeAttachments";

  /** Gives the storage objects of the profile's volume plugins, once all plugins are created. */
  private final Supplier<Optional<Storage>> storage;

  /** Creates a plugin that rejects every pod with such volumes. */
  public UnsupportedVolumes() {
    storage = Optional::empty;
  }

  UnsupportedVolumes(Handle handle) {
    Map<String, Storage> byProfile = Storage.byProfile(handle);
    String profile = handle.profileName();
    storage = () -> Optional.ofNullable(byProfile.get(profile));
  }

  /**
   * The pod's volumes that would have to be scheduled.
   *
   * @return for each its name and its kind, such as {@code "data" (persistentVolumeClaim)}, in the pod's order
   */
  public static List<String> in(Pod pod) {
    List<String> found = new ArrayList<>(0);
    if (pod.getSpec() != null && pod.getSpec().getVolumes() != null) {
      for (Volume volume : pod.getSpec().getVolumes()) {
        String kind = PodVolumes.scheduledKind(volume);
        if (kind != null) {
          found.add("\"" + volume.getName() + "\" (" + kind + ")");
        }
      }
    }
    return found;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    if (!PodVolumes.hasScheduledVolume(pod.pod())) {
      return PreFilterDecision.SKIP;
    }
    Storage known = storage.get().orElse(null);
    Status status = known == null ? null : VolumePlugin.missingRights(known);
    if (status == null && (known == null || known.isEmpty())) {
      List<String> found = in(pod.pod());
      String volumes = (found.size() == 1 ? "volume " : "volumes ") + String.join(", ", found);
      status = Status.unresolvable("pod has " + volumes + (known == null ? NO_PLUGINS : NO_OBJECTS) + ADVICE);
    }
    return status == null ? PreFilterDecision.SKIP : PreFilterDecision.reject(status.withPlugin(NAME));
  }

  @Override
  public Set<ResourceKind<?>> optionalKinds() {
    return Storage.KINDS;
  }

  /** The first storage object, if the profile has volume plugins. */
  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return storage.get().isEmpty() ? List.of()
        : VolumeKinds.ALL.stream().<ClusterEventWithHint<?>>map(kind -> kind.on(ActionType.ADD)).toList();
  }
}
