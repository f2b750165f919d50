package io.berth.whatif.internal.engine;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.app.workload.internal.Workloads;
import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.whatif.internal.rules.CustomWorkloads;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The source for the minimums of workload rules, which the Deployments that stand for a custom object carry as annotations. */
final class WorkloadGangs implements PodGroupSource, ResourceEventHandler<Deployment> {
  static final String NAME = "WorkloadRules";

  /** A pod with one of these names a PodGroup, which then decides. */
  private static final List<String> OWN_GROUPS = List.of(KaiPodGroup.ANNOTATION, "scheduling.k8s.io/group-name");

  private final Handle handle;
  private final Map<String, Deployment> byLink = new HashMap<>();
  /** The Deployments of each custom object, by their links. */
  private final Map<String, Map<String, Deployment>> byObject = new HashMap<>();

  WorkloadGangs(Handle handle) {
    this.handle = handle;
    handle.informer(ResourceKind.of(Deployment.class)).addHandler(this);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void onAdd(Deployment deployment) {
    set(deployment, true);
  }

  @Override
  public void onUpdate(Deployment before, Deployment after) {
    if (!before.getMetadata().getAnnotations().equals(after.getMetadata().getAnnotations())) {
      set(after, true);
    }
  }

  @Override
  public void onDelete(Deployment deployment, boolean finalStateUnknown) {
    set(deployment, false);
  }

  private void set(Deployment deployment, boolean exists) {
    if (deployment.getMetadata().getAnnotations().containsKey(Workloads.CUSTOM_SOURCE)) {
      String link = deployment.getMetadata().getNamespace() + "/"
          + deployment.getSpec().getSelector().getMatchLabels().get(CustomWorkloads.SELECTOR_LABEL);
      Map<String, Deployment> parts = byObject.computeIfAbsent(objectOf(deployment), object -> new HashMap<>());
      byLink.compute(link, (key, old) -> exists ? deployment : null);
      parts.compute(link, (key, old) -> exists ? deployment : null);
      Stream.concat(Stream.of(link), parts.keySet().stream().sorted()).forEach(each -> handle.podGroups().changed(NAME, each));
    }
  }

  /** Returns {@code Kind/namespace/name} of the custom object. */
  private static String objectOf(Deployment deployment) {
    return annotation(deployment, Workloads.CUSTOM_SOURCE, "").replace("/", "/" + deployment.getMetadata().getNamespace() + "/");
  }

  private static String annotation(Deployment deployment, String key, String absent) {
    return deployment.getMetadata().getAnnotations().getOrDefault(key, absent);
  }

  @Override
  public @Nullable String linkOf(PodInfo pod) {
    String id = pod.labels().get(CustomWorkloads.SELECTOR_LABEL);
    Map<String, String> annotations = requireNonNullElse(pod.pod().getMetadata().getAnnotations(), Map.of());
    return id == null || OWN_GROUPS.stream().anyMatch(annotations::containsKey) ? null : pod.namespace() + "/" + id;
  }

  @Override
  public Resolution resolve(PodInfo pod) {
    Deployment own = byLink.get(linkOf(pod));
    if (own == null) {
      return Resolution.NONE;
    }
    List<PodGroupInfo> leaves = requireNonNull(byObject.get(objectOf(own))).values().stream().map(WorkloadGangs::leaf)
        .sorted(Comparator.comparing(PodGroupInfo::name)).toList();
    int total = Integer.parseInt(annotation(own, CustomWorkloads.TOTAL_MINIMUM, "0"));
    String[] object = objectOf(own).split("/", 2);
    PodGroupInfo root = PodGroupInfo.builder(object[0], object[1]).minPods(total).children(leaves, leaves.size())
        .topology(keys(own, CustomWorkloads.REQUIRED_KEY), keys(own, CustomWorkloads.PREFERRED_KEY)).build();
    boolean isGang = Math.max(total, root.count(PodGroupInfo::minPods)) > 1 || root.hasTopology();
    return isGang ? new Resolution.Member(root, leaf(own)) : Resolution.NONE;
  }

  private static PodGroupInfo leaf(Deployment deployment) {
    return PodGroupInfo.builder("part", deployment.getMetadata().getName())
        .minPods(Integer.parseInt(annotation(deployment, CustomWorkloads.MINIMUM, "0"))).build();
  }

  private static List<String> keys(Deployment deployment, String annotation) {
    return Stream.of(annotation(deployment, annotation, "")).filter(key -> !key.isEmpty()).toList();
  }
}
