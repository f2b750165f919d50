package io.berth.benchmarks;

import io.berth.benchmarks.Pods.Term;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSpecBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** The workload {@code mixed}: 500 ReplicaSets of different sizes and constraints in 20 namespaces, on four kinds of node. */
final class MixedCluster {
  private static final int APPS = 500;
  private static final int NAMESPACES = 20;
  private static final int RUNNING_PER_NODE = 5;
  private static final int BURST = 4;
  private static final String GPU = "example.com/gpu";

  private MixedCluster() {}

  /** Returns a node of 16, 32 or 64 CPUs in one of three zones. Every tenth has GPUs and a taint. */
  static Node node(int i) {
    int cpus = 16 << (i / 3 % 3);
    Node node = Nodes.labelled(Nodes.sized(i, cpus, 4 * cpus), Nodes.ZONE, "zone-" + i % 3);
    if (i % 10 == 9) {
      node.setSpec(new NodeSpecBuilder().addNewTaint().withKey(GPU).withEffect("NoSchedule").endTaint().build());
      return Nodes.labelled(Nodes.offering(node, GPU, "8"), "pool", "gpu");
    }
    return Nodes.labelled(node, "pool", "general");
  }

  /** Returns the namespaces, the ReplicaSets, a Service for every other one, and five running pods on each node without GPUs. */
  static List<HasMetadata> objects(int nodes, int pods) {
    List<HasMetadata> all = new ArrayList<>(Workload.times(NAMESPACES, Workloads::namespace));
    for (int app = 0; app < APPS; app++) {
      all.add(replicaSet(app));
      if (app % 2 == 0) {
        all.add(Workloads.service(namespace(app), name(app)));
      }
    }
    for (int i = 0; i < nodes * RUNNING_PER_NODE; i++) {
      int node = i % nodes;
      int app = app(-1 - i);
      if (node % 10 != 9 && !needsGpu(app)) {
        all.add(Pods.running(replica(app, i), i, node));
      }
    }
    return all;
  }

  /** Returns a measured pod. Four in a row are of one application. */
  static Pod pod(int i) {
    return replica(app(i / BURST), i);
  }

  /** Draws an application. The first has a twentieth of the pods, and the last a thousandth. */
  private static int app(int seed) {
    double uniform = new SplittableRandom(seed).nextDouble();
    return (int) (uniform * uniform * APPS);
  }

  private static boolean needsGpu(int app) {
    return app % 25 == 24;
  }

  private static Pod replica(int app, int i) {
    SplittableRandom random = new SplittableRandom(1_000_000L + app);
    Pod pod = Pods.sized(i, 50 * random.nextInt(1, 31) + "m", 64 * random.nextInt(1, 65) + "Mi");
    Pods.in(namespace(app), Pods.ofApp(pod, name(app)));
    pod.getMetadata().getOwnerReferences().add(new OwnerReference("apps/v1", true, true, "ReplicaSet", name(app), "set-" + app));
    pod.getSpec().getContainers().get(0).setImage("registry/" + name(app) + ":1");
    if (needsGpu(app)) {
      pod.getSpec().getTolerations().add(new TolerationBuilder().withKey(GPU).withOperator("Exists").build());
      return Pods.requesting(pod, GPU, "1");
    }
    if (random.nextInt(3) == 0) {
      pod.getSpec().setNodeSelector(Map.of("pool", "general"));
    }
    return switch (random.nextInt(10)) {
      case 0 -> Term.ANTI_AFFINITY.on(pod, Nodes.HOST);
      case 1, 2 -> Term.PREFERRED_ANTI_AFFINITY.on(pod, Nodes.HOST);
      case 3 -> Pods.spread(pod, Nodes.ZONE, 1, true);
      case 4 -> Pods.spread(pod, Nodes.ZONE, 1, false);
      case 5 -> Pods.inZones(pod, "zone-" + app % 3, "zone-" + (app + 1) % 3);
      default -> pod;
    };
  }

  private static ReplicaSet replicaSet(int app) {
    return new ReplicaSetBuilder().withMetadata(Nodes.metadata(namespace(app), name(app))).editMetadata().withUid("set-" + app)
        .endMetadata()
        .withNewSpec().withSelector(new LabelSelector(List.of(), Map.of("app", name(app)))).endSpec().build();
  }

  private static String name(int app) {
    return "app-" + app;
  }

  private static String namespace(int app) {
    return "ns-" + app % NAMESPACES;
  }
}
