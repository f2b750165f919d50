package io.berth.conformance.harm;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.Berth;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The outcome of {@code berth simulate} for a folder of {@code resources/evictions}, whose {@code cluster.yaml} tells the story.
 *
 * @param starts the second at which each workload's first pod was bound
 * @param victims the workload of each victim
 */
record Story(Map<String, Integer> starts, List<String> victims) {
  static final String FOLDER = "src/test/resources/evictions/";
  static final String QUEUES = "--config=../examples/config/gpu-cluster.yaml";
  static final String DEFAULT_WITH_QUEUES = "--config=" + FOLDER + "queues.yaml";
  static final String VOLCANO = "--config=" + FOLDER + "volcano.yaml";
  static final String PLANS = "--config=judges/opsche-paper.yaml";

  static Story play(String name, String... options) {
    List<String> args = new ArrayList<>(
        List.of("simulate", FOLDER + name + "/cluster.yaml", "--timeline", "-o", "json",
            "--feature-gates=DRAPreemption=true,GenericWorkload=true"));
    Stream.of(Path.of(FOLDER, name, "script.yaml")).filter(Files::exists).forEach(script -> args.add("--script=" + script));
    args.addAll(List.of(options));
    JsonNode report = JsonMapper.shared().readTree(berth(args.toArray(String[]::new)));
    var story = new Story(new HashMap<>(), new ArrayList<>());
    for (JsonNode event : report.required("timeline")) {
      if (event.required("what").asString().equals("bound")) {
        story.starts.putIfAbsent(workloadOf(event), (int) event.required("seconds").asDouble());
      }
    }
    report.path("requests").forEach(request -> request.path("victims").forEach(victim -> story.victims.add(workloadOf(victim))));
    return story;
  }

  static String berth(String... args) {
    var report = new StringWriter();
    var errors = new StringWriter();
    Berth.command().execute(new PrintWriter(report), new PrintWriter(errors), args);
    assertThat(report.toString()).as("the report, after: %s", errors).isNotEmpty();
    return report.toString();
  }

  private static String workloadOf(JsonNode entry) {
    return entry.required("pod").asString().replaceFirst(".*/", "").replaceFirst("-.*", "");
  }
}
