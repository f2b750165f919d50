package io.berth.benchmarks.simulate;

import io.berth.dynamicresources.allocator.Allocated;
import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.AllocationOutcome;
import io.berth.dynamicresources.allocator.Allocator;
import io.berth.dynamicresources.slices.DevicePools;
import io.berth.fit.FitAnswer;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.profile.DefaultProfile;
import io.berth.resize.admission.ResizeAdmission;
import io.berth.resize.admission.ResizeDecision;
import io.berth.resize.admission.ResizePolicy;
import io.berth.resize.queues.QueueAccounting;
import io.berth.scenario.Scenario;
import io.berth.testkit.DeviceFixtures;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.whatif.WhatIf;
import io.berth.whatif.result.SimulationResult;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** The calls of the library on one generated cluster. Each run includes the loading of the objects. */
record LibraryCalls(GeneratedCluster cluster) {
  private static final int DEVICES_PER_NODE = 10;

  /** Allocates one device for each pod, until all are taken. */
  Work allocator() {
    List<Node> nodes = GeneratedCluster.nodes(cluster.size());
    String[] devices = IntStream.range(0, DEVICES_PER_NODE).mapToObj(i -> "gpu-" + i).toArray(String[]::new);
    List<ResourceSlice> slices = nodes.stream().map(node -> DeviceFixtures.slice(node.getMetadata().getName(), devices)).toList();
    return () -> {
      Allocator allocator = Allocator.of(List.of(DeviceFixtures.deviceClass("gpu")));
      DevicePools pools = DevicePools.of(slices);
      AllocatedState state = AllocatedState.empty();
      for (int i = 0; i < nodes.size() * DEVICES_PER_NODE; i++) {
        AllocationOutcome outcome = allocator.allocate(pools, state, nodes.get(i % nodes.size()), DeviceFixtures.claim("c" + i, "gpu", 1));
        Work.require(outcome instanceof Allocated, outcome);
        state = state.with(((Allocated) outcome).results().get(0));
      }
    };
  }

  /** Decides on a resize of each pod. */
  Work resizeDecision() {
    List<HasMetadata> objects = cluster.runningInQueues();
    List<Pod> pods = objects.stream().filter(Pod.class::isInstance).map(Pod.class::cast).toList();
    List<Pod> resized = pods.stream().map(pod -> pod.edit().editSpec().editFirstContainer().editResources()
        .addToRequests("cpu", new Quantity("3")).endResources().endContainer().endSpec().build()).toList();
    return () -> {
      EffectiveRequests rule = EffectiveRequests.perContainer();
      var accounting = new QueueAccounting();
      objects.forEach(object -> accounting.put(object, rule));
      var admission = new ResizeAdmission(accounting, rule, ResizePolicy.defaults());
      for (int i = 0; i < pods.size(); i++) {
        ResizeDecision decision = admission.review(pods.get(i), resized.get(i));
        Work.require(decision.allowed(), decision);
      }
    };
  }

  /** Asks whether all pods fit the empty nodes. */
  Work fitCheck() {
    List<Node> nodes = GeneratedCluster.nodes(cluster.size());
    List<Pod> pods = cluster.barePods().stream().map(pod -> pod.withoutUid().obj()).toList();
    return () -> {
      try (FitCheck check = FitCheck.builder().profile(DefaultProfile.profile()).load(nodes)) {
        FitAnswer answer = check.ask(FitQuestion.ofPods(pods).withTimeLimit(Duration.ofHours(1)));
        Work.require(answer.allFit(), answer);
      }
    };
  }

  Work whatIf() {
    List<HasMetadata> objects = cluster.toPlaceOn(cluster.size());
    return () -> {
      SimulationResult result = WhatIf.of(objects).run();
      Work.require(result.everythingRuns(), result);
    };
  }

  /** Plays the arrival of a fifth of the pods in one order. A test is usually smaller than a simulation. */
  Work scenario() {
    NodeFixture[] nodes = IntStream.range(0, Math.max(10, cluster.size() / 5)).mapToObj(GeneratedCluster::node).toArray(NodeFixture[]::new);
    PodFixture[] pods = cluster.barePods().stream().limit(cluster.pods() / 5).toArray(PodFixture[]::new);
    return () -> Scenario.withNodes(nodes).inThisOrderOnly().arrives(pods)
        .then(stage -> Work.require(stage.cluster().list(ResourceKind.PODS).stream()
            .allMatch(pod -> pod.getSpec().getNodeName() != null), "a pod is pending"))
        .run();
  }
}
