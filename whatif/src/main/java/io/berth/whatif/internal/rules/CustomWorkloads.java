package io.berth.whatif.internal.rules;

import io.berth.app.manifest.Inventory;
import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.PatchReader;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.framework.cluster.ResourceKind;
import io.berth.whatif.internal.rules.PodRule.Group;
import io.berth.whatif.internal.rules.WorkloadRules.Rule;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** The Deployments that stand for the custom objects of one input. Pods that the input already has are not created again. */
public final class CustomWorkloads {
  /** An annotation of each Deployment: the {@code Kind/name} of its custom object. */
  public static final String SOURCE = "berth.io/custom-workload";

  /** The label by which a Deployment selects its pods. */
  public static final String SELECTOR_LABEL = "berth.io/workload";

  /** The annotation with the number of a Deployment's pods that its gang needs. */
  public static final String MINIMUM = "berth.io/minimum";

  /** The annotation with the number of pods that the gang needs from all Deployments of the custom object. */
  public static final String TOTAL_MINIMUM = "berth.io/total-minimum";

  /** The annotation with the node label whose value the gang must share. */
  public static final String REQUIRED_KEY = "berth.io/required-topology-key";

  /** The annotation with the node label whose value the gang should share. */
  public static final String PREFERRED_KEY = "berth.io/preferred-topology-key";

  private final WorkloadRules rules;
  private final Inventory cluster;
  private final Problems problems;
  /** The Deployments of each object so far, by name. */
  private final Map<String, Map<String, Deployment>> generated = new HashMap<>();
  private @Nullable ExistingPods existing;

  /** Creates the expansion for the objects of the cluster, and for later changes to it. */
  public CustomWorkloads(WorkloadRules rules, Inventory cluster, Problems problems) {
    this.rules = rules;
    this.cluster = cluster;
    this.problems = problems;
  }

  /** Adds the Deployments of the cluster's own custom objects to it. */
  public void addToCluster() {
    cluster.manifests().stream().flatMap(this::expand).toList().forEach(cluster::accept);
  }

  /** Returns the changes with Deployments in place of custom workloads. An object that a plugin watches is kept as well. */
  public List<Manifest> replaceIn(List<Manifest> changes, Collection<ResourceKind<?>> watched) {
    return changes.stream().flatMap(change -> {
      boolean kept = rules.ruleFor(change.object()) == null || watched.stream().anyMatch(kind -> kind.describes(change.object()));
      return Stream.concat(kept ? Stream.of(change) : Stream.empty(), expand(change));
    }).toList();
  }

  private Stream<Manifest> expand(Manifest manifest) {
    Rule rule = rules.ruleFor(manifest.object());
    if (rule == null || manifest.object().isMarkedForDeletion()) {
      return Stream.empty();
    }
    try {
      Map<String, Deployment> now = deployments(manifest, rule);
      Map<String, Deployment> before = generated.put(rule.kind().group() + " " + manifest.subject(), now);
      if (before != null) { // a group that a change removes is scaled to zero
        before.forEach((name, old) -> now.putIfAbsent(name,
            old.edit().editMetadata().addToAnnotations(MINIMUM, "0").endMetadata().editSpec().withReplicas(0).endSpec().build()));
      }
      return now.values().stream().map(deployment -> new Manifest(deployment, manifest.origin()));
    } catch (IllegalArgumentException e) {
      warn(manifest, "is left out (" + rule.file() + "): " + e.getMessage(), "correct it, or give another rule with --workload-rules");
      return Stream.empty();
    }
  }

  private Map<String, Deployment> deployments(Manifest manifest, Rule rule) {
    HasMetadata object = manifest.object();
    Map<?, ?> tree = JsonMapper.shared().readerFor(Map.class).with(DeserializationFeature.USE_LONG_FOR_INTS)
        .readValue(JsonMapper.shared().writeValueAsBytes(object));
    Map<String, Deployment> byName = new LinkedHashMap<>();
    List<Group> groups = rule.pods().stream().flatMap(pods -> pods.groups(tree).stream()).toList();
    for (Group group : groups) {
      String suffix = group.name().isEmpty() ? object.getKind() : group.name();
      String name = object.getMetadata().getName() + "-" + suffix.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
      while (cluster.find("Deployment", object.getMetadata().getNamespace(), name) instanceof Deployment other
          && !other.getSpec().getSelector().getMatchLabels().containsKey(SELECTOR_LABEL)) {
        name += "-pods";
      }
      if (byName.put(name, deployment(manifest, name, group)) != null) {
        throw new IllegalArgumentException("two groups of pods have the name " + name);
      }
    }
    // Pods of the input have PodGroups of their own, and the added ones could not reach the minimum without them.
    long added = byName.values().stream().mapToLong(deployment -> deployment.getSpec().getReplicas()).sum();
    if (added == groups.stream().mapToLong(Group::replicas).sum()) {
      markAsGang(byName, groups, rule.gang(), tree);
    }
    return byName;
  }

