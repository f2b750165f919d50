package io.berth.queues.internal.emptycluster;

import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The members of a gang that are counted together. They need the same nodes, and each requests at least as much as the first. All count
 * with its requests, and without volumes if those differ, so the count never finds too little room.
 *
 * <p>For example, a master and two workers have eight GPUs each, and the master has more CPUs. One kind is the master alone. The other has
 * three pods of a worker's size, so two nodes are too few.
 */
record MemberKind(PodNeeds needs, List<PodInfo> members) {
  /** Comparing each size with each other is quadratic. */
  private static final int MOST_COMPARED_SIZES = 8;

  static List<MemberKind> of(List<PodInfo> pods, Function<PodInfo, PodNeeds> needsOf) {
    Map<PodNeeds, List<PodInfo>> bySize = new LinkedHashMap<>();
    List<PodNeeds> each = pods.stream().map(needsOf).toList();
    boolean shareVolumes = each.stream().map(PodNeeds::volumes).distinct().count() == 1;
    for (int i = 0; i < pods.size(); i++) {
      PodNeeds own = each.get(i);
      bySize.computeIfAbsent(shareVolumes ? own : own.with(own.requests(), List.of()), _ -> new ArrayList<>()).add(pods.get(i));
    }
    List<MemberKind> kinds = new ArrayList<>();
    bySize.forEach((needs, equal) -> {
      Stream<PodInfo> larger = bySize.size() > MOST_COMPARED_SIZES ? Stream.empty()
          : bySize.entrySet().stream().filter(other -> isLarger(other.getKey(), needs)).flatMap(other -> other.getValue().stream());
      kinds.add(new MemberKind(needs, Stream.concat(equal.stream(), larger).toList()));
    });
    return kinds;
  }

  private static boolean isLarger(PodNeeds one, PodNeeds other) {
    return !one.equals(other) && one.with(other.requests(), one.volumes()).equals(other)
        && other.requests().names().stream().allMatch(name -> one.requests().get(name) >= other.requests().get(name));
  }

  /** Returns a copy of a member that has just the needs of this kind. */
  PodInfo reduce(PodInfo member, EffectiveRequests requests) {
    PodSpec first = members.get(0).pod().getSpec();
    Pod copy = member.pod().edit().build();
    PodSpec spec = copy.getSpec();
    spec.setContainers(first.getContainers());
    spec.setInitContainers(first.getInitContainers());
    spec.setResources(first.getResources());
    spec.setOverhead(first.getOverhead());
    if (needs.volumes().isEmpty()) {
      spec.setVolumes(List.of());
    }
    return PodInfo.of(copy, requests);
  }
}
