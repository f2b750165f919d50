package io.berth.app.internal.simulate.waiting;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.nodeWithClaims;
import static io.berth.app.internal.simulate.GpuStory.nodes;
import static io.berth.app.internal.simulate.GpuStory.notebook;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Situations in which the job {@code me} waits for one known cause. */
@Tag("queues")
class WaitReasonsScenarioTest {
  private static final String H100 = "kai.scheduler/node-pool: h100";
  private static final String T4 = "kai.scheduler/node-pool: t4";
  private static final String SLOW = "terminationGracePeriodSeconds: 600";
  private static final String ONE_RACK = "kai.scheduler/topology: racks, kai.scheduler/topology-required-placement: rack";
  private static final String APART_FROM_X = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
      + "[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: x}}}]}}";
  private static final String BUDGET =
      "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: x}, spec: {selector: {matchLabels: {app: x}}, maxUnavailable: 0}}";

  @TempDir private Path folder;

  private static Work me(int gpus) {
    return job("me", "a", gpus);
  }

  private static GpuStory lent(Work borrower) {
    return nodes(1).queue("a", 8).queue("b", 0).at("0s", borrower);
  }

  private static GpuStory protectedForAnHour() {
    return nodes(1).queue("a", 8).queue("b", 0, -1, "reclaimMinRuntime: 1h").at("0s", job("x", "b", 8).deadline(25_000)).at("1m", me(8));
  }

  private static GpuStory tooLarge() {
    return new GpuStory().node(4, "").node(4, "").queue("a", 8).at("0s", me(8));
  }

  private static GpuStory turnAfter(GpuStory cluster, Work running) {
    return cluster.queue("a", 8).at("0s", running).at("1m", job("big", "a", 8));
  }

  private static GpuStory preempting(GpuStory cluster, Work winner) {
    return cluster.queue("a", 16).at("0s", job("x", "a", 4).spec(SLOW)).at("20m", winner.priority("urgent"));
  }

  /** A short job leaves the two workloads on different nodes. */
  private static GpuStory halves(Work first, Work second) {
    return nodes(2).queue("a", 32).withPlans().at("0s", first, job("f", "a", 4).runs("1m")).at("10s", second);
  }

  /** Puts a Job of four GPUs on each of the first nodes. */
  private static GpuStory halfFull(GpuStory story, int nodes) {
    for (int i = 0; i < nodes; i++) {
      story.at("0s", job("x" + i, "a", 4).preferring("n" + i));
    }
    return story.queue("a", 32).withPlans();
  }

  private static GpuStory unmovable() {
    return halves(job("x", "a", 4), job("z", "a", 4)).at("20m", me(8));
  }

  private static Arguments situation(String name, String kind, String cause, GpuStory story) {
    return Arguments.of(Named.of(name, story), kind, cause);
  }

