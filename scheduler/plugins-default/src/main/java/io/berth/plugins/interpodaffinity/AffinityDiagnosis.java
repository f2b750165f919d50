package io.berth.plugins.interpodaffinity;

import io.berth.framework.CycleState;
import io.berth.framework.Snapshot;
import io.berth.framework.StateData;
import io.berth.framework.StateKey;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The required terms that keep a pod off a node, with the pods involved. Scans all pods once for an explanation. */
final class AffinityDiagnosis implements StateData<AffinityDiagnosis> {

  private static final StateKey<AffinityDiagnosis> KEY = StateKey.of("Diagnosis" + InterPodAffinity.NAME);

  /** A term and the keys of the pods that it concerns, by topology value. */
  private record Matches(AffinityTerm term, Map<String, List<String>> pods) {
    Matches(AffinityTerm term) {
      this(term, new HashMap<>());
    }

    void add(PodInfo pod, NodeInfo node) {
      String value = node.labels().get(term.topologyKey());
      if (value != null) {
        pods.computeIfAbsent(value, _ -> new ArrayList<>()).add(pod.key());
      }
    }

    List<String> near(NodeInfo node) {
      return pods.getOrDefault(node.labels().get(term.topologyKey()), List.of());
    }

    String describe(NodeInfo node) {
      String value = node.labels().get(term.topologyKey());
      List<String> near = near(node);
      String found = near.isEmpty() ? "no such pod" : near.get(0) + (near.size() > 1 ? " and " + (near.size() - 1) + " more" : "");
      String domain = value == null ? "the node has no label " + term.topologyKey() : term.topologyKey() + "=" + value + " has " + found;
      return "(" + selection(term) + "): " + domain;
    }
  }

  private final List<Matches> affinity;
  private final List<Matches> antiAffinity;
  private final Map<AffinityTerm, Matches> repelling = new LinkedHashMap<>();

  private AffinityDiagnosis(PodInfo pod, Snapshot snapshot, Namespaces namespaces) {
    affinity = pod.requiredAffinityTerms().stream().map(Matches::new).toList();
    antiAffinity = pod.requiredAntiAffinityTerms().stream().map(Matches::new).toList();
    for (NodeInfo node : snapshot.nodes()) {
      for (PodInfo other : node.pods()) {
        Stream.concat(affinity.stream(), antiAffinity.stream())
            .filter(own -> own.term.matches(other, namespaces.labelsOf(other.namespace())))
            .forEach(own -> own.add(other, node));
        other.requiredAntiAffinityTerms().stream()
            .filter(term -> term.matches(pod, namespaces.labelsOf(pod.namespace())))
            .forEach(term -> repelling.computeIfAbsent(term, Matches::new).add(other, node));
      }
    }
  }

  static AffinityDiagnosis of(CycleState state, PodInfo pod, Snapshot snapshot, Namespaces namespaces) {
    if (state.find(KEY) == null) {
      state.write(KEY, new AffinityDiagnosis(pod, snapshot, namespaces));
    }
    return state.read(KEY);
  }

  List<String> causes(NodeInfo node, boolean affinityHolds) {
    List<String> causes = new ArrayList<>(affinityHolds ? List.of() : unmetAffinity(node));
    for (int i = 0; i < antiAffinity.size(); i++) {
      if (!antiAffinity.get(i).near(node).isEmpty()) {
        causes.add("podAntiAffinity term " + (i + 1) + " " + antiAffinity.get(i).describe(node));
      }
    }
    repelling.values().stream()
        .filter(term -> !term.near(node).isEmpty())
        .forEach(term -> causes.add("podAntiAffinity of another pod " + term.describe(node)));
    return causes;
  }

  private List<String> unmetAffinity(NodeInfo node) {
    List<String> unmet = IntStream.range(0, affinity.size())
        .filter(i -> affinity.get(i).near(node).isEmpty())
        .mapToObj(i -> "podAffinity term " + (i + 1) + " " + affinity.get(i).describe(node))
        .toList();
    return unmet.isEmpty() ? List.of("different pods match the podAffinity terms here, but one pod must match all of them") : unmet;
  }

  private static String selection(AffinityTerm term) {
    if (term.selector().isNothing()) {
      return "no labelSelector, which matches no pod";
    }
    List<String> scopes = new ArrayList<>(term.namespaces());
    if (!term.namespaceSelector().isNothing()) {
      scopes.add(term.namespaceSelector().isEverything() ? "any namespace" : "namespaces with " + term.namespaceSelector());
    }
    return (term.selector().isEverything() ? "any pod" : term.selector().toString()) + " in " + String.join(" or ", scopes);
  }

  @Override
  public AffinityDiagnosis copy() {
    return this;
  }
}
