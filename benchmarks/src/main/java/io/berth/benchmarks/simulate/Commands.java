package io.berth.benchmarks.simulate;

import io.berth.app.internal.BerthCommand;
import io.berth.app.internal.Console;
import io.berth.testkit.Fixtures;
import io.berth.testserver.TestApiServer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** The commands of {@code berth} on one generated cluster. Each method writes its input files, and returns the command's run. */
record Commands(GeneratedCluster cluster, Inputs inputs, String gpuCluster) {

  /** Places all pods, with further options. */
  Work simulate(String answer, String... options) throws IOException {
    return command(answer, List.of("simulate", write(cluster.toPlaceOn(cluster.size()))), options);
  }

  Work simulate(Inputs.Case input) {
    return command(input.answer(), List.of("simulate"), input.arguments().toArray(String[]::new));
  }

  String allPlaced() {
    return cluster.pods() + " placed, 0 pending";
  }

  Work apply() throws IOException {
    return simulate("Deployment default/app-0", "--apply", write("change.json", List.of(cluster.changedDeployment())));
  }

  /** The room for this pod is about as large as the cluster's number of pods, whatever the seed. */
  Work headroom() throws IOException {
    return simulate(" more replicas", "--headroom", write("pod.json", List.of(Fixtures.pod("asked").withoutUid().cpu("1").obj())));
  }

  Work drainAFifth() throws IOException {
    int count = cluster.size() / 5;
    return simulate(count + " of " + count + " nodes can be drained", "--drain", nodeNames(count));
  }

  /** Asks for the same pods as a plain run places, with a tenth of the nodes. */
  Work nodesNeeded() throws IOException {
    return command(" pending pods.", List.of("simulate", write(cluster.toPlaceOn(cluster.size() / 10))), "--nodes-needed", "node-0");
  }

  Work trace() {
    return command("Replayed ", List.of("simulate"), "--trace-format", "opsche", "--nodes", Integer.toString(cluster.size()), "--until",
        "2m");
  }

  Work record() throws IOException {
    return command(allPlaced(), List.of("record", write(cluster.toPlaceOn(cluster.size()))), "--out", file("run.berth"));
  }

  Work replay() throws IOException, InterruptedException {
    record().run();
    return simulate(Inputs.replay(file("run.berth"), "decide"));
  }

  Work plan(String answer, String... options) throws IOException {
    return command(answer, List.of("plan", write(cluster.running())), options);
  }

  Work queues() throws IOException {
    return command("team-" + (cluster.size() - 1), List.of("queues", write(cluster.runningInQueues())));
  }

  Work resizeCheck() throws IOException {
    return command("team-0", List.of("resize", "check", write(cluster.runningInQueues())), "--pod", "app-0-0", "--requests", "cpu=3");
  }

  /** The API server runs in this process, so its work is measured too. */
  Work dump() throws IOException {
    return dump(cluster.running(), out -> out.contains("app-0-0"));
  }

  /** Each object has a password of its own in an annotation. */
  Work dumpPasswords() throws IOException {
    List<HasMetadata> objects = cluster.running();
    objects.forEach(object -> object.getMetadata().setAnnotations(Map.of("login", "password-" + object.getMetadata().getName())));
    return dump(objects, out -> out.contains("<omitted " + cluster.pods() + ">") && !out.contains("password-"));
  }

  private Work dump(List<HasMetadata> objects, Predicate<String> isExpected) throws IOException {
    TestApiServer server = TestApiServer.start();
    server.cluster().createAll(objects);
    Work dump = command(isExpected, List.of("dump"), "--kubeconfig", server.writeKubeconfig(Path.of(file("kubeconfig"))).toString());
    return new Work() {
      @Override
      public void run() throws IOException, InterruptedException {
        dump.run();
      }

      @Override
      public void close() {
        server.close();
      }
    };
  }

  String nodeNames(int count) {
    return IntStream.range(0, count).mapToObj(GeneratedCluster::nodeName).collect(Collectors.joining(","));
  }

  String file(String name) {
    return inputs.folder().resolve(name).toString();
  }

  private String write(List<HasMetadata> objects) throws IOException {
    return write("cluster.json", objects);
  }

  private String write(String name, List<HasMetadata> objects) throws IOException {
    String list = new JsonMapper().writeValueAsString(Map.of("apiVersion", "v1", "kind", "List", "items", objects));
    return Files.writeString(Path.of(file(name)), list).toString();
  }

  private static Work command(String answer, List<String> start, String... options) {
    return command(out -> out.contains(answer), start, options);
  }

  /** The check gets the standard output, and then the standard error. */
  static Work command(Predicate<String> isExpected, List<String> start, String... options) {
    String[] arguments = Stream.concat(start.stream(), Stream.of(options)).toArray(String[]::new);
    return () -> {
      var out = new StringWriter();
      var err = new StringWriter();
      var console = new Console(InputStream.nullInputStream(), new PrintWriter(out), new PrintWriter(err), false, System::nanoTime);
      int status = BerthCommand.execute(console, arguments);
      if (status != 0 || !isExpected.test(out.toString() + err)) {
        throw new IllegalStateException("berth " + String.join(" ", arguments) + " did not give the expected answer:\n" + err
            + out.toString().lines().limit(10).collect(Collectors.joining("\n")));
      }
    };
  }
}