  static Stream<Arguments> situations() {
    return Stream.of(
        situation("limit", "QueueLimit", "would take queue a over its GPU limit of 8",
            nodes(2).queue("a", 4, 8, "").at("0s", job("x", "a", 8)).at("20m", me(1)).until("22m")),
        situation("a parent's limit", "QueueLimit", "would take queue d over its GPU limit of 8",
            nodes(2).queue("d", 8, 8, "").queue("a", 0, -1, "parentQueue: d").queue("b", 8, -1, "parentQueue: d")
                .at("0s", job("x", "b", 8)).at("20m", me(1)).until("22m")),
        situation("larger than the limit", "QueueLimit", "over its GPU limit of 8; lower the request",
            nodes(2).queue("a", 4, 8, "").at("0s", me(8).gang(2)).until("10m")),
        situation("non-preemptible above the quota", "QueueLimit", "over its GPU quota of 2",
            nodes(2).queue("a", 2).at("0s", deployment("x", "a", 1).pods(2).priority("inference"))
                .at("20m", notebook("me", "a", 1)).until("22m")),
        situation("misspelt queue", "InvalidQueue", "vison",
            nodes(2).queue("vision", 8).at("0s", job("me", "vison", 1)).until("2m")),
        situation("above its share", "AboveShare", "Queue a uses 8 GPUs, and 1 more would exceed its fair share of 8",
            nodes(2).queue("a", 8).queue("b", 8).at("0s", job("x", "a", 8), job("z", "b", 8)).at("20m", me(1)).until("22m")),
        situation("victim protected after evictions", "VictimsProtected",
            "when a borrower's protection after an earlier eviction ends",
            lent(job("x", "b", 8)).at("5m", job("s1", "a", 8).runs("1m")).at("20m", job("s2", "a", 8).runs("1m"))
                .at("60m", job("s3", "a", 8).runs("1m")).at("70m", me(8)).until("80m")),
        situation("reclaimMinRuntime", "VictimsProtected",
            "Queue a can reclaim its 8 GPUs from 2026-01-01T01:00:00Z, when a borrower's minimum run time ends.",
            protectedForAnHour().until("10m")),
        situation("preemptMinRuntime", "VictimsProtected", "can preempt from 2026-01-01T01:00:00Z",
            nodes(1).queue("a", 8, -1, "preemptMinRuntime: 1h").at("0s", job("x", "a", 8)).at("1m", me(8).priority("urgent"))
                .until("3m")),
        situation("preemptMinRuntime at a limit", "VictimsProtected", "can preempt from 2026-01-01T01:00:00Z",
            nodes(2).queue("a", 8, 8, "preemptMinRuntime: 1h").at("0s", job("x", "a", 8)).at("1m", me(8).priority("urgent"))
                .until("3m")),
        situation("budget", "DisruptionBudget", "disruption budgets allow no eviction",
            lent(deployment("x", "b", 4).pods(2)).add(BUDGET).withArg("FairShare", "respectBudgets: true").at("20m", me(4))
                .until("22m")),
        situation("loan", "OnlyALoan", "would get 8 GPUs only as a loan",
            nodes(2).queue("a", 0).queue("b", 0).at("0s", job("x", "b", 8), job("z", "b", 8)).at("60m", me(8)).until("62m")),
        situation("another job's turn without a start", "RoomHeld", "its start is not known",
            turnAfter(nodes(1), job("x", "a", 4)).at("20m", me(1).deadline(120)).until("22m")),
        situation("no deadline", "RoomHeld",
            "until 2026-01-01T02:47:10Z. To run meanwhile",
            turnAfter(nodes(1), job("x", "a", 4).deadline(10_000)).at("20m", me(1)).until("22m")),
        situation("no deadline, with claims", "RoomHeld", "set an activeDeadlineSeconds",
            turnAfter(nodeWithClaims(), job("x", "a", 4).deadline(10_000)).at("20m", me(1)).until("22m")),
        situation("its own turn", "OwnTurn", "it can start by 2026-01-01T02:47:10Z",
            nodes(1).queue("a", 8).at("0s", job("x", "a", 4).deadline(10_000)).at("1m", me(8)).until("22m")),
        situation("passed over", "PassedOver", "notebooks or servers on node n0",
            nodes(1).queue("a", 16).at("0s", notebook("x", "a", 1)).at("1m", me(8)).until("60m")),
        situation("crashed gang", "RoomHeld", "held for a lost member of gang default/x",
            nodes(2).queue("a", 16).at("0s", job("x", "a", 8).gang(2)).at("19m", me(1))
                .step("20m", "finish: 'pod/x-0-*', exitCode: 1").until("20m8s")),
        situation("another pool", "NoSuitableNode", "outside the node pool of its queue",
            new GpuStory().node(8, H100).node(8, T4).queue("a", 8, -1, "", H100).queue("b", 8, -1, "", T4)
                .at("0s", me(1).spec("nodeSelector: {" + T4 + "}")).until("2m")),
        situation("too large", "NoSuitableNode", "requests 8 GPUs, and the largest node that it may use has 4",
            tooLarge().until("10m")),
        situation("misspelt selector", "NoSuitableNode", "No node matches the pod's node selector",
            nodes(2).queue("a", 16).at("0s", me(1).spec("nodeSelector: {gpu: h10O}")).until("10m")),
        situation("no rack is large enough", "GangTooLarge", "in one rack, but no such domain holds more than 1",
            new GpuStory().node(8, "rack: r0").node(8, "rack: r1").queue("a", 16).at("0s", me(8).gang(2).annotated(ONE_RACK))
                .until("10m")),
        situation("gang lacks pods", "GangIncomplete", "GangScheduling",
            nodes(2).queue("a", 16).at("0s", me(1).gang(2).pods(1)).until("2m")),
        situation("fragmentation", "Fragmented", "14 GPUs in all, and at most 7 on one node",
            nodes(2).queue("a", 8).queue("b", 8).at("0s", job("x", "b", 1).on("n0"), job("z", "b", 1).on("n1")).at("20m", me(8))
                .until("22m")),
        situation("a CPU job blocks the GPUs", "OtherResource", "lack the 8 CPUs",
            lent(job("x", "b", 0).cpus(60).priority("best-effort")).at("20m", me(1).cpus(8)).until("22m")),
        situation("nomination", "RoomHeld", "which is nominated",
            preempting(nodes(1), job("w", "a", 8)).at("21m", me(1)).until("22m")),
        situation("nomination, with claims", "RoomHeld", "which is nominated",
            preempting(nodeWithClaims(), job("w", "a", 8)).at("21m", me(1)).until("22m")),
        situation("plan under way", "RoomHeld", "a placement plan",
            halves(deployment("x", "a", 2).cpus(30).spec(SLOW), deployment("z", "a", 4).spec(SLOW)).at("20m", job("w", "a", 8))
                .at("21m", me(1).priority("inference")).until("22m")),
        situation("unmovable pods", "PodsUnmovable", "may not move 2 of the pods in the way, one of which belongs to a Job",
            unmovable().until("22m")),
        situation("unmovable pods with claims", "PodsUnmovable", "may not move 2 of the pods in the way",
            halfFull(nodeWithClaims().node(8, ""), 2).at("20m", me(8)).until("22m")),
        situation("unmovable pods before a gang's second member", "PodsUnmovable", "may not move 2 of the pods in the way",
            halfFull(nodes(3), 2).at("20m", me(8).gang(2)).until("22m")),
        situation("an unmatched affinity on a full cluster", "Filtered", "required pod affinity",
            halfFull(nodes(1), 1).at("20m", me(8).spec(Sample.affinity("podAffinity", "nobody", ""))).until("22m")),
        situation("a matched affinity on a full cluster", "ClusterFull", "wait for pods to end",
            halfFull(nodes(1), 1).at("20m", me(8).spec(Sample.affinity("podAffinity", "x0", ""))).until("22m")),
        situation("its own victims leave", "RoomComingFree", "has won room by a preemption",
            preempting(nodes(1), me(8)).until("22m")),
        situation("a winner of another namespace", "RoomHeld", "held for a job in another namespace",
            preempting(nodes(1), job("w", "a", 8).namespace("secret")).at("21m", me(1)).until("22m")),
        situation("full of pods within their quota", "ClusterFull", "needs 2 GPUs, but its nodes have 1 GPU free",
            nodes(1).queue("a", 8).queue("b", 8).at("0s", job("x", "b", 7)).at("20m", me(2)).until("22m")),
        situation("anti-affinity", "Filtered", "InterPodAffinity",
            nodes(1).queue("a", 8).at("0s", job("x", "a", 1)).at("20m", me(1).spec(APART_FROM_X)).until("22m")),
        situation("preemption delay", "EvictionsDelayed", "from 2026-01-01T01:20:00Z",
            lent(job("x", "b", 8)).at("20m", me(8).annotated("kai.scheduler/preemption-delay: 1h")).until("22m")),
        situation("a gang's protected victims", "VictimsProtected", "can preempt from 2026-01-01T01:00:00Z",
            nodes(2).queue("a", 16, -1, "preemptMinRuntime: 1h").at("0s", job("x", "a", 8).gang(2))
                .at("1m", me(8).gang(2).priority("urgent")).until("20m")),
        situation("a deadline before the end of a protection", "OwnTurn", "it can start by 2026-01-01T00:30:30Z",
            nodes(1).queue("a", 8).queue("b", 0, -1, "reclaimMinRuntime: 1h").at("0s", job("x", "b", 8).deadline(1800)).at("1m", me(8))
                .until("10m")),
        situation("no rack is free", "Fragmented", "in one rack, but the free room is fragmented",
            new GpuStory().node(8, "rack: r0").node(8, "rack: r1").queue("a", 16)
                .at("0s", job("x", "a", 2).on("n0"), job("z", "a", 2).on("n1")).at("20m", me(4).gang(2).annotated(ONE_RACK))
                .until("22m")));
  }

