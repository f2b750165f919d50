package io.berth.opsche.snapshot.internal;

import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.workloads.VerticalAutoscaling;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.Pods;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinity;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A controller's pod template, applied to one of its running pods to predict the replacement.
 *
 * <p>A new pod is the template plus what admission adds: default requests, sidecars, overhead, selectors. Only the running pod shows those
 * additions, so the prediction starts from the pod and takes over what the template says. If a difference can be either an addition or
 * an old version of the template, the prediction is the one that fits on fewer nodes.
 */
final class ReplacementPredictor {
  private static final Set<String> DEFAULT_TOLERATIONS = Set.of("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable");
  private static final List<String> RESIZABLE = List.of("cpu", "memory");

  private final PodInfo pod;
  private final PodSpec running;
  private final PodSpec wanted;
  private final Map<String, String> labels;
  private final boolean unchanged;
  private final boolean resized;
  private final List<Consumer<PodSpec>> edits = new ArrayList<>();

  /** Pairs a pod with its template; {@code unchanged} means that the pod is known to be made from this version of the template. */
  ReplacementPredictor(PodInfo pod, PodTemplateSpec template, boolean unchanged) {
    this.pod = pod;
    this.unchanged = unchanged;
    running = pod.pod().getSpec();
    wanted = template.getSpec();
    labels = merge(pod.labels(), template.getMetadata() == null ? Map.of() : template.getMetadata().getLabels());
    resized = Pods.showsResize(pod);
  }

  /** Returns why the replacement cannot be planned, or {@code null}. */
  @Nullable Pin pin() {
    if (isSet(wanted.getNodeName())) {
      return Pin.TEMPLATE_NODE;
    }
    if (!wanted.getSchedulingGates().isEmpty()) {
      return Pin.TEMPLATE_GATES;
    }
    boolean otherClass = (isSet(wanted.getPriorityClassName()) && !wanted.getPriorityClassName().equals(running.getPriorityClassName()))
        || (isSet(wanted.getRuntimeClassName()) && !wanted.getRuntimeClassName().equals(running.getRuntimeClassName()));
    if (!unchanged && (otherClass || !running.getResourceClaims().containsAll(wanted.getResourceClaims()))) {
      return Pin.TEMPLATE_CHANGED;
    }
    return resized && wanted.getContainers().stream().anyMatch(this::hasDefaultedRequest) ? Pin.RESIZED : null;
  }

  /** A resize may have overwritten a request that came from a LimitRange, and the default is then unknown. */
  private boolean hasDefaultedRequest(Container container) {
    Container own = find(running.getContainers(), container);
    return own != null && RESIZABLE.stream()
        .anyMatch(name -> requests(own.getResources()).containsKey(name) && !requests(container.getResources()).containsKey(name));
  }

  /** Returns the pending pod that stands for the replacement. It shares the running pod's object if nothing differs. Call it once. */
  PodInfo replacement(EffectiveRequests formula, @Nullable RuntimeClass runtimeClass) {
    edit(PodSpec::getContainers, PodSpec::setContainers, containers(running.getContainers(), wanted.getContainers()));
    edit(PodSpec::getInitContainers, PodSpec::setInitContainers, containers(running.getInitContainers(), wanted.getInitContainers()));
    edit(PodSpec::getResources, PodSpec::setResources, resources(running.getResources(), wanted.getResources()));
    edit(PodSpec::getNodeSelector, PodSpec::setNodeSelector, merge(running.getNodeSelector(), wanted.getNodeSelector()));
    edit(PodSpec::getTolerations, PodSpec::setTolerations, tolerations(runtimeClass));
    if (!unchanged) {
      edit(PodSpec::getAffinity, PodSpec::setAffinity, affinity(running.getAffinity(), wanted.getAffinity()));
      edit(PodSpec::getTopologySpreadConstraints, PodSpec::setTopologySpreadConstraints, spread());
      edit(PodSpec::getVolumes, PodSpec::setVolumes, union(running.getVolumes(), wanted.getVolumes(), volume -> volume.getName()));
      if (isSet(wanted.getSchedulerName()) && !wanted.getSchedulerName().equals(pod.schedulerName())) {
        edits.add(spec -> spec.setSchedulerName(wanted.getSchedulerName()));
      }
    }
    return edits.isEmpty() && !resized && labels.equals(pod.labels()) ? pod.withNodeName("") : PodInfo.of(edited(), formula);
  }

