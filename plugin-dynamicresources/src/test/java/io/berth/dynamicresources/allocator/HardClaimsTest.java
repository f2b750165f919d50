package io.berth.dynamicresources.allocator;

import static io.berth.dynamicresources.allocator.Objects.admin;
import static io.berth.dynamicresources.allocator.Objects.all;
import static io.berth.dynamicresources.allocator.Objects.capacity;
import static io.berth.dynamicresources.allocator.Objects.claim;
import static io.berth.dynamicresources.allocator.Objects.device;
import static io.berth.dynamicresources.allocator.Objects.devices;
import static io.berth.dynamicresources.allocator.Objects.distinct;
import static io.berth.dynamicresources.allocator.Objects.matching;
import static io.berth.dynamicresources.allocator.Objects.number;
import static io.berth.dynamicresources.allocator.Objects.partitions;
import static io.berth.dynamicresources.allocator.Objects.request;
import static io.berth.dynamicresources.allocator.Objects.shared;
import static io.berth.dynamicresources.allocator.Objects.slice;
import static io.berth.dynamicresources.allocator.Objects.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.dynamicresources.slices.Features;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.CapacityRequirements;
import io.fabric8.kubernetes.api.model.resource.v1.Counter;
import io.fabric8.kubernetes.api.model.resource.v1.CounterSet;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCounterConsumption;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequestBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Claims for which a search without pruning takes minutes or years. Each must get its answer within 100 ms of virtual time. */
class HardClaimsTest {
  private static final long QUESTIONS = 50_000;
  private static final List<String> NONE = List.of("none");

  @Test
  void aLaterRequestThatIsOneDeviceShortEndsTheSearch() {
    ResourceClaim claim = claim(of("nic", "functions", 8), of("gpu", "gpus", 8));

    assertThat(answer(node(many(64, "nic", i -> i), many(7, "gpu", i -> i)), claim)).isEqualTo(NONE);
  }

  @Test
  void anEarlierRequestLeavesTheDevicesThatOnlyALaterOneCanUse() {
    ResourceClaim claim = claim(request("any", 16), of("fast", "fast", 16));

    assertThat(answer(node(many(16, "fast", i -> i), many(15, "slow", i -> i)), claim)).isEqualTo(NONE);
    assertThat(answer(node(many(16, "fast", i -> i), many(16, "slow", i -> i)), claim)).startsWith("any:slow-0").endsWith("fast:fast-15");
  }

  @Test
  void coresComeFromTheSocketThatHasEnough() {
    ResourceClaim claim = matching("d/group", claim(request("cores", 28)));

    assertThat(answer(node(many(54, "core", i -> i % 2)), claim)).isEqualTo(NONE);
    assertThat(answer(node(many(55, "core", i -> i < 27 ? 0 : 1)), claim)).hasSize(28).startsWith("cores:core-27");
  }

  @Test
  void theClaimsOfOnePodCompeteForSockets() {
    ResourceClaim[] claims = claims(9, i -> matching("d/group", claim("c" + i, request("cores", 12))));

    assertThat(answer(node(many(8 * 23, "core", i -> i % 8)), claims)).isEqualTo(NONE);
    assertThat(answer(node(many(8 * 23 + 1, "core", i -> i % 8)), claims)).hasSize(108);
  }

  @Test
  void aPairNeedsItsGpuAndItsFunctionOnOneRoot() {
    Bench twoGpusOnEachRoot = node(many(16, "gpu", i -> i / 2), many(64, "nic", i -> i / 8));
    IntStream.range(58, 64).forEach(i -> twoGpusOnEachRoot.taken("d/p/nic-" + i));

    assertThat(answer(twoGpusOnEachRoot, pairs(16))).hasSize(32);
    assertThat(answer(twoGpusOnEachRoot.taken("d/p/nic-57"), pairs(16))).isEqualTo(NONE);
    assertThat(answer(node(many(7, "gpu", i -> i), many(32, "nic", i -> i / 4)), pairs(8))).isEqualTo(NONE);
  }

  @Test
  void distinctFunctionsNeedEnoughNics() {
    ResourceClaim claim = distinct("d/group", claim(request("functions", 16)));

    assertThat(answer(node(many(240, "nic", i -> i % 15)), claim)).isEqualTo(NONE);
  }

