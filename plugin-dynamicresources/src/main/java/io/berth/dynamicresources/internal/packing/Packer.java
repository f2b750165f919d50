package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.internal.ClaimRelease;
import io.berth.dynamicresources.internal.DeviceOrder;
import io.berth.dynamicresources.internal.DeviceState;
import io.berth.dynamicresources.internal.slices.Device;
import io.berth.dynamicresources.internal.slices.NodePools;
import io.berth.dynamicresources.internal.slices.PoolAccess;
import io.berth.dynamicresources.internal.slices.SliceAccess;
import io.berth.dynamicresources.slices.DevicePools;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.NodeScoreList;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.devices.DeviceClassResolver;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.services.internal.ports.ClusterFacts;
import io.berth.services.internal.ports.ServerPacking;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Scores nodes and sorts devices for one profile. Filter and Score fill its caches, so its lock guards them. */
public final class Packer implements NodeChanges.Listener {
  /** Asks are never removed, so the inventory starts again when it has this many more than the mix needs. */
  private static final int MOST_SPARE_ASKS = 256;

  private final DeviceState devices;
  private final ScarceResources scarce;
  private final ShapeReader reader;
  private final Census census;
  private final Domains domains;
  private final boolean sharing;
  private final @Nullable ServerPacking servers;
  private Inventory inventory;
  private int askLimit = MOST_SPARE_ASKS;
  private @Nullable Estimate estimate;
  private Object poolsVersion = new Object();
  private boolean classesChanged;

  /**
   * Creates the packer; call this in the plugin's factory.
   *
   * @param named the extended resources and drivers that count as GPUs
   */
  public Packer(Handle handle, ClusterFacts clusterFacts, DeviceState devices, GpuNames named, boolean keepServersTogether) {
    this.devices = devices;
    scarce = new ScarceResources(named, devices, handle);
    reader = new ShapeReader(scarce, devices, DeviceClassResolver.of(handle));
    census = new Census(handle, reader);
    domains = new Domains(handle, clusterFacts);
    sharing = handle.featureGates().enabled(FeatureGates.DRA_CONSUMABLE_CAPACITY);
    inventory = new Inventory(scarce, sharing);
    handle.informer(ResourceKind.DEVICE_CLASSES).addHandler(ResourceEventHandler.onChange(changed -> classesChanged = true));
    handle.nodeChanges().addListener(this);
    servers = keepServersTogether ? new ServerPacking(this::gpusOf) : null;
  }

  /** Returns the measure for servers, or {@code null} if they are placed like other pods. */
  public @Nullable ServerPacking servers() {
    return servers;
  }

  /** A request for all matching devices has at least one. */
  private synchronized long gpusOf(PodInfo pod) {
    long gpus = ClaimRelease.mayNeedDevices(pod) ? reader.of(pod).gpus() : 0;
    return gpus == Shape.Choice.ALL ? 1 : gpus;
  }

  /**
   * Prepares the scores of a pod that takes its extended resources, and devices for these claims.
   *
   * @param cacheable whether {@code allocated} is the state of the cluster or of a trial, so that it changes only together with a node or
   *     with a call of {@link NodeChanges}
   */
  public synchronized Scorer scorer(PodInfo pod, List<ClaimToAllocate> claims, AllocatedState allocated, boolean cacheable) {
    Demand demand = prepare(() -> reader.of(pod, claims));
    if (!devices.pools().version().equals(poolsVersion)) {
      poolsVersion = devices.pools().version();
      allChanged();
    }
    boolean isServer = servers != null && servers.serverGpusOf(pod) > 0;
    return new Scorer(currentEstimate(), demand, isServer, allocated, cacheable);
  }

  /** Returns the order of devices for a pod. */
  public DeviceOrder orderFor(PodInfo pod) {
    return (node, pools, allocated, claims) -> sort(pod, node, pools, allocated, claims);
  }

  /** Drops the cached data of a deleted node. */
  public synchronized void forget(String node) {
    inventory.forget(node);
    changed(node);
  }

  /** Notes that the snapshot has a new version of a node. */
  public synchronized void podsOrLabelsChanged(String node) {
    domains.changed(node);
  }

  @Override
  public synchronized void changed(String node) {
    domains.changed(node);
    if (estimate != null) {
      estimate.forget(node);
    }
  }

  @Override
  public synchronized void allChanged() {
    domains.allChanged();
    if (estimate != null) {
      estimate.forgetAll();
    }
  }

  /** Catches up with device classes, and then reads the pod. */
  private Demand prepare(Supplier<Shape> shape) {
    if (classesChanged) {
      scarce.forgetClasses();
    }
    if (scarce.findNewClasses() || classesChanged) {
      census.readAgain();
    }
    if (classesChanged || inventory.askCount() > askLimit) {
      inventory = new Inventory(scarce, sharing);
      estimate = new Estimate(census.mix(), inventory);
      askLimit = inventory.askCount() + MOST_SPARE_ASKS;
    }
    classesChanged = false;
    return Demand.of(shape.get(), inventory);
  }

