package io.berth.resize.admission;

import static io.berth.resize.admission.ResizePods.allocated;
import static io.berth.resize.admission.ResizePods.container;
import static io.berth.resize.admission.ResizePods.pending;
import static io.berth.resize.admission.ResizePods.resized;
import static io.berth.resize.admission.ResizePods.running;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.RequestRule;
import io.berth.objects.internal.ModelJson;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.Breach;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ResizeAdmissionTest {
  private static final KaiQueue PARENT = KaiQueue.of("parent", "");
  private static final KaiQueue LEAF = KaiQueue.of("leaf", "parent");

  private final QueueAccounting accounting = new QueueAccounting();
  private EffectiveRequests rule = EffectiveRequests.perContainer();
  private ResizePolicy policy = ResizePolicy.defaults();

  @BeforeEach
  void createQueuesAndGroups() {
    given(PARENT, LEAF, KaiPodGroup.of("ns", "train", "leaf"), KaiPodGroup.of("ns", "serve", "leaf").withPreemptibility("non-preemptible"));
  }

  @Test
  void growthUpToTheLimitPassesAndOneMillicoreMoreIsDenied() {
    given(LEAF.withLimit("cpu", 4000), running("other", "train", "1"));
    Pod pod = running("a", "train", "1");

    assertThat(resize(pod, "3")).hasToString("allowed (Fits)");
    assertThat(resize(pod, "3001m").message()).isEqualTo("resize refused for pod ns/a (PodGroup train): CPU of queue leaf: "
        + "Allocated 2000m + delta 2001m = 4001m exceeds limit 4000m. For the whole pod, at most CPU 3000m passes");
  }

  /** KAI's isAllocatedPod also goes by the phase alone. */
  @Test
  void aTerminatingPodIsChargedUntilItIsGone() {
    given(LEAF.withLimit("cpu", 4000),
        running("lost", "train", "2").edit().editMetadata().withDeletionTimestamp("2020-01-01T00:00:00Z").endMetadata().build());

    assertThat(resize(running("a", "train", "1"), "3").reason()).isEqualTo("OverLimit");
  }

  @Test
  void listsBreachesFromLeafToRootLimitFirstCpuFirst() {
    given(PARENT.withLimit("cpu", 2000), LEAF.withLimit("cpu", 3000).withLimit("memory", 2000).withQuota("cpu", 2500));

    assertThat(resize(running("a", "serve", "1/1G"), "4/3G").message()).containsSubsequence(
        "CPU of queue leaf: Allocated ",
        "memory of queue leaf: Allocated 1000000000 + delta 2000000000 = 3000000000 exceeds limit 2000000000",
        "CPU of queue leaf: AllocatedNonPreemptible 1000m", "quota 2500m",
        "CPU of queue parent", "at most CPU 2000m and memory 2000000000 passes");
  }

  @Test
  void quotaBindsNonPreemptiblePodsOnly() {
    given(LEAF.withQuota("cpu", 4000));

    assertThat(resize(running("a", "serve", "3"), "5").reason()).isEqualTo("NonPreemptibleOverQuota");
    assertThat(resize(running("b", "train", "3"), "5").allowed()).isTrue();
    assertThat(resize(running("a", "serve", "3"), "4").allowed()).isTrue();
  }

  @Test
  void quotaBindsOnlyTheCorePodsOfASemiPreemptibleGroup() {
    given(LEAF.withQuota("cpu", 1000), KaiPodGroup.of("ns", "semi", "leaf").withPreemptibility("semi-preemptible").withCorePods("core"));

    assertThat(resize(running("core", "semi", "1"), "2").allowed()).isFalse();
    assertThat(resize(running("extra", "semi", "1"), "2").allowed()).isTrue();
  }

  @Test
  void unknownPreemptibilitySkipsTheQuotaWithAWarning() {
    given(LEAF.withQuota("cpu", 1000), KaiPodGroup.of("ns", "odd", "leaf").withPreemptibility("sometimes"));

    assertAllowedWithWarning(resize(running("a", "odd", "1"), "2"), "treated as preemptible");
  }

  @ParameterizedTest
  @EnumSource(RequestRule.class)
  void inheritedInfeasibleConditionCountsForTheOldPodOnly(RequestRule requestRule) {
    rule = requestRule.requests(FeatureGates.defaults());
    given(LEAF.withLimit("cpu", 5000));

    ResizeDecision decision = resize(pending(resized(running("a", "train", "2"), "4"), "Infeasible"), "8");

    assertThat(decision.allowed()).isFalse();
    assertThat(decision.delta()).isEqualTo(QueueAmounts.of(6000, 0));
  }

  @Test
  void takingBackOnlyTheInfeasiblePartIsGrowthOfTheRestExceptByKaisRule() {
    given(LEAF.withLimit("cpu", 4000), running("other", "train", "3"));
    Pod pod = pending(resized(running("a", "train", "1/1Gi"), "4/100Gi"), "Infeasible");

    assertThat(resize(pod, "4/1Gi").message()).contains("delta 3000m", "was infeasible", "CPU 1000m passes");
    assertThat(resize(pod, "1/1Gi").allowed()).isTrue();
    assertThat(resize(pod, "4000m/102400Mi").reason()).isEqualTo("NoGrowth");

    policy = policy.withDeltaRule(DeltaRule.KAI);
    assertThat(resize(pod, "4/1Gi").allowed()).isTrue();
    assertThat(resize(pod, "5/100Gi").delta()).isEqualTo(QueueAmounts.of(4000, 0));
  }

  @Test
  void aDeferredTargetIsAlreadyHeld() {
    given(LEAF.withLimit("cpu", 4000));
    Pod pod = pending(resized(running("a", "train", "1"), "4"), "Deferred");

    assertThat(resize(pod, "3").allowed()).isTrue();
    assertThat(resize(pod, "5").delta()).isEqualTo(QueueAmounts.of(1000, 0));
  }

  @Test
  void aLimitLoweredBelowUsageIsReportedAndBlocksOnlyGrowthOfThatResource() {
    given(running("other", "train", "8"), LEAF.withLimit("cpu", 10_000));
    Pod pod = running("a", "train", "4");
    Pod relabelled = pod.edit().editMetadata().addToLabels("a", "b").endMetadata().build();
    relabelled.getSpec().getContainers().get(0).getResources().setLimits(Map.of("cpu", new Quantity("99")));

    assertThat(resize(pod, "4001m").allowed()).isFalse();
    assertAllowedWithWarning(resize(pod, "3"), "queue leaf is already over its CPU limit (Allocated 12000m of 10000m)");
    assertThat(review(pod, relabelled).allowed()).isTrue();
    assertThat(resize(pod, "3/2Gi").allowed()).isTrue();

    given(LEAF.withLimit("cpu", 10_000).withLimit("memory", 2148));
    assertThat(resize(pod, "3/2Gi").breaches()).extracting(Breach::resource).containsExactly(QueueResource.MEMORY);
  }

  @Test
  void movingCpuBetweenContainersPassesInAFullQueueAndPerContainerRaisesWhatThePodHolds() {
    given(LEAF.withLimit("cpu", 4000));
    Pod pod = running("a", "train", "2", "2");
    Pod moving = resized(pod, "1", "3");

    assertAllowedWithWarning(review(pod, moving), "until the kubelet has resized all containers");
    assertThat(resize(pod, "1", "4").message()).contains("delta 2000m", "A shrinking container counts at its old size");
    assertThat(resize(moving, "2", "3").allowed()).isFalse();

    rule = EffectiveRequests.upstream();
    assertThat(review(pod, moving)).hasToString("allowed (NoGrowth)");
    assertThat(resize(moving, "2", "3").allowed()).isFalse();
  }

  @Test
  void aSecondResizeCannotKeepWhatAMoveBetweenContainersIsAboutToGiveBack() {
    given(LEAF.withLimit("cpu", 9000));
    Pod moving = resized(running("a", "train", "4", "4"), "1", "7");

    assertThat(resize(moving, "4", "7").message()).isEqualTo("resize refused for pod ns/a (PodGroup train): CPU of queue leaf: "
        + "Allocated 8000m + delta 3000m = 11000m exceeds limit 9000m. The pod counts at the size that its previous resize asked for. "
        + "For the whole pod, at most CPU 9000m passes");
    assertThat(resize(moving, "5", "7").message()).endsWith("at most CPU 9000m passes");
    assertThat(Stream.of(resize(moving, "2", "7"), resize(moving, "7", "1"), resize(moving, "4", "4"), resize(moving, "1", "6")))
        .allMatch(ResizeDecision::allowed);
  }

  @Test
  void aSecondResizeCannotPassTheQuotaOrStrictModeEither() {
    given(LEAF.withQuota("cpu", 8000).withLimit("cpu", 99_000));
    assertThat(resize(resized(running("a", "serve", "4", "4"), "1", "7"), "4", "7").reason()).isEqualTo("NonPreemptibleOverQuota");

    policy = policy.withBlockUpsizeOnBoundedQueues(true);
    Pod moving = resized(running("a", "train", "4", "4"), "1", "7");
    assertThat(resize(moving, "4", "7").reason()).isEqualTo("BoundedQueue");
    assertThat(resize(moving, "7", "1").allowed()).isTrue();
  }

  @Test
  void aShrinkThatIsNotAppliedYetCanBeTakenBackUpToTheLimit() {
    Pod shrinking = resized(running("a", "train", "4"), "2");

    given(LEAF.withLimit("cpu", 4000));
    assertThat(resize(shrinking, "4")).hasToString("allowed (NoGrowth)");
    given(LEAF.withLimit("cpu", 3000));
    assertThat(resize(shrinking, "4").allowed()).isFalse();
    assertThat(resize(shrinking, "3").allowed()).isTrue();
  }

  @Test
  void anInfeasibleResizeCanReturnToItsAllocationButNotKeepTheExcessOfAMove() {
    given(LEAF.withLimit("cpu", 8000));
    Pod moving = allocated(resized(running("a", "train", "4", "4"), "1", "7"));
    Pod infeasible = pending(resized(moving, "1/999Gi", "1"), "Infeasible");

    assertThat(resize(infeasible, "4", "7").allowed()).isFalse();
    given(LEAF.withLimit("cpu", 1000));
    assertThat(resize(infeasible, "1", "7").allowed()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"extraNodeAllocatableResources\": [{\"containerName\": \"\", \"requests\": {\"cpu\": \"4\"}}]",
    "\"nodeAllocatableResourceClaimStatuses\": [{\"mapping\": [{\"name\": \"cpu\", \"quantity\": \"4\"}]}]"})
  void theCpusOfClaimsCountInBothFormsOfTheStatus(String claims) {
    rule = RequestRule.PER_CONTAINER.requests(FeatureGates.defaults().with(FeatureGates.DRA_NODE_ALLOCATABLE_RESOURCES, true));
    given(LEAF.withLimit("cpu", 6000));
    Pod pod = running("a", "train", "1");
    pod.setStatus(ModelJson.shared().readValue("{" + claims + "}", PodStatus.class));

    assertThat(resize(pod, "2").allowed()).isTrue();
    assertThat(resize(pod, "5").message()).contains("Allocated 5000m + delta 4000m");
  }

  @Test
  void anAddedContainerIsGrowth() {
    given(LEAF.withLimit("cpu", 4000));
    Pod pod = running("a", "train", "3");

    assertThat(resize(pod, "3", "1").allowed()).isTrue();
    assertThat(resize(pod, "3", "2").allowed()).isFalse();
  }

  @Test
  void initPeakOverheadAndPodLevelRequestsArePartOfTheDelta() {
    Pod pod = running("a", "train", "1").edit().editSpec()
        .addToInitContainers(container("init", "10")).addToOverhead("cpu", new Quantity("250m")).endSpec().build();
    Pod podLevel = pod.edit().editSpec().withResources(container("pod", "12").getResources()).endSpec().build();

    assertThat(resize(pod, "2").delta()).isEqualTo(QueueAmounts.ZERO);
    assertThat(resize(pod, "11").delta()).isEqualTo(QueueAmounts.of(1000, 0));
    assertThat(review(pod, podLevel).delta()).isEqualTo(QueueAmounts.of(2000, 0));
  }

  @Test
  void amountsBeyond64BitsDoNotWrapAround() {
    given(LEAF.withLimit("cpu", 4000));

    assertThat(resize(running("a", "train", "1", "1"), "9E", "9E").message()).contains("= 18000000000000000000000m exceeds");
  }

  @Test
  void strictModeDeniesGrowthOfAResourceWithAFiniteLimitUnlessValidationIsOff() {
    policy = policy.withBlockUpsizeOnBoundedQueues(true);
    given(PARENT.withLimit("cpu", 20_000));
    Pod pod = running("a", "train", "5");

    assertThat(resize(pod, "6").message())
        .contains("ns/a (PodGroup train): CPU may not grow in queue parent, which has the finite limit 20000m", "CPU 5000m passes")
        .doesNotContain("Allocated");
    assertThat(resize(pod, "4/2Gi").allowed()).isTrue();

    policy = policy.withValidateQuota(false);
    assertThat(resize(pod, "99")).hasToString("allowed (ValidationOff)");
  }

  @Test
  void strictModeAppliesAFiniteQuotaToNonPreemptiblePodsOnly() {
    policy = policy.withBlockUpsizeOnBoundedQueues(true);
    given(LEAF.withQuota("cpu", 4000));

    assertThat(resize(running("a", "train", "1"), "2").allowed()).isTrue();
    assertThat(resize(running("b", "serve", "1"), "2").message()).containsSubsequence("non-preemptible CPU", "leaf", "quota 4000m");
  }

  @Test
  void podsThatCannotBeCheckedPassWithAWarning() {
    given(LEAF.withLimit("cpu", 0), KaiPodGroup.of("ns", "lost", "nowhere"), KaiPodGroup.of("ns", "free", ""));
    Pod unscheduled = running("a", "train", "1").edit().editSpec().withNodeName(null).endSpec().build();

    assertAllowedWithWarning(resize(unscheduled, "9"), "not scheduled yet");
    assertAllowedWithWarning(resize(running("a", "", "1"), "9"), "has no PodGroup");
    assertAllowedWithWarning(resize(running("a", "gone\n", "1"), "9"), "PodGroup gone? was not found");
    assertAllowedWithWarning(resize(running("a", "free", "1"), "9"), "names no queue");
    assertAllowedWithWarning(resize(running("a", "lost", "1"), "9"), "\"nowhere\" does not exist");
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "leaf"})
  void knownQueuesAreCheckedBelowAMissingAncestorAndOnACycle(String grandparent) {
    given(KaiQueue.of("parent", grandparent), LEAF.withLimit("cpu", 2000));
    Pod pod = running("a", "train", "1");

    assertAllowedWithWarning(resize(pod, "2"), "only the known queues were checked");
    assertThat(resize(pod, "3").allowed()).isFalse();
  }

  @Test
  void zeroIsABoundWhileNegativeValuesAndMissingResourcesAreNot() {
    Pod pod = running("a", "train", "1");
    KaiQueue bare = KaiQueue.of("parent", "");
    bare.setSpec(null);

    given(bare, LEAF.withLimit("cpu", -5));
    assertThat(resize(pod, "2")).hasToString("allowed (Fits)");
    given(LEAF.withLimit("cpu", 0));
    assertThat(resize(pod, "2").allowed()).isFalse();
  }

  @Test
  void growthOfAPodThatIsNotCountedPassesWithAWarning() {
    given(LEAF.withLimit("cpu", 4000));
    Pod pod = running("a", "train", "3");
    var admission = new ResizeAdmission(accounting, rule, policy);

    assertAllowedWithWarning(admission.review(pod, resized(pod, "7")), "pod ns/a is not counted in the usage of queue leaf");
    assertThat(admission.review(pod, resized(pod, "2")).warnings()).isEmpty();
    given(pod.edit().editSpec().withNodeName(null).endSpec().build());
    assertAllowedWithWarning(admission.review(pod, resized(pod, "7")), "put the running pods into the accounting");
    given(pod);
    assertThat(admission.review(pod, resized(pod, "7")).allowed()).isFalse();
  }

  private static void assertAllowedWithWarning(ResizeDecision decision, String warning) {
    assertThat(decision.allowed()).as(decision.toString()).isTrue();
    assertThat(decision.warnings()).singleElement().asString().contains(warning);
  }

  private void given(HasMetadata... objects) {
    Stream.of(objects).forEach(object -> accounting.put(object, rule));
  }

  private ResizeDecision resize(Pod pod, String... sizes) {
    return review(pod, resized(pod, sizes));
  }

  private ResizeDecision review(Pod old, Pod proposed) {
    given(old);
    return new ResizeAdmission(accounting, rule, policy).review(old, proposed);
  }
}
