package io.berth.app.internal.simulate.queues;

import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import io.berth.testkit.internal.ListedSeeds;
import io.berth.testkit.internal.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Plays each story beside 5 waiting jobs that can never run, and beside 120, which turn on the shortcuts for long queues. No job may start
 * later for that. {@code -DlongQueue.seed} and {@code -DlongQueue.runs} choose other stories. There are two checks:
 *
 * <ol>
 *   <li>Where the long queue first lacks a decision, a third run restarts its scheduler, which forgets all refusals. That scheduler must
 *       find nothing more to do. This shows a lost wake-up, unless another job has taken the room meanwhile.
 *   <li>The long queue must make each decision of the short one, up to its first other binding or victim. This fails for a few stories in
 *       a hundred, whose timelines must be read. With fewer failed cycles, a job starts before a round or a review of turns instead of
 *       after it, and so another job may win a turn or the quota.
 * </ol>
 *
 * <p>{@code conformance/expected-failures.txt} has the failures among the 200 stories from seed 5001.
 */
@Tag("slow")
@ExtendWith(CheckedShortcuts.class)
class LongQueuePropertyTest {
  /** The longest back-off of a pod, and a round of reclaims. */
  private static final int TOLERATED_SECONDS = 12;
  /** The round that follows an event comes first. */
  private static final int MILLIS_UNTIL_RESTART = 1500;
  /** Long enough for the restart, its outage of two seconds, and three rounds. */
  private static final int CALM_SECONDS = 7;
  private static final String RESTARTS = "berth.internal.restarts";
  private static final int SHORT = 5;
  private static final int LONG = 120;
  private static final int END = 1200;

  @TempDir private Path folder;
  private Supplier<GpuStory> withDevices = GpuStory::withClaims;

  private record Decision(String what, String job, String node, double seconds) {
    boolean isAmong(List<Decision> others) {
      return countIn(others) > 0;
    }

    /** The members of a gang that share a node have equal decisions. */
    long countIn(List<Decision> others) {
      return others.stream().filter(other -> what.equals(other.what) && job.equals(other.job) && node.equals(other.node)
          && Math.abs(seconds - other.seconds) <= TOLERATED_SECONDS).count();
    }
  }

