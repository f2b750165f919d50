package io.berth.services.internal.volumes;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.CapacityIndex;
import io.berth.objects.internal.volumes.ClassInfo;
import io.berth.objects.internal.volumes.Disk;
import io.berth.objects.internal.volumes.InTreePlugin;
import io.berth.objects.internal.volumes.Metadata;
import io.berth.objects.internal.volumes.NodeDrivers;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.volumes.VolumeIndex;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.services.internal.base.AssumeCache;
import io.berth.services.internal.base.PreBindWaits;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.storage.CSIDriverSpec;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The storage objects as a scheduler knows them, with the bindings that it has assumed. All profiles share one instance. Changed on the
 * scheduler's thread; Filter may read it on any.
 */
public final class Storage {
  /** The kinds that a plugin must list as optional if it uses this class. */
  public static final Set<ResourceKind<?>> KINDS = Collections.unmodifiableSet(new LinkedHashSet<>(VolumeKinds.ALL));

  private final Map<ResourceKind<?>, Lister<?>> listers = new LinkedHashMap<>();
  private final VolumeIndex volumeIndex = new VolumeIndex();
  private final CapacityIndex capacities = new CapacityIndex();
  private final GangBookings bookings = new GangBookings();
  private final AssumeCache<VolumeClaimInfo> claims = new AssumeCache<>(claim -> claim.claim().getMetadata(), this::claimChanged);
  private final AssumeCache<VolumeInfo> volumes = new AssumeCache<>(volume -> volume.volume().getMetadata(), this::volumeChanged);
  private final Map<String, ClassInfo> classes = new ConcurrentHashMap<>();
  private final Map<String, NodeDrivers> nodes = new ConcurrentHashMap<>();
  private final Map<String, CSIDriverSpec> drivers = new ConcurrentHashMap<>();
  private final Map<String, Map<String, VolumeAttachmentSpec>> attachmentsByNode = new ConcurrentHashMap<>();
  private final PreBindWaits waits;
  private int objects;

  private Storage(Handle handle) {
    waits = new PreBindWaits(handle);
    watch(handle, VolumeKinds.CLAIMS, (object, present) -> feed(claims, object, present, VolumeClaimInfo::new));
    watch(handle, VolumeKinds.VOLUMES, (object, present) -> feed(volumes, object, present, VolumeInfo::new));
    watch(handle, VolumeKinds.CLASSES, (object, present) -> put(classes, object, present ? ClassInfo.of(object) : null));
    watch(handle, VolumeKinds.DRIVERS, (object, present) -> put(drivers, object, present ? object.getSpec() : null));
    watch(handle, VolumeKinds.CSI_NODES, (object, present) -> {
      NodeDrivers now = present ? NodeDrivers.of(object) : null;
      if (!Objects.equals(put(nodes, object, now), now)) {
        handle.nodeChanges().changed(object.getMetadata().getName());
      }
    });
    Map<String, CSIStorageCapacity> indexed = new HashMap<>();
    watch(handle, VolumeKinds.CAPACITIES, (object, present) -> {
      String key = object.getMetadata().getNamespace() + "/" + object.getMetadata().getName();
      capacities.changed(present ? indexed.put(key, object) : indexed.remove(key), present ? object : null);
    });
    watch(handle, VolumeKinds.ATTACHMENTS, (object, present) -> {
      VolumeAttachmentSpec spec = object.getSpec();
      if (spec != null && spec.getNodeName() != null) {
        attachmentsByNode.compute(spec.getNodeName(), (node, known) -> {
          Map<String, VolumeAttachmentSpec> attachments = known == null ? new ConcurrentHashMap<>() : known;
          put(attachments, object, present ? spec : null);
          return attachments.isEmpty() ? null : attachments;
        });
      }
    });
  }

  /** Returns the scheduler's instance, and makes the scheduler watch the seven kinds. Call it when the plugin is created. */
  public static Storage of(Handle handle) {
    VolumeKinds.ALL.forEach(handle::lister);
    Storage storage = handle.shared(Storage.class, () -> new Storage(handle));
    byProfile(handle).put(handle.profileName(), storage);
    return storage;
  }

  private record Profiles(Map<String, Storage> storage) {}

  /** Returns the instance under the name of each profile that has a volume plugin; complete once all plugins exist. Watches nothing. */
  public static Map<String, Storage> byProfile(Handle handle) {
    return handle.shared(Profiles.class, () -> new Profiles(new HashMap<>())).storage();
  }

  /** Calls {@code change} with each new version and {@code true}, and with a deleted object and {@code false}. */
  private <T extends HasMetadata> void watch(Handle handle, ResourceKind<T> kind, BiConsumer<T, Boolean> change) {
    Informer<T> informer = handle.informer(kind);
    listers.put(kind, informer);
    informer.addHandler(new ResourceEventHandler<>() {
      @Override
      public void onAdd(T object) {
        objects++;
        change.accept(object, true);
      }

      @Override
      public void onUpdate(T before, T after) {
        if (!Objects.equals(before.getMetadata().getUid(), after.getMetadata().getUid())) {
          change.accept(before, false);
        }
        change.accept(after, true);
      }

      @Override
      public void onDelete(T object, boolean finalStateUnknown) {
        objects--;
        change.accept(object, false);
      }
    });
  }

