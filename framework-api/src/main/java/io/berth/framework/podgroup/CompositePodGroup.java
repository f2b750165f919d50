package io.berth.framework.podgroup;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** Upstream's CompositePodGroup in {@code v1beta1}. fabric8 has only the class for {@code v1alpha3}, whose fields are the same. */
@Group("scheduling.k8s.io")
@Version("v1beta1")
@SuppressWarnings("serial") // written as JSON only
public final class CompositePodGroup extends io.fabric8.kubernetes.api.model.scheduling.v1alpha3.CompositePodGroup {
  /** The kind, for informers and writes. */
  public static final ResourceKind<CompositePodGroup> KIND = ResourceKind.of(CompositePodGroup.class);

  /** Creates an empty object. */
  public CompositePodGroup() {
    setApiVersion("scheduling.k8s.io/v1beta1");
  }
}
