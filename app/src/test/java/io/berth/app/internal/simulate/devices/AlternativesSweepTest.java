package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import io.berth.testkit.internal.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The promises of queues for one job whose claim takes more GPUs on some nodes than on others, on random small clusters. What the job is
 * owed is counted from the cluster alone. More seeds: {@code -Dberth.sweep -Dalternatives.runs=2000}.
 */
@NullMarked
@Tag("slow")
@Tag("queues")
class AlternativesSweepTest {
  private static final int NEVER = 1000;

  @TempDir private Path folder;

  private enum Holder {
    BORROWER, OWNER, LOWER_PRIORITY
  }

  private record Node(int gpus, int gpusPerMember) {}

  private record Running(String name, int node, int gpus, Holder holder) {}

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Sweep.share(Integer.getInteger("alternatives.runs", 200)));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void theJobStartsIfItIsOwedRoomAndEvictsOnlyWhatItMay(int seed) throws IOException {
    var cluster = new Cluster(new SplittableRandom(seed));
    GpuOutcome outcome = GpuOutcome.of(cluster.story(), "1h3m", folder);
    List<Running> victims = cluster.running.stream().filter(pod -> !outcome.minutes("preempted", pod.name).isEmpty()).toList();
    List<Running> borrowers = victims.stream().filter(pod -> pod.holder == Holder.BORROWER).toList();

    if (cluster.fitsFreeRoom()) {
      assertThat(victims).as("victims in %s", cluster).isEmpty();
    }
    if (cluster.fitsFreeRoom() || cluster.isOwedRoom() || !victims.isEmpty()) {
      assertThat(outcome.starts("me")).as("starts in %s", cluster).hasSize(cluster.members);
    }
    if (!borrowers.isEmpty()) {
      int charge = outcome.nodes("me").stream().mapToInt(cluster::gpusPerMemberOn).sum();
      assertThat(charge + cluster.ownUsageWithout(victims::contains)).as("usage in %s", cluster).isLessThanOrEqualTo(cluster.quota);
    }
    if (borrowers.size() == victims.size()) {
      assertThat(borrowers).as("needless victims in %s", cluster)
          .noneMatch(spared -> cluster.fitsQuotaWithout(pod -> victims.contains(pod) && !pod.equals(spared)));
    }
  }

  /** Queue {@code a} has the job and the lower priorities, {@code b} only borrows, and {@code c} stays within its quota. */
  private static final class Cluster {
    private final SplittableRandom random;
    private final List<Integer> alternatives;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Running> running = new ArrayList<>();
    private final int members;
    private final int quota;
    private final int limit;
    private final boolean preemptible;
    private final boolean hasDepartment;

    Cluster(SplittableRandom random) {
      this.random = random;
      alternatives = random.nextInt(3) == 0 ? List.of(1, 2, 4) : List.of(2, 4);
      IntStream.range(0, random.nextInt(2, 7)).forEach(this::addNode);
      members = oneOf(List.of(1, 1, 2, 3, 4));
      int own = ownUsageWithout(pod -> false);
      int least = Math.min(4 * members, leastChargeWithout(pod -> pod.holder != Holder.OWNER));
      quota = random.nextInt(least, 4 * members + 1) + oneOf(List.of(0, own));
      limit = random.nextInt(5) == 0 ? NEVER - 1 : Math.max(own, quota + random.nextInt(3));
      preemptible = random.nextInt(4) > 0;
      hasDepartment = random.nextInt(4) == 0;
    }

    private <T> T oneOf(List<T> values) {
      return values.get(random.nextInt(values.size()));
    }

    /** The nodes with the largest alternative are idle most often. */
    private void addNode(int index) {
      int perMember = oneOf(alternatives);
      var node = new Node(perMember == 4 ? oneOf(List.of(4, 8)) : 4, perMember);
      nodes.add(node);
      int left = random.nextInt(10) < (perMember == 4 ? 5 : 1) ? 0 : node.gpus;
      while (left > 0) {
        int gpus = Math.min(Integer.highestOneBit(left), oneOf(List.of(1, 2, 2, 4, 4)));
        left -= gpus;
        if (random.nextInt(6) > 0) {
          Holder holder = random.nextBoolean() ? Holder.BORROWER : oneOf(List.of(Holder.OWNER, Holder.LOWER_PRIORITY));
          running.add(new Running("v" + running.size(), index, gpus, holder));
        }
      }
    }

    int gpusPerMemberOn(String node) {
      return nodes.get(Integer.parseInt(node.substring(1))).gpusPerMember;
    }

    private int gpusOf(Predicate<Running> pods) {
      return running.stream().filter(pods).mapToInt(Running::gpus).sum();
    }

    int ownUsageWithout(Predicate<Running> gone) {
      return gpusOf(gone.negate().and(pod -> pod.holder == Holder.LOWER_PRIORITY));
    }

    private int leastChargeWithout(Predicate<Running> gone) {
      int[] places = IntStream.range(0, nodes.size()).flatMap(index -> {
        Node node = nodes.get(index);
        int free = node.gpus - gpusOf(gone.negate().and(pod -> pod.node == index));
        return IntStream.range(0, free / node.gpusPerMember).map(_ -> node.gpusPerMember);
      }).sorted().limit(members).toArray();
      return places.length < members ? NEVER : IntStream.of(places).sum();
    }

    boolean fitsFreeRoom() {
      int charge = leastChargeWithout(pod -> false);
      return charge + ownUsageWithout(pod -> false) <= limit && (preemptible || charge <= quota);
    }

    boolean fitsQuotaWithout(Predicate<Running> gone) {
      return leastChargeWithout(gone) + ownUsageWithout(gone) <= quota;
    }

    boolean isOwedRoom() {
      return fitsQuotaWithout(pod -> pod.holder == Holder.BORROWER) || fitsQuotaWithout(pod -> pod.holder == Holder.LOWER_PRIORITY);
    }

    GpuStory story() {
      GpuStory story = GpuStory.withClaims().template("gpu-2", "deviceClassName: gpu, count: 2")
          .alternatives("either", alternatives.stream().map(this::alternative).toArray(String[]::new))
          .queue("b", 0).queue("c", gpusOf(pod -> pod.holder == Holder.OWNER));
      if (hasDepartment) {
        story.queue("department", quota, limit, "").queue("a", quota, -1, "parentQueue: department");
      } else {
        story.queue("a", quota, limit, "");
      }
      nodes.forEach(node -> story.node(node.gpus, ""));
      running.forEach(pod -> story.at("0s", workOf(pod).on("n" + pod.node)));
      Work me = job("me", "a", 0).claim("either").priority(preemptible ? "train" : "build").preferring("n0", "n1");
      return story.at("1h", members == 1 ? me : me.gang(members));
    }

    private String alternative(int gpus) {
      return GpuStory.gpusOfNodes(gpus, IntStream.range(0, nodes.size()).filter(index -> nodes.get(index).gpusPerMember == gpus).toArray());
    }

    private static Work workOf(Running pod) {
      return switch (pod.holder) {
        case BORROWER -> job(pod.name, "b", pod.gpus);
        case OWNER -> job(pod.name, "c", pod.gpus);
        case LOWER_PRIORITY -> job(pod.name, "a", pod.gpus).priority("best-effort");
      };
    }

    @Override
    public String toString() {
      return "%s with %s; %d members, quota %d, limit %d, preemptible %s".formatted(nodes, running, members, quota, limit, preemptible);
    }
  }
}
