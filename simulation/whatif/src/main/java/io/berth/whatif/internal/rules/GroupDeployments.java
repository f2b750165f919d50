package io.berth.whatif.internal.rules;

import io.berth.manifests.Inventory;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problems;
import io.berth.manifests.internal.PatchReader;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.whatif.internal.rules.PodRule.Group;
import io.berth.whatif.internal.workload.OperatorPods;
import io.berth.whatif.internal.workload.TemplateDrift;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Creates the Deployments that run the groups of pods of custom objects, and hands existing pods over to them. */
final class GroupDeployments {
  private static final String ADOPTED_HASH = "adopted";

  /** The field beside a template's metadata in which a rule gives the annotations of the Job that would own the pods. */
  private static final String JOB_ANNOTATIONS = "berth.io/job-annotations";
  /** A like field with annotations for the Deployment, which shape the gang. In the template they would change the names of the pods. */
  private static final String GANG_ANNOTATIONS = "berth.io/gang-annotations";
  private static final Pattern TOPOLOGY_KEY =
      Pattern.compile("kai\\.scheduler/(topo|segment-|skip-podg)[\\w.-]*\\w|[a-z.]+/topology-\\w+-placement");

  private final Inventory cluster;

  /** The ID of the custom object for which each name has been given out, by {@code namespace/name}. */
  private final Map<String, String> names = new HashMap<>();

  GroupDeployments(Inventory cluster) {
    this.cluster = cluster;
  }

  /** Returns {@code OBJECT-GROUP}, with a suffix if a Deployment of the input or another custom object has that name. */
  String name(Manifest source, Group group) {
    ObjectMeta meta = source.object().getMetadata();
    String id = ExistingPods.id(source.object());
    String suffix = group.name().isEmpty() ? source.object().getKind() : group.name();
    String name = meta.getName() + "-" + suffix.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
    while (cluster.find("Deployment", meta.getNamespace(), name) != null
        || !names.computeIfAbsent(meta.getNamespace() + "/" + name, _ -> id).equals(id)) {
      name += "-pods";
    }
    return name;
  }

  /** Returns the group's Deployment; throws an {@link IllegalArgumentException} if it is invalid. */
  Deployment create(Manifest manifest, Group group, long replicas) {
    return create(manifest, group, replicas, finding -> {});
  }

  /** Also passes on each unknown field of the pod template, as {@code template.PATH: what; advice}. */
  Deployment create(Manifest manifest, Group group, long replicas, Consumer<String> unknownFields) {
    String name = name(manifest, group);
    Map<String, String> selector =
        Map.of(CustomWorkloads.SELECTOR_LABEL, UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString());
    Map<Object, Object> template =
        Overlays.merge(group.template(), Map.of("metadata", Map.of("labels", Overlays.merge(group.labels(), selector))));
    if (template.get("spec") instanceof Map<?, ?> spec && spec.get("restartPolicy") instanceof String policy && !policy.equals("Always")) {
      template = Overlays.merge(template, Map.of("metadata", Map.of("annotations", Map.of(OperatorPods.RESTART_POLICY, policy))));
    }
    template.computeIfPresent("spec", (key, spec) -> spec instanceof Map<?, ?> fields ? forDeployment(fields) : spec);
    HasMetadata source = manifest.object();
    Map<String, String> annotations =
        new TreeMap<>(Map.of(Workloads.CUSTOM_SOURCE, source.getKind() + "/" + source.getMetadata().getName()));
    addForChecks(Objects.requireNonNullElse(source.getMetadata().getAnnotations(), Map.of()), true, annotations);
    if (template.remove(JOB_ANNOTATIONS) instanceof Map<?, ?> ofJob) {
      addForChecks(ofJob, ofJob.containsKey(AnnotationKeys.TOPOLOGY), annotations);
    }
    if (template.remove(GANG_ANNOTATIONS) instanceof Map<?, ?> ofGang) {
      ofGang.forEach((key, value) -> annotations.put(key.toString(), String.valueOf(value)));
    }
    Map<String, Object> tree = new TreeMap<>(Map.of(
        "apiVersion", "apps/v1",
        "kind", "Deployment",
        "metadata", Map.of("namespace", source.getMetadata().getNamespace(), "name", name,
            "labels", Objects.requireNonNullElse(source.getMetadata().getLabels(), Map.of()),
            "annotations", annotations),
        "spec", Map.of("replicas", replicas, "selector", Map.of("matchLabels", selector),
            "strategy", group.strategy(), "template", template)));
    var findings = new Problems();
    if (new PatchReader(findings).read(tree, manifest.origin()) instanceof Deployment deployment) {
      findings.guesses().stream().map(line -> line.split(": spec\\.(?=template\\.)", 2)).filter(parts -> parts.length == 2)
          .forEach(parts -> unknownFields.accept(parts[1]));
      return deployment;
    }
    throw new IllegalArgumentException(findings.errors().get(0).replace(manifest.origin() + ": ", ""));
  }

