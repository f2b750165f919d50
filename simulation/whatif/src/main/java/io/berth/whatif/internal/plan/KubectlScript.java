package io.berth.whatif.internal.plan;

import io.berth.framework.internal.ControlCharacters;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.ByHand;
import io.berth.whatif.result.ManualStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** A report as a script for bash. Every name is quoted. The commands of a plan that may not come true are comments. */
final class KubectlScript {
  private static final String PRELUDE = """
      set -euo pipefail
      trap 'echo "The plan has stopped. See which nodes are still cordoned with: kubectl get nodes" >&2' ERR

      # Repeats a test for at most WAIT_SECONDS.
      await() {
        local end=$((SECONDS + ${WAIT_SECONDS:-600}))
        until "$@"; do
          ((SECONDS < end)) || { echo "timed out: $*" >&2; return 1; }
          sleep 1
        done
      }
      # same NODE UID: the cluster has this very node, and not just one of its name.
      nodes=
      same() {
        nodes=${nodes:-$(kubectl get nodes -o 'jsonpath={range .items[*]}{.metadata.name} {.metadata.uid}{"\\n"}{end}')}
        grep -qxF -- "$1 $2" <<< "$nodes" || { echo "Nothing was changed: kubectl's cluster lacks node $1 with the UID $2." >&2; exit 1; }
      }
      # gone NAMESPACE POD: the evicted pod has ended.
      gone() {
        local ending
        ending=$(kubectl get pod --namespace "$1" "$2" --ignore-not-found -o 'jsonpath={.metadata.deletionTimestamp}') && [ -z "$ending" ]
      }
      # scheduled NAMESPACE KIND/NAME COUNT [OLD]: this pod, or so many pods of this controller, have a node. OLD ReplicaSets do not count.
      scheduled() {
        local old=${4:-}
        local pods='{{range .items}}{{if not .metadata.deletionTimestamp}}Pod/{{.metadata.name}}{{"\\n"}}'
        pods+='{{range .metadata.ownerReferences}}{{.kind}}/{{.name}}{{"\\n"}}{{end}}{{end}}{{end}}'
        local active='spec.nodeName!=,status.phase!=Failed,status.phase!=Succeeded'
        (($(kubectl get pods --namespace "$1" --field-selector "$active" -o "go-template=$pods" |
          grep -vxF -e "${old// /$'\\n'}" | sed -nE -e p -e 's,^ReplicaSet/(.*)-[^-]+$,Deployment/\\1,p' | grep -cxF -- "$2") >= $3))
      }
      """;

  private final List<String> commands = new ArrayList<>();
  /** The pods with a node after the steps so far, by {@link #owner}. */
  private final Map<List<String>, Integer> scheduled = new HashMap<>();

  private final Set<String> givenUids;
  /** The controllers that the input's pods name, by their workload. A simulation has made up the name of any other ReplicaSet. */
  private final Map<String, Set<String>> givenControllers = new HashMap<>();

  private KubectlScript(PlanReport report) {
    givenUids = report.given().stream().flatMap(pod -> Stream.ofNullable(pod.getMetadata().getUid())).collect(Collectors.toSet());
    Set<String> keys = report.given().stream().map(Workloads::key).collect(Collectors.toSet());
    report.snapshot().pods().stream().map(SnapshotPod::info).filter(pod -> keys.contains(pod.key()))
        .forEach(pod -> givenControllers.computeIfAbsent(Pods.rootWorkload(pod), workload -> new TreeSet<>()).add(controller(pod)));
  }

  /** Every call of kubectl gets the options, which choose the cluster. */
  static String of(PlanReport report, List<String> guesses, List<String> options) {
    var script = new KubectlScript(report);
    report.snapshot().pods().stream()
        .filter(pod -> !pod.info().terminating() && pod.info().pod().getSpec().getNodeName() != null && !pod.isPending())
        .forEach(pod -> script.scheduled.merge(script.owner(pod), 1, Integer::sum));
    script.checkNodes(report);
    report.byHand().steps().forEach(script::add);
    var text = new StringBuilder("#!/usr/bin/env bash\n");
    comment(report.headline(), text);
    report.scriptNotes().forEach(note -> comment(note, text));
    report.costs().forEach(cost -> comment("Cost: " + cost.subject() + " " + cost.description(), text));
    guesses.forEach(guess -> comment("Guessed or left out: " + guess, text));
    if (!script.commands.isEmpty()) {
      boolean certain = report.byHand().verdict() == ByHand.Verdict.COMES_TRUE;
      text.append(PRELUDE);
      if (!options.isEmpty()) {
        String words = options.stream().map(KubectlScript::quoted).collect(Collectors.joining(" "));
        text.append("# Every command goes to the cluster that the plan was made for.\n");
        text.append("kubectl() { command kubectl ").append(ControlCharacters.escapeLine(words)).append(" \"$@\"; }\n");
      }
      text.append('\n');
      if (!certain) {
        text.append("echo 'This plan may not come true by hand, so its commands are comments.' >&2\nexit 1\n");
      }
      script.commands.forEach(command -> text.append(certain ? "" : "# ").append(ControlCharacters.escapeLine(command)).append('\n'));
    }
    return text.toString();
  }

