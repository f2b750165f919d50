package io.berth.queues.internal.reclaim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.berth.objects.internal.state.ShortUids;
import io.berth.objects.internal.state.StateFormat;
import io.berth.objects.internal.state.StatePart;
import io.berth.queues.internal.backfill.LostGangs;
import io.berth.queues.internal.reclaim.ReplacedPods.Past;
import io.berth.queues.internal.reclaim.ReplacedPods.Reclaimed;
import io.berth.queues.internal.reclaim.ReplacedPods.StoredPast;
import io.berth.resize.queues.OwnerRef;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stored state of 5,000 nodes. All UIDs and amounts are random, since those of a simulation would compress too well. */
final class LargeStateTest {
  private static final Instant NOW = Instant.parse("2027-01-09T05:00:00Z");
  private static final int QUEUES = 2000;

  private final Random random = new Random(1);

  /** An entry of the part "jobs", whose own type is private to another module. */
  private record Job(Values job, List<String> pods) {}

  private record Values(OwnerRef owner, String queue, int priority, boolean preemptible) {}

  @Tag("slow")
  @Test
  void aLostGangWithClaimsCustomWorkloadsAndEvictionsDisplaceOnlyUsage() {
    StatePart.Content<?> gang = LostGangs.withMembers(4000, NOW, random);
    List<Job> jobs = Stream.generate(this::job).limit(5000).toList();
    List<StoredPast> evictions = Stream.generate(this::eviction).limit(8000).toList();
    List<UsageHistory.Stored> usage = IntStream.range(0, 61).mapToObj(this::step).toList();
    StatePart<Job> partOfJobs = StatePart.of("jobs", Job.class, StatePart.Rank.ROOM)
        .abbreviatedBy(job -> new Job(job.job, job.pods.stream().map(ShortUids::of).toList()));
    List<String> shortened = new ArrayList<>();

    byte[] bytes = StateFormat.write(
        List.of(gang, partOfJobs.with(jobs), StoredPast.PART.with(evictions), UsageHistory.PART.with(usage)), shortened::add);

    assertThat(shortened).isSubsetOf("usage");
    assertThat(bytes.length).isLessThanOrEqualTo(StateFormat.MAX_BYTES);
    StateFormat state = StateFormat.read(bytes);
    assertThat(state.entries("lostMembers", gang.part().type())).hasSize(1);
    assertThat(state.entries("jobs", Job.class)).hasSameSizeAs(jobs);
    assertThat(state.entries("evictions", StoredPast.class)).map(StoredPast::heir)
        .isEqualTo(evictions.stream().map(entry -> ShortUids.of(entry.heir())).toList());
  }

  @Tag("slow")
  @Test
  void aWindowOfTwoThousandQueuesFitsAndKeepsItsSums() {
    List<UsageHistory.Stored> usage = IntStream.range(0, 61).mapToObj(this::step).toList();
    StatePart.Content<?> evictions = StoredPast.PART.with(Stream.generate(this::eviction).limit(8000).toList());

    byte[] bytes = StateFormat.write(List.of(evictions, UsageHistory.PART.with(usage)), _ -> {});

    List<UsageHistory.Stored> restored = StateFormat.read(bytes).entries("usage", UsageHistory.Stored.class);
    assertThat(restored).hasSize(61).doesNotContain(usage.getFirst()).endsWith(usage.getLast());
    IntStream.range(0, QUEUES).forEach(queue -> assertThat(gpusOf(queue, restored)).isCloseTo(gpusOf(queue, usage), withinPercentage(0.1)));
  }

  private static double gpusOf(int queue, List<UsageHistory.Stored> steps) {
    return steps.stream().map(step -> step.used().getOrDefault("team-" + queue, List.of(0.0, 0.0, 0.0))).mapToDouble(List::getLast).sum();
  }

  private Job job() {
    var owner = new OwnerRef("kubeflow.org/v1", "PyTorchJob", "research", name(), uid());
    return new Job(new Values(owner, "team-" + random.nextInt(QUEUES), 50, true), Stream.generate(this::uid).limit(4).toList());
  }

  private StoredPast eviction() {
    return new StoredPast(uid(),
        new Past("research/Job/" + name(), uid(), time(), time().truncatedTo(ChronoUnit.SECONDS), new Reclaimed(1, time())));
  }

  /** Each queue is idle in a twentieth of the steps. */
  private UsageHistory.Stored step(int number) {
    Map<String, List<Double>> used = new HashMap<>();
    IntStream.range(0, QUEUES).filter(_ -> random.nextInt(20) > 0)
        .forEach(queue -> used.put("team-" + queue, List.of(fourDigits() * 1e7, fourDigits() * 1e14, fourDigits() * 1e3)));
    return new UsageHistory.Stored("", NOW.plus(number, ChronoUnit.HOURS), List.of(1e15, 1e22, 1e11), used);
  }

  private int fourDigits() {
    return random.nextInt(1000, 10_000);
  }

  private String name() {
    return "run-%06x".formatted(random.nextInt(1 << 24));
  }

  private String uid() {
    return new UUID(random.nextLong(), random.nextLong()).toString();
  }

  private Instant time() {
    return NOW.minusSeconds(random.nextInt(86_400)).plus(random.nextInt(1_000_000), ChronoUnit.MICROS);
  }
}
