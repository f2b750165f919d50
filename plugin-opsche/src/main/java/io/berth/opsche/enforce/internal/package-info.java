/** The reading of submitted plans, and of their refusals. Not API. */
@NullMarked
package io.berth.opsche.enforce.internal;

import org.jspecify.annotations.NullMarked;
