/** The engine's side of usage books and trials. */
@NullMarked
package io.berth.scheduler.internal.planning;

import org.jspecify.annotations.NullMarked;
