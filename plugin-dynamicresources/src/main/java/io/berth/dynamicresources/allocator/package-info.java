/**
 * Which devices a pod's claims get on a node: an exhaustive search for the first solution, in upstream's order.
 *
 * <p>Source: staging/src/k8s.io/dynamic-resource-allocation/structured, v1.38.0-rc.0 (its experimental implementation, which has
 * every feature).
 *
 * <p>Artifact: {@code io.berth:berth-plugin-dynamicresources}
 */
@NullMarked
package io.berth.dynamicresources.allocator;

import org.jspecify.annotations.NullMarked;
