package io.berth.whatif.internal.input;

import static java.util.stream.Collectors.toSet;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.WeightedAffinityTerm;
import io.berth.framework.resource.PodResources;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.whatif.internal.workload.Owner;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what an input does not say although a decision depends on it, and reports all of it in one warning. */
public final class InputGaps {

  private static final int NAMES_SHOWN = 3;
  private static final Set<String> SPREAD_BY_DEFAULT = Set.of("ReplicaSet", "ReplicationController", "StatefulSet");

  private final List<Pod> pods = new ArrayList<>();
  private final Set<String> givenKinds = new HashSet<>();
  private final Set<String> subjects = new HashSet<>();
  private final Set<String> inferred = new HashSet<>();
  private final Set<String> givenNamespaces = new HashSet<>();
  private final Set<String> unlisted = new TreeSet<>();
  private final List<String> gaps = new ArrayList<>();
  /** A dump that lacks the namespaces of its pods was made from a list of kinds, so a kind without objects may be missing as well. */
  private final boolean partial;

  private InputGaps(List<Manifest> input) {
    input.forEach(this::index);
    partial = pods.stream().map(Pod::getMetadata)
        .anyMatch(pod -> pod.getResourceVersion() != null && !givenNamespaces.contains(pod.getNamespace()));
  }

  /**
   * Adds the warning, if a gap concerns one of these decisions.
   *
   * @param input the objects that were read, and those that were inferred
   * @param scheduled the pods for which a node was sought
   * @param evictions whether pods were evicted or preempted
   * @param ofPlugins the kinds that only plugins read
   */
  public static void warn(List<Manifest> input, List<Pod> scheduled, boolean evictions, List<ResourceKind<?>> ofPlugins, Problems out) {
    var found = new InputGaps(input);
    found.namespaceLabels(scheduled);
    found.controllers(scheduled);
    found.kinds(scheduled);
    found.add(found.lacking("poddisruptionbudgets"), "evictions of", evictions ? List.of("running pods") : List.of());
    var forPlugins = ofPlugins.stream().flatMap(kind -> Stream.of(kind.plural(), kind.plural() + "." + kind.group())).distinct()
        .filter(found.unlisted::contains);
    found.add(forPlugins.collect(Collectors.joining(", ")), "what plugins decide for", keys(scheduled.stream()));
    if (!found.gaps.isEmpty()) {
      String advice = found.unlisted.isEmpty() ? "berth dump writes a complete input" : "read the cluster as a user who may list them";
      out.guess("input gaps", new Problem(null, "", "", "the input lacks " + String.join("; ", found.gaps), advice));
    }
  }

  /** Warns if the replacements of moved pods need a kind of which the input has no object. The plan has assumed that they get it. */
  public static void warnOfUncheckedMoves(List<Manifest> input, List<Pod> moved, Problems out) {
    var found = new InputGaps(input);
    found.neededKind("priorityclasses", moved,
        spec -> Stream.ofNullable(spec.getPriorityClassName()).filter(name -> !name.startsWith("system-")));
    found.neededKind("runtimeclasses", moved, spec -> Stream.ofNullable(spec.getRuntimeClassName()));
    found.neededKind("resourceclaimtemplates", moved,
        spec -> spec.getResourceClaims().stream().flatMap(claim -> Stream.ofNullable(claim.getResourceClaimTemplateName())));
    if (!found.gaps.isEmpty()) {
      out.warning("unchecked moves", new Problem(null, "", "", "the input has no " + String.join("; ", found.gaps),
          "the plan assumes that they exist unchanged, so check that before you evict"));
    }
  }

  private void neededKind(String kind, List<Pod> moved, Function<PodSpec, Stream<String>> names) {
    Stream<Pod> affected = moved.stream().filter(pod -> names.apply(pod.getSpec()).anyMatch(name -> !name.isEmpty()));
    add(givenKinds.contains(kind) ? "" : kind, "the replacement of", keys(affected));
  }

  private void index(Manifest manifest) {
    HasMetadata object = manifest.object();
    if (object instanceof Pod pod) {
      pods.add(pod);
      return;
    }
    if (ImpliedObjects.isInferred(object)) {
      inferred.add(manifest.subject());
      return;
    }
    subjects.add(manifest.subject());
    givenKinds.add(object.getPlural());
    if (object instanceof Namespace) {
      givenNamespaces.add(object.getMetadata().getName());
    }
    String kinds = object.getMetadata().getAnnotations().get(LiveCluster.UNLISTED);
    unlisted.addAll(kinds == null ? List.of() : List.of(kinds.split(",", -1)));
  }

  /** A term depends on unknown labels if it selects namespaces by them, and a pod of such a namespace matches the rest of the term. */
  private void namespaceLabels(List<Pod> scheduled) {
    Set<String> namespaces = new TreeSet<>();
    Set<String> decided = new TreeSet<>();
    List<Pod> all = Stream.concat(pods.stream(), scheduled.stream()).toList();
    termsOnNamespaceLabels(scheduled).forEach((term, owners) -> {
      List<Pod> uncertain = uncertain(term, all);
      uncertain.forEach(pod -> namespaces.add(pod.getMetadata().getNamespace()));
      decided.addAll(uncertain.isEmpty() ? List.of() : keys(owners.stream()));
    });
    termsOnNamespaceLabels(pods).keySet().stream().flatMap(term -> uncertain(term, scheduled).stream()).forEach(pod -> {
      namespaces.add(pod.getMetadata().getNamespace());
      decided.add(Workloads.key(pod));
    });
    add("the labels of namespace " + some(namespaces), "the namespaceSelector of pod affinity or anti-affinity for", decided);
  }

