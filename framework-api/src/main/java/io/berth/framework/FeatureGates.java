package io.berth.framework;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * Which features are on. Immutable.
 *
 * <p>Source of names, defaults, maturity and what needs what: pkg/features/kube_features.go, v1.38.0-rc.0.
 */
public final class FeatureGates {
  /** {@code matchLabelKeys} of topology spread constraints. */
  public static final Feature MATCH_LABEL_KEYS_IN_POD_TOPOLOGY_SPREAD = Feature.beta("MatchLabelKeysInPodTopologySpread", true);

  /** {@code nodeAffinityPolicy} and {@code nodeTaintsPolicy} of topology spread constraints. */
  public static final Feature NODE_INCLUSION_POLICY_IN_POD_TOPOLOGY_SPREAD = Feature.locked("NodeInclusionPolicyInPodTopologySpread");

  /** Resize of running pods. Kubernetes 1.38 has removed the gate; only {@link #with} can switch the feature off. */
  public static final Feature IN_PLACE_POD_VERTICAL_SCALING = Feature.locked("InPlacePodVerticalScaling");

  /** Resize of running pods' pod-level resources. */
  public static final Feature IN_PLACE_POD_LEVEL_RESOURCES_VERTICAL_SCALING = Feature.locked("InPlacePodLevelResourcesVerticalScaling");

  /** Preemption for running pods whose resize the kubelet has deferred. */
  public static final Feature IN_PLACE_POD_VERTICAL_SCALING_SCHEDULER_PREEMPTION =
      Feature.beta("InPlacePodVerticalScalingSchedulerPreemption", true);

  /** Requests and limits of a pod as a whole. */
  public static final Feature POD_LEVEL_RESOURCES = Feature.locked("PodLevelResources");

  /** Features that a node declares and a pod needs. */
  public static final Feature NODE_DECLARED_FEATURES = Feature.locked("NodeDeclaredFeatures");

  /** Tolerations that compare numbers. */
  public static final Feature TAINT_TOLERATION_COMPARISON_OPERATORS = Feature.alpha("TaintTolerationComparisonOperators");

  /** A pod in backoff is tried when no other pod is waiting. */
  public static final Feature SCHEDULER_POP_FROM_BACKOFF_Q = Feature.beta("SchedulerPopFromBackoffQ", true);

  /** Pre-hints narrow down the pods that an event may concern. */
  public static final Feature SCHEDULER_PRE_QUEUEING_HINTS = Feature.beta("SchedulerPreQueueingHints", true);

  /** Claims of devices that are in use, for monitoring. */
  public static final Feature DRA_ADMIN_ACCESS = Feature.locked("DRAAdminAccess");

  /** Devices that several claims share, each with a part of the capacity. */
  public static final Feature DRA_CONSUMABLE_CAPACITY = Feature.stable("DRAConsumableCapacity");

  /** Attributes that a request computes from those of a device. */
  public static final Feature DRA_DERIVED_ATTRIBUTES = Feature.alpha("DRADerivedAttributes");

  /** Devices that are prepared between reservation and binding. */
  public static final Feature DRA_DEVICE_BINDING_CONDITIONS = Feature.locked("DRADeviceBindingConditions");

  /** Partitions of a device that exclude each other. */
  public static final Feature DRA_DEVICE_COMPATIBILITY_GROUPS = Feature.alpha("DRADeviceCompatibilityGroups");

  /** Rules that taint devices from outside of their slices. */
  public static final Feature DRA_DEVICE_TAINT_RULES = Feature.locked("DRADeviceTaintRules");

  /** Taints of devices, and tolerations of requests. */
  public static final Feature DRA_DEVICE_TAINTS = Feature.locked("DRADeviceTaints");

  /** Extended resources that a device class backs. */
  public static final Feature DRA_EXTENDED_RESOURCE = Feature.locked("DRAExtendedResource");