  /** A negative total stands for the sum of the groups' minimums. As in Volcano, a total below that sum replaces them. */
  private static void markAsGang(Map<String, Deployment> byName, List<Group> groups, WorkloadRules.Gang gang, Map<?, ?> object) {
    Map<String, Object> variables = PodRule.variables(object);
    var budget = new CostBudget();
    ToLongFunction<Group> minimum = group -> Math.max(0, Math.min(group.minimum(), group.replicas()));
    long sum = groups.stream().mapToLong(minimum).sum();
    long total = gang.minimum().evaluate(variables, budget, Long.class, "a whole number");
    Map<String, String> annotations = new TreeMap<>(Map.of(
        TOTAL_MINIMUM, Long.toString(Math.min(total < 0 ? sum : total, Integer.MAX_VALUE)),
        REQUIRED_KEY, gang.requiredKey().evaluate(variables, budget, String.class, "text"),
        PREFERRED_KEY, gang.preferredKey().evaluate(variables, budget, String.class, "text")));
    Iterator<Group> each = groups.iterator();
    byName.replaceAll((name, deployment) -> {
      long own = minimum.applyAsLong(each.next());
      annotations.put(MINIMUM, Long.toString(total > 0 && total < sum ? 0 : own));
      annotations.values().removeAll(Set.of("", "0"));
      return deployment.edit().editMetadata().addToAnnotations(annotations).endMetadata().build();
    });
  }

  private long missingPods(Manifest manifest, String name, Group group) {
    if (existing == null) {
      existing = new ExistingPods(cluster.all(Pod.class));
    }
    long present = existing.count(manifest.object(), group);
    if (present > 0 && manifest.object().getMetadata().getUid() == null) {
      warn(manifest, "the input already has " + present + " of the pods of " + name, "they stay as they are; only missing pods are added");
    }
    return present == 0 ? group.replicas() : Math.max(0, group.replicas() - present);
  }

  private Deployment deployment(Manifest manifest, String name, Group group) {
    Map<String, String> selector = Map.of(SELECTOR_LABEL, UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString());
    Map<Object, Object> template =
        Overlays.merge(group.template(), Map.of("metadata", Map.of("labels", Overlays.merge(group.labels(), selector))));
    template.computeIfPresent("spec", (key, spec) -> spec instanceof Map<?, ?> fields ? forDeployment(fields) : spec);
    HasMetadata source = manifest.object();
    Map<String, Object> tree = new TreeMap<>(Map.of(
        "apiVersion", "apps/v1",
        "kind", "Deployment",
        "metadata", Map.of("namespace", source.getMetadata().getNamespace(), "name", name,
            "labels", Objects.requireNonNullElse(source.getMetadata().getLabels(), Map.of()),
            "annotations", Map.of(SOURCE, source.getKind() + "/" + source.getMetadata().getName())),
        "spec", Map.of("replicas", missingPods(manifest, name, group), "selector", Map.of("matchLabels", selector), "template", template)));
    var findings = new Problems();
    if (new PatchReader(findings).read(tree, manifest.origin()) instanceof Deployment deployment) {
      return deployment;
    }
    throw new IllegalArgumentException(findings.errors().get(0).replace(manifest.origin() + ": ", ""));
  }

  /** Drops the fields that a Deployment must not have, and names containers, which operators do for their users. */
  private static Map<Object, Object> forDeployment(Map<?, ?> podSpec) {
    Map<Object, Object> spec = new LinkedHashMap<>(podSpec);
    spec.keySet().removeAll(List.of("restartPolicy", "activeDeadlineSeconds"));
    if (spec.get("containers") instanceof List<?> all) {
      spec.put("containers", IntStream.range(0, all.size())
          .mapToObj(i -> all.get(i) instanceof Map<?, ?> given ? Overlays.merge(Map.of("name", "container-" + i), given) : all.get(i))
          .toList());
    }
    return spec;
  }

  private void warn(Manifest manifest, String what, String advice) {
    problems.warning(what, new Problem(manifest.origin(), manifest.subject(), "", what, advice));
  }
}
