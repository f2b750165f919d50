package io.berth.services.internal.guard;

import io.berth.framework.NominatingInfo;
import io.berth.framework.PodNominator;
import io.berth.framework.model.PodInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A nominator that checks the thread of each call. */
record GuardedNominator(PodNominator target, HandleGuard guard) implements PodNominator {
  @Override
  public void addNominatedPod(PodInfo pod, NominatingInfo info) {
    guard.checkThread("PodNominator.addNominatedPod");
    target.addNominatedPod(pod, info);
  }

  @Override
  public void deleteNominatedPodIfExists(PodInfo pod) {
    guard.checkThread("PodNominator.deleteNominatedPodIfExists");
    target.deleteNominatedPodIfExists(pod);
  }

  @Override
  public void updateNominatedPod(PodInfo oldPod, PodInfo newPod) {
    guard.checkThread("PodNominator.updateNominatedPod");
    target.updateNominatedPod(oldPod, newPod);
  }

  @Override
  public List<PodInfo> nominatedPodsForNode(String nodeName) {
    guard.checkThread("PodNominator.nominatedPodsForNode");
    return target.nominatedPodsForNode(nodeName);
  }

  @Override
  public @Nullable String nominatedNode(String podUid) {
    guard.checkThread("PodNominator.nominatedNode");
    return target.nominatedNode(podUid);
  }

  @Override
  public boolean isEmpty() {
    guard.checkThread("PodNominator.isEmpty");
    return target.isEmpty();
  }
}