  private List<Pod> uncertain(AffinityTerm term, List<Pod> candidates) {
    return candidates.stream().filter(pod -> {
      String namespace = pod.getMetadata().getNamespace();
      return !givenNamespaces.contains(namespace) && !term.namespaces().contains(namespace)
          && term.selector().matches(pod.getMetadata().getLabels());
    }).toList();
  }

  private static Map<AffinityTerm, List<Pod>> termsOnNamespaceLabels(List<Pod> pods) {
    Map<AffinityTerm, List<Pod>> owners = new LinkedHashMap<>();
    pods.stream().filter(pod -> pod.getSpec().getAffinity() != null).forEach(pod -> terms(PodInfo.of(pod, any -> PodResources.NONE))
        .filter(term -> !term.namespaceSelector().isNothing())
        .filter(term -> term.namespaceSelector().requirements().stream().anyMatch(on -> !on.key().equals(ImpliedObjects.NAME_LABEL)))
        .forEach(term -> owners.computeIfAbsent(term, _ -> new ArrayList<>()).add(pod)));
    return owners;
  }

  private static Stream<AffinityTerm> terms(PodInfo pod) {
    return Stream.concat(
        Stream.of(pod.requiredAffinityTerms(), pod.requiredAntiAffinityTerms()).flatMap(List::stream),
        Stream.of(pod.preferredAffinityTerms(), pod.preferredAntiAffinityTerms()).flatMap(List::stream).map(WeightedAffinityTerm::term));
  }

  private void controllers(List<Pod> scheduled) {
    Set<String> ofDump = pods.stream().filter(Workloads::hasUid).map(InputGaps::owner).filter(inferred::contains).collect(toSet());
    List<Pod> copies = created(scheduled).filter(pod -> ofDump.contains(owner(pod))).toList();
    add(owners(copies), "the spec, copied from a pod, of", keys(copies.stream()));
    List<Pod> unspread = scheduled.stream()
        .filter(pod -> isSpreadByDefault(pod) && Owner.of(pod).filter(owner -> owner.kind().equals("StatefulSet")).isPresent())
        .filter(pod -> !subjects.contains(owner(pod)) && !inferred.contains(owner(pod)))
        .toList();
    add(owners(unspread), "the default spreading of", keys(unspread.stream()));
  }

  private void kinds(List<Pod> scheduled) {
    Stream<Pod> spreadByService = scheduled.stream()
        .filter(pod -> isSpreadByDefault(pod) && Owner.of(pod).filter(owner -> SPREAD_BY_DEFAULT.contains(owner.kind())).isEmpty());
    add(lacking("services"), "the default spreading of", keys(spreadByService));
    add(lacking("priorityclasses", "limitranges", "resourcequotas"), "the admission of", keys(created(scheduled)));
    add(lacking("runtimeclasses"), "the nodes of", keys(created(scheduled).filter(pod -> pod.getSpec().getRuntimeClassName() != null)));
    String devices = lacking("deviceclasses", "resourceslices", "resourceclaims", "resourceclaimtemplates", "devicetaintrules");
    add(devices, "the devices of", keys(scheduled.stream().filter(pod -> !pod.getSpec().getResourceClaims().isEmpty())));
  }

  private static boolean isSpreadByDefault(Pod pod) {
    return pod.getSpec().getTopologySpreadConstraints().isEmpty() && !pod.getMetadata().getLabels().isEmpty();
  }

  /** Returns the pods that no real API server has admitted. */
  private Stream<Pod> created(List<Pod> scheduled) {
    Set<String> admitted = pods.stream().map(pod -> pod.getMetadata().getUid()).filter(Objects::nonNull).collect(toSet());
    return scheduled.stream().filter(pod -> !admitted.contains(pod.getMetadata().getUid()));
  }

  private String lacking(String... kinds) {
    String names = Stream.of(kinds)
        .filter(kind -> !givenKinds.contains(kind) && (unlisted.isEmpty() ? partial : unlisted.contains(kind)))
        .collect(Collectors.joining(", "));
    return names.isEmpty() ? "" : names + ", if the cluster has any";
  }

  private void add(String unknown, String decision, Collection<String> affected) {
    if (!unknown.isEmpty() && !affected.isEmpty()) {
      gaps.add(unknown + " (affects " + decision + " " + some(affected) + ")");
    }
  }

  private static String owners(List<Pod> pods) {
    return some(pods.stream().map(InputGaps::owner).distinct().toList());
  }

  private static String owner(Pod pod) {
    return Owner.of(pod).map(Owner::toString).orElse("");
  }

  private static List<String> keys(Stream<Pod> pods) {
    return pods.map(Workloads::key).toList();
  }

  private static String some(Collection<String> names) {
    String more = names.size() > NAMES_SHOWN ? " and " + (names.size() - NAMES_SHOWN) + " more" : "";
    return names.stream().limit(NAMES_SHOWN).collect(Collectors.joining(", ", "", more));
  }
}
