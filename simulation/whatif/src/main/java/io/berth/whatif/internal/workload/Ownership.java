package io.berth.whatif.internal.workload;

import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.objects.internal.workloads.ReplicaNames;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetSpec;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Completes the links between workloads and their dependents: controllers follow UIDs, but manifests may only have names. */
final class Ownership {
  private static final String TEMPLATE_HASH = "pod-template-hash";

  /** The UIDs of workloads and of referenced owners, by subject. */
  private final Map<String, String> uids = new HashMap<>();

  private final Set<String> linkedByName = new HashSet<>();

  static String uidFor(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** Records the UIDs that these objects have or refer to. */
  void learn(List<HasMetadata> objects) {
    for (HasMetadata object : objects) {
      OwnerReference owner = OwnerReferences.controllerOf(object);
      if (owner != null && owner.getUid() != null && Workloads.kind(owner).isPresent()) {
        uids.putIfAbsent(subject(owner, object), owner.getUid());
      }
      if (Workloads.isWorkload(object) && Workloads.hasUid(object)) {
        uids.put(Workloads.subject(object), object.getMetadata().getUid());
      } else if (Workloads.isWorkload(object)) {
        linkedByName.add(Workloads.subject(object));
      }
    }
  }

  /** Returns a workload with the UID by which its dependents know it, and a pod or workload with a complete controller reference. */
  <T extends HasMetadata> T link(T object) {
    boolean workload = Workloads.isWorkload(object);
    T linked = workload && !Workloads.hasUid(object) ? Fields.with(object, "metadata.uid", uid(Workloads.subject(object))) : object;
    OwnerReference owner = OwnerReferences.controllerOf(object);
    if (owner == null || !(workload || object instanceof Pod)) {
      return linked;
    }
    String subject = subject(owner, object);
    String uid = owner.getUid() == null || linkedByName.contains(subject) ? uid(subject) : owner.getUid();
    if (uid.equals(owner.getUid()) && owner.getApiVersion() != null) {
      return linked;
    }
    OwnerReference complete = Fields.with(owner, "uid", uid);
    Workloads.kind(owner).ifPresent(kind -> complete.setApiVersion(kind.apiVersion()));
    List<OwnerReference> owners = object.getMetadata().getOwnerReferences().stream().map(o -> o.equals(owner) ? complete : o).toList();
    return Fields.with(linked, "metadata.ownerReferences", owners);
  }

  private String uid(String subject) {
    return uids.computeIfAbsent(subject, Ownership::uidFor);
  }

  private static String subject(OwnerReference owner, HasMetadata dependent) {
    return owner.getKind() + " " + dependent.getMetadata().getNamespace() + "/" + owner.getName();
  }

  /** Creates the ReplicaSets that are missing between these pods and their Deployments. The newest pod's has the present template. */
  static void restoreReplicaSets(Collection<Pod> pods, InMemoryCluster cluster) {
    Map<String, List<Pod>> orphans =
        pods.stream()
            .filter(pod -> deploymentOfOrphan(pod, cluster) != null)
            .sorted(Comparator.comparing((Pod pod) -> pod.getMetadata().getCreationTimestamp()).reversed())
            .collect(Collectors.groupingBy(pod -> subject(replicaSetOf(pod), pod), LinkedHashMap::new, Collectors.toList()));
    Set<String> restored = new HashSet<>();
    for (List<Pod> siblings : orphans.values()) {
      Deployment deployment = Objects.requireNonNull(deploymentOfOrphan(siblings.get(0), cluster));
      cluster.create(replicaSet(deployment, siblings, restored.add(Workloads.key(deployment))));
    }
  }

  private static OwnerReference replicaSetOf(Pod pod) {
    return Objects.requireNonNull(OwnerReferences.controllerOf(pod));
  }

  private static @Nullable Deployment deploymentOfOrphan(Pod pod, InMemoryCluster cluster) {
    return ReplicaNames.deploymentOf(pod)
        .filter(name -> pod.getMetadata().getLabels().containsKey(TEMPLATE_HASH) && Workloads.owner(pod, cluster) == null)
        .map(name -> cluster.get(Workloads.DEPLOYMENTS, pod.getMetadata().getNamespace(), name))
        .orElse(null);
  }

  private static ReplicaSet replicaSet(Deployment deployment, List<Pod> pods, boolean current) {
    Pod sample = pods.get(0);
    ObjectMeta parent = deployment.getMetadata();
    var meta = new ObjectMeta();
    meta.setNamespace(parent.getNamespace());
    meta.setName(replicaSetOf(sample).getName());
    meta.setUid(replicaSetOf(sample).getUid());
    meta.setOwnerReferences(List.of(new OwnerReference("apps/v1", true, true, "Deployment", parent.getName(), parent.getUid())));
    var from = deployment.getSpec();
    int replicas = (int) pods.stream().filter(PodStates::isActive).count();
    var spec = new ReplicaSetSpec(from.getMinReadySeconds(), replicas, from.getSelector(), from.getTemplate());
    for (String path : List.of("selector.matchLabels", "template.metadata.labels")) {
      Map<Object, Object> labels = new LinkedHashMap<>(Fields.get(spec, path) instanceof Map<?, ?> given ? given : Map.of());
      labels.put(TEMPLATE_HASH, sample.getMetadata().getLabels().get(TEMPLATE_HASH));
      spec = Fields.with(spec, path, labels);
    }
    if (!current) { // the old template is unknown, except that it differs
      spec = Fields.with(spec, "template.metadata.annotations", Map.of(Workloads.INFERRED, "true"));
    }
    return new ReplicaSet("apps/v1", "ReplicaSet", meta, spec, null);
  }
}
