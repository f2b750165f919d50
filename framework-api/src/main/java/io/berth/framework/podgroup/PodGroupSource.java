package io.berth.framework.podgroup;

import io.berth.framework.Plugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.model.PodInfo;
import org.jspecify.annotations.Nullable;

/**
 * A plugin that assigns the pods of its profile to pod groups. With a source in a profile, the engine adds the plugin
 * {@value #GANG_SCHEDULING}, which holds members until enough of them exist. A pod that two sources claim is held. Called on the
 * scheduler's thread; an exception holds the pod with its message.
 *
 * <p>A pod group, or gang, is bound only if its minimum fits at once. All members must resolve to equal trees. This source needs no
 * objects, so it has no changes to report:
 *
 * <pre>{@code
 * public final class Pairs implements PodGroupSource {
 *   @Override
 *   public String name() {
 *     return "Pairs";
 *   }
 *
 *   @Override
 *   public @Nullable String groupKeyOf(PodInfo pod) {
 *     String pair = pod.labels().get("pair");
 *     return pair == null ? null : pod.namespace() + "/" + pair;
 *   }
 *
 *   @Override
 *   public Resolution resolve(PodInfo pod) {
 *     String key = groupKeyOf(pod);
 *     if (key == null) {
 *       return Resolution.NONE;
 *     }
 *     PodGroupInfo gang = PodGroupInfo.builder("Pair", key).minPods(2).build();
 *     return new Resolution.Member(gang, gang);
 *   }
 * }
 * }</pre>
 *
 * <p>{@code PodGroupSourceContract} tests a plugin.
 */
public interface PodGroupSource extends Plugin {
  /** The name of the engine's plugin that holds members, and applies the {@linkplain PodGroupInfo#disruptionMode rules for evictions}. */
  String GANG_SCHEDULING = "GangScheduling";

  /** The annotation, on a PodGroup or its pods, with the gang's own {@linkplain #stalenessGracePeriodOf grace period}. It is KAI's. */
  String STALENESS_GRACE_PERIOD = "kai.scheduler/staleness-grace-period";

  /** A source's answer for one pod. */
  sealed interface Resolution {
    /** The answer for a pod that is in no group. */
    Resolution NONE = new None();

    /** The pod is scheduled by itself. */
    record None() implements Resolution {}

    /** The pod belongs to a leaf of a tree. For a flat group, both are the same. */
    record Member(PodGroupInfo root, PodGroupInfo leaf) implements Resolution {}

    /** The pod must wait, because its group is missing or invalid. The reason should name a way out. */
    record Blocked(String reason) implements Resolution {}
  }

  /**
   * Returns a key for the objects that decide the pod's group, such as the {@code namespace/name} of the PodGroup that it names; or
   * {@code null} if the pod cannot be a member. Must depend on the pod alone. Report changes of those objects to {@link PodGroups#changed}.
   */
  @Nullable String groupKeyOf(PodInfo pod);

  /** Returns the group of a pod that has a group key. Called for each version of the pod, and after its key is reported as changed. */
  Resolution resolve(PodInfo pod);

  /**
   * Returns the object that gets an event with the reason while a pod with a group key waits, such as its PodGroup; or {@code null}. Also
   * called for a pod that is blocked. Pods in no group that have the same object are a job with a minimum of one: once one of them is
   * placed, the others wait behind the minimums of other jobs.
   */
  default @Nullable ObjectRef<?> objectOf(PodInfo pod) {
    return null;
  }

  /**
   * Called for a node of a tree when its minimum is bound, with success, and when a group cycle leaves it or the root below its minimum.
   * Must not block.
   */
  default void statusChanged(PodGroupInfo group, Status status) {}

  /**
   * Returns how long the member's gang may stay below its minimum before its running members are evicted, as its objects declare it: a
   * duration such as {@code 90s}, negative for never. If this is empty, the pod's annotation {@value #STALENESS_GRACE_PERIOD} applies,
   * and then the period of the plugin {@code StaleGangEviction}. Without that plugin, no gang is evicted.
   */
  default String stalenessGracePeriodOf(PodInfo member) {
    return "";
  }

  /** Called in a task of its own after members of a group have been created, placed, changed or deleted, or its tree has changed. */
  default void membersChanged(PodGroupState group) {}
}
