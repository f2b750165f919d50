package io.berth.app.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.event.Level;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class LogOptionsTest {
  private static final String BERTH = "org.slf4j.simpleLogger.log.io.berth";
  private static final String FABRIC8 = "org.slf4j.simpleLogger.log.io.fabric8";
  private static final String DEFAULT = "org.slf4j.simpleLogger.defaultLogLevel";
  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05.678Z");

  @Test
  void optionsOverrideSystemPropertiesWhichOverrideTheDefault() {
    assertThat(configure(Map.of(), Map.of())).containsEntry(BERTH, "info");
    assertThat(configure(Map.of(DEFAULT, "warn"), Map.of())).containsEntry(BERTH, "warn");
    assertThat(configure(Map.of(BERTH, "off"), Map.of())).containsEntry(BERTH, "off");
    assertThat(configure(Map.of(BERTH, "off"), Map.of(), "--log-level", "ERROR,io.berth.opsche=debug"))
        .containsEntry(BERTH, "error").containsEntry(BERTH + ".opsche", "debug");
  }

  @Test
  void aProgramsOwnFileKeepsItsLevels() {
    assertThat(configure(Map.of(), Map.of(DEFAULT, "debug"))).doesNotContainKeys(DEFAULT, BERTH, FABRIC8);
  }

  @Test
  void theLibraryHasNoSettingsThatApplyToItsApplication() {
    assertThat(LogOptions.class.getResource("/simplelogger.properties")).isNull();
  }

  @Test
  void aServerLogsTheWarningsThatSimulationsLeaveToTheirReports() {
    var simulation = new Properties();

    LogDefaults.apply("simulate", simulation, false);

    assertThat(simulation).containsEntry(LogDefaults.REPORTED_WARNINGS, "off").containsEntry(BERTH, "warn");
    assertThat(configure(Map.of(), Map.of())).doesNotContainKey(LogDefaults.REPORTED_WARNINGS)
        .containsEntry(DEFAULT, "warn").containsEntry(FABRIC8, "off");
  }

  @Test
  void anUnknownLevelIsRefused() {
    assertThatThrownBy(() -> configure(Map.of(), Map.of(), "--log-level", "loud")).hasMessageContaining("give error, warn, info");
  }

  @Test
  void aMessageInTextBeginsWithDateTimeAndZone() {
    var text = new StringWriter();

    new PrintWriter(new MessageWriter(new PrintWriter(text), false, () -> NOW)).println("berth: stopping");

    assertThat(text.toString().strip()).endsWith(" berth: stopping");
    assertThat(OffsetDateTime.parse(text.toString().replaceFirst("(?s) .*", "")).toInstant()).isEqualTo(NOW);
  }

  @Test
  void anExceptionInJsonStaysOnOneLine() {
    assertThat(JsonLine.of(NOW, Level.ERROR, "a.B", "two\n\"lines\"", new IllegalStateException("bad"))).hasLineCount(1)
        .startsWith("{\"time\":\"" + NOW + "\",\"level\":\"ERROR\",\"logger\":\"a.B\",\"msg\":\"two\\n\\\"lines\\\"\",")
        .contains("\"err\":\"java.lang.IllegalStateException: bad");
  }

  /** SLF4J chooses its provider once, so this needs a process of its own. */
  @Tag("slow")
  @Test
  void aProcessWritesLoggersAndMessagesAsJson(@TempDir Path folder) throws IOException, InterruptedException {
    Path kubeconfig = Files.writeString(folder.resolve("kubeconfig"), """
        current-context: a
        contexts: [{name: a, context: {cluster: a}}]
        clusters: [{name: a, cluster: {server: "https://127.0.0.1:1", surprise: 1, certificate-authority: absent.pem}}]""");
    Process berth = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
        "-cp", System.getProperty("java.class.path"), "io.berth.app.Main", "run", "--logging-format=json", "--kubeconfig=" + kubeconfig)
        .start();

    List<JsonNode> entries = new String(berth.getErrorStream().readAllBytes(), UTF_8).lines()
        .filter(line -> !line.startsWith("Picked up ")).map(JsonMapper.shared()::readTree).toList();

    assertThat(berth.waitFor()).isEqualTo(2);
    assertThat(entries).extracting(entry -> entry.get("level").asString()).containsSubsequence("WARN", "ERROR");
    assertThat(entries).anyMatch(entry -> entry.get("logger").asString().endsWith(".KubeconfigChecks"));
  }

  private static Properties configure(Map<String, String> system, Map<String, String> file, String... args) {
    var options = new LogOptions();
    var command = new CommandLine(options);
    command.parseArgs(args);
    Properties result = properties(system);
    LogDefaults.apply("run", result, !file.isEmpty());
    options.configure(command.getCommandSpec(), result, properties(file));
    return result;
  }

  private static Properties properties(Map<String, String> values) {
    var properties = new Properties();
    properties.putAll(values);
    return properties;
  }
}