  private <T> void edit(Function<PodSpec, @Nullable T> getter, BiConsumer<PodSpec, @Nullable T> setter, @Nullable T value) {
    if (!Objects.equals(getter.apply(running), value)) {
      edits.add(spec -> setter.accept(spec, value));
    }
  }

  private Pod edited() {
    Pod old = pod.pod();
    ObjectMeta metadata = new ObjectMetaBuilder(old.getMetadata()).withLabels(labels).build();
    PodSpec spec = new PodSpecBuilder(running).withNodeName(null).build();
    edits.forEach(edit -> edit.accept(spec));
    var status = new PodStatus();
    if (old.getStatus() != null) { // the running pod's claims stand for the claims that the replacement will get
      status.setResourceClaimStatuses(old.getStatus().getResourceClaimStatuses());
      status.setExtendedResourceClaimStatus(old.getStatus().getExtendedResourceClaimStatus());
    }
    return new Pod(old.getApiVersion(), old.getKind(), metadata, spec, status);
  }

  private List<Container> containers(List<Container> own, List<Container> given) {
    return union(own, given, Container::getName).stream().map(container -> {
      Container source = Objects.requireNonNullElse(find(given, container), container);
      ResourceRequirements resources = resources(container.getResources(), source.getResources());
      var ports = source.getPorts().stream().anyMatch(port -> port.getHostPort() != null) ? source.getPorts() : container.getPorts();
      return Objects.equals(resources, container.getResources()) && ports.equals(container.getPorts())
          ? container
          : new ContainerBuilder(container).withResources(resources).withPorts(ports).build();
    }).toList();
  }

  /** A request above the template's is dropped only after a resize. Otherwise a webhook has raised it, and will do so again. */
  private @Nullable ResourceRequirements resources(@Nullable ResourceRequirements own, @Nullable ResourceRequirements given) {
    boolean mayShrink = resized && !VerticalAutoscaling.hasSized(pod.pod());
    Map<String, Quantity> before = own == null ? Map.of() : own.getRequests();
    Map<String, Quantity> after = new LinkedHashMap<>(before);
    requests(given)
        .forEach((name, amount) -> after.merge(name, amount, (old, fresh) -> mayShrink || exceeds(name, fresh, old) ? fresh : old));
    if (given == null || after.equals(before)) {
      return own;
    }
    Map<String, Quantity> limits = own == null ? given.getLimits() : merge(own.getLimits(), given.getLimits()); // a LimitRange adds some
    return new ResourceRequirements(own == null ? given.getClaims() : own.getClaims(), limits, after);
  }

  private static boolean exceeds(String name, Quantity amount, Quantity other) {
    ResourceName resource = ResourceName.of(name);
    return !amount.equals(other) && !Resources.of(Map.of(name, amount)).fits(resource, Resources.of(Map.of(name, other)), Resources.EMPTY);
  }

  /** Returns the requests as the API server defaults them: a limit without a request is also the request. */
  private static Map<String, Quantity> requests(@Nullable ResourceRequirements resources) {
    return resources == null ? Map.of() : merge(resources.getLimits(), resources.getRequests());
  }

  /**
   * Leaves out tolerations that may be from an old template or runtime class, or were added to the running pod, except those of built-in
   * admission. A runtime class that cannot be read may have added any of them.
   */
  private List<Toleration> tolerations(@Nullable RuntimeClass runtimeClass) {
    var scheduling = runtimeClass == null ? null : runtimeClass.getScheduling();
    boolean hasUnknownClass = runtimeClass == null && isSet(running.getRuntimeClassName());
    // A selector that the template lacks may be the trace of rules that the class has lost since.
    boolean mayBeOfClass =
        scheduling != null || (runtimeClass != null && !wanted.getNodeSelector().keySet().containsAll(running.getNodeSelector().keySet()));
    boolean allAdmitted = hasUnknownClass || (!mayBeOfClass && unchanged && !Pods.wasEdited(pod));
    List<Toleration> ofClass = scheduling == null ? List.of() : scheduling.getTolerations();
    List<Toleration> kept = running.getTolerations().stream().filter(toleration -> {
      String key = Objects.requireNonNullElse(toleration.getKey(), "");
      return allAdmitted || wanted.getTolerations().contains(toleration) || ofClass.contains(toleration)
          || DEFAULT_TOLERATIONS.contains(key)
          || pod.resources().incoming().names().stream().anyMatch(name -> name.name().equals(key));
    }).toList();
    return union(kept, wanted.getTolerations(), toleration -> toleration);
  }

