package io.berth.framework;

import io.berth.framework.model.PodInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Callbacks for plugins that hold resources for {@linkplain PodNominator nominated} pods. A nomination is prepared, added and removed, in
 * that order. {@link Plugin} has the terms, and the rules for all plugins.
 *
 * <p>A nominated pod waits for its victims to leave. Without a hold, another pod could take what they free. The scheduler holds the pod's
 * room on its node, so implement this only for a resource that Filter cannot see there, such as a licence for the whole cluster. Record the
 * pod here. In PreFilter or Filter, count it against each pod for which {@code handle.room().isHeldAgainst(nominated, pod)} is true. Do not
 * compare priorities instead: a reclaim or plan also holds its room against higher ones, which would take the licence and leave the victims
 * evicted in vain. {@link io.berth.framework.usage.CountedResource} does all this for a plain amount.
 *
 * <pre>{@code
 * public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
 *   if (needsLicence(pod)) {
 *     nominated.put(pod.uid(), pod);
 *   }
 * }
 *
 * @Override
 * public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
 *   nominated.remove(pod.uid());
 * }
 * }</pre>
 *
 * <p>All calls come on the scheduler's thread, and must change only the plugin's memory. Only an exception in {@link #prepareNomination}
 * can prevent a nomination. After a restart, {@link #addNomination} is called for each pod whose status names a node.
 *
 * <p>When a nomination is removed, the scheduler raises an {@code AssignedPod/Delete} event for the waiting pods, unless the pod was
 * placed on its nominated node. Publish other events in a task of {@link Handle#schedulingExecutor()}, because the queue may be
 * changing during a call.
 *
 * <p>A plugin is created for each profile, and only the instance of the nominated pod's profile is called. Keep the holds in an object
 * from {@link Handle#shared}, or pods of other profiles will not see them. {@code NominationContract} tests a plugin.
 *
 * <p>Source: pkg/scheduler/framework/interface.go (NominationExtensions), v1.38.0-rc.0.
 *
 * @see VictimExtensions
 */
public interface NominationExtensions extends Plugin {

  /**
   * Computes what to hold for a pod that is about to be nominated. If no nomination follows, the result is dropped. An exception
   * prevents the nomination and its evictions.
   *
   * @param state the scheduling cycle's state, which the later steps do not see
   * @param victims the pods to be evicted; empty for a nomination without preemption
   * @return the data for {@link #addNomination}
   */
  default @Nullable Object prepareNomination(CycleState state, PodInfo pod, String nodeName, List<PodInfo> victims) {
    return null;
  }

  /**
   * Starts to hold resources for a nominated pod. A nomination to another node has been removed before. After another preemption on
   * the same node, this call replaces the previous one without a removal.
   *
   * @param data the result of {@link #prepareNomination}; {@code null} for a nomination from the pod's status, as after a restart
   */
  default void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {}

  /** Stops holding resources for the pod on the node. For a pod that this scheduler places, Reserve follows in the same task. */
  default void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {}
}
