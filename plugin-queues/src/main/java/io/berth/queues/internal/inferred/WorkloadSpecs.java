package io.berth.queues.internal.inferred;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.internal.ReducingSink;
import io.berth.objects.internal.workloads.GangSpec;
import io.berth.objects.internal.workloads.Operators;
import io.berth.queues.internal.formats.GroupObjects;
import io.berth.resize.queues.OwnerRef;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The specs of the workloads that shape gangs. A kind is watched from the first pod that needs it on, so a cluster needs only the CRDs that
 * it uses. The rights are those for the metadata of owners. Owned by the scheduler's thread.
 */
final class WorkloadSpecs {
  private static final Logger LOG = LoggerFactory.getLogger(WorkloadSpecs.class);

  private final Handle handle;
  private final Map<String, KindWatch> kinds = new HashMap<>();
  private final List<Consumer<String>> workloadListeners = new ArrayList<>();
  private final List<Runnable> kindListeners = new ArrayList<>();

  private record Version(String uid, GangSpec spec) {}

  private WorkloadSpecs(Handle handle) {
    this.handle = handle;
  }

  static WorkloadSpecs of(Handle handle) {
    return handle.shared(WorkloadSpecs.class, () -> new WorkloadSpecs(handle));
  }

  /** Adds callbacks for the {@code namespace/name} of a changed workload, and for a kind that has been listed or is refused. */
  void onChange(Consumer<String> ofWorkload, Runnable ofKind) {
    workloadListeners.add(ofWorkload);
    kindListeners.add(ofKind);
  }

  /** Returns the workload's spec, or {@code null} if that has not arrived or is deleted. */
  @Nullable GangSpec get(OwnerRef workload) {
    Version known = kindOf(workload).specs.get(workload.namespace() + "/" + workload.name());
    return known != null && (workload.uid().isEmpty() || known.uid.equals(workload.uid())) ? known.spec : null;
  }

  boolean isListed(OwnerRef workload) {
    return kindOf(workload).isListed;
  }

  /** Returns whether the server lacks or refuses the workload's kind, or its watch has failed for good. */
  boolean isRefused(OwnerRef workload) {
    return kindOf(workload).isRefused;
  }

  private KindWatch kindOf(OwnerRef workload) {
    KindWatch watch = kinds.get(workload.kind());
    if (watch == null) {
      watch = new KindWatch(workload.kind());
      kinds.put(workload.kind(), watch);
      ResourceKind<?> kind = ResourceKind.metadataOf(workload.apiVersion(), workload.kind());
      handle.watch(
          new ResourceKind<>(kind.group(), kind.version(), kind.plural(), kind.kind(), true, GenericKubernetesResource.class).all(),
          watch);
    }
    return watch;
  }

  private final class KindWatch implements ReducingSink<GenericKubernetesResource> {
    final String kind;
    final Map<String, Version> specs = new HashMap<>();
    boolean isListed;
    boolean isRefused;

    KindWatch(String kind) {
      this.kind = kind;
    }

    /** A workload has whole pod templates, and a cluster may keep thousands that have ended. */
    @Override
    public GenericKubernetesResource reduce(GenericKubernetesResource object) {
      ObjectMeta meta = object.getMetadata();
      var reduced = new GenericKubernetesResource();
      reduced.setApiVersion(object.getApiVersion());
      reduced.setKind(object.getKind());
      reduced.setMetadata(new ObjectMetaBuilder().withNamespace(meta.getNamespace()).withName(meta.getName()).withUid(meta.getUid())
          .withResourceVersion(meta.getResourceVersion()).build());
      reduced.setAdditionalProperty("spec", read(object));
      return reduced;
    }

    private GangSpec read(GenericKubernetesResource object) {
      Object spec = requireNonNullElse(object.getAdditionalProperties().get("spec"), Map.of());
      return spec instanceof GangSpec reduced ? reduced
          : requireNonNull(Operators.gangSpecOf(kind, Map.of("apiVersion", requireNonNullElse(object.getApiVersion(), ""), "spec", spec,
              "status", requireNonNullElse(object.getAdditionalProperties().get("status"), Map.of()),
              "metadata", Map.of("annotations", requireNonNullElse(object.getMetadata().getAnnotations(), Map.of())))));
    }

    @Override
    public void added(GenericKubernetesResource object) {
      set(object, new Version(requireNonNullElse(object.getMetadata().getUid(), ""), read(object)));
    }

    @Override
    public void updated(GenericKubernetesResource before, GenericKubernetesResource after) {
      added(after);
    }

    @Override
    public void deleted(GenericKubernetesResource object, boolean finalStateUnknown) {
      set(object, null);
    }

    private void set(GenericKubernetesResource object, @Nullable Version latest) {
      String key = GroupObjects.keyOf(object);
      if (!Objects.equals(latest, latest == null ? specs.remove(key) : specs.put(key, latest))) {
        workloadListeners.forEach(listener -> listener.accept(key));
      }
    }

    @Override
    public void synced() {
      isListed = true;
      resumed();
    }

    @Override
    public void resumed() {
      isRefused = false;
      kindListeners.forEach(Runnable::run);
    }

    @Override
    public void interrupted(WatchFailure failure) {
      if (failure.isKindUnavailable()) {
        refused(failure.message());
      } else if (failure.reason() == WatchFailure.Reason.ERROR) {
        LOG.warn("{}; the pods of a new {} wait", failure.message(), kind);
      }
    }

    @Override
    public void stopped(@Nullable Throwable cause) {
      if (cause != null) {
        refused("the watch has stopped: " + cause.getMessage());
      }
    }

    private void refused(String cause) {
      if (!isRefused) {
        LOG.warn("{}; the pods of a new {} are placed one by one", cause, kind);
        isRefused = true;
        kindListeners.forEach(Runnable::run);
      }
    }
  }
}
