package io.berth.app.internal.simulate.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.whatif.internal.workload.RunTimes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("queues")
class JobLogCommandTest {

  private static final String CLUSTER = "../examples/manifests/gpu-cluster/";
  private static final List<String> COMMAND = List.of("simulate", CLUSTER + "nodes.yaml", CLUSTER + "queues.yaml", "--config",
      "../examples/config/gpu-cluster.yaml", "--job-log", "-");
  private static final String HEADER = "submit,team,gpus,run_time\n";
  private static final String SACCT = "JobID|Account|State|Submit|Elapsed|AllocTRES\n";
  private static final String DATED = SACCT + """
      7|research|REQUEUED|2026-03-02T07:00:00|01:00:00|gres/gpu=32
      7|research|COMPLETED|2026-03-02T13:00:00|01:00:00|gres/gpu=32
      8|research|COMPLETED|2026-03-02T13:30:00|01:00:00|gres/gpu=32
      """;

  @TempDir
  Path folder;

  private static Ran play(String log, String... options) {
    return Ran.withStdin(log, Stream.concat(COMMAND.stream(), Stream.of(options)).toArray(String[]::new));
  }

  private static JsonNode json(Ran ran, String pointer) {
    return JsonMapper.shared().readTree(ran.out()).at(pointer);
  }

  private String file(String text) throws IOException {
    return Files.writeString(Files.createTempFile(folder, "", ".yaml"), text).toString();
  }

  private String quota(String hard) throws IOException {
    return file("{apiVersion: v1, kind: ResourceQuota, metadata: {name: cap}, spec: {hard: {" + hard + "}}}");
  }

  @Test
  void theExampleWithoutReclaimsLosesNoWorkAndLetsServingWaitForHours() {
    Ran ran = Ran.berth("simulate", CLUSTER + "nodes.yaml", CLUSTER + "queues.yaml", "--config", "../examples/config/no-reclaim.yaml",
        "--job-log", "../examples/logs/two-teams.csv", "-ojson");

    assertThat(json(ran, "/queueJobs/total/finished").asInt()).isEqualTo(8);
    assertThat(json(ran, "/queueJobs/total/evictions").asInt()).isZero();
    assertThat(json(ran, "/queueJobs/queues/serving/waitSeconds/mean").asInt()).isGreaterThan(2 * 3600);
  }

