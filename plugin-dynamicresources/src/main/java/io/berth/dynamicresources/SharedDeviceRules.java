package io.berth.dynamicresources;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.devices.SelectorEvaluator;
import io.berth.services.internal.ports.DeviceRules;
import io.berth.services.internal.ports.ServerPacking;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@link DeviceRules} of one scheduler. A profile may have the plugin that allocates, the one that packs, or both. */
final class SharedDeviceRules implements DeviceRules {
  private final SelectorEvaluator selectors;
  private final Map<String, ServerPacking> packingByProfile = new HashMap<>();
  private @Nullable Allocating allocating;

  private record Allocating(TrialClaims trial, NodeResourceClaims nodeResources) {}

  SharedDeviceRules(SelectorEvaluator selectors) {
    this.selectors = selectors;
  }

  /** Takes the answers about pods from the parts of this plugin. The last profile's plugin answers for all profiles. */
  void answerFrom(TrialClaims trial, NodeResourceClaims nodeResources) {
    allocating = new Allocating(trial, nodeResources);
  }

  void packServers(String profile, ServerPacking packing) {
    packingByProfile.put(profile, packing);
  }

  @Override
  public boolean selects(String expression, String driver, Device device) {
    return selectors.matches(expression, driver, device);
  }

  @Override
  public List<AllocationResult> devicesOf(PodInfo placed) {
    return allocating == null ? List.of() : allocating.trial.devicesOf(placed);
  }

  @Override
  public boolean isSizedByNode(PodInfo pod) {
    return allocating != null && allocating.nodeResources.isSizedByNode(pod);
  }

  @Override
  public boolean isJobSizedByNode(PodInfo pod) {
    return allocating != null && allocating.nodeResources.isJobSizedByNode(pod);
  }

  @Override
  public @Nullable ServerPacking serverPackingOf(String profile) {
    return packingByProfile.get(profile);
  }
}
