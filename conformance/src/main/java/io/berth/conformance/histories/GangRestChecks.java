package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.conformance.histories.NaiveGang.Member;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.scenario.World;
import io.berth.scenario.internal.WorldObserver;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks that no gang waits at rest whose core fits. It seats the members one after the other by {@link NaiveFit}, if they have no
 * rules about other pods. That finds room for equal members whenever there is some, and for others often.
 */
final class GangRestChecks implements WorldObserver {
  private final GroupsRun run;
  private final List<ThemeRun> others;
  private final NaiveFit fit;

  GangRestChecks(GroupsRun run, List<ThemeRun> others) {
    this.run = run;
    this.others = others;
    this.fit = new NaiveFit(others);
  }

  @Override
  public void atRest(World world) {
    NaiveGangs gangs = run.gangs(Seen.in(world));
    Set<String> asked = new HashSet<>();
    for (Pod pod : world.cluster().list(ResourceKind.PODS)) {
      NaiveGang gang = PodStates.waits(world, pod) ? gangs.of(pod) : null;
      if (gang != null && asked.add(gang.name()) && isJudged(world, gang)) {
        run.count("waiting gangs compared with the free room");
        check(world, gang.withoutOtherRuns());
      }
    }
  }

  private boolean isJudged(World world, NaiveGang gang) {
    return gang.members().stream().filter(member -> !member.isPlaced()).map(Member::pod)
        .allMatch(pod -> PodStates.waits(world, pod) && !PodRules.dependOnOthers(pod) && !fit.isKeptAway(world, pod))
        && !isHeldWithOneOfSeveralCores(world, gang);
  }

  /**
   * As in KAI, a queue checks one choice of members against its bounds. Another choice may fit only if there are more members than the
   * minimum, and of two each asks for more of some resource.
   */
  private boolean isHeldWithOneOfSeveralCores(World world, NaiveGang gang) {
    List<Pod> pending = gang.members().stream().filter(member -> !member.isPlaced()).map(Member::pod).toList();
    List<Map<String, Long>> requests = pending.stream().map(pod -> charge(world, pod)).toList();
    return pending.size() > gang.leaves().keySet().stream().mapToLong(leaf -> gang.missing(leaf, Member::isPlaced)).sum()
        && requests.stream().anyMatch(a -> requests.stream().anyMatch(b -> exceeds(a, b) && exceeds(b, a)))
        && pending.stream().flatMap(pod -> pod.getStatus().getConditions().stream())
            .anyMatch(condition -> String.valueOf(condition.getMessage()).contains(": the gang's "));
  }

  private Map<String, Long> charge(World world, Pod pod) {
    Map<String, Long> charge = new HashMap<>(fit.read(pod).wants());
    charge.put(NodeSpec.GPU, charge.getOrDefault(NodeSpec.GPU, 0L) * NaiveGpus.ONE + new NaiveGpus(Seen.in(world)).of(Stream.of(pod)));
    return charge;
  }

  private static boolean exceeds(Map<String, Long> requests, Map<String, Long> other) {
    return requests.entrySet().stream().anyMatch(request -> request.getValue() > other.getOrDefault(request.getKey(), 0L));
  }

  private void check(World world, NaiveGang gang) {
    NaiveWorld cluster = fit.see(world);
    Map<List<String>, List<NaiveNode>> domains = new LinkedHashMap<>();
    cluster.nodes().forEach(node -> domains.computeIfAbsent(domain(gang, node), key -> new ArrayList<>()).add(node));
    List<List<String>> used = cluster.nodes().stream()
        .filter(node -> gang.running().stream().anyMatch(member -> member.node().equals(node.name()))).map(node -> domain(gang, node))
        .toList();
    domains.forEach((domain, nodes) -> {
      List<PodInfo> seated = domain.contains("") || !used.stream().allMatch(domain::equals) ? List.of() : seat(world, gang, nodes);
      if (!seated.isEmpty()) {
        world.violated("gang waits in vain",
            gang + " waits, and fits as " + seated.stream().map(it -> it.name() + "@" + it.nodeName()).toList());
      }
    });
  }

  private static List<String> domain(NaiveGang gang, NaiveNode node) {
    return gang.keys().stream().map(key -> node.labels().getOrDefault(key, "")).toList();
  }

  /** Returns members on these nodes that complete the gang and their leaves, or none. */
  private List<PodInfo> seat(World world, NaiveGang gang, List<NaiveNode> nodes) {
    List<PodInfo> seated = new ArrayList<>();
    Predicate<Member> counts = member -> member.isPlaced() || seated.stream().anyMatch(pod -> pod.uid().equals(member.uid()));
    boolean running = gang.hasMinimum(counts);
    for (String leaf : gang.leaves().keySet()) {
      int before = seated.size();
      List<String> keys = requireNonNull(gang.leaves().get(leaf)).keys();
      for (Member member : gang.members()) {
        if (member.leaf().equals(leaf) && !member.isPlaced() && (gang.missing(leaf, counts) > 0 || (running && seated.isEmpty()))) {
          PodInfo pod = PodInfo.of(member.pod(), EffectiveRequests.upstream());
          List<String> siblings = Stream.concat(gang.running().stream().filter(other -> other.leaf().equals(leaf)).map(Member::node),
              seated.subList(before, seated.size()).stream().map(PodInfo::nodeName)).toList();
          nodes.stream().filter(node -> sharesDomain(node, keys, siblings, nodes))
              .filter(node -> fits(world, pod.withNodeName(node.name()), member.pod(), node, seated)).findFirst()
              .ifPresent(node -> seated.add(pod.withNodeName(node.name())));
        }
      }
      if (gang.missing(leaf, counts) > 0) {
        seated.subList(before, seated.size()).clear();
      } else if (!seated.isEmpty() && gang.hasMinimum(counts)) {
        return Collections.unmodifiableList(seated);
      }
    }
    return List.of();
  }

  private static boolean sharesDomain(NaiveNode node, List<String> keys, List<String> siblings, List<NaiveNode> nodes) {
    return keys.stream().allMatch(key -> node.labels().containsKey(key) && nodes.stream().filter(other -> siblings.contains(other.name()))
        .allMatch(other -> Objects.equals(node.labels().get(key), other.labels().get(key))));
  }

  /** The themes allocate for one pod at a time, so members with devices or volumes must not be able to compete for them. */
  private boolean fits(World world, PodInfo onNode, Pod pod, NaiveNode node, List<PodInfo> seated) {
    boolean allocates = !pod.getSpec().getResourceClaims().isEmpty() || !pod.getSpec().getVolumes().isEmpty()
        || fit.read(pod).wants().containsKey(NodeSpec.GPU);
    if (allocates && (seated.stream().anyMatch(other -> other.nodeName().equals(node.name()))
        || others.stream().anyMatch(theme -> theme.mayFail(world, onNode)))) {
      return false;
    }
    NaiveWorld cluster = fit.see(world);
    for (PodInfo other : seated) {
      cluster = cluster.with(other.nodeName(), List.of(fit.read(other.pod())));
    }
    return fit.objection(NaiveFit.Asked.surely(world, Seen.in(world, seated)), cluster, fit.read(pod), node) == null;
  }
}
