package io.berth.whatif.internal.input;

import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.framework.selector.Selector;
import io.berth.manifests.Inventory;
import io.berth.manifests.Manifest;
import io.berth.manifests.Origin;
import io.berth.objects.internal.PodPhases;
import io.berth.whatif.internal.workload.Owner;
import io.berth.whatif.internal.workload.PodStates;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.ReplicationControllerBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Infers the controllers that pods name and the input lacks. An inferred controller is satisfied: it creates and deletes no pod until
 * something changes. Pods that no such controller explains, such as pods without a common label, get none. Nor do the pods of a
 * StatefulSet whose ordinals have a gap.
 *
 * <p>An inferred controller has its newest pod as its template, and as many replicas as it has pods.
 */
final class ImpliedControllers {

  private static final String HASH = "pod-template-hash";
  private static final Comparator<HasMetadata> BY_CREATION =
      Comparator.comparing(object -> Objects.toString(object.getMetadata().getCreationTimestamp(), ""));

  private final Inventory inventory;
  private final List<Node> nodes;
  private final Set<String> uids = new HashSet<>();

  ImpliedControllers(Inventory inventory) {
    this.inventory = inventory;
    nodes = inventory.all(Node.class);
    inventory.manifests().forEach(manifest -> uids.add(manifest.object().getMetadata().getUid()));
  }

  void add() {
    addOwners(inventory.all(Pod.class).stream(), this::controller);
    addOwners(inventory.all(ReplicaSet.class).stream().filter(set -> replicas(set) > 0), ImpliedControllers::deployment);
  }

  private <T extends HasMetadata> void addOwners(Stream<T> objects, BiFunction<Owner, List<T>, Optional<HasMetadata>> infer) {
    Map<Owner, List<T>> groups = new LinkedHashMap<>();
    objects.forEach(object -> Owner.of(object).ifPresent(owner -> groups.computeIfAbsent(owner, key -> new ArrayList<>()).add(object)));
    groups.forEach((owner, owned) -> {
      if (inventory.find(owner.kind(), owner.namespace(), owner.name()) == null && (owner.uid() == null || uids.add(owner.uid()))) {
        infer.apply(owner, owned).ifPresent(object -> inventory.accept(new Manifest(object, Origin.of("inferred from pods"))));
      }
    });
  }

  private Optional<HasMetadata> controller(Owner owner, List<Pod> all) {
    // A terminating pod of a StatefulSet has no replacement yet, and is taken to restart.
    boolean keepsOrdinals = owner.kind().equals("StatefulSet");
    List<Pod> pods = all.stream().filter(pod -> PodStates.isActive(pod) || (keepsOrdinals && pod.isMarkedForDeletion())).toList();
    if (pods.isEmpty()) {
      return Optional.empty();
    }
    Pod newest = Collections.max(pods, BY_CREATION);
    PodTemplateSpec template = PodTemplates.of(newest);
    Map<String, String> labels = template.getMetadata().getLabels();
    pods.forEach(pod -> labels.entrySet().retainAll(pod.getMetadata().getLabels().entrySet()));
    boolean priorityWithoutClass =
        newest.getSpec().getPriorityClassName() == null && Objects.requireNonNullElse(newest.getSpec().getPriority(), 0) != 0;
    if (labels.isEmpty() || priorityWithoutClass) {
      return Optional.empty();
    }
    return switch (owner.apiVersion() + " " + owner.kind()) {
      case "apps/v1 ReplicaSet" -> replicaSet(owner, template, pods.size());
      case "apps/v1 StatefulSet" -> statefulSet(owner, template, pods);
      case "apps/v1 DaemonSet" -> daemonSet(owner, template, pods);
      case "batch/v1 Job" -> job(owner, template, pods.size(), all);
      case "v1 ReplicationController" -> Optional.of(new ReplicationControllerBuilder().withMetadata(metadataOf(owner))
          .withNewSpec().withSelector(labels).withTemplate(template).withReplicas(pods.size()).endSpec().build());
      default -> Optional.empty();
    };
  }

  /** A ReplicaSet whose name ends with its template's hash belongs to the Deployment that the rest names. */
  private Optional<HasMetadata> replicaSet(Owner owner, PodTemplateSpec template, int replicas) {
    ObjectMeta metadata = metadataOf(owner);
    metadata.setLabels(template.getMetadata().getLabels());
    String hash = metadata.getLabels().get(HASH);
    if (hash != null && owner.name().endsWith("-" + hash)) {
      String name = owner.name().substring(0, owner.name().length() - hash.length() - 1);
      if (inventory.find("Deployment", owner.namespace(), name) != null) {
        return Optional.empty(); // made from the Deployment, which has the true template
      }
      String uid = "inferred-" + owner.namespace() + "." + name;
      metadata.setOwnerReferences(List.of(new OwnerReference("apps/v1", true, true, "Deployment", name, uid)));
    }
    return Optional.of(new ReplicaSetBuilder().withMetadata(metadata)
        .withNewSpec().withSelector(selector(template)).withTemplate(template).withReplicas(replicas).endSpec().build());
  }

