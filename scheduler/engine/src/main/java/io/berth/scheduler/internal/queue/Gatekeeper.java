package io.berth.scheduler.internal.queue;

import io.berth.framework.Code;
import io.berth.framework.PodWait;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.RelevancePlugin;
import io.berth.framework.Status;
import io.berth.framework.Timers;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectBounds;
import io.berth.scheduler.internal.blocked.BlockedPods;
import io.berth.scheduler.internal.runtime.PluginFailure;
import io.berth.services.internal.base.ActivatingGate;
import io.berth.services.internal.room.ShortcutCheck;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs PreEnqueue plugins, and gates a pod that one of them holds back.
 *
 * <p>Source: pkg/scheduler/backend/queue/scheduling_queue.go (runPreEnqueuePlugins), v1.38.0-rc.0.
 */
final class Gatekeeper {
  /** One run of so many is measured plugin by plugin. */
  private static final int SAMPLE = 10;

  private static final String POINT = "PreEnqueue";
  private static final Logger LOG = LoggerFactory.getLogger(Gatekeeper.class);

  private final Map<String, List<PreEnqueuePlugin>> plugins;
  private final Timers timers;
  private final SchedulerMetrics metrics;
  private final BlockedPods holds;
  private BiConsumer<PodInfo, Boolean> onGate = (pod, closed) -> {};
  private @Nullable ShortcutCheck check;
  private int runs;

  Gatekeeper(Map<String, List<PreEnqueuePlugin>> plugins, Timers timers, SchedulerMetrics metrics, BlockedPods holds) {
    this.holds = holds;
    this.plugins = plugins;
    this.timers = timers;
    this.metrics = metrics;
  }

  /** Plugins that take part in evictions are left out, since their answer may depend on the pod's siblings. */
  void reportGatesTo(BiConsumer<PodInfo, Boolean> callback) {
    onGate = callback;
  }

  /** Asks the plugin that gates the pod first, then the others, up to the first that holds it back. */
  void check(QueuedPod pod) {
    Status size = ObjectBounds.admit(pod.pod());
    if (!size.isSuccess()) {
      onGate.accept(pod.pod(), true);
      gateAndReport(pod, ObjectBounds.GATE, size);
      return;
    }
    String profile = pod.pod().schedulerName();
    List<PreEnqueuePlugin> mine = plugins.getOrDefault(profile, List.of());
    if (mine.isEmpty()) {
      ungate(pod);
      return;
    }
    boolean measure = metrics != SchedulerMetrics.NONE;
    long start = measure ? timers.nanoTime() : 0;
    Code code = run(pod, mine, measure && runs++ % SAMPLE == 0);
    if (measure) {
      metrics.extensionPoint(POINT, code.toString(), profile, timers.nanoTime() - start);
    }
  }

  /** Asks only this plugin, if it serves PreEnqueue; returns whether it gates the pod. */
  boolean checkOnly(String name, QueuedPod pod) {
    return plugins.getOrDefault(pod.pod().schedulerName(), List.of()).stream()
        .anyMatch(plugin -> plugin.name().equals(name) && !ask(plugin, pod, false).isSuccess());
  }

  private Code run(QueuedPod pod, List<PreEnqueuePlugin> mine, boolean sampled) {
    String gate = pod.gatingPlugin();
    for (PreEnqueuePlugin plugin : mine) {
      if (plugin.name().equals(gate)) {
        Status status = ask(plugin, pod, sampled);
        if (!status.isSuccess()) {
          return status.code();
        }
      }
    }
    onGate.accept(pod.pod(), false);
    for (PreEnqueuePlugin plugin : mine) {
      if (!plugin.name().equals(gate)) {
        Status status = ask(plugin, pod, sampled);
        if (!status.isSuccess()) {
          return status.code();
        }
      }
    }
    ungate(pod);
    return Code.SUCCESS;
  }

  private void gateAndReport(QueuedPod pod, String plugin, Status status) {
    if (!pod.rejectedBy(plugin)) {
      metrics.unschedulablePods(plugin, pod.pod().schedulerName(), 1);
    }
    pod.gate(plugin);
    String reason = status.isError() ? "the plugin failed: " + status.message() : status.message();
    holds.hold(pod.pod(), PodWait.Stage.PRE_ENQUEUE, Map.of(plugin, reason));
  }

  private void ungate(QueuedPod pod) {
    if (pod.gated()) {
      holds.release(pod.uid());
    }
    pod.ungate();
  }

  void checkWith(ShortcutCheck shortcuts) {
    check = shortcuts;
  }

  private Status ask(PreEnqueuePlugin plugin, QueuedPod pod, boolean sampled) {
    if (pod.isResize() && !RelevancePlugin.runsForResize(plugin)) {
      return Status.SUCCESS;
    }
    long start = sampled ? timers.nanoTime() : 0;
    Status status;
    try {
      status = PluginFailure.answer(plugin.preEnqueue(pod.pod()));
      if (status.isError()) {
        LOG.warn("PreEnqueue of {} failed for pod {}: {}", plugin.name(), pod.pod().key(), status.message(), status.cause());
      } else if (check != null && check.isOn()) {
        check.expectSame("PreEnqueue of " + plugin.name() + " for pod " + pod.pod().key(), status,
            () -> PluginFailure.answer(plugin.preEnqueue(pod.pod())));
      }
    } catch (Exception e) {
      status = PluginFailure.of(plugin.name(), e);
    }
    if (sampled) {
      metrics.pluginExecution(plugin.name(), POINT, status.code().toString(), timers.nanoTime() - start);
    }
    if (status.isSuccess()) {
      return status;
    }
    onGate.accept(pod.pod(), !(plugin instanceof PreemptionExtensions));
    pod.awaitsActivation = plugin instanceof ActivatingGate gate && gate.willActivate(pod.pod());
    if (pod.isResize()) {
      pod.gate(plugin.name());
    } else {
      gateAndReport(pod, plugin.name(), status);
    }
    return status;
  }
}