  private JsonNode report(GpuStory story) throws IOException {
    return JsonMapper.shared().readTree(story.simulate(folder, "--explain", "me", "--timeline", "-o", "json"));
  }

  private static Stream<JsonNode> mine(JsonNode entries) {
    return entries.valueStream().filter(entry -> entry.path("pod").asString("").startsWith("me-"));
  }

  private static String message(JsonNode report) {
    return mine(report.get("pending")).findFirst().orElseThrow().get("message").asString();
  }

  @Tag("slow")
  @ParameterizedTest(name = "{0}")
  @MethodSource("situations")
  void theMessageAndTheExplanationNameTheCauseFirst(GpuStory story, String kind, String cause) throws IOException {
    JsonNode report = report(story);

    assertThat(message(report).replaceFirst(" 0/\\d+ .*", "")).contains(cause);
    assertThat(message(report)).doesNotContain("brake", "bounds", "winner");
    assertThat(mine(report.get("pending")).map(pod -> pod.get("kind").asString())).containsOnly(kind);
    assertThat(report.at("/explanations/0/refusals/0/message").asString()).contains(cause);
    assertThat(mine(report.get("timeline")).map(JsonNode::toString)).anyMatch(entry -> entry.contains(cause));
  }

  @Test
  void aJobAboveItsShareIsToldItsFiguresAndThenWhatToDo() throws IOException {
    GpuStory story = nodes(1).queue("a", 0).queue("b", 8).at("0s", job("x", "b", 8)).at("20m", me(4)).until("22m");

    assertThat(message(report(story))).startsWith("Too few GPUs are free where the job could run. Queue a uses 0 GPUs, "
        + "and 4 more would exceed its fair share of 0, so the job cannot reclaim; wait for pods to end. Details: 0/1");
  }

