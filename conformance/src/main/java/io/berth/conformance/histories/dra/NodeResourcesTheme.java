package io.berth.conformance.histories.dra;

import io.berth.conformance.histories.Action;
import io.berth.conformance.histories.ClaimedCpus;
import io.berth.conformance.histories.PodSpec;
import io.berth.conformance.histories.RunningHistory;
import io.berth.conformance.histories.Theme;
import io.berth.conformance.histories.ThemeDraft;
import io.berth.conformance.histories.ThemeRun;
import io.berth.conformance.histories.dra.ClaimSpec.Ask;
import io.berth.conformance.histories.dra.ClaimSpec.Wish;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceAttribute;
import io.fabric8.kubernetes.api.model.resource.v1.NodeAllocatableMappingBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.NodeAllocatableResourceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** The gate {@code DRANodeAllocatableResources}: nodes publish cores, each of which takes {@link ClaimedCpus#MILLI_OF_CORE} of them. */
public record NodeResourcesTheme() implements Theme {
  public static final String NAME = "node-resources";

  private static final String CORE = "core";
  private static final int MOST_CORES = 3;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int stream() {
    return 22;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return new Draft(random);
  }

  @Override
  public ThemeRun run() {
    return new ClaimedCpus();
  }

  private record Draft(RandomGenerator random) implements ThemeDraft {
    @Override
    public List<Action> opening(Names there) {
      List<Action> actions = new ArrayList<>(List.of(new DraActions.SetClass(CORE, Selector.CORE, false, false)));
      for (int cores = 1; cores <= MOST_CORES; cores++) {
        actions.add(new DraActions.AddTemplate(new ClaimSpec(ClaimedCpus.TEMPLATE + cores, List.of(Ask.of(Wish.of(CORE, cores))))));
      }
      there.nodes().forEach(node -> actions.add(new PublishCores(node, random.nextInt(4, 17))));
      return actions;
    }

    @Override
    public PodSpec pod(PodSpec pod) {
      if (random.nextBoolean()) {
        return pod;
      }
      PodSpec.Size size = pod.size();
      return pod.with(new PodSpec.Size(size.milliCpu() / 2, size.memoryMi(), size.gpus(), size.port()))
          .plus(new UsesClaims(List.of(ClaimedCpus.TEMPLATE + random.nextInt(1, MOST_CORES + 1))));
    }

    @Override
    public int share() {
      return 0;
    }

    @Override
    public Action next(Names there) {
      throw new IllegalStateException("this theme has no steps of its own");
    }
  }

  /** The node has so many cores. Their slot keeps the class of all other devices from selecting them. */
  record PublishCores(String node, int count) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      var extras = new DeviceSpec.Extras(0, -1, "", Reach.ALL, false, DeviceSpec.Policy.NONE, DeviceSpec.Alpha.NONE);
      List<DeviceSpec> cores = IntStream.range(0, count).mapToObj(i -> new DeviceSpec("d" + i, CORE, 0, extras)).toList();
      ResourceSlice slice = new PoolSpec("net-cores-" + node, Reach.node(node), 1, 0, false, cores).build().get(0);
      var cpus = new NodeAllocatableMappingBuilder().withDeviceMultiplier(new Quantity(ClaimedCpus.MILLI_OF_CORE + "m")).build();
      slice.getSpec().getDevices().forEach(device -> {
        var kind = new DeviceAttribute();
        kind.setString(CORE);
        device.getAttributes().put(PoolSpec.DRIVER + "/kind", kind);
        device.getAttributes().remove(PoolSpec.DRIVER + "/release");
        device.setNodeAllocatableResources(Map.of("cpu", new NodeAllocatableResourceBuilder().withMapping(cpus).build()));
      });
      history.put(slice);
    }
  }
}
