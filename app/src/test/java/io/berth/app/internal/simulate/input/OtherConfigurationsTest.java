package io.berth.app.internal.simulate.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Configuration files that were written for other schedulers. */
class OtherConfigurationsTest {
  private static final String SKIP = "--skip-unknown-plugins";

  @TempDir Path folder;

  private String config(String fields) throws IOException {
    String head = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";
    return Files.writeString(folder.resolve("config.yaml"), head + fields).toString();
  }

  private static Ran simulate(String name, String config, String... options) {
    return Cases.simulate(name, Stream.concat(Stream.of("in.yaml", "--config", config), Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void unknownPluginsAreLeftOutOnRequestAndNamedInTheReport() {
    Ran refused = simulate("plugins-of-others", "scheduler.yaml");
    assertThat(refused.status()).isEqualTo(2);
    assertThat(refused.err()).contains(SKIP);
    assertThat(simulate("plugins-of-others", "scheduler.yaml", SKIP).out()).contains("1 placed", "Simulated without: plugin Coscheduling");
    assertThat(simulate("plugins-of-others", "scheduler.yaml", SKIP, "-o", "yaml").out()).containsPattern("Without:\\s+- .?plugin Cosch");
  }

  @Test
  void theDefaultsReplaceAnUnknownQueueSortAndBinder() throws IOException {
    String config = config("""
        profiles:
        - plugins:
            multiPoint: {enabled: [{name: Coscheduling}], disabled: [{name: PrioritySort}]}
            bind: {enabled: [{name: Reservation}], disabled: [{name: '*'}]}
          pluginConfig: [{name: Coscheduling, args: {permitWaitingTimeSeconds: 10}}]
        """);
    Ran ran = simulate("plugins-of-others", config, SKIP);
    assertThat(ran.out()).as(ran.err()).contains("1 placed", "plugin Coscheduling, plugin Reservation");
  }

  @Test
  void resourcesThatOnlyAnExtenderChecksStayUnchecked() throws IOException {
    String config = config("""
        extenders:
        - urlPrefix: https://user:secret@gpu.example/x
          filterVerb: filter
          managedResources: [{name: a.io/vgpu, ignoredByScheduler: true}]
        """);
    Path pod = Files.writeString(folder.resolve("pod.yaml"),
        "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c, image: i, resources: {limits: {a.io/vgpu: 1}}}]}}");
    assertThat(simulate("plugins-of-others", config).err()).contains(SKIP).doesNotContain("filterVerb");
    assertThat(simulate("plugins-of-others", config, SKIP, pod.toString()).out())
        .contains("2 placed", "extender https://gpu.example/x (so a.io/vgpu is not checked)");
  }

  @Test
  void aListWithAVolumePluginKeepsPodsWithVolumesPending() throws IOException {
    String name = "own-plugin-list-loses-the-guard";
    assertThat(simulate(name, "scheduler.yaml").out()).contains("0 placed, 1 pending", "--ignore-volumes");
    String points = "profiles: [{plugins: {filter: {enabled: [%s]}, "
        + "multiPoint: {disabled: [{name: '*'}], enabled: [{name: PrioritySort}, {name: DefaultBinder}]}}}]";
    assertThat(simulate(name, config(points.replace("%s", "{name: VolumeZone}"))).out()).contains("0 placed, 1 pending");
    assertThat(simulate(name, config(points.replace("%s", ""))).out()).contains("1 placed");
  }

  @Test
  void theAdviceForAPodOfTheDefaultSchedulerWorks() {
    assertThat(simulate("advice-that-is-refused", "scheduler.yaml").out())
        .contains("--scheduler-name", "add a profile default-scheduler to the --config file");
    assertThat(simulate("advice-that-is-refused", "scheduler.yaml", "--scheduler-name", "default-scheduler").out()).contains("1 placed");
  }
}
