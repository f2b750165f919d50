package io.berth.objects.internal.volumes;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * A zone or region label of a PersistentVolume.
 *
 * <p>Source: pkg/scheduler/framework/plugins/volumezone/volume_zone.go, v1.38.0-rc.0.
 *
 * @param key the label's key
 * @param values the zones or regions that reach the volume, sorted
 */
public record ZoneLabel(String key, List<String> values) {
  public static final String ZONE = "topology.kubernetes.io/zone";
  public static final String REGION = "topology.kubernetes.io/region";
  public static final String BETA_ZONE = "failure-domain.beta.kubernetes.io/zone";
  public static final String BETA_REGION = "failure-domain.beta.kubernetes.io/region";
  /** The separator of several values in one label. */
  public static final String SEPARATOR = "__";

  private static final List<String> KEYS = List.of(BETA_ZONE, BETA_REGION, ZONE, REGION);

  /** Returns the zone and region labels among a volume's labels. A label with an empty value is left out. */
  public static List<ZoneLabel> of(Map<String, String> labels) {
    List<ZoneLabel> found = new ArrayList<>(0);
    for (String key : KEYS) {
      String text = labels.get(key);
      if (text != null) {
        List<String> values = Arrays.stream(text.split(SEPARATOR, -1)).map(String::strip).distinct().sorted().toList();
        if (!values.contains("")) {
          found.add(new ZoneLabel(key, values));
        }
      }
    }
    return List.copyOf(found);
  }

  /** Returns whether a node with these labels reaches the volume. A node without any zone or region label does. */
  public boolean admits(Map<String, String> nodeLabels) {
    String value = nodeLabels.get(key);
    if (value == null) {
      value = nodeLabels.get(key.equals(BETA_ZONE) ? ZONE : key.equals(BETA_REGION) ? REGION : key);
    }
    return value == null ? KEYS.stream().noneMatch(nodeLabels::containsKey) : values.contains(value);
  }

  @Override
  public String toString() {
    return key + "=" + String.join(",", values);
  }
}
