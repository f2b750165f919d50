package io.berth.queues.scenarios.gangs;

import static io.berth.testkit.Fixtures.pod;

import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Fixtures for the pod groups of KAI, Volcano and scheduler-plugins. */
final class GangFormats {
  private GangFormats() {}

  /** Returns a cluster with KAI's source and the unlimited queue {@code q}. */
  static Scenario kai(NodeFixture... nodes) {
    return Scenario.withNodes(nodes).strict().using(QueueCapacity.NAME, QueueCapacity.factory())
        .using(KaiPodGroups.NAME, KaiPodGroups.factory())
        .with(KaiQueue.of("q", "").withQuota("cpu", -1));
  }

  static KaiPodGroup kaiGroup(String name, int minimum) {
    return KaiPodGroup.of("default", name, "q").withMinMember(minimum);
  }

  static PodFixture[] kaiMembers(String group, int count) {
    return kaiMembers(group, count, (pod, i) -> pod);
  }

  static PodFixture[] kaiMembers(String group, int count, BiFunction<PodFixture, Integer, PodFixture> change) {
    return IntStream.range(0, count).mapToObj(i -> change.apply(pod(group + "-" + i).annotation(KaiPodGroup.ANNOTATION, group).cpu("1"), i))
        .toArray(PodFixture[]::new);
  }

  /** Returns a PodGroup of Volcano or scheduler-plugins. */
  static <T extends SpecObject> T declared(T group, String name, Map<String, Object> spec) {
    group.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName(name).build());
    group.setSpec(spec);
    return group;
  }
}
