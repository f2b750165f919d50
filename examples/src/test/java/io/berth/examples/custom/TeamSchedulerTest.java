package io.berth.examples.custom;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the simulations of the two plugin guides. */
final class TeamSchedulerTest {
  private static final Pattern OUTPUT = Pattern.compile("^```text\n(.*?)\n```$", Pattern.MULTILINE | Pattern.DOTALL);

  @TempDir private Path folder;
  @AutoClose private final ApprovalService service = new ApprovalService();
  private final String guide =
      Files.readString(Path.of("../docs/guides/first-plugin.md")) + Files.readString(Path.of("../docs/guides/plugin-recipes.md"));
  private final String config = Files.readString(Path.of("custom-scheduler/scheduler.yaml"));
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  TeamSchedulerTest() throws IOException {}

  private int simulate(String... options) {
    String[] args = Stream.concat(Stream.of("simulate", "custom-scheduler/cluster.yaml"), Stream.of(options)).toArray(String[]::new);
    return TeamScheduler.command().execute(new PrintWriter(out), new PrintWriter(err), args);
  }

  private int simulateTeams(String url) throws IOException {
    Path file = Files.writeString(folder.resolve("scheduler.yaml"), config.replace("http://127.0.0.1:8080", url));
    return simulate("custom-scheduler/teams.yaml", "--config", file.toString());
  }

  private String[] outputInGuide(int index) {
    return OUTPUT.matcher(guide).results().toList().get(index).group(1).split("\n\\.\\.\\.\n", -1);
  }

  @Test
  void theFirstSimulationPrintsWhatTheGuideShows() {
    assertThat(simulate("--scheduler-name", "my-scheduler", "--explain", "default/train")).isZero();

    assertThat(out.toString()).containsSubsequence(outputInGuide(0));
  }

  @Test
  void allThreePluginsDecideInASimulation() throws IOException {
    service.approved.add("default/payroll");

    assertThat(simulateTeams(service.url().toString())).isZero();

    assertThat(err.toString()).isEmpty();
    assertThat(out.toString()).containsSubsequence(outputInGuide(1)).contains("reserved for GPU pods", "3 placed, 2 pending");
    assertThat(guide).contains(config);
  }

  @Tag("slow")
  @Test
  void aSimulationEndsAlthoughAPodIsNeverApproved() throws IOException {
    assertThat(simulateTeams(service.url().toString())).isZero();

    assertThat(out.toString()).contains("not approved (HTTP 403)", "2 placed, 3 pending");
    assertThat(service.calls).hasValueBetween(1, 10);
  }

  @Test
  void withoutAServiceNoPodIsApproved() {
    assertThat(simulate("custom-scheduler/teams.yaml", "--scheduler-name", "my-scheduler")).isZero();

    assertThat(out.toString()).contains("set url in the args of Approval");
  }

  @Test
  void anInvalidArgumentIsRefusedWithItsPath() throws IOException {
    assertThat(simulateTeams("approvals")).isEqualTo(2);

    assertThat(err.toString()).contains("profiles[0].pluginConfig", "url must start with http:// or https://");
  }
}
