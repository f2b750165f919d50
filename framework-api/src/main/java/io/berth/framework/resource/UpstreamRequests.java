package io.berth.framework.resource;

import io.berth.framework.internal.ExtraResources;
import io.berth.framework.internal.resource.PodFigures;
import io.berth.framework.internal.resource.PodResourcesOptions;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Upstream's computation of {@link PodResources}. The {@link RequestRule} selects how spec and status are combined for a pod on a node.
 *
 * <p>Source: pkg/scheduler/framework/types.go CalculateResource, plugins/noderesources/fit.go and resource_allocation.go,
 * v1.38.0-rc.0.
 */
final class UpstreamRequests implements EffectiveRequests {

  private static final String CPU = "cpu";
  private static final String MEMORY = "memory";
  private static final Map<String, ExactQuantity> FILL = Map.of(
      CPU, ExactQuantity.ofMilli(PodResources.DEFAULT_MILLI_CPU_REQUEST),
      MEMORY, ExactQuantity.ofValue(PodResources.DEFAULT_MEMORY_REQUEST));

  static final UpstreamRequests DEFAULT = new UpstreamRequests(UpstreamRequestOptions.DEFAULT, RequestRule.UPSTREAM);
  static final UpstreamRequests PER_CONTAINER = new UpstreamRequests(UpstreamRequestOptions.DEFAULT, RequestRule.PER_CONTAINER);

  private final RequestRule rule;
  private final PodResourcesOptions incomingOptions;
  private final PodResourcesOptions nodeOptions;
  private final PodResourcesOptions scoreOptions;
  private final PodResourcesOptions specScoreOptions;
  private final Supplier<UpstreamRequests> withoutClaims;

  UpstreamRequests(UpstreamRequestOptions options, RequestRule rule) {
    this.rule = rule;
    incomingOptions = PodResourcesOptions.SPEC.withSkipPodLevelResources(!options.podLevelResources());
    nodeOptions = incomingOptions
        .withUseStatusResources(options.inPlacePodVerticalScaling())
        .withInPlacePodLevelResourcesVerticalScaling(options.inPlacePodLevelResourcesVerticalScaling())
        .withUseDraNodeAllocatableResourceClaimStatus(options.draNodeAllocatableResources());
    scoreOptions = nodeOptions.withNonMissingContainerRequests(FILL);
    specScoreOptions = incomingOptions.withNonMissingContainerRequests(FILL);
    withoutClaims = () -> new UpstreamRequests(new UpstreamRequestOptions(options.inPlacePodVerticalScaling(),
        options.inPlacePodLevelResourcesVerticalScaling(), options.podLevelResources(), false), rule);
  }

  @Override
  public PodResources of(Pod pod) {
    HandwrittenPods.check(pod);
    PodFigures figures = new PodFigures(pod);
    boolean hasEntries = nodeOptions.useDraNodeAllocatableResourceClaimStatus() && ExtraResources.areIn(pod);
    if (hasEntries && (pod.getSpec() == null || Objects.toString(pod.getSpec().getNodeName(), "").isEmpty())) {
      return withoutClaims.get().of(pod); // a failed attempt has left them
    }
    Map<String, ExactQuantity> incomingList =
        figures.requests(hasEntries ? incomingOptions.withUseDraNodeAllocatableResourceClaimStatus(true) : incomingOptions);
    boolean specAlone = figures.specAlone() && !nodeOptions.useDraNodeAllocatableResourceClaimStatus();
    Map<String, ExactQuantity> nodeList = specAlone ? incomingList : onNode(figures, nodeOptions);
    Resources incoming = vector(incomingList);
    Resources onNode = nodeList == incomingList ? incoming : shared(vector(nodeList), incoming);
    if (figures.lacksNoRequest()) {
      return new PodResources(incoming, onNode, onNode, cpu(nodeList), memory(nodeList));
    }

    Map<String, ExactQuantity> scoreList = specAlone ? figures.requests(specScoreOptions) : onNode(figures, scoreOptions);
    return new PodResources(incoming, onNode, shared(vector(scoreList), incoming), cpu(scoreList), memory(scoreList));
  }

  private Map<String, ExactQuantity> onNode(PodFigures figures, PodResourcesOptions options) {
    boolean perContainer = rule == RequestRule.PER_CONTAINER && options.useStatusResources();
    return perContainer ? figures.requestsPerContainer(options) : figures.requests(options);
  }

  @Override
  public String name() {
    return rule.toString();
  }

  private static Resources vector(Map<String, ExactQuantity> list) {
    if (list.isEmpty()) {
      return Resources.EMPTY;
    }
    ResourcesBuilder builder = Resources.builder();
    list.forEach((name, quantity) -> {
      ResourceName resource = ResourceName.of(name);
      if (resource.isAccounted() && resource != ResourceName.PODS) {
        builder.add(resource, quantity);
      }
    });
    return builder.build();
  }

  private static Resources shared(Resources vector, Resources other) {
    return vector.equals(other) ? other : vector;
  }

  private static long cpu(Map<String, ExactQuantity> list) {
    return list.getOrDefault(CPU, ExactQuantity.ZERO).milliValueCeil();
  }

  private static long memory(Map<String, ExactQuantity> list) {
    return list.getOrDefault(MEMORY, ExactQuantity.ZERO).valueCeil();
  }
}
