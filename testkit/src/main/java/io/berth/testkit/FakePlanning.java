package io.berth.testkit;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.NodeToStatus;
import io.berth.framework.NominatingInfo;
import io.berth.framework.Plugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Planning;
import io.berth.framework.planning.Trial;
import io.berth.framework.planning.TrialExtensions;
import io.berth.services.internal.guard.HandleGuard;
import io.berth.services.internal.ports.SizeByNode;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Planning for a fake handle. A trial edits the fake cache and the nominations, and undoes its steps afterwards. */
record FakePlanning(FakeHandle handle, List<Plugin> plugins, HandleGuard guard) implements Planning {
  @Override
  public boolean isSynced() {
    guard.checkThread("Planning.isSynced");
    return true;
  }

  @Override
  public boolean isRunning() {
    guard.checkThread("Planning.isRunning");
    return true;
  }

  @Override
  public boolean isClosed() {
    guard.checkThread("Planning.isClosed");
    return false;
  }

  @Override
  public Snapshot currentSnapshot() {
    guard.checkThread("Planning.currentSnapshot");
    return handle.cache().snapshot();
  }

  @Override
  public <T> T trial(Function<Trial, T> steps) {
    guard.checkThread("Planning.trial");
    FakeTrial trial = new FakeTrial();
    handle.trials++;
    try {
      return steps.apply(trial);
    } finally {
      trial.undo.forEach(Runnable::run);
      handle.trials--;
      currentSnapshot();
      all(TrialExtensions.class).forEach(TrialExtensions::trialEnded);
    }
  }

  @Override
  public Status nominate(PodInfo pod, String nodeName, List<PodInfo> victims) {
    guard.checkThread("Planning.nominate");
    if (currentSnapshot().node(nodeName) == null) {
      return unknownNode(nodeName);
    }
    if (handle.cache().pod(pod.uid()) != null) {
      return Status.unresolvable("pod " + pod.key() + " already has a node");
    }
    CycleState state = new CycleState();
    Status status;
    try {
      status = preFilter(state, pod, nodeName);
      status = status.isError() ? status : handle.runner().runNominationExtensionsPrepareNomination(state, pod, nodeName, victims);
    } catch (RuntimeException e) {
      status = Status.error(e);
    }
    if (status.isSuccess()) {
      handle.nominator().addNominatedPod(pod, NominatingInfo.override(nodeName));
    } else {
      handle.runner().runVictimExtensionsForgetVictims(pod, nodeName, victims);
    }
    return status;
  }

  @Override
  public void withdraw(PodInfo pod, String nodeName, List<PodInfo> spared) {
    guard.checkThread("Planning.withdraw");
    if (!spared.isEmpty()) {
      handle.runner().runVictimExtensionsForgetVictims(pod, nodeName, spared);
    }
    if (nodeName.equals(handle.nominator().nominatedNode(pod.uid()))) {
      handle.nominator().deleteNominatedPodIfExists(pod);
    }
  }

  /** Returns why each node rejects the pod. Throws if one does not. */
  NodeToStatus rejections(CycleState state, PodInfo pod) {
    List<NodeInfo> nodes = currentSnapshot().nodes();
    Map<String, Status> statuses = new HashMap<>();
    for (NodeInfo node : nodes) {
      Status status = filter(state, pod, node.name());
      if (status.isSuccess()) {
        throw new IllegalArgumentException(
            "pod " + pod.key() + " fits node " + node.name() + "; give running(...) the Filter plugins that reject it");
      }
      statuses.put(node.name(), status);
    }
    return new Rejections(nodes, statuses);
  }

  private record Rejections(List<NodeInfo> nodes, Map<String, Status> statuses) implements NodeToStatus {
    @Override
    public Status get(String nodeName) {
      return statuses.getOrDefault(nodeName, unknownNode(nodeName));
    }

    @Override
    public List<NodeInfo> nodesForStatusCode(Code code) {
      return nodes.stream().filter(node -> get(node.name()).code() == code).toList();
    }
  }

  private Status filter(CycleState state, PodInfo pod, String nodeName) {
    NodeInfo node = currentSnapshot().node(nodeName);
    Status status = node == null ? unknownNode(nodeName) : preFilter(state, pod, nodeName);
    return node != null && status.isSuccess() ? handle.runner().runFilterPluginsWithNominatedPods(state, pod, node) : status;
  }

  private static Status unknownNode(String name) {
    return Status.unresolvable("node " + name + " does not exist");
  }

  private Status preFilter(CycleState state, PodInfo pod, String nodeName) {
    Snapshot snapshot = currentSnapshot();
    Set<String> skipped = new HashSet<>();
    for (PreFilterPlugin plugin : all(PreFilterPlugin.class)) {
      Status status = switch (plugin.preFilter(state, pod, snapshot)) {
        case PreFilterDecision.AllNodes _ -> Status.SUCCESS;
        case PreFilterDecision.Only only -> only.names().contains(nodeName)
            ? Status.SUCCESS
            : Status.unresolvable("node(s) didn't satisfy plugin(s) [" + plugin.name() + "]");
        case PreFilterDecision.Skip _ -> Status.SKIP;
        case PreFilterDecision.Reject reject -> reject.status();
      };
      if (status.isSkip()) {
        skipped.add(plugin.name());
      } else if (!status.isSuccess()) {
        return status.withPlugin(plugin.name());
      }
    }
    state.skipFilterPlugins(skipped);
    return Status.SUCCESS;
  }

  private <P> List<P> all(Class<P> type) {
    return plugins.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private final class FakeTrial implements Trial {
    private final Deque<Runnable> undo = new ArrayDeque<>();
    private final FakeCache cache = handle.cache();

    @Override
    public Snapshot snapshot() {
      return currentSnapshot();
    }

    @Override
    public void remove(PodInfo pod) {
      hideNomination(pod);
      PodInfo placed = cache.pod(pod.uid());
      if (placed != null) {
        cache.remove(placed);
        undo.push(() -> cache.put(placed));
        all(TrialExtensions.class).forEach(plugin -> plugin.removedInTrial(placed));
      }
    }

    @Override
    public Map<String, Status> fits(PodInfo pod, Collection<String> nodeNames) {
      boolean resize = pod.resizeDeferred() && cache.pod(pod.uid()) != null;
      Map<String, Status> statuses = new LinkedHashMap<>();
      nodeNames.forEach(name -> statuses.put(name, filter(new CycleState(), resize ? pod : pending(pod), name)));
      return statuses;
    }

    @Override
    public Status place(PodInfo pod, String nodeName) {
      CycleState state = new CycleState();
      Status status = filter(state, pending(pod), nodeName);
      if (status.isSuccess()) {
        PodInfo placed = SizeByNode.placed(state, pod, nodeName);
        hideNomination(pod);
        cache.put(placed);
        undo.push(() -> cache.remove(placed));
        all(TrialExtensions.class).forEach(plugin -> plugin.placedInTrial(state, placed));
      }
      return status;
    }

    private PodInfo pending(PodInfo pod) {
      if (cache.pod(pod.uid()) != null) {
        throw new IllegalArgumentException("pod " + pod.key() + " is on a node in this trial; remove it first");
      }
      return pod.withNodeName("");
    }

    private void hideNomination(PodInfo pod) {
      String node = handle.nominator().nominatedNode(pod.uid());
      if (node != null) {
        handle.nominator().deleteNominatedPodIfExists(pod);
        undo.push(() -> handle.nominator().addNominatedPod(pod, NominatingInfo.override(node)));
      }
    }
  }
}
