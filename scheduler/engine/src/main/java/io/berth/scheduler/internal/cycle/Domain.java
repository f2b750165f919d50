package io.berth.scheduler.internal.cycle;

import io.berth.framework.podgroup.Placement;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A placement by the places of its nodes in the snapshot. Valid until a node is added, removed or labelled. */
final class Domain {
  final String name;
  /** Ascending. */
  final int[] nodes;

  private final ClusterSnapshot snapshot;
  private final Map<List<String>, List<Domain>> parts = new HashMap<>();
  private @Nullable Placement placement;
  private @Nullable BitSet bits;

  private Domain(String name, IntStream nodes, ClusterSnapshot snapshot) {
    this.name = name;
    this.nodes = nodes.toArray();
    this.snapshot = snapshot;
  }

  static Domain cluster(ClusterSnapshot snapshot) {
    return new Domain("", IntStream.range(0, snapshot.nodes().size()), snapshot);
  }

  boolean contains(String node) {
    return Arrays.binarySearch(nodes, snapshot.indexOf(node)) >= 0;
  }

  /** Returns the nodes as a set, which must not be changed. */
  BitSet bits() {
    if (bits == null) {
      bits = Arrays.stream(nodes).collect(BitSet::new, BitSet::set, BitSet::or);
    }
    return bits;
  }

  boolean includes(Domain other) {
    return equals(other) || Arrays.stream(other.nodes).allMatch(bits()::get);
  }

  /** Returns this domain with only the nodes of some of its parts. */
  Domain narrowedTo(List<Domain> kept) {
    return new Domain(name, kept.stream().flatMapToInt(part -> Arrays.stream(part.nodes)).sorted(), snapshot);
  }

  /** Returns one part for each combination of these labels' values, sorted by name. Nodes that lack a label are in none. */
  List<Domain> split(List<String> keys) {
    return keys.isEmpty() ? List.of(this) : parts.computeIfAbsent(keys, this::computeParts);
  }

  private List<Domain> computeParts(List<String> keys) {
    Map<String, IntStream.Builder> byName = new TreeMap<>();
    for (int index : nodes) {
      Map<String, String> labels = snapshot.nodes().get(index).labels();
      if (keys.stream().allMatch(labels::containsKey)) {
        String values = keys.stream().map(key -> key + "=" + labels.get(key)).collect(Collectors.joining(","));
        byName.computeIfAbsent(values, _ -> IntStream.builder()).add(index);
      }
    }
    return byName.entrySet().stream().map(part -> new Domain(part.getKey(), part.getValue().build(), snapshot)).toList();
  }

  /** Returns those nodes of a plugin's placement that are in this domain. */
  Domain intersect(Placement other) {
    if (other.equals(placement)) {
      return this;
    }
    return new Domain(name.isEmpty() ? other.name() : name + "," + other.name(),
        other.nodes().stream().filter(this::contains).mapToInt(snapshot::indexOf).distinct().sorted(), snapshot);
  }

  Placement asPlacement() {
    if (placement == null) {
      placement = new Placement(name, Arrays.stream(nodes).mapToObj(index -> snapshot.nodes().get(index).name()).toList());
    }
    return placement;
  }
}