  /** A Deployment in the middle of a rollout is paused, because its strategy and size are unknown. */
  private static Optional<HasMetadata> deployment(Owner owner, List<ReplicaSet> sets) {
    if (!owner.kind().equals("Deployment") || !"apps/v1".equals(owner.apiVersion())) {
      return Optional.empty();
    }
    PodTemplateSpec hashed = Collections.max(sets, BY_CREATION).getSpec().getTemplate();
    PodTemplateSpec template = new PodTemplateSpecBuilder(hashed).editOrNewMetadata().removeFromLabels(HASH).endMetadata().build();
    var spec = new DeploymentBuilder().withMetadata(metadataOf(owner)).withNewSpec()
        .withSelector(selector(template)).withTemplate(template).withReplicas(sets.stream().mapToInt(ImpliedControllers::replicas).sum());
    if (sets.size() > 1) {
      spec.withPaused(true).withNewStrategy().withType("Recreate").endStrategy();
    }
    return Optional.of(spec.endSpec().build());
  }

  private static Optional<HasMetadata> job(Owner owner, PodTemplateSpec template, int active, List<Pod> all) {
    int succeeded = (int) all.stream().filter(pod -> PodPhases.isFinished(pod) && pod.getStatus().getPhase().equals("Succeeded")).count();
    return Optional.of(new JobBuilder().withMetadata(metadataOf(owner)).withNewSpec()
        .withTemplate(template).withParallelism(active).withCompletions(active + succeeded).withBackoffLimit(Integer.MAX_VALUE)
        .endSpec().build());
  }

  private static Optional<HasMetadata> statefulSet(Owner owner, PodTemplateSpec template, List<Pod> pods) {
    Pattern name = Pattern.compile(Pattern.quote(owner.name()) + "-(\\d{1,9})");
    IntSummaryStatistics ordinals = pods.stream()
        .map(pod -> name.matcher(pod.getMetadata().getName()))
        .filter(Matcher::matches)
        .mapToInt(match -> Integer.parseInt(match.group(1)))
        .summaryStatistics();
    if (ordinals.getCount() != pods.size() || ordinals.getMax() - ordinals.getMin() + 1 != pods.size()) {
      return Optional.empty();
    }
    return Optional.of(new StatefulSetBuilder().withMetadata(metadataOf(owner)).withNewSpec()
        .withSelector(selector(template)).withTemplate(template).withReplicas(pods.size()).withNewOrdinals(ordinals.getMin())
        .withPodManagementPolicy("Parallel").withNewUpdateStrategy().withType("OnDelete").endUpdateStrategy()
        .endSpec().build());
  }

  /** Pinning a pod to its node has overwritten the template's node affinity. The inferred one excludes the nodes that have no pod. */
  private Optional<HasMetadata> daemonSet(Owner owner, PodTemplateSpec template, List<Pod> pods) {
    Set<String> served = pods.stream().flatMap(pod -> targetNodes(pod).stream()).collect(Collectors.toSet());
    if (served.size() != pods.size()) {
      return Optional.empty();
    }
    Selector nodeSelector = Selector.ofLabels(template.getSpec().getNodeSelector());
    List<NodeSelectorRequirement> excluded = nodes.stream()
        .map(Node::getMetadata)
        .filter(node -> !served.contains(node.getName()) && nodeSelector.matches(node.getLabels()))
        .map(node -> new NodeSelectorRequirement("metadata.name", "NotIn", List.of(node.getName())))
        .toList();
    NodeSelector required = excluded.isEmpty() ? null : new NodeSelector(List.of(new NodeSelectorTerm(List.of(), excluded)));
    return Optional.of(new DaemonSetBuilder().withMetadata(metadataOf(owner)).withNewSpec()
        .withSelector(selector(template)).withNewUpdateStrategy().withType("OnDelete").endUpdateStrategy()
        .withNewTemplateLike(template).editSpec().editOrNewAffinity().editOrNewNodeAffinity()
        .withRequiredDuringSchedulingIgnoredDuringExecution(required)
        .endNodeAffinity().endAffinity().endSpec().endTemplate()
        .endSpec().build());
  }

  private static Set<String> targetNodes(Pod pod) {
    String node = PodStates.node(pod);
    return node.isEmpty()
        ? Objects.requireNonNullElse(RequiredNodeAffinity.of(null, pod.getSpec().getAffinity()).nodeNames(), Set.of())
        : Set.of(node);
  }

  private static LabelSelector selector(PodTemplateSpec template) {
    return new LabelSelector(List.of(), template.getMetadata().getLabels());
  }

  private static int replicas(ReplicaSet set) {
    return set.getSpec() == null ? 0 : Objects.requireNonNullElse(set.getSpec().getReplicas(), 1);
  }

  /** Returns the metadata of an object that stands in for this controller. */
  private static ObjectMeta metadataOf(Owner owner) {
    ObjectMeta metadata = ImpliedObjects.metadata(owner.name());
    metadata.setNamespace(owner.namespace());
    metadata.setUid(owner.uid());
    return metadata;
  }
}