  /** Steps and bounds of capacity that are fractions. */
  public static final Feature DRA_FRACTIONAL_CAPACITY_RANGE = Feature.stable("DRAFractionalCapacityRange");

  /** Attributes of devices that are lists. */
  public static final Feature DRA_LIST_TYPE_ATTRIBUTES = Feature.beta("DRAListTypeAttributes", true);

  /** Devices that take CPUs or memory of their node (KEP-5517). */
  public static final Feature DRA_NODE_ALLOCATABLE_RESOURCES = Feature.beta("DRANodeAllocatableResources", false);

  /** Devices that a node need not prepare. */
  public static final Feature DRA_OPTIONAL_NODE_OPERATIONS = Feature.beta("DRAOptionalNodeOperations", true);

  /** Devices that draw on counters which they share. */
  public static final Feature DRA_PARTITIONABLE_DEVICES = Feature.locked("DRAPartitionableDevices");

  /** Requests with alternatives in order of preference. */
  public static final Feature DRA_PRIORITIZED_LIST = Feature.locked("DRAPrioritizedList");

  /** What drivers report of allocated devices. */
  public static final Feature DRA_RESOURCE_CLAIM_DEVICE_STATUS = Feature.locked("DRAResourceClaimDeviceStatus");

  /** A limit on the time of a search for devices on one node. */
  public static final Feature DRA_SCHEDULER_FILTER_TIMEOUT = Feature.beta("DRASchedulerFilterTimeout", true);

  /** Preemption for devices (KEP-5690). Off by default, except with {@linkplain Profile#featureGates some profiles}. */
  public static final Feature DRA_PREEMPTION = Feature.alpha("DRAPreemption");

  /** PodGroups of {@code scheduling.k8s.io}, whose pods are placed together (KEP-4671). */
  public static final Feature GENERIC_WORKLOAD = Feature.beta("GenericWorkload", false);

  /** The topology constraints of those PodGroups (KEP-5732). */
  public static final Feature TOPOLOGY_AWARE_WORKLOAD_SCHEDULING = Feature.beta("TopologyAwareWorkloadScheduling", false);

  /** Trees of those PodGroups (KEP-6012). */
  public static final Feature COMPOSITE_POD_GROUP = Feature.beta("CompositePodGroup", false);

  /** VolumeBinding scores nodes by their storage. */
  public static final Feature STORAGE_CAPACITY_SCORING = Feature.beta("StorageCapacityScoring", true);
  /** A CSIDriver can keep its volumes off the nodes on which it is not installed. */
  public static final Feature VOLUME_LIMIT_SCALING = Feature.beta("VolumeLimitScaling", true);
  /** In a long queue, an event retries only the first of equal pods, and pods keep their places. Has no counterpart upstream. */
  public static final Feature RETRY_FIRST_OF_EQUAL_PODS = Feature.alpha("RetryFirstOfEqualPods");
  /** A pod that would preempt waits for terminating pods if it then starts at most a minute later. Has no counterpart upstream. */
  public static final Feature PREEMPTION_WAITS_FOR_TERMINATING_PODS = Feature.alpha("PreemptionWaitsForTerminatingPods");
  /** Claims of devices. Kubernetes 1.38 has removed the gate, and the feature is always on. */
  public static final Feature DYNAMIC_RESOURCE_ALLOCATION = Feature.locked("DynamicResourceAllocation");

