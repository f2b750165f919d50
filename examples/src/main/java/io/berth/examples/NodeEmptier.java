package io.berth.examples;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.Plugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.snapshot.Pods;
import io.fabric8.kubernetes.api.model.Node;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Cordons a node and has OPSche move its pods, each to a node that is reserved for it. Use it as the plugin's factory. */
final class NodeEmptier implements PluginFactory {
  private final PluginFactory factory;
  private final CompletableFuture<Running> running = new CompletableFuture<>();

  private record Running(Opsche plugin, Handle handle) {}

  NodeEmptier(OpscheArgs args) {
    factory = Opsche.factory(args);
  }

  @Override
  public Plugin create(Handle handle) {
    Opsche plugin = (Opsche) factory.create(handle);
    running.complete(new Running(plugin, handle));
    return plugin;
  }

  /** Returns the plan's last event. Call it once the scheduler runs, which needs the right to update nodes. */
  CompletionStage<PlanEvent> empty(Node node) {
    Opsche plugin = running.join().plugin();
    Handle handle = running.join().handle();
    Node cordoned = node.edit().editOrNewSpec().withUnschedulable(true).endSpec().build();
    return handle.writes().update(ResourceKind.NODES, cordoned).thenComposeAsync(written -> {
      if (!written.isDone()) {
        throw new IllegalStateException("the node was not cordoned: " + written.describe());
      }
      return submitMoves(plugin, handle, node.getMetadata().getName());
    }, handle.schedulingExecutor());
  }

  private static CompletionStage<PlanEvent> submitMoves(Opsche plugin, Handle handle, String node) {
    Map<String, String> nodesByPod = handle.planning().trial(trial -> targets(trial, node));
    return plugin.submit(nodesByPod);
  }

  /** Gives each pod the first other node that it fits. This is the place for an optimiser of your own. */
  private static Map<String, String> targets(Trial trial, String source) {
    List<String> others = trial.snapshot().nodes().stream().map(NodeInfo::name).filter(name -> !name.equals(source)).toList();
    Map<String, String> nodesByPod = new LinkedHashMap<>();
    for (PodInfo pod : requireNonNull(trial.snapshot().node(source)).pods()) {
      if (!Pods.isNodeAgent(pod) && !pod.terminating()) {
        trial.remove(pod);
        String target = others.stream().filter(name -> trial.place(pod, name).isSuccess()).findFirst()
            .orElseThrow(() -> new IllegalStateException("pod " + pod.key() + " fits on no other node"));
        nodesByPod.put(pod.key(), target);
      }
    }
    return nodesByPod;
  }
}
