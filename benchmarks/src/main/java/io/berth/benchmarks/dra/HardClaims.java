package io.berth.benchmarks.dra;

import static io.berth.benchmarks.dra.CaseBuilder.count;
import static io.berth.benchmarks.dra.CaseBuilder.distinctGroups;
import static io.berth.benchmarks.dra.CaseBuilder.request;
import static io.berth.benchmarks.dra.CaseBuilder.sameGroup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Claims that make a search try many subsets, each on a node that just fits and on one that is one device short. A case has a name such as
 * {@code cores-of-one-socket/short/128}, which ends with the node's number of devices.
 */
final class HardClaims {
  private static final List<Integer> SIZES = List.of(64, 128, 256);
  private static final int CORES_PER_SOCKET = 32;

  private final CaseBuilder node = new CaseBuilder();
  private final int size;
  /** The number of devices that the node lacks: 0 or 1. */
  private final int lacking;

  private HardClaims(int size, int lacking) {
    this.size = size;
    this.lacking = lacking;
  }

  /** Writes all cases. Those of one shape follow each other by size. */
  static void write(Path file) throws IOException {
    Map<String, Consumer<HardClaims>> shapes = new LinkedHashMap<>();
    shapes.put("cores-of-one-socket", HardClaims::coresOfOneSocket);
    shapes.put("cores-of-many-claims", HardClaims::coresOfManyClaims);
    shapes.put("cores-first-available", HardClaims::coresFirstAvailable);
    shapes.put("functions-then-gpus", HardClaims::functionsThenGpus);
    shapes.put("functions-of-distinct-nics", HardClaims::functionsOfDistinctNics);
    shapes.put("gpu-nic-pairs", HardClaims::gpuNicPairs);
    shapes.put("pairs-with-a-full-nic", HardClaims::pairsWithAFullNic);
    shapes.put("equal-partitions", HardClaims::equalPartitions);
    shapes.put("mixed-mig-profiles", HardClaims::mixedMigProfiles);
    shapes.put("mixed-shares", HardClaims::mixedShares);
    List<Object> cases = new ArrayList<>();
    shapes.forEach((name, shape) -> {
      for (int lacking = 0; lacking <= 1; lacking++) {
        for (int size : SIZES) {
          HardClaims one = new HardClaims(size, lacking);
          shape.accept(one);
          cases.add(one.node.build(name + (lacking == 0 ? "/fits/" : "/short/") + size));
        }
      }
    });
    Files.writeString(file, new JsonMapper().writeValueAsString(Map.of("suite", "allocator", "cases", cases)));
  }

  /** 28 cores of one socket. Only the last socket can have that many. */
  private void coresOfOneSocket() {
    addCores(27, 28 - lacking);
    node.claim(List.of(request("cores", count(28, "core"))), List.of(sameGroup()));
  }

  /** Two claims for each socket, each for 12 cores of one socket. */
  private void coresOfManyClaims() {
    addCores(24, 24 - lacking);
    for (int i = 0; i < 2 * size / CORES_PER_SOCKET; i++) {
      node.claim(List.of(request("cores", count(12, "core"))), List.of(sameGroup()));
    }
  }

  /** 32, 28 or 24 cores of one socket. */
  private void coresFirstAvailable() {
    addCores(23, 24 - lacking);
    List<Map<String, Object>> alternatives = new ArrayList<>();
    for (int cores : new int[] {32, 28, 24}) {
      Map<String, Object> alternative = count(cores, "core");
      alternative.put("name", "cores-" + cores);
      alternatives.add(alternative);
    }
    node.claim(List.of(Map.of("name", "cores", "firstAvailable", alternatives)), List.of(sameGroup()));
  }

  /** The numbers of the cores alternate between the sockets, as on many servers. */
  private void addCores(int freeOnOthers, int freeOnLast) {
    int sockets = size / CORES_PER_SOCKET;
    for (int i = 0; i < size; i++) {
      node.device("core", i % sockets, i / sockets < (i % sockets == sockets - 1 ? freeOnLast : freeOnOthers));
    }
  }

  /** Eight virtual functions, and then all eight GPUs. */
  private void functionsThenGpus() {
    addGpusAndFunctions();
    node.claim(List.of(request("functions", count(8, "function")), request("gpus", count(8, "gpu"))), List.of());
  }

