package io.berth.framework.resource;

import io.berth.framework.FeatureGates;

/**
 * The built-in rules for {@link EffectiveRequests}. While one container shrinks from 2 CPUs to 1 and another grows from 1 to 2, {@link
 * #UPSTREAM} counts 3 and {@link #PER_CONTAINER} counts 4. Both leave out the spec of an infeasible resize.
 */
public enum RequestRule {
  /** kube-scheduler's rule: sums spec, allocated and actual requests over the containers, then takes the largest of the three. */
  UPSTREAM("upstream"),
  /** KAI-Scheduler's rule: takes the largest of the three for each container and resource, then sums. */
  PER_CONTAINER("perContainer");

  private final String configName;

  RequestRule(String configName) {
    this.configName = configName;
  }

  /** Returns the rule's function under these feature gates. */
  public EffectiveRequests requests(FeatureGates gates) {
    var options = new UpstreamRequestOptions(
        gates.enabled(FeatureGates.IN_PLACE_POD_VERTICAL_SCALING),
        gates.enabled(FeatureGates.IN_PLACE_POD_LEVEL_RESOURCES_VERTICAL_SCALING),
        gates.enabled(FeatureGates.POD_LEVEL_RESOURCES),
        gates.enabled(FeatureGates.DRA_NODE_ALLOCATABLE_RESOURCES));
    return new UpstreamRequests(options, this);
  }

  /** Returns the name used in configuration files and metrics. */
  @Override
  public String toString() {
    return configName;
  }
}
