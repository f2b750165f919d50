package io.berth.benchmarks.plans;

import static io.berth.benchmarks.plans.Cluster.NONE;
import static io.berth.benchmarks.plans.Cluster.WHOLE_GPU;

import io.berth.benchmarks.plans.Cluster.Node;
import io.berth.benchmarks.plans.Cluster.Pod;
import io.berth.benchmarks.plans.Cluster.Size;
import io.berth.benchmarks.plans.Cluster.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Seeded clusters whose pods are spread as a scheduler leaves them. No solver has a part in making or choosing them. */
final class ClusterGenerator {
  private static final int[][] CPUS_AND_GIB = {{4, 16}, {8, 16}, {8, 32}, {16, 64}, {16, 128}, {32, 64}, {32, 128}};
  private static final int[] POD_CPUS = {100, 250, 250, 500, 500, 1000, 1000, 1500, 2000, 2000, 3000, 4000};
  private static final int[] MIB_PER_CPU = {1024, 2048, 2048, 4096, 4096, 8192};
  private static final int ZONES = 3;
  private static final int MAX_FAILURES = 50;

  private final Random random;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Room> rooms = new ArrayList<>();
  private final List<Workload> workloads = new ArrayList<>();

  private static final class Room {
    int cpu;
    int memory;
    int pods = Cluster.MAX_PODS;
    final int[] shares;

    Room(Node node) {
      cpu = node.cpu();
      memory = node.memory();
      shares = IntStream.range(0, node.gpus()).map(gpu -> WHOLE_GPU).toArray();
    }

    List<Integer> gpusFor(Size size) {
      return IntStream.range(0, shares.length).filter(gpu -> shares[gpu] >= size.share()).limit(size.gpus()).boxed().toList();
    }

    boolean fits(Size size) {
      return size.cpu() <= cpu && size.memory() <= memory && pods > 0 && gpusFor(size).size() == size.gpus();
    }
  }

  private ClusterGenerator(long seed) {
    random = new Random(new Random(seed).nextLong());
  }

  /** Returns the 40 instances: 26 mixed clusters of 20 to 100 nodes, and 14 samples of the openb trace in the folder. */
  static List<Cluster> instances(Path openb) throws IOException {
    List<Cluster> all = new ArrayList<>();
    for (int i = 0; i < 14; i++) {
      all.add(mixed(i, 20 + 80 * i / 13, false));
      all.add(new ClusterGenerator(200 + i).openb(openb, 30 + 10 * (i / 2 % 5), i % 2 == 0, i >= 10));
      if (i < 12) {
        all.add(mixed(100 + i, 20 + 80 * i / 11, true));
      }
    }
    return all;
  }

  /** Returns a cluster of several node sizes with Deployments, budgets, anti-affinity, node selectors and a few bare pods. */
  static Cluster mixed(long seed, int nodes, boolean fewestNodes) {
    return new ClusterGenerator(seed).mixed("mixed-" + (fewestNodes ? "free-" : "place-") + nodes, nodes, fewestNodes);
  }

  private Cluster mixed(String name, int count, boolean fewestNodes) {
    for (int i = 0; i < count; i++) {
      int[] type = CPUS_AND_GIB[random.nextInt(CPUS_AND_GIB.length)];
      add(new Node(1000 * type[0], 1024 * type[1], 0, i % ZONES));
    }
    double capacity = freeCpu();
    double idle = fewestNodes ? 0.3 + 0.3 * random.nextDouble() : 0.15 + 0.25 * random.nextDouble();
    for (int failures = 0; freeCpu() > idle * capacity && failures < MAX_FAILURES;) {
      boolean bare = random.nextInt(25) == 0;
      int replicas = bare ? 1 : 1 + random.nextInt(Math.min(count, 12));
      int zone = random.nextInt(10) == 0 ? random.nextInt(ZONES) : NONE;
      int budget = !bare && replicas > 1 && random.nextInt(10) < 3 ? 1 + random.nextInt(replicas / 2) : NONE;
      var workload = new Workload(size(pick(POD_CPUS)), zone, !bare && random.nextInt(7) == 0, budget, bare, new ArrayList<>());
      failures += run(workload, replicas) ? 0 : 1;
    }
    double wanted = fewestNodes ? 0 : freeCpu() * (0.6 + 0.4 * random.nextDouble());
    for (int tries = 0; wanted > 0 && tries < 20 * count; tries++) {
      Size size = size(1000 * (3 + random.nextInt(22)));
      var workload = new Workload(size, NONE, false, NONE, false, Collections.nCopies(1 + random.nextInt(3), Pod.PENDING));
      if (nodes.stream().anyMatch(workload::allows) && rooms.stream().noneMatch(room -> room.fits(size))) {
        workloads.add(workload);
        wanted -= size.cpu() * workload.pods().size();
      }
    }
    return new Cluster(name, fewestNodes, false, nodes, workloads);
  }

