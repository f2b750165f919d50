package io.berth.fit;

import static io.berth.fit.Samples.about;
import static io.berth.fit.Samples.gpuClass;
import static io.berth.fit.Samples.gpuHolder;
import static io.berth.fit.Samples.gpus;
import static io.berth.fit.Samples.headroom;
import static io.berth.fit.Samples.load;
import static io.berth.fit.Samples.newPod;
import static io.berth.fit.Samples.node;
import static io.berth.fit.Samples.oneGpu;
import static io.berth.fit.Samples.parse;
import static io.berth.fit.Samples.replicas;
import static io.berth.fit.Samples.template;
import static io.berth.fit.Samples.withGpu;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.profile.DefaultProfile;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.NodeAllocatableResource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class NewPodAdmissionTest {
  private static final String GPU = "nvidia.com/gpu";
  private static final Toleration OF_GPU = new Toleration("NoSchedule", GPU, "Exists", null, null);
  private static final Toleration BY_DEFAULT = new Toleration("NoExecute", "node.kubernetes.io/unreachable", "Exists", 300L, null);
  private static final Node TAINTED = node("g1", "8").edit().editOrNewSpec().addNewTaint("NoSchedule", GPU, null, "present").endSpec()
      .editStatus().addToAllocatable(GPU, new Quantity("4")).endStatus().build();
  private static final FitQuestion GPU_ROOM = headroom(pod("train").withoutUid().lim(GPU, "1"));

  private static ResourceQuota quota(String hard, String used) {
    return parse(ResourceQuota.class, "{'metadata': {'name': 'q'}, 'spec': {'hard': {" + hard + "}}, 'status': {'used': {" + used + "}}}");
  }

  @Test
  void aQuotaCountsRunningAndPendingPodsAndThoseOfTheQuestion() throws InterruptedException {
    try (var check = load(node("n1", "16"), quota("'cpu': 3", ""), pod("running").cpu("1").on("n1").obj(), pod("pending").cpu("1").obj())) {
      FitQuestion four = replicas(newPod("web", "1"), 4);

      assertThat(check.ask(four).fitting()).isEqualTo(1);
      assertThat(check.ask(four).reason().orElseThrow()).endsWith("exceeded quota: q, requested: cpu=1, used: cpu=3, limited: cpu=3");
      assertThat(check.ask(four.withoutPods(any -> true)).fitting()).isEqualTo(3);
      assertThat(check.ask(four.with(List.of(quota("'cpu': 4", "")))).fitting()).isEqualTo(2);
      assertThat(check.ask(headroom(newPod("web", "1"))).fitting()).isEqualTo(1);
      assertThat(check.ask(FitQuestion.ofReplicas("other", template(newPod("web", "1")), 4)).allFit()).isTrue();
    }
  }

  @Test
  void theStatusOfAQuotaCountsWhatTheCheckDoesNotWatch() throws InterruptedException {
    Job job = new JobBuilder().withNewMetadata().withName("j").endMetadata()
        .withNewSpec().withParallelism(4).withTemplate(template(newPod("worker", "1"))).endSpec().build();
    try (var check = load(node("n1", "16"), quota("'count/pods': 5, 'count/jobs.batch': 1", "'count/pods': 3, 'count/jobs.batch': 1"))) {
      FitAnswer answer = check.ask(FitQuestion.ofWorkload(job));

      assertThat(answer.fitting()).isEqualTo(2);
      assertThat(answer.doubts()).singleElement().asString().startsWith("whether Job j can be created: exceeded quota");
    }
  }

  @Test
  void anExistingPodPassesAQuotaThatWasLoweredSince() throws InterruptedException {
    Pod pending = pod("pending").cpu("2").obj();
    try (var check = load(node("n1", "16"), quota("'cpu': 1", ""), pending)) {
      assertThat(check.ask(FitQuestion.ofPods(List.of(pending))).allFit()).isTrue();
      assertThat(check.ask(about(pod("fixture").cpu("2"))).allFit()).isFalse();
    }
  }

  @Test
  void aQuotaOfDevicesCountsTheClaimsOfTemplates() throws InterruptedException {
    List<HasMetadata> holder = gpuHolder("old", "n1", "gpu-0");
    try (var check = load(node("n1", "16"), gpuClass(), gpus("n1", 8), oneGpu(), holder.get(0), holder.get(1),
        quota("'gpu.deviceclass.resource.k8s.io/devices': 3", ""))) {
      FitQuestion room = headroom(withGpu(newPod("train", "1")));

      assertThat(check.ask(room).fitting()).isEqualTo(2);
      assertThat(check.ask(room.withoutPods(any -> true)).fitting()).isEqualTo(3);
    }
  }

  @Test
  void aFixtureWithAUidRequestsItsLimits() throws InterruptedException {
    try (var check = load(node("n1", "4"))) {
      assertThat(check.ask(about(pod("a").lim("cpu", "3"), pod("b").lim("cpu", "3"), pod("c").lim("cpu", "3"))).fitting()).isEqualTo(1);
    }
  }

  private static Pod gpuUser(String name, Toleration... tolerations) {
    return pod(name).req(GPU, "1").on("g1").obj().edit().editSpec().withTolerations(tolerations).endSpec().build();
  }

  @Test
  void runningPodsShowWhetherAdmissionAddsTheTolerationOfAGpu() throws InterruptedException {
    Pod admitted = gpuUser("admitted", BY_DEFAULT, OF_GPU);
    try (var on = load(TAINTED, admitted); var off = load(TAINTED, admitted, gpuUser("without", BY_DEFAULT))) {
      assertThat(on.ask(GPU_ROOM).fitting()).isEqualTo(3);
      assertThat(off.ask(GPU_ROOM).fitting()).isZero();
      assertThat(off.ask(GPU_ROOM).doubts()).isEmpty();
    }
  }

  @Test
  void withoutProofTheAnswerNamesTheSwitchIfItWouldHelp() throws InterruptedException {
    List<HasMetadata> cluster = List.of(TAINTED, gpuUser("by-its-author", OF_GPU, BY_DEFAULT));
    FitCheck.Builder builder = FitCheck.builder().profile(DefaultProfile.profile());
    try (var unknown = builder.load(cluster); var on = builder.extendedResourceToleration(true).load(cluster)) {
      assertThat(unknown.ask(GPU_ROOM).fitting()).isZero();
      assertThat(unknown.ask(GPU_ROOM).doubts()).singleElement().asString().contains("3 would fit", "extendedResourceToleration()");
      assertThat(unknown.ask(about(pod("huge").withoutUid().lim(GPU, "8"))).doubts()).isEmpty();
      assertThat(on.ask(GPU_ROOM).fitting()).isEqualTo(3);
    }
  }

  @Test
  void aQuotaOfAnExtendedResourceCountsTheClaimsOfItsClass() throws InterruptedException {
    var named = gpuClass().edit().editOrNewSpec().withExtendedResourceName("example.com/gpu").endSpec().build();
    try (var check = load(node("n1", "16"), named, gpus("n1", 8), oneGpu(), quota("'requests.example.com/gpu': 3", ""))) {
      assertThat(check.ask(headroom(withGpu(newPod("train", "1")))).fitting()).isEqualTo(3);
    }
  }

  @Test
  void devicesThatTakeResourcesOfTheirNodePutAnAnswerInDoubt() throws InterruptedException {
    var slice = gpus("n1", 1);
    slice.getSpec().getDevices().get(0).setNodeAllocatableResources(Map.of("cpu", new NodeAllocatableResource()));
    try (var check = load(node("n1", "16"), slice)) {
      assertThat(check.ask(about(pod("a").cpu("1"))).doubts()).singleElement().asString().contains("nodeAllocatableResources");
    }
  }
}
