package io.berth.fit;

import static io.berth.fit.Samples.about;
import static io.berth.fit.Samples.gpuClass;
import static io.berth.fit.Samples.gpuHolder;
import static io.berth.fit.Samples.gpus;
import static io.berth.fit.Samples.headroom;
import static io.berth.fit.Samples.load;
import static io.berth.fit.Samples.newPod;
import static io.berth.fit.Samples.node;
import static io.berth.fit.Samples.nodes;
import static io.berth.fit.Samples.oneGpu;
import static io.berth.fit.Samples.parse;
import static io.berth.fit.Samples.replicas;
import static io.berth.fit.Samples.template;
import static io.berth.fit.Samples.unusedClaim;
import static io.berth.fit.Samples.withClaim;
import static io.berth.fit.Samples.withGpu;
import static io.berth.testkit.Fixtures.matching;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.priorityClass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.ExtensionPoint;
import io.berth.framework.FeatureGates;
import io.berth.framework.LifecycleExtensions;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.profile.DefaultProfile;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.testkit.AffinityKind;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FitCheckTest {
  @Test
  void placesReplicasBesideEachOtherAndGivesTheRestTheConditionsReason() throws InterruptedException {
    try (var check = load(node("n1", "4"), node("n2", "2"), pod("running").cpu("1").on("n1").obj())) {
      FitAnswer answer = check.ask(replicas(newPod("web", "1500m"), 5));

      assertThat(nodes(answer)).containsExactlyInAnyOrder("n1", "n1", "n2", "-", "-");
      assertThat(answer.fitting()).isEqualTo(3);
      assertThat(answer.allFit()).isFalse();
      assertThat(answer.pods().get(4)).hasToString("default/replica-4 does not fit: 0/2 nodes are available: 2 Insufficient cpu.");
      assertThat(answer.notChecked()).anyMatch(gap -> gap.contains("admission webhooks"));
      assertThat(answer.doubts()).isEmpty();
      assertThat(answer.staleReason()).isEmpty();
    }
  }

  @Test
  void theHeadroomEndsWithTheFirstPodThatDoesNotFit() throws InterruptedException {
    try (var check = load(node("n1", "4"), node("n2", "3"))) {
      FitAnswer answer = check.ask(headroom(newPod("web", "100m")));

      assertThat(answer.fitting()).isEqualTo(70);
      assertThat(answer.pods()).hasSize(71);
      assertThat(answer.reason()).contains("0/2 nodes are available: 2 Insufficient cpu.");
    }
  }

  @Test
  void theHigherPriorityGetsTheRoomAndAPodMayNeedALaterOne() throws InterruptedException {
    try (var check = load(node("n1", "3"), priorityClass("high", 10))) {
      FitAnswer answer = check.ask(about(
          newPod("low", "2"),
          newPod("near", "1").priorityClassName("high").podAffinity("kubernetes.io/hostname", matching("app", "db"), AffinityKind.REQUIRED),
          newPod("db", "2").priorityClassName("high").label("app", "db")));

      assertThat(nodes(answer)).containsExactly("-", "n1", "n1");
    }
  }

  @Test
  void aQuestionMayLeaveOutPodsAndNodesOrAddNodesAndLeavesNoTrace() throws InterruptedException {
    try (var check = load(node("n1", "4"), node("n2", "4"), pod("a").label("app", "a").cpu("3").on("n1").obj(),
        pod("nominee").label("app", "a").cpu("1").nominatedNodeName("n2").obj())) {
      FitQuestion room = headroom(newPod("web", "1"));
      FitAnswer before = check.ask(room);
      assertThat(before.fitting()).isEqualTo(4);
      assertThat(before.notChecked()).anyMatch(gap -> gap.contains("pending pods"));

      assertThat(check.ask(room.withoutPods(pod -> "a".equals(pod.getMetadata().getLabels().get("app")))).fitting()).isEqualTo(8);
      assertThat(check.ask(room.withoutNodes(List.of("n1"))).fitting()).isEqualTo(3);
      assertThat(check.ask(room.withoutNodes(List.of("n1", "n2"))).reason()).contains("no nodes available to schedule pods");
      assertThat(check.ask(room.with(List.of(node("n3", "5")))).fitting()).isEqualTo(9);
      assertThat(check.ask(room.with(List.of(node("n1", "8")))).fitting()).isEqualTo(8);
      assertThat(check.ask(room.withoutNodes(List.of("n1")).with(List.of(node("n1", "8")))).fitting()).isEqualTo(11);

      assertThat(check.ask(room)).hasToString(before.toString());
    }
  }

  @Test
  void aPodWithTheNameOfARunningOneReplacesIt() throws InterruptedException {
    Pod broker = pod("broker-0").cpu("3").on("n1").obj();
    try (var check = load(node("n1", "4"), node("n2", "2"), broker)) {
      assertThat(check.ask(FitQuestion.ofPods(List.of(broker))).pods().get(0)).hasToString("default/broker-0 fits on n1");
      assertThat(check.ask(about(newPod("broker-0", "4"))).allFit()).isTrue();
      assertThat(check.ask(FitQuestion.ofPods(List.of(broker)).withoutNodes(List.of("n1"))).allFit()).isFalse();
    }
  }

  @Test
  void aReplicaDoesNotReplaceARunningPodOfItsName() throws InterruptedException {
    try (var check = load(node("n1", "4"), pod("replica-0").cpu("3").on("n1").obj())) {
      assertThat(check.ask(replicas(newPod("web", "1"), 4)).fitting()).isEqualTo(1);
    }
  }

  @Test
  void aTemplateGetsItsLimitRangesDefaultsAndItsRuntimeClassesOverhead() throws InterruptedException {
    var range = parse(LimitRange.class,
        "{'metadata': {'name': 'r'}, 'spec': {'limits': [{'type': 'Container', 'defaultRequest': {'cpu': '1'}, 'max': {'cpu': '2'}}]}}");
    var kata = parse(RuntimeClass.class, "{'metadata': {'name': 'kata'}, 'handler': 'kata', 'overhead': {'podFixed': {'cpu': '1'}}}");
    try (var check = load(node("n1", "6"), range, kata)) {
      assertThat(check.ask(headroom(pod("web").container("web"))).fitting()).isEqualTo(6);
      assertThat(check.ask(headroom(pod("web").container("web").runtimeClassName("kata"))).fitting()).isEqualTo(3);
      assertThat(check.ask(about(pod("big").withoutUid().lim("cpu", "3"))).reason().orElseThrow())
          .isEqualTo("the API server would refuse the pod: maximum cpu usage per Container is 2, but limit is 3");
      assertThat(check.ask(about(newPod("web", "1").priorityClassName("hihg"))).reason().orElseThrow())
          .endsWith("no PriorityClass with name hihg was found");
    }
  }

  @Test
  void aGatedPodDoesNotFit() throws InterruptedException {
    try (var check = load(node("n1", "4"))) {
      assertThat(check.ask(about(newPod("web", "1").schedulingGates("review"))).reason().orElseThrow()).contains("review");
    }
  }

  @Test
  void preemptionIsAssumedOnlyOnRequestAndNamesEachVictimOnce() throws InterruptedException {
    try (var check = load(node("n1", "4"), priorityClass("high", 10), pod("a").priority(1).cpu("2").on("n1").obj(),
        pod("b").priority(2).cpu("1").on("n1").obj(), pod("top").priority(20).cpu("1").on("n1").obj())) {
      FitQuestion question = replicas(newPod("web", "1").priorityClassName("high"), 4);
      assertThat(check.ask(question).fitting()).isZero();

      FitAnswer answer = check.ask(question.withPreemption());

      assertThat(answer.pods()).extracting(PodFit::victims)
          .containsExactly(List.of("default/a"), List.of(), List.of("default/b"), List.of());
      assertThat(answer.fitting()).isEqualTo(3);
      assertThat(answer.reason().orElseThrow()).contains("Insufficient cpu. preemption: 0/1 nodes are available");
      assertThat(check.ask(question).fitting()).isZero();
    }
  }

  @Test
  void claimTemplatesTakeDevicesAndARemovedPodFreesItsDevice() throws InterruptedException {
    List<HasMetadata> cluster = new ArrayList<>(List.of(node("n1", "8"), gpuClass(), gpus("n1", 3), oneGpu()));
    cluster.addAll(gpuHolder("holder", "n1", "gpu-0"));
    try (var check = FitCheck.builder().profile(DefaultProfile.profile()).load(cluster)) {
      FitQuestion room = headroom(withGpu(newPod("train", "1")));

      assertThat(check.ask(room).fitting()).isEqualTo(2);
      assertThat(check.ask(room.withoutPods(pod -> true)).fitting()).isEqualTo(3);
      assertThat(check.ask(room.with(List.of(node("n2", "8"), gpus("n2", 4)))).fitting()).isEqualTo(6);
      assertThat(check.ask(room.with(List.of(gpus("n1", 5)))).fitting()).isEqualTo(4);
      assertThat(check.ask(room).fitting()).isEqualTo(2);
      assertThat(check.ask(FitQuestion.ofHeadroom("other", template(withGpu(newPod("train", "1"))))).reason())
          .contains("ResourceClaimTemplate other/one-gpu does not exist");
    }
  }

  @Tag("slow")
  @Test
  void anUnusedClaimIsAllocatedAgainOnlyIfItsNodeIsFull() throws InterruptedException {
    List<HasMetadata> cluster = List.of(node("n1", "1"), node("n2", "8"), gpuClass(), gpus("n1", 1), gpus("n2", 1), oneGpu(),
        unusedClaim("kept", "n1"));
    try (var check = FitCheck.builder().profile(DefaultProfile.profile()).load(cluster)) {
      PodFixture other = withGpu(newPod("other", "1"));

      assertThat(nodes(check.ask(about(withClaim(newPod("small", "1"), "kept"))))).containsExactly("n1");
      assertThat(nodes(check.ask(about(withClaim(newPod("large", "8"), "kept"), other)))).containsExactly("n2", "n1");
      assertThat(nodes(check.ask(about(withClaim(newPod("huge", "9"), "kept"), other, withGpu(newPod("third", "1"))))))
          .as("no node is refused for the claim, so it keeps its GPU").containsExactly("-", "n2", "-");
    }
  }

  /** Returns a pending pod, and the claim that an interrupted binding has left reserved for it on n1. */
  private static List<HasMetadata> halfBound(String cpu, boolean namesClaim) {
    List<HasMetadata> holder = gpuHolder("p", "n1", "gpu-0");
    var claim = (ResourceClaim) holder.get(1);
    Pod pod = (namesClaim ? withClaim(newPod("p", cpu), "p-gpu") : withGpu(newPod("p", cpu))).uid("p").obj();
    return namesClaim ? List.of(pod, claim.edit().editMetadata().withOwnerReferences(List.of()).endMetadata().build())
        : List.of(pod.edit().withStatus(((Pod) holder.get(0)).getStatus()).build(), claim);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"8, true, n2, n1", "1, true, n1, n2", "8, false, n2, n1"})
  void aClaimThatAnInterruptedBindingHasReservedKeepsItsPodOffNoNode(String cpu, boolean namesClaim, String node, String otherNode)
      throws InterruptedException {
    List<HasMetadata> cluster = new ArrayList<>(halfBound(cpu, namesClaim));
    cluster.addAll(List.of(node("n1", "1"), node("n2", "8"), gpuClass(), gpus("n1", 1), gpus("n2", 1), oneGpu()));
    try (var check = FitCheck.builder().profile(DefaultProfile.profile()).load(cluster)) {
      Pod other = withGpu(newPod("other", "1")).obj();
      FitQuestion twoOthers = about(withGpu(newPod("a", "1")), withGpu(newPod("b", "1")));

      assertThat(nodes(check.ask(FitQuestion.ofPods(List.of((Pod) cluster.get(0), other))))).containsExactly(node, otherNode);
      assertThat(nodes(check.ask(twoOthers.withoutPods(pod -> true)))).containsExactlyInAnyOrder("n1", "n2");
      assertThat(nodes(check.ask(twoOthers))).as("the pending pod keeps its GPU").containsExactly("n2", "-");
    }
  }

  @Tag("slow")
  @Test
  void anUnusedClaimKeepsItsDeviceIfThePodLacksAnotherOne() throws InterruptedException {
    List<HasMetadata> cluster = List.of(node("n1", "8"), gpuClass(), gpus("n1", 1), oneGpu(), unusedClaim("kept", "n1"));
    Pod twoGpus = withClaim(newPod("two", "1"), "kept").obj().edit().editSpec()
        .addNewResourceClaim("second", null, "one-gpu").endSpec().build();
    try (var check = FitCheck.builder().profile(DefaultProfile.profile()).load(cluster)) {
      assertThat(nodes(check.ask(FitQuestion.ofPods(List.of(twoGpus, withGpu(newPod("other", "1")).obj()))))).containsExactly("-", "-");
    }
  }

  @Tag("slow")
  @Test
  void aProfileWithoutPostFilterForDevicesKeepsAnUnusedClaim() throws InterruptedException {
    List<HasMetadata> cluster =
        List.of(node("n1", "1"), node("n2", "8"), gpuClass(), gpus("n1", 1), gpus("n2", 1), unusedClaim("kept", "n1"));
    Profile profile = DefaultProfile.profile().toBuilder().disableAt(ExtensionPoint.POST_FILTER, "DynamicResources").build();
    try (var check = FitCheck.builder().profile(profile).load(cluster)) {
      assertThat(nodes(check.ask(about(withClaim(newPod("large", "8"), "kept"))))).containsExactly("-");
    }
  }

  @Tag("slow")
  @Test
  void aProfileWithoutPodGroupPostFilterForDevicesStillFreesAnUnusedClaimForAPod() throws InterruptedException {
    List<HasMetadata> cluster =
        List.of(node("n1", "1"), node("n2", "8"), gpuClass(), gpus("n1", 1), gpus("n2", 1), unusedClaim("kept", "n1"));
    Profile profile = DefaultProfile.profile().toBuilder().disableAtPodGroupPostFilter("DynamicResources").build();
    try (var check = FitCheck.builder().profile(profile).load(cluster)) {
      assertThat(nodes(check.ask(about(withClaim(newPod("large", "8"), "kept"))))).containsExactly("n2");
    }
  }

  @Tag("slow")
  @Test
  void aReplicaPreemptsOnTheNodeOfTheClaimThatItSharesWithAnEarlierOne() throws InterruptedException {
    List<HasMetadata> cluster = List.of(node("n1", "2"), node("n2", "8"), gpuClass(), gpus("n1", 1), unusedClaim("kept", "n1"),
        priorityClass("high", 10), newPod("low", "1").on("n1").obj());
    try (var check = FitCheck.builder().profile(DefaultProfile.profile()).load(cluster)) {
      FitAnswer answer = check.ask(replicas(withClaim(newPod("train", "1").priorityClassName("high"), "kept"), 2).withPreemption());

      assertThat(nodes(answer)).containsExactly("n1", "n1");
      assertThat(answer.victims()).containsExactly("default/low");
    }
  }

  @Tag("slow")
  @Test
  void eachReplicaPreemptsAnotherHolderOfADevice() throws InterruptedException {
    List<HasMetadata> cluster = new ArrayList<>(List.of(node("n1", "8"), gpuClass(), gpus("n1", 3), oneGpu(), priorityClass("high", 10)));
    cluster.addAll(gpuHolder("a", "n1", "gpu-0"));
    cluster.addAll(gpuHolder("b", "n1", "gpu-1"));
    FeatureGates gates = FeatureGates.defaults().with(FeatureGates.DRA_PREEMPTION, true);
    try (var check = FitCheck.builder().profile(DefaultProfile.profile()).featureGates(gates).load(cluster)) {
      FitAnswer answer = check.ask(replicas(withGpu(newPod("train", "1").priorityClassName("high")), 4).withPreemption());

      assertThat(answer.pods()).extracting(pod -> pod.victims().size()).containsExactly(0, 1, 1, 0);
      assertThat(answer.victims()).containsExactlyInAnyOrder("default/a", "default/b");
      assertThat(answer.fitting()).isEqualTo(3);
    }
  }

  @Tag("slow")
  @Test
  void ephemeralVolumesGetTheDefaultClassAndCompeteForLocalVolumes() throws InterruptedException {
    var local = parse(StorageClass.class, """
        {'metadata': {'name': 'local', 'annotations': {'storageclass.kubernetes.io/is-default-class': 'true'}},
         'provisioner': 'kubernetes.io/no-provisioner', 'volumeBindingMode': 'WaitForFirstConsumer'}""");
    try (var check = load(node("n1", "8"), node("n2", "8"), local, localVolume("v1", "n2"), localVolume("v2", "n2"))) {
      FitQuestion room = headroom(newPod("db", "1").volumes(ephemeral(null)));

      assertThat(nodes(check.ask(room))).containsExactly("n2", "n2", "-");
      assertThat(nodes(check.ask(room))).containsExactly("n2", "n2", "-");
    }
  }

  @Tag("slow")
  @Test
  void newVolumesShareTheCapacityThatTheirDriverReports() throws InterruptedException {
    var driver = parse(CSIDriver.class, "{'metadata': {'name': 'lvm'}, 'spec': {'storageCapacity': true}}");
    var lvm = parse(StorageClass.class, "{'metadata': {'name': 'lvm'}, 'provisioner': 'lvm', 'volumeBindingMode': 'WaitForFirstConsumer'}");
    var capacity = parse(CSIStorageCapacity.class, """
        {'metadata': {'name': 'n1'}, 'storageClassName': 'lvm', 'capacity': '3Gi',
         'nodeTopology': {'matchLabels': {'kubernetes.io/hostname': 'n1'}}}""");
    try (var check = load(node("n1", "8"), driver, lvm, capacity)) {
      FitQuestion room = headroom(newPod("db", "1").volumes(ephemeral("lvm")));

      assertThat(check.ask(room).fitting()).isEqualTo(3);
      assertThat(check.ask(room).fitting()).isEqualTo(3);
    }
  }

  @Test
  void aClassThatBindsAtOnceGivesVolumesOnlyIfEveryNodeReachesThem() throws InterruptedException {
    String storageClass = "{'metadata': {'name': '%1$s'}, 'provisioner': '%1$s.example.com', 'volumeBindingMode': 'Immediate'}";
    var drivers = parse(CSINode.class, """
        {'metadata': {'name': 'n1'}, 'spec': {'drivers': [{'name': 'ceph.example.com', 'nodeID': 'n1', 'allocatable': {'count': 3}},
          {'name': 'zonal.example.com', 'nodeID': 'n1', 'topologyKeys': ['topology.kubernetes.io/zone']}]}}""");
    try (var check = load(node("n1", "8"), drivers, parse(StorageClass.class, storageClass.formatted("ceph")),
        parse(StorageClass.class, storageClass.formatted("zonal")))) {
      FitAnswer anywhere = check.ask(headroom(newPod("db", "1").volumes(ephemeral("ceph"))));
      FitAnswer inOneZone = check.ask(headroom(newPod("db", "1").volumes(ephemeral("zonal"))));

      assertThat(anywhere.fitting()).isEqualTo(3);
      assertThat(anywhere.reason().orElseThrow()).contains("exceed max volume count");
      assertThat(inOneZone.reason().orElseThrow()).contains("unbound immediate PersistentVolumeClaims");
      assertThat(inOneZone.notChecked()).anyMatch(gap -> gap.startsWith("where StorageClass zonal puts a new volume"));
    }
  }

  /** No object shows which zone the provisioner will choose, so no count can be right before the volume exists. */
  @ParameterizedTest
  @CsvSource({"a, 1", "b, 0"})
  void theProvisionersChoiceOfAZoneDecidesWhetherAPodFits(String chosen, int fitting) throws InterruptedException {
    String zone = "topology.kubernetes.io/zone";
    var storageClass = parse(StorageClass.class, """
        {'metadata': {'name': 'zonal'}, 'provisioner': 'zonal.example.com', 'volumeBindingMode': 'Immediate',
         'allowedTopologies': [{'matchLabelExpressions': [{'key': '%s', 'values': ['a', 'b']}]}]}""".formatted(zone));
    var claim = parse(PersistentVolumeClaim.class, """
        {'metadata': {'name': 'data', 'annotations': {'pv.kubernetes.io/bind-completed': 'yes'}},
         'spec': {'storageClassName': 'zonal', 'volumeName': 'new'}}""");
    var volume = parse(PersistentVolume.class,
        """
        {'metadata': {'name': 'new'}, 'spec': {'storageClassName': 'zonal', 'csi': {'driver': 'zonal.example.com', 'volumeHandle': 'new'},
         'nodeAffinity': {'required': {'nodeSelectorTerms': [{'matchExpressions': [{'key': '%s', 'operator': 'In', 'values': ['%s']}]}]}}}}"""
            .formatted(zone, chosen));
    try (var check = load(node("roomy", "4").edit().editMetadata().addToLabels(zone, "a").endMetadata().build(),
        node("full", "1").edit().editMetadata().addToLabels(zone, "b").endMetadata().build(), storageClass)) {
      Volume data = new VolumeBuilder().withName("data").withNewPersistentVolumeClaim("data", false).build();

      assertThat(check.ask(about(newPod("db", "2").volumes(ephemeral("zonal")))).notChecked())
          .anyMatch(gap -> gap.startsWith("where StorageClass zonal puts a new volume"));
      assertThat(check.ask(about(newPod("db", "2").volumes(data)).with(List.of(claim, volume))).fitting()).isEqualTo(fitting);
    }
  }

  @Test
  void misuseIsAnErrorThatNamesTheRemedy() {
    try (var check = load(node("n1", "4"))) {
      FitQuestion question = about(newPod("web", "1"));

      assertThatIllegalArgumentException().isThrownBy(() -> check.ask(question.withoutNodes(List.of("n9")))).withMessageContaining("n9");
      assertThatIllegalArgumentException().isThrownBy(() -> check.ask(about(newPod("web", "1").schedulerName("volcano"))))
          .withMessageContaining("asks for the scheduler volcano, but the profiles are [default-scheduler]");
      assertThatIllegalArgumentException().isThrownBy(() -> check.ask(question.with(List.of(KaiPodGroup.of("default", "g", "q")))))
          .withMessageContaining("no plugin of the profiles reads PodGroup g");
      assertThatIllegalArgumentException().isThrownBy(() -> check.ask(about(newPod("a", "1"), newPod("a", "1"))))
          .withMessageContaining("default/a twice");
      assertThatIllegalArgumentException().isThrownBy(() -> about(newPod("web", "1").on("n1"))).withMessageContaining("nodeName");
      assertThatIllegalArgumentException().isThrownBy(() -> FitQuestion.ofPods(List.of(new Pod()))).withMessageContaining("no container");
      assertThatIllegalArgumentException().isThrownBy(() -> replicas(newPod("web", "1"), -1)).withMessageContaining("not -1");
      assertThatIllegalArgumentException().isThrownBy(() -> load(node("n1", "1"), node("n1", "2"))).withMessageContaining("given twice");
    }
  }

  @Test
  void anUnreadableQuantityIsAnErrorInAQuestionAndInLoadedObjects() {
    Pod unreadable = newPod("web", "1").obj();
    unreadable.getSpec().getContainers().get(0).getResources().setRequests(Map.of("cpu", new Quantity("1", "cores")));
    try (var check = load(node("n1", "4"))) {
      assertThatIllegalArgumentException().isThrownBy(() -> check.ask(FitQuestion.ofPods(List.of(unreadable))))
          .withMessageContaining("1cores");
      assertThatIllegalArgumentException().isThrownBy(() -> load(unreadable)).withMessageContaining("1cores");
    }
  }

  @Tag("slow")
  @Test
  void loadedWorkloadsAreNamedAsNotChecked() throws InterruptedException {
    try (var check = load(node("n1", "4"), parse(Deployment.class, "{'metadata': {'name': 'web'}}"))) {
      assertThat(check.ask(about(newPod("a", "1"))).notChecked()).anyMatch(gap -> gap.contains("loaded workloads"));
    }
  }

  private static Volume ephemeral(@Nullable String className) {
    return new VolumeBuilder().withName("data").withNewEphemeral().withNewVolumeClaimTemplate().withNewSpec()
        .withStorageClassName(className).withAccessModes("ReadWriteOnce").withNewResources().addToRequests("storage", new Quantity("1Gi"))
        .endResources().endSpec().endVolumeClaimTemplate().endEphemeral().build();
  }

  private static PersistentVolume localVolume(String name, String node) {
    return parse(PersistentVolume.class, """
        {'metadata': {'name': '%s'}, 'status': {'phase': 'Available'},
         'spec': {'storageClassName': 'local', 'capacity': {'storage': '1Gi'}, 'accessModes': ['ReadWriteOnce'], 'local': {'path': '/d'},
           'nodeAffinity': {'required': {'nodeSelectorTerms': [
             {'matchExpressions': [{'key': 'kubernetes.io/hostname', 'operator': 'In', 'values': ['%s']}]}]}}}}""".formatted(name, node));
  }

  @Test
  void aHandlerThatThrowsFailsOnlyTheQuestionAboutItsPodAndFreesNoRoom() throws InterruptedException {
    Profile profile = DefaultProfile.profile().toBuilder().enable("Seats", handle -> {
      handle.informer(ResourceKind.PODS).addHandler(ResourceEventHandler.onChange(pod -> {
        if (pod.getMetadata().getName().startsWith("odd")) {
          throw new NumberFormatException("two");
        }
      }));
      return new Seats("Seats");
    }).build();
    try (var check = FitCheck.builder().profile(profile).load(List.of(node("n1", "4"), pod("odd-running").cpu("3").on("n1").obj()))) {
      assertThatThrownBy(() -> check.ask(about(newPod("odd", "1")))).isInstanceOf(FitCheckException.class)
          .hasMessage("plugin Seats failed in an event handler: two");
      assertThat(check.ask(headroom(newPod("web", "1"))).fitting()).isEqualTo(1);
    }
  }

  private record Seats(String name) implements LifecycleExtensions {}
}
