package io.berth.app.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StartRehearsalTest {
  @Test
  void theSchedulerLeadsBindsTheGangAndReportsTheWaitingPod(@TempDir Path folder) throws Exception {
    assertThat(StartRehearsal.rehearse(Path.of("../examples/config/gpu-cluster.yaml"), folder)).isTrue();
  }
}
