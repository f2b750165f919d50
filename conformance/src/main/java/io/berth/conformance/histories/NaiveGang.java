package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A gang with its members, read without the scheduler's code. It has two levels at most; a gang without subgroups has one leaf.
 *
 * @param leaves by name
 * @param minLeaves the number of leaves that must have their minimum
 * @param keys the node labels that all members must share
 * @param hasTopology whether a label is required or preferred anywhere
 * @param members the pods that are not terminating, each with the name of its leaf
 */
record NaiveGang(String name, Map<String, Leaf> leaves, int minLeaves, List<String> keys, boolean hasTopology, Disruption disruption,
    List<Member> members) {
  enum Disruption { SINGLE, CORE, ALL }

  record Leaf(int minimum, List<String> keys) {}

  /** A member, whose node is empty unless it is bound or reserved. */
  record Member(Pod pod, String leaf, String node) {
    String uid() {
      return pod.getMetadata().getUid();
    }

    boolean isPlaced() {
      return !node.isEmpty();
    }

    boolean runs() {
      return isPlaced() && !PodStates.isEnded(pod);
    }
  }

  boolean hasMinimum(Predicate<Member> counts) {
    return leaves.keySet().stream().filter(leaf -> missing(leaf, counts) == 0).count() >= minLeaves;
  }

  long missing(String leaf, Predicate<Member> counts) {
    return Math.max(0,
        requireNonNull(leaves.get(leaf)).minimum - members.stream().filter(counts).filter(it -> it.leaf.equals(leaf)).count());
  }

  /** Returns whether the gang and the leaves of the given pods have their minimum. */
  boolean isCompleteFor(Set<String> uids, Predicate<Member> counts) {
    return hasMinimum(counts) && members.stream().filter(it -> uids.contains(it.uid())).allMatch(it -> missing(it.leaf, counts) == 0);
  }

  /**
   * Returns whether the gang runs, and has fewer pods than its minimum, all of ReplicaSets. No object tells that from a gang that was scaled
   * down, whose minimum is then what exists; see {@code ScaledGangsScenarioTest.aNewSchedulerSeesThatTheGangWasScaledDown}.
   */
  boolean looksScaledDown() {
    return !hasMinimum(any -> true) && runsUnderReplicaSets();
  }

  /** Returns the same for subgroups that the gang can do without: each one that has too few pods has had its minimum before. */
  boolean hasOnlyShrunk(Predicate<String> wasComplete) {
    return runsUnderReplicaSets()
        && members.stream().map(Member::leaf).filter(leaf -> missing(leaf, any -> true) > 0).allMatch(wasComplete);
  }

  private boolean runsUnderReplicaSets() {
    return members.stream().anyMatch(member -> PodStates.hasNode(member.pod)) && members.stream()
        .allMatch(member -> member.pod.getMetadata().getOwnerReferences().stream().anyMatch(owner -> owner.getKind().equals("ReplicaSet")));
  }

  /** Returns whether the pod may be placed by itself, on any node. */
  boolean canGoAlone(String uid) {
    return !hasTopology && isCompleteFor(Set.of(uid), member -> member.isPlaced() || member.uid().equals(uid));
  }

  /**
   * Returns the gang with only those succeeded members that count for sure: the ones that ran beside the job of each waiting member. That
   * job is their own, or has a pod that had started by their start. A history has no Job objects, which would tell of pods that are gone.
   */
  NaiveGang withoutOtherRuns() {
    List<Member> waiting = members.stream().filter(member -> !member.isPlaced()).toList();
    return new NaiveGang(name, leaves, minLeaves, keys, hasTopology, disruption, members.stream()
        .filter(member -> !PodStates.isEnded(member.pod) || waiting.stream().allMatch(other -> ranBesideJobOf(other, member))).toList());
  }

  private boolean ranBesideJobOf(Member waiting, Member succeeded) {
    Predicate<Member> isOfJob =
        member -> member.pod.getMetadata().getOwnerReferences().equals(waiting.pod.getMetadata().getOwnerReferences());
    String start = succeeded.pod.getStatus().getStartTime();
    return isOfJob.test(succeeded) || (start != null && members.stream().filter(isOfJob.and(member -> PodStates.hasNode(member.pod)))
        .map(member -> member.pod.getStatus().getStartTime()).anyMatch(own -> own != null && own.compareTo(start) <= 0));
  }

  List<Member> running() {
    return members.stream().filter(Member::runs).toList();
  }

  @Override
  public String toString() {
    return "gang " + name + " " + members.stream().map(it -> it.pod.getMetadata().getName() + "@" + it.node).toList();
  }
}
