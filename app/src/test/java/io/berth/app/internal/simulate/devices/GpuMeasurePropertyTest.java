package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuInput.list;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuInput;
import io.berth.testkit.SeededCases;
import io.berth.testkit.internal.Sweep;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same physical GPUs count the same, however they are published. The test knows only how many GPUs each node has. */
@Tag("slow")
@Tag("queues")
final class GpuMeasurePropertyTest {
  private static final String DRIVER = "gpu.nvidia.com";
  private static final String RESOURCE = "nvidia.com/gpu";
  private static final String WHOLE = "selectors: [{cel: {expression: \"device.attributes['gpu.nvidia.com'].type == 'gpu'\"}}]";
  private static final int CASES = Integer.getInteger("gpus.runs", Sweep.share(8));

  private enum Form {
    DEVICE_PLUGIN, WHOLE_DEVICES, PLUGIN_AND_DEVICES, SHAREABLE, PARTITIONS
  }

  @Test
  void podsOfWholeGpusGetTheSameSharesAndUsageInEveryForm() {
    SeededCases.of(CASES).check(random -> {
      int[] gpus = random.ints(random.nextInt(1, 4), 1, 5).toArray();
      int[] quotas = random.ints(3, 0, 2).toArray();
      int[] weights = random.ints(3, 1, 4).toArray();
      int[] pods = random.ints(3, 1, 9).toArray();
      int slices = random.nextInt(2, 8);
      Map<Form, List<Map<String, BigDecimal>>> results = new TreeMap<>();
      for (Form form : Form.values()) {
        GpuInput input = new GpuInput().deviceClass(DRIVER, "");
        IntStream.range(0, gpus.length).forEach(n -> publish(input, "n" + n, gpus[n], form, slices));
        for (int q = 0; q < pods.length; q++) {
          input.queue("q" + q, "quota: " + quotas[q] + ", limit: -1, overQuotaWeight: " + weights[q]);
          for (int p = 0; p < pods[q]; p++) {
            if (form == Form.DEVICE_PLUGIN) {
              input.pod("q" + q + "-" + p, RESOURCE + ": 1", "");
            } else {
              input.claiming("q" + q + "-" + p, WHOLE, "");
            }
          }
        }
        GpuInput.Outcome outcome = input.simulateQueues();
        results.put(form, List.of(outcome.gpuShares(), outcome.gpusInUse()));
      }
      assertThat(results.values()).as("%s", results).containsOnly(results.get(Form.DEVICE_PLUGIN));
      assertThat(sum(results.get(Form.PARTITIONS).get(1)))
          .isEqualByComparingTo(BigDecimal.valueOf(Math.min(IntStream.of(gpus).sum(), IntStream.of(pods).sum())));
    });
  }

  @Test
  void theChargesOfAnyMixOfClaimsStayWithinThePhysicalGpus() {
    SeededCases.of(3 * CASES).check(random -> {
      GpuInput input = new GpuInput().deviceClass(DRIVER, "");
      int physical = 0;
      for (int n = random.nextInt(1, 4); n > 0; n--) {
        int gpus = random.nextInt(1, 3);
        physical += gpus;
        publish(input, "n" + n, gpus, Form.values()[random.nextInt(1, Form.values().length)], random.nextInt(2, 8));
      }
      IntStream.range(0, 2).forEach(q -> input.queue("q" + q, "quota: 0, limit: -1, overQuotaWeight: 1"));
      IntStream.range(0, 30).forEach(p -> input.claiming("q" + p % 2 + "-" + p, request(random), ""));
      GpuInput.Outcome outcome = input.simulateQueues();

      assertThat(sum(outcome.gpusInUse())).isPositive().isLessThanOrEqualTo(BigDecimal.valueOf(physical));
      assertThat(sum(outcome.gpuShares())).isLessThanOrEqualTo(BigDecimal.valueOf(physical));
    });
  }

  private static String request(RandomGenerator random) {
    return switch (random.nextInt(8)) {
      case 0 -> WHOLE;
      case 1, 2, 3 -> WHOLE.replace("== 'gpu'", "== 'mig'") + ", count: " + random.nextInt(1, 3);
      default -> "capacity: {requests: {memory: " + random.nextInt(1, 60) + "Gi, cores: " + random.nextInt(1, 70) + "}}";
    };
  }

  private static BigDecimal sum(Map<String, BigDecimal> byQueue) {
    return byQueue.values().stream().reduce(BigDecimal.ZERO, BigDecimal::add);
  }

  private static void publish(GpuInput input, String node, int gpus, Form form, int slices) {
    input.node(node, form == Form.DEVICE_PLUGIN || form == Form.PLUGIN_AND_DEVICES ? RESOURCE + ": " + gpus : "");
    if (form == Form.PARTITIONS) {
      input.partitions(node, DRIVER, gpus, slices);
    } else if (form != Form.DEVICE_PLUGIN) {
      String more = form == Form.SHAREABLE ? "allowMultipleAllocations: true, capacity: {memory: {value: 80Gi}, cores: {value: 100}}" : "";
      input.slice(node, DRIVER, 1, "devices: " + list(gpus, g -> "{name: d" + g + ", attributes: {type: {string: gpu}}, " + more + "}"));
    }
  }
}
