package io.berth.services.internal.counted;

import io.berth.framework.Handle;
import io.berth.framework.internal.CountedResourceFactory;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.CountedResource;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** The implementation behind the static methods of {@link CountedResource}, which find it as a service. */
public final class Counts implements CountedResourceFactory {
  @Override
  public CountedResource inCluster(Handle handle, String name, ToLongFunction<PodInfo> need, LongSupplier capacity) {
    return new ClusterCount(handle, name, ofOnlyPool(need), _ -> capacity.getAsLong(), false);
  }

  @Override
  public CountedResource inPools(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs, ToLongFunction<String> capacity) {
    return new ClusterCount(handle, name, needs, capacity, true);
  }

  @Override
  public CountedResource inDomains(Handle handle, String name, String label, ToLongFunction<PodInfo> need,
      ToLongFunction<String> capacity) {
    return new DomainCount(handle, name, label, ofOnlyPool(need), capacity);
  }

  @Override
  public CountedResource onNodes(Handle handle, String name, ToLongFunction<PodInfo> need, ToLongFunction<NodeInfo> capacity) {
    return new NodeCount(handle, name, ofOnlyPool(need), capacity);
  }

  private static Function<PodInfo, Map<String, Long>> ofOnlyPool(ToLongFunction<PodInfo> need) {
    return pod -> Map.of(Count.ONLY_POOL, need.applyAsLong(pod));
  }
}
