package io.berth.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.internal.LikelyMistakes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class LoadedProfilesTest {
  @Test
  void theBuilderOfAFitCheckWarnsOfProcessSettings(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("scheduler.yaml"), """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        clientConnection: {qps: 5}
        """);
    List<String> reported = new ArrayList<>();
    LikelyMistakes.inInput().reportTo(reported::add);
    try {
      SchedulerConfiguration loaded = SchedulerConfiguration.load(file, PluginRegistry.builtIn());
      assertThat(reported).isEmpty();

      loaded.fitCheckBuilder();
      assertThat(reported).singleElement().asString().contains("scheduler.yaml: clientConnection.qps and burst have no effect");
    } finally {
      LikelyMistakes.inInput().reportTo(LoggerFactory.getLogger(LikelyMistakes.class)::warn);
    }
  }
}
