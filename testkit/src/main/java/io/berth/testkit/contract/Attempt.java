package io.berth.testkit.contract;

import static java.util.Objects.requireNonNull;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.PostBindPlugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.ReservePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeInformer;
import io.berth.testkit.contract.PluginContract.Bench;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** One attempt to place a pod on node n0. Each step changes the fakes, and calls the plugin, as the engine would. */
final class Attempt {
  static final String NODE = "n0";

  final CycleState state = new CycleState();
  final PodInfo pending;

  /** The pod with its node, as Reserve and later extension points receive it. */
  final PodInfo assumed;

  private final Bench<?> bench;
  private final FakeInformer<Pod> pods;

  Attempt(Bench<?> bench, PodInfo pending) {
    this.bench = bench;
    this.pending = pending;
    this.assumed = pending.withNodeName(NODE);
    this.pods = bench.handle().objects(ResourceKind.PODS);
  }

  /** Returns whether the plugin's PreFilter and Filter, if it has them, accept the node. */
  static boolean fits(Bench<?> bench, CycleState state, PodInfo pod, String node) {
    return fits(bench, state, pod, node, filter -> filter.filter(state, pod, bench.cache().node(node)));
  }

  private static boolean fits(Bench<?> bench, CycleState state, PodInfo pod, String node, Function<FilterPlugin, Status> call) {
    Snapshot snapshot = bench.cache().snapshot();
    PreFilterDecision decision = bench.plugin() instanceof PreFilterPlugin plugin
        ? Objects.requireNonNull(plugin.preFilter(state, pod, snapshot), "preFilter returned null")
        : PreFilterDecision.allNodes();
    BooleanSupplier passesFilter = () -> !(bench.plugin() instanceof FilterPlugin filter) || call.apply(filter).isSuccess();
    return switch (decision) {
      case PreFilterDecision.AllNodes _ -> passesFilter.getAsBoolean();
      case PreFilterDecision.Only only -> only.names().contains(node) && passesFilter.getAsBoolean();
      case PreFilterDecision.Skip _ -> true;
      case PreFilterDecision.Reject _ -> false;
    };
  }

  /** Runs the cycle up to and including Reserve, and returns whether the pod got through. */
  boolean schedule() {
    Wakeups.addIfAbsent(pods, pending.pod());
    return fits(bench, state, pending, NODE) && reserve();
  }

  /** As {@link #schedule}, but from PreEnqueue on, and with the node's nominated pods added for Filter. */
  boolean scheduleBesideNominatedPods() {
    Wakeups.addIfAbsent(pods, pending.pod());
    Function<FilterPlugin, Status> filter =
        _ -> bench.handle().runner().runFilterPluginsWithNominatedPods(state, pending, bench.cache().node(NODE));
    return !isGated() && fits(bench, state, pending, NODE, filter) && reserve();
  }

  /** Returns whether PreEnqueue, PreFilter and Filter accept the pod on this node, without its nominated pods. It reserves nothing. */
  boolean isAcceptedOn(String node) {
    Wakeups.addIfAbsent(pods, pending.pod());
    return !isGated() && fits(bench, new CycleState(), pending, node);
  }

  private boolean isGated() {
    return bench.plugin() instanceof PreEnqueuePlugin gate && !gate.preEnqueue(pending).isSuccess();
  }

  boolean reserve() {
    return reserve(() -> {});
  }

  /** Runs the callback where the engine removes a nomination: after the pod is assumed, and before Reserve. */
  boolean reserve(Runnable whenAssumed) {
    Wakeups.addIfAbsent(pods, pending.pod());
    bench.cache().put(assumed);
    whenAssumed.run();
    boolean reserved = !(bench.plugin() instanceof ReservePlugin plugin) || plugin.reserve(state, assumed, NODE).isSuccess();
    if (!reserved) {
      unreserve();
    }
    return reserved;
  }

  void unreserve() {
    if (bench.plugin() instanceof ReservePlugin plugin) {
      plugin.unreserve(state, assumed, NODE);
    }
    bench.cache().remove(assumed);
  }

  void bind() {
    if (bench.plugin() instanceof PostBindPlugin plugin) {
      plugin.postBind(state, assumed, NODE);
    }
    showBound();
    settle();
  }

  void showBound() {
    Pod bound = new PodBuilder(pending.pod()).editSpec().withNodeName(NODE).endSpec().build();
    pods.update(bound);
    bench.cache().put(PodInfo.of(bound, bench.handle().effectiveRequests()));
  }

  void delete() {
    delete(() -> {});
  }

  /** Runs the callback when the pod is no longer listed, before any task. */
  void delete(Runnable whenUnlisted) {
    pods.delete(requireNonNull(pods.get(pending.namespace(), pending.name())));
    whenUnlisted.run();
    if (bench.cache().node(NODE).pod(assumed.uid()) != null) {
      bench.cache().remove(assumed);
    }
    settle();
  }

  private void settle() {
    bench.cache().snapshot();
    bench.handle().time().run();
  }
}