  static IntStream seeds() {
    int first = Integer.getInteger("longQueue.seed", 1);
    return ListedSeeds.askedOr(IntStream.range(first, first + Integer.getInteger("longQueue.runs", Sweep.share(4))));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void noJobStartsLaterInALongQueue(int seed) throws IOException {
    ListedSeeds.play(getClass(), seed, System.out, () -> compareQueues(seed));
  }

  private void compareQueues(int seed) throws IOException {
    List<Decision> inShort = decisionsOf(play(seed, SHORT, END));
    JsonNode longRun = play(seed, LONG, END);
    List<Decision> inLong = decisionsOf(longRun);

    Decision missing = inShort.stream().filter(each -> !each.isAmong(inLong)).findFirst().orElse(null);
    if (missing != null) {
      assertThat(playWithRestart(seed, firstCalm(longRun, missing.seconds))).filteredOn(each -> !each.isAmong(inLong))
          .as("decisions that only a restart brings about, after the long queue lacks %s", missing).isEmpty();
    }

    double firstOtherChoice = inLong.stream().filter(each -> each.countIn(inLong) > each.countIn(inShort))
        .mapToDouble(Decision::seconds).min().orElse(Double.MAX_VALUE);
    assertThat(inShort).isNotEmpty().filteredOn(each -> each.seconds + TOLERATED_SECONDS < firstOtherChoice)
        .allMatch(each -> each.isAmong(inLong), "made in the long queue too");
  }

  @Test
  void noBorrowerPreemptsForTheRoomOfAnOwnerWhileAClaimIsBeingReleased() throws IOException {
    noJobStartsLaterInALongQueue(1152);
  }

  @Test
  void aJobAboveItsShareCostsNoOtherItsTurnWhileAClaimIsBeingReleased() throws IOException {
    assertThat(timesOf("roomHeld", "j1", play(4088, LONG, 470))).contains(460.0);
  }

  /** The round for the late job finds the owner waiting, which starts before the next round. The small nodes enlarge the shares. */
  @Test
  void anOwnerThatHasStartedCostsNoJobItsTurn() throws IOException {
    GpuStory story = new GpuStory().node(8, "").node(3, "").node(3, "").node(3, "").node(3, "").queue("a", 8).queue("b", 8).queue("c", 0);
    story.at("0s", job("first", "a", 8).runs("600s")).at("10s", job("owner", "b", 4).runs("300s")).at("20s", job("borrower", "c", 8))
        .at("599500ms", job("late", "c", 0));

    assertThat(timesOf("roomHeld", "borrower", GpuOutcome.of(story, "610s", folder).report().get("timeline"))).containsExactly(600.0);
  }

  /** The preemptor j6 takes a GPU that is held for j11, since its own is not released yet. The later j10 wants that one. */
  @Test
  void theWinnerOfAReclaimGetsTheDeviceOfAPreemptorThatHasTakenItsOwn() throws IOException {
    assertThat(decisionsOf(play(3199, LONG, 220)))
        .contains(new Decision("bound", "j6", "n2", 211), new Decision("bound", "j11", "n2", 211));
  }

  /** A pod ends on a node that is held for j4. Without the lower priority there, j13 is within its quota and may pass that turn. */
  @Test
  void aJobIsRetriedIfItsOwnVictimsWouldOpenHeldRoom() throws IOException {
    assertThat(timesOf("cycle", "j13", play(3269, LONG, 430))).contains(427.0);
  }

  /** A pod ends on n0, and a turn moves there from n2. The gang fits n2 before that is offered to it, which the checking mode allows. */
  @Test
  void aJobThatIsPassedOverWhileItsRetryIsDueStartsInThatInstant() throws IOException {
    assertThat(decisionsOf(play(3238, LONG, 390))).contains(new Decision("bound", "j9", "n2", 385));
  }

  /** The checking mode fails if the table counts both the GPUs of the preemptor j4 and those of its victim. */
  @Test
  void aJobPreemptsBesideThePreemptorOfAnotherQueue() throws IOException {
    assertPreemptsBesideAnotherPreemptor();
  }

  @Test
  void aJobPreemptsBesideAPreemptorWhoseVictimHasAnExtendedResource() throws IOException {
    withDevices = GpuStory::withExtendedResource;
    assertPreemptsBesideAnotherPreemptor();
  }

  private void assertPreemptsBesideAnotherPreemptor() throws IOException {
    assertThat(decisionsOf(play(3288, SHORT, 190))).contains(new Decision("preempted", "j3", "n2", 182));
  }

  /** The turn of j3 is tried for a time at which the winner j4 has ended. The checking mode fails if a table still counts its GPU then. */
  @Test
  void aSearchInsideATrialKeepsNoRoomForAWinnerThatHasEndedThere() throws IOException {
    assertThat(decisionsOf(play(5178, SHORT, 550))).contains(new Decision("bound", "j4", "n1", 547));
  }

  /** Returns the first time after which no pod comes or goes for a while. An event during a restart would begin another race. */
  private static double firstCalm(JsonNode timeline, double from) {
    double calm = from;
    for (JsonNode entry : timeline) {
      double seconds = entry.get("seconds").asDouble();
      if (seconds > calm && seconds <= calm + CALM_SECONDS && List.of("arrived", "ended", "gone").contains(entry.get("what").asString())) {
        calm = seconds;
      }
    }
    return calm;
  }

  private List<Decision> playWithRestart(int seed, double calm) throws IOException {
    System.setProperty(RESTARTS, Long.toString((long) (calm * 1000) + MILLIS_UNTIL_RESTART));
    try {
      JsonNode timeline = play(seed, LONG, (int) calm + CALM_SECONDS);
      assertThat(timesOf("cycle", "w", timeline)).as("the cycles of the new scheduler").filteredOn(seconds -> seconds > calm)
          .hasSizeGreaterThanOrEqualTo(LONG);
      return decisionsOf(timeline);
    } finally {
      System.clearProperty(RESTARTS);
    }
  }

  private JsonNode play(int seed, int waiting, int seconds) throws IOException {
    return GpuOutcome.of(story(seed, waiting), seconds + "s", folder).report().get("timeline");
  }

  private static List<Double> timesOf(String what, String job, JsonNode timeline) {
    return timeline.valueStream()
        .filter(entry -> entry.get("what").asString().equals(what) && entry.get("pod").asString().startsWith(job + "-"))
        .map(entry -> entry.get("seconds").asDouble()).toList();
  }

  private static List<Decision> decisionsOf(JsonNode timeline) {
    return timeline.valueStream()
        .filter(entry -> List.of("bound", "preempted").contains(entry.get("what").asString()))
        .map(entry -> new Decision(entry.get("what").asString(), entry.get("pod").asString().replaceFirst("-.*", ""),
            entry.path("node").asString(""), entry.get("seconds").asDouble()))
        .toList();
  }

  /** The nodes differ in size, so that few choices are ties. */
  private GpuStory story(int seed, int waiting) {
    var random = new SplittableRandom(seed);
    GpuStory story = random.nextBoolean() ? withDevices.get() : new GpuStory();
    story.node(8, "zone: a").node(4, "zone: a").node(9, "zone: b").queue("a", 12, random.nextBoolean() ? -1 : 16, "").queue("b", 8);
    story.at("0s", IntStream.range(0, waiting).mapToObj(i -> job("w-" + i, "b", 0).cpus(100 + i)).toArray(Work[]::new));
    for (int i = 0; i < 14; i++) {
      Work work = job("j" + i, random.nextBoolean() ? "a" : "b", List.of(1, 4, 4, 8).get(random.nextInt(4)))
          .priority(List.of("best-effort", "train", "train", "polite", "urgent").get(random.nextInt(5)))
          .cpus(1 + random.nextInt(30)).runs(random.nextInt(100, 400) + "s");
      story.at(10 + 17 * i + "s", constrained(work, random));
    }
    return story;
  }

  private static Work constrained(Work work, SplittableRandom random) {
    String others = "topologyKey: zone, labelSelector: {matchLabels: {app: j" + random.nextInt(6) + "}}";
    return switch (random.nextInt(9)) {
      case 0, 1 -> work.gang(2);
      case 2 -> work.on("n" + random.nextInt(3));
      case 3 -> work.spec("affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{" + others + "}]}}");
      case 4 -> work.pods(2).spec("topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, " + others + "}]");
      case 5 -> work.deadline(450);
      default -> work;
    };
  }
}
