package io.berth.dynamicresources;

import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceKind;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.PodFixture;
import io.berth.testkit.contract.NominationContract;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class ClaimNominationContractTest extends NominationContract<DynamicResources> {
  private DeviceHolds holds;

  @Override
  protected boolean usesStrictChecks() {
    return true;
  }

  @Override
  protected void prepare(FakeHandle handle, RandomGenerator random) {
    handle.featureGates(FeatureGates.defaults().with(FeatureGates.DRA_PREEMPTION, true));
    FakeHandle source = new PluginBench().devices("n0", "gpu-0").devices("n1", "gpu-0").handle;
    source.objects(ResourceKind.DEVICE_CLASSES).list().forEach(handle.objects(ResourceKind.DEVICE_CLASSES)::add);
    source.objects(ResourceKind.RESOURCE_SLICES).list().forEach(handle.objects(ResourceKind.RESOURCE_SLICES)::add);
    handle.objects(ResourceKind.RESOURCE_CLAIMS).add(ClaimFixture.claim("wanted").obj());
    if (random.nextBoolean()) {
      handle.objects(ResourceKind.RESOURCE_CLAIMS).add(ClaimFixture.claim("used").on("n0", "gpu-0").reservedFor("uid-victim").obj());
      handle.pods(PluginBench.pod("victim", "used").priority(-1000).on("n0"));
    }
  }

  @Override
  protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
    return pod.obj().getMetadata().getName().equals("p") ? PluginBench.pod("p", "wanted") : pod;
  }

  @Override
  protected DynamicResources create(Handle handle) {
    var plugin = (DynamicResources) DynamicResources.factory(DynamicResourcesArgs.DEFAULT).create(handle);
    holds = DeviceHolds.of(handle);
    return plugin;
  }

  @Override
  protected Object holds(DynamicResources plugin) {
    return holds.all();
  }

  /** A pod's status names its nominated node, but not its devices. */
  @Override
  protected boolean restoresHoldsAfterRestart() {
    return false;
  }
}
