package io.berth.framework.disruption;

import io.berth.framework.model.PodInfo;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Running pods that can only work together. The group may lose members down to its minimum, and then all or none.
 *
 * <p>{@link #isBrokenWithout} is that rule. For example, a group of five with a minimum of three and one leader may lose any two members
 * other than the leader. A search that needs a third, or the leader, evicts all five.
 *
 * @param name identifies the group within the cluster
 * @param members the members that have a node and are not leaving it, leaders first and then oldest first
 * @param minimum the number of members that the group needs
 * @param leaders the number of first members that the others cannot work without, so that they leave only with all
 * @param composite whether the group consists of groups, which makes it the more important victim
 */
public record VictimGroup(String name, List<PodInfo> members, int minimum, int leaders, boolean composite) {
  /** Creates a group that has no subgroups. */
  public VictimGroup(String name, List<PodInfo> members, int minimum, int leaders) {
    this(name, members, minimum, leaders, false);
  }

  /** Copies the list. */
  public VictimGroup {
    members = List.copyOf(members);
  }

  /** Returns how many members can leave without the others. */
  public int surplus() {
    return Math.max(0, members.size() - Math.max(minimum, leaders));
  }

  /** Returns whether the pod is one of the youngest members, which the group has beyond its minimum. */
  public boolean isElastic(PodInfo pod) {
    return members.stream().skip(Math.max(minimum, leaders)).anyMatch(member -> member.uid().equals(pod.uid()));
  }

  /** Returns whether the pod is a leader. */
  public boolean isLeader(PodInfo pod) {
    return members.stream().limit(leaders).anyMatch(member -> member.uid().equals(pod.uid()));
  }

  /** Returns whether the loss of these members leaves the others unable to work, so that all must leave. */
  public boolean isBrokenWithout(Collection<PodInfo> lost) {
    return lost.size() > surplus() || lost.stream().anyMatch(this::isLeader);
  }

  /** Returns the member alone, or with all remaining members if the group would fall below its minimum after the earlier victims. */
  public List<PodInfo> leavingWith(PodInfo member, Predicate<PodInfo> earlierVictims) {
    List<PodInfo> lost = Stream.concat(members.stream().filter(earlierVictims), Stream.of(member)).toList();
    return isBrokenWithout(lost) ? members.stream().filter(earlierVictims.negate()).toList() : List.of(member);
  }
}