  private static <T extends HasMetadata, I> void feed(AssumeCache<I> cache, T object, boolean present, Function<T, I> parse) {
    if (present) {
      cache.observe(parse.apply(object));
    } else {
      cache.remove(object.getMetadata());
    }
  }

  private static <V> @Nullable V put(Map<String, V> byName, HasMetadata object, @Nullable V value) {
    return value == null ? byName.remove(object.getMetadata().getName()) : byName.put(object.getMetadata().getName(), value);
  }

  private void claimChanged(@Nullable VolumeClaimInfo before, @Nullable VolumeClaimInfo after) {
    waits.changed(Objects.requireNonNull(after != null ? after : before).key());
  }

  private void volumeChanged(@Nullable VolumeInfo before, @Nullable VolumeInfo after) {
    volumeIndex.changed(before, after);
    Stream.of(before, after).filter(Objects::nonNull).map(VolumeInfo::claimKey).filter(Objects::nonNull).distinct().forEach(waits::changed);
  }

  /** Returns whether the cluster has no object of any of the seven kinds. A real cluster has at least its CSINodes. */
  public boolean isEmpty() {
    return objects == 0;
  }

  /** Returns the kinds that the scheduler may not list. For the scheduler's thread. */
  public List<ResourceKind<?>> unavailableKinds() {
    List<ResourceKind<?>> kinds = new ArrayList<>(0);
    listers.forEach((kind, lister) -> {
      if (!lister.isAvailable()) {
        kinds.add(kind);
      }
    });
    return kinds;
  }

  public AssumeCache<VolumeClaimInfo> claims() {
    return claims;
  }

  /** Returns the volumes; their namespace is the empty string. */
  public AssumeCache<VolumeInfo> volumes() {
    return volumes;
  }

  /** Returns the volume that the claim names, if it exists. */
  public @Nullable VolumeInfo volumeOf(VolumeClaimInfo claim) {
    return volumes.get("", claim.volumeName());
  }

  public VolumeIndex volumeIndex() {
    return volumeIndex;
  }

  public CapacityIndex capacities() {
    return capacities;
  }

  public GangBookings bookings() {
    return bookings;
  }

  /** Returns the labels by which a driver tells the places of its volumes apart on a node. For the scheduler's thread. */
  public List<String> topologyKeys(String node, String driver) {
    return requireNonNull(listers.get(VolumeKinds.CSI_NODES)).get(node) instanceof CSINode found && found.getSpec() != null
        ? Metadata.list(found.getSpec().getDrivers()).stream().filter(each -> driver.equals(each.getName()))
            .flatMap(each -> Metadata.list(each.getTopologyKeys()).stream()).toList()
        : List.of();
  }

  /** Returns the pods that wait for claims, by the claims' keys. A change of a volume counts as a change of the claim that it names. */
  public PreBindWaits waits() {
    return waits;
  }

  public boolean hasClasses() {
    return !classes.isEmpty();
  }

  public @Nullable ClassInfo storageClass(String name) {
    return classes.get(name);
  }

  /** Returns the node's drivers; {@link NodeDrivers#NONE} itself if it has no CSINode. */
  public NodeDrivers driversOf(String node) {
    return nodes.getOrDefault(node, NodeDrivers.NONE);
  }

  /** Returns whether the driver publishes its capacity. */
  public boolean tracksCapacity(String driver) {
    CSIDriverSpec spec = drivers.get(driver);
    return spec != null && Boolean.TRUE.equals(spec.getStorageCapacity());
  }

  /** Returns whether the driver's volumes must stay off nodes on which it is not installed. */
  public boolean mustBeInstalled(String driver) {
    CSIDriverSpec spec = drivers.get(driver);
    return spec != null && Boolean.TRUE.equals(spec.getPreventPodSchedulingIfMissing());
  }

  /** Returns the node's VolumeAttachments, in no order. */
  public Collection<VolumeAttachmentSpec> attachments(String node) {
    return attachmentsByNode.getOrDefault(node, Map.of()).values();
  }

  /** Returns the disk of a pod's volume, or {@code null} if no attach limit counts it. */
  public @Nullable Disk diskOf(PodInfo pod, Volume volume) {
    String name = PodVolumes.claimName(pod.pod(), volume);
    VolumeClaimInfo claim = name == null ? null : claims.get(pod.namespace(), name);
    return claim == null ? InTreePlugin.disk(volume) : diskOf(claim);
  }

  /** Returns the disk that a claim stands for. A claim without a volume counts for the provisioner of its class. */
  public @Nullable Disk diskOf(VolumeClaimInfo claim) {
    VolumeInfo volume = volumeOf(claim);
    if (volume != null) {
      return volume.disk();
    }
    ClassInfo storageClass = classes.get(claim.className());
    String driver = storageClass == null ? null : InTreePlugin.driverOf(storageClass.provisioner());
    return driver == null ? null : new Disk(driver, "\0" + claim.key());
  }
}