  /** Returns a small cluster of nodes and pods that are drawn from those of a sample of openb. */
  static Cluster sample(long seed, Cluster larger, int nodes, boolean fewestNodes) {
    var generator = new ClusterGenerator(seed);
    List<Size> sizes = generator.shuffled(larger.workloads().stream().map(Workload::size));
    return generator.withGpus(generator.shuffled(larger.nodes().stream()).subList(0, nodes), sizes, larger.sharedGpus(), fewestNodes);
  }

  private Cluster openb(Path folder, int count, boolean shared, boolean fewestNodes) throws IOException {
    List<Node> sample = rows(folder.resolve("openb_node_list_all_node.csv")).stream()
        .filter(row -> row[2] > 0)
        .limit(count)
        .map(row -> new Node(row[0], row[1], row[2], 0))
        .toList();
    List<Size> sizes = rows(folder.resolve("openb_pod_list_default.csv")).stream()
        .map(row -> new Size(row[0], row[1], row[2], shared || row[2] == 0 ? row[3] : WHOLE_GPU))
        .toList();
    return withGpus(sample, sizes, shared, fewestNodes);
  }

  /** Fills the nodes with the first pods that fit. The pending pods are of eight GPUs, and as many as the idle GPUs would hold. */
  private Cluster withGpus(List<Node> sample, List<Size> sizes, boolean shared, boolean fewestNodes) {
    sample.forEach(this::add);
    double idle = freeShares() * (fewestNodes ? 0.3 + 0.2 * random.nextDouble() : 0.15 + 0.15 * random.nextDouble());
    for (Size size : sizes) {
      if (freeShares() > idle) {
        run(new Workload(size, NONE, false, NONE, false, new ArrayList<>()), 1);
      }
    }
    sizes.stream()
        .filter(size -> size.gpus() == 8)
        .limit(fewestNodes ? 0 : freeShares() / (8 * WHOLE_GPU))
        .forEach(size -> workloads.add(new Workload(size, NONE, false, NONE, false, List.of(Pod.PENDING))));
    String name = "openb-" + (shared ? "shared-" : "whole-") + (fewestNodes ? "free-" : "place-") + sample.size();
    return new Cluster(name, fewestNodes, shared, nodes, workloads);
  }

  /** Returns the numbers that follow the name in each row, in random order. */
  private List<int[]> rows(Path file) throws IOException {
    return shuffled(Files.readAllLines(file).stream().skip(1).map(
        line -> Arrays.stream(line.split(",", -1)).skip(1).takeWhile(cell -> cell.matches("\\d+")).mapToInt(Integer::parseInt).toArray()));
  }

  private <T> List<T> shuffled(Stream<T> items) {
    List<T> list = new ArrayList<>(items.toList());
    Collections.shuffle(list, random);
    return list;
  }

  private void add(Node node) {
    nodes.add(node);
    rooms.add(new Room(node));
  }

  /** Puts each replica on the emptier of two random nodes with room. Returns whether all found a node. */
  private boolean run(Workload workload, int replicas) {
    Size size = workload.size();
    for (int i = 0; i < replicas; i++) {
      List<Integer> fitting = new ArrayList<>(IntStream.range(0, nodes.size())
          .filter(node -> workload.allows(nodes.get(node)) && rooms.get(node).fits(size))
          .filter(node -> !workload.apart() || workload.pods().stream().noneMatch(pod -> pod.node() == node))
          .boxed()
          .toList());
      Collections.shuffle(fitting, random);
      fitting.stream().limit(2).max(Comparator.comparingDouble(node -> (double) rooms.get(node).cpu / nodes.get(node).cpu()))
          .ifPresent(node -> workload.pods().add(take(node, size)));
    }
    if (!workload.pods().isEmpty()) {
      workloads.add(workload);
    }
    return workload.pods().size() == replicas;
  }

  private Pod take(int node, Size size) {
    Room room = rooms.get(node);
    var pod = new Pod(node, room.gpusFor(size));
    room.cpu -= size.cpu();
    room.memory -= size.memory();
    room.pods--;
    pod.gpus().forEach(gpu -> room.shares[gpu] -= size.share());
    return pod;
  }

  private Size size(int cpu) {
    return new Size(cpu, cpu * pick(MIB_PER_CPU) / 1000, 0, 0);
  }

  private int pick(int[] values) {
    return values[random.nextInt(values.length)];
  }

  private int freeCpu() {
    return rooms.stream().mapToInt(room -> room.cpu).sum();
  }

  private int freeShares() {
    return rooms.stream().flatMapToInt(room -> Arrays.stream(room.shares)).sum();
  }
}
