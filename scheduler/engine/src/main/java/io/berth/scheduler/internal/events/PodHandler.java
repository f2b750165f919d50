package io.berth.scheduler.internal.events;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.RequestInputs;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hears of pods, reads each version once, and hands them to those who deal with waiting and with placed pods. A pod that has ended is
 * the same as one that is gone. Events that come twice, late or after missed ones end in the right state.
 *
 * <p>Source: pkg/scheduler/eventhandlers.go (addPod, updatePod, deletePod) and pkg/scheduler/scheduler.go (newPodInformer), v1.38.0-rc.0.
 */
public final class PodHandler implements Feed.ObjectHandler<Pod> {
  private static final Logger LOG = LoggerFactory.getLogger(PodHandler.class);

  private final PodStore pods;
  private final EffectiveRequests requests;

  /** A custom formula may read any part of a pod, so it is asked for each version. */
  private final boolean builtInFormula;

  private final PodReactions reactions;
  private final DeferredResizes resizes;
  private final VanishedPods vanished;
  private final @Nullable ObjectStore<Pod> store;
  private final EventMeter meter;

  /** Hands pods on to the reactions. */
  public PodHandler(
      PodStore pods, EffectiveRequests requests, PodReactions reactions, DeferredResizes resizes, VanishedPods vanished, Stores stores,
      EventMeter meter) {
    this.pods = pods;
    this.requests = requests;
    this.builtInFormula = EffectiveRequests.upstream().getClass().isInstance(requests);
    this.reactions = reactions;
    this.resizes = resizes;
    this.vanished = vanished;
    this.store = stores.find(ResourceKind.PODS);
    this.meter = meter;
  }

  /** Returns the phases whose pods need not be watched. Listers never hold finished pods; pod groups count those that have succeeded. */
  List<String> ignoredPhases() {
    return pods.reportsSucceeded() ? List.of("Failed") : List.of("Succeeded", "Failed");
  }

  @Override
  public void added(Pod object) {
    PodInfo known = pods.get(key(object));
    PodInfo pod = read(object, known);
    if (pod == null) {
      return;
    }
    if (known != null && isReplaced(known, pod)) {
      vanished.removed(known, null);
      remove(known, true);
      known = null;
    }
    if (pod.terminal()) {
      Optional.ofNullable(known).ifPresent(before -> vanished.removed(before, pod));
      pods.ended(pod.key(), pod);
      if (known != null) {
        remove(known, false);
      }
    } else if (known == null) {
      put(pod);
      reactions.added(pod);
      resizes.changed(null, pod);
    } else if (!sameVersion(known.pod(), object)) {
      put(pod);
      vanished.updated(known, pod);
      reactions.updated(known, pod);
      resizes.changed(known, pod);
    }
  }

  /** A pod loses or changes its node only in a restore of etcd, which a program's own informer reports as an update. */
  private static boolean isReplaced(PodInfo known, PodInfo pod) {
    return !known.uid().equals(pod.uid()) || (!known.nodeName().isEmpty() && !known.nodeName().equals(pod.nodeName()));
  }

  @Override
  public void updated(Supplier<Pod> oldObject, Pod newObject) {
    added(newObject);
  }

  @Override
  public void deleted(Pod last, boolean finalStateUnknown) {
    String key = key(last);
    pods.ended(key, null);
    PodInfo known = pods.get(key);
    if (known == null || !Objects.equals(known.pod().getMetadata().getUid(), last.getMetadata().getUid())) {
      return; // gone before
    }
    PodInfo state = last == known.pod() || finalStateUnknown ? known : read(last, known);
    PodInfo before = state == null || state.terminal() ? known : state;
    vanished.removed(before, state != null && state.terminal() ? state : null);
    remove(before, finalStateUnknown);
  }

  private void put(PodInfo pod) {
    pods.put(pod);
    if (store != null) {
      store.put(pod.pod());
    }
  }

  private void remove(PodInfo pod, boolean finalStateUnknown) {
    PodInfo known = pods.get(pod.key());
    pods.remove(pod);
    resizes.changed(known, null);
    if (store != null) {
      store.remove(pod.pod(), finalStateUnknown);
    }
    pods.removalHandled(pod);
    reactions.deleted(pod, finalStateUnknown);
  }

  private @Nullable PodInfo read(Pod pod, @Nullable PodInfo known) {
    try {
      return known != null && builtInFormula && RequestInputs.areEqual(known.pod(), pod)
          ? PodInfo.of(pod, same -> known.resources())
          : PodInfo.of(pod, requests);
    } catch (IllegalArgumentException e) {
      LOG.error("pod {} cannot be read; what was known of it stands", key(pod), e);
      meter.ignored("unreadable pod");
      return null;
    }
  }

  private static String key(Pod pod) {
    String namespace = pod.getMetadata().getNamespace();
    return (namespace == null ? "" : namespace) + "/" + pod.getMetadata().getName();
  }

  private static boolean sameVersion(Pod a, Pod b) {
    String version = a.getMetadata().getResourceVersion();
    return version != null && !version.isEmpty() && version.equals(b.getMetadata().getResourceVersion());
  }
}
