/** The parts of plans that several packages share. Not API. */
@NullMarked
package io.berth.opsche.internal;

import org.jspecify.annotations.NullMarked;
