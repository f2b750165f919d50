/**
 * Binding through the cluster port.
 *
 * <p>Artifact: {@code io.berth:berth-plugins-default}
 */
@NullMarked
package io.berth.plugins.defaultbinder;

import org.jspecify.annotations.NullMarked;
