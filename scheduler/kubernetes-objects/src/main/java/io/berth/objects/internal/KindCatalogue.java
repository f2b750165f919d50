package io.berth.objects.internal;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The catalogue of the built-in kinds. A kind that is declared here is read from manifests, listed by {@code berth dump} and stored in a
 * simulation. Kinds that only some plugins watch need no entry.
 */
public final class KindCatalogue {
  /** The parts of a cluster that read a kind. */
  public enum Use {
    /** The admission of pods. A simulation stores these objects before all others. */
    ADMISSION,
    /** The default profile. Recordings hold the kind, with the fields that the simulator's {@code RecordedKind} lists. */
    SCHEDULING,
    /** Controllers. */
    CONTROLLERS
  }

  /** A kind in its newest version, with the older versions that are read into the same class. */
  public record Entry(ResourceKind<?> kind, List<String> olderVersions, List<Use> uses) {
    /** Returns the kind once for each version, the newest first. */
    public List<ResourceKind<?>> versions() {
      List<ResourceKind<?>> all = new ArrayList<>(List.of(kind));
      for (String version : olderVersions) {
        all.add(new ResourceKind<>(kind.group(), version, kind.plural(), kind.kind(), kind.namespaced(), kind.type()));
      }
      return all;
    }
  }

  private static final List<Entry> ENTRIES = new ArrayList<>();
  private static final Map<Class<?>, Entry> BY_TYPE = new HashMap<>();

  static {
    add(ResourceKind.PODS, Use.SCHEDULING);
    add(ResourceKind.NODES, Use.SCHEDULING);
    add(ResourceKind.NAMESPACES, Use.ADMISSION, Use.SCHEDULING);
    add(ResourceKind.SERVICES, Use.SCHEDULING);
    add(ResourceKind.REPLICATION_CONTROLLERS, Use.SCHEDULING, Use.CONTROLLERS);
    add(ResourceKind.of(LimitRange.class), Use.ADMISSION);
    add(ResourceKind.of(ResourceQuota.class), Use.ADMISSION);
    add(ResourceKind.REPLICA_SETS, Use.SCHEDULING, Use.CONTROLLERS);
    add(ResourceKind.of(Deployment.class), Use.CONTROLLERS);
    add(ResourceKind.STATEFUL_SETS, Use.SCHEDULING, Use.CONTROLLERS);
    add(ResourceKind.of(DaemonSet.class), Use.CONTROLLERS);
    add(ResourceKind.of(Job.class), Use.CONTROLLERS);
    add(ResourceKind.of(CronJob.class), Use.CONTROLLERS);
    add(ResourceKind.of(PriorityClass.class), Use.ADMISSION);
    add(ResourceKind.of(RuntimeClass.class), Use.ADMISSION);
    VolumeKinds.ALL.forEach(kind -> add(kind, Use.SCHEDULING));
    add(ResourceKind.POD_DISRUPTION_BUDGETS, Use.SCHEDULING, Use.CONTROLLERS);
    List<String> betas = List.of("v1beta2", "v1beta1");
    add(ResourceKind.RESOURCE_CLAIMS, betas, Use.SCHEDULING, Use.CONTROLLERS);
    add(ResourceKind.RESOURCE_CLAIM_TEMPLATES, betas, Use.CONTROLLERS);
    add(ResourceKind.RESOURCE_SLICES, betas, Use.SCHEDULING);
    add(ResourceKind.DEVICE_CLASSES, betas, Use.SCHEDULING);
    add(ResourceKind.DEVICE_TAINT_RULES, List.of("v1beta2", "v1alpha3"), Use.SCHEDULING);
  }

  private KindCatalogue() {}

  private static void add(ResourceKind<?> kind, Use... uses) {
    add(kind, List.of(), uses);
  }

  private static void add(ResourceKind<?> kind, List<String> olderVersions, Use... uses) {
    var entry = new Entry(kind, olderVersions, List.of(uses));
    ENTRIES.add(entry);
    BY_TYPE.put(kind.type(), entry);
  }

  /** Returns all entries, in the order of a dump. */
  public static List<Entry> entries() {
    return List.copyOf(ENTRIES);
  }

  /** Returns the entry of the object's kind, or {@code null} if the kind is not built in. */
  public static @Nullable Entry of(HasMetadata object) {
    return BY_TYPE.get(object.getClass());
  }
}
