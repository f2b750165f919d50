/** Scenarios of pod groups. */
@NullMarked
package io.berth.conformance.gangs;

import org.jspecify.annotations.NullMarked;
