/**
 * Features that pods need and nodes declare.
 *
 * <p>Artifact: {@code io.berth:berth-plugins-default}
 */
@NullMarked
package io.berth.plugins.nodedeclaredfeatures;

import org.jspecify.annotations.NullMarked;
