package io.berth.conformance.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.opsche.PaperSettings;
import io.berth.fit.FitAnswer;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.NodeToStatus;
import io.berth.framework.Plugin;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Profile;
import io.berth.framework.Status;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.Opsche;
import io.berth.opsche.plan.Goal;
import io.berth.profile.DefaultProfile;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import io.berth.whatif.PlanRequest;
import io.berth.whatif.WhatIf;
import io.berth.whatif.result.DrainResult;
import io.berth.whatif.result.NodesNeeded;
import io.berth.whatif.result.SimulationResult;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulations, plans and fit checks say what they cannot know about a custom plugin. */
final class AnswersTest {
  private static final ResourceKind<GenericKubernetesResource> SLOTS =
      new ResourceKind<>("example.com", "v1", "nodeslots", "NodeSlots", false, GenericKubernetesResource.class);

  @TempDir
  Path folder;

  /** Allows as many pods on a node as the object of the node's name says, and any number without one. */
  private record Slots(Lister<GenericKubernetesResource> objects) implements FilterPlugin {
    @Override
    public String name() {
      return "Slots";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      GenericKubernetesResource slots = objects.get(node.name());
      return slots == null || node.podCount() < slots.<Number>get("spec", "pods").intValue() ? Status.SUCCESS
          : Status.unschedulable("no slot is free");
    }
  }

  /** Holds every pod, as a plugin does that has yet to get an answer from a service. */
  private record Undecided() implements PreEnqueuePlugin {
    @Override
    public String name() {
      return "Undecided";
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      return Status.unschedulable("asking the service");
    }
  }

  private static String nodeText(String name) {
    return "---\n{apiVersion: v1, kind: Node, metadata: {name: %s}, status: {allocatable: {cpu: 4, memory: 8Gi, pods: 99}}}\n"
        .formatted(name);
  }

  private static String slots(String name, String spec) {
    return "---\n{apiVersion: example.com/v1, kind: NodeSlots, metadata: {name: %s}, spec: {%s}}\n".formatted(name, spec);
  }

  private static String replicas(int count) {
    return """
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          replicas: %d
          selector: {matchLabels: {app: web}}
          template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
        """.formatted(count);
  }

  private static WhatIf withSlots(String manifests) {
    return WhatIf.ofText(nodeText("n1") + manifests).withPlugin("Slots", handle -> new Slots(handle.lister(SLOTS)));
  }

  @Test
  void aNewNodeGetsTheObjectThatHasItsModelsName() {
    NodesNeeded answer = withSlots(slots("n1", "pods: 0") + replicas(2)).nodesNeeded("n1");

    assertThat(answer.nodes()).isZero();
    assertThat(answer.pending()).hasSize(2);
    assertThat(answer.guesses()).isEmpty();
  }

  @Test
  void theCopyOfAnObjectOfANodeInUseIsAGuess() {
    NodesNeeded answer = withSlots(slots("n1", "pods: 2") + replicas(8)).nodesNeeded("n1");

    assertThat(answer.nodes()).isEqualTo(3);
    assertThat(answer.guesses()).singleElement().asString().contains("NodeSlots n1", "may count the pods of node n1", "give a file");
  }

  @Test
  void aFileGivesTheObjectOfAnEmptyNode() throws IOException {
    Path file = Files.writeString(folder.resolve("node.yaml"), nodeText("large") + slots("large", "pods: 3"));
    NodesNeeded answer = withSlots(slots("n1", "pods: 2") + replicas(8)).nodesNeeded(file);

    assertThat(answer.nodes()).isEqualTo(2);
    assertThat(answer.guesses()).isEmpty();
  }

  @Test
  void aFileWithoutTheObjectThatExistingNodesHaveIsAGuess() throws IOException {
    Path file = Files.writeString(folder.resolve("node.yaml"), nodeText("large"));

    assertThat(withSlots(slots("n1", "pods: 2") + replicas(8)).nodesNeeded(file).guesses()).singleElement().asString()
        .contains("NodeSlots n1", "no such object for node large");
  }

  @ParameterizedTest
  @CsvSource({"n1, the fields of the copies still name node n1", "other, new nodes get no copy"})
  void anObjectThatNamesTheNodeInAFieldIsAGuess(String name, String guess) {
    assertThat(withSlots(slots(name, "pods: 0, node: n1")).nodesNeeded("n1").guesses()).singleElement().asString().contains(guess);
  }

  private static WhatIf withDisks(HasMetadata... more) {
    List<HasMetadata> objects = new ArrayList<>(List.of(node("n1").cpu("4").obj(), Disks.of("low", "low", "n1"),
        pod("low").container("low").label(Disks.LABEL, "").on("n1").obj()));
    objects.addAll(List.of(more));
    return WhatIf.of(objects).withPlugin(Disks.NAME, Disks.Complete::new);
  }

  @Test
  void aPreemptorThatWaitsForADiskIsAGuess() {
    SimulationResult result = withDisks(pod("urgent").container("urgent").label(Disks.LABEL, "").priority(9).obj()).run();

    assertThat(result.pending()).hasSize(1);
    assertThat(result.guesses()).singleElement().asString().contains("Pod default/urgent", "the disk of n1", "nothing simulates");
  }

