/** Checks shared by the implementations of {@link io.berth.framework.Handle}, in the engine and the testkit. Plugins do not need them. */
@NullMarked
package io.berth.services.internal.guard;

import org.jspecify.annotations.NullMarked;
