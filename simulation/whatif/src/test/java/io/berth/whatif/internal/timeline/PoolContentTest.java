package io.berth.whatif.internal.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.objects.internal.gpus.Ratio;
import io.berth.whatif.internal.timeline.PoolUse.Count;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.Counter;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResultBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpecBuilder;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PoolContentTest {
  private static final List<String> PARTS = List.of("whole", "left", "right");

  /** Gives each node one GPU, which is offered whole and in halves. */
  private static void setNodes(PoolContent content, int nodes) {
    content.setSlices(IntStream.range(0, nodes).mapToObj(PoolContentTest::slice).toList(), (node, name) -> index(name));
  }

  private static ResourceSliceSpec slice(int node) {
    return new ResourceSliceSpecBuilder().withDriver("gpu.nvidia.com").withNodeName("n" + node)
        .withNewPool().withName("all").endPool()
        .addNewSharedCounter().withName("gpu-" + node).withCounters(memory(2)).endSharedCounter()
        .withDevices(PARTS.stream().map(part -> device(part, node)).toList()).build();
  }

  private static Device device(String part, int node) {
    return new DeviceBuilder().withName(part + "-" + node)
        .addNewConsumesCounter().withCounterSet("gpu-" + node).withCounters(memory(part.equals("whole") ? 2 : 1)).endConsumesCounter()
        .build();
  }

  private static Map<String, Counter> memory(int amount) {
    return Map.of("memory", new Counter(new Quantity(amount + "Gi")));
  }

  private static int index(String device) {
    int dash = device.indexOf('-');
    return 3 * Integer.parseInt(device.substring(dash + 1)) + PARTS.indexOf(device.substring(0, dash));
  }

  private static DeviceRequestAllocationResult result(String device, boolean isAdmin) {
    return new DeviceRequestAllocationResultBuilder().withDevice(device).withAdminAccess(isAdmin).build();
  }

  @Test
  void anAllocationInAPoolOfManyNodesReportsOnlyItsOwnNode() {
    var content = new PoolContent(0);
    setNodes(content, 50);
    content.allocate(0, result("whole-3", false));
    assertThat(content.takeChange(0).orElseThrow().byNode()).hasSize(50);
    var half = new Count(0, 1, 0, new Ratio(BigInteger.ONE, BigInteger.TWO));

    content.allocate(1, result("left-7", false));
    assertThat(content.takeChange(1))
        .contains(new PoolUse(1, 0, Map.of("n7", half), Map.of(index("whole-7"), "it shares counters with left-7")));

    content.release(1);
    assertThat(content.takeChange(2)).contains(new PoolUse(2, 0, Map.of("n7", Count.NONE.minus(half)), Map.of(index("whole-7"), "")));

    content.allocate(2, result("left-7", true));
    setNodes(content, 50);
    assertThat(content.takeChange(3)).isEmpty();
  }

  @Test
  void theChangesAddUpToACountFromScratch() {
    var random = new Random(1);
    var content = new PoolContent(0);
    Map<Integer, DeviceRequestAllocationResult> held = new HashMap<>();
    Map<String, Count> counts = new HashMap<>();
    Map<Integer, String> blocked = new HashMap<>();
    int nodes = 0;
    for (int step = 0; step < 300; step++) {
      int claim = random.nextInt(8);
      if (step % 10 == 9) {
        nodes = random.nextInt(4);
        setNodes(content, nodes);
      } else if (held.remove(claim) != null) {
        content.release(claim);
      } else {
        var result = result(PARTS.get(random.nextInt(3)) + "-" + random.nextInt(3), random.nextInt(8) == 0);
        held.put(claim, result);
        content.allocate(claim, result);
      }
      content.takeChange(step).ifPresent(change -> {
        change.byNode().forEach((node, count) -> counts.merge(node, count, Count::plus));
        blocked.putAll(change.blocked());
      });
      counts.values().removeIf(Count.NONE::equals);
      blocked.values().removeIf(String::isEmpty);

      var fresh = new PoolContent(0);
      held.forEach(fresh::allocate);
      setNodes(fresh, nodes);
      assertThat(new PoolUse(step, 0, counts, blocked)).isEqualTo(fresh.takeChange(step).orElse(new PoolUse(step, 0, Map.of(), Map.of())));
    }
  }
}
