package io.berth.queues.internal.formats;

import io.berth.framework.model.PodInfo;
import io.berth.framework.selector.Selector;
import io.berth.framework.selector.SelectorException;
import io.berth.objects.internal.ModelJson;
import io.fabric8.kubernetes.api.model.LabelSelector;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;

/**
 * One entry of {@code spec.subGroupPolicy} in a PodGroup of Volcano. It selects pods, and divides them into subgroups by their labels.
 * KubeRay writes an entry for the head, and one for each worker group.
 *
 * @param keys the labels that have the same values in all pods of a subgroup
 * @param size the number of pods that a subgroup needs
 * @param needed the number of subgroups that the gang needs
 */
public record SubGroupPolicy(String name, Selector selector, List<String> keys, int size, int needed) {
  static final String FIELD = "subGroupPolicy";

  /** Reads the entries of a spec, and throws IllegalArgumentException if one is invalid. */
  public static List<SubGroupPolicy> allOf(Map<String, Object> spec) {
    GroupObjects.requireFewEntries(FIELD, spec.get(FIELD) instanceof List<?> entries ? entries.size() : 0);
    List<SubGroupPolicy> all = entriesOf(spec).map(SubGroupPolicy::read).toList();
    if (all.stream().map(SubGroupPolicy::name).filter(name -> !name.isEmpty()).distinct().count() < all.size()) {
      throw new IllegalArgumentException("give each entry of spec." + FIELD + " a name of its own");
    }
    return all;
  }

  static Stream<Map<?, ?>> entriesOf(Map<String, Object> spec) {
    return spec.get(FIELD) instanceof List<?> all
        ? all.stream().map(entry -> entry instanceof Map<?, ?> fields ? fields : Map.of())
        : Stream.empty();
  }

  private static SubGroupPolicy read(Map<?, ?> entry) {
    requireSoftTopology(entry, "networkTopology in spec." + FIELD);
    List<String> keys = entry.get("matchLabelKeys") instanceof List<?> all ? all.stream().map(String::valueOf).toList() : List.of();
    return new SubGroupPolicy(GroupObjects.text(entry, "name"), selectorOf(GroupObjects.object(entry, "labelSelector")), keys,
        GroupObjects.number(entry, "subGroupSize", 1), GroupObjects.number(entry, "minSubGroups", 0));
  }

  private static Selector selectorOf(Map<?, ?> fields) {
    try {
      return Selector.of(ModelJson.shared().convertValue(fields, LabelSelector.class));
    } catch (JacksonException | SelectorException e) {
      throw new IllegalArgumentException("a labelSelector in spec." + FIELD + " is invalid; correct it", e);
    }
  }

  /** Throws IllegalArgumentException if a spec or an entry has a hard {@code networkTopology}, which the message calls by this name. */
  public static void requireSoftTopology(Map<?, ?> fields, String name) {
    Map<?, ?> network = GroupObjects.object(fields, "networkTopology");
    if (!network.isEmpty() && !GroupObjects.text(network, "mode").equals("soft")) {
      throw new IllegalArgumentException("a hard " + name + " is not supported; set its mode to soft or remove it");
    }
  }

  /** Returns the number of pods in the subgroups that the gang needs. */
  public int minPods() {
    return (int) Math.min(Integer.MAX_VALUE, (long) size * needed);
  }

  /** Returns the name of a selected pod's subgroup. */
  public String subgroupOf(PodInfo pod) {
    return keys.stream().map(key -> "/" + pod.labels().getOrDefault(key, "")).reduce(name, String::concat);
  }

  /** Returns whether the entry applies to the pod. Without a selector, it applies to the pods that have all its keys. */
  public boolean selects(PodInfo pod) {
    return selector.isEverything() ? !keys.isEmpty() && pod.labels().keySet().containsAll(keys) : selector.matches(pod.labels());
  }
}
