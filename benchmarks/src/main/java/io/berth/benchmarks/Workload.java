package io.berth.benchmarks;

import io.berth.framework.Feature;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The description of a cluster and of the pods whose scheduling is measured, at any size. {@link Workloads} lists them. */
public final class Workload {
  /** Pods with requests only. */
  public static final Workload BASIC = named("basic").nodes(5000, Nodes::large).pods(5000, Pods::basic).batchable().build();

  /** Objects of a cluster other than its nodes and the measured pods. */
  interface Part {
    List<? extends HasMetadata> objects(int nodes, int pods);
  }

  /** Changes that are made while pods are scheduled. */
  interface Churn {
    List<Input.Change> changes(int nodes, int pods);
  }

  private final Builder spec;

  private Workload(Builder spec) {
    this.spec = spec;
  }

  static Builder named(String name) {
    return new Builder(name);
  }

  /**
   * Returns the workload of that name, unless it needs a trace.
   *
   * @throws IllegalArgumentException naming the known ones
   */
  public static Workload of(String name) {
    return Workloads.find(name, null);
  }

  /** Returns the i-th node, from 0. */
  public Node node(int i) {
    return spec.node.apply(i);
  }

  /** Returns the i-th measured pod, from 0. */
  public Pod pod(int i) {
    return spec.pod.apply(i);
  }

  /** Returns the name of the test case of scheduler_perf whose shape this is, or an empty string. */
  String origin() {
    return spec.origin;
  }

  int usualNodes() {
    return spec.nodes;
  }

  int usualPods() {
    return spec.pods;
  }

  /** Returns the feature gates that must be on. */
  List<Feature> gates() {
    return List.copyOf(spec.gates);
  }

  /** Returns whether upstream's batching can apply: consecutive pods have equal signatures, and fit more than one node. */
  boolean isBatchable() {
    return spec.batchable;
  }

  /** Returns whether every measured pod must be bound. Otherwise a run ends when each is bound or unschedulable. */
  boolean allFit() {
    return spec.allFit;
  }

  /** Returns whether the cluster is full. The clock then starts when all pods have been tried, and only some of them are bound. */
  boolean hasBacklog() {
    return spec.waitingPerNode > 0;
  }

  /** Returns whether the resource claim controller runs beside the scheduler. */
  boolean hasClaimController() {
    return spec.claimController;
  }

  /** Rounds a number of pods up to whole gangs, and to at least one pod. */
  int wholeGangs(int pods) {
    return (Math.max(1, pods) + spec.gangSize - 1) / spec.gangSize * spec.gangSize;
  }

  /** Generates the objects. */
  Input input(int nodes, int pods) {
    List<HasMetadata> cluster = new ArrayList<>(times(nodes, spec.node));
    spec.parts.forEach(part -> cluster.addAll(part.objects(nodes, pods)));
    int created = hasBacklog() ? nodes * spec.waitingPerNode : pods;
    return new Input(this, cluster, times(created, spec.pod), pods, spec.churn.changes(nodes, pods));
  }

  static <T> List<T> times(int count, IntFunction<T> element) {
    return IntStream.range(0, count).mapToObj(element).toList();
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return spec.name;
  }

  /** A workload under construction. It must not be used after {@link #build}. */
  static final class Builder {
    private final String name;
    private final List<Part> parts = new ArrayList<>();
    private final List<Feature> gates = new ArrayList<>();
    private String origin = "";
    private int nodes = 5000;
    private IntFunction<Node> node = Nodes::small;
    private int pods;
    private IntFunction<Pod> pod = Pods::plain;
    private Churn churn = (nodeCount, podCount) -> List.of();
    private int gangSize = 1;
    private int waitingPerNode;
    private boolean batchable;
    private boolean allFit = true;
    private boolean claimController;

    private Builder(String name) {
      this.name = name;
    }

    Builder after(String testCase) {
      origin = testCase;
      return this;
    }

    /** Replaces the default of 5,000 small nodes. */
    Builder nodes(int count, IntFunction<Node> shape) {
      nodes = count;
      node = shape;
      return this;
    }

    Builder pods(int count, IntFunction<Pod> shape) {
      pods = count;
      pod = shape;
      return this;
    }

    Builder with(Part part) {
      parts.add(part);
      return this;
    }

    /** Adds bound pods, one on each node in turn. */
    Builder running(int count, IntFunction<Pod> shape) {
      return running(count, 1, shape);
    }

    /** Adds bound pods, {@code together} on each node in turn. A smaller cluster than the usual one has fewer of them. */
    Builder running(int count, int together, IntFunction<Pod> shape) {
      return with((n, p) -> times(scaled(count, n), i -> Pods.running(shape.apply(i), i, i / together % n)));
    }

    private int scaled(int count, int actualNodes) {
      return (int) ((long) count * Math.min(actualNodes, nodes) / nodes);
    }

    Builder churn(Churn changes) {
      churn = changes;
      return this;
    }

    Builder gates(Feature... on) {
      gates.addAll(List.of(on));
      return this;
    }

    Builder gangsOf(int members) {
      gangSize = members;
      return this;
    }

    /** Lets so many pods wait for each node. The number of pods is then that of the bindings. */
    Builder backlog(int perNode) {
      waitingPerNode = perNode;
      return this;
    }

    Builder batchable() {
      batchable = true;
      return this;
    }

    Builder notAllFit() {
      allFit = false;
      return this;
    }

    Builder claimController() {
      claimController = true;
      return this;
    }

    Workload build() {
      return new Workload(this);
    }
  }
}
