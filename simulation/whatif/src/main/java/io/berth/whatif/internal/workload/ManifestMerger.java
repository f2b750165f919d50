package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.Source;
import io.berth.manifests.internal.ClearedFields;
import io.berth.manifests.internal.DocumentTree;
import io.berth.manifests.internal.PatchReader;
import io.berth.simulator.internal.KeptText;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes what {@code kubectl apply} makes of a live object, and remembers the last applied manifest of each object. */
public final class ManifestMerger {
  private static final String LAST_APPLIED = KeptText.LAST_APPLIED;
  private static final String TEMPLATE = "spec.template";
  private static final List<String> BUDGET_BOUNDS = List.of("spec.minAvailable", "spec.maxUnavailable");
  private static final Set<String> SET_BY_SERVER = Set.of("uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp");

  private final Problems problems;
  private final PatchReader reader;
  private final Map<String, Supplier<Map<?, ?>>> lastApplied = new HashMap<>();

  ManifestMerger(Problems problems, Collection<ResourceKind<?>> kinds) {
    this.problems = problems;
    reader = new PatchReader(problems, kinds);
  }

  /** Returns the tree of a custom object after {@code kubectl apply}. A live object without a UID counts as applied as it stands. */
  public static Map<?, ?> mergeCustom(HasMetadata live, Manifest manifest, Problems problems) {
    Map<?, ?> before = Fields.tree(live);
    Map<?, ?> original =
        Workloads.hasUid(live) ? new ManifestMerger(problems, List.of()).original(live) : without(before, Set.of("status"));
    return ThreeWayMerge.JSON.merge("", original, withOmittedValues(manifest, before, problems), before);
  }

  /** Returns the fields that a manifest sets, with the values that the live object's dump omits taken as unchanged. */
  private static Map<?, ?> withOmittedValues(Manifest manifest, Map<?, ?> live, Problems problems) {
    Map<?, ?> given = configuration(manifest.object());
    Map<?, ?> assumed = OmittedValues.takeAsUnchanged(given, live);
    if (!assumed.equals(given)) {
      String what = "the dump omits texts such as environment values, so they are taken as unchanged, and a rollout may be missed";
      problems.guess("omitted values",
          new Problem(manifest.origin(), manifest.subject(), "", what, "use --kubeconfig, or make the dump with --full"));
    }
    return assumed;
  }

  /** Records that the stored object was applied with this manifest. */
  void applied(HasMetadata stored, HasMetadata manifest) {
    lastApplied.put(stored.getMetadata().getUid(), () -> without(configuration(manifest), Set.of("status")));
  }

  void forget(HasMetadata deleted) {
    lastApplied.remove(deleted.getMetadata().getUid());
  }

  /** Records that the stored object was written by hand. Its spec counts as applied, but its labels may be those of other clients. */
  void loaded(HasMetadata stored) {
    if (!(stored instanceof Pod)) {
      lastApplied.put(stored.getMetadata().getUid(), () -> without(Fields.tree(stored), Set.of("metadata", "status")));
    }
  }

  /** Returns the merged object: the live one itself if nothing changes, or null after reporting that the result is invalid. */
  @Nullable HasMetadata merge(Manifest manifest, HasMetadata live) {
    boolean builtIn = Fields.isBuiltIn(live);
    Map<?, ?> original = original(live);
    Map<?, ?> before = Fields.tree(live);
    Map<?, ?> modified = withOmittedValues(manifest, before, problems);
    Map<?, ?> after = (builtIn ? ThreeWayMerge.STRATEGIC : ThreeWayMerge.JSON).merge("", original, modified, before);
    if (Workloads.isWorkload(live)) {
      warnOfGuesses(manifest, live, original.isEmpty() && !(live instanceof Job) && differ(modified, after, TEMPLATE + ".spec"));
    }
    if (live instanceof PodDisruptionBudget && keepsOtherBound(manifest, modified, after)) {
      return null;
    }
    if (live instanceof StatefulSet && keepsRollingUpdate(manifest, after, live)) {
      return null;
    }
    HasMetadata merged = after.equals(before) ? live : reader.read(after, manifest.origin());
    if (merged == null || !builtIn) {
      return merged;
    }
    if (merged instanceof Pod pod) {
      merged = withAdmittedFields(pod, (Pod) live);
    } else if (merged instanceof PodDisruptionBudget && Fields.get(modified, "spec.selector") != null) { // replaced, not merged
      merged = Fields.with(merged, "spec.selector", Fields.get(manifest.object(), "spec.selector"));
    } else if (Workloads.isWorkload(live) && !differ(before, Fields.tree(merged), TEMPLATE)) {
      merged = Fields.with(merged, TEMPLATE, Fields.get(live, TEMPLATE));
    }
    return ServerDefaults.canonical("", before).equals(ServerDefaults.canonical("", Fields.tree(merged))) ? live : merged;
  }

  /** Reports a budget whose manifest has one bound, and that would keep the other one of the live object. */
  private boolean keepsOtherBound(Manifest manifest, Map<?, ?> modified, Map<?, ?> after) {
    List<String> kept = BUDGET_BOUNDS.stream().filter(bound -> Fields.get(modified, bound) == null).toList();
    if (kept.size() != 1 || Fields.get(after, kept.get(0)) == null) {
      return false;
    }
    String what = "is kept from the live object, so the budget would have both bounds and kubectl apply would fail";
    problems.error(new Problem(manifest.origin(), manifest.subject(), kept.get(0), what, "set it to null in the manifest"));
    return true;
  }