  private Estimate currentEstimate() {
    Mix mix = census.mix();
    if (estimate == null || !estimate.isValidFor(mix, inventory)) {
      estimate = new Estimate(mix, inventory);
    }
    return estimate;
  }

  private synchronized NodePools sort(
      PodInfo pod, NodeInfo node, NodePools pools, AllocatedState allocated, List<ClaimToAllocate> claims) {
    Demand demand = prepare(() -> reader.ofClaims(pod, claims));
    Estimate current = currentEstimate();
    Inventory.Stock stock = inventory.of(node, pools);
    List<PodFit.Candidate> ranked = new ArrayList<>();
    current.fitOf(demand).place(current.stateOf(node, stock, allocated), ranked);
    Map<Device, Integer> ranks = new HashMap<>();
    ranked.forEach(each -> ranks.putIfAbsent(stock.gpus().get(each.gpu()).devices().get(each.option().part()), ranks.size()));
    return PoolAccess.sorted(pools, ranks);
  }

  /** The scores of one pod in one cycle. */
  public final class Scorer {
    private final Estimate current;
    private final Demand demand;
    private final boolean isServer;
    private final PodFit fit;
    private final DevicePools pools;
    private final AllocatedState allocated;
    private final boolean cacheable;
    private Set<Long> keptSizes = Set.of();
    private boolean prefersFullNodes = true;

    private Scorer(Estimate current, Demand demand, boolean isServer, AllocatedState allocated, boolean cacheable) {
      this.current = current;
      this.demand = demand;
      this.isServer = isServer;
      this.fit = current.fitOf(demand);
      this.pools = devices.pools();
      this.allocated = allocated;
      this.cacheable = cacheable;
    }

    /** Returns whether the pod takes a GPU, or a part of one. */
    public boolean takesGpus() {
      return !demand.needs().isEmpty();
    }

    /** Makes {@link #normalize} ignore how full the nodes and their domains are. */
    public void rankOnlyByHarm() {
      prefersFullNodes = false;
    }

    /** Returns a cache key for the raw scores, or {@code null}. */
    public @Nullable Object signature() {
      return cacheable ? List.of(current.mix().version(), inventory.version(), demand, isServer, pools.version()) : null;
    }

    /** Returns the node's raw score. */
    public long score(NodeInfo node) {
      synchronized (Packer.this) {
        long raw = fit.score(cacheable ? current.cachedRoomOf(node, this::read) : read(node));
        return isServer ? Ranking.forServer(raw, serverGpusOn(node)) : raw;
      }
    }

    /** Returns 0 if servers do not matter for the pod. */
    private long serverGpusOn(NodeInfo node) {
      return servers != null && isServer ? servers.serverGpusOn(node) : 0;
    }

    private Estimate.Room read(NodeInfo node) {
      return current.roomOf(node, inventory.of(node, SliceAccess.get().poolsFor(pools, node.name(), node.labels())), allocated);
    }

    /** Replaces the raw scores by scores from 0 to 100. */
    public void normalize(NodeScoreList scores) {
      keptSizes = Ranking.normalize(scores, census::wholeNodesWanted, prefersFullNodes);
      synchronized (Packer.this) {
        Function<NodeInfo, NodeState> states = node -> current.cachedRoomOf(node, this::read).state;
        if (prefersFullNodes && cacheable && domains.update(states)) {
          Ranking.breakTie(scores, node -> !states.apply(node).gpus().isEmpty(), domains);
        }
      }
    }

    /** Returns the reason for the node's score, after {@link #normalize}. */
    public String explain(NodeInfo node) {
      synchronized (Packer.this) {
        NodeState before = read(node).state;
        if (before.gpus().isEmpty()) {
          return "the node has no GPUs";
        }
        NodeState after = fit.place(before, new ArrayList<>());
        boolean kept = keptSizes.contains(Ranking.splitNodeSize(score(node)));
        long ofServers = serverGpusOn(node);
        return "takes " + gpus(before.free() - after.free()) + " of " + gpus(before.free()) + " free GPUs; unusable GPUs go from "
            + gpus(unusable(before)) + " to " + gpus(unusable(after)) + (kept ? "; the node is kept whole for large pods and gangs" : "")
            + (ofServers > 0 ? "; servers and sessions hold " + ofServers + " of the node's GPUs" : "");
      }
    }

    private long unusable(NodeState node) {
      return node.free() - current.usable().on(node) / (current.usable().oneGpu() / GpuLayout.ONE_GPU);
    }

    private static String gpus(long millionths) {
      return BigDecimal.valueOf(millionths).divide(BigDecimal.valueOf(GpuLayout.ONE_GPU), 2, RoundingMode.HALF_UP).stripTrailingZeros()
          .toPlainString();
    }
  }
}