  private static void comment(String line, StringBuilder text) {
    text.append("# ").append(ControlCharacters.escapeLine(line)).append('\n');
  }

  /** Clusters often have equal names of nodes, so a script that runs in the wrong context would cordon the nodes of another one. */
  private void checkNodes(PlanReport report) {
    report.byHand().steps().stream().flatMap(step -> Stream.concat(step.nodes().stream(), step.pods().stream().map(Step::from)))
        .distinct().sorted().forEach(node -> Optional.ofNullable(report.nodeUids().get(node))
            .ifPresent(uid -> commands.add("same " + quoted(node) + " " + quoted(uid))));
  }

  private void add(ManualStep step) {
    String nodes = step.nodes().stream().map(KubectlScript::quoted).collect(Collectors.joining(" "));
    switch (step.action()) {
      case CORDON -> commands.add("kubectl cordon " + nodes);
      case UNCORDON -> commands.add("kubectl uncordon " + nodes);
      case EVICT -> step.pods().forEach(victim -> evict(victim.pod().info()));
      case WAIT -> await(step.pods());
    }
  }

  /** Unlike {@code kubectl delete}, the Eviction API respects disruption budgets. The UID spares a later pod of the same name. */
  private void evict(PodInfo pod) {
    var eviction = JsonMapper.shared().createObjectNode().put("apiVersion", "policy/v1").put("kind", "Eviction");
    eviction.putObject("metadata").put("name", pod.name());
    if (givenUids.contains(pod.uid())) {
      eviction.putObject("deleteOptions").putObject("preconditions").put("uid", pod.uid());
    }
    String path = "/api/v1/namespaces/" + pod.namespace() + "/pods/" + pod.name() + "/eviction";
    commands.add("kubectl create --raw " + quoted(path) + " -f - <<< " + quoted(eviction.toString()));
  }

  private void await(List<Step> steps) {
    Map<List<String>, Integer> counts = new LinkedHashMap<>();
    for (Step step : steps) {
      if (!step.isPlacement()) {
        commands.add("await gone " + quoted(step.pod().info().namespace()) + " " + quoted(step.pod().info().name()));
      }
      counts.put(owner(step.pod()), scheduled.merge(owner(step.pod()), step.isMove() ? 0 : step.isPlacement() ? 1 : -1, Integer::sum));
    }
    counts.values().removeIf(count -> count == 0);
    counts.forEach((owner, count) -> commands.add("await scheduled " + quoted(owner.get(0)) + " " + quoted(owner.get(1)) + " " + count
        + (owner.get(2).isEmpty() ? "" : " " + quoted(owner.get(2)))));
  }

  /** Returns the namespace, the {@code Kind/name} by which the pod is counted, and the ReplicaSets to leave out of a Deployment. */
  private List<String> owner(SnapshotPod pod) {
    String workload = Pods.rootWorkload(pod.info());
    Set<String> known = givenControllers.getOrDefault(workload, Set.of());
    return workload.startsWith("Deployment/") && !known.contains(controller(pod.info()))
        ? List.of(pod.info().namespace(), withoutNamespace(workload), String.join(" ", known))
        : List.of(pod.info().namespace(), controller(pod.info()), "");
  }

  /** Returns the {@code Kind/name} of the pod's controller, or else of the pod. */
  private static String controller(PodInfo pod) {
    String workload = ControllerRef.keyOf(pod);
    return workload == null ? "Pod/" + pod.name() : withoutNamespace(workload);
  }

  private static String withoutNamespace(String workload) {
    return workload.replaceFirst("/[^/]*/", "/");
  }

  private static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
