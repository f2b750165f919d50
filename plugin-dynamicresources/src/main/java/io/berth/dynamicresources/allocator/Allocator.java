package io.berth.dynamicresources.allocator;

import io.berth.dynamicresources.cel.CelCompiler;
import io.berth.dynamicresources.cel.CelFeatures;
import io.berth.dynamicresources.internal.allocator.AllocatorAccess;
import io.berth.dynamicresources.internal.allocator.ParsedClasses;
import io.berth.dynamicresources.internal.allocator.Picked;
import io.berth.dynamicresources.internal.allocator.Solution;
import io.berth.dynamicresources.internal.allocator.Wish;
import io.berth.dynamicresources.internal.slices.NodePools;
import io.berth.dynamicresources.internal.slices.SliceAccess;
import io.berth.dynamicresources.slices.DevicePools;
import io.berth.dynamicresources.slices.Features;
import io.berth.framework.Cancellation;
import io.berth.framework.model.NodeInfo;
import io.berth.services.internal.ports.QueueRules;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds devices for claims on a node: one after the other in upstream's order, each with all that it excludes, until all claims
 * have theirs. The first complete solution is taken. Made once per scheduler; thread-safe.
 *
 * <p>Pools remember what selectors say of their devices, so allocators that share pools are fastest with one compiler of expressions.
 *
 * <p>Source: staging/src/k8s.io/dynamic-resource-allocation/structured/internal/experimental/allocator_experimental.go,
 * v1.38.0-rc.0.
 */
public final class Allocator {

  static {
    AllocatorAccess.BRIDGE.set(new AllocatorInternals());
  }

  private final Features features;
  private final ParsedClasses classes;
  private final CelCompiler cel;
  private final Solution.Context context;
  private final Supplier<QueueRules> queueRules;
  /** A search that is not under way: its arrays serve again. */
  private final AtomicReference<Search> idle = new AtomicReference<>();

  private final AtomicReference<Repetition> idleRepetition = new AtomicReference<>();

  /**
   * An allocator.
   *
   * @param features what is on
   * @param classes where device classes are looked up, on every node
   * @param cel compiles the selectors of classes
   * @param shareIds new numbers for shares of devices, drawn when results are made
   */
  public Allocator(Features features, DeviceClassLister classes, CelCompiler cel, Supplier<String> shareIds) {
    this(features, classes, cel, shareIds, () -> QueueRules.NONE);
  }

  /** An allocator that takes only the alternatives which queues allow. */
  Allocator(Features features, DeviceClassLister classes, CelCompiler cel, Supplier<String> shareIds, Supplier<QueueRules> queueRules) {
    this.queueRules = queueRules;
    this.features = features;
    this.classes = new ParsedClasses(classes, cel);
    this.cel = cel;
    this.context = new Solution.Context(features.deviceBindingAndStatus(), shareIds);
  }

  /**
   * Returns an allocator with all features, for use without a scheduler. Keep it, since it has the compiled selectors.
   *
   * @throws IllegalArgumentException if two classes have the same name
   */
  public static Allocator of(Collection<DeviceClass> classes) {
    Map<String, DeviceClass> byName = new HashMap<>();
    for (DeviceClass each : classes) {
      if (byName.put(each.getMetadata().getName(), each) != null) {
        throw new IllegalArgumentException("two device classes are named " + each.getMetadata().getName() + "; keep one");
      }
    }
    return new Allocator(Features.ALL, byName::get, new CelCompiler(CelFeatures.STORED), () -> UUID.randomUUID().toString());
  }

  /** Parses a claim for this allocator; once per scheduling cycle, not once per node. */
  public ClaimToAllocate parse(ResourceClaim claim) {
    return ClaimToAllocate.of(claim, features, cel);
  }

