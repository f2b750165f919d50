package io.berth.manifests.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.kai.KaiConfig;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Berth's own kinds need an annotation for each version of Jackson, or the client's mapper does not bind them. */
final class CustomKindsOnTheClientTest {
  @ParameterizedTest
  @ValueSource(classes = {KaiQueue.class, KaiPodGroup.class, KaiConfig.class, SpecObject.KaiTopology.class,
    SpecObject.VolcanoPodGroup.class, SpecObject.SchedulerPluginsPodGroup.class})
  void theClientReadsTheKindIntoItsClass(Class<? extends HasMetadata> type) {
    String text = """
        {"apiVersion": "%s", "kind": "%s", "metadata": {"name": "a"}, "spec": {"fieldOfALaterVersion": 1}}"""
        .formatted(HasMetadata.getApiVersion(type), HasMetadata.getKind(type));

    HasMetadata read = new KubernetesSerialization().unmarshal(text, type);

    assertThat(read).isInstanceOf(type);
    assertThat(read.getMetadata().getName()).isEqualTo("a");
  }
}
