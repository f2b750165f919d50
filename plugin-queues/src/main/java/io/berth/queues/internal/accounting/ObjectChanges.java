package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A callback for the changes of the objects of one kind. An object that is created has no old version, a deleted one no new version. */
public interface ObjectChanges<T> {
  void changed(@Nullable T before, @Nullable T after);

  /** Follows all creations and deletions, and the updates that change the relevant part. */
  static <T> void follow(Informer<T> informer, Function<T, Object> relevantPart, ObjectChanges<T> callback) {
    informer.addHandler(new ResourceEventHandler<>() {
      @Override
      public void onAdd(T object) {
        callback.changed(null, object);
      }

      @Override
      public void onUpdate(T before, T after) {
        if (!relevantPart.apply(before).equals(relevantPart.apply(after))) {
          callback.changed(before, after);
        }
      }

      @Override
      public void onDelete(T object, boolean finalStateUnknown) {
        callback.changed(object, null);
      }
    });
  }

  /** Follows every change. */
  static <T> void follow(Informer<T> informer, ObjectChanges<T> callback) {
    follow(informer, version -> new Object(), callback);
  }

  /** Returns the fields of a node that can change shares or a filter's answer, which a heartbeat does not. */
  static List<?> schedulingFields(Node node) {
    ObjectMeta meta = node.getMetadata();
    NodeStatus status = requireNonNullElseGet(node.getStatus(), NodeStatus::new);
    List<String> conditions = requireNonNullElse(status.getConditions(), List.<NodeCondition>of()).stream()
        .map(condition -> condition.getType() + "=" + condition.getStatus()).toList();
    return Arrays.asList(meta.getLabels(), meta.getAnnotations(), meta.getDeletionTimestamp(), node.getSpec(), status.getAllocatable(),
        status.getDeclaredFeatures(), conditions);
  }
}
