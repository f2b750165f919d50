/** Parts that the validation of a plan shares with its run. Not API. */
@NullMarked
package io.berth.opsche.plan.internal;

import org.jspecify.annotations.NullMarked;
