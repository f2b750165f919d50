package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.examples.FrozenNamespaces;
import io.berth.framework.PluginFactory;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each sample in a file with two profiles, on pods whose queue is a label of their owner. */
final class TwoProfilesTest {

  private static final Path FILE = Path.of("src/test/resources/two-profiles.yaml");
  private static final Duration A_WHILE = Duration.ofMinutes(5);

  private static Scenario with(String plugin, PluginFactory factory) {
    ReplicaSet owner = new ReplicaSetBuilder().withNewMetadata().withNamespace("default").withName("train").withUid("train")
        .addToLabels("example.com/queue", "lab").endMetadata().build();
    return Scenario.withNodes(node("n1").cpu("8").label("pool", "gpu").label("switch", "a"), node("n2").cpu("8").label("switch", "b"))
        .with(owner, KaiQueue.of("lab", ""))
        .withConfiguration(SchedulerConfiguration.load(FILE, PluginRegistry.builtIn().plugin(plugin, factory)));
  }

  private static PodFixture in(String profile, String name) {
    return pod(name).schedulerName(profile).cpu("4").ownerReference("apps/v1", "ReplicaSet", "train");
  }

  private static ConfigMap configMap(String namespace, String name, String key, String value) {
    return new ConfigMapBuilder().withNewMetadata().withNamespace(namespace).withName(name).endMetadata().addToData(key, value).build();
  }

  @Tag("slow")
  @Test
  void aFreedLicenceIsKeptFromAnotherProfileWhileASecondVictimEnds() {
    with("Licences", handle -> new Licences(handle, new Licences.Args(Optional.empty())))
        .kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(30)))
        .running(in("batch", "holder").label("licence", "cad").terminationGracePeriodSeconds(5).on("n1"), in("berth", "slow").on("n1"))
        .arrives(in("batch", "waiting").label("licence", "cad")).after(A_WHILE)
        .arrives(in("berth", "urgent").label("licence", "cad").cpu("8").priority(9).nodeSelector("pool", "gpu")).after(A_WHILE)
        .then(stage -> assertThat(stage.pod("urgent")).isOn("n1").evictsExactly("holder", "slow")).run();
  }

  @Test
  void aTeamHasOneQuotaForBothProfiles() {
    with("TeamQuota", TeamQuota::new).with(configMap("kube-system", "team-quota", "web", "4"))
        .arrives(in("berth", "a").label("team", "web")).arrives(in("batch", "b").label("team", "web"))
        .then(stage -> assertThat(stage.pod("b")).isHeldBecause("would exceed its quota"))
        .when("the first pod is deleted", stage -> stage.delete("a")).after(A_WHILE)
        .then(stage -> assertThat(stage.pod("b")).isScheduled()).run();
  }

  @Test
  void aPreemptorKeepsItsPartOfTheTeamsQuotaWhileItsVictimEnds() {
    with("TeamQuota", TeamQuota::new).with(configMap("kube-system", "team-quota", "web", "4")).running(in("batch", "low").cpu("8").on("n1"))
        .arrives(in("berth", "urgent").label("team", "web").priority(9).nodeSelector("pool", "gpu"))
        .arrives(in("batch", "later").label("team", "web")).after(A_WHILE)
        .then(stage -> assertThat(stage.pod("urgent")).isOn("n1").evictsExactly("low"))
        .when("the preemptor is deleted", stage -> stage.delete("urgent")).after(A_WHILE)
        .then(stage -> assertThat(stage.pod("later")).isScheduled()).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"berth", "batch"})
  void aRunStartsWhenItIsWhole(String profile) {
    with("TrainingRuns", TrainingRuns::new).arrives(in(profile, "a").label("run", "r"))
        .when("the run is described", stage -> stage.create(configMap("default", "r", "workers", "2"))).after(A_WHILE)
        .then(stage -> assertThat(stage.pod("a")).isNotBound())
        .arrives(in(profile, "b").label("run", "r")).after(A_WHILE)
        .then(stage -> assertThat(stage.pod("a")).isScheduled()).run();
  }

  @Test
  void eachProfileAsksForTheApprovalOfItsOwnPods() throws IOException {
    try (var service = new ApprovalService()) {
      service.approved.add("default/b");
      with("Approval", handle -> new Approval(handle, new Approval.Args(Optional.of(service.url()), Optional.empty()))).inThisOrderOnly()
          .arrives(in("berth", "a").label("approval", "required"), in("batch", "b").label("approval", "required"))
          .then(stage -> assertThat(stage.pod("a")).isPendingBecause("not approved"))
          .then(stage -> assertThat(stage.pod("b")).isScheduled()).run();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"berth", "batch"})
  void theSamplesWithoutStateApplyInEachProfile(String profile) {
    Namespace frozen = new NamespaceBuilder().withNewMetadata().withName("default").addToLabels("frozen", "true").endMetadata().build();

    assertThat(with("GpuReserve", handle -> new GpuReserve()).schedule(in(profile, "p"))).isOn("n2");
    assertThat(with("FrozenNamespaces", FrozenNamespaces::new).with(frozen).schedule(in(profile, "p"))).isPendingBecause("frozen");
  }
}
