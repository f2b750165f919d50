package io.berth.plugins.podtopologyspread;

import io.berth.framework.selector.Selector;
import io.berth.plugins.internal.index.Clause;
import java.util.Set;

/**
 * A constraint as it applies to one pod.
 *
 * <p>Source: pkg/scheduler/framework/plugins/podtopologyspread/common.go topologySpreadConstraint, v1.38.0-rc.0.
 */
record Constraint(
    int maxSkew,
    String topologyKey,
    Selector selector,
    int minDomains,
    boolean honorNodeAffinity,
    boolean honorNodeTaints) {

  Constraint withSelector(Selector other) {
    return new Constraint(maxSkew, topologyKey, other, minDomains, honorNodeAffinity, honorNodeTaints);
  }

  /** Returns the pods that count. An empty selector counts all pods of the namespace. */
  Clause counted(String namespace) {
    return new Clause(Set.of(namespace), selector);
  }
}
