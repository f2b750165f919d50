/** The format of the state that a scheduler stores. The webhook reads it too. */
@NullMarked
package io.berth.objects.internal.state;

import org.jspecify.annotations.NullMarked;
