package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.GPU;
import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.berth.framework.Profile;
import io.berth.framework.cluster.ClusterEvents.Watch;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchFailure.Reason;
import io.berth.objects.internal.ModelJson;
import io.berth.objects.internal.state.ShortUids;
import io.berth.objects.internal.watches.ForwardingCluster;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.profile.DefaultProfile;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.WriteInterceptor.WriteDecision;
import io.berth.testkit.PodFixture;
import io.berth.testkit.RecordingMetrics;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Schedulers that follow each other with their state in a ConfigMap. The tests play the controllers and kubelets. */
final class HandoverScenarioTest {
  private static final ResourceKind<ConfigMap> CONFIG_MAPS = ResourceKind.of(ConfigMap.class);

  private final VirtualTime time = VirtualTime.create();
  private int writes;
  private boolean dropsWrites;
  private boolean delaysWrites;
  private boolean failsReads;
  /** True if a new leader finds the form of a large state. */
  private boolean isLarge;
  private final InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).kind(KaiQueue.KIND).kind(KaiPodGroup.KIND)
      .kind(CONFIG_MAPS).writeInterceptor(request -> {
        boolean isState = request.name().equals("state") && request.verb() != Verb.GET;
        writes += isState ? 1 : 0;
        if (failsReads && request.name().equals("state")) {
          return new WriteDecision.Fail("unavailable");
        }
        if (isState && delaysWrites) {
          return new WriteDecision.Late(Duration.ofSeconds(3), Duration.ZERO);
        }
        return isState && dropsWrites ? new WriteDecision.Fail("killed") : WriteDecision.PROCEED;
      }).build();
  private final Map<String, Object> fairShare = new HashMap<>(Map.of("reclaimPolicy", "leastLostWork"));
  private final Map<String, Object> backfill = new HashMap<>(Map.of("holdAfter", "24h", "replicaHold", "2m"));
  private RecordingMetrics metrics = new RecordingMetrics();
  private final List<Scheduler> schedulers = new ArrayList<>();
  private WatchFailure.@Nullable Reason failureOfJobSets;
  private Runnable listJobSets = () -> {};

  private void standBy() {
    metrics = new RecordingMetrics();
    Profile profile = DefaultProfile.profile().toBuilder().disable(PrioritySort.NAME).enable(QueueCapacity.NAME, QueueCapacity.factory())
        .enable(FairShare.NAME, FairShareSettings.kai(fairShare)).enable(KaiPodGroups.NAME, KaiPodGroups.factory())
        .enable(Backfill.NAME, Backfill.factory(backfill)).build();
    Scheduler scheduler = Scheduler.builder().cluster(new FailingJobSets()).profile(profile).metrics(metrics).strict()
        .storedState("default", "state").singleThreaded(time, time.executor()).build();
    schedulers.add(scheduler);
    scheduler.startStandby();
    time.advance(Duration.ofSeconds(2));
  }

  private final class FailingJobSets extends ForwardingCluster {
    FailingJobSets() {
      super(cluster);
    }

    @Override
    public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
      if (failureOfJobSets == null || !kind.kind().equals("JobSet")) {
        return cluster.watch(kind, sink);
      }
      sink.interrupted(new WatchFailure(kind, failureOfJobSets, ""));
      listJobSets = () -> cluster.watch(kind, sink);
      return () -> {};
    }
  }

  private void lead() {
    if (schedulers.isEmpty()) {
      standBy();
    }
    if (isLarge && !cluster.list(CONFIG_MAPS).isEmpty()) {
      rewriteAsLargeState();
    }
    schedulers.get(0).start();
    time.advance(Duration.ofSeconds(5));
  }

  private void rewriteAsLargeState() {
    ConfigMap stored = cluster.list(CONFIG_MAPS).getFirst();
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      ObjectNode state = (ObjectNode) ModelJson.shared().readTree(storedText());
      ObjectNode parts = state.withObjectProperty("parts");
      for (String name : List.of("jobs", "evictions", "protections")) {
        if (parts.remove(name) instanceof ArrayNode entries) {
          String text = entries.toString();
          for (Pod pod : cluster.list(ResourceKind.PODS)) {
            text = text.replace(pod.getMetadata().getUid(), ShortUids.of(pod.getMetadata().getUid()));
          }
          parts.putObject(name + ".columns").put("count", entries.size()).set("values", ModelJson.shared().readTree(text));
        }
      }
      out.write(ModelJson.shared().writeValueAsBytes(state));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    cluster.update(stored.edit().addToBinaryData("state.json.gz", Base64.getEncoder().encodeToString(bytes.toByteArray())).build());
  }

  @Tag("slow")
  @Test
  void aLargeStateKeepsTheAgeAndTheReclaimsOfAJob() {
    isLarge = true;
    aReclaimedJobKeepsItsPlaceAndEightMinutesOfProtection(Moment.AFTER_THE_REPLACEMENT, true, -1);
  }

  @Test
  void aLargeStateKeepsTheProtectionOfAReplacement() {
    isLarge = true;
    aReplacementIsNotReclaimedUnlessTheDemandChangesBetweenTheLeaders("nothing");
  }

  private void stop() {
    schedulers.remove(0).close();
    time.advance(Duration.ZERO);
  }

  private void kill() {
    dropsWrites = true;
    stop();
    dropsWrites = false;
  }

  /** Starts a leader on one node with two GPUs, which are the quota of the queue "owner". */
  private void begin(int limitOfGuest) {
    cluster.createAll(List.of(node("n").cpu("8").resource(GPU, "2").obj(), queue("owner", "", 2),
        queue("guest", "", 0).withLimit("gpu", limitOfGuest)));
    lead();
  }

  private void add(PodFixture... pods) {
    Stream.of(pods).forEach(pod -> cluster.create(pod.terminationGracePeriodSeconds(30).obj()));
    time.advance(Duration.ofSeconds(5));
  }

  private void remove(String pod) {
    cluster.remove(cluster.pod(pod));
    time.advance(SETTLE);
  }

  private List<String> running() {
    return cluster.list(ResourceKind.PODS).stream().filter(pod -> pod.getSpec().getNodeName() != null && !pod.isMarkedForDeletion())
        .map(pod -> pod.getMetadata().getName()).toList();
  }

  private static PodFixture ofJob(String name) {
    return in("guest", name, 2).uid("uid-of-" + name).restartPolicy("Never")
        .ownerReference("batch/v1", "Job", name.replaceFirst("-.*", ""));
  }

  @Test
  void aSchedulerIsNotClosedBeforeItsLastWriteHasEnded() {
    begin(-1);
    add(ofJob("old-0"));
    cluster.create(in("owner", "first", 2).obj());
    var closed = schedulers.get(0).closed().toCompletableFuture();
    delaysWrites = true;
    time.advance(Duration.ofSeconds(1));
    stop();

    assertThat(closed).isNotDone();
    time.advance(Duration.ofSeconds(10));
    assertThat(closed).isCompleted();
  }

  enum Moment { BEFORE_THE_WRITE, BEFORE_THE_REPLACEMENT, AFTER_THE_REPLACEMENT }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"BEFORE_THE_WRITE, false, -1", "BEFORE_THE_REPLACEMENT, false, -1", "AFTER_THE_REPLACEMENT, false, -1",
    "BEFORE_THE_REPLACEMENT, true, -1", "AFTER_THE_REPLACEMENT, true, 2", "AFTER_THE_REPLACEMENT, false, 2"})
  void aReclaimedJobKeepsItsPlaceAndEightMinutesOfProtection(Moment killed, boolean withStandby, int limit) {
    begin(limit);
    if (withStandby) {
      standBy();
    }
    add(ofJob("old-0"));
    add(ofJob("young-0"));
    dropsWrites = killed == Moment.BEFORE_THE_WRITE;
    add(in("owner", "first", 2));
    if (killed == Moment.AFTER_THE_REPLACEMENT) {
      add(ofJob("old-1"));
      kill();
    } else {
      kill();
      add(ofJob("old-1"));
    }
    lead();
    remove("old-0");
    remove("first");
    kill();
    lead();

    add(in("owner", "second", 2));
    time.advance(ofMinutes(7));
    assertThat(running()).containsExactly("old-1");
    time.advance(ofMinutes(1));
    assertThat(running()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "pods", "queues"})
  void aReplacementIsNotReclaimedUnlessTheDemandChangesBetweenTheLeaders(String changed) {
    fairShare.clear();
    cluster.createAll(List.of(node("m").cpu("8").label("disk", "ssd").resource(GPU, "2").obj().edit().editOrNewSpec()
        .addNewTaint().withKey("new").withEffect("NoSchedule").endTaint().endSpec().build(), queue("third", "", 2)));
    begin(-1);
    add(ofJob("old-0"), in("third", "picky", 2).nodeSelector("disk", "ssd"));
    add(in("owner", "first", 2));
    cluster.create(ofJob("old-1").terminationGracePeriodSeconds(30).obj().edit().editSpec().addNewToleration().withOperator("Exists")
        .endToleration().endSpec().build());
    remove("old-0");
    kill();
    cluster.update(cluster.pod("picky").edit().editSpec().addNewToleration().withOperator("Exists").endToleration().endSpec().build());
    if (changed.equals("pods")) {
      add(in("guest", "more", 1));
    } else if (changed.equals("queues")) {
      cluster.update(queue("third", "", 3));
    }
    lead();

    assertThat(cluster.pod("old-1").isMarkedForDeletion()).isEqualTo(!changed.equals("nothing"));
  }

  private static PodFixture member(String name) {
    return pod(name).annotation(KaiPodGroup.ANNOTATION, "gang").request(GPU, "1");
  }

  private void beginWithGang() {
    begin(-1);
    cluster.create(KaiPodGroup.of("default", "gang", "owner").withMinMember(2));
    cluster.create(member("g0").terminationGracePeriodSeconds(30).obj().edit().editSpec().editFirstContainer().addNewEnv().withName("TOKEN")
        .withValue("secret").endEnv()
        .withArgs("secret").endContainer().endSpec().build());
    add(member("g1"));
    add(in("guest", "small", 1));
  }

  @Test
  void aLostMembersRoomIsHeldUntilTheSameTimeAndItsSecretsAreNotStored() throws IOException {
    beginWithGang();
    remove("g0");
    time.advance(ofMinutes(1));
    kill();
    lead();

    assertThat(running()).containsExactly("g1");
    assertThat(storedText()).contains("g0").doesNotContain("secret");
    time.advance(ofMinutes(1));
    assertThat(running()).contains("small");
  }

  private String storedText() throws IOException {
    byte[] bytes = Base64.getDecoder().decode(cluster.list(CONFIG_MAPS).get(0).getBinaryData().get("state.json.gz"));
    try (var in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void aStandbyHoldsTheRoomOfAMemberThatIsLostBetweenTheLeaders() {
    beginWithGang();
    standBy();
    kill();
    remove("g0");
    lead();
    add(member("g2"));

    assertThat(running()).containsExactly("g1", "g2");
    assertThat(cluster.pod("small").isMarkedForDeletion()).isFalse();
  }

  @Test
  void aNewSchedulerHoldsTheRoomOfAMemberThatIsTerminating() {
    beginWithGang();
    kill();
    cluster.delete(cluster.pod("g0"));
    lead();
    remove("g0");

    assertThat(running()).containsExactly("g1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeletedQueueKeepsItsTenMinutes(boolean betweenLeaders) {
    begin(-1);
    add(ofJob("job"));
    if (betweenLeaders) {
      kill();
    }
    cluster.remove(queue("guest", "", 0));
    lead();
    add(in("owner", "owner", 2));
    time.advance(ofMinutes(9));
    kill();
    lead();

    assertThat(running()).containsExactly("job");
    time.advance(ofMinutes(1));
    assertThat(running()).isEmpty();
  }

  /** The pod "set" fills the guest's limit of one GPU. Only its JobSet names the queue. */
  private void beginWithJobSet() {
    cluster.register(new ResourceKind<>("jobset.x-k8s.io", "v1alpha2", "jobsets", "JobSet", true, GenericKubernetesResource.class));
    cluster.create(new GenericKubernetesResourceBuilder().withApiVersion("jobset.x-k8s.io/v1alpha2").withKind("JobSet").withNewMetadata()
        .withNamespace("default").withName("set").withUid("set").addToLabels("kai.scheduler/queue", "guest").endMetadata().build());
    cluster.create(queue("other", "", 0).withLimit("gpu", 1));
    begin(1);
    add(pod("set").uid("uid-of-pod").request(GPU, "1").ownerReference("jobset.x-k8s.io/v1alpha2", "JobSet", "set"));
    add(in("guest", "next", 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReleasedPodStaysInItsQueue(boolean largeState) {
    isLarge = largeState;
    beginWithJobSet();
    cluster.update(cluster.pod("set").edit().editMetadata().withOwnerReferences().endMetadata().build());
    time.advance(SETTLE);
    for (int i = 0; i < 2; i++) {
      kill();
      lead();
    }

    assertThat(running()).containsExactly("set");
  }

  @ParameterizedTest
  @EnumSource(names = {"ERROR", "FORBIDDEN"})
  void aPodWhoseOwnerCannotBeListedStaysInItsQueue(WatchFailure.Reason reason) {
    beginWithJobSet();
    stop();
    failureOfJobSets = reason;
    lead();
    add(in("other", "other", 1));

    assertThat(running()).containsExactlyInAnyOrder("set", "other");
    assertThat(schedulers.get(0).watchFailures()).map(failure -> failure.kind().kind()).containsExactly("JobSet");
    assertThat(cluster.events()).noneMatch(event -> event.reason().equals("OwnerLost"));
  }

  @Test
  void aPodWhoseQueueWasNotStoredCountsAgainstEveryLimitUntilItsOwnerIsListed() {
    beginWithJobSet();
    kill();
    failureOfJobSets = WatchFailure.Reason.ERROR;
    lead();
    add(in("other", "other", 1));
    assertThat(running()).containsExactly("set");
    assertThat(cluster.pod("other").getStatus().getConditions().toString()).contains("until the API server can list jobsets");

    listJobSets.run();
    time.advance(SETTLE);
    assertThat(running()).containsExactlyInAnyOrder("set", "other");
  }

  /** The pod runs for 80 minutes. Of those, the time up to five minutes after the last write counts. */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, 10h, 64", "true, 10h, 60", "false, 20h, 64"})
  void anIdleClusterWritesItsUsageEveryFiveMinutesAndAtAStop(boolean killed, String nextWindow, double minutesKept) {
    fairShare.put("usageWindow", "10h");
    begin(-1);
    time.advance(ofMinutes(60));
    add(ofJob("job"));
    writes = 0;
    time.advance(ofMinutes(59));
    assertThat(writes).isEqualTo(11);
    dropsWrites = killed;
    stop();
    time.advance(ofMinutes(21));
    fairShare.put("usageWindow", nextWindow);
    lead();

    assertThat(metrics.value("queue_gpu_usage", "guest")).isCloseTo(minutesKept / (60 + minutesKept), within(0.002));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aKillLosesNoUsageSinceTheLastChangeOfAllocation(boolean jobEnds) {
    fairShare.put("usageWindow", "10m");
    begin(-1);
    time.advance(ofMinutes(11));
    cluster.create(ofJob("job").obj());
    time.advance(ofMinutes(2));
    if (jobEnds) {
      cluster.remove(cluster.pod("job"));
    }
    time.advance(Duration.ofSeconds(2));
    writes = 0;
    time.advance(Duration.ofSeconds(111));
    assertThat(writes).isZero();
    kill();
    lead();

    assertThat(metrics.value("queue_gpu_usage", "guest")).isCloseTo(jobEnds ? 0.2 : 0.4, within(0.02));
  }

  @Test
  void aLateReadKeepsAGangsNewNodeAgain() {
    backfill.put("newNodeHold", "10m");
    cluster.createAll(List.of(queue("owner", "", 2), KaiPodGroup.of("default", "gang", "owner").withMinMember(2)));
    lead();
    add(member("g0"), member("g1"));
    cluster.createAll(List.of(node("starting").cpu("8").obj(), node("started").cpu("8").resource(GPU, "1").obj()));
    time.advance(SETTLE);
    kill();
    failsReads = true;
    lead();
    time.advance(Duration.ofSeconds(10));
    add(in("owner", "huge", 2));
    failsReads = false;
    time.advance(ofMinutes(6)); // "huge" is retried after five minutes, with no event that would cause a review

    add(in("owner", "small", 1));
    assertThat(running()).isEmpty();
    time.advance(ofMinutes(4));
    assertThat(running()).containsExactly("small");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReclaimBeforeALateReadStillProtectsItsVictimsReplacement(boolean withStandby) {
    begin(-1);
    if (withStandby) {
      standBy();
    }
    add(ofJob("old-0"));
    kill();
    failsReads = true;
    lead();
    time.advance(Duration.ofSeconds(10));
    add(in("owner", "first", 2));
    remove("old-0");
    add(ofJob("old-1"));
    assertThat(metrics.value("berth_stored_state_up")).isZero();
    failsReads = false;
    time.advance(ofMinutes(1));
    assertThat(metrics.value("berth_stored_state_up")).isOne();
    remove("first");

    add(in("owner", "second", 2));
    time.advance(ofMinutes(3));
    assertThat(running()).containsExactly("old-1");
  }

  @ParameterizedTest
  @CsvSource({"true, false, true", "false, true, true", "false, false, false"})
  void aReplicaKeepsItsRoomThroughARestart(boolean isStored, boolean withStandby, boolean isGone) {
    begin(-1);
    if (withStandby) {
      standBy();
    }
    cluster.create(new StatefulSetBuilder().withNewMetadata().withNamespace("default").withName("llm").endMetadata()
        .withNewSpec().withReplicas(1).endSpec().build());
    PodFixture replica = in("owner", "llm-0", 2).ownerReference("apps/v1", "StatefulSet", "llm");
    add(replica);
    add(ofJob("guest-0"));
    dropsWrites = !isStored;
    cluster.delete(requireNonNull(cluster.pod("llm-0")));
    time.advance(Duration.ofSeconds(5));
    if (isGone) {
      remove("llm-0");
    }

    kill();
    lead();
    if (!isGone) {
      remove("llm-0");
    }
    assertThat(running()).isEmpty();
    add(replica.uid("new"));
    assertThat(running()).containsExactly("llm-0");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, 20", "true, 12"})
  void restartsNeitherEndNorRenewTheWaitForAController(boolean recoversAfterTenMinutes, int end) {
    begin(-1);
    StatefulSet set = cluster.create(new StatefulSetBuilder().withNewMetadata().withNamespace("default").withName("llm").endMetadata()
        .withNewSpec().withReplicas(1).endSpec().withNewStatus().withReplicas(0).endStatus().build());
    add(in("owner", "llm-0", 2).ownerReference("apps/v1", "StatefulSet", "llm").terminationGracePeriodSeconds(3600));
    add(ofJob("guest-0"));
    cluster.delete(requireNonNull(cluster.pod("llm-0")));
    time.advance(Duration.ofMinutes(1));
    Instant gone = time.now();
    remove("llm-0");

    for (int minute : List.of(5, 10, end - 1)) {
      time.runUntil(gone.plus(Duration.ofMinutes(minute)));
      kill();
      lead();
      assertThat(running()).isEmpty();
      if (recoversAfterTenMinutes && minute == 10) {
        cluster.update(set.edit().editStatus().withReplicas(1).withReadyReplicas(1).endStatus().build());
      }
    }
    time.runUntil(gone.plus(Duration.ofMinutes(end)).plusSeconds(30));

    assertThat(running()).containsExactly("guest-0");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"1, true", "1, false", "2, true", "2, false"})
  void aRestartKeepsTheRoomOfADeploymentsPodThatComesAfterItsSibling(int oldSize, boolean isSiblingStored) {
    begin(-1);
    createDeployment(2);
    List<String> old = List.of("old-0", "old-1").subList(0, 2 / oldSize);
    old.forEach(name -> add(ofDeployment(name, oldSize)));
    add(in("guest", "guest", 1));
    old.forEach(name -> cluster.delete(requireNonNull(cluster.pod(name))));
    old.forEach(this::remove);
    time.advance(Duration.ofSeconds(20));
    dropsWrites = !isSiblingStored;
    add(ofDeployment("new-0", 1));
    time.advance(Duration.ofSeconds(20));

    kill();
    lead();
    add(ofDeployment("new-1", 1));

    assertThat(running()).containsExactly("new-0", "new-1");
  }

  @Tag("slow")
  @Test
  void aStandbyDoesNotHoldANodeAgainThatAReplicaHasGivenUp() {
    begin(-1);
    standBy();
    createDeployment(1);
    add(ofDeployment("old", 2));
    setCordoned(true);
    cluster.delete(requireNonNull(cluster.pod("old")));
    add(ofDeployment("new", 2));

    kill();
    setCordoned(false);
    lead();
    time.advance(Duration.ofSeconds(15));

    assertThat(metrics.value("berth_held_gpus", "missing_members")).isZero();
    remove("old");
    assertThat(running()).containsExactly("new");
  }

  private void setCordoned(boolean isCordoned) {
    cluster.update(cluster.list(ResourceKind.NODES).get(0).edit().editOrNewSpec().withUnschedulable(isCordoned).endSpec().build());
  }

  private void createDeployment(int replicas) {
    cluster.create(new ReplicaSetBuilder().withNewMetadata().withNamespace("default").withName("llm-v1")
        .addNewOwnerReference().withApiVersion("apps/v1").withKind("Deployment").withName("llm").withUid("llm").withController(true)
        .endOwnerReference().endMetadata().withNewSpec().withReplicas(replicas).endSpec().build());
  }

  private static PodFixture ofDeployment(String name, int gpus) {
    return in("owner", name, gpus).ownerReference("apps/v1", "ReplicaSet", "llm-v1");
  }

  @Test
  void aResumedRequestThatOnlyWaitsLeavesAReplicaItsRoom() {
    begin(-1);
    cluster.create(new StatefulSetBuilder().withNewMetadata().withNamespace("default").withName("llm").endMetadata()
        .withNewSpec().withReplicas(1).endSpec().build());
    PodFixture replica = in("owner", "llm-0", 1).ownerReference("apps/v1", "StatefulSet", "llm");
    add(replica, in("guest", "slow", 1));
    cluster.delete(requireNonNull(cluster.pod("slow")));
    add(in("guest", "next", 1));
    assertThat(requireNonNull(cluster.pod("next")).getStatus().getNominatedNodeName()).isEqualTo("n");

    kill();
    lead();
    cluster.delete(requireNonNull(cluster.pod("llm-0")));
    remove("llm-0");
    add(replica.uid("new"));

    assertThat(running()).containsExactly("llm-0");
  }
}
