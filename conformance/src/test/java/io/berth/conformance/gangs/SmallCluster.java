package io.berth.conformance.gangs;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A seeded cluster of at most six nodes with one gang of at most eight members, as manifests and as a model without scheduler code. */
record SmallCluster(List<Host> hosts, List<Part> parts, List<Worker> workers, int neededParts, Level level, boolean kai) {
  private static final String DRIVER = "disk.example.com";

  enum Level {
    NONE(""),
    ZONE("zone"),
    RACK("rack"),
    HOST("kubernetes.io/hostname");

    final String key;

    Level(String key) {
      this.key = key;
    }

    static Level sometimes(SplittableRandom random, int percent) {
      return random.nextInt(100) < percent ? values()[random.nextInt(1, values().length)] : NONE;
    }
  }

  /** A claim that all members of a part mount, if they have one: for one node, or for the nodes of one zone. */
  enum Shared {
    NONE,
    ONCE,
    MANY
  }

  record Host(int index, int rack, int cpus, int disk) {
    int domain(Level level) {
      return switch (level) {
        case NONE -> 0;
        case ZONE -> rack / 2;
        case RACK -> rack;
        case HOST -> index;
      };
    }
  }

  /** A required affinity or anti-affinity to the members of one part, or to all if the part is negative. */
  record Term(Level level, int part) {
    static Term sometimes(SplittableRandom random, int percent, int parts) {
      return new Term(Level.sometimes(random, percent), random.nextInt(-1, parts));
    }

    boolean selects(Worker worker) {
      return level != Level.NONE && (part < 0 || part == worker.part);
    }

    String yaml(String field) {
      return level == Level.NONE ? "" : """
          %s: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: %s, labelSelector: {matchLabels: {%s}}}]},"""
          .formatted(field, level.key, part < 0 ? "app: g" : "part: p" + part);
    }
  }

  /** A subgroup, or the whole gang if there is only one. */
  record Part(int minimum, Level level, Term near, Term away, Shared shared) {}

  /** A member, with the size of a local volume of its own or 0, and a rack that it avoids or -1. */
  record Worker(int part, int cpus, int disk, int avoidedRack) {}

  static SmallCluster of(long seed) {
    var random = new SplittableRandom(seed);
    int racks = random.nextInt(2, 4);
    List<Host> hosts = IntStream.range(0, random.nextInt(3, 7))
        .mapToObj(i -> new Host(i, random.nextInt(racks), random.nextInt(2, 7), 10 * random.nextInt(1, 5))).toList();
    int count = random.nextInt(1, 4);
    List<Part> parts = new ArrayList<>();
    List<Worker> workers = new ArrayList<>();
    for (int part = 0; part < count; part++) {
      int size = random.nextInt(count == 1 ? 3 : 1, Math.min(count == 1 ? 8 : 4, 8 - workers.size() - (count - part - 1)) + 1);
      boolean equal = random.nextBoolean();
      boolean disks = random.nextInt(4) == 0;
      for (int i = 0; i < size; i++) {
        workers.add(equal && i > 0 ? workers.get(workers.size() - 1)
            : new Worker(part, random.nextInt(1, 4), disks ? 10 * random.nextInt(1, 3) : 0,
                random.nextInt(5) == 0 ? random.nextInt(racks) : -1));
      }
      parts.add(new Part(Math.max(1, size - random.nextInt(3) / 2), count == 1 ? Level.NONE : Level.sometimes(random, 40),
          Term.sometimes(random, 30, count), Term.sometimes(random, 20, count),
          random.nextInt(6) > 0 ? Shared.NONE : random.nextInt(4) > 0 ? Shared.MANY : Shared.ONCE));
    }
    return new SmallCluster(hosts, parts, workers, Math.max(1, count - random.nextInt(3) / 2), Level.values()[random.nextInt(5) % 3],
        random.nextBoolean());
  }

  /** Returns the index of each member's node, or -1, for members that reach the minimum in some order; or nothing if there are none. */
  Optional<List<Integer>> searchExhaustively() {
    int[] nodes = new int[workers.size()];
    Arrays.fill(nodes, -1);
    return extend(nodes, new BitSet()) ? Optional.of(Arrays.stream(nodes).boxed().toList()) : Optional.empty();
  }

