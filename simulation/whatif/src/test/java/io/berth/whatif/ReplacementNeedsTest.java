package io.berth.whatif;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.opsche.plan.Goal;
import io.berth.whatif.result.PlanResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans for a dump whose pod names a class or claim template that the dump lacks. */
class ReplacementNeedsTest {
  @TempDir Path folder;

  private PlanResult plan(String yaml) throws IOException {
    return WhatIf.of(Files.writeString(folder.resolve("dump.yaml"), yaml)).plan(PlanRequest.of(Goal.empty(List.of("n1"))));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      priorityClassName: old                                      | ''        | scheduling | PriorityClass         | value: 5
      runtimeClassName: old                                       | ''        | node       | RuntimeClass          | handler: vm
      resourceClaims: [{name: a, resourceClaimTemplateName: old}] | {name: a} | resource   | ResourceClaimTemplate | spec: {spec: {}}
      """)
  void aMissingKindGivesAWarningAndAMissingObjectKeepsThePod(String need, String claims, String group, String kind, String body)
      throws IOException {
    String dump = """
        {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 4, pods: 9}}}
        ---
        {apiVersion: v1, kind: Node, metadata: {name: n2}, status: {allocatable: {cpu: 4, pods: 9}}}
        ---
        apiVersion: apps/v1
        kind: ReplicaSet
        metadata: {name: web, uid: set}
        spec:
          selector: {matchLabels: {app: web}}
          template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: web}], %1$s}}
        ---
        apiVersion: v1
        kind: Pod
        metadata:
          name: web-1
          uid: pod
          labels: {app: web}
          ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: set, controller: true}]
        spec: {nodeName: n1, priority: 0, containers: [{name: c, image: web}], %1$s}
        status: {phase: Running, resourceClaimStatuses: [%2$s]}
        """.formatted(need, claims);

    PlanResult withoutKind = plan(dump);
    PlanResult withAnother =
        plan(dump + "---\n{apiVersion: %s.k8s.io/v1, kind: %s, metadata: {name: new}, %s}".formatted(group, kind, body));

    assertThat(withoutKind.plan().moves()).hasSize(1);
    assertThat(withoutKind.warnings()).anyMatch(warning -> warning.contains("the input has no " + kind.toLowerCase(Locale.ROOT)));
    assertThat(withAnother.plan().moves()).isEmpty();
    assertThat(withAnother.toString()).contains("needs a " + kind + " that does not exist (old)");
  }
}
