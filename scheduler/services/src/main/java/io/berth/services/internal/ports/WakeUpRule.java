package io.berth.services.internal.ports;

import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.FailureSigner;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rule that spares a pod of a {@linkplain SchedulingRules#LONG_QUEUE long queue} the cycle for which the end of other pods, or a new
 * or changed node, has woken it. It is asked only about pods whose last failure had a {@linkplain FailureSigner signature}.
 */
public interface WakeUpRule {
  /** Returns the name of the pod's tenant queue, or {@code null} if the pod must be retried whenever a hint says so. */
  @Nullable String lineOf(PodInfo pod);

  /** Returns whether a change of one node, its pods, claims or holds can lift the plugin's rejections of the pod only on that node. */
  boolean isAboutOneNode(String plugin, PodInfo pod);

  /** Returns whether a count shows that {@link #mayGain} is false. It is asked for every waiting pod, so it must be cheap. */
  boolean isRuledOut(PodInfo pod, Set<String> rejectedBy, Set<String> nodes);

  /** Returns whether a cycle could help a pod that these plugins have rejected, if only these nodes have been freed since. */
  boolean mayGain(PodInfo pod, Set<String> rejectedBy, Set<String> nodes);
}
