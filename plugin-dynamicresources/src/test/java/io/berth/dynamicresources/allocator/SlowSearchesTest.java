package io.berth.dynamicresources.allocator;

import static io.berth.dynamicresources.allocator.Objects.claim;
import static io.berth.dynamicresources.allocator.Objects.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.dynamicresources.internal.DeviceSearch;
import io.berth.dynamicresources.internal.SlowSearches;
import io.berth.dynamicresources.slices.Features;
import io.berth.framework.Timers;
import io.berth.framework.model.NodeInfo;
import io.berth.testkit.Fixtures;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClassBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequestBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The time that searches get, on a clock that moves by two microseconds whenever it is read. */
class SlowSearchesTest {
  private static final Duration LIMIT = Duration.ofSeconds(1);
  private static final Duration BACKOFF = Duration.ofSeconds(1);
  private static final Duration NO_SEARCH = Duration.ofMillis(1);
  private static final int HARD_NODES = 40;

  private final Clock clock = new Clock();
  private final Bench bench = new Bench(Features.ALL,
      IntStream.rangeClosed(0, HARD_NODES).mapToObj(i -> slice("n" + i, i < HARD_NODES ? 27 : 28)).toArray(ResourceSlice[]::new));
  private final Allocator allocator = bench.allocator();
  private final SlowSearches slow = new SlowSearches(clock, LIMIT, bench.classes::get);

  @Test
  void allNodesOfAnAttemptShareTheLimitAndAnEasyOneIsStillAnswered() {
    Duration taken = timeOf(this::failOnAllHardNodes);

    assertThat(taken).isBetween(LIMIT.dividedBy(2), LIMIT.plusMillis(5 * HARD_NODES));
    assertThat(search("pod", "n" + HARD_NODES, hardClaim("c")).outcome()).isInstanceOf(Allocated.class);
  }

  @Tag("slow")
  @Test
  void anUnchangedNodeIsNotSearchedAgainForFiveMinutesEvenForAnEqualPod() {
    failOnAllHardNodes();
    clock.pass(Duration.ofMinutes(4));

    assertThat(timeOf(this::failOnAllHardNodes)).isLessThan(NO_SEARCH);
    assertThat(timeOf(() -> search("other", "n0", hardClaim("other")))).isLessThan(NO_SEARCH);
    clock.pass(Duration.ofMinutes(1));
    assertThat(timeOf(() -> search("pod", "n0", hardClaim("c")))).isGreaterThanOrEqualTo(LIMIT.dividedBy(2));
  }

  @Test
  void aChangeOfTheNodesDevicesOrOfAClassEndsTheMemoryButAnotherNodesDoesNot() {
    Runnable onFirstNode = () -> {
      clock.pass(BACKOFF);
      search("pod", "n0", hardClaim("c"));
    };
    onFirstNode.run();

    bench.taken("d/n1/d0");
    assertThat(timeOf(onFirstNode).minus(BACKOFF)).isLessThan(NO_SEARCH);
    bench.taken("d/n0/d0");
    assertThat(timeOf(onFirstNode).minus(BACKOFF)).isGreaterThan(NO_SEARCH);
    bench.classes.put("any", new DeviceClassBuilder(bench.classes.get("any")).editMetadata().withGeneration(2L).endMetadata().build());
    assertThat(timeOf(onFirstNode).minus(BACKOFF)).isGreaterThan(NO_SEARCH);
  }

  @Tag("slow")
  @Test
  void anotherJobHasItsOwnLimit() {
    failOnAllHardNodes();

    assertThat(timeOf(() -> search("other", "n0", claim("c", alternatives(29))))).isGreaterThanOrEqualTo(LIMIT.dividedBy(2));
  }

  @Test
  void devicesThatTookLongToFindAreFoundAgainWhenTheTimeIsUsedUp() {
    IntStream.range(0, 14).forEach(i -> bench.taken("d/n0/d" + i));
    DeviceRequest request = alternatives(14);
    request.getFirstAvailable().add(new DeviceSubRequestBuilder(request.getFirstAvailable().get(1)).withName("one").withCount(1L).build());
    ResourceClaim slowToFit = claim("slow", request);
    assertThat(timeOf(() -> search("pod", "n0", slowToFit))).isGreaterThan(Duration.ofMillis(15));

    IntStream.range(1, HARD_NODES).forEach(i -> search("pod", "n" + i, hardClaim("c")));

    assertThat(search("pod", "n0", slowToFit).outcome()).isInstanceOf(Allocated.class);
  }

  @Test
  void aSearchThatAPauseOfTheProcessHasEndedIsRepeated() {
    clock.step = LIMIT;
    assertThat(search("pod", "n0", claim(request("r", 1))).timedOut()).isTrue();

    clock.step = Clock.USUAL_STEP;
    assertThat(search("pod", "n0", claim(request("r", 1))).outcome()).isInstanceOf(Allocated.class);
  }

  private void failOnAllHardNodes() {
    assertThat(IntStream.range(0, HARD_NODES)).allMatch(i -> search("pod", "n" + i, hardClaim("c")).timedOut());
  }

  private DeviceSearch.Result search(String job, String node, ResourceClaim claim) {
    NodeInfo info = Fixtures.node(node).info();
    return new DeviceSearch(allocator, bench.pools, slow, job, null).on(info, bench.state, List.of(allocator.parse(claim)));
  }

  private Duration timeOf(Runnable work) {
    long start = clock.nanos;
    work.run();
    return Duration.ofNanos(clock.nanos - start);
  }

  private static ResourceClaim hardClaim(String name) {
    return claim(name, alternatives(28));
  }

  /** The first alternative exceeds the size limit, so the search is not pruned. */
  private static DeviceRequest alternatives(long count) {
    var more = new DeviceSubRequestBuilder().withName("more").withDeviceClassName("any").withAllocationMode("ExactCount").withCount(33L);
    return new DeviceRequestBuilder().withName("r").addToFirstAvailable(more.build())
        .addToFirstAvailable(more.withName("fewer").withCount(count).build()).build();
  }

  private static ResourceSlice slice(String node, int devices) {
    ResourceSlice slice =
        Objects.slice(node, node, 1, IntStream.range(0, devices).mapToObj(i -> Objects.device("d" + i)).toArray(Device[]::new));
    slice.getSpec().setNodeName(node);
    return slice;
  }

  private static final class Clock implements Timers {
    static final Duration USUAL_STEP = Duration.ofNanos(2_000);

    Duration step = USUAL_STEP;
    long nanos;

    void pass(Duration time) {
      nanos += time.toNanos();
    }

    @Override
    public long nanoTime() {
      pass(step);
      return nanos;
    }

    @Override
    public Instant now() {
      return Instant.EPOCH.plusNanos(nanos);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      throw new UnsupportedOperationException("a search sets no timer");
    }
  }
}
