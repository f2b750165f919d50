package io.berth.services.internal.ports;

import java.util.Map;
import java.util.Set;

/** The nodes whose label has one of these values, or with {@code inside} false all other nodes. */
public record PoolRule(String label, Set<String> values, boolean inside) {
  public boolean allows(Map<String, String> nodeLabels) {
    return values.contains(nodeLabels.getOrDefault(label, "")) == inside;
  }
}
