package io.berth.app.internal.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Small manifests, and runs of {@code berth simulate} on them. */
public record WhatIf(Path folder) {
  private static final Pattern POD_EVENT = Pattern.compile("(\\S+)  default/(\\S+) (arrives|is gone)");

  public static String node(String name, int cpu) {
    return "{apiVersion: v1, kind: Node, metadata: {name: %s}, status: {allocatable: {cpu: %d}}}\n---\n".formatted(name, cpu);
  }

  /** Returns a workload whose pods request one CPU and run the image {@code app:1}. */
  public static String workload(String kind, String name, String spec) {
    return """
        apiVersion: %s
        kind: %s
        metadata: {name: NAME}
        spec: {%s selector: {matchLabels: {app: NAME}},
          template: {metadata: {labels: {app: NAME}}, spec: {containers: [{name: c, image: 'app:1', resources: {requests: {cpu: 1}}}]}}}
        ---
        """.formatted(kind.equals("Job") ? "batch/v1" : "apps/v1", kind, spec.isEmpty() ? "" : spec + ",").replace("NAME", name);
  }

  public static String budget(String name, String app, String limit) {
    return "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: %s}, spec: {%s, selector: {matchLabels: {app: %s}}}}\n---\n"
        .formatted(name, limit, app);
  }

  /** Returns the creations and deletions of pods in the timeline, such as {@code 30s +db-0}, without generated suffixes. */
  public static List<String> podEvents(Ran ran) {
    return POD_EVENT.matcher(ran.out().substring(ran.out().indexOf("script: "))).results()
        .map(event -> event.group(1) + (event.group(3).equals("arrives") ? " +" : " -") + event.group(2).replaceAll("-\\w{5,}", ""))
        .toList();
  }

  public String file(String name, String text) {
    try {
      return Files.writeString(folder.resolve(name), text).toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Ran simulate(String cluster, String... options) {
    return Ran.berth(Stream.concat(Stream.of("simulate", file("cluster.yaml", cluster)), Stream.of(options)).toArray(String[]::new));
  }

  public Ran apply(String cluster, String manifests) {
    return simulate(cluster, "--timeline", "--apply", file("change.yaml", manifests));
  }

  /** Runs steps such as {@code at: 1s, drain: n1}, which must succeed. */
  public Ran script(String cluster, String... steps) {
    Ran ran = simulate(cluster, "--timeline", "--script", file("script.yaml", "- {" + String.join("}\n- {", steps) + "}\n"));
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran;
  }
}
