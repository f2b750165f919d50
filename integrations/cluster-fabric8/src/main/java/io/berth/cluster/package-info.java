/**
 * A real cluster behind the framework's ports, on the fabric8 client.
 *
 * <p>Artifact: {@code io.berth:berth-cluster-fabric8}
 */
@NullMarked
package io.berth.cluster;

import org.jspecify.annotations.NullMarked;
