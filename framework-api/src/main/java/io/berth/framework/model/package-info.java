/**
 * Pods and nodes as a scheduler sees them: read once from the Kubernetes objects into immutable values.
 *
 * <p>Artifact: {@code io.berth:berth-framework-api}
 */
@NullMarked
package io.berth.framework.model;

import org.jspecify.annotations.NullMarked;
