package io.berth.objects.internal;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PreferredSchedulingTerm;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a pending pod. A cycle repeats its work on these parts for each node, and a search for each set of victims, so even a
 * linear cost would occupy the scheduler. A bound pod has no limits: it must count on its node, and no cycle runs for it.
 */
final class PodSizeLimits {
  private static final int MAX_RESOURCE_NAMES = 256;

  private record Limit(String parts, int most, ToLongFunction<PodSpec> count) {}

  private static final List<Limit> LIMITS = List.of(
      new Limit("containers and init containers", 1_000, spec -> size(spec.getContainers()) + size(spec.getInitContainers())),
      new Limit("names of resources", MAX_RESOURCE_NAMES, PodSizeLimits::resourceNames),
      new Limit("volumes", 2_000, spec -> size(spec.getVolumes())),
      new Limit("resource claims", 1_000, spec -> size(spec.getResourceClaims())),
      new Limit("tolerations", 1_000, spec -> size(spec.getTolerations())),
      new Limit("topology spread constraints", 100, spec -> size(spec.getTopologySpreadConstraints())),
      new Limit("terms of pod affinity and anti-affinity", 250, spec -> spec.getAffinity() == null ? 0 : podTerms(spec).count()),
      new Limit("terms and requirements in its selectors", 20_000, PodSizeLimits::requirements));

  private PodSizeLimits() {}

  static boolean isPending(Pod pod) {
    return pod.getSpec() != null && Beans.isEmpty(pod.getSpec().getNodeName());
  }

  /** Returns the first limit that a pending pod exceeds, as a reason for its user, or {@code null}. */
  static @Nullable String excessOf(Pod pod) {
    if (!isPending(pod)) {
      return null;
    }
    for (Limit limit : LIMITS) {
      long count = limit.count.applyAsLong(pod.getSpec());
      if (count > limit.most) {
        return "the pod has " + count + " " + limit.parts + ", and the limit is " + limit.most + "; create it again with fewer";
      }
    }
    return null;
  }

  /** Returns a copy that keeps its identity, priority and group, asks for nothing, and matches no node. */
  static Pod withoutLargeParts(Pod pod) {
    var container = new Container();
    container.setName("too-large");
    PodSpec spec = Beans.shallow(pod.getSpec());
    spec.setContainers(List.of(container));
    spec.setInitContainers(List.of());
    spec.setResources(null);
    spec.setOverhead(Map.of());
    spec.setVolumes(List.of());
    spec.setResourceClaims(List.of());
    spec.setTolerations(List.of());
    spec.setTopologySpreadConstraints(List.of());
    spec.setAffinity(null);
    spec.setNodeSelector(Map.of("berth.io/pod-too-large", "true"));
    Pod copy = Beans.shallow(pod);
    copy.setSpec(spec);
    return copy;
  }

  /** Returns the number of distinct names, or an upper bound of it that is within the limit. */
  private static long resourceNames(PodSpec spec) {
    long entries = size(spec.getOverhead()) + entries(spec.getResources()) + entries(spec.getContainers())
        + entries(spec.getInitContainers());
    if (entries <= MAX_RESOURCE_NAMES) {
      return entries;
    }
    Stream<ResourceRequirements> resources = Stream.concat(Stream.ofNullable(spec.getResources()),
        Stream.concat(each(spec.getContainers()), each(spec.getInitContainers())).map(Container::getResources).filter(Objects::nonNull));
    return Stream.concat(Stream.of(spec.getOverhead()), resources.flatMap(given -> Stream.of(given.getRequests(), given.getLimits())))
        .filter(Objects::nonNull).flatMap(amounts -> amounts.keySet().stream()).distinct().count();
  }

  private static long entries(@Nullable List<Container> containers) {
    long entries = 0;
    for (Container container : containers == null ? List.<Container>of() : containers) {
      entries += container == null ? 0 : entries(container.getResources());
    }
    return entries;
  }

  private static long entries(@Nullable ResourceRequirements resources) {
    return resources == null ? 0 : size(resources.getRequests()) + size(resources.getLimits());
  }

  private static Stream<PodAffinityTerm> podTerms(PodSpec spec) {
    return Stream.ofNullable(spec.getAffinity()).flatMap(affinity -> Stream.concat(
        Stream.ofNullable(affinity.getPodAffinity()).flatMap(near -> podTerms(
            near.getRequiredDuringSchedulingIgnoredDuringExecution(), near.getPreferredDuringSchedulingIgnoredDuringExecution())),
        Stream.ofNullable(affinity.getPodAntiAffinity()).flatMap(apart -> podTerms(
            apart.getRequiredDuringSchedulingIgnoredDuringExecution(), apart.getPreferredDuringSchedulingIgnoredDuringExecution()))));
  }

  private static Stream<PodAffinityTerm> podTerms(
      @Nullable List<PodAffinityTerm> required, @Nullable List<WeightedPodAffinityTerm> preferred) {
    return Stream.concat(each(required), each(preferred).map(WeightedPodAffinityTerm::getPodAffinityTerm).filter(Objects::nonNull));
  }

  private static long requirements(PodSpec spec) {
    Affinity affinity = spec.getAffinity();
    if (affinity == null && size(spec.getTopologySpreadConstraints()) == 0) {
      return size(spec.getNodeSelector());
    }
    return size(spec.getNodeSelector())
        + Stream.ofNullable(affinity == null ? null : affinity.getNodeAffinity()).flatMap(PodSizeLimits::nodeTerms)
            .mapToLong(term -> 1 + size(term.getMatchExpressions()) + size(term.getMatchFields())).sum()
        + podTerms(spec).mapToLong(term -> requirements(term.getLabelSelector()) + requirements(term.getNamespaceSelector())).sum()
        + each(spec.getTopologySpreadConstraints())
            .mapToLong(spread -> requirements(spread.getLabelSelector()) + size(spread.getMatchLabelKeys())).sum();
  }

  private static long requirements(@Nullable LabelSelector selector) {
    return selector == null ? 0 : size(selector.getMatchLabels()) + size(selector.getMatchExpressions());
  }

  private static Stream<NodeSelectorTerm> nodeTerms(NodeAffinity affinity) {
    return Stream.concat(
        Stream.ofNullable(affinity.getRequiredDuringSchedulingIgnoredDuringExecution()).flatMap(all -> each(all.getNodeSelectorTerms())),
        each(affinity.getPreferredDuringSchedulingIgnoredDuringExecution()).map(PreferredSchedulingTerm::getPreference)
            .filter(Objects::nonNull));
  }

  private static <T> Stream<T> each(@Nullable List<T> list) {
    return list == null ? Stream.empty() : list.stream().filter(Objects::nonNull);
  }

  private static long size(@Nullable Collection<?> list) {
    return list == null ? 0 : list.size();
  }

  private static long size(@Nullable Map<?, ?> map) {
    return map == null ? 0 : map.size();
  }
}
