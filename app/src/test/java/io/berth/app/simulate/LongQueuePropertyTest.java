package io.berth.app.simulate;

import static io.berth.app.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.simulate.GpuStory.Work;
import io.berth.testkit.internal.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays each story twice: beside 5 waiting jobs that can never run, and beside 120, which turn on the shortcuts for long queues. No job may
 * start later for that. The two runs may give the same room to different jobs, so they are compared up to their first such choice.
 * {@code -DlongQueue.seed} and {@code -DlongQueue.runs} choose other stories.
 *
 * <p>The comparison sees only bindings and victims, so it fails for some choices of another kind. In the long queue of seeds 1062 and 1182,
 * the room goes to another job's turn. In 1196, another job takes the quota first.
 */
class LongQueuePropertyTest {
  /** The longest back-off of a pod, and a round of reclaims. */
  private static final int TOLERATED_SECONDS = 12;

  @TempDir private Path folder;

  private record Decision(String what, String job, String node, double seconds) {
    boolean isAmong(List<Decision> others) {
      return others.stream().anyMatch(other -> what.equals(other.what) && job.equals(other.job) && node.equals(other.node)
          && Math.abs(seconds - other.seconds) <= TOLERATED_SECONDS);
    }
  }

  static IntStream seeds() {
    int first = Integer.getInteger("longQueue.seed", 1);
    return IntStream.range(first, first + Integer.getInteger("longQueue.runs", Sweep.share(4)));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void noJobStartsLaterInALongQueue(int seed) throws IOException {
    List<Decision> inShort = play(seed, 5);
    List<Decision> inLong = play(seed, 120);
    double firstOtherChoice =
        inLong.stream().filter(each -> !each.isAmong(inShort)).mapToDouble(Decision::seconds).min().orElse(Double.MAX_VALUE);

    assertThat(inShort).isNotEmpty().filteredOn(each -> each.seconds + TOLERATED_SECONDS < firstOtherChoice)
        .allMatch(each -> each.isAmong(inLong), "made in the long queue too");
  }

  @Test
  void noBorrowerPreemptsForTheRoomOfAnOwnerWhileAClaimIsBeingReleased() throws IOException {
    noJobStartsLaterInALongQueue(1152);
  }

  private List<Decision> play(int seed, int waiting) throws IOException {
    return GpuOutcome.of(story(new SplittableRandom(seed), waiting), "20m", folder).report().get("timeline").valueStream()
        .filter(entry -> List.of("bound", "preempted").contains(entry.get("what").asString()))
        .map(entry -> new Decision(entry.get("what").asString(), entry.get("pod").asString().replaceFirst("-.*", ""),
            entry.path("node").asString(""), entry.get("seconds").asDouble()))
        .toList();
  }

  /** The nodes differ in size, so that few choices are ties. */
  private static GpuStory story(SplittableRandom random, int waiting) {
    GpuStory story = random.nextBoolean() ? GpuStory.withClaims() : new GpuStory();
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
