package io.berth.framework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class FeatureGatesTest {
  @Test
  void featuresHaveUpstreamsDefaultsUntilTheyAreChanged() {
    FeatureGates gates = FeatureGates.defaults();

    assertThat(gates.enabled(FeatureGates.SCHEDULER_POP_FROM_BACKOFF_Q)).isTrue();
    assertThat(gates.enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS)).isFalse();
    assertThat(gates.with(FeatureGates.SCHEDULER_POP_FROM_BACKOFF_Q, false).enabled(FeatureGates.SCHEDULER_POP_FROM_BACKOFF_Q))
        .isFalse();
  }

  @Test
  void theseAreLockedAndWhatIsLockedIsOn() {
    List<Feature> locked = FeatureGates.known().stream().filter(Feature::locked).toList();

    assertThat(locked)
        .extracting(Feature::name)
        .containsExactlyInAnyOrder(
            "NodeInclusionPolicyInPodTopologySpread",
            "InPlacePodVerticalScaling",
            "NodeDeclaredFeatures",
            "InPlacePodLevelResourcesVerticalScaling",
            "PodLevelResources",
            "DRADeviceBindingConditions",
            "DRAPartitionableDevices",
            "DRADeviceTaints",
            "DRADeviceTaintRules",
            "DRAAdminAccess",
            "DRAExtendedResource",
            "DRAPrioritizedList",
            "DRAResourceClaimDeviceStatus",
            "DynamicResourceAllocation");
    assertThat(locked).allMatch(Feature::enabledByDefault).allMatch(feature -> feature.maturity() == Feature.Maturity.GA);
  }

  @Test
  void whatIsAlphaIsOffByDefault() {
    assertThat(FeatureGates.known())
        .filteredOn(feature -> feature.maturity() == Feature.Maturity.ALPHA)
        .hasSize(6)
        .noneMatch(Feature::enabledByDefault);
  }

  @Test
  void whatIsLockedCanBeNamedAndNotChanged() {
    assertThat(FeatureGates.parse("DRAAdminAccess=true").enabled(FeatureGates.DRA_ADMIN_ACCESS)).isTrue();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FeatureGates.parse("NodeDeclaredFeatures=false,DRAPreemption=true,DRAAdminAccess=false"))
        .withMessage(
            "cannot set feature gate DRAAdminAccess to false, feature is locked to true;"
                + " cannot set feature gate NodeDeclaredFeatures to false, feature is locked to true");
  }

  @Test
  void removedAndNewlyLockedGatesAreIgnoredWithAWarning() {
    List<String> warnings = new ArrayList<>();

    assertThat(GatesByName.resolve(Map.of("DynamicResourceAllocation", false, "PodLevelResources", false), warnings::add)).isEmpty();
    assertThat(warnings)
        .containsExactly(
            "feature gate DynamicResourceAllocation has no effect: it was removed in Kubernetes 1.38",
            "feature gate PodLevelResources=false has no effect: it is locked to true since Kubernetes 1.38");
  }

  @Test
  void aProgramMaySwitchOffWhatIsLocked() {
    assertThat(FeatureGates.defaults().with(FeatureGates.DRA_ADMIN_ACCESS, false).enabled(FeatureGates.DRA_ADMIN_ACCESS)).isFalse();
  }

  @Test
  void aModuleMayBringItsOwn() {
    Feature own = new Feature("Own", true);

    assertThat(FeatureGates.defaults().enabled(own)).isTrue();
    assertThat(FeatureGates.defaults().with(own, false).enabled(own)).isFalse();
    assertThat(own.locked()).isFalse();
  }

  @Test
  void unknownOnesAreAllNamed() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FeatureGates.of(Map.of("Nope", true, "AlsoNot", false)))
        .withMessageStartingWith("unknown feature gates: AlsoNot, Nope; known: AllAlpha, AllBeta, CompositePodGroup, DRAAdminAccess, ")
        .withMessageContaining("SchedulerPopFromBackoffQ");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FeatureGates.parse("dradevicetaints=true"))
        .withMessageStartingWith("unknown feature gates: dradevicetaints;");
  }

  @Test
  void blanksAndEmptyPartsDoNotMatterAndTheLastOneOfANameCounts() {
    FeatureGates gates = FeatureGates.parse(" ,, DRAPreemption = t,DRAPreemption=F , DRAListTypeAttributes=0,DRAConsumableCapacity=True,");

    assertThat(gates.enabled(FeatureGates.DRA_PREEMPTION)).isFalse();
    assertThat(gates.enabled(FeatureGates.DRA_LIST_TYPE_ATTRIBUTES)).isFalse();
    assertThat(gates.enabled(FeatureGates.DRA_CONSUMABLE_CAPACITY)).isTrue();
    assertThat(FeatureGates.parse("").enabled(FeatureGates.DRA_LIST_TYPE_ATTRIBUTES)).isTrue();
  }

  @Test
  void whatIsNoGateAndItsValueIsToldAllAtOnce() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FeatureGates.parse("=true,DRAPreemption,DRADeviceTaints=tRUE,DRADeviceTaintRules=,AllAlpha==true"))
        .withMessage(
            "=true has no name before the equals sign; missing bool value for DRAPreemption; write DRAPreemption=true or DRAPreemption=false;"
                + " invalid value of DRADeviceTaints=tRUE: it must be true or false;"
                + " invalid value of DRADeviceTaintRules=: it must be true or false; invalid value of AllAlpha==true: it must be true or false");
  }

  @Test
  void theComponentMayBeNamedAlwaysOrNever() {
    assertThat(FeatureGates.parse("kube:DRAPreemption=true,kube: DRADeviceTaintRules=false").enabled(FeatureGates.DRA_PREEMPTION)).isTrue();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FeatureGates.parse("kube:DRAPreemption=true,DRADeviceTaintRules=false"))
        .withMessage("some gates have the prefix kube: and some have not; write it with all of them or with none");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FeatureGates.parse("other:DRAPreemption=true"))
        .withMessage("component not registered: other; write kube: or leave it out");
  }

  @Test
  void allOfAKindAreSetButThoseThatAreNamed() {
    FeatureGates alpha = FeatureGates.parse("DRAPreemption=false,AllAlpha=true");
    assertThat(alpha.enabled(FeatureGates.DRA_DERIVED_ATTRIBUTES)).isTrue();
    assertThat(alpha.enabled(FeatureGates.DRA_PREEMPTION)).isFalse();

    FeatureGates beta = FeatureGates.parse("AllBeta=false,SchedulerPopFromBackoffQ=true");
    assertThat(beta.enabled(FeatureGates.DRA_LIST_TYPE_ATTRIBUTES)).isFalse();
    assertThat(beta.enabled(FeatureGates.SCHEDULER_POP_FROM_BACKOFF_Q)).isTrue();
    assertThat(beta.enabled(FeatureGates.DRA_DEVICE_TAINTS)).isTrue();
  }

  @Test
  void aFeatureIsNotOnWithoutWhatItNeeds() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FeatureGates.parse("DRAConsumableCapacity=false,DRAFractionalCapacityRange=true"))
        .withMessage("DRAFractionalCapacityRange is enabled, but depends on features that are disabled: DRAConsumableCapacity");
    assertThat(FeatureGates.parse("DRAConsumableCapacity=false").enabled(FeatureGates.DRA_FRACTIONAL_CAPACITY_RANGE)).isFalse();
  }

  @Test
  void aGateOfKubernetesThatSwitchesNothingIsAcceptedWithAWarning() {
    List<String> warnings = new ArrayList<>();
    var gates = Map.of("NominatedNodeNameForExpectation", true, "OpportunisticBatching", false, "VolumeAttributesClass", true,
        "ContextualLogging", true, "ManagedFieldsOptOutClient", false, "SchedulerAsyncAPICalls", true);

    assertThat(GatesByName.resolve(gates, warnings::add)).isEmpty();
    assertThat(warnings).hasSize(6).allMatch(warning -> warning.endsWith("has no effect in Berth"));
  }

  @Test
  void everyGateOfKubeSchedulerIsAccepted() {
    Map<String, Boolean> gates = new HashMap<>();
    KubernetesGates.NAMES.forEach(name -> gates.put(name, false));
    FeatureGates.known().forEach(feature -> gates.replace(feature.name(), feature.enabledByDefault()));
    List<String> warnings = new ArrayList<>();

    assertThat(GatesByName.resolve(gates, warnings::add))
        .allSatisfy((feature, on) -> assertThat(on).isEqualTo(feature.enabledByDefault()));
    assertThat(warnings).hasSizeGreaterThan(200).noneMatch(warning -> warning.contains("DRAPreemption"));
  }

  @Test
  void aGateOfAFeatureThatBerthLacksMayOnlyBeOff() {
    List<String> warnings = new ArrayList<>();

    assertThat(GatesByName.resolve(Map.of("DRAExtendedResourceCapacity", false, "DRAWorkloadResourceClaims", false), warnings::add))
        .isEmpty();
    assertThat(warnings).isEmpty();
    assertThatIllegalArgumentException().isThrownBy(() -> GatesByName.resolve(Map.of("DRAWorkloadResourceClaims", true), warnings::add))
        .withMessageContaining("DRAWorkloadResourceClaims is not supported");
  }
}
