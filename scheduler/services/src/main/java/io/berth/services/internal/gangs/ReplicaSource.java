package io.berth.services.internal.gangs;

import io.berth.framework.model.PodInfo;
import java.util.Optional;

/** A source of pod groups whose format divides a leaf by the labels of its pods. {@link Subdivisions} makes the subgroups. */
public interface ReplicaSource {
  /**
   * Pods of one leaf that are of use only together.
   *
   * @param name unique within the group
   * @param size the number of pods that it needs
   */
  record Replica(String name, int size) {}

  /** Returns the replica of a member, if that needs more than one pod. */
  Optional<Replica> replicaOf(PodInfo pod);
}
