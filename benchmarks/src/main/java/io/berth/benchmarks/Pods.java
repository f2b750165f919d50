package io.berth.benchmarks;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinity;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodSchedulingGate;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The shapes of the workloads' pods. Each method returns a new pod, or changes the one that it is given. */
final class Pods {
  private static final long FIRST_START = 1_700_000_000;

  private Pods() {}

  /** Returns a pod without requests. */
  static Pod light(int i) {
    Container container = new Container();
    container.setName("c");
    container.setImage("registry/pause:3.10");
    container.setResources(new ResourceRequirements());
    PodSpec spec = new PodSpec();
    spec.setSchedulerName("default-scheduler");
    spec.setPriority(0);
    spec.getContainers().add(container);
    Pod pod = new Pod();
    pod.setMetadata(Nodes.metadata("default", String.format(Locale.ROOT, "pod-%06d", i)));
    pod.setSpec(spec);
    return pod;
  }

  /** Returns the default pod of scheduler_perf. */
  static Pod plain(int i) {
    return sized(i, "100m", "500Mi");
  }

  /** Returns a plain pod of one of ten applications. */
  static Pod basic(int i) {
    return ofApp(plain(i), "app-" + i % 10);
  }

  static Pod sized(int i, String cpu, String memory) {
    return requesting(requesting(light(i), "cpu", cpu), "memory", memory);
  }

  static Pod requesting(Pod pod, String resource, String amount) {
    ResourceRequirements resources = pod.getSpec().getContainers().get(0).getResources();
    resources.getRequests().put(resource, new Quantity(amount));
    if (resource.contains("/")) {
      resources.getLimits().put(resource, new Quantity(amount));
    }
    return pod;
  }

  static Pod named(Pod pod, String name) {
    pod.getMetadata().setName(name);
    pod.getMetadata().setUid(name);
    return pod;
  }

  static Pod in(String namespace, Pod pod) {
    pod.getMetadata().setNamespace(namespace);
    return pod;
  }

  static Pod ofApp(Pod pod, String app) {
    pod.getMetadata().getLabels().put("app", app);
    return pod;
  }

  static Pod withPriority(Pod pod, int priority) {
    pod.getSpec().setPriority(priority);
    return pod;
  }

  /** Turns a pod into the i-th initial pod, which runs on a node and is removed at once when it is deleted. */
  static Pod running(Pod pod, int i, int node) {
    named(pod, "running-" + i);
    pod.getSpec().setNodeName(Nodes.name(node));
    pod.getSpec().setTerminationGracePeriodSeconds(0L);
    pod.setStatus(new PodStatus());
    pod.getStatus().setPhase("Running");
    pod.getStatus().setStartTime(Instant.ofEpochSecond(FIRST_START + i).toString());
    return pod;
  }

  static Pod succeeded(Pod pod) {
    return pod.edit().editStatus().withPhase("Succeeded").endStatus().build();
  }

  static Pod gated(Pod pod, int i) {
    pod.getSpec().getSchedulingGates().add(new PodSchedulingGate("example.com/hold"));
    return named(pod, "gated-" + i);
  }

  static Pod withHostPort(Pod pod, int port) {
    pod.getSpec().getContainers().get(0).getPorts().add(new ContainerPort(80, null, port, null, "TCP"));
    return pod;
  }

  static Pod withClaim(Pod pod, String claim) {
    pod.getSpec().getResourceClaims().add(new PodResourceClaim("gpu", claim, null));
    return pod;
  }

  static Pod withClaimTemplate(Pod pod, String template) {
    pod.getSpec().getResourceClaims().add(new PodResourceClaim("gpu", null, template));
    return pod;
  }

  static Pod withVolume(Pod pod, String claim) {
    pod.getSpec().getVolumes().add(new VolumeBuilder().withName("data").withNewPersistentVolumeClaim(claim, null).build());
    return pod;
  }

  /** Ties a pod to a node by name, as the DaemonSet controller does. */
  static Pod onNode(Pod pod, int node) {
    return requiring(pod, new NodeSelectorTerm(List.of(), List.of(isIn("metadata.name", Nodes.name(node)))));
  }

  static Pod inZones(Pod pod, String... zones) {
    return requiring(pod, new NodeSelectorTerm(List.of(isIn(Nodes.ZONE, zones)), List.of()));
  }

  static NodeSelectorRequirement isIn(String key, String... values) {
    return new NodeSelectorRequirement(key, "In", List.of(values));
  }

  private static Pod requiring(Pod pod, NodeSelectorTerm term) {
    affinity(pod).setNodeAffinity(new NodeAffinity(List.of(), new NodeSelector(List.of(term))));
    return pod;
  }

  /** Spreads the pods of a pod's application. */
  static Pod spread(Pod pod, String topologyKey, int maxSkew, boolean hard) {
    TopologySpreadConstraint constraint = new TopologySpreadConstraint();
    constraint.setMaxSkew(maxSkew);
    constraint.setTopologyKey(topologyKey);
    constraint.setWhenUnsatisfiable(hard ? "DoNotSchedule" : "ScheduleAnyway");
    constraint.setLabelSelector(sameApp(pod));
    pod.getSpec().getTopologySpreadConstraints().add(constraint);
    return pod;
  }

  private static LabelSelector sameApp(Pod pod) {
    return new LabelSelector(List.of(), Map.of("app", pod.getMetadata().getLabels().getOrDefault("app", "")));
  }

  private static Affinity affinity(Pod pod) {
    if (pod.getSpec().getAffinity() == null) {
      pod.getSpec().setAffinity(new Affinity());
    }
    return pod.getSpec().getAffinity();
  }

  /** The kinds of affinity that a pod can have to the pods of its application. */
  enum Term {
    AFFINITY,
    ANTI_AFFINITY,
    PREFERRED_AFFINITY,
    PREFERRED_ANTI_AFFINITY;

    /** Gives a pod this term, and returns the term. It selects pods of the same namespace until it is changed. */
    PodAffinityTerm addTo(Pod pod, String topologyKey) {
      PodAffinityTerm term = new PodAffinityTerm();
      term.setLabelSelector(sameApp(pod));
      term.setTopologyKey(topologyKey);
      List<WeightedPodAffinityTerm> preferred = List.of(new WeightedPodAffinityTerm(term, 1));
      switch (this) {
        case AFFINITY -> affinity(pod).setPodAffinity(new PodAffinity(List.of(), List.of(term)));
        case ANTI_AFFINITY -> affinity(pod).setPodAntiAffinity(new PodAntiAffinity(List.of(), List.of(term)));
        case PREFERRED_AFFINITY -> affinity(pod).setPodAffinity(new PodAffinity(preferred, List.of()));
        case PREFERRED_ANTI_AFFINITY -> affinity(pod).setPodAntiAffinity(new PodAntiAffinity(preferred, List.of()));
      }
      return term;
    }

    Pod on(Pod pod, String topologyKey) {
      addTo(pod, topologyKey);
      return pod;
    }
  }
}