  /** Eight GPUs, each with a function on its PCIe root. */
  private void gpuNicPairs() {
    addGpusAndFunctions();
    claimPairs(8);
  }

  private void addGpusAndFunctions() {
    IntStream.range(0, 8).forEach(root -> node.device("gpu", root, root >= lacking));
    IntStream.range(0, size - 8).forEach(i -> node.device("function", i / (size / 8 - 1), true));
  }

  /** 16 pairs, with two GPUs and one NIC on each root. The last NIC is nearly full. */
  private void pairsWithAFullNic() {
    int perNic = size / 8 - 2;
    IntStream.range(0, 16).forEach(i -> node.device("gpu", i / 2, true));
    IntStream.range(0, 8 * perNic).forEach(i -> node.device("function", i / perNic, i < 7 * perNic + 2 - lacking));
    claimPairs(16);
  }

  private void claimPairs(int pairs) {
    List<Map<String, Object>> requests = new ArrayList<>();
    List<Map<String, Object>> constraints = new ArrayList<>();
    for (int i = 0; i < pairs; i++) {
      requests.add(request("gpu-" + i, count(1, "gpu")));
      requests.add(request("nic-" + i, count(1, "function")));
      constraints.add(sameGroup("gpu-" + i, "nic-" + i));
    }
    node.claim(requests, constraints);
  }

  /** One function of each of 16 NICs. */
  private void functionsOfDistinctNics() {
    int perNic = size / 16;
    IntStream.range(0, size).forEach(i -> node.device("function", i / perNic, i <= 15 * perNic - lacking));
    node.claim(List.of(request("functions", count(16, "function"))), List.of(distinctGroups()));
  }

  /** 32 partitions of eight GPUs, whose memory allows four each. */
  private void equalPartitions() {
    for (int gpu = 0; gpu < 8; gpu++) {
      node.counterSet(gpu, Map.of("memory", 45));
      for (int i = 0; i < size / 8; i++) {
        node.partition("partition", gpu, gpu < 7 || i >= lacking, Map.of("memory", 10));
      }
    }
    node.claim(List.of(request("partitions", count(32, "partition"))), List.of());
  }

  /** Small, medium and large MIG devices that fill all GPUs exactly, the small ones first. The placements are those of an A100. */
  private void mixedMigProfiles() {
    int gpus = size / 16;
    for (int gpu = 0; gpu < gpus; gpu++) {
      node.counterSet(gpu, migCounters(7, 0, 8));
      for (int start = 0; start < 7; start++) {
        node.partition("mig-1g", gpu, gpu < gpus - 1 || start >= lacking, migCounters(1, start, 1));
      }
      addProfile("mig-1g-large", gpu, 1, 2, 0, 2, 4, 6);
      addProfile("mig-2g", gpu, 2, 2, 0, 2, 4);
      addProfile("mig-3g", gpu, 3, 4, 0, 4);
    }
    node.claim(List.of(request("small", count(2 * gpus, "mig-1g"))), List.of());
    node.claim(List.of(request("medium", count(gpus, "mig-2g")), request("large", count(gpus, "mig-3g"))), List.of());
  }

  private void addProfile(String type, int gpu, int compute, int slices, int... starts) {
    IntStream.of(starts).forEach(start -> node.partition(type, gpu, true, migCounters(compute, start, slices)));
  }

  private static Map<String, Integer> migCounters(int compute, int start, int slices) {
    Map<String, Integer> counters = new HashMap<>(Map.of("multiprocessors", 14 * compute, "copy-engines", compute, "memory", 5 * slices));
    IntStream.range(start, start + slices).forEach(slice -> counters.put("memory-slice-" + slice, 1));
    return counters;
  }

  /** 16 shares of 30 and then 16 of 50, each in its own request. 16 devices have 80, and the others have only 20. */
  private void mixedShares() {
    for (int i = 0; i < size; i++) {
      int capacity = i % (size / 16) != 0 ? 20 : i == 0 && lacking > 0 ? 50 : 80;
      node.device("shared", 0, true)
          .putAll(Map.of("allowMultipleAllocations", true, "capacity", CaseBuilder.values(Map.of("memory", capacity))));
    }
    node.claim(IntStream.range(0, 32).mapToObj(i -> {
      Map<String, Object> share = count(1, "shared");
      share.put("capacity", Map.of("requests", Map.of("memory", i < 16 ? "30" : "50")));
      return request("share-" + i, share);
    }).toList(), List.of());
  }
}
