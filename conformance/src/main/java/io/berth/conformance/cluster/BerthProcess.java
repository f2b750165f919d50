package io.berth.conformance.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A {@code berth run} of its own. */
final class BerthProcess implements AutoCloseable {
  private static final Pattern METRICS = Pattern.compile("(http://\\S+)/metrics");
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final Process process;
  private final Path said;
  private final HttpClient http = HttpClient.newHttpClient();

  private BerthProcess(Process process, Path said) {
    this.process = process;
    this.said = said;
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly, "kill-berth"));
  }

  /**
   * How it is started.
   *
   * @param script the {@code berth} script
   * @param kubeconfig what it reaches the cluster by
   * @param folder for what it says
   */
  record Command(Path script, Path kubeconfig, Path folder) {
    Command with(Path otherKubeconfig) {
      return new Command(script, otherKubeconfig, folder);
    }

    BerthProcess start(String schedulerName, String log) throws IOException {
      return runAlone(log, "--scheduler-name", schedulerName);
    }

    /** Starts a scheduler without an election, which needs no rights on a Lease and outlives an outage of the API server. */
    BerthProcess runAlone(String log, String... options) throws IOException {
      return launch(log, "run", Stream.concat(Stream.of("--leader-elect=false", "--port=0"), Stream.of(options)).toArray(String[]::new));
    }

    /** Starts these controllers of upstream's kube-controller-manager, at most until this program ends. */
    Process startControllers(Path adminKubeconfig, String names, String... flags) throws IOException {
      List<String> command = new ArrayList<>(List.of(System.getenv("BIN_DIR") + "/kube-controller-manager",
          "--kubeconfig=" + adminKubeconfig, "--controllers=" + names, "--leader-elect=false", "--secure-port=0"));
      command.addAll(List.of(flags));
      Process manager = new ProcessBuilder(command)
          .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("controller-manager.log").toFile()))
          .start();
      Runtime.getRuntime().addShutdownHook(new Thread(manager::destroyForcibly, "kill-controller-manager"));
      return manager;
    }

    /** Starts a program of {@code conformance/upstream} that reads {@code $KUBECONFIG}. */
    Process startOperator(Path adminKubeconfig, String program, String... flags) throws IOException {
      var builder = new ProcessBuilder(Stream.concat(Stream.of(System.getenv("BIN_DIR") + "/" + program), Stream.of(flags)).toList())
          .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve(program + ".log").toFile()));
      builder.environment().put("KUBECONFIG", adminKubeconfig.toString());
      Process process = builder.start();
      Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly, "kill-" + program));
      return process;
    }

    /** Starts any subcommand that takes a kubeconfig. */
    BerthProcess launch(String log, String subcommand, String... options) throws IOException {
      Path said = folder.resolve(log);
      List<String> command = new ArrayList<>(List.of(script.toString(), subcommand, "--kubeconfig", kubeconfig.toString()));
      command.addAll(List.of(options));
      Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(said.toFile()).start();
      process.getOutputStream().close();
      return new BerthProcess(process, said);
    }
  }

  /** What it has said so far. */
  String said() throws IOException {
    return Files.readString(said);
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** What one of its endpoints answers, after the status. */
  String get(String path) throws IOException, InterruptedException {
    Matcher address = METRICS.matcher(said());
    Checks.expect(address.find(), "it did not say where its endpoints are: " + said());
    HttpResponse<String> answer =
        http.send(HttpRequest.newBuilder(URI.create(address.group(1) + path)).build(), HttpResponse.BodyHandlers.ofString());
    return answer.statusCode() + " " + answer.body();
  }

  /** Returns the value of the first series that starts with this text. */
  double metric(String series) throws IOException, InterruptedException {
    return get("/metrics").lines().filter(line -> line.startsWith(series)).findFirst()
        .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .orElseThrow(() -> new Checks.Failure("there is no metric " + series));
  }

  void awaitLine(String text) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + 2 * PATIENCE.toNanos();
    while (!said().contains(text)) {
      Checks.expect(isAlive() && System.nanoTime() < deadline, "it does not say \"" + text + "\": " + said());
      Checks.pause();
    }
  }

  void awaitReady() throws IOException, InterruptedException {
    awaitLine("serving pods");
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!get("/readyz").startsWith("200")) {
      Checks.expect(System.nanoTime() < deadline, "it does not get ready: " + get("/readyz"));
      Checks.pause();
    }
  }

  void signal(String name) throws IOException, InterruptedException {
    Checks.expectEquals(0, new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor(), "the status of kill");
  }

  ProcessHandle handle() {
    return process.toHandle();
  }

  /** Runs a full collection, writes the histogram of the objects that are left, and returns their size. */
  double liveMebibytes(Path histogram) throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    new ProcessBuilder(jcmd, String.valueOf(process.pid()), "GC.class_histogram").redirectOutput(histogram.toFile()).start().waitFor();
    Matcher total = Pattern.compile("(?m)^Total +\\d+ +(\\d+)").matcher(Files.readString(histogram));
    Checks.expect(total.find(), "jcmd gave no histogram");
    return Long.parseLong(total.group(1)) / 1048576.0;
  }

  /** Returns the names of the Java threads by their IDs, which are never used again. */
  Map<Long, String> threads() throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process dump = new ProcessBuilder(jcmd, String.valueOf(process.pid()), "Thread.print").start();
    Map<Long, String> threads = new TreeMap<>();
    Pattern.compile("(?m)^\"(.*)\" #(\\d+) ").matcher(new String(dump.getInputStream().readAllBytes(), StandardCharsets.UTF_8)).results()
        .forEach(thread -> threads.put(Long.valueOf(thread.group(2)), thread.group(1)));
    Checks.expect(!threads.isEmpty(), "jcmd gave no threads");
    return threads;
  }

  /** Sends SIGTERM and waits; the exit status. */
  int terminate() throws InterruptedException {
    process.destroy();
    return awaitEnd();
  }

  int awaitEnd() throws InterruptedException {
    Checks.expect(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS), "it does not end");
    return process.exitValue();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
