package io.berth.framework.internal;

import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.CountedResource;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** Creates the plugins for the methods of the same names in {@link CountedResource}. */
public interface CountedResourceFactory {
  /** Returns the implementation in {@code berth-scheduler-services}, which the scheduler and the testkit both bring. */
  static CountedResourceFactory load() {
    return ServiceLoader.load(CountedResourceFactory.class, CountedResourceFactory.class.getClassLoader()).findFirst().orElseThrow(
        () -> new IllegalStateException("CountedResource needs berth-scheduler-services with its META-INF/services on the class path"));
  }

  CountedResource inCluster(Handle handle, String name, ToLongFunction<PodInfo> need, LongSupplier capacity);

  CountedResource inPools(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs, ToLongFunction<String> capacity);

  CountedResource inDomains(Handle handle, String name, String label, ToLongFunction<PodInfo> need, ToLongFunction<String> capacity);

  CountedResource onNodes(Handle handle, String name, ToLongFunction<PodInfo> need, ToLongFunction<NodeInfo> capacity);
}