  private boolean extend(int[] nodes, BitSet seen) {
    int state = Arrays.stream(nodes).reduce(0, (code, node) -> code * (hosts.size() + 1) + node + 1);
    if (seen.get(state)) {
      return false;
    }
    seen.set(state);
    if (isComplete(nodes)) {
      return true;
    }
    for (int member = 0; member < nodes.length; member++) {
      for (int node = 0; nodes[member] < 0 && node < hosts.size(); node++) {
        if (fitsBeside(member, hosts.get(node), nodes, Level.HOST) && hasMatch(member, hosts.get(node), nodes)) {
          nodes[member] = node;
          if (extend(nodes, seen)) {
            return true;
          }
          nodes[member] = -1;
        }
      }
    }
    return false;
  }

  /** Returns whether enough parts have their minimum, and no other part has a member. */
  boolean isComplete(int[] nodes) {
    int[] placed = new int[parts.size()];
    IntStream.range(0, nodes.length).filter(member -> nodes[member] >= 0).forEach(member -> placed[workers.get(member).part]++);
    return IntStream.range(0, placed.length).allMatch(part -> placed[part] == 0 || placed[part] >= parts.get(part).minimum)
        && Arrays.stream(placed).filter(members -> members > 0).count() >= neededParts;
  }

  /**
   * Returns whether the member fits the host beside the other placed members, by all rules that do not depend on their order.
   *
   * @param once the reach of a ReadWriteOnce claim: one host while it is new, and its zone for a scheduler once it is bound
   */
  boolean fitsBeside(int member, Host host, int[] nodes, Level once) {
    Worker worker = workers.get(member);
    Part part = parts.get(worker.part);
    int cpus = worker.cpus;
    int disk = worker.disk;
    for (int i = 0; i < nodes.length; i++) {
      if (i == member || nodes[i] < 0) {
        continue;
      }
      Worker other = workers.get(i);
      Host there = hosts.get(nodes[i]);
      Predicate<Level> together = each -> host.domain(each) == there.domain(each);
      Term theirs = parts.get(other.part).away;
      Level reach = part.shared == Shared.NONE ? Level.NONE : part.shared == Shared.MANY ? Level.ZONE : once;
      if (!together.test(level) || (other.part == worker.part && !(together.test(part.level) && together.test(reach)))
          || (part.away.selects(other) && together.test(part.away.level)) || (theirs.selects(worker) && together.test(theirs.level))) {
        return false;
      }
      cpus += there.equals(host) ? other.cpus : 0;
      disk += there.equals(host) ? other.disk : 0;
    }
    return cpus <= host.cpus && disk <= host.disk && worker.avoidedRack != host.rack;
  }

  /** The first pod that matches its own term may go anywhere. */
  private boolean hasMatch(int member, Host host, int[] nodes) {
    Term near = parts.get(workers.get(member).part).near;
    List<Host> matches =
        IntStream.range(0, nodes.length).filter(i -> nodes[i] >= 0 && near.selects(workers.get(i))).mapToObj(i -> hosts.get(nodes[i]))
            .toList();
    return near.level == Level.NONE || (matches.isEmpty() && near.selects(workers.get(member)))
        || matches.stream().anyMatch(other -> other.domain(near.level) == host.domain(near.level));
  }

  String manifests() {
    List<String> objects = new ArrayList<>(kai ? kaiGroup() : kubernetesGroups());
    objects.add(object("storage.k8s.io/v1", "CSIDriver", DRIVER, "spec: {storageCapacity: true}"));
    objects
        .add(object("storage.k8s.io/v1", "StorageClass", "local", "provisioner: " + DRIVER + ", volumeBindingMode: WaitForFirstConsumer"));
    objects.add(
        object("storage.k8s.io/v1", "StorageClass", "files", "provisioner: files.example.com, volumeBindingMode: WaitForFirstConsumer"));
    for (Host host : hosts) {
      String name = "n" + host.index;
      objects.add("""
          {apiVersion: v1, kind: Node, metadata: {name: %1$s, labels: {kubernetes.io/hostname: %1$s, rack: r%2$d, zone: z%3$d}},
            status: {allocatable: {cpu: "%4$d", memory: 64Gi, pods: "110"}}}""".formatted(name, host.rack, host.domain(Level.ZONE),
          host.cpus));
      objects.add(object("storage.k8s.io/v1", "CSINode", name, """
          spec: {drivers: [{name: %s, nodeID: x, topologyKeys: [kubernetes.io/hostname]},
            {name: files.example.com, nodeID: x, topologyKeys: [zone]}]}""".formatted(DRIVER)));
      objects.add(object("storage.k8s.io/v1", "CSIStorageCapacity", name,
          "storageClassName: local, capacity: %dGi, nodeTopology: {matchLabels: {kubernetes.io/hostname: %s}}".formatted(host.disk, name)));
    }
    IntStream.range(0, parts.size()).filter(part -> parts.get(part).shared != Shared.NONE).forEach(
        part -> objects
            .add(claim("shared-" + part, "files", parts.get(part).shared == Shared.MANY ? "ReadWriteMany" : "ReadWriteOnce", 1)));
    IntStream.range(0, workers.size()).forEach(member -> objects.addAll(pod(member)));
    return "---\n" + String.join("\n---\n", objects);
  }