  @ParameterizedTest
  @CsvSource({
    "train, 3, Queue a has too little left of its limit",
    "train, 5, The job alone requests more than the limit of queue a",
    "inference, 1, Queue a has too little left of its guaranteed quota"})
  void plainWordsComeBeforeTheReasonOfAQueue(String priority, int gpus, String words) throws IOException {
    GpuStory story = nodes(1).queue("a", 2, 4, "").at("0s", job("x", "a", 2).priority("inference")).at("1m", me(gpus).priority(priority));

    assertThat(message(report(story.until("2m")))).startsWith(words).contains("is held back by QueueCapacity: ").containsOnlyOnce("raise")
        .doesNotContain("has set");
  }

  @Test
  void aJobWithATurnIsStillToldOfTheRuleAgainstAPlan() throws IOException {
    assertThat(message(report(unmovable().until("30m"))))
        .contains("It is the job's turn", "The cause is a pod in the way that belongs to a Job (the setting movable).");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8})
  void noMessageNamesAPreemptionDelayThatHasEnded(int ownQuota) throws IOException {
    GpuStory story = nodes(1).queue("a", ownQuota).queue("b", 8 - ownQuota).at("0s", job("x", "b", 8).spec(SLOW))
        .at("20m", me(8).annotated("kai.scheduler/preemption-delay: 2m")).until("30m");

    assertThat(mine(report(story).get("timeline")).filter(entry -> entry.get("seconds").asDouble() >= 22 * 60).map(JsonNode::toString))
        .isNotEmpty().noneMatch(text -> text.contains("delay"));
  }

  @Test
  void onlyAGangThatLacksPodsIsCalledIncomplete() throws IOException {
    assertThat(message(report(nodes(1).queue("a", 8).at("0s", me(1).gang(2).pods(1)).until("1m")))).contains("the gang is not complete");
    Work invalid = me(1).gang(2).annotated(ONE_RACK.replace("racks", "missing"));
    assertThat(message(report(nodes(1).queue("a", 8).at("0s", invalid).until("1m")))).contains("the gang cannot be tried yet");
  }

  @ParameterizedTest
  @CsvSource({"30s, has no plan: the pod first waits until", "3m, has found no pods to move for it"})
  void withoutQueuesThePlannersAnswerOpensTheMessage(String until, String words) {
    Ran ran = new Sample().add("{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: 1}}}")
        .add("""
            {apiVersion: v1, kind: Pod, metadata: {name: me},
             spec: {containers: [{name: c, image: x, resources: {limits: {cpu: 2}}}]}}""")
        .simulate("--config=../examples/config/opsche.yaml", "--until", until);

    assertThat(ran.out()).containsSubsequence("The job fits on no node", words, "Details: 0/1 nodes are available");
  }

  @Test
  void aSelectorIsNamedWithTheLabelThatNoNodeHasFirst() throws IOException {
    GpuStory story =
        new GpuStory().node(8, "a: x, b: x, c: x").queue("a", 8).at("0s", me(1).spec("nodeSelector: {a: x, b: x, c: x, d: x}"));

    assertThat(message(report(story.until("1m"))))
        .startsWith("No node matches the pod's node selector or affinity (d=x, a=x, b=x and 1 more).");
  }

  @Test
  void aMisspeltQueueIsNamedInTheFirstSentence() throws IOException {
    assertThat(message(report(nodes(1).queue("a", 8).at("0s", job("me", "vison", 1)).until("1m"))))
        .startsWith("The pod cannot be admitted to a queue: queue \"vison\" does not exist. Create it or choose another queue. Details:");
  }

  @Test
  void aParentsLimitIsNamedWithItsFigure() throws IOException {
    GpuStory story = nodes(2).queue("science", 8, 8, "").queue("a", 8, -1, "parentQueue: science").at("0s", job("x", "a", 8));

    assertThat(message(report(story.at("1m", me(1)).until("2m"))))
        .startsWith("Parent queue science has too little left of its limit of 8 GPUs.");
  }

  @Test
  void aDeferredResizeNamesWhatItsNodeLacks() throws IOException {
    GpuStory story = lent(job("x", "b", 1).cpus(60)).at("0s", notebook("me", "a", 1)).step("20m", "resize: pod/me-0, requests: {cpu: 16}")
        .withArg("FairShare", "reclaimForResizes: false");

    assertThat(report(story.until("22m")).at("/explanations/0/refusals/0/message").asString())
        .startsWith("The resize to 16 CPUs is deferred, because the other pods on node n0 leave only 4");
  }

  @Test
  void aParentWithQueuesInTwoPoolsIsNoCauseOfAWait() throws IOException {
    GpuStory story = new GpuStory().node(8, H100).node(8, H100).node(8, T4).queue("d", 16).queue("e", 8)
        .queue("b", 8, -1, "parentQueue: d", H100).queue("c", 8, -1, "parentQueue: d", T4).queue("a", 8, -1, "parentQueue: e", H100)
        .at("0s", job("w", "b", 8), job("x", "b", 8), job("z", "c", 8)).at("20m", me(8));

    assertThat(mine(report(story.until("22m")).get("placements"))).hasSize(1);
  }

  @Test
  void aPodThatFitsNoNodeIsNotToldOfItsShare() throws IOException {
    assertThat(message(report(tooLarge().until("10m")))).doesNotContain("share");
  }

  @Test
  void theEndOfAProtectionIsTheOnlyTimeInTheMessage() throws IOException {
    assertThat(message(report(protectedForAnHour().until("10m")))).containsOnlyOnce("2026-").contains("held for this job on node n0.");
  }

  @Test
  void theExplanationListsThePodsThatAPlanMayNotMove() throws IOException {
    assertThat(unmovable().until("22m").simulate(folder, "--explain", "me"))
        .containsPattern("\\(pending\\)\n  plan \\(PodsUnmovable\\): .*\n(    default/[xz]-0-\\w+ on n. belongs to a Job\n){2}");
  }

  @Test
  void theExplanationOfADumpSaysWhatADumpLacks() throws IOException {
    GpuStory dump = lent(job("x", "b", 1)).add("""
        {apiVersion: v1, kind: Pod, metadata: {name: me}, spec: {schedulerName: berth, containers: [{name: c, image: x}]},
         status: {phase: Pending, conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable, message: protected}]}}""");

    assertThat(dump.until("1m").simulate(folder, "--explain", "me")).contains("on the cluster: protected\n  A dump does not show earlier");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theCheckBeforeEachRetriedPreemptionLeavesTheMessageAsItIs(int pods) throws IOException {
    GpuStory story = nodes(2).queue("a", 8).queue("b", 8).at("0s", notebook("x", "a", 1).on("n0"), notebook("z", "a", 1).on("n1"))
        .at("1m", job("small", "a", 1).priority("best-effort")).at("10m", job("owner", "b", 8))
        .at("11m", pods == 1 ? me(8) : me(8).gang(pods))
        .until("3h");

    List<String> messages = mine(report(story).get("timeline"))
        .filter(entry -> entry.get("what").asString().equals("rejected") && entry.get("seconds").asDouble() > 1200)
        .map(entry -> entry.get("text").asString()).toList();
    assertThat(messages).hasSizeGreaterThan(20).containsOnly(messages.get(0)).noneMatch(text -> text.contains("checked first"));
  }

  @Test
  void aPreemptionIsExplainedByThePrioritiesInTheJobsLabels() throws IOException {
    GpuStory story = nodes(1).queue("a", 8).at("0s", job("x", "a, priorityClassName: best-effort", 8))
        .at("20m", job("me", "a, priorityClassName: urgent", 8));

    assertThat(story.until("22m").simulate(folder)).contains("priority 75 over 10");
  }

  @Test
  void aPauseOfEvictionsIsStatedAlthoughAFilterDecides() throws IOException {
    GpuStory story = nodes(1).queue("a", 8).at("0s", deployment("x", "a", 1).spec("nodeName: n0"))
        .at("5m", me(1).priority("urgent").spec(APART_FROM_X));

    assertThat(message(report(story.until("30m")))).contains("The job is rejected by InterPodAffinity")
        .containsPattern("No pod is evicted for the job until 2026-\\S+, because its last evictions were in vain");
  }

  @Test
  void aJobThatIsAboutToPreemptIsNotToldToActFirst() throws IOException {
    JsonNode timeline = report(preempting(nodes(1), me(8)).until("22m")).get("timeline");

    assertThat(mine(timeline).map(entry -> entry.path("text").asString("")).filter(text -> text.contains("request less"))).isNotEmpty()
        .allMatch(text -> text.contains("request less. The scheduler is still checking whether it can make room. Details:"));
  }

  @Test
  void theFigureBeforeAQueuesRuleCountsNodes() throws IOException {
    GpuStory story = nodes(1).queue("a", 8, -1, "preemptMinRuntime: 1h").at("0s", job("x", "a", 8)).at("1m", me(8).priority("urgent"));

    assertThat(message(report(story.until("2m")))).contains("1 node(s) where jobs have not reached their preemptMinRuntime");
  }

  @ParameterizedTest
  @CsvSource({"1, 1, its replacement has taken it", "2, 1, its replacement has found another node",
    "1, 0, the workload no longer needs it"})
  void theTimelineSaysWhyAReplicasRoomIsNoLongerHeld(int count, int replicas, String reason) throws IOException {
    Work service = deployment("me", "a", 8).priority("inference").strategy("rollingUpdate: {maxSurge: 0, maxUnavailable: 1}");
    GpuStory story = nodes(count).queue("a", 8).at("0s", service).apply("1m", service.cpus(2)).apply("70s", service.pods(replicas));

    assertThat(story.until("3m").simulate(folder, "--timeline"))
        .contains("no longer held for a replica of Deployment default/me: " + reason);
  }
}
