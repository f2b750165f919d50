package io.berth.whatif.internal.engine;

import io.berth.framework.internal.ControlCharacters;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.report.Report;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The reasons that the real cluster's scheduler gave for the pending pods of a dump.
 *
 * @param messages by {@code namespace/name}, in the order of the input
 */
public record ClusterReasons(Map<String, String> messages) {

  public static ClusterReasons of(SimulationInput input) {
    Map<String, String> messages = new LinkedHashMap<>();
    input.waiting().forEach(pod -> messages.put(Workloads.key(pod.object()), PendingReasons.conditionMessage((Pod) pod.object())));
    messages.values().removeIf(String::isEmpty);
    return new ClusterReasons(messages);
  }

  /** Returns the section that compares them with the simulated results. Pods with the same pair of results are listed together. */
  public Section section(Report report) {
    return messages.isEmpty() ? Section.EMPTY : new Section(text(report), Map.of("pendingOnCluster", entries(report)));
  }

  private String text(Report report) {
    Map<String, List<String>> groups = new LinkedHashMap<>();
    results(report).forEach((pod, result) -> {
      String real = messages.getOrDefault(pod, "");
      String lines = "  cluster: " + ControlCharacters.escapeLine(real) + "\n  Berth:   "
          + (result.equals(real) ? "the same" : ControlCharacters.escapeLine(result));
      groups.computeIfAbsent(lines, _ -> new ArrayList<>()).add(pod);
    });
    return groups.entrySet().stream()
        .map(group -> TableReport.names(group.getValue()) + "\n" + group.getKey())
        .collect(Collectors.joining("\n", "Pending on the cluster\n", "\n\n"));
  }

  private List<Map<String, Object>> entries(Report report) {
    return results(report).entrySet().stream()
        .map(e -> ReportTree.map("pod", e.getKey(), "clusterMessage", messages.getOrDefault(e.getKey(), ""), "simulated", e.getValue()))
        .toList();
  }

  private Map<String, String> results(Report report) {
    Map<String, String> results = new LinkedHashMap<>();
    messages.keySet().forEach(pod -> results.put(pod, "deleted during the run"));
    report.placements().forEach(pod -> results.replace(pod.namespace() + "/" + pod.pod(), "placed"));
    report.pending().forEach(pod -> results.replace(pod.namespace() + "/" + pod.pod(), pod.message()));
    return results;
  }
}
