package io.berth.app.internal.simulate.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.WhatIf;
import io.berth.manifests.Problems;
import io.berth.whatif.internal.rules.WorkloadRules;
import io.berth.whatif.internal.workload.OmittedValues;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Questions about a dump without its environment values and arguments. The objects are those of a real API server. */
@Tag("recordings")
final class OmittedValuesScenarioTest {
  private static final String ASSUMPTION = "so they are taken as unchanged";

  private final String full = Files.readString(Path.of("src/test/resources/apply/dump.yaml"));
  private final String manifests = Files.readString(Path.of("src/test/resources/apply/manifests.yaml"));
  private final WhatIf run;

  OmittedValuesScenarioTest(@TempDir Path folder) throws IOException {
    run = new WhatIf(folder);
  }

  private static OmittedValues byDefault() {
    return new OmittedValues(List.of(), WorkloadRules.read(List.of(), new Problems())::fieldsReadOf);
  }

  private static String withoutSecrets(String list) {
    var format = new KubernetesSerialization();
    var omitted = byDefault();
    List<?> items = (List<?>) format.unmarshal(list, Map.class).get("items");
    return format.asJson(
        Map.of("apiVersion", "v1", "kind", "List", "items", items.stream().map(item -> omitted.omitFrom((Map<?, ?>) item)).toList()));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"--timeline", "--drain=n1", "--headroom=web"})
  void answersWithoutApplyAreThoseOfTheFullDump(String question) {
    Ran expected = run.simulate(full, question);
    Ran ran = run.simulate(withoutSecrets(full), question);

    assertThat(ran.status()).as(ran.err()).isZero();
    assertThat(ran.out()).isEqualTo(expected.out());
    assertThat(ran.err()).isEqualTo(expected.err());
  }

  @Test
  void templatesThatDifferOnlyInAValueStayDifferentAndEqualOnesEqual() {
    var omitted = byDefault();
    List<Object> specs = List.of("old", "new", "old").stream()
        .<Object>map(value -> omitted.omitFrom(Map.of("apiVersion", "apps/v1", "containers", List.of(Map.of("args", List.of(value))))))
        .toList();

    assertThat(specs.get(0)).isNotEqualTo(specs.get(1)).isEqualTo(specs.get(2));
  }

  @Test
  void applyTakesOmittedValuesAsUnchangedAndSaysSoOnce() {
    Ran ran = run.apply(withoutSecrets(full), manifests.replace("value: debug", "value: info"));

    assertThat(ran.out()).contains("No pod changes.\n").containsOnlyOnce(ASSUMPTION);
    assertThat(ran.err()).containsOnlyOnce(ASSUMPTION).hasLineCount(1);
  }

  @Test
  void aManifestWithoutSuchValuesRestsOnNoAssumption() {
    assertThat(run.apply(withoutSecrets(full), WhatIf.workload("Deployment", "other", "")).err()).doesNotContain(ASSUMPTION);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      - {name: LEVEL, value: debug} | ''                            | 2 added, 2 removed
      name: LEVEL                   | name: DEPTH                   | 2 added, 2 removed
      value: debug                  | value: ""                     | 2 added, 2 removed
      args: [--primary]             | args: [--primary, --verbose]  | 2 replaced
      args: [--primary]             | ''                            | 2 replaced
      agent:1                       | agent:2                       | 1 replaced
      replicas: 2                   | ''                            | 2 removed
      """)
  void applyStillSeesEveryOtherChangeAndRemovesWhatWasAppliedBefore(String from, String to, String pods) {
    assertThat(manifests).contains(from);

    assertThat(run.apply(withoutSecrets(full), manifests.replace(from, to)).out()).contains("Pods: " + pods + "\n");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      checksum/config: a1   | checksum/config: b2   | true
      secretName: keys      | secretName: new-keys  | true
      mountPath: /keys      | mountPath: /etc/keys  | true
      path: /,              | ''                    | false
      example.com/note: old | example.com/note: new | false
      """)
  void applySeesAChangedNameOrChecksumButNoOmittedAnnotation(String from, String to, boolean rollsOut) {
    String deployment = """
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {
          metadata: {labels: {app: web}, annotations: {checksum/config: a1, example.com/note: old}},
          spec: {volumes: [{name: v, secret: {secretName: keys}}], containers: [{name: c, image: web,
            volumeMounts: [{name: v, mountPath: /keys}], readinessProbe: {httpGet: {path: /, port: http}}}]}}}}""";
    String cluster = "items:\n- " + WhatIf.node("n1", 2).replace("---\n", "") + "- " + deployment.replace("\n", "");

    assertThat(run.apply(withoutSecrets(cluster), deployment.replace(from, to)).out())
        .contains(rollsOut ? "Pods: 1 added, 1 removed\n" : "No pod changes.\n");
  }

  @Tag("slow")
  @Test
  void aCustomWorkloadDoesNotRollOutBecauseOfOmittedValues() {
    String rollout = """
        {apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: api}, spec: {replicas: 1, selector: {matchLabels: {app: api}},
          template: {metadata: {labels: {app: api}}, spec: {containers: [{name: c, image: api, args: [hush]}]}}}}""";
    String cluster = "items:\n- " + WhatIf.node("n1", 2).replace("---\n", "") + "- " + rollout.replace("\n", "");

    Ran ran = run.apply(withoutSecrets(cluster), rollout);

    assertThat(ran.out()).contains("No pod changes.\n");
    assertThat(ran.err()).containsOnlyOnce(ASSUMPTION);
    assertThat(run.apply(withoutSecrets(cluster), rollout.replace("image: api", "image: next")).out()).doesNotContain("No pod changes.");
  }
}
