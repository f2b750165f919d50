package io.berth.app.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.scheduler.PendingPod;
import io.berth.testkit.Fixtures;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("queues")
final class KaiWarningsTest {
  private final List<String> log = new ArrayList<>();
  private final KaiWarnings warnings = new KaiWarnings(log::add);

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
         |                                                        | 0
      {} |                                                        | 0
      {} | {}                                                     | 1
      {} | {"spec": {"scheduler": {"service": {"enabled": false}}}} | 0
      {} | forbidden                                              | 1
      """)
  void warnsIfKaisSchedulerAppearsToBeInstalled(@Nullable String api, @Nullable String config, int count) {
    warnings.checkInstallation(path -> {
      if (path.endsWith("kai-config") && "forbidden".equals(config)) {
        throw new KubernetesClientException("forbidden");
      }
      return path.endsWith("kai-config") ? config : api;
    });

    assertThat(log).hasSize(count).allMatch(line -> line.contains("stop KAI's scheduler"));
  }

  @Test
  void warnsOnceOfFractions() {
    for (String key : List.of("other", "gpu-fraction", "gpu-fraction")) {
      warnings.queued(PodInfo.of(Fixtures.pod("p").annotation(key, "0.5").obj(), EffectiveRequests.perContainer()),
          PendingPod.Place.ACTIVE, "");
    }

    assertThat(log).singleElement().asString().contains("default/p", "gpu-fraction", "DRA");
  }
}
