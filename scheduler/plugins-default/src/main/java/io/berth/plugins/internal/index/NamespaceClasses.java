package io.berth.plugins.internal.index;

import io.berth.framework.selector.Selector;
import io.berth.objects.internal.SetMaps;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The pod classes of one namespace, found by the labels that a selector demands. Only the keys that selectors have asked for are indexed,
 * since many pods have labels of their own, such as their name. A selector with a key that is not indexed visits all classes.
 */
final class NamespaceClasses {
  private final Set<PodClass> all = new LinkedHashSet<>();
  /** By a label's key, and then by its value. No map or set is empty. */
  private final Map<String, Map<String, Set<PodClass>>> byLabel = new HashMap<>();

  void add(PodClass group) {
    all.add(group);
    group.labels.forEach((key, value) -> {
      Map<String, Set<PodClass>> byValue = byLabel.get(key);
      if (byValue != null) {
        SetMaps.add(byValue, value, group);
      }
    });
  }

  void remove(PodClass group) {
    all.remove(group);
    group.labels.forEach((key, value) -> byLabel.computeIfPresent(key, (_, byValue) -> {
      SetMaps.remove(byValue, value, group);
      return byValue.isEmpty() ? null : byValue;
    }));
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Returns all classes that the selector matches, and maybe others, in the order in which they were added. */
  Set<PodClass> candidatesFor(Selector selector) {
    Set<PodClass> fewest = all;
    for (Map.Entry<String, String> label : selector.exactLabels().entrySet()) {
      Set<PodClass> labelled = byValueOf(label.getKey()).getOrDefault(label.getValue(), Set.of());
      if (labelled.isEmpty()) {
        return labelled;
      }
      fewest = labelled.size() < fewest.size() ? labelled : fewest;
    }
    return fewest;
  }

  private Map<String, Set<PodClass>> byValueOf(String key) {
    Map<String, Set<PodClass>> known = byLabel.get(key);
    if (known != null) {
      return known;
    }
    Map<String, Set<PodClass>> byValue = new HashMap<>();
    for (PodClass group : all) {
      String value = group.labels.get(key);
      if (value != null) {
        SetMaps.add(byValue, value, group);
      }
    }
    if (!byValue.isEmpty()) {
      byLabel.put(key, byValue);
    }
    return byValue;
  }
}
