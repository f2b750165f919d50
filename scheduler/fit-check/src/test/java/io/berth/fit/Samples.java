package io.berth.fit;

import io.berth.framework.Profile;
import io.berth.objects.internal.ModelJson;
import io.berth.profile.DefaultProfile;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.testkit.Fixtures;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The objects and profiles of the tests. */
final class Samples {
  static final String QUEUE = "kai.scheduler/queue";

  private Samples() {}

  static FitCheck load(HasMetadata... objects) {
    return FitCheck.builder().profile(DefaultProfile.profile()).load(List.of(objects));
  }

  /** Returns a check with queues, fair share and KAI's gangs. */
  static FitCheck loadWithQueues(HasMetadata... objects) {
    Profile profile = DefaultProfile.profile().toBuilder().enable(QueueCapacity.NAME, QueueCapacity.factory())
        .enable(FairShare.NAME, FairShare.factory(Map.of("defaultReclaimMinRuntime", "0s", "defaultPreemptMinRuntime", "0s"))).build();
    return FitCheck.builder().profile(profile).load(List.of(objects));
  }

  static Node node(String name, String cpu) {
    return Fixtures.node(name).hostname().cpu(cpu).memory("64Gi").pods(110).obj();
  }

  /** Returns a pod that no API server has stored. */
  static PodFixture newPod(String name, String cpu) {
    return Fixtures.pod(name).withoutUid().cpu(cpu);
  }

  static PodTemplateSpec template(PodFixture pod) {
    return new PodTemplateSpec(pod.obj().getMetadata(), pod.obj().getSpec());
  }

  static FitQuestion about(PodFixture... pods) {
    return FitQuestion.ofPods(Stream.of(pods).map(PodFixture::obj).toList());
  }

  static FitQuestion replicas(PodFixture pod, int count) {
    return FitQuestion.ofReplicas("default", template(pod), count);
  }

  static FitQuestion headroom(PodFixture pod) {
    return FitQuestion.ofHeadroom("default", template(pod));
  }

  /** Returns each pod's node, or a dash. */
  static List<String> nodes(FitAnswer answer) {
    return answer.pods().stream().map(pod -> pod.node().orElse("-")).toList();
  }

  static <T extends HasMetadata> T parse(Class<T> type, String json) {
    return ModelJson.shared().readValue(json.replace('\'', '"'), type);
  }

  static DeviceClass gpuClass() {
    return parse(DeviceClass.class, "{'metadata': {'name': 'gpu'}, 'spec': {}}");
  }

  static ResourceSlice gpus(String node, int count) {
    String devices = IntStream.range(0, count).mapToObj(i -> "{'name': 'gpu-" + i + "'}").collect(Collectors.joining(","));
    return parse(ResourceSlice.class, """
        {'metadata': {'name': '%1$s-gpus'}, 'spec': {'driver': 'gpu.example.com', 'nodeName': '%1$s',
         'pool': {'name': '%1$s', 'generation': 1, 'resourceSliceCount': 1}, 'devices': [%2$s]}}""".formatted(node, devices));
  }

  static ResourceClaimTemplate oneGpu() {
    return parse(ResourceClaimTemplate.class, """
        {'metadata': {'name': 'one-gpu'},
         'spec': {'spec': {'devices': {'requests': [{'name': 'gpu', 'exactly': {'deviceClassName': 'gpu'}}]}}}}""");
  }

  static PodFixture withGpu(PodFixture pod) {
    return pod.podResourceClaims(new PodResourceClaimBuilder().withName("gpu").withResourceClaimTemplateName("one-gpu").build());
  }

  static PodFixture withClaim(PodFixture pod, String claim) {
    return pod.podResourceClaims(new PodResourceClaimBuilder().withName("gpu").withResourceClaimName(claim).build());
  }

  /** Returns a claim that has the first GPU of a node, and no consumer. */
  static ResourceClaim unusedClaim(String name, String node) {
    return ((ResourceClaim) gpuHolder(name, node, "gpu-0").get(1)).edit().withNewMetadata().withName(name).endMetadata().editStatus()
        .withReservedFor(List.of()).endStatus().build();
  }

  /** Returns a running pod, and its claim that holds a device. */
  static List<HasMetadata> gpuHolder(String name, String node, String device) {
    Pod pod = withGpu(Fixtures.pod(name).uid(name).on(node)).obj().edit().editOrNewStatus().addNewResourceClaimStatus("gpu", name + "-gpu")
        .endStatus().build();
    return List.of(pod, parse(ResourceClaim.class, """
        {'metadata': {'name': '%1$s-gpu',
           'ownerReferences': [{'apiVersion': 'v1', 'kind': 'Pod', 'name': '%1$s', 'uid': '%1$s', 'controller': true}]},
         'spec': {'devices': {'requests': [{'name': 'gpu', 'exactly': {'deviceClassName': 'gpu'}}]}},
         'status': {'reservedFor': [{'resource': 'pods', 'name': '%1$s', 'uid': '%1$s'}], 'allocation': {
           'devices': {'results': [{'request': 'gpu', 'driver': 'gpu.example.com', 'pool': '%2$s', 'device': '%3$s'}]},
           'nodeSelector': {'nodeSelectorTerms': [{'matchFields': [{'key': 'metadata.name', 'operator': 'In', 'values': ['%2$s']}]}]}}}}
        """.formatted(name, node, device)));
  }
}
