package io.berth.services.internal.counted;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.CountedResource;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.contract.EnqueueContract;
import io.berth.testkit.contract.NominationContract;
import io.berth.testkit.contract.PreFilterContract;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Nested;

/** Each kind of counted resource in the contract kits, with capacities from a ConfigMap that the kits change. */
final class CountedResourceContractTest {
  private static final WatchScope<ConfigMap> AMOUNTS = ResourceKind.of(ConfigMap.class).inNamespace("default").named("amounts");

  private static long number(Map<String, String> values, String key) {
    return Long.parseLong(values.getOrDefault(key, "0"));
  }

  private static long amount(Lister<ConfigMap> amounts, String key) {
    return amounts.list().stream().mapToLong(map -> number(map.getData(), key)).sum();
  }

  private static ClusterCount inPools(Handle handle) {
    Lister<ConfigMap> amounts = handle.lister(AMOUNTS);
    Function<PodInfo, Map<String, Long>> needs = pod -> Map.of("a", number(pod.labels(), "a"), "b", number(pod.labels(), "b"));
    return (ClusterCount) CountedResource.inPools(handle, "Seats", needs, pool -> 2 * amount(amounts, pool)).watching(AMOUNTS);
  }

  private static CountedResource onNodes(Handle handle) {
    Lister<ConfigMap> amounts = handle.lister(AMOUNTS);
    return CountedResource.onNodes(handle, "Seats", pod -> number(pod.labels(), "a"),
        node -> number(node.labels(), "a") + amount(amounts, "a") / 3).watching(AMOUNTS);
  }

  private static CountedResource inDomains(Handle handle) {
    Lister<ConfigMap> amounts = handle.lister(AMOUNTS);
    return CountedResource.inDomains(handle, "Seats", "a", pod -> number(pod.labels(), "a"),
        domain -> Long.parseLong(domain) + amount(amounts, "a") / 3).watching(AMOUNTS);
  }

  private static PodFixture withNeeds(PodFixture pod, RandomGenerator random) {
    return pod.label("a", Integer.toString(random.nextInt(3))).label("b", Integer.toString(random.nextInt(2)));
  }

  private static List<ConfigMap> amounts(RandomGenerator random) {
    return List.of(new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName("amounts").endMetadata()
        .addToData("a", Integer.toString(random.nextInt(9))).addToData("b", Integer.toString(random.nextInt(1, 6))).build());
  }

  abstract static class DryRuns extends PreFilterContract<CountedResource> {
    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return withNeeds(pod, random);
    }

    @Override
    protected NodeFixture shapeNode(NodeFixture node, RandomGenerator random) {
      return node.label("a", Integer.toString(random.nextInt(5)));
    }

    @Override
    protected List<ConfigMap> otherObjects(RandomGenerator random) {
      return amounts(random);
    }
  }

  abstract static class Events extends EnqueueContract<CountedResource> {
    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return withNeeds(pod, random);
    }

    @Override
    protected NodeFixture shapeNode(NodeFixture node, RandomGenerator random) {
      return node.label("a", Integer.toString(random.nextInt(5)));
    }

    @Override
    protected List<ConfigMap> otherObjects(RandomGenerator random) {
      return amounts(random);
    }
  }

  @Nested
  class DryRunsInPools extends DryRuns {
    @Override
    protected CountedResource create(Handle handle) {
      return inPools(handle);
    }
  }

  @Nested
  class DryRunsOnNodes extends DryRuns {
    @Override
    protected CountedResource create(Handle handle) {
      return onNodes(handle);
    }
  }

  @Nested
  class DryRunsInDomains extends DryRuns {
    @Override
    protected CountedResource create(Handle handle) {
      return inDomains(handle);
    }
  }

  @Nested
  class EventsInDomains extends Events {
    @Override
    protected CountedResource create(Handle handle) {
      return inDomains(handle);
    }
  }

  @Nested
  class EventsInPools extends Events {
    @Override
    protected CountedResource create(Handle handle) {
      return inPools(handle);
    }
  }

  @Nested
  class EventsOnNodes extends Events {
    @Override
    protected CountedResource create(Handle handle) {
      return onNodes(handle);
    }
  }

  @Nested
  class NominationsInPools extends NominationContract<ClusterCount> {
    @Override
    protected ClusterCount create(Handle handle) {
      return inPools(handle);
    }

    @Override
    protected Object holds(ClusterCount plugin) {
      return plugin.nominatedPods();
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return withNeeds(pod, random);
    }

    @Override
    protected List<ConfigMap> otherObjects(RandomGenerator random) {
      return amounts(random);
    }
  }
}
