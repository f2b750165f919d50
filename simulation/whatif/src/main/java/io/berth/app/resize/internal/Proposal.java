package io.berth.app.resize.internal;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;

/** A pod before and after its resize. */
public record Proposal(Pod old, Pod proposed) {
  /**
   * Takes only the resources from the wanted pod, as the resize subresource does.
   *
   * @throws IllegalArgumentException if the input has no such pod, or one with other containers
   */
  public static Proposal of(CheckInput input, Pod wanted) {
    Pod old = input.pod(ResizeRequest.key(wanted));
    if (!names(old).equals(names(wanted))) {
      throw new IllegalArgumentException("the proposed pod has the containers " + names(wanted) + "; it must keep " + names(old));
    }
    Pod proposed = new PodBuilder(old).editSpec().withResources(wanted.getSpec().getResources()).endSpec().build();
    var sources = ResizeRequest.containers(wanted).iterator();
    ResizeRequest.containers(proposed).forEach(target -> target.setResources(sources.next().getResources()));
    return new Proposal(old, proposed);
  }

  private static List<String> names(Pod pod) {
    return ResizeRequest.containers(pod).stream().map(Container::getName).toList();
  }
}
