package io.berth.app.internal.simulate.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files and folders as people keep them, through the whole command. */
class InputCasesTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      whole-numbers-of-helm | 2 placed, 0 pending
      tab-after-colon       | default web node-1
      merge-keys            | cpu 4 0 (0%) 2 (50%)
      limit-range           | 1 placed, 1 pending
      utf-16                | 1 placed, 0 pending
      """)
  void filesThatKubectlAcceptsAreSimulatedWithoutWarnings(String name, String result) {
    Ran ran = Cases.simulate(name, "in.yaml");

    assertThat(output(ran)).contains(result);
    assertThat(ran.err()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '!', textBlock = """
      api-server-warnings       ! memory.yaml ! 1 placed               ! must be an integer; m is a thousandth of a byte, did you mean 512Mi
      api-server-warnings       ! spread.yaml ! 6 placed               ! [0].labelSelector: a null labelSelector results in matching no pod
      duplicate-key             ! in.yaml     ! cpu 4 0 (0%) 2 (50%)   ! :17: document 2: Pod default/web: spec.containers[0].resources: is
      folder-with-other-files   ! app         ! 1 placed               ! app/dashboard.json, app/kustomization.yaml, app/values.yaml
      kustomization-not-applied ! app         ! 1 placed               ! was not applied; run: kubectl kustomize app | berth simulate -
      v1beta1-claim             ! in.yaml     ! gpu-0 default/train    ! v1beta1 ResourceClaimTemplate is deprecated
      """)
  void questionableFilesAreSimulatedWithOneWarning(String name, String input, String result, String warning) {
    Ran ran = Cases.simulate(name, input);

    assertThat(output(ran)).contains(result);
    assertThat(ran.err().lines()).singleElement().asString().startsWith("warning: ").contains(warning);
  }

  @Test
  void chartTemplatesPatchesAndOtherFilesAreLeftOut() throws IOException {
    Files.copy(Cases.folder("kustomization-not-applied").resolve("app/web.yaml"), folder.resolve("web.yaml"));
    write("chart/Chart.yaml", "apiVersion: v2\nname: web");
    write("chart/values.yaml", "kind: Deployment\nreplicas: 3");
    write("chart/templates/web.yaml", "apiVersion: apps/v1\nkind: Deployment\n{{- if .Values.x }}");
    write("prod/kustomization.yaml", "resources: [..]\npatches: [{path: scale.yaml}]");
    write("prod/scale.yaml", "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 5}}");
    write("playbook.yaml", "- hosts: all");
    write("notes.yaml", "todo: a: b");

    Ran ran = Ran.berth("simulate", folder.toString());

    assertThat(output(ran)).contains("1 placed, 0 pending");
    assertThat(ran.err()).contains("helm template", "(patches) and was not applied", "values.yaml", "playbook.yaml", "notes.yaml:1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"apiVersion: v1\nkind: Pod\nmetadata: {name: [", "kind: Pod\nmetadata: {name: p}", "apiVersion: v1\nitems: [{"})
  void aBrokenManifestInAFolderIsAnError(String text) throws IOException {
    Files.copy(Cases.folder("merge-keys").resolve("in.yaml"), folder.resolve("good.yaml"));
    write("broken.yaml", text);

    Ran ran = Ran.berth("simulate", folder.toString());

    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains("error: " + folder.resolve("broken.yaml"));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"csv-quoted, Replayed 3 pods on 3 nodes", "openb-gpu-without-model, 1 pod: 1 placed"})
  void tracesAreReplayed(String name, String result) {
    assertThat(output(Cases.simulate(name, "--trace-format", "openb", "trace"))).contains(result);
  }

  @Tag("slow")
  @Test
  void aPodThatWaitsForCenturiesIsPlacedWhenRoomIsFree() throws IOException {
    write("openb_node_list_all_node.csv", "sn,cpu_milli,memory_mib,gpu,model\nnode-a,1000,2048,0,\n");
    write("openb_pod_list_default.csv", """
        name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,qos,pod_phase,creation_time,deletion_time,scheduled_time
        pod-a,1000,1024,0,0,,LS,Running,0,8000000000,0
        pod-b,1000,1024,0,0,,LS,Running,1,8000000100,1
        """);

    assertThat(output(Ran.berth("simulate", "--trace-format", "openb", folder.toString()))).contains("2 pods: 2 placed");
  }

  @Test
  void adminAccessNeedsTheLabelOfItsNamespace() throws IOException {
    String name = "admin-access-without-label";
    String rule = "admin access to devices requires the `resource.kubernetes.io/admin-access: true` label";
    String unknown = Files.readString(Cases.folder(name).resolve("in.yaml")).replace("{name: team}", "{name: other}");
    String labelled =
        unknown + "---\n{apiVersion: v1, kind: Namespace, metadata: {name: team, labels: {resource.kubernetes.io/admin-access: 'true'}}}";

    assertThat(Cases.simulate(name, "in.yaml").err()).startsWith("error: ").contains(rule);
    assertThat(Ran.withStdin(unknown, "simulate", "-").err()).startsWith("warning: ").contains(rule).doesNotContain("error");
    assertThat(Ran.withStdin(labelled, "simulate", "-").err()).isEmpty();
  }

  @Test
  void aClaimOverQuotaLeavesItsPodPendingAndNamesTheQuota() throws IOException {
    write("quota.yaml",
        "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {count/resourceclaims.resource.k8s.io: 0}}}");

    Ran ran = Cases.simulate("v1beta1-claim", "in.yaml", folder.toString());

    assertThat(output(ran)).contains("0 placed, 1 pending");
    assertThat(ran.err()).contains("exceeded quota: q");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-ojson", "--timeline"})
  void theReasonOfAPodWithVolumesNamesTheOption(String option) {
    assertThat(output(Cases.simulate("volume-message", "in.yaml", option)))
        .contains("or VolumeAttachments; --ignore-volumes places the pod as if it had none")
        .doesNotContain("not found");
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    Files.writeString(folder.resolve(name), text);
  }

  private static String output(Ran ran) {
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran.out().replaceAll(" +", " ");
  }
}