  /** Reports a StatefulSet that would have {@code OnDelete} beside the {@code rollingUpdate} that the API server has filled in. */
  private boolean keepsRollingUpdate(Manifest manifest, Map<?, ?> after, HasMetadata live) {
    String field = "spec.updateStrategy.rollingUpdate";
    boolean cleared = ClearedFields.of(manifest.object()).contains(List.<Object>of("spec", "updateStrategy", "rollingUpdate"));
    boolean defaulted = Fields.get(live, "spec.updateStrategy.type") == null && !isInferred(live) && !cleared;
    if (!"OnDelete".equals(Fields.get(after, "spec.updateStrategy.type")) || (Fields.get(after, field) == null && !defaulted)) {
      return false;
    }
    String what = "is kept from the live object, but OnDelete does not allow it, so kubectl apply would fail";
    problems.error(new Problem(manifest.origin(), manifest.subject(), field, what, "set it to null in the manifest"));
    return true;
  }

  /** Returns whether an API server would store different values at the path. */
  static boolean differ(Map<?, ?> one, Map<?, ?> other, String path) {
    return !Objects.equals(Fields.get(ServerDefaults.canonical("", one), path), Fields.get(ServerDefaults.canonical("", other), path));
  }

  static boolean isInferred(HasMetadata object) {
    return annotations(object).containsKey(Workloads.INFERRED);
  }

  private void warnOfGuesses(Manifest manifest, HasMetadata live, boolean keptFields) {
    if (isInferred(live)) {
      String what = "is known only from its pods, so a rollout may be shown that would not happen";
      problems.guess("apply to inferred", new Problem(manifest.origin(), manifest.subject(), "", what, "berth dump includes workloads"));
    } else if (keptFields) {
      String what = "keeps fields that the manifest does not have, because the live object lacks the annotation " + LAST_APPLIED;
      problems.warning("kept", new Problem(manifest.origin(), manifest.subject(), TEMPLATE, what, "set a field to null to remove it"));
    }
  }

  /** A pod keeps its node, and tolerations can only be added. */
  private static Pod withAdmittedFields(Pod merged, Pod live) {
    Pod pod = Fields.with(merged, "spec.nodeName", live.getSpec().getNodeName());
    pod.getSpec().setTolerations(Stream.of(live, merged).flatMap(each -> each.getSpec().getTolerations().stream()).distinct().toList());
    return pod;
  }

  private Map<?, ?> original(HasMetadata live) {
    Supplier<Map<?, ?>> known = lastApplied.get(live.getMetadata().getUid());
    if (known != null) {
      return known.get();
    } else if (isInferred(live)) {
      return Map.of("spec", without(Fields.tree(live).get("spec"), Set.of("replicas")));
    }
    Object text = annotations(live).get(annotations(live).containsKey(LAST_APPLIED) ? LAST_APPLIED : OmittedValues.APPLIED_FIELDS);
    byte[] json = Objects.toString(text, "{}").getBytes(StandardCharsets.UTF_8);
    var source = new Source(Workloads.subject(live) + ": " + LAST_APPLIED, json.length, true, () -> new ByteArrayInputStream(json));
    return withoutServerFields(without(DocumentTree.read(source, problems), Set.of("status")));
  }

  /** Returns the fields that a manifest sets. No kubelet or operator runs here, so it may set the status of nodes and custom objects. */
  private static Map<?, ?> configuration(HasMetadata manifest) {
    boolean setsStatus = manifest instanceof Node || !Fields.isBuiltIn(manifest);
    Map<?, ?> tree = Fields.tree(withoutMarker(manifest));
    if (annotations(manifest).containsKey(ClearedFields.ANNOTATION)) {
      ClearedFields.of(manifest).forEach(path -> setNull(tree, path));
    }
    return withoutServerFields(without(tree, setsStatus ? Set.of() : Set.of("status")));
  }

  /** Returns the object without the annotation in which the reader notes cleared fields. */
  static HasMetadata withoutMarker(HasMetadata object) {
    return Fields.isBuiltIn(object) && annotations(object).containsKey(ClearedFields.ANNOTATION)
        ? Fields.with(object, "metadata.annotations", without(annotations(object), Set.of(ClearedFields.ANNOTATION)))
        : object;
  }

  @SuppressWarnings("unchecked") // the maps of a tree hold any value
  private static void setNull(Object tree, List<Object> path) {
    Object step = path.get(0);
    List<Object> rest = path.subList(1, path.size());
    if (tree instanceof List<?> list && step instanceof Integer index && index < list.size() && !rest.isEmpty()) {
      setNull(list.get(index), rest);
    } else if (tree instanceof Map<?, ?> map && rest.isEmpty()) {
      ((Map<Object, @Nullable Object>) map).put(step, null);
    } else if (tree instanceof Map<?, ?> map) {
      setNull(((Map<Object, Object>) map).computeIfAbsent(step, key -> new LinkedHashMap<>()), rest);
    }
  }

  private static Map<?, ?> withoutServerFields(Map<Object, Object> tree) {
    tree.computeIfPresent("metadata", (key, metadata) -> without(metadata, SET_BY_SERVER));
    return tree;
  }

  private static Map<Object, Object> without(@Nullable Object tree, Set<String> fields) {
    Map<Object, Object> copy = new LinkedHashMap<>(ThreeWayMerge.asMap(tree));
    copy.keySet().removeAll(fields);
    return copy;
  }

  private static Map<?, ?> annotations(HasMetadata object) {
    return ThreeWayMerge.asMap(object.getMetadata().getAnnotations());
  }
}
