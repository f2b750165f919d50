package io.berth.scheduler.internal.planning;

import io.berth.framework.CycleState;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.planning.TrialExtensions;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.berth.scheduler.internal.runtime.PreFilterOutcome;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.scheduler.internal.runtime.RunnerServices;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A trial on a draft of the cache. Its steps reach plugins as ordinary snapshot deltas, so every index and every PreFilter sees them, and
 * a step costs what binding or deleting a pod costs.
 */
final class CacheTrial implements Trial {
  private static final Logger LOG = LoggerFactory.getLogger(CacheTrial.class);

  private final PlanningService.Parts parts;
  private final SchedulerCache.Draft draft;
  private final List<TrialExtensions> extensions;
  private final RunnerServices services;
  private final Map<String, ProfileRunner> runners = new HashMap<>();
  /** The pods that the trial has touched, by UID; a removed pod has no node name. */
  private final Map<String, PodInfo> changed = new LinkedHashMap<>();
  private boolean over;

  CacheTrial(PlanningService.Parts parts) {
    this.parts = parts;
    this.draft = parts.cache().draft();
    this.extensions = parts.profiles().values().stream().flatMap(profile -> profile.plugins().trialExtensions().stream()).toList();
    this.services = parts.quiet().inTrial(new RemainingNominations(parts.quiet().nominator(), changed.keySet()), changed.keySet());
  }

  static Status unknownNode(String name) {
    return Status.unresolvable("node " + name + " does not exist");
  }

  @Override
  public Snapshot snapshot() {
    checkOpen();
    return parts.snapshots().update();
  }

  @Override
  public void remove(PodInfo pod) {
    checkOpen();
    PodInfo placed = placed(pod);
    if (placed != null) {
      draft.remove(placed);
      extensions.forEach(plugin -> plugin.removedInTrial(placed));
    }
    record(pod.withNodeName(""));
  }

  @Override
  public Map<String, Status> fits(PodInfo pod, Collection<String> nodeNames) {
    boolean resize = pod.resizeDeferred() && placed(pod) != null;
    Function<String, Status> filter = prepare(new CycleState(), resize ? pod : pending(pod));
    Map<String, Status> statuses = new LinkedHashMap<>();
    nodeNames.forEach(name -> statuses.put(name, filter.apply(name)));
    return statuses;
  }

  @Override
  public Status place(PodInfo pod, String nodeName) {
    CycleState state = new CycleState();
    Status status = prepare(state, pending(pod)).apply(nodeName);
    if (status.isSuccess()) {
      PodInfo placed = pod.withNodeName(nodeName);
      draft.add(placed);
      record(placed);
      extensions.forEach(plugin -> plugin.placedInTrial(state, placed));
    }
    return status;
  }

  private PodInfo pending(PodInfo pod) {
    checkOpen();
    if (placed(pod) != null) {
      throw new IllegalArgumentException("pod " + pod.key() + " is on a node in this trial; remove it first");
    }
    return pod.withNodeName("");
  }

  /** Runs PreFilter, and returns the function that filters a node by its name. */
  private Function<String, Status> prepare(CycleState state, PodInfo pod) {
    Snapshot snapshot = snapshot();
    ProfileRunner runner = runners.computeIfAbsent(pod.schedulerName(), name -> parts.profileOf(pod).quiet(services));
    Status readiness = parts.readiness(runner);
    if (!readiness.isSuccess()) {
      return name -> readiness;
    }
    PreFilterOutcome preFilter = runner.runPreFilterPlugins(state, pod, snapshot);
    Set<String> only = preFilter.nodes();
    return name -> {
      NodeInfo node = snapshot.node(name);
      if (node == null) {
        return unknownNode(name);
      }
      if (only != null && !only.contains(name)) {
        return preFilter.excluded().withPlugin(preFilter.narrowedBy().get(0));
      }
      return preFilter.status().isSuccess() ? runner.runFilterPluginsWithNominatedPods(state, pod, node) : preFilter.status();
    };
  }

  private @Nullable PodInfo placed(PodInfo pod) {
    PodInfo inTrial = changed.get(pod.uid());
    if (inTrial == null) {
      return parts.cache().pod(pod.uid());
    }
    return inTrial.nodeName().isEmpty() ? null : inTrial;
  }

  private void record(PodInfo pod) {
    changed.put(pod.uid(), pod);
    parts.usage().put(pod);
  }

  private void checkOpen() {
    if (over) {
      throw new IllegalStateException("the trial is over; use it only inside the function that Planning.trial calls");
    }
  }

  void rollBack() {
    over = true;
    draft.rollBack();
    changed.values().forEach(parts.usage()::refresh);
    parts.snapshots().update();
    for (TrialExtensions plugin : extensions) {
      try {
        plugin.trialEnded();
      } catch (RuntimeException e) {
        LOG.error("plugin {} failed to discard the changes of a trial", plugin.name(), e);
      }
    }
  }
}
