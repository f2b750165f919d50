package io.berth.fit;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.KindConversion;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.defaults.AdmissionLookups;
import io.berth.objects.internal.defaults.ClaimTemplates;
import io.berth.objects.internal.defaults.PodAdmission;
import io.berth.objects.internal.defaults.RejectedException;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A cluster that consists of given objects and never changes. */
final class LoadedCluster implements ClusterEvents {
  private static final Set<String> WORKLOADS = Set.of("Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job", "CronJob");

  private final List<HasMetadata> given;
  /** The watched objects by class, and then by namespace and name. */
  private final Map<Class<?>, Map<List<String>, HasMetadata>> watched = new HashMap<>();

  LoadedCluster(Collection<? extends HasMetadata> objects) {
    given = objects.stream().<HasMetadata>map(Beans::frozen).toList();
  }

  /** Returns what every answer about these objects leaves unchecked. */
  List<String> gaps() {
    long workloads = given.stream().filter(object -> isNew(object) && WORKLOADS.contains(String.valueOf(object.getKind()))).count();
    return workloads == 0 ? List.of() : List.of("the pods of the " + workloads + " loaded workloads; load their pods, or ask WhatIf");
  }

  private static boolean isNew(HasMetadata object) {
    return object.getMetadata() == null || Beans.isEmpty(object.getMetadata().getUid());
  }

  /** Stores the watched objects. Pods and claims come last, because their admission reads the others. */
  void prepare(GivenObjects reader) {
    Predicate<HasMetadata> readsOthers =
        object -> isNew(object) && (ResourceKind.PODS.describes(object) || VolumeKinds.CLAIMS.describes(object));
    given.stream().filter(readsOthers.negate()).flatMap(object -> reader.asWatched(object).stream()).forEach(this::store);
    List<PriorityClass> priorityClasses = all(PriorityClass.class);
    List<StorageClass> storageClasses = all(StorageClass.class);
    Map<String, List<LimitRange>> limitRanges =
        all(LimitRange.class).stream().collect(Collectors.groupingBy(range -> range.getMetadata().getNamespace()));
    var lookups = new AdmissionLookups(() -> priorityClasses, name -> named(PriorityClass.class, name),
        name -> named(RuntimeClass.class, name), name -> named(Node.class, name),
        namespace -> limitRanges.getOrDefault(namespace, List.of()), spec -> false);
    for (HasMetadata object : given.stream().filter(readsOthers).flatMap(each -> reader.asWatched(each).stream()).toList()) {
      store(object instanceof Pod pod ? admitted(pod, lookups)
          : ClaimTemplates.withDefaultClass((PersistentVolumeClaim) object, storageClasses));
    }
  }

  private static Pod admitted(Pod pod, AdmissionLookups lookups) {
    try {
      return PodAdmission.admit(pod, lookups);
    } catch (RejectedException e) {
      throw new IllegalArgumentException("an API server would refuse " + KindConversion.describe(pod) + ": " + e.getMessage(), e);
    }
  }

  private void store(HasMetadata object) {
    GivenObjects.checkReadable(object);
    ObjectMeta meta = object.getMetadata();
    List<String> key = List.of(object.getKind(), requireNonNullElse(meta.getNamespace(), ""), meta.getName());
    if (watched.computeIfAbsent(object.getClass(), type -> new LinkedHashMap<>()).put(key, object) != null) {
      throw new IllegalArgumentException(KindConversion.describe(object) + " is given twice; keep one");
    }
  }

  private <T> List<T> all(Class<T> type) {
    return watched.getOrDefault(type, Map.of()).values().stream().map(type::cast).toList();
  }

  private <T extends HasMetadata> @Nullable T named(Class<T> type, String name) {
    return type.cast(watched.getOrDefault(type, Map.of()).get(List.of(type.getSimpleName(), "", name)));
  }

  @Override
  public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
    if (watched.containsKey(kind.type())) {
      all(kind.type()).stream().filter(kind::describes).forEach(sink::added);
    } else { // plugins open further watches later, such as for the owners of pods
      given.stream().filter(object -> kind.describes(object) && (kind.isMetadataOnly() || !isNew(object)))
          .forEach(object -> sink.added(KindConversion.convert(kind, object)));
    }
    sink.synced();
    return () -> sink.stopped(null);
  }
}
