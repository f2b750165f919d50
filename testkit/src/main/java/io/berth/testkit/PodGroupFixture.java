package io.berth.testkit;

import io.berth.framework.podgroup.PodGroupInfo;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroupBuilder;
import java.util.List;
import java.util.stream.Stream;

/** A builder of a Kubernetes PodGroup with the gang policy. Pods join it with {@link PodFixture#podGroupName}. */
public final class PodGroupFixture {
  private final PodGroupBuilder group;

  PodGroupFixture(String name, int minCount) {
    group = new PodGroupBuilder().withNewMetadata().withNamespace(Fixtures.DEFAULT_NAMESPACE).withName(name).endMetadata()
        .withNewSpec().withNewSchedulingPolicy().withNewGang(minCount).endSchedulingPolicy().endSpec();
  }

  /** Sets the namespace. */
  public PodGroupFixture namespace(String namespace) {
    group.editMetadata().withNamespace(namespace).endMetadata();
    return this;
  }

  /** Requires one value of this node label for all members. */
  public PodGroupFixture topologyKey(String key) {
    group.editSpec().withNewSchedulingConstraints().addNewTopology(key).endSchedulingConstraints().endSpec();
    return this;
  }

  /** Sets the priority, which all members must have too. */
  public PodGroupFixture priority(int priority) {
    group.editSpec().withPriority(priority).endSpec();
    return this;
  }

  /** Sets the disruption mode {@code all}: the members are evicted together. */
  public PodGroupFixture disruptionModeAll() {
    group.editSpec().withNewDisruptionMode().withNewAll().endAll().endDisruptionMode().endSpec();
    return this;
  }

  /** Returns the Kubernetes object. */
  public PodGroup obj() {
    return group.build();
  }

  /** Returns the group as plugins see it. */
  public PodGroupInfo info() {
    PodGroup object = obj();
    var spec = object.getSpec();
    List<String> keys = Stream.ofNullable(spec.getSchedulingConstraints()).map(it -> it.getTopology().get(0).getKey()).toList();
    return PodGroupInfo.builder("PodGroup", object.getMetadata().getNamespace() + "/" + object.getMetadata().getName())
        .minPods(spec.getSchedulingPolicy().getGang().getMinCount()).topology(keys, List.of())
        .disruptionMode(spec.getDisruptionMode() == null ? PodGroupInfo.DisruptionMode.SINGLE : PodGroupInfo.DisruptionMode.ALL).build();
  }
}
