package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.state.StateFormat;
import io.berth.objects.internal.state.StatePart;
import io.berth.objects.internal.state.StatePart.Rank;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.scheduler.internal.state.ConfigMapStorage;
import io.berth.simulator.KubeletOptions;
import io.berth.simulator.NodeFault;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Fixtures for jobs that do no work, on simulated kubelets. The queue {@code a} has a quota for all GPUs, and {@code b} has none. */
final class FailingJobStories {
  private static final String REMARK = "A job in its way cannot start";
  static final UnaryOperator<PodFixture> WRONG_IMAGE = failingWith("ImagePullBackOff");
  static final UnaryOperator<PodFixture> HEALTHY = UnaryOperator.identity();

  private FailingJobStories() {}

  /** Returns a cluster with this many nodes of eight GPUs. */
  static Scenario nodes(int count) {
    return nodes(count, queue("a", "", 8 * count));
  }

  static Scenario nodes(int count, KaiQueue a) {
    return cluster(FairShare.factory(), IntStream.range(0, count).map(_ -> 8).toArray()).using(Backfill.NAME, Backfill.factory())
        .kubelets(FailingJobStories::endless).with(a, queue("b", "", 0), KaiPodGroup.of("default", "g", "a").withMinMember(2));
  }

  static KubeletOptions endless(KubeletOptions options) {
    return options.withRunTime(_ -> Optional.empty());
  }

  private static UnaryOperator<PodFixture> failingWith(String reason) {
    return pod -> pod.annotation("berth.io/simulated-start-error", reason);
  }

  static PodFixture ofJob(String job, PodFixture pod) {
    return pod.restartPolicy("OnFailure").ownerReference("batch/v1", "Job", job);
  }

  static PodFixture member(int index) {
    return ofJob("train", in("a", "g" + index, 8).annotation(KaiPodGroup.ANNOTATION, "g"));
  }

  /** Returns two members, the second of which has the fault. */
  static PodFixture[] gang(int first, UnaryOperator<PodFixture> fault) {
    return new PodFixture[] {member(first), fault.apply(member(first + 1))};
  }

  static PodFixture single(String name) {
    return ofJob("typo", in("a", name, 8));
  }

  static PodFixture waiter() {
    return ofJob("waiter", in("b", "waiter", 8));
  }

  static Scenario besideWaiter(Scenario cluster, PodFixture... pods) {
    return cluster.arrives(pods).after(ofSeconds(5)).arrives(waiter());
  }

  static Pod stored(Stage stage, String name) {
    return requireNonNull(stage.cluster().pod(name));
  }

  static Instant now(Stage stage) {
    return stage.world().time().now();
  }

  static Consumer<Stage> status(String name, UnaryOperator<PodStatusBuilder> change) {
    return stage -> {
      Pod pod = stored(stage, name);
      stage.cluster().updateStatus(ResourceKind.PODS, pod.edit().withStatus(change.apply(pod.getStatus().edit()).build()).build());
    };
  }

  static Consumer<Stage> remark(String pod, boolean isGiven) {
    return stage -> assertThat(stored(stage, pod).getStatus().getConditions()).singleElement()
        .satisfies(condition -> assertThat(condition.getMessage().contains(REMARK)).as(condition.getMessage()).isEqualTo(isGiven));
  }

  static Scenario withoutSandboxes(Scenario cluster) {
    return cluster.when("n1 breaks", stage -> stage.breakNode("n1", NodeFault.noSandbox()));
  }

  static Consumer<Stage> succeeds(String pod) {
    return status(pod, status -> status.withPhase("Succeeded"));
  }

  static Scenario inSecondRound(PodFixture... round) {
    return besideWaiter(nodes(2).arrives(gang(0, HEALTHY)).after(ofMinutes(5))
        .when("the first round succeeds", succeeds("g0").andThen(succeeds("g1"))), round);
  }

  private static HasMetadata createOwner(Stage stage, String kind, String name, HasMetadata... owners) {
    stage.cluster()
        .register(new ResourceKind<>("ray.io", "v1", kind.toLowerCase(Locale.ROOT) + "s", kind, true, GenericKubernetesResource.class));
    return stage.cluster().create(new GenericKubernetesResourceBuilder().withApiVersion("ray.io/v1").withKind(kind).withNewMetadata()
        .withNamespace("default").withName(name).withUid(name).withOwnerReferences(references(owners)).endMetadata().build());
  }

  private static List<OwnerReference> references(HasMetadata... owners) {
    return Stream.of(owners).map(owner -> new OwnerReference(owner.getApiVersion(), null, true, owner.getKind(),
        owner.getMetadata().getName(), owner.getMetadata().getUid())).toList();
  }

  /** Creates a RayCluster with a wrong image below the named owner, and that owner if it is not among the existing ones. */
  static Consumer<Stage> rayCluster(int number, String kind, String name, Map<String, HasMetadata> existing) {
    return stage -> {
      HasMetadata top = existing.computeIfAbsent(name, _ -> createOwner(stage, kind, name));
      HasMetadata cluster = createOwner(stage, "RayCluster", "cluster-" + number, top);
      for (PodFixture pod : gang(2 * number, WRONG_IMAGE)) {
        stage.create(pod.zeroTerminationGracePeriod().obj().edit().editMetadata().withOwnerReferences(references(cluster)).endMetadata()
            .build());
      }
    };
  }

  static Consumer<Stage> upgradeWith(String part, Function<Stage, Map<String, String>> entry) {
    return stage -> {
      stage.crashScheduler();
      var _ = new ConfigMapStorage(stage.cluster(), "kube-system", "berth-state")
          .write(StateFormat.write(List.of(StatePart.of(part, Object.class, Rank.HISTORY).with(List.of(entry.apply(stage)))), _ -> {}));
      stage.startScheduler();
    };
  }
}
