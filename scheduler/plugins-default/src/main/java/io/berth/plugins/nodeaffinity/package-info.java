/**
 * Node selectors and node affinity.
 *
 * <p>Artifact: {@code io.berth:berth-plugins-default}
 */
@NullMarked
package io.berth.plugins.nodeaffinity;

import org.jspecify.annotations.NullMarked;