  /**
   * Adds the annotations for segments and for opting out. Also adds the topology annotations that have no effect, so that the scheduler
   * warns of them as it does for a Job. The Topology's name gets another key, because under KAI's key it would make each Deployment a gang
   * of its own.
   */
  private static void addForChecks(Map<?, ?> given, boolean placementsAreRead, Map<String, String> annotations) {
    given.forEach((key, value) -> {
      boolean isPlacement = key.equals(AnnotationKeys.REQUIRED_PLACEMENT) || key.equals(AnnotationKeys.PREFERRED_PLACEMENT);
      if (TOPOLOGY_KEY.matcher(key.toString()).matches() && !(isPlacement && placementsAreRead)) {
        annotations.put(key.equals(AnnotationKeys.TOPOLOGY) ? CustomWorkloads.TOPOLOGY : key.toString(), String.valueOf(value));
      }
    });
  }

  /**
   * Returns the group's Deployment as a part of its object's gang. A negative total stands for the sum of the groups' minimums. As in
   * Volcano, a total below that sum replaces them.
   */
  static Deployment inGang(Deployment deployment, Group group, Rule.Pods pods) {
    Map<String, String> annotations = new TreeMap<>(Map.of(
        CustomWorkloads.REQUIRED_KEY, pods.gang().requiredKey(), CustomWorkloads.PREFERRED_KEY, pods.gang().preferredKey()));
    annotations.put(CustomWorkloads.ANNOTATED_MINIMUM, pods.gang().annotatedMinimum());
    annotations.values().removeAll(Set.of(""));
    long total = pods.gang().minimum();
    for (GangFormat format : GangFormat.values()) {
      ToLongFunction<Group> minimum = each -> Math.max(0, Math.min(each.minimums().getOrDefault(format, 0L), each.replicas()));
      long sum = pods.groups().stream().mapToLong(minimum).sum();
      Map.of(CustomWorkloads.TOTAL_MINIMUM, Math.min(total < 0 ? sum : total, Integer.MAX_VALUE),
          CustomWorkloads.MINIMUM, total > 0 && total < sum ? 0 : minimum.applyAsLong(group)).forEach((key, value) -> {
            if (!annotations.getOrDefault(key, "0").equals(value.toString())) {
              annotations.put(format.keyOf(key), value.toString());
            }
          });
    }
    if (group.firstGang() >= 0) {
      annotations.put(CustomWorkloads.FIRST_GANG, Long.toString(Math.min(group.firstGang(), Integer.MAX_VALUE)));
    }
    return deployment.edit().editMetadata().addToAnnotations(annotations).endMetadata().build();
  }

  /** Returns the Deployment of a group that a change removes. */
  static Deployment emptied(Deployment deployment) {
    Map<String, String> none =
        Stream.of(GangFormat.values()).collect(Collectors.toMap(format -> format.keyOf(CustomWorkloads.MINIMUM), format -> "0"));
    return deployment.edit().editMetadata().addToAnnotations(none).endMetadata().editSpec().withReplicas(0).endSpec().build();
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

  /** Returns the Deployment as it must have been to create these pods: unchanged, unless one of them contradicts its template. */
  static Deployment inferredFrom(List<Pod> pods, Deployment deployment) {
    PodSpec template = deployment.getSpec().getTemplate().getSpec();
    return pods.stream().map(Pod::getSpec)
        .filter(spec -> TemplateDrift.firstDifference(template, spec).isPresent() || TemplateDrift.imagesDiffer(template, spec))
        .findFirst()
        .map(spec -> deployment.edit()
            .editSpec().editTemplate().withSpec(new PodSpecBuilder(template)
                .withContainers(spec.getContainers()).withInitContainers(spec.getInitContainers())
                .withNodeSelector(spec.getNodeSelector()).withTolerations(spec.getTolerations()).build())
            .endTemplate().endSpec()
            .build())
        .orElse(deployment);
  }

  /** Returns the pod as one of the Deployment's. The control plane creates the ReplicaSet that it names. */
  static Pod adopted(Pod pod, Deployment deployment) {
    String set = deployment.getMetadata().getName() + "-" + ADOPTED_HASH;
    Map<String, String> marks = new HashMap<>(Workloads.template(deployment).getMetadata().getAnnotations());
    marks.keySet().retainAll(Set.of(AnnotationKeys.CUSTOM_ENDS_WITH_JOB)); // the pod loses the owner that says so
    return pod.edit().editMetadata()
        .addToAnnotations(marks)
        .addToLabels(deployment.getSpec().getSelector().getMatchLabels())
        .addToLabels("pod-template-hash", ADOPTED_HASH)
        .withOwnerReferences(new OwnerReference("apps/v1", true, true, "ReplicaSet", set, null))
        .endMetadata().build();
  }
}
