package io.berth.whatif.internal.workload;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import io.berth.dynamicresources.internal.slices.Taint;
import io.berth.framework.Timers;
import io.berth.framework.Timers.Timer;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.selector.NodeTaint;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.ObjectBounds;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.timeline.Changes;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaint;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintRule;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintSelector;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintSelectorBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceToleration;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the pods whose devices have a {@code NoExecute} taint, from a slice or a rule: at once, or when the shortest toleration of the
 * claim has passed since the taint was added. It watches claims and pods only from the first such taint on.
 *
 * <p>A replacement whose toleration has run out can get the same device, and a cluster then evicts without end. Here it stays, as a guess.
 *
 * <p>Source: pkg/controller/devicetainteviction/device_taint_eviction.go, v1.38.0-rc.0.
 */
final class DeviceTaintEviction {
  private final InMemoryCluster cluster;
  private final SharedInformers informers;
  private final ControllerLoop loop;
  private final Problems problems;
  private final Map<TaintKey, Instant> addedAt = new HashMap<>();
  /** The evictions that were carried out, each with its workload. */
  private final Set<List<Object>> done = new HashSet<>();
  private final Set<String> looping = new HashSet<>();
  private boolean active;
  private boolean posted;
  private Timers.@Nullable Timer timer;

  /** Identifies a taint while it lasts. Its source is a rule's UID, or a device of a slice. */
  private record TaintKey(String source, DeviceTaint taint) {}

  /** A taint with the devices that have it. */
  private record Tainted(DeviceTaintSelector devices, TaintKey key) {
    boolean covers(DeviceRequestAllocationResult device) {
      return matches(devices.getDriver(), device.getDriver()) && matches(devices.getPool(), device.getPool())
          && matches(devices.getDevice(), device.getDevice());
    }

    private static boolean matches(@Nullable String wanted, String actual) {
      return wanted == null || wanted.equals(actual);
    }
  }

  /** The time from which a device may no longer be used, because of the taint with this key. */
  private record Eviction(String device, String taint, Instant due) {}

  DeviceTaintEviction(InMemoryCluster cluster, SharedInformers informers, ControllerLoop loop, Problems problems) {
    this.cluster = cluster;
    this.informers = informers;
    this.loop = loop;
    this.problems = problems;
  }

  void start() {
    follow(ResourceKind.DEVICE_TAINT_RULES);
    follow(ResourceKind.RESOURCE_SLICES);
  }

  private <T extends HasMetadata> void follow(ResourceKind<T> kind) {
    informers.watch(kind, new Changes<T>(this::changed, (before, after) -> changed(after), this::changed));
  }

  private void changed(HasMetadata object) {
    if (!posted && (active || !taintsOf(object).isEmpty())) {
      posted = true;
      loop.execute(this::review);
    }
  }

  private void review() {
    if (!active) {
      active = true;
      follow(ResourceKind.RESOURCE_CLAIMS);
      follow(ResourceKind.PODS);
    }
    posted = false;
    List<Tainted> taints = Stream.concat(cluster.list(ResourceKind.DEVICE_TAINT_RULES).stream(), currentSlices())
        .flatMap(object -> taintsOf(object).stream()).toList();
    addedAt.keySet().retainAll(taints.stream().map(Tainted::key).collect(Collectors.toSet()));
    taints.forEach(each -> addedAt(each.key));
    Instant next = Instant.MAX;
    Set<List<Object>> earlier = Set.copyOf(done);
    for (ResourceClaim claim : cluster.list(ResourceKind.RESOURCE_CLAIMS)) {
      Eviction eviction = firstEviction(claim, taints).orElse(null);
      if (eviction != null && eviction.due.isAfter(loop.now())) {
        next = Collections.min(List.of(next, eviction.due));
      } else if (eviction != null) {
        users(claim).forEach(pod -> evict(pod, eviction, earlier));
      }
    }
    if (timer != null) {
      timer.cancel();
    }
    timer = next.equals(Instant.MAX) ? null : loop.schedule(Duration.between(loop.now(), next), () -> loop.execute(this::review));
  }

  /** Returns the slices of each pool's latest generation. */
  private Stream<ResourceSlice> currentSlices() {
    List<ResourceSlice> slices = cluster.list(ResourceKind.RESOURCE_SLICES);
    Function<ResourceSlice, String> pool = slice -> slice.getSpec().getDriver() + "/" + slice.getSpec().getPool().getName();
    Function<ResourceSlice, Long> generation = slice -> requireNonNullElse(slice.getSpec().getPool().getGeneration(), 0L);
    Map<String, Long> latest = slices.stream().collect(Collectors.toMap(pool, generation, Math::max));
    return slices.stream().filter(slice -> generation.apply(slice).equals(latest.get(pool.apply(slice))));
  }

