package io.berth.conformance.custom;

import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log of a user's scenario. It runs in a JVM of its own, because the log of this one is off. */
final class ScenarioLogTest {
  static final class WithOneTypo {
    public static void main(String[] args) {
      Scenario.withNodes(node("n1")).without("Typo").with(deviceClass("gpu"), slice("n1", "gpu-0"), claim("c", "gpu", 1))
          .running(pod("train").claims("c").on("n1")).then(stage -> assertThat(stage.devicesAllocatedTo("c")).hasSize(1)).run();
    }
  }

  @Tag("slow")
  @Test
  void aScenarioWithARunningClaimWarnsOnlyOfThePluginThatItsTestHasMisspelt() throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process = new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
        WithOneTypo.class.getName()).redirectErrorStream(true).start();
    String log = new String(process.getInputStream().readAllBytes(), UTF_8);

    assertThat(process.waitFor()).as(log).isZero();
    assertThat(log.lines().filter(line -> line.contains("WARN"))).singleElement().asString().contains("no plugin named Typo");
  }
}
