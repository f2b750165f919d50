/**
 * Compiled selectors: labels, node selector terms, taints and tolerations. Everything here is immutable and thread-safe.
 *
 * <p>Artifact: {@code io.berth:berth-framework-api}
 */
@NullMarked
package io.berth.framework.selector;

import org.jspecify.annotations.NullMarked;
