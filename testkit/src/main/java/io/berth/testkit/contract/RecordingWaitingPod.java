package io.berth.testkit.contract;

import io.berth.framework.Status;
import io.berth.framework.WaitingPod;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A pod that waits for one Permit plugin. As in the engine, the first decision counts and an allowance under another name does not. */
final class RecordingWaitingPod implements WaitingPod {
  private final PodInfo pod;
  private final String plugin;
  private final AtomicReference<@Nullable Status> decision = new AtomicReference<>();

  RecordingWaitingPod(PodInfo pod, String plugin) {
    this.pod = pod;
    this.plugin = plugin;
  }

  @Nullable Status decision() {
    return decision.get();
  }

  @Override
  public PodInfo pod() {
    return pod;
  }

  @Override
  public String nodeName() {
    return pod.nodeName();
  }

  @Override
  public List<String> pendingPlugins() {
    return decision() == null ? List.of(plugin) : List.of();
  }

  @Override
  public void allow(String name) {
    if (name.equals(plugin)) {
      decision.compareAndSet(null, Status.SUCCESS);
    }
  }

  @Override
  public boolean reject(String name, String message) {
    return decision.compareAndSet(null, Status.unschedulable(message));
  }

  @Override
  public boolean preempt(String name, String message) {
    return decision.compareAndSet(null, Status.error(message));
  }
}
