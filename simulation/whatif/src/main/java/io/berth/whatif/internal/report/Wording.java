package io.berth.whatif.internal.report;

import io.berth.whatif.result.PendingPod;
import io.berth.whatif.result.Rejection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The terms in which messages give advice. They are written for the command, and reworded for a program that calls {@code WhatIf}. */
public enum Wording {
  COMMAND,
  JAVA;

  /** Applied in this order. Names of Kubernetes objects cannot match, since none begins with a hyphen. */
  private static final List<Rule> RULES = List.of(
      new Rule("--namespace (\\S+)", "inNamespace(\"$1\")"),
      new Rule("--(headroom|explain|drain) ([^:]+):", "$1(\"$2\"):"),
      new Rule("--nodes-needed ([^:]+):", "nodesNeeded(\"$1\"):"),
      new Rule("--lose-zone ([^:]+):", "loseZone(\"$1\"):"),
      new Rule("--empty ([^:]+):", "Goal.empty(\"$1\"):"),
      new Rule("--save price=([^:]+):", "savingPrice(\"$1\"):"),
      new Rule("--also-move ([\\w-]+)", "alsoMoving($1)"),
      new Rule("--job-log-columns (\\w+)=(\\w*)", "withJobLogColumns(Map.of(\"$1\", \"$2\"))"),
      new Rule("--job-log-columns", "withJobLogColumns()"),
      new Rule("--job-log", "withJobLog()"),
      new Rule("-Xmx in BERTH_JAVA_OPTS", "-Xmx"),
      new Rule("--apply", "apply()"),
      new Rule("--config file", "file of withConfiguration()"),
      new Rule("--config", "withConfiguration()"),
      new Rule("--extended-resource-toleration", "withExtendedResourceToleration(true)"),
      new Rule("--full", "berth dump --full"),
      new Rule("--kubeconfig", "the cluster's own objects"),
      new Rule("--ignore-volumes", "ignoringVolumes()"),
      new Rule("--nodes-needed", "nodesNeeded()"),
      new Rule("--scheduler-name", "withConfiguration(SchedulerConfiguration.ofDefaults(names))"),
      new Rule("--script", "withScript()"),
      new Rule("--skip-unknown-plugins", "SchedulerConfiguration.readSkippingUnknown()"),
      new Rule("--time-limit", "withTimeLimit()"),
      new Rule("--until", "until()"),
      new Rule("--workload-rules", "withWorkloadRules()"),
      new Rule("-o kubectl prints", "toKubectl() returns"),
      new Rule("-o json", "toJson()"),
      new Rule("use berth queues", "call queues()"),
      new Rule("ask berth simulate", "ask run()"),
      new Rule("objects:1: document 1 item (\\d+)", "object $1"));

  private record Rule(Pattern pattern, String replacement) {
    Rule(String regex, String replacement) {
      this(Pattern.compile("(?<![^\\s(])" + regex + "(?![\\w-])"), replacement);
    }
  }

  /** Returns a message, or any number of lines, in these terms. */
  public String of(String text) {
    String reworded = text;
    for (Rule rule : this == JAVA ? RULES : List.<Rule>of()) {
      reworded = rule.pattern.matcher(reworded).replaceAll(rule.replacement);
    }
    return reworded;
  }

  public List<String> of(List<String> lines) {
    return lines.stream().map(this::of).toList();
  }

  /** Returns the pods with reworded messages and rejections. Many pods have the same message, which is reworded once. */
  public List<PendingPod> ofPending(List<PendingPod> pods) {
    if (this == COMMAND) {
      return pods;
    }
    Map<String, String> messages = new HashMap<>();
    Map<List<Rejection>, List<Rejection>> rejections = new HashMap<>();
    return pods.stream().map(pod -> new PendingPod(pod.namespace(), pod.pod(), messages.computeIfAbsent(pod.message(), this::of),
        rejections.computeIfAbsent(pod.rejections(), all -> all.stream().map(this::ofRejection).toList()))).toList();
  }

  private Rejection ofRejection(Rejection rejection) {
    return new Rejection(rejection.plugin(), rejection.code(), of(rejection.reasons()), rejection.nodes(), rejection.nodeCount());
  }

  public Map<String, String> ofValues(Map<String, String> reasons) {
    Map<String, String> reworded = new LinkedHashMap<>(reasons);
    reworded.replaceAll((key, reason) -> of(reason));
    return Collections.unmodifiableMap(reworded);
  }
}
