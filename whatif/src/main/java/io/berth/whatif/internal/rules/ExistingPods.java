package io.berth.whatif.internal.rules;

import io.berth.whatif.internal.rules.PodRule.Group;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The pods of an input that an operator would not replace, indexed by label and by owner. */
final class ExistingPods {
  private record Key(String namespace, boolean owner, Object name, Object value) {}

  private final Map<Key, List<Pod>> index = new HashMap<>();

  ExistingPods(List<Pod> pods) {
    for (Pod pod : pods) {
      if (!pod.isMarkedForDeletion() && (pod.getStatus() == null || !"Failed".equals(pod.getStatus().getPhase()))) {
        String namespace = pod.getMetadata().getNamespace();
        Consumer<Key> add = key -> index.computeIfAbsent(key, absent -> new ArrayList<>()).add(pod);
        pod.getMetadata().getLabels().forEach((name, value) -> add.accept(new Key(namespace, false, name, value)));
        pod.getMetadata().getOwnerReferences().forEach(owner -> add.accept(new Key(namespace, true, owner.getKind(), owner.getName())));
      }
    }
  }

  /** Counts the pods that have the group's labels or, if it has none, that the object owns. */
  long count(HasMetadata object, Group group) {
    String namespace = object.getMetadata().getNamespace();
    List<Pod> candidates = group.labels().entrySet().stream()
        .map(label -> index.getOrDefault(new Key(namespace, false, label.getKey(), label.getValue()), List.of()))
        .min(Comparator.comparingInt(List::size))
        .orElse(index.getOrDefault(new Key(namespace, true, object.getKind(), object.getMetadata().getName()), List.of()));
    return candidates.stream().filter(pod -> pod.getMetadata().getLabels().entrySet().containsAll(group.labels().entrySet())).count();
  }
}
