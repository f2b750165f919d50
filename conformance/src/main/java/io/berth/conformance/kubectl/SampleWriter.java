package io.berth.conformance.kubectl;

import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Writes a sample: its namespace and policy to {@code setup/NAME.yaml}, which is applied first, and the rest to {@code apps/NAME/}. */
final class SampleWriter {
  private static final String RESOURCES = "resources: {requests: {cpu: 500m, memory: 128Mi}, limits: {cpu: 1, example.com/fpga: 1}}";
  private static final KubernetesSerialization SERIALIZATION = new KubernetesSerialization();

  private final Sample sample;
  private final Path folder;

  private SampleWriter(Sample sample, Path root) {
    this.sample = sample;
    this.folder = app(root, sample);
  }

  static void writeAll(Path root, List<Sample> samples) throws IOException {
    Files.createDirectories(cluster(root).getParent());
    Files.writeString(cluster(root), Snippets.CLUSTER);
    for (Sample sample : samples) {
      var writer = new SampleWriter(sample, root);
      Files.writeString(setup(root, sample), writer.namespace().replace("$NS", sample.name()));
      writer.writeApp();
    }
  }

  static Path cluster(Path root) {
    return root.resolve("setup/cluster.yaml");
  }

  static Path setup(Path root, Sample sample) {
    return root.resolve("setup").resolve(sample.name() + ".yaml");
  }

  static Path app(Path root, Sample sample) {
    return root.resolve("apps").resolve(sample.name());
  }

  private String namespace() {
    String namespace = "apiVersion: v1\nkind: Namespace\nmetadata: {name: $NS}\n";
    String kind = sample.policy().startsWith("hard") ? "ResourceQuota" : "LimitRange";
    String policy = "---\napiVersion: v1\nkind: " + kind + "\nmetadata: {name: $NS, namespace: $NS}\nspec: {" + sample.policy() + "}\n";
    return sample.policy().isEmpty() ? namespace : namespace + policy;
  }

  private void writeApp() throws IOException {
    Files.createDirectories(folder);
    if (sample.placement().equals(Snippets.CLAIM)) {
      write("devices.yaml", Snippets.devices(sample.form() == Form.V1BETA1 ? "v1beta1" : sample.form() == Form.V1BETA2 ? "v1beta2" : "v1"));
    }
    String text = sample.workload().manifest(replicas(), podSpec());
    switch (sample.form()) {
      case UTF_16 -> write("web.yaml", "\ufeff# 🚀\r\n" + text.replace("\n", "\r\n"), sample.pick("UTF-16LE", "UTF-16BE"));
      case WINDOWS -> write("web.yml", "\ufeff" + ("--- # first\n" + text + "---#last\n").replace("\n", " \r\n"));
      case COMMENT_ENCODING -> write("web.yaml", "# " + sample.pick("Größe – 5 €", "кластер", "生产环境", "テスト") + "\n" + text,
          sample.pick("windows-1252", "windows-1251", "GBK", "Shift_JIS"));
      case TABS -> write("web.yaml", text.replace(": ", sample.pick(":\t", ": \t", ":\t\t")).replace("}\n", "}\t# note\n"));
      case JSON -> write("web.json", json(text));
      case LIST -> write("web.yaml", "apiVersion: v1\nitems:\n-\n" + text.indent(2) + "kind: List\n");
      default -> write("web.yaml", text);
    }
    writeOtherFiles();
  }

  private void writeOtherFiles() throws IOException {
    switch (sample.form()) {
      case TWO_FILES -> {
        boolean rollsOut = sample.workload() == Workload.DEPLOYMENT && sample.placement().isEmpty();
        write("base.yaml", sample.workload().manifest("1", rollsOut ? podSpec().replace("memory", "ephemeral-storage") : podSpec()));
      }
      case MIXED_FOLDER -> {
        write("values.yaml", sample.pick("replicas: 9", "kind: Deployment", "- hosts: all", "image: {{ image }}", "# empty"));
        write("dashboard.json", "{\"title\": \"Web\", \"panels\": []}");
        write("README.md", "# Web");
      }
      case WARNINGS -> {
        write("service.yaml", "apiVersion: v1\nkind: Service\nmetadata: {name: $NS, namespace: $NS}\nspec: {ports: [{port: 80}], "
            + sample.pick(Snippets.SERVICES) + "}");
      }
      default -> {
      }
    }
  }

  private String json(String yaml) {
    String json = SERIALIZATION.asJson(SERIALIZATION.unmarshal(yaml, Map.class));
    return json.replace("\"containerPort\":80", sample.pick("\"containerPort\":80", "\"containerPort\":80.0"))
        .replace("]", sample.pick("]", "]", ",]"));
  }

  private String replicas() {
    return sample.form() == Form.HELM_NUMBERS ? sample.pick("3.0", "3e+00", "0.4e1") : "3";
  }

  private String podSpec() {
    String container = "name: main\nimage: web\nports: [{containerPort: 80, name: http}]\n" + resources();
    return "containers:\n- &main\n" + container.indent(2) + afterFirstContainer().indent(0) + sample.placement();
  }

  private String resources() {
    return switch (sample.form()) {
      case DUPLICATE_FIELD -> sample.pick(
          "resources: {limits: {memory: 6Gi}}\n" + RESOURCES,
          "resources: {requests: {cpu: 6, cpu: 2}}",
          "resources: {requests: {cpu: many}}\n" + RESOURCES,
          RESOURCES + "\nresources:");
      case HELM_NUMBERS -> "resources: {requests: {cpu: 0.5, memory: " + sample.pick("1.073741824e+09", "1e+06", "1_000_000") + "}}";
      case NULLS -> sample.pick("resources:", "resources: {requests: {cpu: null}, limits: {cpu: 2, memory: ~}}", "args: [null]");
      case LIMIT_DEFAULTS -> sample.pick("", "resources: {limits: {cpu: 1}}", "resources: {requests: {cpu: 500m}}");
      case QUOTA_SCOPES -> sample.pick("", RESOURCES);
      default -> RESOURCES;
    };
  }

  /** Returns further containers, or further fields of the pod spec. */
  private String afterFirstContainer() {
    return switch (sample.form()) {
      case MERGE_KEYS -> sample.pick(
          "- <<: *main\n  name: second\n  ports: []",
          "- {resources: {requests: {cpu: 7}}, <<: *main, name: second, ports: []}",
          "- <<: [{name: second, ports: [], resources: {limits: {cpu: 2}}}, *main]",
          "- &second {<<: *main, name: second, ports: []}\n- {<<: *second, name: third}");
      case HELM_NUMBERS -> "priorityClassName: high\nterminationGracePeriodSeconds: 1e+06";
      case NULLS -> "volumes:\ninitContainers: null";
      case WARNINGS -> sample.pick(Snippets.QUESTIONABLE);
      case LIMIT_DEFAULTS -> sample.pick("", "initContainers: [{name: i, image: i}]");
      case QUOTA_SCOPES -> sample.pick("", "priorityClassName: high", "");
      default -> sample.pick(
          "",
          "runtimeClassName: sandbox",
          "priorityClassName: high",
          "initContainers: [{name: proxy, image: proxy, restartPolicy: Always, resources: {limits: {cpu: 100m, memory: 16Mi}}}]");
    };
  }

  private void write(String file, String text) throws IOException {
    write(file, text, "UTF-8");
  }

  private void write(String file, String text, String charset) throws IOException {
    Files.writeString(folder.resolve(file), text.replace("$NS", sample.name()), Charset.forName(charset));
  }
}
