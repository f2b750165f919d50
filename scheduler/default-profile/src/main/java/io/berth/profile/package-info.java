/**
 * The complete default profile: the default plugins, preemption and devices.
 *
 * <p>Artifact: {@code io.berth:berth-default-profile}
 */
@NullMarked
package io.berth.profile;

import org.jspecify.annotations.NullMarked;
