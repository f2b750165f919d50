package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNull;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.gpus.GpuPool;
import io.berth.objects.internal.gpus.GpuUse;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.internal.AccountingAccess;
import io.berth.services.internal.ports.EngineView;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaint;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintRule;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintSelector;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The GPUs that taints close to new pods, in a driver's slices or by a DeviceTaintRule. Like a cordoned node, such a GPU is no part of any
 * share. Otherwise a team could be within its share, and still find nothing to reclaim from one that has taken all usable GPUs.
 */
public final class TaintedGpus {
  private final QueueAccounting accounting;

  /** The selectors of the rules whose taints close devices, by the name of the rule. */
  private final Map<String, DeviceTaintSelector> selectors = new TreeMap<>();
  private final Set<String> nodesWithGpus = new TreeSet<>();

  /** Follows the rules, and calls back for each node whose count may have changed with one. */
  TaintedGpus(EngineView engine, QueueAccounting accounting, Consumer<String> onChange) {
    this.accounting = accounting;
    engine.ifWatched(ResourceKind.DEVICE_TAINT_RULES, rules -> ObjectChanges.follow(rules, (before, after) -> {
      if (ruleChanged(requireNonNull(after == null ? before : after).getMetadata().getName(), after)) {
        List.copyOf(nodesWithGpus).forEach(onChange);
      }
    }));
  }

  void gpusChanged(String node) {
    if (accounting.gpusOf(node).signum() > 0) {
      nodesWithGpus.add(node);
    } else {
      nodesWithGpus.remove(node);
    }
  }

  private boolean ruleChanged(String name, @Nullable DeviceTaintRule rule) {
    boolean closes = rule != null && rule.getSpec() != null && closes(rule.getSpec().getTaint());
    DeviceTaintSelector selector = closes ? requireNonNull(rule).getSpec().getDeviceSelector() : null;
    return !Objects.equals(selector, selector == null ? selectors.remove(name) : selectors.put(name, selector));
  }

  private static boolean closes(@Nullable DeviceTaint taint) {
    return taint != null && ("NoSchedule".equals(taint.getEffect()) || "NoExecute".equals(taint.getEffect()));
  }

  /** Returns the node's GPUs without those of which every device is closed. */
  public BigDecimal openOn(String node) {
    return accounting.gpusOf(node).subtract(BigDecimal.valueOf(closedOn(node).size())).max(BigDecimal.ZERO);
  }

  /** Returns how many of the node's GPUs are closed, and not among these uses. */
  long closedBeside(List<GpuUse> used, String node) {
    return closedOn(node).stream().filter(gpu -> used.stream().noneMatch(use -> use.gpu().equals(gpu))).count();
  }

  private List<String> closedOn(String node) {
    return AccountingAccess.get().gpuPoolsOn(accounting, node).stream()
        .flatMap(pool -> pool.gpusWithOnly(device -> isClosed(device, pool), node).stream())
        .toList();
  }

  /** Returns the GPUs that these pods' claims hold, without the closed ones. Those are no part of the total anyway. */
  public BigDecimal openClaimedBy(List<QueuePod> pods) {
    Map<String, List<String>> closedByNode = new HashMap<>();
    double closed = pods.stream().flatMap(pod -> AccountingAccess.get().gpuUses(accounting, pod).stream()
        .filter(use -> !use.gpu().isEmpty() && closedByNode.computeIfAbsent(pod.node(), this::closedOn).contains(use.gpu())))
        .distinct().mapToDouble(GpuUse::amount).sum();
    BigDecimal held = accounting.claimedGpus(pods).subtract(AccountingAccess.get().chargedBeyondHeld(accounting, pods));
    return held.subtract(BigDecimal.valueOf(closed).setScale(6, RoundingMode.HALF_UP).stripTrailingZeros());
  }

  private boolean isClosed(Device device, GpuPool pool) {
    return Stream.ofNullable(device.getTaints()).flatMap(List::stream).anyMatch(TaintedGpus::closes)
        || selectors.values().stream().anyMatch(selector -> selects(selector.getDriver(), pool.driver())
            && selects(selector.getPool(), pool.name()) && selects(selector.getDevice(), device.getName()));
  }

  private static boolean selects(@Nullable String wanted, String name) {
    return wanted == null || wanted.equals(name);
  }
}
