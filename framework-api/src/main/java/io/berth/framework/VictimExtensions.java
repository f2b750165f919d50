package io.berth.framework;

import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Set;

/**
 * Callbacks for plugins whose resources are released later than the preempted pods that used them. All calls come on the scheduler's
 * thread. Implement {@link #unreleased} and {@link #departedPods}, so that no pod is evicted in place of a resource that is coming free.
 * Without them, a pod that the plugin rejects after its victims are gone evicts others at once, and a gang does so after 30 s. For a plain
 * amount, {@link io.berth.framework.usage.CountedResource#heldBy} does all of this.
 *
 * <p>The plugin's Filter rejects a node until the resource is released, and its {@link EnqueueExtensions} name the event of the release.
 * To learn whether a release would help, a search passes the ended pod to {@link PreFilterExtensions#removePod} for a single preemptor,
 * and to {@link io.berth.framework.planning.TrialExtensions#removedInTrial} for gangs, reclaims and plans. Implement both. Without the
 * first, a single pod waits if the plugin rejects the ended pod's node and the waiting pod is less than four minutes old. Without the
 * second, the others wait only for their own victims.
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
   * Returns what a victim, or any pod that has left its node, has yet to release, such as {@code claim team/gpu}. A preemptor that does
   * not fit waits until this is empty for its victims, without a time limit, unless it has lost its node for another reason. A lack of
   * devices or volumes is not taken for such a loss, since it may hide your plugin's rejection. The resources of other pods count as coming
   * free for four minutes. For your plugin, both hold in every profile and with any feature gates.
   *
   * <p>Called when a pod of any scheduler ends, also after the plugin's event handlers, and then after changes of watched objects until it
   * is empty, so it must be quick. While a preemptor waits, it is also called every 30 s. An exception counts as an empty list.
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
   * Returns whether a single pod may preempt now. Most plugins return {@link PreemptionEligibility#ELIGIBLE}, because the wait for {@link
   * #unreleased} needs no refusal. The first refusal decides, and the pod is retried on the refusing plugin's events. An exception is a
   * refusal.
   *
   * <p>Not called if the nominated node is unresolvable for the pod, or while a victim is terminating there. Nor is it called for a gang,
   * a resize, a reclaim, a plan or a preemption at a queue's limit; {@link PreemptionExtensions#mayPreempt} covers all of them.
   *
   * @param nominatedNodeName empty if the pod has no nomination
   */
  PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName);
}
