package io.berth.app.internal.simulate;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The report of a {@link GpuStory}, read by the names of its workloads. */
public record GpuOutcome(JsonNode report) {
  public static GpuOutcome of(GpuStory story, String until, Path folder, String... more) throws IOException {
    String[] options = Stream.concat(Stream.of("--until", until, "--timeline", "-o", "json"), Stream.of(more)).toArray(String[]::new);
    return new GpuOutcome(JsonMapper.shared().readTree(story.simulate(folder, options)));
  }

  /** Plays the story until nothing changes any more. */
  public static GpuOutcome settled(GpuStory story, Path folder) throws IOException {
    return new GpuOutcome(JsonMapper.shared().readTree(story.simulate(folder, "--timeline", "-o", "json")));
  }

  /** Plays the story with a scheduler that is killed at this time, and starts again two seconds later. */
  public static GpuOutcome withRestart(Duration at, GpuStory story, String until, Path folder) throws IOException {
    System.setProperty("berth.internal.restarts", Long.toString(at.toMillis()));
    try {
      return of(story, until, folder);
    } finally {
      System.clearProperty("berth.internal.restarts");
    }
  }

  private Stream<JsonNode> entries(String list, String workload) {
    return report.get(list).valueStream().filter(entry -> entry.path("pod").asString("").startsWith(workload + "-"));
  }

  /** Returns the minute of each event of a kind, such as {@code bound} or {@code preempted}. */
  public List<Integer> minutes(String what, String workload) {
    return seconds(what, workload).stream().map(second -> second / 60).toList();
  }

  public List<Integer> seconds(String what, String workload) {
    return entries("timeline", workload).filter(entry -> entry.get("what").asString().equals(what))
        .map(entry -> (int) entry.get("seconds").asDouble()).toList();
  }

  public List<Integer> starts(String workload) {
    return minutes("bound", workload);
  }

  public List<String> nodes(String workload) {
    return entries("timeline", workload).filter(entry -> entry.get("what").asString().equals("bound"))
        .map(entry -> entry.get("node").asString()).toList();
  }

  public JsonNode pending(String workload) {
    return entries("pending", workload).findFirst().orElseThrow(() -> new AssertionError("no pod of " + workload + " waits"));
  }

  public String message(String workload) {
    return pending(workload).get("message").asString();
  }
}