  private static List<Tainted> taintsOf(HasMetadata object) {
    List<Tainted> taints = new ArrayList<>();
    if (object instanceof DeviceTaintRule rule && rule.getSpec() != null && rule.getSpec().getDeviceSelector() != null) {
      var key = new TaintKey(rule.getMetadata().getUid(), requireNonNullElseGet(rule.getSpec().getTaint(), DeviceTaint::new));
      taints.add(new Tainted(rule.getSpec().getDeviceSelector(), key));
    } else if (object instanceof ResourceSlice slice) {
      String driver = slice.getSpec().getDriver();
      String pool = slice.getSpec().getPool().getName();
      for (Device device : slice.getSpec().getDevices()) {
        device.getTaints().forEach(taint -> taints.add(new Tainted(
            new DeviceTaintSelectorBuilder().withDriver(driver).withPool(pool).withDevice(device.getName()).build(),
            new TaintKey(driver + "/" + pool + "/" + device.getName(), taint))));
      }
    }
    taints.removeIf(tainted -> !NodeTaint.NO_EXECUTE.equals(tainted.key.taint.getEffect()));
    return taints;
  }

  private Optional<Eviction> firstEviction(ResourceClaim claim, List<Tainted> taints) {
    return Optional.ofNullable(claim.getStatus()).map(ResourceClaimStatus::getAllocation).map(AllocationResult::getDevices).stream()
        .flatMap(devices -> devices.getResults().stream())
        .flatMap(device -> taints.stream().filter(each -> each.covers(device)).flatMap(each -> eviction(device, each.key).stream()))
        .min(Comparator.comparing(Eviction::due));
  }

  private Optional<Eviction> eviction(DeviceRequestAllocationResult device, TaintKey key) {
    DeviceTaint taint = key.taint;
    var read = new Taint(requireNonNullElse(taint.getKey(), ""), requireNonNullElse(taint.getValue(), ""), NodeTaint.NO_EXECUTE);
    List<DeviceToleration> tolerations = device.getTolerations().stream().filter(read::toleratedBy).toList();
    if (tolerations.stream().anyMatch(toleration -> toleration.getTolerationSeconds() == null)) {
      return Optional.empty();
    }
    long seconds = tolerations.stream().mapToLong(DeviceToleration::getTolerationSeconds).min().orElse(0);
    return ObjectBounds.isEndless(seconds) ? Optional.empty()
        : Optional.of(
            new Eviction(device.getPool() + "/" + device.getDevice(), read.key(), addedAt(key).plusSeconds(Math.max(0, seconds))));
  }

  /** A taint without a usable time counts from when it appeared. */
  private Instant addedAt(TaintKey key) {
    return addedAt.computeIfAbsent(key, unseen -> {
      try {
        return Collections.min(List.of(loop.now(), Instant.parse(String.valueOf(key.taint.getTimeAdded()))));
      } catch (DateTimeParseException absent) {
        return loop.now();
      }
    });
  }

  private List<Pod> users(ResourceClaim claim) {
    return claim.getStatus().getReservedFor().stream().filter(consumer -> "pods".equals(consumer.getResource()))
        .flatMap(consumer -> Stream.ofNullable(cluster.get(ResourceKind.PODS, claim.getMetadata().getNamespace(), consumer.getName()))
            .filter(pod -> pod.getMetadata().getUid().equals(consumer.getUid())))
        .filter(pod -> PodStates.isBound(pod) && PodStates.isActive(pod) && !pod.isMarkedForDeletion()).toList();
  }

  private void evict(Pod pod, Eviction eviction, Set<List<Object>> earlier) {
    String workload = Workloads.subject(Workloads.root(pod, cluster));
    List<Object> key = List.of(workload, eviction.device, eviction.due);
    if (!earlier.contains(key)) {
      done.add(key);
      ObjectRef<Pod> ref = ObjectRef.of(ResourceKind.PODS, pod);
      PodCondition target = new PodConditionBuilder().withType("DisruptionTarget").withStatus("True")
          .withReason("DeletionByDeviceTaintManager")
          .withMessage("device " + eviction.device + " has the NoExecute taint " + eviction.taint).build();
      cluster.patchPodStatus(ref, new PodStatusPatch(List.of(target), null)).thenCompose(patched -> cluster.delete(ref));
    } else if (looping.add(workload)) {
      problems.guess("evictions of " + workload, new Problem(null, workload, "",
          "its pods get the tainted device " + eviction.device + " again, and a cluster would evict them each time",
          "they stay here; add a NoSchedule taint that the claim does not tolerate"));
    }
  }
}
