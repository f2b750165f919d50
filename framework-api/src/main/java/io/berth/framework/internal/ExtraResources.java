package io.berth.framework.internal;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.resource.UpstreamRequestOptions;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a pod's {@code status.extraNodeAllocatableResources}, which fabric8's model lacks. It holds the CPUs and memory that the pod's
 * claims take of its node.
 *
 * @param containerName empty in the entry for the whole pod
 */
public record ExtraResources(String containerName, Map<String, ExactQuantity> requests, Map<String, ExactQuantity> limits) {
  public static final String FIELD = "extraNodeAllocatableResources";

  /** Upstream's formula with these entries, for a kubelet, which counts them whatever the scheduler's gates are. */
  public static final EffectiveRequests COUNTING = EffectiveRequests.upstream(new UpstreamRequestOptions(true, true, true, true));

  private static final String CONTAINER_NAME = "containerName";
  private static final String REQUESTS = "requests";
  private static final String LIMITS = "limits";

  /** Returns whether the pod's status has any entry. Those of an unbound pod are left from a failed attempt. */
  public static boolean areIn(Pod pod) {
    return !rawEntries(pod).isEmpty();
  }

  /** Returns the entry for the whole pod. */
  public static Optional<ExtraResources> totalOf(Pod pod) {
    return rawEntries(pod).stream().filter(Map.class::isInstance).map(entry -> (Map<?, ?>) entry)
        .filter(entry -> Objects.toString(entry.get(CONTAINER_NAME), "").isEmpty()).findFirst()
        .map(entry -> new ExtraResources("", amounts(entry.get(REQUESTS)), amounts(entry.get(LIMITS))));
  }

  /** Returns the texts of all amounts in a value of the field, for a reader that has to check them. */
  public static Stream<String> amountsIn(Object value) {
    return (value instanceof List<?> entries ? entries.stream() : Stream.empty())
        .flatMap(entry -> entry instanceof Map<?, ?> fields ? Stream.of(fields.get(REQUESTS), fields.get(LIMITS)) : Stream.empty())
        .flatMap(list -> list instanceof Map<?, ?> amounts ? amounts.values().stream() : Stream.empty())
        .map(amount -> Objects.toString(amount, "0"));
  }

  private static List<?> rawEntries(Pod pod) {
    return pod.getStatus() != null && pod.getStatus().getAdditionalProperties().get(FIELD) instanceof List<?> entries ? entries : List.of();
  }

  private static Map<String, ExactQuantity> amounts(@Nullable Object list) {
    Map<String, ExactQuantity> amounts = new TreeMap<>();
    if (list instanceof Map<?, ?> quantities) {
      quantities.forEach((name, quantity) -> amounts.put(String.valueOf(name), ExactQuantity.parse(Objects.toString(quantity, "0"))));
    }
    return amounts;
  }

  /** Replaces the entries of a status that nobody else has yet. Its other unknown fields may be shared with the original. */
  public static void setIn(PodStatus status, List<Map<String, Object>> entries) {
    Map<String, Object> fields = new HashMap<>(status.getAdditionalProperties());
    fields.compute(FIELD, (name, before) -> entries.isEmpty() ? null : entries);
    status.setAdditionalProperties(fields);
  }

  /** Returns the entry as the API has it. */
  public Map<String, Object> toJson() {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put(CONTAINER_NAME, containerName);
    if (!requests.isEmpty()) {
      entry.put(REQUESTS, texts(requests));
    }
    entry.put(LIMITS, texts(limits));
    return entry;
  }

  private static Map<String, String> texts(Map<String, ExactQuantity> amounts) {
    Map<String, String> texts = new TreeMap<>();
    amounts.forEach((name, amount) -> texts.put(name, amount.toString()));
    return texts;
  }
}
