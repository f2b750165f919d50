package io.berth.framework;

import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Set;

/**
 * Callbacks for plugins whose resources are released later than the preempted pods that used them. All calls come on the scheduler's
 * thread. Implement {@link #unreleased} and {@link #departedPods}, so that no pod is evicted in place of a resource that is coming free.
 * Without them, a gang that the plugin rejects after its victims are gone waits only 30 s before it evicts others.
 *
 * <p>Report only the victim's own resources, and find them by its UID, because a later pod may have the same name. {@code VictimContract}
 * tests a plugin.
 *
 * <pre>{@code
 * public final class ScratchDisks implements VictimExtensions {
 *   private final Handle handle;
 *   private final Lister<ConfigMap> disks; // Each has the UID of its pod as its name, and is deleted when the disk is wiped.
 *
 *   public ScratchDisks(Handle handle) {
 *     this.handle = handle;
 *     disks = handle.lister(ResourceKind.of(ConfigMap.class).inNamespace("scratch"));
 *   }
 *
 *   @Override
 *   public String name() {
 *     return "ScratchDisks";
 *   }
 *
 *   @Override
 *   public List<String> unreleased(PodInfo victim) {
 *     return disks.get("scratch", victim.uid()) == null ? List.of() : List.of("scratch disk of " + victim.key());
 *   }
 *
 *   @Override
 *   public List<PodInfo> departedPods(Set<String> nodeNames) {
 *     return disks.list().stream().map(this::standIn).filter(pod -> nodeNames.contains(pod.nodeName()) && isGone(pod)).toList();
 *   }
 *
 *   private PodInfo standIn(ConfigMap disk) {
 *     Map<String, String> data = disk.getData();
 *     return PodInfo.of(new PodBuilder()
 *         .withNewMetadata().withNamespace(data.get("namespace")).withName(data.get("pod")).withUid(disk.getMetadata().getName())
 *         .endMetadata().withNewSpec().withNodeName(data.get("node")).endSpec().build(), handle.effectiveRequests());
 *   }
 *
 *   private boolean isGone(PodInfo pod) {
 *     PodInfo current = handle.pod(pod.key());
 *     return current == null || !current.uid().equals(pod.uid());
 *   }
 *
 *   @Override
 *   public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
 *     return PreemptionEligibility.ELIGIBLE;
 *   }
 * }
 * }</pre>
 *
 * <p>Source: pkg/scheduler/framework/interface.go (VictimExtensions), v1.38.0-rc.0.
 *
 * @see NominationExtensions
 */
public interface VictimExtensions extends Plugin {

  /**
   * Called for each victim whose eviction is under way: its deletion was accepted, it is already terminating or gone, or its binding
   * was cancelled. Not called if the eviction failed. May be called more than once for a pod.
   */
  default void assumeVictim(PodInfo victim) {}

  /**
   * Called with the victims whose eviction failed or was called off. Only needed by plugins that already count on victims in {@link
   * NominationExtensions#prepareNomination}. The call itself ends no nomination.
   */
  default void forgetVictims(PodInfo preemptor, String nodeName, List<PodInfo> victims) {}

  /**
   * Returns what a victim, or any pod that has left its node, has yet to release, such as {@code claim team/gpu}. A winner waits until this
   * is empty for its victims, without a time limit. The resources of other pods count as coming free for four minutes.
   *
   * <p>Called when a pod ends, and after changes of watched objects until it is empty, so it must be quick. To free the resources in a
   * search, such a pod is passed to the plugin's {@code removedInTrial} and {@code removePod}.
   */
  default List<String> unreleased(PodInfo victim) {
    return List.of();
  }

  /**
   * Returns stand-ins for the pods that have left these nodes and whose resources are not released yet, each with its UID and node.
   * Called once before the first cycle, with all nodes.
   */
  default List<PodInfo> departedPods(Set<String> nodeNames) {
    return List.of();
  }

  /**
   * Returns whether the pod may preempt now. The first refusal decides, and the pod is retried on the refusing plugin's events. Not
   * called if the nominated node is unresolvable for the pod, or while a victim is terminating there. An exception is a refusal.
   *
   * @param nominatedNodeName empty if the pod has no nomination
   */
  PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName);
}
