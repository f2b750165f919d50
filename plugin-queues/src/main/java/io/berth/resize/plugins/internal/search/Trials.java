package io.berth.resize.plugins.internal.search;

import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The questions that a search puts to the plugins of its job's profile. The leaving pods are gone in each of them. */
public interface Trials {
  /** Returns the pods whose room the job may count on without evicting them. */
  List<PodInfo> leaving();

  /** Returns whether the job must leave the room of this winner alone. */
  boolean leavesRoomOf(PodInfo winner);

  /** Returns a test for the nodes on which evictions may help the member. */
  Predicate<String> usableNodes(PodInfo member);

  /** Returns how many of these equal members fit a node without the victims, whatever the limits of their queues. */
  int placesOn(String node, List<PodInfo> members, List<PodInfo> victims);

  /**
   * Returns the job's pods with their nodes if the whole job would start without the victims, and otherwise none.
   *
   * @param proposed the nodes that the search has counted on. A gang may take others
   */
  List<PodInfo> confirm(List<PodInfo> proposed, List<PodInfo> victims);

  /** Returns the job's pods on the cheapest nodes that fit them without the victims, or none. The result has yet to be confirmed. */
  List<PodInfo> placeAnywhere(List<PodInfo> victims, ToLongFunction<String> nodeCost);
}
