package io.berth.objects.internal;

import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Objects;

/** Compares two versions of a pending pod. */
public final class PodVersions {
  private PodVersions() {}

  /** Returns whether they differ only in what no plugin decides by, such as their conditions. */
  public static boolean areScheduledAlike(PodInfo before, PodInfo after) {
    ObjectMeta old = before.pod().getMetadata();
    ObjectMeta now = after.pod().getMetadata();
    return before.terminating() == after.terminating() && before.nominatedNodeName().equals(after.nominatedNodeName())
        && before.labels().equals(after.labels()) && Objects.equals(old.getAnnotations(), now.getAnnotations())
        && Objects.equals(old.getOwnerReferences(), now.getOwnerReferences())
        && Objects.equals(before.pod().getSpec(), after.pod().getSpec());
  }
}
