/**
 * Pods that wait until somebody opens their gates.
 *
 * <p>Artifact: {@code io.berth:berth-plugins-default}
 */
@NullMarked
package io.berth.plugins.schedulinggates;

import org.jspecify.annotations.NullMarked;
