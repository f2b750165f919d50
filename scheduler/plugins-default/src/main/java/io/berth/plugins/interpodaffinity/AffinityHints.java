package io.berth.plugins.interpodaffinity;

import io.berth.framework.event.QueueingHint;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.PodAffinity;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which changes may help a pod that this plugin turned down. A term that needs the labels of an unknown namespace may. A pod whose
 * required terms are invalid lets them throw, which counts as help.
 *
 * <p>Source: pkg/scheduler/framework/plugins/interpodaffinity/plugin.go (isSchedulableAfter…), v1.38.0-rc.0.
 */
final class AffinityHints {
  private final Namespaces namespaces;

  AffinityHints(Namespaces namespaces) {
    this.namespaces = namespaces;
  }

  QueueingHint afterAssignedPodChange(PodInfo pod, @Nullable PodInfo before, @Nullable PodInfo after) {
    if (after != null && !hasNode(after) || before != null && !hasNode(before)) {
      return QueueingHint.QUEUE_SKIP;
    }
    if (before != null && after != null) {
      return queueIf(updateMayHelp(affinity(pod), antiAffinity(pod), before, after));
    }
    if (after != null) {
      return queueIf(needsUnknownNamespace(affinity(pod), after) || matchesAll(affinity(pod), after));
    }
    PodInfo deleted = Objects.requireNonNull(before, "pod");
    return queueIf(mayMatchAny(antiAffinity(pod), deleted) || mayMatchAny(antiAffinity(deleted), pod));
  }

  private boolean updateMayHelp(List<AffinityTerm> together, List<AffinityTerm> apart, PodInfo before, PodInfo after) {
    return Stream.of(before, after).anyMatch(pod -> needsUnknownNamespace(together, pod) || needsUnknownNamespace(apart, pod))
        || (!matchesAll(together, before) && matchesAll(together, after))
        || (matchesAny(apart, before) && !matchesAny(apart, after));
  }

  /** Others may have an anti-affinity to the old labels only. */
  static QueueingHint afterTargetPodChange(PodInfo pod, @Nullable PodInfo before, @Nullable PodInfo after) {
    return QueueingHint.QUEUE;
  }

  static QueueingHint afterNodeChange(PodInfo pod, @Nullable NodeInfo before, @Nullable NodeInfo after) {
    Map<String, String> is = Objects.requireNonNull(after, "node").labels();
    for (AffinityTerm term : affinity(pod)) {
      String now = is.get(term.topologyKey());
      if (now != null && (before == null || !now.equals(before.labels().get(term.topologyKey())))) {
        return QueueingHint.QUEUE;
      }
    }
    for (AffinityTerm term : antiAffinity(pod)) {
      if (before == null) {
        return QueueingHint.QUEUE; // without the label it takes the pod in any case; with it, it may
      }
      String was = before.labels().get(term.topologyKey());
      if (was != null && !was.equals(is.get(term.topologyKey()))) {
        return QueueingHint.QUEUE;
      }
    }
    return QueueingHint.QUEUE_SKIP;
  }

  private static boolean hasNode(PodInfo pod) {
    return !pod.nodeName().isEmpty() || !pod.nominatedNodeName().isEmpty();
  }

  private static List<AffinityTerm> affinity(PodInfo pod) {
    List<AffinityTerm> terms = pod.requiredAffinityTerms();
    if (terms.isEmpty() && pod.parseError() != null) {
      PodAffinity given = pod.pod().getSpec().getAffinity().getPodAffinity();
      List<PodAffinityTerm> required =
          given == null ? null : given.getRequiredDuringSchedulingIgnoredDuringExecution();
      requireValid(required == null || required.isEmpty(), pod);
    }
    return terms;
  }

  private static List<AffinityTerm> antiAffinity(PodInfo pod) {
    List<AffinityTerm> terms = pod.requiredAntiAffinityTerms();
    requireValid(!terms.isEmpty() || !pod.hasRequiredAntiAffinity(), pod);
    return terms;
  }

  private static void requireValid(boolean valid, PodInfo pod) {
    if (!valid) {
      throw new IllegalArgumentException(pod.parseError());
    }
  }

  private boolean needsUnknownNamespace(List<AffinityTerm> terms, PodInfo pod) {
    for (AffinityTerm term : terms) {
      boolean byLabels = !term.namespaceSelector().isNothing() && !term.namespaceSelector().isEverything();
      if (byLabels && !term.namespaces().contains(pod.namespace()) && term.selector().matches(pod.labels())) {
        return !namespaces.isKnown(pod.namespace());
      }
    }
    return false;
  }

  private boolean mayMatchAny(List<AffinityTerm> terms, PodInfo pod) {
    return needsUnknownNamespace(terms, pod) || matchesAny(terms, pod);
  }

  private boolean matchesAll(List<AffinityTerm> terms, PodInfo pod) {
    return !terms.isEmpty() && terms.stream().allMatch(term -> term.matches(pod, namespaces.labelsOf(pod.namespace())));
  }

  private boolean matchesAny(List<AffinityTerm> terms, PodInfo pod) {
    return terms.stream().anyMatch(term -> term.matches(pod, namespaces.labelsOf(pod.namespace())));
  }

  private static QueueingHint queueIf(boolean mayHelp) {
    return mayHelp ? QueueingHint.QUEUE : QueueingHint.QUEUE_SKIP;
  }
}
