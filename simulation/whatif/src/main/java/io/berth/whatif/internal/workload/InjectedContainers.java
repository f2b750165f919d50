package io.berth.whatif.internal.workload;

import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.objects.internal.workloads.VerticalAutoscaling;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Stands in for webhooks that inject sidecars. If a workload's newest pod in a dump has containers that its template lacks, the workload's
 * new pods get them too. They also get the {@link AutoscaledSizes}.
 * Other differences between loaded pods and their template cause a warning when the workload creates a pod.
 */
final class InjectedContainers {
  private static final Comparator<Pod> BY_CREATION =
      Comparator.comparing(pod -> Objects.toString(pod.getMetadata().getCreationTimestamp(), ""));

  private final InMemoryCluster cluster;
  private final Problems problems;
  private final Map<String, Injection> byWorkload = new HashMap<>();
  private final AutoscaledSizes sizes;
  private final Set<String> warned = new HashSet<>();

  /** The controllers with loaded pods that have not created a pod yet, by subject. */
  private final Map<String, Loaded> loaded = new HashMap<>();

  private record Loaded(PodSpec template, List<Pod> pods) {}

  private record Injection(List<Container> initContainers, List<Container> containers) {}

  InjectedContainers(InMemoryCluster cluster, Problems problems) {
    this.cluster = cluster;
    this.problems = problems;
    sizes = new AutoscaledSizes(problems);
  }

  /** Compares the input's pods with the templates of their controllers, which must be stored already. */
  void learn(List<Manifest> input) {
    Map<String, List<Pod>> byOwner = new LinkedHashMap<>();
    for (Manifest manifest : input) {
      OwnerReference owner = OwnerReferences.controllerOf(manifest.object());
      if (manifest.object() instanceof Pod pod && owner != null) {
        String key = owner.getKind() + " " + pod.getMetadata().getNamespace() + "/" + owner.getName();
        byOwner.computeIfAbsent(key, _ -> new ArrayList<>()).add(pod);
      }
    }
    byOwner.forEach((owner, pods) -> {
      if (Fields.get(Workloads.owner(pods.get(0), cluster), "spec.template.spec") instanceof PodSpec template) {
        loaded.put(owner, new Loaded(template, pods));
      }
    });
    byOwner.values().stream().map(pods -> pods.stream().reduce(BinaryOperator.maxBy(BY_CREATION)).orElseThrow())
        .sorted(BY_CREATION).forEach(this::compareWithTemplate);
    byOwner.values().stream().flatMap(List::stream).filter(VerticalAutoscaling::hasSized).sorted(BY_CREATION)
        .forEach(pod -> sizes.learn(workloadOf(pod), pod));
    byWorkload.values().removeIf(injection -> injection.initContainers.isEmpty() && injection.containers.isEmpty());
  }

  private void compareWithTemplate(Pod pod) {
    PodSpec spec = pod.getSpec();
    // A pod that lacks a container of the template was made from another version of it.
    if (Fields.get(Workloads.owner(pod, cluster), "spec.template.spec") instanceof PodSpec template
        && missingFrom(spec, template.getContainers()).isEmpty()) {
      var injection = new Injection(missingFrom(template, spec.getInitContainers()), missingFrom(template, spec.getContainers()));
      byWorkload.put(workloadOf(pod), injection);
    }
  }

  /** Returns a controller's new pod with the injected containers and the sizes of its workload. */
  Pod addTo(Pod draft) {
    warnOfDrift(draft);
    return byWorkload.isEmpty() && sizes.isEmpty() ? draft : addTo(draft, workloadOf(draft));
  }

  Pod addTo(Pod draft, String workload) {
    return sizes.applyTo(withContainers(draft, workload), workload);
  }

  private Pod withContainers(Pod draft, String workload) {
    Injection injection = byWorkload.get(workload);
    if (injection == null) {
      return draft;
    }
    PodSpec spec = draft.getSpec();
    List<Container> init = missingFrom(spec, injection.initContainers);
    List<Container> others = missingFrom(spec, injection.containers);
    warn(workload, names(init, others));
    Pod pod = Fields.with(draft, "spec.initContainers", concat(init, spec.getInitContainers()));
    pod.getSpec().setContainers(concat(spec.getContainers(), others));
    return pod;
  }

  /** A template that has been changed since it was loaded is meant to differ from the loaded pods. */
  private void warnOfDrift(Pod draft) {
    HasMetadata owner = loaded.isEmpty() ? null : Workloads.owner(draft, cluster);
    Loaded before = owner == null ? null : loaded.remove(Workloads.subject(owner));
    if (owner != null && before != null && before.template.equals(Workloads.template(owner).getSpec())) {
      TemplateDrift.warn(workloadOf(draft), before.template, before.pods, problems);
    }
  }

  private void warn(String workload, List<String> added) {
    if (!added.isEmpty() && warned.add(workload)) {
      String what = "its pods have containers that its template lacks (" + String.join(", ", added) + ")";
      problems.guess("injected containers", new Problem(null, workload, "", what, "new pods get them too, as from a webhook"));
    }
  }

  private String workloadOf(Pod pod) {
    return Workloads.subject(Workloads.root(pod, cluster));
  }

  private static List<Container> missingFrom(PodSpec spec, List<Container> containers) {
    List<String> present = names(spec.getInitContainers(), spec.getContainers());
    return containers.stream().filter(container -> !present.contains(container.getName())).toList();
  }

  private static List<String> names(List<Container> first, List<Container> second) {
    return concat(first, second).stream().map(Container::getName).toList();
  }

  private static List<Container> concat(List<Container> first, List<Container> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
