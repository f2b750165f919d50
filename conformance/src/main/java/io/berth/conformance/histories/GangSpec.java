package io.berth.conformance.histories;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.podgroup.CompositePodGroup;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.kai.KaiPodGroup;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.scheduling.v1alpha3.CompositePodGroupSpecBuilder;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroup;
import io.fabric8.kubernetes.api.model.scheduling.v1beta1.PodGroupBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A gang of a history, and its objects in one format.
 *
 * @param minimum the pods that a gang without subgroups needs, or else the subgroups
 * @param subgroups the pods that each subgroup needs
 * @param topology the node label that all members must share; empty for none
 * @param inner the label that each subgroup must share. Without subgroups, a label that KAI's format prefers
 * @param whole whether a Kubernetes group has the disruption mode {@code all}
 */
record GangSpec(
    String name, Format format, int minimum, List<Integer> subgroups, String topology, String inner, boolean whole, String queue) {
  static final String NAMESPACE = "default";
  static final String TOPOLOGY = "zones";
  static final List<String> LEVELS = List.of(NodeSpec.ZONE, NodeSpec.HOST);
  static final ResourceKind<PodGroup> POD_GROUPS = ResourceKind.of(PodGroup.class);
  static final String KAI_SUBGROUP = "kai.scheduler/subgroup-name";
  static final String VOLCANO_GROUP = "scheduling.k8s.io/group-name";
  static final String VOLCANO_TASK = "volcano.sh/task-spec";
  static final String PLUGINS_GROUP = "scheduling.x-k8s.io/pod-group";

  enum Format { KUBERNETES, KAI, VOLCANO, SCHEDULER_PLUGINS }

  GangSpec withMinimum(int other) {
    return new GangSpec(name, format, other, subgroups, topology, inner, whole, queue);
  }

  /** Returns the trait of a member of the subgroup with this index, which a gang without subgroups ignores. */
  Member member(int subgroup) {
    return new Member(format, name, subgroups.isEmpty() ? "" : leaf(subgroup));
  }

  private String leaf(int index) {
    return name + "-" + (char) ('a' + index);
  }

  record Member(Format format, String gang, String subgroup) implements PodTrait {
    @Override
    public void applyTo(PodBuilder pod) {
      switch (format) {
        case KUBERNETES -> pod.editSpec().withNewSchedulingGroup(subgroup.isEmpty() ? gang : subgroup).endSpec();
        case KAI -> pod.editMetadata().addToAnnotations(KaiPodGroup.ANNOTATION, gang).addToLabels(KAI_SUBGROUP, subgroup).endMetadata();
        case VOLCANO -> pod.editMetadata().addToAnnotations(VOLCANO_GROUP, gang).addToLabels(VOLCANO_TASK, subgroup).endMetadata();
        case SCHEDULER_PLUGINS -> pod.editMetadata().addToLabels(PLUGINS_GROUP, gang).endMetadata();
      }
    }
  }

  List<HasMetadata> build() {
    return switch (format) {
      case KUBERNETES -> subgroups.isEmpty() ? List.of(podGroup(name, minimum, topology, null)) : composite();
      case KAI -> List.of(kai());
      case VOLCANO -> List.of(volcano());
      case SCHEDULER_PLUGINS -> List.of(withSpec(new SpecObject.SchedulerPluginsPodGroup(), Map.of("minMember", minimum)));
    };
  }

  private PodGroup podGroup(String own, int pods, String key, @Nullable String parent) {
    var spec = new PodGroupBuilder().withMetadata(metadata(own)).withNewSpec().withParentCompositePodGroupName(parent)
        .withNewSchedulingPolicy().withNewGang(pods).endSchedulingPolicy();
    if (!key.isEmpty()) {
      spec.withNewSchedulingConstraints().addNewTopology(key).endSchedulingConstraints();
    }
    return (whole ? spec.withNewDisruptionMode().withNewAll().endAll().endDisruptionMode() : spec).endSpec().build();
  }

  private List<HasMetadata> composite() {
    var spec = new CompositePodGroupSpecBuilder().withNewSchedulingPolicy().withNewGang(minimum).endSchedulingPolicy();
    if (!topology.isEmpty()) {
      spec.withNewSchedulingConstraints().addNewTopology(topology).endSchedulingConstraints();
    }
    var root = new CompositePodGroup();
    root.setMetadata(metadata(name));
    root.setSpec((whole ? spec.withNewDisruptionMode().withNewAll().endAll().endDisruptionMode() : spec).build());
    List<HasMetadata> objects = new ArrayList<>(List.of(root));
    IntStream.range(0, subgroups.size()).forEach(i -> objects.add(podGroup(leaf(i), subgroups.get(i), inner, name)));
    return objects;
  }

  private KaiPodGroup kai() {
    List<Map<String, Object>> leaves = IntStream.range(0, subgroups.size())
        .mapToObj(i -> Map.<String, Object>of("name", leaf(i), "minMember", subgroups.get(i), "topologyConstraint", constraint(inner, "")))
        .toList();
    return KaiPodGroup.of(NAMESPACE, name, queue).withSpec(leaves.isEmpty()
        ? new KaiPodGroup.Spec(queue, null, null, minimum, null, null, constraint(topology, inner))
        : new KaiPodGroup.Spec(queue, null, null, null, minimum, leaves, constraint(topology, "")));
  }

  private static Map<String, Object> constraint(String required, String preferred) {
    return Map.of("topology", TOPOLOGY, "requiredTopologyLevel", required, "preferredTopologyLevel", preferred);
  }

  /** Volcano needs all its tasks. */
  private HasMetadata volcano() {
    Map<String, Integer> tasks = new TreeMap<>();
    IntStream.range(0, subgroups.size()).forEach(i -> tasks.put(leaf(i), subgroups.get(i)));
    int pods = tasks.isEmpty() ? minimum : subgroups.stream().mapToInt(Integer::intValue).sum();
    return withSpec(new SpecObject.VolcanoPodGroup(), Map.of("minMember", pods, "minTaskMember", tasks));
  }

  static HasMetadata kaiTopology() {
    var object = new SpecObject.KaiTopology();
    object.getMetadata().setName(TOPOLOGY);
    object.setSpec(Map.of("levels", LEVELS.stream().map(key -> Map.of("nodeLabel", key)).toList()));
    return object;
  }

  private HasMetadata withSpec(SpecObject object, Map<String, Object> spec) {
    object.setMetadata(metadata(name));
    object.setSpec(spec);
    return object;
  }

  private static ObjectMeta metadata(String own) {
    return new ObjectMetaBuilder().withNamespace(NAMESPACE).withName(own).build();
  }
}
