/** The default profile of scenarios. */
@NullMarked
package io.berth.scenario.internal.profile;

import org.jspecify.annotations.NullMarked;
