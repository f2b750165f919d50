/** The complete default profile: the default plugins, preemption and devices. */
@NullMarked
package io.berth.profile;

import org.jspecify.annotations.NullMarked;
