package io.berth.cluster;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.List;

/** A custom resource whose class has only some of the stored fields. */
@Group("example.org")
@Version("v1")
final class Gadget extends CustomResource<Gadget.Part, Gadget.Parts> implements Namespaced {
  static final ResourceKind<Gadget> KIND = ResourceKind.of(Gadget.class);

  private static final long serialVersionUID = 1;

  record Part(String name, Integer size) {}

  record Parts(List<Part> parts) {}
}