  private static String object(String apiVersion, String kind, String name, String fields) {
    return "{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}".formatted(apiVersion, kind, name, fields);
  }

  private static String claim(String name, String storageClass, String mode, int size) {
    return object("v1", "PersistentVolumeClaim", name,
        "spec: {storageClassName: %s, accessModes: [%s], resources: {requests: {storage: %dGi}}}".formatted(storageClass, mode, size));
  }

  private List<String> pod(int member) {
    Worker worker = workers.get(member);
    Part part = parts.get(worker.part);
    String volumes = (worker.disk == 0 ? "" : "{name: own, persistentVolumeClaim: {claimName: own-" + member + "}},")
        + (part.shared == Shared.NONE ? "" : "{name: shared, persistentVolumeClaim: {claimName: shared-" + worker.part + "}}");
    String pod = """
        {apiVersion: v1, kind: Pod,
          metadata: {name: g-%1$d, labels: {app: g, part: p%2$d, kai.scheduler/subgroup-name: p%2$d}, annotations: {%3$s}},
          spec: {%4$s containers: [{name: main, image: app, resources: {requests: {cpu: "%5$d"}}}], volumes: [%6$s], affinity: {%7$s %8$s
            nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [
              {matchExpressions: [{key: rack, operator: NotIn, values: [r%9$d]}]}]}}}}}"""
        .formatted(member, worker.part, kai ? "pod-group-name: g" : "", kai ? "" : "schedulingGroup: {podGroupName: p" + worker.part + "},",
            worker.cpus, volumes, part.near.yaml("podAffinity"), part.away.yaml("podAntiAffinity"), worker.avoidedRack);
    return worker.disk == 0 ? List.of(pod) : List.of(claim("own-" + member, "local", "ReadWriteOnce", worker.disk), pod);
  }

  private List<String> kaiGroup() {
    Function<Level, String> in =
        each -> each == Level.NONE ? "" : ", topologyConstraint: {topology: t, requiredTopologyLevel: " + each.key + "}";
    String members = parts.size() == 1 ? "minMember: " + parts.get(0).minimum : "minSubGroup: " + neededParts + ", subGroups: "
        + IntStream.range(0, parts.size())
            .mapToObj(i -> "{name: p" + i + ", minMember: " + parts.get(i).minimum + in.apply(parts.get(i).level) + "}").toList();
    return List.of(
        object("scheduling.run.ai/v2", "Queue", "q", "spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}}}"),
        object("kai.scheduler/v1alpha1", "Topology", "t",
            "spec: {levels: [{nodeLabel: zone}, {nodeLabel: rack}, {nodeLabel: kubernetes.io/hostname}]}"),
        object("scheduling.run.ai/v2alpha2", "PodGroup", "g", "spec: {queue: q, " + members + in.apply(level) + "}"));
  }

  private List<String> kubernetesGroups() {
    Function<Level, String> in = each -> each == Level.NONE ? "" : ", schedulingConstraints: {topology: [{key: " + each.key + "}]}";
    String api = "scheduling.k8s.io/v1beta1";
    if (parts.size() == 1) {
      return List.of(object(api, "PodGroup", "p0",
          "spec: {schedulingPolicy: {gang: {minCount: " + parts.get(0).minimum + "}}" + in.apply(level) + "}"));
    }
    return Stream.concat(
        Stream.of(object(api, "CompositePodGroup", "g",
            "spec: {schedulingPolicy: {gang: {minGroupCount: " + neededParts + "}}" + in.apply(level) + "}")),
        IntStream.range(0, parts.size()).mapToObj(i -> object(api, "PodGroup", "p" + i,
            "spec: {parentCompositePodGroupName: g, schedulingPolicy: {gang: {minCount: %d}}%s}".formatted(parts.get(i).minimum,
                in.apply(parts.get(i).level)))))
        .toList();
  }
}