  @Test
  void theClaimsOfOnePodCompeteForDistinctNics() {
    ResourceClaim[] claims = claims(4, i -> distinct("d/group", claim("c" + i, request("functions", 12))));
    IntFunction<Integer> tenLargeNicsAndSmallOnes = i -> i < 80 ? i / 8 : i;

    assertThat(answer(node(many(87, "nic", tenLargeNicsAndSmallOnes)), claims)).isEqualTo(NONE);
    assertThat(answer(node(many(88, "nic", tenLargeNicsAndSmallOnes)), claims)).hasSize(48);
  }

  @Test
  void countersLimitThePartitionsOfEachGpu() {
    Device[] partitions = IntStream.range(0, 56).mapToObj(i -> drawing(device("part-" + i), "gpu-" + i / 7, Map.of("memory", 2)))
        .toArray(Device[]::new);
    Bench bench = new Bench(Features.ALL, counterSets(8, Map.of("memory", 7)), partitions(partitions));

    assertThat(answer(bench, claim(request("parts", 24)))).hasSize(24);
    assertThat(answer(bench, claim(request("parts", 25)))).isEqualTo(NONE);
  }

  @Test
  void mixedProfilesFillEightGpusExactly() {
    ResourceClaim claim = claim(of("1g", "small", 16), of("2g", "medium", 8), of("3g", "large", 8));

    assertThat(answer(migNode(8), claim)).hasSize(32).containsSequence("small:gpu-0-1g-3", "small:gpu-1-1g-0");
    assertThat(answer(migNode(8).taken("d/p/gpu-7-1g-0"), claim)).isEqualTo(NONE);
  }

  @Test
  void smallSharesLeaveRoomForLargeOnes() {
    Bench bench = node(many(8, "gpu", i -> i).stream().map(gpu -> shared(capacity(gpu, "memory", "80Gi"))).toList());

    assertThat(answer(bench, shares(8, 30, 8, 50))).hasSize(16).startsWith("s0:gpu-0", "s1:gpu-1");
    assertThat(answer(bench, shares(9, 30, 8, 50))).isEqualTo(NONE);
    assertThat(answer(bench, shares(17, 30, 0, 50))).isEqualTo(NONE);
  }

  @Test
  void anAlternativeThatIsOneShortGivesWayToTheNext() {
    ResourceClaim claim = matching("d/group", claim(firstOf("cores", of("core", "many", 28), of("core", "fewer", 24))));

    assertThat(answer(node(many(54, "core", i -> i % 2)), claim)).hasSize(24).startsWith("cores/fewer:core-0");
  }

  @Test
  void equalRequestsDoNotTryTheirAlternativesInEveryOrder() {
    ResourceClaim claim = claim(IntStream.range(0, 16).mapToObj(i -> firstOf("r" + i, of("fast", "one", 1), of("slow", "two", 2)))
        .toArray(DeviceRequest[]::new));

    assertThat(answer(node(many(8, "fast", i -> i), many(15, "slow", i -> i)), claim)).isEqualTo(NONE);
  }

  @Test
  void adminAccessAndAllDevicesAreCountedToo() {
    Bench bench = node(many(8, "gpu", i -> i), many(23, "nic", i -> i));
    DeviceRequest allGpus = all("all");
    allGpus.getExactly().setSelectors(of("gpu", "", 1).getExactly().getSelectors());

    assertThat(answer(bench, claim(admin("watch", 16), request("use", 16)))).isEqualTo(NONE);
    assertThat(answer(bench, claim(request("any", 23), allGpus))).startsWith("any:nic-0").endsWith("all:gpu-7");
  }

  @Test
  void aSelectorThatFailsInALateBranchIsStillAnError() {
    Bench bench = node(many(14, "core", i -> i == 13 ? 1 : 0), List.of(device("without-a-type")));
    ResourceClaim claim = claim(of("core", "first", 7), request("never", 25));

    assertThat(answer(bench, claim)).singleElement().asString().contains("selector #0 on device d/p/without-a-type");
  }

  @Test
  void aSelectorThatNoBranchReachesIsNoError() {
    ResourceClaim claim = claim(request("first", 13), request("unreached", 1, "device.attributes['d'].missing == 1"));

    assertThat(answer(node(many(12, "core", i -> i)), claim)).isEqualTo(NONE);
  }

  private static List<String> answer(Bench bench, ResourceClaim... claims) {
    var limit = new QuestionLimit(QUESTIONS);
    bench.outcome(limit, claims);
    assertThat(limit.isExceeded()).as("the search exceeds its limit").isFalse();
    return bench.devices(claims);
  }

