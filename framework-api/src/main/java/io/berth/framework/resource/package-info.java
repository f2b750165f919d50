/**
 * Amounts: exact Kubernetes quantities, interned resource names, immutable resource vectors, and what a pod requests.
 *
 * <p>Artifact: {@code io.berth:berth-framework-api}
 */
@NullMarked
package io.berth.framework.resource;

import org.jspecify.annotations.NullMarked;