  private static final List<Feature> KNOWN =
      List.of(
          MATCH_LABEL_KEYS_IN_POD_TOPOLOGY_SPREAD,
          NODE_INCLUSION_POLICY_IN_POD_TOPOLOGY_SPREAD,
          IN_PLACE_POD_VERTICAL_SCALING,
          IN_PLACE_POD_LEVEL_RESOURCES_VERTICAL_SCALING,
          IN_PLACE_POD_VERTICAL_SCALING_SCHEDULER_PREEMPTION,
          POD_LEVEL_RESOURCES,
          NODE_DECLARED_FEATURES,
          TAINT_TOLERATION_COMPARISON_OPERATORS,
          SCHEDULER_POP_FROM_BACKOFF_Q,
          SCHEDULER_PRE_QUEUEING_HINTS,
          DRA_ADMIN_ACCESS,
          DRA_CONSUMABLE_CAPACITY,
          DRA_DERIVED_ATTRIBUTES,
          DRA_DEVICE_BINDING_CONDITIONS,
          DRA_DEVICE_COMPATIBILITY_GROUPS,
          DRA_DEVICE_TAINT_RULES,
          DRA_DEVICE_TAINTS,
          DRA_EXTENDED_RESOURCE,
          DRA_FRACTIONAL_CAPACITY_RANGE,
          DRA_LIST_TYPE_ATTRIBUTES,
          DRA_NODE_ALLOCATABLE_RESOURCES,
          DRA_OPTIONAL_NODE_OPERATIONS,
          DRA_PARTITIONABLE_DEVICES,
          DRA_PRIORITIZED_LIST,
          DRA_RESOURCE_CLAIM_DEVICE_STATUS,
          DRA_SCHEDULER_FILTER_TIMEOUT,
          DRA_PREEMPTION,
          GENERIC_WORKLOAD,
          TOPOLOGY_AWARE_WORKLOAD_SCHEDULING,
          COMPOSITE_POD_GROUP,
          STORAGE_CAPACITY_SCORING,
          VOLUME_LIMIT_SCALING,
          RETRY_FIRST_OF_EQUAL_PODS,
          PREEMPTION_WAITS_FOR_TERMINATING_PODS,
          DYNAMIC_RESOURCE_ALLOCATION);

  private static final FeatureGates DEFAULTS = new FeatureGates(Map.of());

  private final Map<Feature, Boolean> set;

  private FeatureGates(Map<Feature, Boolean> set) {
    this.set = Map.copyOf(set);
  }

  /** Every gate at its default. */
  public static FeatureGates defaults() {
    return DEFAULTS;
  }

  /** The gates that can be set by name. */
  public static List<Feature> known() {
    return KNOWN;
  }

  /**
   * Defaults changed by name. {@code AllAlpha} and {@code AllBeta} stand for all features of that maturity that are not named themselves.
   * Gates that Kubernetes 1.38 has removed or locked are ignored, with a warning in the log.
   *
   * @throws IllegalArgumentException naming every gate that is not known, that is locked to its default and would change, or that would be
   *     on without another one that it needs
   */
  public static FeatureGates of(Map<String, Boolean> byName) {
    return new FeatureGates(GatesByName.resolve(byName, warning -> LoggerFactory.getLogger(FeatureGates.class).warn("{}", warning)));
  }

  /**
   * Defaults changed by text, as {@code --feature-gates} gives it: {@code NAME=true,NAME=false}, with blanks if one likes. The last one of a
   * name counts. The prefix {@code kube:} may stand before all names.
   *
   * @throws IllegalArgumentException naming everything that is no gate and its value, or else as {@link #of} does
   */
  public static FeatureGates parse(String text) {
    return of(GatesByName.read(text));
  }

  /** Whether the feature is on. */
  public boolean enabled(Feature feature) {
    return set.getOrDefault(feature, feature.enabledByDefault());
  }

  /**
   * The same gates with one changed; any feature may be given, so that modules bring their own. Nothing is refused here: a program may
   * switch off what is locked, to see how an older release would do, and nobody checks what a feature needs.
   */
  public FeatureGates with(Feature feature, boolean enabled) {
    Map<Feature, Boolean> changed = new LinkedHashMap<>(set);
    changed.put(feature, enabled);
    return new FeatureGates(changed);
  }

  /** Returns these gates with a feature on, unless it has been set. */
  FeatureGates onByDefault(Feature feature) {
    return set.containsKey(feature) ? this : with(feature, true);
  }
}