  @Test
  void aPodThatWaitsForTheDiskOfAnEndedPodIsAGuessUnlessItLacksMore() {
    Function<String, List<String>> guessesForCpus = cpus -> withDisks(node("n2").cpu("4").obj(), Disks.of("ended", "ended", "n2"),
        pod("next").cpu(cpus).label(Disks.LABEL, "").obj()).run().guesses();

    assertThat(guessesForCpus.apply("4")).singleElement().asString().contains("Pod default/next", "the disk of n2");
    assertThat(guessesForCpus.apply("5")).isEmpty();
  }

  @Test
  void aDrainThatFailsForTheDiskOfAnEndedPodIsAGuess() {
    Pod replica = pod("web").container("web").label(Disks.LABEL, "").ownerReference("apps/v1", "ReplicaSet", "web").on("n3").obj();
    DrainResult result = withDisks(node("n2").cpu("4").obj(), Disks.of("ended", "ended", "n2"), node("n3").cpu("4").obj(), replica)
        .drain("n3");

    assertThat(result.blocked()).containsKey("n3");
    assertThat(result.guesses()).anyMatch(guess -> guess.contains("the disk of n2"));
  }

  private static FitAnswer ask(Plugin plugin, FitQuestion question) throws InterruptedException {
    Profile profile = DefaultProfile.builder(Profile.DEFAULT_SCHEDULER_NAME).enable(plugin.name(), handle -> plugin).build();
    try (FitCheck check = FitCheck.builder().profile(profile).load(List.of(node("n1").cpu("4").obj()))) {
      return check.ask(question);
    }
  }

  @Test
  void aFitCheckDoubtsTheHoldOfACustomPlugin() throws InterruptedException {
    FitAnswer answer = ask(new Undecided(), FitQuestion.ofPods(List.of(pod("web").cpu("1").obj())));

    assertThat(answer.reason()).contains("asking the service");
    assertThat(answer.doubts()).singleElement().asString().contains("plugin Undecided", "holds back");
  }

  @Test
  void aFitCheckDoesNotDoubtASchedulingGate() throws InterruptedException {
    Pod gated = pod("web").cpu("1").obj().edit().editSpec().addNewSchedulingGate("example.com/wait").endSpec().build();
    FitAnswer answer = ask(new Undecided(), FitQuestion.ofPods(List.of(gated)));

    assertThat(answer.allFit()).isFalse();
    assertThat(answer.doubts()).isEmpty();
  }

  private record AnswersLater() implements PostFilterPlugin {
    @Override
    public String name() {
      return "AnswersLater";
    }

    @Override
    public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
      return new CompletableFuture<>();
    }
  }

  @Test
  void aFitCheckDoubtsAPostFilterThatAnswersLater() throws InterruptedException {
    assertThat(ask(new AnswersLater(), FitQuestion.ofPods(List.of(pod("web").cpu("5").obj())).withPreemption()).doubts())
        .singleElement().asString().contains("PostFilter plugin that answers later");
  }

  private static PodFixture replicaOnFirstNode() {
    return pod("web").cpu("2").ownerReference("apps/v1", "ReplicaSet", "web").on("n1");
  }

  private static WhatIf twoNodesAndAReplica(HasMetadata... more) {
    List<HasMetadata> objects = new ArrayList<>(List.of(node("n1").cpu("4").obj(), node("n2").cpu("3").obj(), replicaOnFirstNode().obj()));
    objects.addAll(List.of(more));
    return WhatIf.of(objects).withPlugin("Undecided", handle -> new Undecided());
  }

  @Test
  void aPlanThatLeavesAPodInPlaceForAPluginSaysSo() {
    assertThat(twoNodesAndAReplica().plan(PlanRequest.of(Goal.empty(Set.of("n1")))).guesses())
        .anyMatch(guess -> guess.contains("Pod default/web: would get a replacement that plugin Undecided holds back"));
  }

  @Test
  void aPlanThatLeavesOutAHeldPodSaysSo() {
    assertThat(twoNodesAndAReplica(pod("large").cpu("4").obj()).plan(PlanRequest.of(Goal.PLACE_PENDING)).guesses())
        .anyMatch(guess -> guess.contains("Pod default/large: gets no room, because plugin Undecided holds it back"));
  }

  @Test
  void aPodThatNoPlanCanServeIsToldOfThePluginThatHoldsReplacements() {
    PreEnqueuePlugin plugin = new PreEnqueuePlugin() {
      @Override
      public String name() {
        return "Undecided";
      }

      @Override
      public Status preEnqueue(PodInfo pod) {
        return pod.name().equals("large") ? Status.SUCCESS : Status.unschedulable("asking the service");
      }
    };
    Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("3")).strict().inThisOrderOnly().using(plugin)
        .using(Opsche.NAME, Opsche.factory(PaperSettings.args().build())).running(replicaOnFirstNode()).arrives(pod("large").cpu("4"))
        .after(ofMinutes(2)).then(stage -> assertThat(Remedy.message(stage, "large")).contains("plugin Undecided holds back")).run();
  }
}