  /**
   * Looks for devices for all claims on a node, and gives {@linkplain AllocationOutcome.NotPossible#reasons the reasons} if there are none.
   * Finding those takes further searches, so {@linkplain #parse parse} the claims yourself to try many nodes.
   *
   * @param state what is allocated
   * @throws IllegalArgumentException if a claim has an allocation already
   */
  public AllocationOutcome allocate(DevicePools pools, AllocatedState state, Node node, ResourceClaim... claims) {
    List<ClaimToAllocate> parsed = Stream.of(claims).map(this::parse).toList();
    for (ClaimToAllocate claim : parsed) {
      if (claim.claim().getStatus() != null && claim.claim().getStatus().getAllocation() != null) {
        throw new IllegalArgumentException("claim " + claim.key() + " is allocated already; add its allocation with AllocatedState.with");
      }
    }
    NodeInfo info = NodeInfo.of(node);
    AllocationOutcome outcome = allocate(pools, state, info, parsed, Cancellation.NEVER);
    return outcome instanceof AllocationOutcome.NotPossible
        ? new AllocationOutcome.NotPossible(outcome.steps(), explain(pools, state, info, parsed, Cancellation.NEVER))
        : outcome;
  }

  /**
   * Looks for devices for all claims on a node. May be called for several nodes at once.
   *
   * @param pools the published devices, made with the same features
   * @param state what is allocated
   * @param node the node: its name, its labels and the features that it declares
   * @param claims the claims, none of which has an allocation
   * @param cancellation asked at every step of the search
   */
  public AllocationOutcome allocate(DevicePools pools, AllocatedState state, NodeInfo node, List<ClaimToAllocate> claims,
      Cancellation cancellation) {
    return allocate(SliceAccess.get().poolsFor(pools, node.name(), node.labels()), state, node, claims, cancellation);
  }

  AllocationOutcome allocate(NodePools pools, AllocatedState state, NodeInfo node, List<ClaimToAllocate> claims, Cancellation until) {
    Search search = takeIdle();
    search.allowOnly((claim, alternative) -> allows(claim, alternative, node));
    AllocationOutcome outcome = search.run(pools, state, node, claims, until);
    idle.set(search);
    return outcome;
  }

  private boolean allows(ClaimToAllocate claim, Wish wish, NodeInfo node) {
    return !wish.isAlternative() || queueRules.get().alternatives().allows(claim.key(), wish.fullName, node.name());
  }

  public Features features() {
    return features;
  }

  ParsedClasses classes() {
    return classes;
  }

  /** Returns why {@link #allocate} finds no devices for the same arguments, one line for each cause. Runs several searches. */
  public List<String> explain(
      DevicePools pools, AllocatedState state, NodeInfo node, List<ClaimToAllocate> claims, Cancellation cancellation) {
    var requests = new RequestDiagnosis(features, classes, SliceAccess.get().poolsFor(pools, node.name(), node.labels()), state, node,
        (claim, wish) -> allows(claim, wish, node));
    return new AllocationDiagnosis(requests, this::parse, some -> allocate(pools, state, node, some, cancellation)).causes(claims);
  }

  /**
   * Whether the node has as many devices for each request as it asks for, whoever they are allocated to; true, too, where that cannot be told.
   * Where it has not, it is of no use to the claims that others give devices back. May be called for several nodes at once.
   */
  public boolean hasEnough(DevicePools pools, NodeInfo node, List<ClaimToAllocate> claims) {
    Search search = takeIdle();
    boolean enough = search.hasEnough(SliceAccess.get().poolsFor(pools, node.name(), node.labels()), node, claims);
    idle.set(search);
    return enough;
  }

  private Search takeIdle() {
    Search search = idle.getAndSet(null);
    return search == null ? new Search(features, classes, context) : search;
  }

  /**
   * Sees whether the devices of an earlier result can be had in another state. Gives that result or one of the same devices, else that it
   * is not possible; it never fails. May be called for several nodes at once.
   *
   * @param earlier a result of this allocator
   */
  public AllocationOutcome again(DevicePools pools, AllocatedState state, NodeInfo node, Allocated earlier) {
    for (Picked pick : earlier.solution().picks()) {
      if (!allows(earlier.solution().claims().get(pick.claim()), pick.wish(), node)) {
        return new AllocationOutcome.NotPossible(0);
      }
    }
    Repetition repetition = idleRepetition.getAndSet(null);
    if (repetition == null) {
      repetition = new Repetition(features, classes, context);
    }
    AllocationOutcome outcome = repetition.run(SliceAccess.get().poolsFor(pools, node.name(), node.labels()), state, node, earlier);
    idleRepetition.set(repetition);
    return outcome;
  }
}