  private List<TopologySpreadConstraint> spread() {
    return union(wanted.getTopologySpreadConstraints(), running.getTopologySpreadConstraints(),
        constraint -> constraint.getTopologyKey() + " " + constraint.getWhenUnsatisfiable());
  }

  private static @Nullable Affinity affinity(@Nullable Affinity own, @Nullable Affinity given) {
    if (own == null || given == null || own.equals(given)) {
      return own == null ? given : own;
    }
    var merged = new Affinity(own.getNodeAffinity(), own.getPodAffinity(), own.getPodAntiAffinity());
    if (!narrows(nodeTerms(own.getNodeAffinity()), nodeTerms(given.getNodeAffinity()))) {
      merged.setNodeAffinity(given.getNodeAffinity());
    }
    if (given.getPodAffinity() != null) {
      PodAffinity base = Objects.requireNonNullElse(own.getPodAffinity(), given.getPodAffinity());
      merged.setPodAffinity(new PodAffinity(base.getPreferredDuringSchedulingIgnoredDuringExecution(), podTerms(
          base.getRequiredDuringSchedulingIgnoredDuringExecution(),
          given.getPodAffinity().getRequiredDuringSchedulingIgnoredDuringExecution())));
    }
    if (given.getPodAntiAffinity() != null) {
      PodAntiAffinity base = Objects.requireNonNullElse(own.getPodAntiAffinity(), given.getPodAntiAffinity());
      merged.setPodAntiAffinity(new PodAntiAffinity(base.getPreferredDuringSchedulingIgnoredDuringExecution(), podTerms(
          base.getRequiredDuringSchedulingIgnoredDuringExecution(),
          given.getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution())));
    }
    return merged;
  }

  private static List<NodeSelectorTerm> nodeTerms(@Nullable NodeAffinity affinity) {
    var required = affinity == null ? null : affinity.getRequiredDuringSchedulingIgnoredDuringExecution();
    return required == null ? List.of(new NodeSelectorTerm()) : required.getNodeSelectorTerms();
  }

  /** Returns whether each of the pod's terms is a term of the template with further requirements, as a webhook would write it. */
  private static boolean narrows(List<NodeSelectorTerm> own, List<NodeSelectorTerm> given) {
    return own.stream().allMatch(term -> given.stream().anyMatch(base -> term.getMatchExpressions().containsAll(base.getMatchExpressions())
        && term.getMatchFields().containsAll(base.getMatchFields())));
  }

  /** The API server merges label keys into a term's selector, so such a term is recognised by its keys. */
  private static List<PodAffinityTerm> podTerms(List<PodAffinityTerm> own, List<PodAffinityTerm> given) {
    return union(own, given, term -> term.getMatchLabelKeys().isEmpty() && term.getMismatchLabelKeys().isEmpty()
        ? term
        : List.of(term.getTopologyKey(), term.getMatchLabelKeys(), term.getMismatchLabelKeys()));
  }

  /** Returns the first list, followed by the elements of the second whose key the first lacks. */
  private static <T> List<T> union(List<T> first, List<T> second, Function<T, @Nullable Object> key) {
    Stream<T> added = second.stream().filter(item -> first.stream().noneMatch(known -> Objects.equals(key.apply(known), key.apply(item))));
    return Stream.concat(first.stream(), added).toList();
  }

  private static @Nullable Container find(List<Container> containers, Container named) {
    return containers.stream().filter(container -> Objects.equals(container.getName(), named.getName())).findFirst().orElse(null);
  }

  private static <V> Map<String, V> merge(Map<String, V> base, Map<String, V> overrides) {
    Map<String, V> merged = new LinkedHashMap<>(base);
    merged.putAll(overrides);
    return merged;
  }

  private static boolean isSet(@Nullable String text) {
    return text != null && !text.isEmpty();
  }
}