  @SafeVarargs
  private static Bench node(List<Device>... devices) {
    List<Device> all = new ArrayList<>();
    for (List<Device> some : devices) {
      all.addAll(some);
    }
    return new Bench(Features.ALL, devices(all.toArray(Device[]::new)));
  }

  /** Returns devices of a type, whose attribute {@code group} stands for a socket, a PCIe root or a NIC. */
  private static List<Device> many(int count, String type, IntFunction<Integer> group) {
    return IntStream.range(0, count).mapToObj(i -> number(text(device(type + "-" + i), "type", type), "group", group.apply(i))).toList();
  }

  private static DeviceRequest of(String type, String name, int count) {
    return request(name, count, "device.attributes['d'].type == '" + type + "'");
  }

  private static DeviceRequest firstOf(String name, DeviceRequest... alternatives) {
    List<DeviceSubRequest> all = Stream.of(alternatives).map(one -> new DeviceSubRequestBuilder().withName(one.getName())
        .withDeviceClassName("any").withAllocationMode("ExactCount").withCount(one.getExactly().getCount())
        .withSelectors(one.getExactly().getSelectors()).build()).toList();
    return new DeviceRequestBuilder().withName(name).withFirstAvailable(all).build();
  }

  private static ResourceClaim[] claims(int count, IntFunction<ResourceClaim> claim) {
    return IntStream.range(0, count).mapToObj(claim).toArray(ResourceClaim[]::new);
  }

  private static ResourceClaim pairs(int count) {
    ResourceClaim claim = claim();
    for (int i = 0; i < count; i++) {
      claim.getSpec().getDevices().getRequests().addAll(List.of(of("gpu", "gpu" + i, 1), of("nic", "nic" + i, 1)));
      matching("d/group", claim, "gpu" + i, "nic" + i);
    }
    return claim;
  }

  private static ResourceClaim shares(int small, int smallGiB, int large, int largeGiB) {
    return claim(IntStream.range(0, small + large).mapToObj(i -> {
      DeviceRequest request = request("s" + i, 1);
      request.getExactly().setCapacity(new CapacityRequirements(Map.of("memory", new Quantity((i < small ? smallGiB : largeGiB) + "Gi"))));
      return request;
    }).toArray(DeviceRequest[]::new));
  }

  /** Returns GPUs with the profiles and placements of an A100. */
  private static Bench migNode(int gpus) {
    List<Device> all = new ArrayList<>();
    for (int gpu = 0; gpu < gpus; gpu++) {
      all.addAll(profile(gpu, 1, 1, 0, 1, 2, 3, 4, 5, 6));
      all.addAll(profile(gpu, 2, 2, 0, 2, 4));
      all.addAll(profile(gpu, 3, 4, 0, 4));
      all.addAll(profile(gpu, 4, 4, 0));
      all.addAll(profile(gpu, 7, 8, 0));
    }
    return new Bench(Features.ALL, counterSets(gpus, migCounters(7, 0, 8)), partitions(all.toArray(Device[]::new)));
  }

  private static List<Device> profile(int gpu, int compute, int slices, int... starts) {
    return IntStream.of(starts).mapToObj(start -> drawing(text(device("gpu-" + gpu + "-" + compute + "g-" + start), "type", compute + "g"),
        "gpu-" + gpu, migCounters(compute, start, slices))).toList();
  }

  private static Map<String, Integer> migCounters(int compute, int start, int slices) {
    Map<String, Integer> counters = new HashMap<>(Map.of("multiprocessors", 14 * compute));
    IntStream.range(start, start + slices).forEach(slice -> counters.put("memory-slice-" + slice, 1));
    return counters;
  }

  private static Device drawing(Device device, String set, Map<String, Integer> amounts) {
    device.setConsumesCounters(List.of(new DeviceCounterConsumption(List.of(), set, counters(amounts))));
    return device;
  }

  private static ResourceSlice counterSets(int gpus, Map<String, Integer> amounts) {
    ResourceSlice slice = slice("counters", "p", 2);
    slice.getSpec().setSharedCounters(IntStream.range(0, gpus).mapToObj(gpu -> new CounterSet(counters(amounts), "gpu-" + gpu)).toList());
    return slice;
  }

  private static Map<String, Counter> counters(Map<String, Integer> amounts) {
    Map<String, Counter> counters = new HashMap<>();
    amounts.forEach((name, amount) -> counters.put(name, new Counter(new Quantity(amount.toString()))));
    return counters;
  }
}
