package io.berth.whatif.internal.plan;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.resource.ResourceName;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.Constraints;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.snapshot.TopologyRule;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A proof that pods all get a node, in whatever order they arrive and whichever nodes the scheduler prefers. It takes a certain number of
 * other arrivals to fill a node so far that a pod no longer fits. The pod is safe if there are too few arrivals to fill all its nodes.
 */
final class FreeChoice {
  private final PlanSnapshot snapshot;
  private final List<TopologyRule> rules;

  FreeChoice(PlanSnapshot snapshot) {
    this.snapshot = snapshot;
    rules = new Constraints(snapshot).rules();
  }

  /** Returns those of the nodes on which the Filter plugins accept a pod that has no node in the trial. */
  static List<String> hosts(Trial trial, SnapshotPod pod, Set<String> nodes) {
    return trial.fits(pod.replacement(), nodes).entrySet().stream()
        .filter(each -> each.getValue().isSuccess())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns whether each of the steps' pods finds room on the open nodes, although the competitors arrive as well. */
  boolean isHarmless(Trial trial, List<Step> steps, List<SnapshotPod> competitors, Set<String> open) {
    List<SnapshotPod> arrivals = Stream.concat(steps.stream().map(Step::pod), competitors.stream()).toList();
    Set<SnapshotPod> arriving = Set.copyOf(arrivals);
    Set<SnapshotPod> exclusive = new HashSet<>();
    for (TopologyRule rule : rules) {
      List<SnapshotPod> members = rule.members().mapToObj(snapshot.pods()::get).filter(arriving::contains).toList();
      List<SnapshotPod> dependent = rule.subjects().mapToObj(snapshot.pods()::get)
          .filter(pod -> arriving.contains(pod) && members.stream().anyMatch(member -> !member.equals(pod)))
          .toList();
      if (!dependent.isEmpty() && !concernsSingleNodes(rule)) {
        return false;
      }
      exclusive.addAll(dependent);
    }
    Map<ResourceName, double[]> largest = new HashMap<>();
    var nodes = trial.snapshot();
    Set<List<Object>> seen = new HashSet<>();
    Stream<SnapshotPod> unlike = steps.stream().map(Step::pod).filter(pod -> needsMoreThanRoom(pod)
        || seen.add(List.of(pod.info().namespace(), pod.replacement().labels(), pod.replacement().pod().getSpec())));
    return unlike.allMatch(pod -> hosts(trial, pod, open).stream()
        .mapToLong(node -> exclusive.contains(pod) || needsMoreThanRoom(pod)
            ? 1
            : arrivalsToFill(Objects.requireNonNull(nodes.node(node)), pod, arrivals, largest))
        .sum() >= arrivals.size());
  }

  private boolean concernsSingleNodes(TopologyRule rule) {
    long nodes = IntStream.range(0, snapshot.nodes().size()).filter(node -> rule.domain(node) != TopologyRule.NO_DOMAIN).count();
    return rule.kind() == TopologyRule.Kind.APART && nodes == rule.domainCount();
  }

  private static boolean needsMoreThanRoom(SnapshotPod pod) {
    return !pod.devices().demands().isEmpty() || pod.replacement().pod().getSpec().getVolumes().stream()
        .anyMatch(volume -> volume.getPersistentVolumeClaim() != null || volume.getEphemeral() != null);
  }

  /** Returns a lower bound of the arrivals after which the pod no longer fits. The map caches the sums of the largest requests. */
  private int arrivalsToFill(NodeInfo node, SnapshotPod pod, List<SnapshotPod> arrivals, Map<ResourceName, double[]> largest) {
    int least = arrivals.size();
    for (ResourceName name : pod.requests().names()) {
      double[] sums = largest.computeIfAbsent(name, absent -> {
        double[] amounts = arrivals.stream().mapToDouble(each -> -each.requests().get(name)).sorted().map(Math::abs).toArray();
        Arrays.parallelPrefix(amounts, Double::sum);
        return amounts;
      });
      long used = name.equals(ResourceName.PODS) ? node.pods().size() : node.requested().get(name);
      double spare = (double) Objects.requireNonNull(snapshot.node(node.name())).allocatable().get(name) - used - pod.requests().get(name);
      int index = Arrays.binarySearch(sums, Math.nextUp(spare));
      least = Math.min(least, 1 + (index < 0 ? -index - 1 : index));
    }
    return least;
  }
}
