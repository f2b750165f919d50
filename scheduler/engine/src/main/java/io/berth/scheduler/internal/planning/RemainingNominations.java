package io.berth.scheduler.internal.planning;

import io.berth.framework.NominatingInfo;
import io.berth.framework.PodNominator;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A read-only view of the nominations without those of the pods that a trial has placed or removed. */
record RemainingNominations(PodNominator all, Set<String> hiddenUids) implements PodNominator {
  @Override
  public List<PodInfo> nominatedPodsForNode(String nodeName) {
    return all.nominatedPodsForNode(nodeName).stream().filter(pod -> !hiddenUids.contains(pod.uid())).toList();
  }

  @Override
  public @Nullable String nominatedNode(String podUid) {
    return hiddenUids.contains(podUid) ? null : all.nominatedNode(podUid);
  }

  @Override
  public boolean isEmpty() {
    return all.isEmpty();
  }

  @Override
  public void addNominatedPod(PodInfo pod, NominatingInfo info) {
    throw new UnsupportedOperationException("read-only");
  }

  @Override
  public void deleteNominatedPodIfExists(PodInfo pod) {
    throw new UnsupportedOperationException("read-only");
  }

  @Override
  public void updateNominatedPod(PodInfo oldPod, PodInfo newPod) {
    throw new UnsupportedOperationException("read-only");
  }
}