  @Test
  void aJobThatCanNeverRunFailsTheGateOnceItIsDue() {
    Ran tooLarge = play(HEADER + "1h,research,99,60", "--fail-on=pending", "-ojson");

    assertThat(tooLarge.status()).isEqualTo(5);
    assertThat(tooLarge.out()).contains("\"jobWaits\"", "\"queueJobs\"");
    assertThat(play(HEADER + "1h,research,99,60", "--fail-on=pending", "--until=1m").status()).isZero();
    assertThat(play(HEADER + "0,research,0,60\n0,research,1,60", "--fail-on=pending").status()).isZero();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"time_limit|7200", "time_limit|45:00", "time_limit|1-00", "time_limit_s|-1", "time_limit_s|inf",
    "time_limit_s|4294967295", "time_limit_s,Timelimit|90,2h", "deadline|soon", "eligible|yes"})
  void anUnclearOptionalCellGetsAWarningAndFailsNoGate(String title, String cell) {
    Ran ran = play(title + "," + HEADER + cell + ",0,research,1,60", "--fail-on=pending,guesses");

    assertThat(ran.status()).isZero();
    assertThat(ran.err()).startsWith("warning: standard input");
    assertThat(ran.out()).contains("no time limits").endsWith("1 job in the log: 1 finished, 0 unfinished, 0 cannot run\n");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"requests.cpu: 9, requests.memory: 1Ti", "cpu: 9, limits.memory: 1Ti"})
  void aQuotaOnCpuOrMemoryAdmitsTheJobs(String hard) throws IOException {
    assertThat(play(DATED, quota(hard)).out()).contains("3 finished");
  }

  @Test
  void aQueueThatAdmitsNoCpuIsNamedAndFailsTheGate() throws IOException {
    String queue = file("{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: lab}, spec: {resources: {gpu: {limit: -1}}}}");

    Ran ran = play(HEADER + "0,lab,1,60", queue, "--fail-on=pending");

    assertThat(ran.err()).contains("queue lab has 0 or nothing for spec.resources.cpu.limit");
    assertThat(ran.status()).isEqualTo(5);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"1d,5400", "40m,1800"})
  void aWaitBehindAQuotaCountsEvenIfTheJobHasNoPodYet(String until, int mean) throws IOException {
    Ran ran = play(HEADER + "0,research,8,1h\n".repeat(4), quota("requests.nvidia.com/gpu: 8"), "--until=" + until, "-ojson");

    assertThat(json(ran, "/queueJobs/total/waitSeconds/mean").asInt()).isBetween(mean, mean + 120);
  }

  @Test
  void aJobWithoutAPodYetIsSizedByItsLimits() throws IOException {
    Ran ran = play(HEADER + "0,research,8,1h\n".repeat(4), quota("requests.nvidia.com/gpu: 8"), "--until=40m", "-ojson");

    assertThat(json(ran, "/jobWaits")).singleElement().satisfies(row -> assertThat(row.get("jobs").asInt()).isEqualTo(4));
  }

  @ParameterizedTest
  @CsvSource({"3,7200", "1,0"})
  void thePodsOfAManifestWaitBehindAQuotaOnlyOnceTheyAreWanted(int parallelism, int longest) throws IOException {
    String job = file("""
        apiVersion: batch/v1
        kind: Job
        metadata: {name: sweep}
        spec:
          completions: 3
          parallelism: %d
          template:
            metadata: {annotations: {%s: 1h}}
            spec: {restartPolicy: Never, containers: [{name: c, image: c}]}
        """.formatted(parallelism, RunTimes.ANNOTATION));

    Ran ran = Ran.berth("simulate", CLUSTER + "nodes.yaml", job, quota("pods: 1"), "-ojson");

    assertThat(json(ran, "/jobWaits/0/jobs").asInt()).isEqualTo(3);
    assertThat(json(ran, "/jobWaits/0/longestWaitSeconds").asInt()).isBetween(longest, longest + 120);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"9,RUNNING,gres/gpu=1,unfinished", "9,FAILED,gres/gpu:a100_1g.10gb=1,MIG slice 1g.10gb",
    "9.0,FAILED,gres/gpu=1,step of job 9"})
  void aRowThatIsNotAWholeJobOnWholeGpusIsAGuess(String id, String state, String resources, String guess) {
    Ran ran = play(DATED + String.join("|", id, "research", state, "2026-03-03T07:00:00", "60", resources), "-ojson");

    assertThat(json(ran, "/guesses").toString()).contains(guess);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"2026-03-02T12:00:00Z", "2026-03-02 12:00", "2026-03-02T13:00:00+01:00", "5h", "2026-01-01T05:00:00Z"})
  void untilTakesTheLogsDates(String until) {
    assertThat(play(DATED, "--until", until).out())
        .contains("The means cover 2026-03-02T07:00:00Z to 2026-03-02T12:00:00Z (5h).", "1 finished, 2 unfinished");
  }

  @Tag("slow")
  @Test
  void aScriptTakesTheLogsDatesAndOnlyItMayBeginBeforeTheLog() throws IOException {
    String script = file("[{at: '2026-03-02', cordon: '*'}, {at: '2026-03-02T10:00:00Z', uncordon: '*'}]");

    assertThat(json(play(DATED, "--script", script, "-ojson"), "/jobLog/rows/0/start").asString()).startsWith("2026-03-02T10:00:");
    assertThat(play(DATED, "--until=2026-03-02").err()).contains("is no time of this run", "from 2026-03-02T07:00:00Z");
  }

  @Test
  void jsonHasEachRowWithItsIdTimesAndEvictions() {
    JsonNode rows = json(play(DATED + "9|serving|COMPLETED|2026-03-02T07:30:00|600|gres/gpu=8", "-ojson"), "/jobLog/rows");

    assertThat(rows.findValuesAsString("id")).containsExactly("7", "7", "8", "9");
    assertThat(rows.findValuesAsString("evictions")).containsExactly("1", "0", "0", "0");
    assertThat(rows.at("/2/end").asString()).startsWith("2026-03-02T15:00:");
  }

  @Tag("slow")
  @Test
  void explainFindsAFinishedOrWaitingJobByItsId() {
    assertThat(play(DATED, "--explain=8").out()).contains("Job 8: line 4, 32 GPUs", "last reason to wait: ",
        "started at 2026-03-02T14:00:");
    assertThat(play(DATED, "--explain=8", "--until=6h40m").out()).contains("not started by the end", "default/research-j0002-");
    assertThat(play(DATED, "--explain=99").status()).isEqualTo(2);
  }

  @Test
  void aLogAmongTheManifestsIsPointedToItsOptionWhichTheHelpListsUnderAHeading() {
    assertThat(Ran.withStdin(DATED, "simulate", "-").err()).contains("give it with --job-log");
    assertThat(Ran.berth("simulate", "--help").out()).containsSubsequence("job logs:", "--job-log", "Output:", "Other options:\n  -h,");
  }

  @Tag("slow")
  @Test
  void unusedColumnsMayBeLargerThanTheLimitOfTheHeap() throws IOException, InterruptedException {
    String log = file("note,".repeat(95) + HEADER + (("x".repeat(20) + ",").repeat(95) + "1h,research,1,60\n").repeat(10_000));
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx96m",
        "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), "io.berth.app.Main"));
    command.addAll(COMMAND);
    command.add("--until=1s");

    Process process = new ProcessBuilder(command).redirectInput(Path.of(log).toFile()).redirectErrorStream(true).start();

    assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains("10000 jobs in the log");
    assertThat(process.waitFor()).isZero();
  }
}
