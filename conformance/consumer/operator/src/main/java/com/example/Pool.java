package com.example;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** A pool of equal workers. */
@Group("example.com")
@Version("v1")
public class Pool extends CustomResource<Pool.Spec, Void> implements Namespaced {
  /** The wanted number of workers, and the CPU request of each. */
  public record Spec(int workers, Quantity cpu) {}
}
